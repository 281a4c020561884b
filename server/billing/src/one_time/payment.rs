//! What is stored about a one-time payment.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::LicenseId;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, id_of};
use utoipa::ToSchema;

use super::order::Order;
use crate::bill::share;
use crate::days;
use crate::record::{FETCH_AFTER, Sale};
use crate::settings::OnRefund;
use crate::statement::Payments;
use crate::stripe::objects::PaidPage;

/// How long the daily comparison covers a payment. Card holders usually have 120 days for a dispute.
pub(crate) const COMPARED: Span = days(180);

/// The state of a payment. `refunded` and `lost` mean that the vendor keeps nothing, after a refund or a lost dispute.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PaymentState {
    Pending,
    Failed,
    Paid,
    Disputed,
    Refunded,
    Lost,
}

impl PaymentState {
    fn of(page: &PaidPage, money: &Payments) -> Self {
        let intent = page.payment_intent.as_ref().map(|intent| &*intent.status);
        let is_returned = money.paid > 0 && money.refunded + money.lost >= money.paid;
        // Because of exchange rates, a full chargeback can be slightly less than the charge. So 90% counts as all of
        // it.
        let is_returned = is_returned || (money.lost > 0 && (money.refunded + money.lost) * 10 >= money.paid * 9);
        match (&*page.payment_status, intent) {
            ("paid" | "no_payment_required", _) => match (is_returned, money.lost > 0) {
                (true, true) => Self::Lost,
                (true, false) => Self::Refunded,
                _ if money.disputed > 0 => Self::Disputed,
                _ => Self::Paid,
            },
            (_, Some("requires_payment_method" | "canceled")) => Self::Failed,
            _ => Self::Pending,
        }
    }

    pub(crate) const fn explanation(self) -> &'static str {
        match self {
            Self::Pending => "The payment has not arrived yet.",
            Self::Failed => "The bank did not make the payment.",
            Self::Paid => "The payment has arrived.",
            Self::Disputed => "The payment is disputed. If the bank returns the money, the buyer loses the purchase.",
            Self::Refunded => "The payment was refunded.",
            Self::Lost => "A dispute was lost, so what the payment has bought has ended.",
        }
    }
}

/// A one-time payment as it was last fetched.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Payment {
    /// The id of the payment page at Stripe.
    pub id: String,
    /// Whether the payment belongs to live mode.
    pub(crate) live: bool,
    /// The id of the customer at Stripe.
    pub(crate) payer: Option<String>,
    /// The id of the payment intent at Stripe. Stored since cluster version 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) intent: Option<String>,
    /// What the payment buys.
    pub order: Order,
    /// When the payment was charged.
    pub(crate) paid_at: At,
    /// The currency's ISO code in lower case.
    pub(crate) currency: String,
    /// The total, after discounts and with taxes.
    pub(crate) amount: i64,
    /// The amount returned by refunds and lost disputes.
    pub(crate) returned: i64,
    /// The payment's state.
    pub state: PaymentState,
    /// When usher first saw a lost dispute about all or part of the payment.
    pub(crate) lost_at: Option<At>,
    /// For an upgrade or a top-up: when usher first saw that the payment was returned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) returned_at: Option<At>,
    /// The refund policy at the time when usher first saw the payment returned. Later policy changes do not apply.
    pub(crate) on_refund: Option<OnRefund>,
    /// The payment's license. Once set, it never changes.
    pub license: Option<LicenseId>,
    /// When the payment was last fetched.
    pub(crate) checked_at: At,
    /// The id of the reconciliation run that wrote this record.
    pub(crate) run: u64,
}

impl Document for Payment {
    const COLLECTION: Collection = Collection::named("payments");
}

impl Payment {
    /// Builds a payment from a page and the `money` of its charge, as fetched at `now`. Returns `None` if the page's
    /// order is unreadable.
    pub fn fetched(page: &PaidPage, money: &Payments, now: At) -> Option<Self> {
        let returned = (money.refunded + money.lost).min(money.paid);
        Some(Self {
            id: page.id.clone(),
            live: page.livemode,
            payer: page.customer.clone(),
            intent: page.payment_intent.as_ref().and_then(|intent| intent.id.clone()),
            order: Order::of(&page.metadata)?,
            paid_at: page.charge().map_or(page.created, |charge| charge.created).at(),
            currency: page.currency.clone(),
            amount: page.amount_total,
            returned: share(page.amount_total, returned, money.paid),
            state: PaymentState::of(page, money),
            lost_at: (money.lost > 0).then_some(now),
            returned_at: None,
            on_refund: None,
            license: None,
            checked_at: now,
            run: 0,
        })
    }

    pub fn of(ledger: &Ledger, id: &str) -> Option<Stored<Self>> {
        documents::get(ledger, id_of(&[id]))
    }

    /// The payment that has bought a license, even if it was returned.
    pub(crate) fn of_license(ledger: &Ledger, license: LicenseId) -> Option<Self> {
        Some(Self::of(ledger, &Sale::of(ledger, license)?.value.purchase?)?.value)
    }

    /// Returns the payments that were added to a sale after its purchase.
    pub(crate) fn added_to(ledger: &Ledger, sale: &Sale) -> Vec<Self> {
        let stored = sale.additions.iter().filter_map(|id| Self::of(ledger, id));
        stored.map(|payment| payment.value).collect()
    }

    /// Whether the buyer has a right to what the payment buys.
    pub(crate) fn is_valid(&self) -> bool {
        self.is_kept() || (self.state == PaymentState::Refunded && self.on_refund == Some(OnRefund::Keep))
    }

    /// Whether the vendor has the money, or a part of it.
    pub(crate) const fn is_kept(&self) -> bool {
        matches!(self.state, PaymentState::Paid | PaymentState::Disputed)
    }

    /// Whether the payment was made and then returned in full.
    pub(crate) const fn is_returned(&self) -> bool {
        matches!(self.state, PaymentState::Refunded | PaymentState::Lost)
    }

    /// Whether the payment cannot apply yet, because a restore has lost its license.
    pub(crate) fn waits_for_license(&self, ledger: &Ledger) -> bool {
        let sale = self.license.and_then(|license| Sale::of(ledger, license));
        sale.is_some_and(|sale| sale.value.waits_for_base())
    }

    /// Whether the daily comparison must fetch a payment. Stripe's list shows no refunds and disputes.
    pub fn needs_fetch(ledger: &Ledger, id: &str) -> bool {
        Self::of(ledger, id).is_none_or(|Stored { value: payment, .. }| match payment.state {
            PaymentState::Pending | PaymentState::Disputed => true,
            PaymentState::Paid if payment.license.is_none() || payment.waits_for_license(ledger) => true,
            _ => ledger.at().since(payment.checked_at) >= FETCH_AFTER,
        })
    }
}
