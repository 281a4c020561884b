//! Usage reports: a site signs one, and the vendor imports it.

use std::collections::BTreeSet;

use anyhow::{Context, ensure};
use axum::Json as Answer;
use axum::extract::State;
use licensing::history::days_before;
use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::time::{At, Hour, Span};
use serde::{Deserialize, Serialize};
use trust::{GrantedLicense, LicenseUsage, PublicKey, UsageClaims, UsedHour};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::time::{Timestamp, end};
use usher_node::documents::Transaction;
use usher_node::signer::{point, seconds};
use usher_reports::history::license_history::{PERIOD_MAX, figures};
use usher_reports::sites::hours::{BLOCK_HOURS, Total, import};
use usher_reports::state::ReportsApi;
use utoipa::ToSchema;

use super::file::{SiteFile, impossible, invalid};
use super::list::{Known, Site};
use super::pools::NO_GRANT;
use crate::lineage::AHEAD_MAX;
use crate::request;
use crate::view::UsageSummary;

const DEFAULT_DAYS: u32 = 90;
pub(super) const REPORT_BYTES_MAX: usize = 1 << 20;

/// The period of a usage report.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewUsageReport {
    /// Its start, at most 366 days before `to`. Default: 90 days before `to`.
    from: Option<Timestamp>,
    /// Its end. Default and latest: now.
    #[serde(default, deserialize_with = "end")]
    to: Option<Timestamp>,
}

/// A usage report.
#[derive(Serialize, ToSchema)]
pub(crate) struct UsageReport {
    /// The text of the signed file. It has these totals for each hour, and no names.
    file: String,
    usage: UsageSummary,
}

/// Create a signed report of this site's usage. Nothing is sent to the vendor.
#[utoipa::path(
    post, path = "/grant/usage", tag = "sites", request_body = NewUsageReport, security(("api_token" = [])),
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
    // The end is exclusive, and the present belongs to the period.
    let latest = now.after(Span::from_ms(1));
    let to = body.value.to.map_or(latest, |Timestamp(at)| at.min(latest));
    let from = body
        .value
        .from
        .map_or(days_before(to, DEFAULT_DAYS), |Timestamp(at)| at);
    if from >= to || to.since(from) > PERIOD_MAX {
        return Err(ApiError::field(
            "from",
            "expected a past time, at most 366 days before `to`",
        ));
    }
    if to <= kept_from {
        let problem = format!("this site keeps its history only from {}", Timestamp(kept_from));
        return Err(ApiError::field("to", problem));
    }
    if api.cluster().history().audit_missing() > 0 {
        return Err(impossible(request::INCOMPLETE));
    }
    let (from, mut licenses) = (from.max(kept_from), Vec::new());
    for license in &grant.licenses {
        licenses.push(usage_of(&api, license, from, to).await?);
    }
    let claims = UsageClaims {
        cluster: api.signer().cluster(),
        serial: grant.serial,
        from: seconds(from),
        to: seconds(to),
        licenses,
    };
    let file = trust::sign_usage(api.signer().key(), &claims);
    let file = file.map_err(|error| ApiError::field("from", format!("{error}; choose a later time")))?;
    Ok(Answer(UsageReport {
        file,
        usage: UsageSummary::of(&claims),
    }))
}

async fn usage_of(api: &ReportsApi, license: &GrantedLicense, from: At, to: At) -> Result<LicenseUsage, ApiError> {
    // By plan, so that pools that were revoked under an earlier grant count too.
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
    let mut total = Total::default();
    for pool in api.cluster().ledger(pools).unwrap_or_default() {
        let add = move |history: &_| {
            total.add(history);
            total
        };
        (_, total) = figures(api, api.read_turn(None).await?.into(), pool, Some(from), Some(to), add).await?;
    }
    Ok(LicenseUsage {
        id: license.id.clone(),
        seats: license.seats,
        hours: total.hours(At::from_ms(to.ms() - 1)),
    })
}

/// Import a site's usage report into the usage and figures of its licenses. Reports may overlap.
#[utoipa::path(
    post, path = "/sites/usage", tag = "sites", request_body = SiteFile, security(("api_token" = [])),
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
    for license in &claims.licenses {
        let id = license.id.as_str().parse::<LicenseId>().map_err(invalid)?;
        let block = |used: &UsedHour| used.hour / BLOCK_HOURS;
        let blocks: Vec<_> = license.hours.chunk_by(|one, next| block(one) == block(next)).collect();
        for hours in blocks {
            let transaction = api
                .cluster()
                .ledger(|ledger| import(ledger, id, block(&hours[0]), hours));
            transaction.commit(api.cluster(), &*api.config().seams.entropy).await?;
        }
    }
    known.stored.value.usage = Some(UsageSummary::of(&claims));
    let mut transaction = Transaction::default();
    transaction.update(&known.stored).audit("import_site_usage", Some(site));
    caller.commit(&api, &body.bytes, transaction).await?;
    Ok(Answer(known.shown(&api)))
}

/// Returns the site that made a report. It may report only on its own licenses, and only a limited period.
pub(super) fn check_report(api: &Api, key: PublicKey, claims: &UsageClaims) -> anyhow::Result<Known> {
    let known = Known::find(api, claims.cluster.as_str()).filter(|known| known.grant.site_key == key.kid());
    let known = known.context("it is not signed by a site of this cluster")?;
    let (from, to, now) = (point(claims.from), point(claims.to), api.cluster().ledger(Ledger::at));
    ensure!(
        claims.to <= seconds(now).after(AHEAD_MAX) && (days_before(to, 367)..=to).contains(&from),
        "its period is in the future or longer than a year; ask the site to check its clock"
    );
    let period = Hour::of(from).get()..=Hour::of(to).get();
    let mut granted: BTreeSet<_> = known.stored.value.licenses.iter().map(ToString::to_string).collect();
    for LicenseUsage { id, hours, .. } in &claims.licenses {
        ensure!(
            granted.remove(id.as_str()),
            "{id} is not a license of this site; `usher grant inspect` shows the report"
        );
        ensure!(
            hours.is_sorted_by(|one, next| one.hour < next.hour)
                && hours.iter().all(|used| period.contains(&used.hour)),
            "the hours of {id} are not in order, or not in the period"
        );
    }
    Ok(known)
}
