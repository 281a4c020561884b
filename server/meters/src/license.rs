//! A license's meters, top-ups and holds, for people.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::{HoldId, LicenseId, SessionNo, TopUpId};
use ledger::meter::{self, MeterAccount, Spender};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::meter::Balance;
use usher_api::http::page::{Limit, Page, fill};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::plan_meters::MeterPeriod;
use usher_licenses::licenses::recorded_hosts::recorded_hosts;
use usher_licenses::licenses::view::named;
use utoipa::{IntoParams, ToSchema};

/// A meter of a license.
#[derive(Serialize, ToSchema)]
pub(crate) struct LicenseMeter {
    #[serde(flatten)]
    balance: Balance,
    period: MeterPeriod,
    /// Whether the next allowance comes only if the license is renewed.
    awaits_renewal: bool,
    /// Whether the license has its own allowance instead of its plan's.
    own_allowance: bool,
    /// How much a computer may hold for offline use.
    offline: u64,
    /// The license's own use on each of the last 31 days in UTC, the oldest first. Empty while a site counts the meter.
    days: Vec<MeterDay>,
    /// While a site counts the meter: the time up to which it has reported. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    counted_at: Option<Timestamp>,
    /// At a site, where the balance is that of all pools together: this pool's part of `used`. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    used_by_pool: Option<u64>,
}

/// The use of a meter on one day.
#[derive(Serialize, ToSchema)]
pub(crate) struct MeterDay {
    /// The start of the day.
    at: Timestamp,
    used: u64,
}

impl LicenseMeter {
    pub(crate) fn of(ledger: &Ledger, license: LicenseId, name: &Arc<str>) -> Option<Self> {
        let (meter, account) = (ledger.meter(license, name)?, ledger.meter_account(license, name));
        let (today, counted_at) = (ledger.at().day(), ledger.counted_at_site(license, name).map(Timestamp));
        let days = ((today + 1).saturating_sub(MeterAccount::DAYS_KEPT)..=today).map(|day| MeterDay {
            at: Timestamp(At::from_ms(day * 86_400_000)),
            used: account.and_then(|it| it.days.get(&day).copied()).unwrap_or(0),
        });
        Some(Self {
            balance: Balance::from(&ledger.balance(license, name)?),
            period: meter.period.into(),
            awaits_renewal: ledger.awaits_renewal(license, name),
            own_allowance: ledger.agreement(license, name, ledger.license(license)?.plan).is_some(),
            offline: meter.offline,
            days: days.filter(|_| counted_at.is_none()).collect(),
            counted_at,
            used_by_pool: (ledger.counted_under(license) != license).then(|| ledger.own_use(license, name)),
        })
    }
}

/// List the meters of a license, each with its balance.
#[utoipa::path(
    get, path = "/licenses/{id}/meters", tag = "meters", params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "All meters, by name.", body = Page<LicenseMeter>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn list_meters(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Answer<Page<LicenseMeter>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let meters = api.cluster().ledger(|ledger| {
        let names = ledger.meters_of(license);
        names
            .filter_map(|(name, _)| LicenseMeter::of(ledger, license, name))
            .collect()
    });
    Ok(Answer(Page::whole(meters)))
}

/// An amount that a license has in addition to its allowance.
#[derive(Serialize, ToSchema)]
pub(crate) struct TopUp {
    id: id::TopUpId,
    meter: String,
    reference: String,
    amount: u64,
    used: u64,
    /// What applications hold of it.
    held: u64,
    /// What is free; 0 once it has ended or was removed.
    left: u64,
    added_at: Timestamp,
    /// When the rest lapses; `null` means never.
    until: Option<Timestamp>,
    /// Whether staff or a refund has removed the rest.
    removed: bool,
}

impl TopUp {
    pub(crate) fn of(ledger: &Ledger, row: &meter::TopUp) -> Self {
        Self {
            id: Id(row.id),
            meter: row.meter.to_string(),
            reference: row.reference.to_string(),
            amount: row.amount,
            used: row.used,
            held: row.held,
            left: row.left(ledger.at()),
            added_at: Timestamp(row.added_at),
            until: row.until.map(Timestamp),
            removed: row.is_removed,
        }
    }
}

/// A page of top-ups.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct TopUpQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::TopUpId>)]
    cursor: Option<id::TopUpId>,
}

/// List all top-ups that a license has had, in id order. A pool of a site has those of its granted license.
#[utoipa::path(
    get, path = "/licenses/{id}/top-ups", tag = "meters", params(("id" = String, Path, description = "The license's id."), TopUpQuery),
    responses((status = 200, description = "A page of top-ups.", body = Page<TopUp>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn list_top_ups(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<TopUpQuery>,
) -> Result<Answer<Page<TopUp>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (after, cursor) = (query.cursor.map(|Id(id)| id), |id: TopUpId| id.to_string());
    let page = fill(&api, query.limit, after, cursor, |ledger, after, filling| {
        let mut rows = ledger.top_ups_of(ledger.counted_under(license), after);
        let _ = rows.try_for_each(|row| filling.look_at(row.id, Some(TopUp::of(ledger, row))));
    });
    page.await.map(Answer)
}

/// What one process holds of a meter.
#[derive(Serialize, ToSchema)]
pub(crate) struct Hold {
    /// The hold's public name.
    id: id::HoldId,
    meter: String,
    held: u64,
    /// The host name that the computer reported, while the audit log has it. It is not verified.
    host: Option<String>,
    reported_at: Timestamp,
    /// When what is held is charged, unless the application reports again. An outage of the cluster moves this time.
    charged_at: Timestamp,
    #[serde(skip)]
    seat: (ledger::id::HolderKey, SessionNo),
}

impl Hold {
    fn of(ledger: &Ledger, row: &meter::Hold) -> Self {
        let opened_by = match row.opened_by {
            Spender::Session(no) => no,
            Spender::Activation(no) => SessionNo::new(no.get()),
        };
        Self {
            id: Id(row.id),
            meter: row.meter.to_string(),
            held: row.held(),
            host: None,
            reported_at: Timestamp(row.reported_at),
            charged_at: Timestamp(ledger.at().after(row.deadline.since(ledger.session_time()))),
            seat: (row.holder, opened_by),
        }
    }
}

/// A page of holds.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct HoldQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::HoldId>)]
    cursor: Option<id::HoldId>,
}

/// List the holds of a license that hold something, in id order.
#[utoipa::path(
    get, path = "/licenses/{id}/holds", tag = "meters", params(("id" = String, Path, description = "The license's id."), HoldQuery),
    responses((status = 200, description = "A page of holds.", body = Page<Hold>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn list_holds(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<HoldQuery>,
) -> Result<Answer<Page<Hold>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (after, cursor) = (query.cursor.map(|Id(id)| id), |id: HoldId| id.to_string());
    let page = fill(&api, query.limit, after, cursor, |ledger, after, filling| {
        let mut rows = ledger.holds_of(license, after);
        let _ = rows.try_for_each(|row| filling.look_at(row.id, (row.held() > 0).then(|| Hold::of(ledger, row))));
    });
    let mut page: Page<Hold> = page.await?;
    let seats = page.items.iter().map(|hold| hold.seat.1).collect();
    let hosts = recorded_hosts(api.cluster().latest_history().await.map_err(ApiError::internal)?, seats).await?;
    for hold in &mut page.items {
        hold.host = hosts.get(&hold.seat.0).cloned();
    }
    Ok(Answer(page))
}
