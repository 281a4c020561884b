//! Sites: clusters whose licenses are bounded by a vendor's grant.
//!
//! The API verifies a grant and proposes it as one command, which fits all licenses and sessions into the grant. From
//! then on, the ledger rejects every command that would exceed the grant. The site's certificates are in the same row,
//! so they reach all nodes together with the limits. Seats and units with an earlier end are a part of the granted plan
//! until a tick removes them.
//!
//! A license's meters go to its site whole (decision 71). The vendor then only copies what the site reports
//! (`rules/meters/at_vendor.rs`), and each grant carries that copy back (`rules/meters/carried.rs`). Both sides keep the
//! higher count, so a file can be lost, repeated or late. The pools share one account (`rules/meters/shared.rs`).

mod types {
    pub(super) mod commands;
    pub(super) mod meters;
    pub(super) mod rows;
}

pub(crate) mod rules {
    pub(crate) mod additions;
    mod fitting;
    pub(crate) mod grant_limits;
    pub(crate) mod handover;
    pub(crate) mod install;
    mod merging;
    pub(crate) mod revoked;

    mod meters {
        mod at_vendor;
        mod carried;
        mod shared;
    }
}

pub(crate) mod invariants;
pub(crate) mod state;

pub use types::commands::{
    GrantedExtras, GrantedLicense, GrantedTerms, InstallGrant, InstallGrantWith, InstallGrantWithUnits, Named,
    PutGrant, PutGrantPart,
};
pub use types::meters::{
    Calendar, CarriedMeter, CarriedMeters, CarriedTopUp, ClosedCount, GrantedMeters, METERS_AT_SITE, PoolDay,
    SitePeriods, SiteUse,
};
pub use types::rows::{AT_SITE, Allotment, GrantPart, GrantedAddition, NOT_GRANTED, POOLS_MAX, Site};
