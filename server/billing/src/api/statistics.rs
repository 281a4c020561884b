//! The vendor's sales statistics.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use axum::extract::State;
use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::free_plan::sold_end;
use usher_api::http::extract::Query;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::time::{Timestamp, end};
use usher_licenses::licenses::conversions::Conversion;
use usher_node::documents::{self, Stored};
use utoipa::{IntoParams, ToSchema};

use super::payments::{self, PaymentView};
use super::state::BillingApi;
use super::subscriptions::Subscription;
use crate::history::kept_from;
use crate::one_time::payment::Payment;
use crate::received::Received;
use crate::record::{LicenseSource, Record, Sale};
use crate::settings::Settings;
use crate::statistics::{Money, OneTimeFigures, Sales, SubscriptionCount, TrialFigures};

const AT_RISK_SHOWN: usize = 100;

/// What was sold, and what is at risk.
#[derive(Serialize, ToSchema)]
pub(crate) struct SalesFigures {
    /// The time to which the statistics refer.
    at: Timestamp,
    by_state: Vec<SubscriptionCount>,
    /// The seats of subscriptions that are running, without trials, pauses, ended licenses and unpaid first invoices.
    seats_sold: u64,
    /// The list prices of running subscriptions per month, before discounts and taxes.
    monthly_revenue: Vec<Money>,
    /// The number of subscriptions at risk: those with a failed payment, an alert, or an end within 30 days and no
    /// expected renewal. One alert does not count: that Stripe has not confirmed a subscription for days.
    at_risk_total: usize,
    /// The 100 subscriptions at risk whose licenses end first, in their current state.
    at_risk: Vec<Subscription>,
    free_licenses: usize,
    trials: TrialFigures,
    one_time: OneTimeFigures,
    /// All money received in the last twelve months, for each currency.
    received: Vec<Received>,
    /// Up to 100 one-time payments that have an alert now.
    payment_alerts: Vec<PaymentView>,
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SalesQuery {
    /// A time in the last 400 days. A time outside that range is moved to the nearest time inside it. Default: now.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    at: Option<Timestamp>,
}

fn trial_end(ledger: &Ledger, license: LicenseId) -> Option<At> {
    let is_trial = Sale::of(ledger, license)?.value.source() == LicenseSource::Trial;
    is_trial.then_some(sold_end(ledger, ledger.license(license)?).unwrap_or(At::MAX))
}

/// Adds the trials without an account to the trial statistics.
fn with_computers(api: &Api, at: At, mut trials: TrialFigures) -> TrialFigures {
    let (cluster, mut converted) = (api.cluster(), BTreeSet::new());
    for Stored { value, .. } in documents::each::<Conversion>(cluster, None) {
        let source = cluster.ledger(|ledger| Some(Sale::of(ledger, value.license)?.value.source()));
        if value.at <= at && !matches!(source, Some(LicenseSource::Free | LicenseSource::Trial)) {
            trials.converted += u64::from(value.computer.is_none_or(|no| converted.insert((value.trial, no))));
        }
    }
    for license in cluster.ledger(|ledger| ledger.trial_licenses().collect::<Vec<_>>()) {
        let mut count = |ledger: &Ledger, after| {
            let mut last = None;
            for row in ledger.activations_of(license, after).take(ROWS_PER_LOCK) {
                last = Some(row.no);
                trials.started += u64::from(row.activated_at <= at);
                let is_running = row.activated_at <= at && row.trial_ends_at > Some(at);
                trials.running += u64::from(is_running && !converted.contains(&(license, row.no)));
            }
            last
        };
        let mut after = None;
        while let Some(last) = cluster.ledger(|ledger| count(ledger, after)) {
            after = Some(last);
        }
    }
    trials
}

fn calculate(api: &Api, at: Option<Timestamp>) -> SalesFigures {
    let cluster = api.cluster();
    let now = cluster.ledger(Ledger::at);
    let at = at.map_or(now, |Timestamp(at)| at.clamp(kept_from(now), now));
    let sales = Sales::at(documents::each(cluster, None), at, cluster.ledger(Settings::of).live);
    let stopped: BTreeSet<_> = crate::stopped::all(cluster).take_while(|_| at == now).collect();
    let others = sales
        .at_risk()
        .into_iter()
        .map(|of| &of.id)
        .filter(|id| !stopped.contains(*id));
    let at_risk: Vec<_> = stopped.iter().chain(others).collect();
    let view = |id: &String| cluster.ledger(|ledger| Some(Subscription::of(ledger, Record::of(ledger, id)?.value)));
    let has_alert = |payment: &Payment| cluster.ledger(|ledger| payment.alert(ledger).is_some());
    let mut alerts: Vec<_> = payments::all(api).filter(has_alert).collect();
    alerts.sort_by_key(|payment| Reverse(payment.paid_at));
    let alerts = (alerts.into_iter()).map(|payment| cluster.ledger(|ledger| PaymentView::of(ledger, payment)));
    SalesFigures {
        at: Timestamp(at),
        by_state: sales.by_state(),
        seats_sold: sales.seats_sold(),
        monthly_revenue: sales.monthly_revenue(),
        at_risk_total: at_risk.len(),
        at_risk: at_risk.into_iter().take(AT_RISK_SHOWN).filter_map(view).collect(),
        one_time: sales.one_time(),
        received: sales.received(),
        payment_alerts: alerts.take(AT_RISK_SHOWN).collect(),
        free_licenses: sales.free_licenses(),
        trials: with_computers(
            api,
            at,
            sales.trials(|license| cluster.ledger(|ledger| trial_end(ledger, license))),
        ),
    }
}

/// Get the sales statistics, calculated from the history of sales.
#[utoipa::path(
    get, path = "/billing/figures", tag = "billing", params(SalesQuery),
    responses((status = 200, description = "The sales statistics.", body = SalesFigures)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn get_sales_figures(
    State(api): State<BillingApi>,
    _: Caller,
    Query(query): Query<SalesQuery>,
) -> Result<Resource<SalesFigures>, ApiError> {
    tokio::task::spawn_blocking(move || Resource::plain(calculate(&api, query.at)))
        .await
        .map_err(ApiError::internal)
}
