//! Usage reports: a site signs one, and the vendor imports it.

use std::collections::BTreeSet;

use anyhow::{Context, ensure};
use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::history::days_before;
use ledger::id::LicenseId;
use ledger::meter::{AMOUNT_MAX, METERS_MAX};
use ledger::sharing::{UNITS_MAX, is_simple_name, is_unit_name};
use ledger::time::{At, Hour, Span};
use serde::{Deserialize, Serialize};
use trust::{GrantedLicense, LicenseUsage, PublicKey, UsageClaims, UsedDays};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, MaybeJson};
use usher_api::http::gap::Gap;
use usher_api::http::problem::ApiError;
use usher_api::http::time::{Timestamp, end};
use usher_node::documents::Transaction;
use usher_node::signer::{point, seconds};
use usher_reports::history::license_history::PERIOD_MAX;
use usher_reports::sites::{self, granted_seats, report::usage_of_pools};
use usher_reports::state::ReportsApi;
use utoipa::ToSchema;

use super::file::{SiteFile, impossible, invalid};
use super::list::{Known, Site};
use super::pools::NO_GRANT;
use crate::changes::states_each_hour;
use crate::lineage::AHEAD_MAX;
use crate::meter_claims::counted_claims;
use crate::meters::vendor;
use crate::request;
use crate::view::UsageSummary;

const DEFAULT_DAYS: u32 = 90;
const GAPS_MAX: usize = 256;
pub(super) const REPORT_BYTES_MAX: usize = 1 << 20;

/// The period of a usage report.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewUsageReport {
    /// The start of the period, at most 366 days before `to`. A period of more than a day begins at midnight in UTC. Default: 90 days before `to`.
    from: Option<Timestamp>,
    /// The end of the period, at the latest now. Default: now.
    #[serde(default, deserialize_with = "end")]
    to: Option<Timestamp>,
}

/// A usage report.
#[derive(Serialize, ToSchema)]
pub(crate) struct UsageReport {
    /// The text of the signed file. It contains the totals for each hour, and no names.
    file: String,
    usage: UsageSummary,
}

