//! Hourly usage of a license, for reports and invoices.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::history::UsageHour as Row;
use ledger::id::LicenseId;
use ledger::time::{At, Hour, Span};
use serde::{Deserialize, Serialize};
use usher_analytics::history::Period;
use usher_analytics::peaks::peaks;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::gap::Gap;
use usher_api::http::page::{Limit, PastPage, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::digits;
use usher_api::http::time::{Timestamp, end, since};
use usher_licenses::licenses::view::named;
use utoipa::{IntoParams, ToSchema};

use super::license_history::{PERIOD_MAX, calculate};
use super::unconfirmed;
use crate::sites::known;
use crate::state::ReportsApi;

/// Milliseconds per hour.
const HOUR_MS: u64 = 3_600_000;

/// The usage of a license in one hour.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UsageHour {
    /// The start of the hour.
    hour: Timestamp,
    /// Whether the hour is still in progress, so that the numbers can increase.
    open: bool,
    /// The maximum number of seats in use at the same time.
    peak: u32,
    /// The number of granted sessions.
    grants: u64,
    /// The number of renewals: heartbeats, and repeated acquires.
    renewals: u64,
    /// The number of released sessions.
    releases: u64,
    /// The number of sessions that expired without a heartbeat.
    expiries: u64,
    /// The number of recorded refusals, by reason.
    refusals: BTreeMap<&'static str, u64>,
    /// The number of further refusals that were only counted, by reason.
    refusals_counted: BTreeMap<&'static str, u64>,
}

impl UsageHour {
    /// Adds what a site reported for this hour.
    fn add(&mut self, used: trust::UsedHour) {
        self.peak = self.peak.saturating_add(used.peak);
        self.grants += u64::from(used.sessions);
        self.refusals
            .extend((used.refused > 0).then_some(("at_site", u64::from(used.refused))));
    }

    fn of(row: &Row, open: bool) -> Self {
        Self {
            hour: Timestamp(begin(row.hour)),
            open,
            peak: row.peak,
            grants: row.grants,
            renewals: row.renewals,
            releases: row.releases,
            expiries: row.expiries,
            refusals: row
                .refusals
                .iter()
                .map(|(reason, count)| (reason.name(), *count))
                .collect(),
            refusals_counted: BTreeMap::new(),
        }
    }
}

/// The period to show.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct UsageQuery {
    /// The maximum number of hours per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^[0-9]{1,9}$")]
    cursor: Option<String>,
    /// The start of the period. The hour that contains it is included.
    #[param(value_type = Option<Timestamp>)]
    from: Option<Timestamp>,
    /// The end of the period. The hour that contains it is excluded. A date without a time includes the whole day.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    to: Option<Timestamp>,
}

fn begin(hour: Hour) -> At {
    At::from_ms(u64::from(hour.get()) * HOUR_MS)
}

