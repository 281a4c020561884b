//! A site's usage report. It contains counts only: no pools, people or machines.

use serde::{Serialize, Serializer};

use super::claims::{list, number, objects, time};
use super::error::SiteFileError;
use super::grant::GRANT_LICENSES_MAX;
use super::self_signed;
use crate::json::Json;
use crate::key::{PublicKey, SigningKey};
use crate::name::{ClusterId, LicenseId};
use crate::time::UnixSeconds;
use crate::verify_error::Artefact;

/// The claims of a usage report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct UsageClaims {
    /// `sub`: the site.
    #[serde(rename = "sub")]
    pub cluster: ClusterId,
    /// The serial of the installed grant.
    pub serial: u32,
    /// The start of the period.
    pub from: UnixSeconds,
    /// Its end.
    pub to: UnixSeconds,
    /// The licenses of the grant.
    pub licenses: Vec<LicenseUsage>,
}

/// The usage of all pools of one granted license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LicenseUsage {
    /// The vendor's id of the license.
    pub id: LicenseId,
    /// The granted seats, without overage.
    pub seats: u32,
    /// The hours with usage.
    pub hours: Vec<UsedHour>,
}

/// One hour, written as a list of its four numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UsedHour {
    /// Hours since 1970.
    pub hour: u32,
    /// The maximum number of seats in use at the same time.
    pub peak: u32,
    /// The number of sessions that began.
    pub sessions: u32,
    /// The number of refused acquires.
    pub refused: u32,
}

impl UsedHour {
    fn read(value: Json) -> Option<Self> {
        let [hour, peak, sessions, refused] = list(value, Json::whole::<u32>)?.try_into().ok()?;
        Some(Self {
            hour,
            peak,
            sessions,
            refused,
        })
    }
}

impl Serialize for UsedHour {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        [self.hour, self.peak, self.sessions, self.refused].serialize(serializer)
    }
}

/// Creates a usage file.
pub fn sign_usage(key: &SigningKey, claims: &UsageClaims) -> Result<String, SiteFileError> {
    self_signed::sign(Artefact::Usage, key, claims)
}

/// Returns the key that signed a usage file, and the claims.
pub fn verify_usage(file: &str) -> Result<(PublicKey, UsageClaims), SiteFileError> {
    self_signed::verify(Artefact::Usage, file, |claims| {
        Ok(UsageClaims {
            cluster: claims.require("sub", ClusterId::EXPECTED, Json::parsed)?,
            serial: number(claims, "serial")?,
            from: time(claims, "from")?,
            to: time(claims, "to")?,
            licenses: objects(claims, "licenses", 1..=GRANT_LICENSES_MAX, |license| {
                Ok(LicenseUsage {
                    id: license.require("id", LicenseId::EXPECTED, Json::parsed)?,
                    seats: number(license, "seats")?,
                    hours: license.require("hours", "lists of four numbers", |value| list(value, UsedHour::read))?,
                })
            })?,
        })
    })
}
