//! The usage of a license per hour, for reports and invoices.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::id::LicenseId;
use crate::time::Hour;

/// One hour of a license. During the hour it is a row; afterwards it is part of the history and no longer in memory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UsageHour {
    pub license: LicenseId,
    pub hour: Hour,
    /// The maximum number of seats in use at any moment of the hour, including those held since the hour before.
    pub peak: u32,
    /// Sessions granted.
    pub grants: u64,
    /// Sessions renewed, by heartbeats or repeated acquires.
    pub renewals: u64,
    /// Sessions released by their client, including replaced ones.
    pub releases: u64,
    /// Sessions that expired without a heartbeat.
    pub expiries: u64,
    /// Sessions ended by an operator or by their license.
    pub revocations: u64,
    /// Acquires refused, by reason.
    pub refusals: BTreeMap<Refusal, u64>,
}

impl UsageHour {
    /// An hour that begins with `held` seats in use.
    pub const fn new(license: LicenseId, hour: Hour, held: u32) -> Self {
        let refusals = BTreeMap::new();
        Self {
            license,
            hour,
            peak: held,
            grants: 0,
            renewals: 0,
            releases: 0,
            expiries: 0,
            revocations: 0,
            refusals,
        }
    }
}

/// Why acquires are refused, as distinguished in reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Refusal {
    /// Every seat was in use.
    SeatLimit,
    /// The plan's offline app limit was reached.
    GhostLimit,
    /// The holder had the maximum number of sessions.
    HolderLimit,
    /// The license had expired.
    LicenseExpired,
    /// The license had not started.
    LicenseNotStarted,
    /// The license was suspended.
    LicenseSuspended,
    /// The license was revoked.
    LicenseRevoked,
    /// Any other reason, such as a late request or a build that is too new.
    Other,
    /// The license has named seats, and none was assigned to the user.
    NotAssigned,
    /// Not enough of a unit was free.
    UnitLimit,
    /// The maximum of a rule was reached.
    RuleLimit,
    /// A rule denied the acquire.
    DeniedByRule,
}

impl Refusal {
    /// The reason's name in reports: the code of the rejection in lower case.
    pub const fn name(self) -> &'static str {
        match self {
            Self::SeatLimit => "seat_limit_reached",
            Self::GhostLimit => "ghost_limit_reached",
            Self::HolderLimit => "holder_limit_reached",
            Self::LicenseExpired => "license_expired",
            Self::LicenseNotStarted => "license_not_started",
            Self::LicenseSuspended => "license_suspended",
            Self::LicenseRevoked => "license_revoked",
            Self::Other => "other",
            Self::NotAssigned => "seat_not_assigned",
            Self::UnitLimit => "unit_limit_reached",
            Self::RuleLimit => "rule_limit_reached",
            Self::DeniedByRule => "denied_by_rule",
        }
    }
}
