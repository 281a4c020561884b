//! Loans, and the commands that ask for one.
//!
//! A machine without a network does not learn that its license was changed. Its seat therefore stays in use until the
//! token has expired, the machine has returned it, or an operator has written it off.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::actor::Actor;
use crate::catalogue::{Entitlement, Entitlements};
use crate::id::{FingerprintHash, HolderKey, LicenseId, SessionHash, SessionNo};
use crate::seat::{ClientInfo, Detail};
use crate::sharing::{Counts, Facts};
use crate::time::At;
use crate::version::Feature;

/// The entitlement that allows borrowing. Its value is the longest loan in days. Because it is an entitlement, a
/// license can override it, and a site's grant limits it.
pub const DAYS_ENTITLEMENT: &str = "usher.borrow_days";

/// The longest loan in days, whatever the entitlement allows.
pub const DAYS_MAX: u64 = 365;

/// The longest loan that these entitlements allow, in days; 0 if they allow none.
pub fn days_max(entitlements: &Entitlements) -> u64 {
    match entitlements.get(DAYS_ENTITLEMENT) {
        Some(Entitlement::Number(days)) => u64::try_from(*days).map_or(0, |days| days.min(DAYS_MAX)),
        _ => 0,
    }
}

/// Marks a live session as borrowed. The loan ends at the session's `grace_until`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loan {
    pub session: SessionNo,
    pub license: LicenseId,
    /// Who borrowed the seat.
    pub by: Actor,
}

/// Borrow a seat for one machine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Borrow {
    pub license: LicenseId,
    /// The session's hash, which the API derived from the machine's request.
    pub session: SessionHash,
    /// The holder, unless the license has named seats.
    pub by_fingerprint: HolderKey,
    /// The holder if the license has named seats.
    pub by_address: Option<HolderKey>,
    /// The fingerprint's hash, for the token.
    pub fingerprint: FingerprintHash,
    /// Information that the machine reported.
    pub client: Option<Arc<ClientInfo>>,
    /// When the token expires.
    pub until: At,
}

/// The command that cluster version 3 uses for a [`PutLoan`] with units or facts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BorrowWith {
    pub borrow: Borrow,
    /// The units and counted features; empty for the plan's default use.
    pub named: Counts,
    pub facts: Facts,
}

/// Borrow a seat, with further details of the request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PutLoan {
    pub borrow: Borrow,
    /// At most one of each kind. A loan has no hardware hash, no permit and no ticket.
    pub details: Vec<Detail>,
}

impl PutLoan {
    pub(crate) fn needs(&self) -> Feature {
        self.details
            .iter()
            .map(Detail::needs)
            .fold(Feature::SettingLists, Ord::max)
    }
}
