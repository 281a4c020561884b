//! What is stored about a one-time payment.

use licensing::document::Collection;
use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::time::{At, Span};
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

/// What became of a payment. `refunded` and `lost` mean that the vendor keeps nothing, after a refund or a lost dispute.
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
        // A full chargeback can be a little less than the charge, by the exchange rate.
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
            Self::Disputed => "The payment is disputed. If the bank returns it, what it has bought ends.",
            Self::Refunded => "The payment was refunded.",
            Self::Lost => "A dispute was lost, so what the payment has bought has ended.",
        }
    }
}

/// A one-time payment as it was last fetched.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Payment {
    /// The id of its payment page at Stripe.
    pub id: String,
    /// Whether it belongs to live mode.
    pub(crate) live: bool,
    /// Its customer at Stripe.
    pub(crate) payer: Option<String>,
    /// Its payment intent at Stripe. It is stored since cluster version 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) intent: Option<String>,
    /// What it buys.
    pub order: Order,
    /// When it was charged.
    pub(crate) paid_at: At,
    /// The ISO code in lower case.
    pub(crate) currency: String,
    /// The total, after discounts and with taxes.
    pub(crate) amount: i64,
    /// What refunds and lost disputes have returned.
    pub(crate) returned: i64,
    /// What became of it.
    pub state: PaymentState,
    /// When a lost dispute, also about a part, was first seen.
    pub(crate) lost_at: Option<At>,
    /// For an upgrade: when its return was first seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) returned_at: Option<At>,
    /// The policy when its return was first seen. A later one does not apply.
    pub(crate) on_refund: Option<OnRefund>,
    /// Its license. Once set, it never changes.
    pub license: Option<LicenseId>,
    /// When it was last fetched.
    pub(crate) checked_at: At,
    /// The reconciliation that wrote this.
    pub(crate) run: u64,
}

impl Document for Payment {
    const COLLECTION: Collection = Collection::named("payments");
}

impl Payment {
    /// What Stripe says at `now` about a page and the `money` of its charge. `None` if its order is unreadable.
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

    /// The later payments of a sale.
    pub(crate) fn added_to(ledger: &Ledger, sale: &Sale) -> Vec<Self> {
        let stored = sale.additions.iter().filter_map(|id| Self::of(ledger, id));
        stored.map(|payment| payment.value).collect()
    }

    /// Whether the buyer has a right to what it buys.
    pub(crate) fn is_valid(&self) -> bool {
        self.is_kept() || (self.state == PaymentState::Refunded && self.on_refund == Some(OnRefund::Keep))
    }

    /// Whether the vendor has the money, or a part of it.
    pub(crate) const fn is_kept(&self) -> bool {
        matches!(self.state, PaymentState::Paid | PaymentState::Disputed)
    }

    /// Whether it was paid, and all of it went back.
    pub(crate) const fn is_returned(&self) -> bool {
        matches!(self.state, PaymentState::Refunded | PaymentState::Lost)
    }

    /// Whether the daily comparison must fetch a payment. Stripe's list shows no refunds and disputes.
    pub fn needs_fetch(ledger: &Ledger, id: &str) -> bool {
        Self::of(ledger, id).is_none_or(|Stored { value: payment, .. }| match payment.state {
            PaymentState::Pending | PaymentState::Disputed => true,
            PaymentState::Paid if payment.license.is_none() => true,
            _ => ledger.at().since(payment.checked_at) >= FETCH_AFTER,
        })
    }
}
