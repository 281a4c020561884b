//! Sites: clusters whose licenses are bounded by a vendor's grant.
//!
//! Each license in the grant is an allotment of seats. The site's own licenses are pools that share an allotment. The
//! server verifies the grant's signatures; the ledger enforces its limits.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::activation::ActivationTerms;
use crate::catalogue::PlanTerms;
use crate::document::Collection;
use crate::id::{LicenseId, PlanId, ProductId};
use crate::sharing::UnitTerms;
use crate::time::At;

/// The maximum number of pools of an allotment. Each acquire adds up their seats in use.
pub const POOLS_MAX: usize = 256;

/// The reason with which licenses are suspended and sessions are ended.
pub const NOT_GRANTED: &str = "not covered by the vendor's grant";

/// At a vendor, a document of this collection marks the license with its id as granted to a site. The ledger looks only at
/// whether it exists.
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

/// A license of the grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allotment {
    /// The vendor's id of the license.
    pub id: LicenseId,
    /// The plan with the granted terms. It has no overage, because each pool would get it.
    pub plan: PlanId,
    /// The seats of all pools together, including the granted overage.
    pub limit: u32,
    /// When it ends.
    pub ends_at: At,
    /// Its pools. Revoked ones stay until a grant finds them without seats in use and ghosts.
    pub pools: BTreeSet<LicenseId>,
}

impl Allotment {
    /// Adds up a number over the pools.
    pub fn sum(&self, of_pool: impl Fn(LicenseId) -> u32) -> u32 {
        self.pools.iter().copied().map(of_pool).fold(0, u32::saturating_add)
    }

    /// Divides `limit` among pools in proportion to what they have, if that is more. Returns those that get less.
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

/// Install a verified grant, and fit all licenses and sessions into it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstallGrant {
    /// Its serial, which must be higher than the installed one.
    pub serial: u32,
    pub file: Arc<str>,
    pub licenses: Vec<GrantedTerms>,
}

/// Install a verified grant with terms that sites before cluster version 3 do not know.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstallGrantWith {
    pub grant: InstallGrant,
    /// At most one for each license of the grant.
    pub extras: Vec<GrantedExtras>,
}

/// Install a verified grant with units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstallGrantWithUnits {
    pub grant: InstallGrantWith,
    /// The units for all pools together, by the vendor's id of the license.
    pub units: BTreeMap<LicenseId, UnitTerms>,
}

/// The further terms of a license in a grant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GrantedExtras {
    /// The vendor's id of the license.
    pub id: LicenseId,
    /// `None` if its seats are floating.
    pub activation: Option<ActivationTerms>,
    pub updates_until: Option<At>,
}

/// The terms of a license in a grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GrantedTerms {
    /// The vendor's id of the license.
    pub id: LicenseId,
    pub product: Named<ProductId>,
    /// The prefix of its license keys.
    pub key_prefix: Arc<str>,
    pub plan: Named<PlanId>,
    /// The terms for all pools together.
    pub terms: PlanTerms,
    /// When the license ends.
    pub ends_at: At,
}

/// A product or plan, which is created if none has its code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Named<Id> {
    /// An unused id, generated by the API.
    pub new_id: Id,
    pub code: Arc<str>,
    /// Its display name.
    pub name: Arc<str>,
}
