//! The activations of a license, day by day.

use axum::extract::State;
use licensing::audit::{AuditEvent, AuditLeaf, Topic};
use licensing::time::{At, Span};
use serde::Serialize;
use storage::checkpoint::Order;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::time::{Timestamp, since};
use usher_licenses::licenses::conversions::Conversion;
use usher_licenses::licenses::view::named;
use usher_node::documents;
use utoipa::ToSchema;

use super::body::date;
use super::query::PeriodQuery;
use super::report::{Report, Table};
use crate::state::ReportsApi;

const DAY_MS: u64 = 86_400_000;
const RECORDS_AT_ONCE: usize = 1_000;
const RECORDS_MAX: usize = 2_000_000;

/// The activations of a license in a period.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ActivationsByDay {
    license: id::LicenseId,
    /// The start of the retained history; `null` if none was deleted. Earlier days are left out.
    kept_from: Option<Timestamp>,
    /// For a trial: the licenses that were first used in the period on a computer that had it. Missing otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    converted: Option<usize>,
    /// The days in UTC, in order.
    days: Vec<ActivationDay>,
}

/// One day of a license's activations.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ActivationDay {
    #[schema(format = Date)]
    day: String,
    /// Computers that were activated, or started a trial.
    activated: u32,
    /// Activations that ended.
    deactivated: u32,
    /// Activations at the end of the day.
    in_use: u32,
}

impl Table for ActivationsByDay {
    const NAME: &str = "activations";

    const COLUMNS: &'static [&'static str] = &["day", "activated", "deactivated", "in_use"];

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |day: &ActivationDay| {
            let counts = [day.activated, day.deactivated, day.in_use].map(|count| count.to_string());
            std::iter::once(day.day.clone()).chain(counts).collect()
        };
        self.days.iter().map(row).collect()
    }
}

/// Show how many computers were activated and deactivated on each day.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/activations", tag = "analytics", security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id."), PeriodQuery),
    responses((status = 200, description = "The days, in order.",
               content((ActivationsByDay = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_activations_by_day(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<PeriodQuery>,
) -> Result<Report<ActivationsByDay>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (now, kept_from, size, in_use) = api.cluster().ledger(|ledger| {
        let in_use = ledger
            .activation_terms_of(license)
            .map_or(0, |_| ledger.seats_in_use(license));
        let erased = usher_node::personal::erased_at(ledger, license).unwrap_or_default();
        (
            ledger.at(),
            ledger.kept_from().sessions.max(erased),
            ledger.audit_size(),
            in_use,
        )
    });
    let to = query.to.map_or(now, |Timestamp(to)| to.min(now));
    let from = query
        .from
        .map_or(At::from_ms(to.ms().saturating_sub(30 * DAY_MS)), |Timestamp(from)| from);
    if from > to || to.since(from) > Span::from_ms(366 * DAY_MS) {
        return Err(ApiError::field(
            "from",
            "give a time before the end and before now, and at most 366 days earlier",
        ));
    }
    let numbers = from.max(kept_from).ms() / DAY_MS..=to.ms() / DAY_MS;
    // For each day: its new and its ended activations, and the number before the first of them.
    let mut days: Vec<(u32, u32, Option<u32>)> = numbers.clone().map(|_| (0, 0, None)).collect();
    let (mut after_period, mut read) = (None, 0);
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let start = history.audit_index_at(At::from_ms(numbers.start() * DAY_MS)).await;
    let mut next = start.map_err(ApiError::internal)?;
    while after_period.is_none() {
        let topics = vec![Topic::Activations(license)];
        let records = history
            .audit_about(topics, next..size.max(next), Order::OldestFirst, RECORDS_AT_ONCE)
            .await;
        let records = records.map_err(ApiError::internal)?;
        read += records.len();
        if read > RECORDS_MAX {
            return Err(ApiError::field(
                "from",
                "the period has too many records; choose a shorter one",
            ));
        }
        for record in &records {
            next = record.index + 1;
            let (leaf, _) = AuditLeaf::decode(&record.leaf)
                .map_err(ApiError::internal)?
                .into_parts();
            let (is_new, before) = match leaf.event {
                AuditEvent::Activated { in_use, .. } => (true, in_use.saturating_sub(1)),
                AuditEvent::Deactivated { in_use, .. } => (false, in_use + 1),
                _ => continue,
            };
            let place = (leaf.at.ms() / DAY_MS).saturating_sub(*numbers.start());
            let Some((activated, deactivated, first)) = days.get_mut(usize::try_from(place).unwrap_or(usize::MAX))
            else {
                after_period = Some(before);
                break;
            };
            *if is_new { activated } else { deactivated } += 1;
            first.get_or_insert(before);
        }
        if records.len() < RECORDS_AT_ONCE {
            break;
        }
    }
    let mut at_end = after_period.unwrap_or(in_use);
    let newest_first = numbers
        .rev()
        .zip(days.into_iter().rev())
        .map(|(number, (activated, deactivated, first))| {
            let in_use = at_end;
            at_end = first.unwrap_or(at_end);
            ActivationDay {
                day: date(number),
                activated,
                deactivated,
                in_use,
            }
        });
    let mut days: Vec<_> = newest_first.collect();
    days.reverse();
    let is_trial = api.cluster().ledger(|ledger| ledger.is_trial(license));
    let conversions = || documents::each::<Conversion>(api.cluster(), None).map(|stored| stored.value);
    let is_counted = |conversion: &Conversion| conversion.trial == license && (from..=to).contains(&conversion.at);
    let body = ActivationsByDay {
        converted: is_trial.then(|| conversions().filter(is_counted).count()),
        license: Id(license),
        kept_from: since(kept_from),
        days,
    };
    Ok(Report::of(query.format, body))
}
