//! The activations of a license, day by day.

use axum::extract::State;
use ledger::Ledger;
use ledger::time::{At, Span};
use serde::Serialize;
use usher_analytics::DAY_MS;
use usher_analytics::history::Period;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::gap::Gap;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::time::{Timestamp, since};
use usher_licenses::licenses::conversions::Conversion;
use usher_licenses::licenses::view::named;
use usher_node::documents;
use utoipa::ToSchema;

use super::body::SitePurchases;
use super::body::date;
use super::query::PeriodQuery;
use super::report::{Report, Table};
use crate::history::activations;
use crate::sites::days;
use crate::sites::known::{self, Needs};
use crate::state::ReportsApi;

/// The activations of a license in a period.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ActivationsByDay {
    license: id::LicenseId,
    /// The start of the retained history; `null` if none was deleted. Earlier days are left out.
    kept_from: Option<Timestamp>,
    /// The times whose history a restore has lost. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    gaps: Vec<Gap>,
    /// For a trial: the number of licenses that were first used in the period on a computer that had this trial.
    /// Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    converted: Option<usize>,
    /// `true` if the license is granted to a site. Days that the site has not reported are left out. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_site: Option<bool>,
    #[serde(flatten)]
    purchases: SitePurchases,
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
    get, path = "/licenses/{id}/analytics/activations", tag = "analytics",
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
    let read = |ledger: &Ledger| {
        (
            ledger.at(),
            activations::kept_from(ledger, license),
            ledger.is_at_site(license),
        )
    };
    let (now, kept_from, is_at_site) = api.cluster().ledger(read);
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
    let reported = api
        .cluster()
        .ledger(|ledger| known::periods(ledger, license, Needs::Days, &[]));
    let with_site = |own: trust::ActivationDay| {
        let (day, own) = (u64::from(own.day), [own.activated, own.deactivated, own.in_use]);
        let is_reported = reported
            .iter()
            .any(|(from, to)| (from.ms() / DAY_MS..to.ms().div_ceil(DAY_MS)).contains(&day));
        let at_site = is_reported
            .then(|| days::imported(api.cluster(), license, day))
            .flatten()
            .unwrap_or_default();
        let [activated, deactivated, in_use] =
            [0, 1, 2].map(|place| own[place].saturating_add(at_site.activations[place]));
        (!is_at_site || is_reported || own != [0; 3]).then(|| ActivationDay {
            day: date(day),
            activated,
            deactivated,
            in_use,
        })
    };
    let days = activations::days(&api, license, (from, to), |_, _| {}).await?;
    let days = days.into_iter().filter_map(with_site).collect();
    let is_trial = api.cluster().ledger(|ledger| ledger.is_trial(license));
    let conversions = || documents::each::<Conversion>(api.cluster(), None).map(|stored| stored.value);
    let is_counted = |conversion: &Conversion| conversion.trial == license && (from..=to).contains(&conversion.at);
    let gaps = api
        .cluster()
        .ledger(|ledger| known::lost(ledger, license, Period { from, to }));
    let body = ActivationsByDay {
        converted: is_trial.then(|| conversions().filter(is_counted).count()),
        license: Id(license),
        at_site: is_at_site.then_some(true),
        purchases: api.cluster().ledger(|ledger| SitePurchases::of(ledger, license)),
        kept_from: since(kept_from),
        gaps: gaps.iter().map(|gap| Gap::new(gap.from, gap.to)).collect(),
        days,
    };
    Ok(Report::of(query.format, body))
}
