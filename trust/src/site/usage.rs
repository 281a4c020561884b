//! A site's usage report. It contains counts only: no pools, people or machines.

use std::collections::BTreeMap;

use serde::{Serialize, Serializer};

use super::claims::{exactly, list, members, number, objects, time};
use super::error::SiteFileError;
use super::grant::GRANT_LICENSES_MAX;
use super::meters::{ReportedCount, totals};
use super::self_signed;
use crate::json::{Json, JsonError, Members};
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
    /// The end of the period.
    pub to: UnixSeconds,
    /// The licenses of the grant.
    pub licenses: Vec<LicenseUsage>,
    /// The times that the site has lost by a restore, in order. Only reported if the grant's `ver` is at least 6.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<[UnixSeconds; 2]>,
    /// The meters as they are when the report is made, whatever its period.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub counts: Vec<ReportedCount>,
}

/// The usage of all pools of one granted license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LicenseUsage {
    /// The vendor's id of the license.
    pub id: LicenseId,
    /// The granted seats, without overage.
    pub seats: u32,
    /// `add`: the additional seats that end before the license. Like `days`, this is only reported if the grant has the
    /// claim `ver`.
    #[serde(rename = "add", skip_serializing_if = "Vec::is_empty")]
    pub additions: Vec<super::GrantedAddition>,
    /// The hours with usage.
    pub hours: Vec<UsedHour>,
    /// The daily usage of units and activations. Reports of earlier releases can lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub days: Option<UsedDays>,
    /// What the site has used of each meter since it began. It is reported only if the grant has meters.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub meters: BTreeMap<String, u64>,
}

impl LicenseUsage {
    /// The seats that an hour's peak is compared with.
    pub fn seats_in(&self, used: &UsedHour) -> u32 {
        let start = UnixSeconds::new(u64::from(used.hour) * 3_600);
        let added = self.additions.iter().filter(|it| it.expires_at > start);
        (used.seats).unwrap_or_else(|| added.fold(self.seats, |sum, it| sum.saturating_add(it.seats)))
    }
}

/// The units and activations of a license, by days in UTC.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct UsedDays {
    /// For each unit, the days on which it was used or a request for it was refused.
    pub units: BTreeMap<String, Vec<UnitDay>>,
    /// The days with activations.
    pub activations: Vec<ActivationDay>,
}

impl UsedDays {
    fn read(value: Json) -> Result<Self, JsonError> {
        exactly(Members::of(value, "days")?, |claims| {
            Ok(Self {
                units: claims.require("units", "lists of four numbers by name", days_by_unit)?,
                activations: claims.require("activations", "lists of four numbers", |value| {
                    list(value, ActivationDay::read)
                })?,
            })
        })
    }
}

fn days_by_unit(value: Json) -> Option<BTreeMap<String, Vec<UnitDay>>> {
    let units = members(value)?.into_iter();
    units
        .map(|(name, days)| Some((name, list(days, UnitDay::read)?)))
        .collect()
}

/// One day of a unit, written as a list of its four numbers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct UnitDay {
    /// Days since 1970.
    pub day: u32,
    /// The largest amount that was in use at the same time.
    pub peak: u32,
    /// The usage in unit-seconds: the amount in use, summed over every second of the day.
    pub seconds: u64,
    /// The number of requests that were refused because too few units were free.
    pub refused: u32,
}

impl UnitDay {
    fn read(value: Json) -> Option<Self> {
        let [day, peak, seconds, refused] = list(value, Json::whole::<u64>)?.try_into().ok()?;
        Some(Self {
            day: day.try_into().ok()?,
            peak: peak.try_into().ok()?,
            seconds,
            refused: refused.try_into().ok()?,
        })
    }
}

impl Serialize for UnitDay {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.day, self.peak, self.seconds, self.refused).serialize(serializer)
    }
}

/// One day of activations, written as a list of its four numbers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ActivationDay {
    /// Days since 1970.
    pub day: u32,
    /// The number of activations that began on this day.
    pub activated: u32,
    /// The number of activations that ended on this day.
    pub deactivated: u32,
    /// The activations at the end of the day.
    pub in_use: u32,
}

impl ActivationDay {
    fn read(value: Json) -> Option<Self> {
        let [day, activated, deactivated, in_use] = list(value, Json::whole::<u32>)?.try_into().ok()?;
        Some(Self {
            day,
            activated,
            deactivated,
            in_use,
        })
    }
}

impl Serialize for ActivationDay {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        [self.day, self.activated, self.deactivated, self.in_use].serialize(serializer)
    }
}

/// One hour, written as a list of its four or five numbers.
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
    /// The seats of the hour, if they differ from the license's. If they rose within it, the peak exceeds this number
    /// by the most that the use exceeded the seats of its time. Only reported if the grant's `ver` is at least 6.
    pub seats: Option<u32>,
}

impl UsedHour {
    fn read(value: Json) -> Option<Self> {
        let numbers = list(value, Json::whole::<u32>)?;
        let (&[hour, peak, sessions, refused], rest @ ([] | [_])) = numbers.split_first_chunk()? else {
            return None;
        };
        Some(Self {
            hour,
            peak,
            sessions,
            refused,
            seats: rest.first().copied(),
        })
    }
}

impl Serialize for UsedHour {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(
            [self.hour, self.peak, self.sessions, self.refused]
                .into_iter()
                .chain(self.seats),
        )
    }
}

fn gap(value: Json) -> Option<[UnixSeconds; 2]> {
    list(value, |time| time.whole().map(UnixSeconds::new))?.try_into().ok()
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
                    additions: super::GrantedAddition::read_all(license)?,
                    hours: license.require("hours", "lists of four or five numbers", |value| {
                        list(value, UsedHour::read)
                    })?,
                    days: license.take("days").map(UsedDays::read).transpose()?,
                    meters: license
                        .optional("meters", "whole numbers by name", totals)?
                        .unwrap_or_default(),
                })
            })?,
            gaps: (claims.optional("gaps", "lists of two times", |value| list(value, gap))?).unwrap_or_default(),
            counts: ReportedCount::read_all(claims)?,
        })
    })
}
