//! The activations of a revoked pool. They count against the grant only while their computers may run.

use crate::activation::{Activation, CheckPermit};
use crate::catalogue::LicenseStatus;
use crate::id::{ActivationNo, LicenseId};
use crate::ledger::Ledger;
use crate::time::At;
use crate::version::Feature;

impl Ledger {
    fn is_revoked_pool(&self, license: LicenseId) -> bool {
        let status = || self.license(license).map(|license| &license.status);
        self.site().is_some()
            && self.supports(Feature::WholeGrants)
            && matches!(status(), Some(LicenseStatus::Revoked { .. }))
    }

    /// Lets each activation of a revoked pool free its seat when its permit ends.
    pub(crate) fn free_with_permits(&mut self, pool: LicenseId) {
        if !self.is_revoked_pool(pool) {
            return;
        }
        let (at, now) = (self.meta.at, self.meta.session_time);
        let earlier = |row: &Activation| {
            let frees_at = now.after(row.permit_until.since(at));
            (row.permit_until < At::MAX && frees_at < row.frees_at).then(|| Activation {
                frees_at,
                ..row.clone()
            })
        };
        for row in self.activations.of(pool, None).filter_map(earlier).collect::<Vec<_>>() {
            self.activations.put(row);
        }
    }

    /// The activation that a check ends, because the check's answer is that the pool was revoked.
    pub(crate) fn stopped_by(&self, check: &CheckPermit) -> Option<ActivationNo> {
        let own = || self.activation_for(check.license, check.presented.activation, check.hardware);
        Some(self.is_revoked_pool(check.license).then(own)??.no)
    }
}
