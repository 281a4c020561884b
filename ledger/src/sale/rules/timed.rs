//! Changes that follow from the time: a reduction's date has come, or a license that a free plan follows has ended.

use crate::actor::Actor;
use crate::catalogue::{License, LicenseSetting, Plan};
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::sale::{Reduction, StateLicense, Statement};
use crate::time::At;

impl Ledger {
    /// The date of the reduction that waits, and the plan and the seats that the license has from then.
    pub fn after_reduction(&self, license: LicenseId) -> Option<(At, &Plan, u32)> {
        let next = *self.sales.stored(license)?.next.as_deref()?;
        let now = Statement::Reduction(Some(Reduction {
            at: At::default(),
            ..next
        }));
        let after = self.statements_after(license, &[now]).ok()?.terms();
        let plan = self.plan(after.plan)?;
        Some((next.at, plan, after.seats.unwrap_or(plan.terms.seats)))
    }

    /// The date of the reduction that waits, and how many seats the license loses then.
    pub fn seats_lost(&self, license: &License) -> Option<(At, u32)> {
        let (at, _, left) = self.after_reduction(license.id)?;
        let lost = self.seat_limit(license)?.regular.saturating_sub(left);
        (lost > 0).then_some((at, lost))
    }

    pub(crate) fn due_sale(&self) -> Option<LicenseId> {
        let at = self.meta.at;
        self.sales.reductions.due(at).or_else(|| self.catalogue.ends.due(at))
    }

    pub(crate) fn is_sale_due(&self, license: LicenseId) -> bool {
        let at = self.meta.at;
        self.sales.reductions.is_due(license, at) || self.catalogue.ends.is_due(license, at)
    }

    /// Makes the changes of a license that are due, if it has any.
    pub(crate) fn settle_sale(&mut self, license: LicenseId) {
        if !self.is_sale_due(license) {
            return;
        }
        // A period that has ended at the same time closes with the terms that it had.
        self.update_periods(license);
        self.compute_again(license);
        // What is still due is not possible. Billing states a reduction again, and then reports the reason.
        if self.sales.reductions.is_due(license, self.meta.at) {
            let mut statements = self.statements(self.catalogue.known_terms(license).license);
            statements.next = None;
            self.sales.put(license, statements);
        }
        if self.catalogue.ends.is_due(license, self.meta.at) {
            let end = LicenseSetting::ExpiredAt(self.catalogue.license_end(license));
            self.change_license_settings(license, &[end]);
        }
    }

    /// Call this after the clock was set back. Licenses that had ended only by the wrong clock get their plan again.
    pub(crate) fn return_paid_plans(&mut self) {
        let has_time =
            |license: &LicenseId| (self.sales.stored(*license)).is_some_and(|it| it.works_until() > self.meta.at);
        let free = self.sales.free.iter().map(|(_, license)| *license);
        for license in free.filter(has_time).collect::<Vec<_>>() {
            self.compute_again(license);
        }
    }

    /// A license that takes no statement, because it is revoked for example, stays as it is.
    fn compute_again(&mut self, license: LicenseId) {
        _ = self.state_license(Actor::System, &StateLicense::new(license, None, Vec::new()));
    }
}
