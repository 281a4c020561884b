//! One-time payments as usher last saw them.

use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::Plan;
use ledger::id::{self, DocumentId};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::counting::LicenseKind;
use usher_api::http::document::{Filtered, matching, newest_first};
use usher_api::http::extract::Query;
use usher_api::http::id::{CustomerId, Id, LicenseId, PlanId};
use usher_api::http::page::{Limit, Page, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::sort_key::SortKey;
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Stored};
use usher_notices::mail::date_text;
use usher_notices::mail::owners::{Problem, Subject};
use utoipa::{IntoParams, ToSchema};

use super::state::BillingApi;
use crate::money::amount_text;
use crate::one_time::order::{Buys, Order, TopUpContent};
use crate::one_time::payment::{Payment, PaymentState};
use crate::one_time::top_up;
use crate::record::{DEBIT_MAX, Sale};
use crate::settings::Settings;

/// A one-time payment, and what it buys. Amounts are in the currency's smallest unit.
#[derive(Serialize, ToSchema)]
#[schema(as = Payment)]
pub(crate) struct PaymentView {
    /// The id of the payment page at Stripe.
    id: String,
    /// The id of the payment intent at Stripe. `null` if nothing was charged. For an older payment, it is `null` until
    /// usher next fetches the payment.
    payment_intent: Option<String>,
    buys: Buys,
    license_id: Option<LicenseId>,
    customer_id: CustomerId,
    customer_name: Option<String>,
    plan_id: PlanId,
    /// The names of the product and the plan.
    plan_name: Option<String>,
    /// The kind of the plan's seats.
    kind: LicenseKind,
    /// The seats that the payment adds.
    seats: u32,
    /// The days of updates that the payment adds.
    updates_days: Option<u32>,
    /// What the payment adds to a meter. Missing unless it buys top-ups.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    top_up: Option<TopUpContent>,
    currency: String,
    /// The amount charged, after discounts and with taxes.
    amount: i64,
    /// The amount returned by refunds and lost disputes.
    amount_returned: i64,
    state: PaymentState,
    /// What the state means, or why the payment has an alert.
    explanation: String,
    /// Whether the payment needs the vendor's attention.
    alert: bool,
    /// When the payment was charged.
    paid_at: Timestamp,
    /// When usher last fetched the payment.
    checked_at: Timestamp,
}

impl PaymentView {
    pub(super) fn of(ledger: &Ledger, payment: Payment) -> Self {
        let (alert, order) = (payment.alert(ledger), payment.order);
        let name = |plan: &Plan| Some(format!("{} {}", ledger.product(plan.product)?.name, plan.name));
        Self {
            id: payment.id,
            payment_intent: payment.intent,
            buys: order.buys,
            license_id: payment.license.map(Id),
            customer_id: Id(order.customer),
            customer_name: ledger.customer(order.customer).map(|buyer| buyer.name.to_string()),
            plan_id: Id(order.plan),
            plan_name: ledger.plan(order.plan).and_then(name),
            kind: LicenseKind::of_seats(ledger, order.plan),
            seats: order.seats,
            updates_days: order.updates_days,
            top_up: order.top_up,
            currency: payment.currency,
            amount: payment.amount,
            amount_returned: payment.returned,
            state: payment.state,
            alert: alert.is_some(),
            explanation: alert.unwrap_or(payment.state.explanation().into()).into(),
            paid_at: Timestamp(payment.paid_at),
            checked_at: Timestamp(payment.checked_at),
        }
    }
}

/// Returns the payments of a license, newest first. If the license has moved, the new customer does not see the former
/// customer's payments.
pub(super) fn of_license(ledger: &Ledger, caller: &Caller, license: id::LicenseId) -> Vec<Payment> {
    let sale = Sale::of(ledger, license).map(|sale| sale.value);
    let ids = sale.iter().flat_map(|sale| sale.purchase.iter().chain(&sale.additions));
    let mut payments: Vec<_> = ids.filter_map(|id| Some(Payment::of(ledger, id)?.value)).collect();
    payments.extend(top_up::payments_of(ledger, license));
    payments.retain(|payment| caller.sees(payment.order.customer));
    payments.sort_by_key(|payment| payment.paid_at);
    payments.reverse();
    payments
}