/// Create a signed report of this site's usage. Nothing is sent to the vendor.
#[utoipa::path(
    post, path = "/grant/usage", tag = "sites", request_body = NewUsageReport,
    responses((status = 200, description = "The file and its totals.", body = UsageReport)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn report_site_usage(
    State(api): State<ReportsApi>,
    _: Caller,
    body: MaybeJson<NewUsageReport>,
) -> Result<Answer<UsageReport>, ApiError> {
    let grant = request::installed(api.cluster()).ok_or_else(|| impossible(NO_GRANT))?;
    let (now, kept_from) = api
        .cluster()
        .ledger(|ledger| (ledger.at(), ledger.kept_from().sessions));
    // The end is exclusive, so one millisecond is added to include the current moment.
    let latest = now.after(Span::from_ms(1));
    let to = body.value.to.map_or(latest, |Timestamp(at)| at.min(latest));
    let from = body
        .value
        .from
        .map_or(days_before(to, DEFAULT_DAYS), |Timestamp(at)| at);
    if from >= to || to.since(from) > PERIOD_MAX {
        return Err(ApiError::field(
            "from",
            "expected a start in the past, at most 366 days before the end of the period",
        ));
    }
    if to <= kept_from {
        let problem = format!("this site keeps its history only from {}", Timestamp(kept_from));
        return Err(ApiError::field("to", problem));
    }
    if api.cluster().history().audit_missing() > 0 {
        return Err(impossible(request::INCOMPLETE));
    }
    // The vendor does not add up the parts of a day, so a report of several days has its first day whole.
    let midnight = At::from_ms(from.day() * 86_400_000).max(days_before(to, 366));
    let from = if from < days_before(to, 1) { midnight } else { from }.max(kept_from);
    let (is_exact, mut licenses) = (states_each_hour(&grant), Vec::new());
    for license in &grant.licenses {
        licenses.push(usage_of(&api, license, (from, to), is_exact).await?);
    }
    let gaps = (api.cluster()).ledger(|ledger| Gap::within(ledger, Some(Timestamp(from)), Some(Timestamp(to))));
    let claims = UsageClaims {
        cluster: api.signer().cluster(),
        serial: grant.serial,
        from: seconds(from),
        to: seconds(to),
        licenses,
        gaps: (gaps.iter().filter(|_| is_exact))
            .map(|gap| [gap.from.0, gap.to.0].map(seconds))
            .collect(),
        counts: api.cluster().ledger(counted_claims),
    };
    let file = trust::sign_usage(api.signer().key(), &claims);
    let file = file.map_err(|error| ApiError::field("from", format!("{error}; choose a later time")))?;
    Ok(Answer(UsageReport {
        file,
        usage: UsageSummary::of(&claims),
    }))
}

/// Collects the usage of a granted license.
async fn usage_of(
    api: &ReportsApi,
    license: &GrantedLicense,
    period: (At, At),
    is_exact: bool,
) -> Result<LicenseUsage, ApiError> {
    // Pools are found by plan, so that pools that were revoked under an earlier grant count too.
    let pools = |ledger: &Ledger| -> Option<Vec<LicenseId>> {
        let plan = ledger.plan_by_code(
            ledger.product_by_code(license.product.as_str())?.id,
            license.plan.as_str(),
        )?;
        Some(
            ledger
                .licenses(None)
                .filter(|pool| pool.plan == plan.id)
                .map(|pool| pool.id)
                .collect(),
        )
    };
    let pools = api.cluster().ledger(pools).unwrap_or_default();
    let granted = granted_seats::read(api, &pools).await?;
    let (mut hours, days) = usage_of_pools(api, &pools, period, &granted).await?;
    for used in &mut hours {
        used.seats.take_if(|seats| !is_exact || *seats == license.seats);
    }
    let additions = (!is_exact).then(|| granted_seats::additions(&granted, license, period.0));
    let meters = api.cluster().ledger(|ledger| {
        let total = |name: &str| {
            pools
                .iter()
                .filter_map(|pool| ledger.meter_account(*pool, name))
                .fold(0, |sum, it| AMOUNT_MAX.min(sum + it.total))
        };
        license.meters.keys().map(|name| (name.clone(), total(name))).collect()
    });
    Ok(LicenseUsage {
        id: license.id.clone(),
        seats: license.seats,
        additions: additions.unwrap_or_default(),
        hours,
        days: Some(days),
        meters,
    })
}

/// Import a site's usage report into the usage and statistics of its licenses. Reports may overlap.
#[utoipa::path(
    post, path = "/sites/usage", tag = "sites", request_body = SiteFile,
    responses((status = 200, description = "The site, with the report's totals.", body = Site)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn import_site_usage(
    State(api): State<ReportsApi>,
    caller: Caller,
    body: Json<SiteFile, REPORT_BYTES_MAX>,
) -> Result<Answer<Site>, ApiError> {
    let (key, claims) = trust::verify_usage(&crate::file_text(&body.value.file)).map_err(invalid)?;
    let site = claims.cluster.as_str();
    let mut known = check_report(&api, key, &claims).map_err(invalid)?;
    let counted = api.cluster().ledger(|ledger| known.counted(ledger, &claims.counts));
    vendor::import(&api, counted.map_err(invalid)?).await?;
    let mut highest = claims.clone();
    for license in &mut highest.licenses {
        let id = license.id.as_str().parse::<LicenseId>().map_err(invalid)?;
        license.hours = sites::import(&api, &claims, id, license).await?;
    }
    let mut totals = UsageSummary::of(&highest);
    let warnings = (known.stored.value.usage.as_ref()).map_or_default(|last| totals.keep_higher_totals(last));
    known.stored.value.usage = Some(totals.clone().for_record());
    let mut transaction = Transaction::default();
    transaction.update(&known.stored).audit("import_site_usage", Some(site));
    caller.commit(&api, &body.bytes, transaction).await?;
    let mut site = known.shown(&api);
    site.warnings = warnings;
    site.usage = Some(totals);
    Ok(Answer(site))
}

/// Validates a report, and returns the site that made it. A site may report only on its own licenses, and only on a
/// limited period.
pub(super) fn check_report(api: &Api, key: PublicKey, claims: &UsageClaims) -> anyhow::Result<Known> {
    let known = Known::find(api, claims.cluster.as_str()).filter(|known| known.grant.site_key == key.kid());
    let known = known.context("it is not signed by a site of this cluster")?;
    let (from, to, now) = (point(claims.from), point(claims.to), api.cluster().ledger(Ledger::at));
    ensure!(
        claims.to <= seconds(now).after(AHEAD_MAX) && (days_before(to, 367)..=to).contains(&from),
        "its period is in the future or longer than a year; ask the site to check its clock"
    );
    ensure!(
        claims.gaps.len() <= GAPS_MAX && claims.gaps.as_flattened().is_sorted(),
        "its gaps are not in order, or more than {GAPS_MAX}"
    );
    let period = Hour::of(from).get()..=Hour::of(to).get();
    let (held, mut dropped) = (known.stored.value.held(), known.stored.value.dropped.clone());
    // A license that has gone to another site has that site's usage.
    (api.cluster()).ledger(|ledger| dropped.retain(|license| !ledger.is_at_site(*license)));
    let mut granted: BTreeSet<_> = held.iter().chain(&dropped).map(ToString::to_string).collect();
    for LicenseUsage {
        id,
        hours,
        days,
        meters,
        ..
    } in &claims.licenses
    {
        ensure!(
            granted.remove(id.as_str()),
            "{id} is not a license of this site; `usher grant inspect` shows the report"
        );
        ensure!(
            hours.is_sorted_by(|one, next| one.hour < next.hour)
                && hours.iter().all(|used| period.contains(&used.hour)),
            "the hours of {id} are not in order, or not in the period"
        );
        let is_in_period = |day: u32| (period.start() / 24..=period.end() / 24).contains(&day);
        let is_valid = |days: &UsedDays| {
            let of_units = days.units.values().flatten().map(|it| it.day);
            days.units.len() <= UNITS_MAX
                && days.units.keys().all(|name| is_unit_name(name))
                && of_units
                    .chain(days.activations.iter().map(|it| it.day))
                    .all(is_in_period)
        };
        ensure!(
            days.iter().all(is_valid),
            "{id} has days outside the period, or units that no license can have"
        );
        ensure!(
            meters.len() <= METERS_MAX
                && meters
                    .iter()
                    .all(|(name, total)| is_simple_name(name) && *total <= AMOUNT_MAX),
            "{id} has meters or totals that no license can have"
        );
    }
    api.cluster().ledger(|ledger| known.counted(ledger, &claims.counts))?;
    Ok(known)
}
