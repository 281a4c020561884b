//! Alerts for one-time payments that need a person's attention.

use std::borrow::Cow;

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::LicenseId;
use ledger::sale::Cause;

use super::order::Buys;
use super::owned::{Coverage, Origin};
use super::payment::{COMPARED, Payment, PaymentState};
use super::upgrades::Chain;
use crate::money::amount_text;
use crate::record::{DEBIT_MAX, LOST_SHOWN, Sale};
use crate::terms::ENDLESS;

impl Payment {
    /// Returns an alert if the license does not match this upgrade.
    fn upgrade_alert(&self, ledger: &Ledger, license: LicenseId) -> Option<Cow<'static, str>> {
        let (sale, plan) = (Sale::of(ledger, license)?.value, ledger.license(license)?.plan);
        let additions = Self::added_to(ledger, &sale);
        if sale.base.is_some_and(|base| base.replaces(self, &additions)) {
            return self.is_valid().then_some(
                "The shop that sold the license has changed its plan since, which replaces this upgrade. If the buyer \
                 has paid there too, consider a refund."
                    .into(),
            );
        }
        let purchase = Self::of_license(ledger, license);
        let chain = Chain::of(purchase.as_ref(), &additions);
        if !self.is_valid() {
            let is_undone = chain.undone.is_some_and(|undone| undone.id == self.id);
            let is_bought_again =
                (chain.since(self).skip(1)).any(|later| later.order.from_plan == self.order.from_plan);
            let is_stuck = (is_undone || chain.counts(self)) && Some(plan) != self.order.from_plan;
            return (is_stuck && !is_bought_again).then_some(
                "The upgrade was returned, and what it added was removed. The license did not go back to its earlier \
                 plan, because the license was changed or has later purchases. Choose the license's plan \
                 yourself."
                    .into(),
            );
        }
        let is_last = chain.counted.last().is_some_and(|last| last.id == self.id);
        if !chain.counts(self) || (is_last && plan != self.order.plan) {
            return Some(
                "The license does not have this upgrade, because the license was moved to another plan. Consider a \
                 refund."
                    .into(),
            );
        }
        let origin = Origin::of(ledger, purchase.as_ref(), self.order.customer, &sale)?;
        let coverage = Coverage::of(ledger, origin, &additions, &chain, self);
        let overpaid = coverage.overpaid(self.amount) - self.returned;
        if overpaid > 0 {
            let alert = format!(
                "The upgrade also paid for seats that were returned, and the license has lost its share for them. \
                 Consider a refund of {}.",
                amount_text(overpaid.unsigned_abs(), &self.currency)
            );
            return Some(alert.into());
        }
        (is_last && coverage.has_unpaid_packs()).then_some(
            "Seats of the earlier plan were bought after the upgrade was ordered. The payment for the upgrade does not \
             cover these seats.".into(),
        )
    }

    /// Whether the license does not get what this payment bought.
    fn is_unused(&self, ledger: &Ledger, license: LicenseId) -> bool {
        let purchase = Self::of_license(ledger, license).filter(Self::is_valid);
        let base = Sale::of(ledger, license).and_then(|sale| sale.value.base_sold(ledger));
        let of_purchase = purchase.as_ref().map(|purchase| purchase.order.updates_days.is_some());
        let Some(updates_end) = of_purchase.or(base.map(|base| base.updates_until < ENDLESS)) else {
            return true;
        };
        // A suspension for a dispute is left out here, because it has a separate alert.
        let is_stopped = ledger
            .license(license)
            .is_some_and(|it| it.status != LicenseStatus::Active && ledger.suspended_for(it) != [Cause::Disputed]);
        match self.order.buys {
            Buys::License => purchase.is_none_or(|purchase| purchase.id != self.id),
            Buys::Seats | Buys::Upgrade | Buys::TopUp => is_stopped,
            Buys::Updates => is_stopped || !updates_end,
        }
    }

    /// Returns the reason why the payment needs the vendor's attention, if there is one.
    pub fn alert(&self, ledger: &Ledger) -> Option<Cow<'static, str>> {
        if self.is_valid() && self.waits_for_license(ledger) {
            return Some(
                "A restore has lost its license. Let the shop send its sale again, or repeat the batch or the import. \
                 The payment then applies within a day."
                    .into(),
            );
        }
        let age = ledger.at().since(self.paid_at);
        let is_just_lost = self.lost_at.is_some_and(|at| ledger.at().since(at) < LOST_SHOWN);
        let of_upgrade = self
            .license
            .filter(|_| self.order.buys == Buys::Upgrade && age < COMPARED);
        if let Some(alert) = of_upgrade.and_then(|license| self.upgrade_alert(ledger, license)) {
            return Some(alert);
        }
        if let Some(alert) = self.top_up_alert(ledger) {
            return Some(alert);
        }
        let extends_sale = age < COMPARED && self.order.buys != Buys::TopUp;
        let alert = match (self.state, self.license) {
            (PaymentState::Paid, None) => {
                "It has no license, because its customer or its plan is unknown or cannot be sold. Refund it, and ask \
                 the buyer to order again."
            }
            (PaymentState::Paid, Some(license)) if extends_sale && self.is_unused(ledger, license) => {
                "It adds nothing to its license, which is suspended, has ended or is paid for in another way. Consider a refund."
            }
            (PaymentState::Pending, _) if age > DEBIT_MAX => "The payment has not arrived in two weeks.",
            (PaymentState::Disputed, _) => self.state.explanation(),
            (PaymentState::Lost, _) if is_just_lost => self.state.explanation(),
            _ if is_just_lost => "A dispute about part of the payment was lost. The license is unchanged.",
            _ => return None,
        };
        Some(alert.into())
    }
}
