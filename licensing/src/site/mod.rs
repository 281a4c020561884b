//! Sites: clusters whose licenses are bounded by a vendor's grant.

mod types;

pub(crate) mod rules {
    pub(crate) mod grant_limits;
    pub(crate) mod handover;
    pub(crate) mod install;
}

pub(crate) mod laws;

pub use types::{
    AT_SITE, Allotment, GrantedExtras, GrantedTerms, InstallGrant, InstallGrantWith, InstallGrantWithUnits,
    NOT_GRANTED, Named, POOLS_MAX, Site,
};
