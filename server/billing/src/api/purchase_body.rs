//! The request and the response of a purchase.

use ledger::id;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::http::id::{CustomerId, Id, LicenseId, PlanId};
use usher_api::http::text::{Handle, OrderNumber};
use usher_node::documents::Stored;
use usher_notices::mail;
use usher_notices::mail::message::Message;
use utoipa::ToSchema;

use super::state::BillingApi;
use crate::key;
use crate::one_time::order::{Buys, Order};
use crate::one_time::payment::{Payment, PaymentState};
use crate::record::{Record, Sale};
use crate::stripe::objects::CheckoutSession;
use crate::wanted::State;

/// What to buy.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPurchase {
    pub(super) plan_id: PlanId,
    /// What to buy; the default is `license`. `top_up` adds a top-up to the license `license_id`. The other values need
    /// an offer of the kind `one_time`: `seats` and `updates` add to that license, and `upgrade` moves it to the plan.
    #[serde(default)]
    pub(super) buys: Buys,
    /// The id of one of the offer's prices for what is bought. Required if the offer has several.
    pub(super) price: Option<Handle>,
    /// The number of seats of a paid plan. The default is the offer's minimum. With a one-time price, it must be a
    /// multiple of the offer's `seats`. Omit it if the price is for the whole plan.
    #[schema(minimum = 1, maximum = 999_999)]
    pub(super) seats: Option<u32>,
    /// For `top_up`: how many to buy; default 1.
    #[schema(minimum = 1, maximum = 100)]
    pub(super) quantity: Option<u32>,
    /// For paid plans: a license to continue with its key, such as a trial or one whose subscription has ended.
    pub(super) license_id: Option<LicenseId>,
    /// A promotion code of Stripe. It needs the setting `promotion_codes`.
    pub(super) code: Option<Handle>,
    /// The buyer's own number, which is printed on the invoices. It needs an offer that `takes_order_number`.
    pub(super) order_number: Option<OrderNumber>,
    /// The customer to buy for. Only for the vendor's staff.
    pub(super) customer_id: Option<CustomerId>,
    /// Must be `true` if the offer has `requires_terms`.
    #[serde(default)]
    pub(super) accept_terms: bool,
}

/// The status of a purchase: the buyer has not paid yet, the payment is pending, the license exists, or the purchase
/// was abandoned or its payment failed.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PurchaseStatus {
    Checkout,
    Pending,
    Complete,
    Expired,
}

/// A purchase.
#[derive(Serialize, ToSchema)]
pub(crate) struct Purchase {
    pub(super) status: PurchaseStatus,
    buys: Buys,
    /// The purchase's id at Stripe; `null` for free plans and trials.
    id: Option<String>,
    /// Stripe's payment page.
    pub(super) checkout_url: Option<String>,
    pub(super) license_id: Option<LicenseId>,
    /// The license key; `null` if it cannot be shown again.
    pub(super) key: Option<String>,
    /// Whether the customer also gets a mail. It may still be in the outbox.
    pub(super) mailed: bool,
    /// Whether a `pending` purchase was paid for or ordered, but cannot be delivered until the vendor acts on its alert.
    pub(super) needs_vendor: bool,
}

impl Purchase {
    const fn new(status: PurchaseStatus, id: Option<String>) -> Self {
        Self {
            status,
            buys: Buys::License,
            id,
            checkout_url: None,
            license_id: None,
            key: None,
            mailed: false,
            needs_vendor: false,
        }
    }

    pub(super) fn unpaid(session: CheckoutSession) -> Self {
        let status = match &*session.status {
            "open" => PurchaseStatus::Checkout,
            "expired" => PurchaseStatus::Expired,
            _ => PurchaseStatus::Pending,
        };
        let order = session.metadata.as_ref().and_then(Order::of);
        Self {
            buys: order.map_or_default(|order| order.buys),
            checkout_url: session.url,
            ..Self::new(status, Some(session.id))
        }
    }

    pub(super) fn complete(api: &Api, id: Option<String>, license: id::LicenseId) -> Self {
        api.cluster().ledger(|ledger| {
            let id_of = |sale: Stored<Sale>| Message::id(mail::Kind::Key, &sale.value.name(), 0);
            Self {
                license_id: Some(Id(license)),
                key: key::current(api.lookup(), ledger, license).map(|key| key.reveal().to_owned()),
                mailed: Sale::of(ledger, license).is_some_and(|sale| Message::is_mailed(ledger, id_of(sale))),
                ..Self::new(PurchaseStatus::Complete, id)
            }
        })
    }

    pub(super) fn of_payment(api: &BillingApi, payment: Payment) -> Self {
        let needs_vendor = payment.license.is_none() && payment.is_kept();
        let is_expected = payment.is_valid() || payment.state == PaymentState::Pending;
        let (id, buys) = (Some(payment.id), payment.order.buys);
        let purchase = match payment.license {
            Some(license) => Self::complete(api, id, license),
            None if is_expected => Self::new(PurchaseStatus::Pending, id),
            None => Self::new(PurchaseStatus::Expired, id),
        };
        Self {
            buys,
            needs_vendor,
            ..purchase
        }
    }

    pub(super) fn of(api: &BillingApi, id: String, record: &Record) -> Self {
        match record.license {
            Some(license) => Self::complete(api, Some(id), license),
            None if record.is_final() => Self::new(PurchaseStatus::Expired, Some(id)),
            None => Self {
                needs_vendor: matches!(
                    record.standing.state,
                    State::UnmappedPrice | State::UnknownCustomer | State::Unsupported
                ),
                ..Self::new(PurchaseStatus::Pending, Some(id))
            },
        }
    }
}
