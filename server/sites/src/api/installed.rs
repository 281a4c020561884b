//! A site's own grant: requesting, installing and showing it.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::time::At;
use serde::Serialize;
use trust::{GrantClaims, SiteFileError, VerifyError};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_node::signer::seconds;
use usher_reports::state::ReportsApi;
use utoipa::ToSchema;

use super::dates;
use super::file::{SiteFile, impossible, invalid};
use super::pools::{Pool, changes, overbooked, pools, uncovered_pools};
use super::usage::REPORT_BYTES_MAX;
use crate::meters::{self, SiteMeter};
use crate::view::SiteGrant;
use crate::{expiry, parts, request, spare_seats};

/// The grant under which this cluster runs.
#[derive(Serialize, ToSchema)]
pub(crate) struct InstalledGrant {
    /// `null` if this cluster is not a site.
    grant: Option<SiteGrant>,
    /// The licenses that share the granted seats.
    pools: Vec<Pool>,
    /// The pools that are suspended because the grant has no license for them. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    uncovered_pools: Vec<Pool>,
    /// What is used and left of the granted meters. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    meters: Vec<SiteMeter>,
    /// What to do, from 30 days before the end of the grant or of one of its licenses.
    warning: Option<String>,
    /// Notices about pools that this call has reduced, about granted seats and units that no pool has, and
    /// about meters that run low.
    notices: Vec<String>,
    /// Whether the cluster has neither a grant nor a certificate, so that it cannot sign yet.
    uncertified: bool,
    /// Whether the cluster's certificate allows it to issue grants to sites.
    issues_grants: bool,
}

async fn shown(api: &Api) -> Answer<InstalledGrant> {
    let latest = api.cluster().status_by_leader().await.latest_time();
    api.follow_grant();
    let (mut grant, now) = (
        request::installed(api.cluster()),
        seconds(api.cluster().ledger(Ledger::at)),
    );
    for license in grant.iter_mut().flat_map(|grant| &mut grant.licenses) {
        license.additions.retain(|it| it.expires_at > now);
    }
    Answer(InstalledGrant {
        grant: grant.as_ref().map(SiteGrant::of),
        pools: api.cluster().ledger(pools),
        uncovered_pools: api.cluster().ledger(uncovered_pools),
        warning: api.cluster().ledger(|ledger| expiry::warning(ledger, latest)),
        meters: api.cluster().ledger(SiteMeter::installed),
        notices: (api.cluster()).ledger(|ledger| [spare_seats::notices(ledger), meters::running_low(ledger)].concat()),
        uncertified: !api.signer().is_certified(),
        issues_grants: api.signer().certificate_for_sites().is_some(),
    })
}

/// Show the grant under which this cluster runs, with its pools.
#[utoipa::path(
    get, path = "/grant", tag = "sites",
    responses((status = 200, description = "The grant, if there is one.", body = InstalledGrant)),
)]
pub(super) async fn get_grant(State(api): State<ReportsApi>, _: Caller, _: NoQuery) -> Answer<InstalledGrant> {
    shown(&api).await
}

