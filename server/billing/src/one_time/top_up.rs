//! Top-ups that are bought.
//!
//! A top-up's reference is its payment's id. The ledger accepts a reference only once, so no repetition adds or refills
//! anything. The payment gets its license when the top-up exists, and is not a part of the license's sale.

use std::borrow::Cow;
use std::cmp::Reverse;

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::document::Collection;
use ledger::id::{LicenseId, PlanId, TopUpId};
use ledger::meter::{ChangeMeter, MeterChange, TopUp};
use serde::{Deserialize, Serialize};
use usher_api::counting::units;
use usher_licenses::licenses::site_meters::reaches_applications;
use usher_node::documents::{self, Document, Stored};
use utoipa::ToSchema;

use super::order::TopUpContent;
use super::payment::{Payment, PaymentState};
use crate::offer::Offer;
use crate::price::Price;
use crate::record::LOST_SHOWN;

/// How many payments for top-ups are shown with their license. The list of payments has all of them.
const SHOWN_MAX: usize = 100;

/// A top-up that is for sale.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub(crate) struct TopUpPrice {
    pub(crate) top_up: TopUpContent,
    pub(crate) price: Price,
}

/// The top-ups of a plan. They are stored apart from its offer, because a plan that is not for sale has no offer.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct TopUpOffer {
    pub(crate) plan: PlanId,
    pub(crate) prices: Vec<TopUpPrice>,
    /// Whether the prices belong to Stripe's live mode.
    pub(crate) live: bool,
}

impl Document for TopUpOffer {
    const COLLECTION: Collection = Collection::named("top_up_offers");
}

impl TopUpOffer {
    pub(crate) fn of(ledger: &Ledger, plan: PlanId) -> Option<Stored<Self>> {
        documents::get(ledger, Offer::id(plan))
    }

    /// The prices of the top-ups of all plans.
    pub(crate) fn all_prices(ledger: &Ledger) -> Vec<(PlanId, Price)> {
        let offers = documents::all::<Self>(ledger).map(|stored| stored.value);
        let prices_of = |Self { plan, prices, .. }| prices.into_iter().map(move |it| (plan, it.price));
        offers.flat_map(prices_of).collect()
    }
}

/// Whether the ledger accepts a top-up for this meter of a license, and an application could spend it.
pub(crate) fn has_effect(ledger: &Ledger, id: LicenseId, meter: &str) -> bool {
    let status = ledger.license(id).map(|license| &license.status);
    status.is_some_and(|status| !matches!(status, LicenseStatus::Revoked { .. }))
        && ledger.meter(id, meter).is_some_and(|meter| meter.allowance.is_some())
        && reaches_applications(ledger, id, meter)
}

/// Returns the latest payments that have added a top-up to a license.
pub(crate) fn payments_of(ledger: &Ledger, license: LicenseId) -> Vec<Payment> {
    let is_bought = |row: &&TopUp| row.reference.starts_with("cs_");
    let mut rows: Vec<_> = ledger.top_ups_of(license, None).filter(is_bought).collect();
    rows.sort_by_key(|row| Reverse(row.added_at));
    let payment = |row: &TopUp| {
        let payment = Payment::of(ledger, &row.reference)?.value;
        (payment.top_up(ledger) == Some(row)).then_some(payment)
    };
    rows.into_iter().take(SHOWN_MAX).filter_map(payment).collect()
}

impl Payment {
    /// The top-up that this payment has added.
    pub(crate) fn top_up<'a>(&self, ledger: &'a Ledger) -> Option<&'a TopUp> {
        let id = TopUpId::of(&self.order.top_up.as_ref()?.meter, &self.id);
        ledger.top_up(self.order.license?, id)
    }

    /// Returns the change that makes the top-up match this payment.
    pub(crate) fn top_up_change(&self, ledger: &Ledger) -> Option<ChangeMeter> {
        let (license, TopUpContent { meter, amount }) = self.order.license.zip(self.order.top_up.clone())?;
        let change = match self.top_up(ledger) {
            None if self.is_valid() && has_effect(ledger, license, &meter) => MeterChange::TopUp {
                amount,
                reference: self.id.as_str().into(),
                until: None,
            },
            Some(row) if self.is_returned() && !self.is_valid() && !row.is_removed => MeterChange::RemoveTopUp(row.id),
            _ => return None,
        };
        Some(ChangeMeter { license, meter, change })
    }

    /// Whether the top-up's license is missing. After a restore, the license's purchase can be seen later.
    pub(crate) fn awaits_license(&self, ledger: &Ledger) -> bool {
        let is_missing = self.order.license.is_some_and(|id| ledger.license(id).is_none());
        self.order.top_up.is_some() && self.is_valid() && is_missing
    }

    /// Returns an alert if the buyer has paid for more than the top-up gives, or has used more than is paid for.
    pub(super) fn top_up_alert(&self, ledger: &Ledger) -> Option<Cow<'static, str>> {
        let (bought, is_paid) = (self.order.top_up.as_ref()?, self.state == PaymentState::Paid);
        let Some(row) = self.top_up(ledger) else {
            let alert = format!(
                "Its top-up of {} could not be added. The license must have this meter with a limit, and must not be \
                 revoked or at a site. Correct that and run `usher billing sync --full`, or refund the payment.",
                bought.text()
            );
            return is_paid.then(|| alert.into());
        };
        if !row.is_removed || ledger.at().since(self.returned_at.unwrap_or(self.paid_at)) >= LOST_SHOWN {
            return None;
        }
        let taken = row.used + row.held;
        if self.is_returned() && taken > 0 {
            let alert = format!(
                "The payment was returned, and the rest of its top-up of {} was removed. Applications have already \
                 spent or hold {} of it.",
                bought.text(),
                units(taken, &row.meter)
            );
            return Some(alert.into());
        }
        // A refund can fail after usher has removed the rest.
        (is_paid && self.returned == 0 && taken < row.amount).then_some(
            "The rest of its top-up was removed, but nothing of the payment was returned. Consider a refund, or add \
             another top-up."
                .into(),
        )
    }
}
