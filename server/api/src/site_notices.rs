//! Notices for the vendor about licenses that are granted to a site. Only the crate `sites` can produce them, but
//! crates that cannot depend on it must display them. They get a [`SiteLookup`] from the [`Api`].

use ledger::id::{LicenseId, PlanId};

use crate::Api;
use crate::auth::caller::Caller;

/// The licenses for which notices are wanted.
#[derive(Debug, Clone, Copy)]
pub enum Granted {
    License(LicenseId),
    /// All licenses of this plan.
    Plan(PlanId),
}

/// Compares licenses with their sites' latest grants, and returns notices. The function locks the ledger itself.
pub type SiteLookup = fn(&Api, Granted) -> Vec<String>;

impl Api {
    /// Returns notices that say which changes of these licenses their sites do not have yet, and when they will get
    /// them. The list is empty if no license is at a site, or if the caller is a customer.
    pub fn site_notices(&self, caller: &Caller, granted: Granted) -> Vec<String> {
        if caller.customer().is_some() {
            return Vec::new();
        }
        (self.0.sites)(self, granted)
    }
}
