//! The status of a license.

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The current status of a license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// The license can be used, perhaps in its late period.
    Active,
    /// The license is suspended. Its `suspensions` say why.
    Suspended,
    /// The license was permanently revoked.
    Revoked,
    /// The license has expired.
    Expired,
    /// The license has not started yet.
    NotStarted,
}

impl Status {
    /// The license's status on the cluster clock. Suspension and revocation take precedence over the dates.
    pub fn of(ledger: &Ledger, license: &License) -> Self {
        match &license.status {
            LicenseStatus::Suspended { .. } => Self::Suspended,
            LicenseStatus::Revoked { .. } => Self::Revoked,
            LicenseStatus::Active if license.starts_at > ledger.at() => Self::NotStarted,
            LicenseStatus::Active if ledger.usable_until(license).is_some_and(|end| end <= ledger.at()) => {
                Self::Expired
            }
            LicenseStatus::Active => Self::Active,
        }
    }

    /// Returns the next time at which the license's status may change because it starts or expires.
    pub(crate) fn changes_at(ledger: &Ledger, license: &License) -> Option<At> {
        let dates = [Some(license.starts_at), ledger.usable_until(license)];
        dates.into_iter().flatten().filter(|at| *at > ledger.at()).min()
    }
}

/// Whether a license has not expired yet, but will by the time `by`.
pub fn expires_by(ledger: &Ledger, license: &License, by: At) -> bool {
    let is_revoked = matches!(license.status, LicenseStatus::Revoked { .. });
    !is_revoked && license.expires_at.is_some_and(|end| ledger.at() < end && end <= by)
}
