//! What a vendor must know about licenses that are granted to a site. The crate `sites` finds it, and the crates below
//! it show it, so it hands them a [`SiteLookup`] through the [`Api`].

use licensing::id::{LicenseId, PlanId};

use crate::Api;
use crate::auth::caller::Caller;

/// The licenses to look at.
#[derive(Debug, Clone, Copy)]
pub enum Granted {
    License(LicenseId),
    /// All of this plan.
    Plan(PlanId),
}

/// Compares licenses with the last grants of their sites. It takes the ledger's lock itself.
pub type SiteLookup = fn(&Api, Granted) -> Vec<String>;

impl Api {
    /// Sentences on what sites lack of these licenses, and when they get it. Empty for licenses that are at no site,
    /// and for customers.
    pub fn site_notices(&self, caller: &Caller, granted: Granted) -> Vec<String> {
        if caller.customer().is_some() {
            return Vec::new();
        }
        (self.0.sites)(self, granted)
    }
}