/// Returns the payments of the current Stripe mode (test or live).
pub(super) fn all(api: &Api) -> impl Iterator<Item = Payment> {
    let live = api.cluster().ledger(Settings::of).live;
    documents::each::<Payment>(api.cluster(), None)
        .map(|payment| payment.value)
        .filter(move |payment| payment.live == live)
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum PaymentField {
    Customer,
    /// False if the payment is paid, has a license and is not disputed; otherwise true.
    IsUnsettled,
    IsLive,
    PaidAt,
}

impl Filtered for Payment {
    type Field = PaymentField;

    fn value(&self, field: PaymentField) -> Option<SortKey> {
        let is_unsettled = match self.state {
            PaymentState::Paid => self.license.is_none() || self.lost_at.is_some(),
            PaymentState::Failed => false,
            PaymentState::Refunded => matches!(self.order.buys, Buys::Upgrade | Buys::TopUp),
            PaymentState::Pending | PaymentState::Disputed | PaymentState::Lost => true,
        };
        Some(match field {
            PaymentField::Customer => SortKey::customer(self.order.customer),
            PaymentField::IsUnsettled => SortKey::number(u8::from(is_unsettled)),
            PaymentField::IsLive => SortKey::number(u8::from(self.live)),
            PaymentField::PaidAt => SortKey::number(self.paid_at.ms()),
        })
    }
}

/// Finds a payment that has no license, is late or is disputed, or that is recent and adds nothing to its license.
/// Returns it with its alert, and whether there are more.
async fn first_alert(api: &Api) -> Option<(Payment, String, bool)> {
    let live = api.cluster().ledger(Settings::of).live;
    let unsettled = matching::<Payment>(api, &[(PaymentField::IsUnsettled, Some(SortKey::number(1_u8)))], None).await;
    let latest =
        newest_first::<Payment, _>(api, Limit::default(), None, PaymentField::PaidAt, &[], |row| row.value).await;
    let mut alerts = unsettled
        .chain(latest.into_iter().flat_map(|page| page.items))
        .filter(|payment| payment.live == live)
        .filter_map(|payment| Some((api.cluster().ledger(|ledger| payment.alert(ledger))?, payment)));
    let (alert, first) = alerts.next()?;
    let are_more = alerts.any(|(_, other)| other.id != first.id);
    Some((first, alert.into_owned(), are_more))
}

fn warning(payment: &Payment, alert: &str) -> String {
    format!("The one-time payment {} needs attention. {alert}", payment.id)
}

/// Returns the warning about payments for the cluster's status.
pub async fn payment_warning(api: &Api) -> Option<String> {
    let (payment, alert, are_more) = first_alert(api).await?;
    let more = are_more.then_some(" `usher billing payments` shows more such payments.");
    Some(warning(&payment, &alert) + more.unwrap_or_default())
}

/// Returns the same for the mail to the owners, which links to the payer's page but does not name the payer.
pub async fn payment_problem(api: &Api) -> Option<Problem> {
    let (payment, alert, are_more) = first_alert(api).await?;
    let (zone, payer) = (api.time_zone(), payment.order.customer);
    let text = format!(
        "The payment of {} from {} needs your attention. {alert}",
        amount_text(payment.amount.unsigned_abs(), &payment.currency),
        date_text(payment.paid_at, &zone),
    );
    let mut problem = Problem::new(Subject::Payments, &warning(&payment, &alert), Some(&text));
    let has_page = !are_more && api.cluster().ledger(|ledger| ledger.customer(payer).is_some());
    problem.path = Some(if has_page {
        format!("/customers/{payer}")
    } else {
        "/sales".to_owned()
    });
    Some(problem)
}

/// Returns the filter for payments of the current Stripe mode, and of `customer` if one is given.
fn of_mode(api: &Api, customer: Option<id::CustomerId>) -> [(PaymentField, Option<SortKey>); 2] {
    let live = api.cluster().ledger(Settings::of).live;
    [
        (PaymentField::Customer, customer.map(SortKey::customer)),
        (PaymentField::IsLive, Some(SortKey::number(u8::from(live)))),
    ]
}

/// Whether a bank debit is still pending for the same purchase, or for a purchase that would change this order's price.
pub(super) async fn is_pending(api: &Api, order: &Order) -> bool {
    let (now, subject) = (api.cluster().ledger(Ledger::at), |of: &Order| {
        (of.customer, of.plan, of.buys, of.license)
    });
    let wanted = of_mode(api, Some(order.customer));
    matching::<Payment>(api, &wanted, None).await.any(|payment| {
        let is_expected = payment.state == PaymentState::Pending && now.since(payment.paid_at) < DEBIT_MAX;
        // An upgrade's price depends on the license's packs and plan. Neither may change while a payment is pending.
        let kinds = [payment.order.buys, order.buys];
        let collides =
            payment.order.license == order.license && kinds.contains(&Buys::Upgrade) && !kinds.contains(&Buys::Updates);
        // A buyer who needs a top-up now must not wait for an earlier one.
        is_expected && !kinds.contains(&Buys::TopUp) && (subject(&payment.order) == subject(order) || collides)
    })
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PaymentQuery {
    /// The maximum number of items.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^doc_[0-9a-z]{26}$")]
    cursor: Option<String>,
    /// Only the payments of this customer.
    #[param(value_type = Option<CustomerId>)]
    customer: Option<CustomerId>,
}

/// List one-time payments, also those without a license, the newest first.
#[utoipa::path(
    get, path = "/billing/payments", tag = "billing", params(PaymentQuery),
    responses((status = 200, description = "A page of payments.", body = Page<PaymentView>)),
)]
pub(crate) async fn list_payments(
    State(api): State<BillingApi>,
    caller: Caller,
    Query(query): Query<PaymentQuery>,
) -> Result<Resource<Page<PaymentView>>, ApiError> {
    // The cursor of this list is only the id.
    let position = read_cursor(query.cursor.as_deref(), |text| {
        let id: DocumentId = text.parse().ok()?;
        let last = api.cluster().ledger(|ledger| documents::get::<Payment>(ledger, id))?;
        Some(format!("{}.{id}", last.value.paid_at.ms()))
    })?;
    let asked = query.customer.map(|Id(customer)| customer);
    if asked.is_some_and(|asked| !caller.sees(asked)) {
        return Ok(Resource::plain(Page::whole(Vec::new())));
    }
    let wanted = of_mode(&api, caller.customer().or(asked));
    let view = |row: Stored<Payment>| api.cluster().ledger(|ledger| PaymentView::of(ledger, row.value));
    let mut page = newest_first(
        &api,
        query.limit,
        position.as_deref(),
        PaymentField::PaidAt,
        &wanted,
        view,
    )
    .await?;
    page.next_cursor = page
        .next_cursor
        .and_then(|next| Some(next.split_once('.')?.1.to_owned()));
    Ok(Resource::plain(page))
}
