//! Changes that follow from the time: a reduction's date has come, or a license that a free plan follows has ended.
//! Licenses follow a changed free plan in the same way, because a plan can have too many for one command.

use crate::actor::Actor;
use crate::catalogue::{License, LicenseSetting, Plan};
use crate::id::{CustomerId, LicenseId};
use crate::ledger::Ledger;
use crate::sale::state::Followed;
use crate::sale::{Free, Reduction, StateLicense, Statement};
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
        let by_time = self.sales.reductions.due(at).or_else(|| self.catalogue.ends.due(at));
        by_time.or_else(|| Some(self.sales.followed().find(|(it, _)| self.is_outdated(*it))?.1))
    }

    pub(crate) fn is_sale_due(&self, license: LicenseId) -> bool {
        let at = self.meta.at;
        self.sales.reductions.is_due(license, at)
            || self.catalogue.ends.is_due(license, at)
            || self.sales.followed_by(license).is_some_and(|it| self.is_outdated(it))
    }

    fn is_outdated(&self, (paid, setting): Followed) -> bool {
        self.plan_settings(paid).falls_back_to != setting
    }

    /// Makes the changes of a license that are due, if it has any.
    pub(crate) fn settle_sale(&mut self, license: LicenseId) {
        if !self.is_sale_due(license) {
            return;
        }
        // Another license of the customer may be about to lose the free plan that this one would get.
        let terms = self.catalogue.known_terms(license);
        if let Some(other) = self.free_license_of(terms.license.customer, terms.product.id)
            && other != license
        {
            self.settle_sale(other);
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
        if let Some((paid, _)) = self.sales.followed_by(license).filter(|it| self.is_outdated(*it)) {
            let setting = self.plan_settings(paid).falls_back_to;
            self.sales.change_free(license, |free| Some(Free { setting, ..free }));
        }
    }

    /// Call this after the clock was set back. Licenses that had ended only by the wrong clock get their plan again.
    pub(crate) fn return_paid_plans(&mut self) {
        let affected = self.sales.free.iter().filter(|(_, end, _)| *end > self.meta.at);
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

    /// A license that takes no statement, because its token would be too large for example, stays as it is.
    fn compute_again(&mut self, license: LicenseId) {
        _ = self.state_license(Actor::System, &StateLicense::new(license, None, Vec::new()));
    }
}
