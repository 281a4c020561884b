//! Changes that follow from the time: a reduction's date has come, or a license that a free plan follows has ended.

use crate::actor::Actor;
use crate::catalogue::{License, LicenseSetting, Plan};
use crate::id::{CustomerId, LicenseId, PlanId};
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
        self.compute_fallen_again(|ledger, end, _| end > ledger.meta.at);
    }

    /// Call this after a plan has got another free plan, or none.
    pub(crate) fn follow_free_plan(&mut self, plan: PlanId) {
        self.compute_fallen_again(|ledger, _, license| {
            (ledger.sales.stored(license)).is_some_and(|it| it.paid_terms().plan == plan)
        });
    }

    fn compute_fallen_again(&mut self, is_affected: impl Fn(&Self, At, LicenseId) -> bool) {
        let affected = self
            .sales
            .free
            .iter()
            .filter(|(_, end, it)| is_affected(self, *end, *it));
        for license in affected.map(|(.., it)| *it).collect::<Vec<_>>() {
            self.compute_again(license);
        }
    }

    /// Call this after a license has moved to another customer.
    pub(crate) fn move_free_plan(&mut self, license: LicenseId, customer: CustomerId) {
        self.sales.change_free(license, |mut free| {
            free.owner.0 = customer;
            Some(free)
        });
        self.keep_one_free(license);
    }

    /// If a license has fallen back: of those of its customer and product, only the one that ended last keeps the plan.
    pub(super) fn keep_one_free(&mut self, license: LicenseId) {
        let owner = self.fallen_back(license).map(|free| free.owner);
        let earlier = owner.and_then(|owner| self.sales.free_of(owner).nth(1));
        if let Some((_, earlier)) = earlier {
            self.compute_again(earlier);
        }
    }

    /// A license that takes no statement, because it is revoked for example, stays as it is.
    fn compute_again(&mut self, license: LicenseId) {
        _ = self.state_license(Actor::System, &StateLicense::new(license, None, Vec::new()));
    }
}