/// Create a request for a first grant or a renewal. Nothing is sent to the vendor.
#[utoipa::path(
    post, path = "/grant/requests", tag = "sites",
    responses((status = 200, description = "The request file, valid for 30 days.", body = SiteFile)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn request_grant(
    State(api): State<ReportsApi>,
    caller: Caller,
    body: MaybeJson<Nothing>,
) -> Result<Answer<SiteFile>, ApiError> {
    dates::check_before_request(&api).await?;
    let transaction = api.cluster().ledger(|ledger| request::record(ledger, &api.draw_name()));
    caller.commit(&api, &body.bytes, transaction).await?;
    let claims = request::latest(api.cluster(), api.signer().cluster(), &api.roots())
        .await
        .map_err(impossible)?;
    let file = trust::sign_request(api.signer().key(), &claims).map_err(impossible)?;
    Ok(Answer(SiteFile { file }))
}

/// Install a grant. The first grant makes this cluster a site permanently. Licenses and sessions that exceed the grant
/// are reduced or ended. Installing the same grant again changes nothing.
#[utoipa::path(
    put, path = "/grant", tag = "sites", request_body = SiteFile,
    responses((status = 200, description = "The installed grant.", body = InstalledGrant)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn install_grant(
    State(api): State<ReportsApi>,
    caller: Caller,
    body: Json<SiteFile, REPORT_BYTES_MAX>,
) -> Result<Answer<InstalledGrant>, ApiError> {
    let file = crate::file_text(&body.value.file);
    let (claims, now) = verified(&api, &file).await?;
    if let Some(why) = why_not_own(&api, &claims).await? {
        return Err(invalid(why));
    }
    let before = api.cluster().ledger(pools);
    let part = api.cluster().ledger(Ledger::grant_part);
    if request::installed(api.cluster()) != Some(claims.clone().at(part.from.ms()).0) {
        dates::step_to(&api, now).await?;
        api.cluster().barrier().await?;
        let command = install(&api, &claims, &file, api.cluster().ledger(Ledger::at))?;
        caller.change(&api, &body.bytes, command).await?;
    }
    let mut installed = shown(&api).await;
    let (notices, pools) = (&mut installed.0.notices, &installed.0.pools);
    notices.extend(changes(&before, pools));
    notices.extend(api.cluster().ledger(|ledger| overbooked(ledger, pools)));
    Ok(installed)
}

pub(super) fn install(api: &Api, claims: &GrantClaims, file: &str, now: At) -> Result<Command, ApiError> {
    parts::install(claims.clone(), file, now, || api.draw()).ok_or_else(|| invalid("a license has a malformed id"))
}

/// Verifies a grant against this cluster's roots. Returns its claims, and the time at which it was verified (see
/// `dates::proven_by`).
pub(super) async fn verified(api: &Api, file: &str) -> Result<(GrantClaims, At), ApiError> {
    // An owner may have added the root at another node a moment ago.
    api.cluster().barrier().await?;
    let status = api.cluster().status_by_leader().await;
    let claimed = trust::read_grant_unverified(file).map(|claims| claims.issued_at);
    let now = dates::proven_by(claimed.unwrap_or_default(), &status);
    match trust::verify_grant(file, &api.roots(), seconds(now)) {
        Err(SiteFileError::Verify(VerifyError::UnknownRoot { kid })) => Err(invalid(format!(
            "the grant is from another vendor root than this cluster's: {kid}. If your vendor has a new root key, add its \
             root file on the Sites page or with `usher key root add vendor-root.json`, and install this same file again. \
             Update your applications first: under this grant, builds without the new key get SIGNATURE_INVALID"
        ))),
        Err(SiteFileError::Verify(VerifyError::WithdrawnKey { kid })) => Err(invalid(format!(
            "the grant is under the key {kid}, which the vendor has withdrawn; send the vendor a new request"
        ))),
        Err(SiteFileError::Verify(VerifyError::CertificateNotYetValid { issued_at, .. })) => {
            Err(dates::too_new(issued_at, &status))
        }
        verified => Ok((verified.map_err(invalid)?.claims, now)),
    }
}

/// If a grant does not answer a request of this cluster, returns the reason.
pub(super) async fn why_not_own(api: &Api, claims: &GrantClaims) -> Result<Option<String>, ApiError> {
    let own = api.signer().cluster();
    if (&claims.cluster, claims.site_key) != (&own, api.signer().key().kid()) {
        return Ok(Some(format!(
            "the grant is for another cluster, {}; this is {own}",
            claims.cluster
        )));
    }
    let was_made_here = request::was_made_here(api.cluster(), claims.seen)
        .await
        .map_err(impossible)?;
    Ok((!was_made_here).then(|| {
        "the grant answers a request that is not in this cluster's audit log: another copy of the site made it, or \
         the disks were set back; send the vendor a new request"
            .to_owned()
    }))
}
