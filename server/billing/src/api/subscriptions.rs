//! Subscriptions as usher last saw them.

use axum::extract::State;
use ledger::Ledger;
use ledger::id::DocumentId;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::document::{Filtered, matching};
use usher_api::http::extract::Query;
use usher_api::http::id::{CustomerId, Id, LicenseId, PlanId};
use usher_api::http::page::{Limit, Page, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::sort_key::SortKey;
use usher_api::http::time::Timestamp;
use usher_node::documents::id_of;
use utoipa::{IntoParams, ToSchema};

use super::state::BillingApi;
use crate::price::Price;
use crate::queue::Progress;
use crate::record::Record;
use crate::settings::Settings;
use crate::stopped;
use crate::wanted::State as SubscriptionState;

/// A subscription's data from Stripe, and the state that usher derives from it.
#[derive(Serialize, ToSchema)]
pub(crate) struct Subscription {
    /// The subscription's id at Stripe.
    id: String,
    license_id: Option<LicenseId>,
    customer_id: Option<CustomerId>,
    customer_name: Option<String>,
    plan_id: Option<PlanId>,
    /// The subscription's status at Stripe.
    status: String,
    state: SubscriptionState,
    /// What the state means for the license.
    explanation: String,
    /// Whether the subscription needs the vendor's attention.
    alert: bool,
    seats: u32,
    price: Option<Price>,
    by_invoice: bool,
    /// Whether Stripe is the seller. A new card then pays only if the buyer chooses it for this subscription at Stripe.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    managed_payments: bool,
    /// The amount due on open invoices, in the smallest unit of the price's currency.
    amount_due: i64,
    /// The end of the current period, paid or not.
    period_end: Option<Timestamp>,
    paid_until: Option<Timestamp>,
    /// When a cancellation takes effect.
    cancel_at: Option<Timestamp>,
    /// The license's end according to the payments. The actual end differs if a person has changed it.
    license_ends_at: Option<Timestamp>,
    /// When usher last saw a change.
    changed_at: Timestamp,
    /// When usher last fetched the subscription and its invoices.
    checked_at: Timestamp,
}

impl Subscription {
    pub(super) fn of(ledger: &Ledger, record: Record) -> Self {
        let customer = record.customer.and_then(|id| ledger.customer(id));
        let alert = stopped::alert(ledger, &record).or(record.alert(ledger.at(), Progress::of(ledger).compared_at));
        let (is_alert, explanation) = (
            alert.is_some(),
            alert.unwrap_or(record.standing.state.explanation()).to_owned(),
        );
        Self {
            alert: is_alert,
            id: record.id,
            license_id: record.license.map(Id),
            customer_id: record.customer.map(Id),
            customer_name: customer.map(|customer| customer.name.to_string()),
            plan_id: record.plan.map(Id),
            status: record.standing.status,
            state: record.standing.state,
            explanation,
            seats: record.standing.seats,
            price: record.price,
            by_invoice: record.by_invoice,
            managed_payments: record.is_managed,
            amount_due: record.amount_due,
            period_end: record.period_end.map(Timestamp),
            paid_until: record.paid_until.map(Timestamp),
            cancel_at: record.cancel_at.map(Timestamp),
            license_ends_at: record.standing.usable_until.map(Timestamp),
            changed_at: Timestamp(record.history.first().map_or(record.checked_at, |(at, _)| *at)),
            checked_at: Timestamp(record.checked_at),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum RecordField {
    Customer,
    State,
}

impl Filtered for Record {
    type Field = RecordField;

    fn value(&self, field: RecordField) -> Option<SortKey> {
        match field {
            RecordField::Customer => self.customer.map(SortKey::customer),
            RecordField::State => Some(SortKey::number(self.standing.state as u8)),
        }
    }
}

/// Returns the subscription records of the current Stripe mode, optionally filtered by customer and state.
async fn records(
    api: &Api,
    customer: Option<ledger::id::CustomerId>,
    state: Option<SubscriptionState>,
    after: Option<DocumentId>,
) -> impl Iterator<Item = Record> {
    let live = api.cluster().ledger(Settings::of).live;
    let wanted = [
        (RecordField::Customer, customer.map(SortKey::customer)),
        (RecordField::State, state.map(|state| SortKey::number(state as u8))),
    ];
    matching::<Record>(api, &wanted, after)
        .await
        .filter(move |record| record.live == live)
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SubscriptionQuery {
    /// Only subscriptions in this state.
    state: Option<SubscriptionState>,
    /// The maximum number of items.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^doc_[0-9a-z]{26}$")]
    cursor: Option<String>,
}

/// List subscriptions, also those without a license.
#[utoipa::path(
    get, path = "/billing/subscriptions", tag = "billing", params(SubscriptionQuery),
    responses((status = 200, description = "A page of subscriptions.", body = Page<Subscription>)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn list_subscriptions(
    State(api): State<BillingApi>,
    caller: Caller,
    Query(query): Query<SubscriptionQuery>,
) -> Result<Resource<Page<Subscription>>, ApiError> {
    let mut page = Page::<Subscription>::whole(Vec::new());
    let after = read_cursor(query.cursor.as_deref(), |text| text.parse().ok())?;
    for record in records(&api, caller.customer(), query.state, after).await {
        if page.items.len() == query.limit.get() {
            page.next_cursor = page.items.last().map(|last| id_of(&[&last.id]).to_string());
            break;
        }
        page.items
            .push(api.cluster().ledger(|ledger| Subscription::of(ledger, record)));
    }
    Ok(Resource::plain(page))
}

pub(super) async fn has_subscription(
    api: &Api,
    customer: ledger::id::CustomerId,
    matches: impl Fn(&Record) -> bool,
) -> bool {
    records(api, Some(customer), None, None)
        .await
        .any(|record| matches(&record))
}