/// Show a license's usage per hour, oldest first. Hours without usage are omitted. An hour that has just ended can be
/// missing for a second.
#[utoipa::path(
    get, path = "/licenses/{id}/usage", tag = "licenses",
    params(("id" = String, Path, description = "The license's id."), UsageQuery),
    responses((status = 200, description = "A page of hours.", body = PastPage<UsageHour>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_usage(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<UsageQuery>,
) -> Result<Answer<PastPage<UsageHour>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let from = query.from.map_or(Hour::default(), |Timestamp(at)| Hour::of(at));
    let cursor: Option<u32> = read_cursor(query.cursor.as_deref(), digits)?;
    let after = cursor.map_or(from, |cursor| Hour::new(cursor.saturating_add(1)));
    // A date is parsed as its last millisecond. Adding one makes the exclusive end include that day's last hour.
    let to = query.to.map_or(Hour::new(u32::MAX), |Timestamp(at)| {
        Hour::of(at.after(Span::from_ms(1)))
    });
    let look = |ledger: &Ledger| (ledger.usage_open(license).cloned(), ledger.kept_from().usage);
    let (open, kept_from) = api.cluster().ledger(look);
    let hours = from.max(after).max(Hour::of(kept_from))..to;
    let open = open.filter(|row| hours.contains(&row.hour));
    // One extra item shows whether there is a next page.
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let closed = history.usage(license, hours.clone(), query.limit.get() + 1);
    let closed = closed.await.map_err(ApiError::internal)?;
    let mut items: Vec<(Hour, UsageHour)> = closed.iter().map(|row| (row.hour, UsageHour::of(row, false))).collect();
    // The open hour was read before the closed ones. If it closed in between, it is already in the list.
    items.extend(
        open.filter(|row| closed.last().is_none_or(|last| last.hour < row.hour))
            .map(|row| (row.hour, UsageHour::of(&row, true))),
    );
    let mut items = BTreeMap::from_iter(items);
    leave_out_outages(&api, &caller, license, &mut items).await?;
    for used in crate::sites::hours::imported(api.cluster(), license) {
        let hour = Hour::new(used.hour);
        if hours.contains(&hour) {
            items
                .entry(hour)
                .or_insert_with(|| UsageHour::of(&Row::new(license, hour, 0), false))
                .add(used);
        }
    }
    let now = Hour::of(api.cluster().ledger(Ledger::at));
    for (hour, reason, calls) in api.tally().refusals(api.cluster(), license, hours).await {
        let unused = || UsageHour::of(&Row::new(license, hour, 0), hour == now);
        let item = items.entry(hour).or_insert_with(unused);
        *item.refusals_counted.entry(reason.name()).or_default() += calls;
    }
    let asked = Period {
        from: begin(from),
        to: begin(to),
    };
    let gaps = api.cluster().ledger(|ledger| known::lost(ledger, license, asked));
    Ok(Answer(page(items.into_iter().collect(), query.limit, kept_from, &gaps)))
}

/// The ledger counts the seats of sessions that only an outage kept alive. Where it has, the peaks of the history are
/// shown instead, as long as that history can be read.
async fn leave_out_outages(
    api: &ReportsApi,
    caller: &Caller,
    license: LicenseId,
    items: &mut BTreeMap<Hour, UsageHour>,
) -> Result<(), ApiError> {
    let Some((first, last)) = items.keys().next().zip(items.keys().next_back()) else {
        return Ok(());
    };
    let (from, to) = (begin(*first), begin(*last).after(Span::from_ms(HOUR_MS)));
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    if !unconfirmed::is_within(file, license, Period { from, to }).await? {
        return Ok(());
    }
    let turn = Arc::new(api.read_turn(caller.customer()).await?);
    let from = from.max(At::from_ms(to.ms().saturating_sub(PERIOD_MAX.ms())));
    let (history, peaks) = match calculate(api, turn, license, Some(from), Some(to), peaks).await {
        Err(error) if error.code() == Code::InvalidRequest => return Ok(()),
        calculated => calculated?,
    };
    let is_known = |hour| history.erased_at.is_none() && (history.complete || begin(hour) >= history.period.from);
    for confirmed in peaks.iter().filter(|it| is_known(it.hour)) {
        if let Some(item) = items.get_mut(&confirmed.hour) {
            item.peak = item.peak.min(confirmed.peak);
        }
    }
    Ok(())
}

fn page(mut items: Vec<(Hour, UsageHour)>, limit: Limit, kept_from: At, gaps: &[Period]) -> PastPage<UsageHour> {
    let more = items.len() > limit.get();
    items.truncate(limit.get());
    let next_cursor = items.last().filter(|_| more).map(|(hour, _)| hour.get().to_string());
    PastPage {
        items: items.into_iter().map(|(_, hour)| hour).collect(),
        next_cursor,
        kept_from: since(kept_from),
        gaps: gaps.iter().map(|gap| Gap::new(gap.from, gap.to)).collect(),
    }
}
