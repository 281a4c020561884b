//! Sites: clusters whose licenses are bounded by a vendor's grant.
//!
//! The API verifies a grant and proposes it as one command, which fits all licenses and sessions into the grant. From
//! then on, the ledger rejects every command that would exceed the grant. The site's certificates are in the same row,
//! so they reach all nodes together with the limits. Seats and units with an earlier end are a part of the granted plan
//! until a tick removes them.

mod types {
    pub(super) mod commands;
    pub(super) mod rows;
}

pub(crate) mod rules {
    pub(crate) mod additions;
    pub(crate) mod grant_limits;
    pub(crate) mod handover;
    pub(crate) mod install;
    mod merging;
    pub(crate) mod revoked;
}

pub(crate) mod invariants;

pub use types::commands::{
    GrantedExtras, GrantedLicense, GrantedTerms, InstallGrant, InstallGrantWith, InstallGrantWithUnits, Named, PutGrant,
};
pub use types::rows::{AT_SITE, Allotment, GrantedAddition, NOT_GRANTED, POOLS_MAX, Site};
