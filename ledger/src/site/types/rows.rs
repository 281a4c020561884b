//! The installed grant.
//!
//! Each license in the grant is an allotment of seats. The site's own licenses are pools that share an allotment. The
//! server verifies the grant's signatures; the ledger enforces its limits.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::document::Collection;
use crate::id::{LicenseId, PlanId};
use crate::sale::Cause;
use crate::sharing::Counts;
use crate::time::At;

/// The maximum number of pools of an allotment. It is limited because each acquire adds up the seats in use of all
/// pools.
pub const POOLS_MAX: usize = 256;

/// The reason that is given when a grant suspends licenses and ends sessions.
pub const NOT_GRANTED: &str = Cause::NotGranted.reason();

/// On a vendor's cluster, a document in this collection marks the license with the same id as granted to a site. The
/// ledger checks only whether the document exists.
pub const AT_SITE: Collection = Collection::named("site_licenses");

/// The installed grant. There is at most one row, and it is never removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Site {
    /// The grant's serial.
    pub serial: u32,
    /// The grant file, with the certificates under which the site signs.
    pub file: Arc<str>,
    /// The licenses of the grant.
    pub allotments: Vec<Allotment>,
}

/// The installed part of the grant. A grant has a further part for each date on which one of its licenses starts, and
/// the server installs that part then. There is at most one row.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GrantPart {
    /// The part's start; zero for the first part.
    pub from: At,
    /// The start of the next part.
    pub next: Option<At>,
}

/// A license of the grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allotment {
    /// The vendor's id of the license.
    pub id: LicenseId,
    /// The plan with the granted terms. The plan has no overage, because each pool would get the full overage.
    pub plan: PlanId,
    /// The seats of all pools together, including the granted overage; `u32::MAX` if each pool has unlimited seats.
    pub limit: u32,
    /// When the allotment ends.
    pub ends_at: At,
    /// The allotment's pools. A revoked pool stays until a new grant is installed while it has no seats in use and no
    /// offline apps.
    pub pools: BTreeSet<LicenseId>,
}

/// Seats and units that a granted license has until a date.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GrantedAddition {
    pub until: At,
    pub seats: u32,
    pub units: Counts,
    /// Whether the addition includes a whole purchased license. If so, the sessions that exceed the remaining amounts
    /// end with it.
    pub is_purchase: bool,
    /// Whether the addition has been subtracted from the plan. Its sessions may keep running until the next grant.
    pub has_ended: bool,
}

impl GrantedAddition {
    /// The maximum number of additions of one granted license.
    pub const MAX: usize = 256;
}

impl Allotment {
    /// Adds up a number over the pools.
    pub fn sum(&self, of_pool: impl Fn(LicenseId) -> u32) -> u32 {
        self.pools.iter().copied().map(of_pool).fold(0, u32::saturating_add)
    }

    /// If the pools together have more than `limit`, divides `limit` among them in proportion to their amounts. Returns
    /// the pools that get less than they have, with their new amounts.
    pub(crate) fn reduced_shares(pools: Vec<(LicenseId, u32)>, limit: u32) -> Vec<(LicenseId, u32)> {
        let mut wanted: u64 = pools.iter().map(|(_, has)| u64::from(*has)).sum();
        let (mut left, mut reduced) = (u64::from(limit), Vec::new());
        for (pool, has) in pools {
            if wanted <= left {
                break;
            }
            let share = (u64::from(has) * left + wanted / 2) / wanted;
            (wanted, left) = (wanted - u64::from(has), left - share);
            reduced.extend(
                u32::try_from(share)
                    .ok()
                    .filter(|share| *share < has)
                    .map(|share| (pool, share)),
            );
        }
        reduced
    }
}

impl Site {
    pub fn allotment_of(&self, pool: LicenseId) -> Option<&Allotment> {
        self.allotments.iter().find(|allotment| allotment.pools.contains(&pool))
    }
}
