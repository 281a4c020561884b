//! Stripe's objects in the pinned API version. Unknown members are ignored. Members that decide about a license are
//! required, so that a moved one is an error and not an empty value.

use std::collections::BTreeMap;
use std::str::FromStr;

use licensing::id::DocumentId;
use licensing::time::At;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use usher_node::documents::id_of;

/// The key in a subscription's metadata that names its customer in usher.
pub const CUSTOMER: &str = "usher_customer";
/// The cluster that sold it.
pub const CLUSTER: &str = "usher_cluster";
/// The license that it continues.
pub const LICENSE: &str = "usher_license";
/// The ended subscription that this license had before.
pub const REPLACES: &str = "usher_replaces";

/// Seconds since 1970.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
pub struct Time(pub u64);

impl Time {
    pub const fn at(self) -> At {
        At::from_ms(self.0.saturating_mul(1_000))
    }
}

#[derive(Debug, Clone, Default, Deserialize)]
pub struct List<T> {
    pub data: Vec<T>,
    #[serde(default)]
    pub has_more: bool,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub struct Price {
    pub id: String,
    pub active: bool,
    pub currency: String,
    pub unit_amount: Option<i64>,
    pub nickname: Option<String>,
    pub recurring: Option<Recurring>,
    pub transform_quantity: Option<IgnoredAny>,
    /// An id, or the object if it was expanded.
    pub product: Value,
}

#[derive(Debug, Clone, Deserialize)]
pub struct Recurring {
    pub interval: String,
    pub interval_count: u32,
    pub usage_type: String,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub struct Subscription {
    pub id: String,
    pub created: Time,
    pub livemode: bool,
    pub customer: String,
    pub status: String,
    pub metadata: BTreeMap<String, String>,
    pub collection_method: String,
    pub cancel_at: Option<Time>,
    pub cancel_at_period_end: bool,
    pub ended_at: Option<Time>,
    pub trial_end: Option<Time>,
    pub latest_invoice: Option<String>,
    pub pending_update: Option<IgnoredAny>,
    pub items: List<Item>,
}

/// Whether a subscription with this status can never be active again.
pub(crate) fn is_final(status: &str) -> bool {
    matches!(status, "canceled" | "incomplete_expired")
}

impl Subscription {
    /// A hash of all members that usher reads. If a later build formats them differently, that costs one fetch.
    pub fn digest(&self) -> DocumentId {
        id_of(&[&format!("{self:?}")])
    }

    pub(crate) fn is_by_invoice(&self) -> bool {
        self.collection_method == "send_invoice"
    }

    pub(crate) fn named<T: FromStr>(&self, key: &str) -> Option<T> {
        self.metadata.get(key)?.trim().parse().ok()
    }

    /// When it will be canceled. Stripe sets one member or the other, depending on the billing mode.
    pub(crate) fn cancels_at(&self, item: &Item) -> Option<At> {
        self.cancel_at
            .or(self.cancel_at_period_end.then_some(item.current_period_end))
            .map(Time::at)
    }
}

#[derive(Debug, Clone, Default, Deserialize)]
pub struct Item {
    pub id: String,
    pub quantity: Option<u32>,
    pub current_period_end: Time,
    pub price: Price,
}

#[derive(Debug, Deserialize)]
pub struct Invoice {
    /// Empty in a preview.
    #[serde(default)]
    pub id: String,
    pub number: Option<String>,
    pub status: String,
    pub currency: String,
    pub(crate) total: i64,
    pub(crate) amount_due: i64,
    pub(crate) created: Time,
    pub(crate) due_date: Option<Time>,
    pub(crate) attempt_count: u32,
    #[serde(rename = "hosted_invoice_url")]
    pub url: Option<String>,
    #[serde(rename = "invoice_pdf")]
    pub(crate) pdf_url: Option<String>,
    pub lines: List<Line>,
}

impl Invoice {
    /// Its largest charge for the latest period. Credits and one-time items do not count.
    pub(crate) fn charge(&self) -> Option<&Line> {
        let charges = |line: &&Line| line.amount >= 0 && !line.parent["subscription_item_details"].is_null();
        self.lines
            .data
            .iter()
            .filter(charges)
            .max_by_key(|line| (line.period.end.at(), line.amount))
    }
}

#[derive(Debug, Deserialize)]
pub struct Line {
    pub amount: i64,
    pub description: Option<String>,
    pub(crate) quantity: Option<u32>,
    pub(crate) period: Period,
    pub(crate) pricing: Value,
    parent: Value,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Period {
    pub(crate) end: Time,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Charge {
    pub(crate) payment_intent: Option<String>,
    /// False after a partial refund.
    pub(crate) refunded: bool,
    pub(crate) disputed: bool,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Dispute {
    pub(crate) status: String,
}

#[derive(Debug, Deserialize)]
pub(crate) struct InvoicePayment {
    pub(crate) invoice: String,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Customer {
    pub(crate) id: String,
    pub(crate) name: Option<String>,
    pub(crate) email: Option<String>,
    #[serde(default)]
    pub(crate) deleted: bool,
}

#[derive(Deserialize)]
pub(crate) struct CheckoutSession {
    pub(crate) id: String,
    pub(crate) url: Option<String>,
    pub(crate) status: String,
    pub(crate) client_reference_id: Option<String>,
    pub(crate) subscription: Option<String>,
}
