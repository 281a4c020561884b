//! A site's own grant: requesting, installing and showing it.

use axum::Json as Answer;
use axum::extract::State;
use licensing::command::Command;
use licensing::ledger::Ledger;
use licensing::site::PutGrant;
use licensing::version::Feature;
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

use super::file::{SiteFile, impossible, invalid};
use super::pools::{Pool, pools, reductions};
use super::usage::REPORT_BYTES_MAX;
use crate::view::SiteGrant;
use crate::{expiry, request, spare_seats, terms};

/// The grant under which this cluster runs.
#[derive(Serialize, ToSchema)]
pub(crate) struct InstalledGrant {
    /// `null` if this cluster is not a site.
    grant: Option<SiteGrant>,
    /// The licenses that share the granted seats.
    pools: Vec<Pool>,
    /// What to do, from 30 days before the end of the grant or of one of its licenses.
    warning: Option<String>,
    /// The pools that this call has reduced, and granted seats and units that no pool has.
    notices: Vec<String>,
    /// Whether the cluster has neither a grant nor a certificate, so that it cannot sign yet.
    uncertified: bool,
    /// Whether the cluster's certificate allows it to issue grants to sites.
    issues_grants: bool,
}

fn shown(api: &Api) -> Answer<InstalledGrant> {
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
        warning: api.cluster().ledger(expiry::warning),
        notices: api.cluster().ledger(spare_seats::notices),
        uncertified: !api.signer().is_certified(),
        issues_grants: api.signer().certificate_for_sites().is_some(),
    })
}

/// Show the grant under which this cluster runs, with its pools.
#[utoipa::path(
    get, path = "/grant", tag = "sites", security(("api_token" = [])),
    responses((status = 200, description = "The grant, if there is one.", body = InstalledGrant)),
)]
pub(super) async fn get_grant(State(api): State<ReportsApi>, _: Caller, _: NoQuery) -> Answer<InstalledGrant> {
    shown(&api)
}

/// Create a request for a first grant or a renewal. Nothing is sent to the vendor.
#[utoipa::path(
    post, path = "/grant/requests", tag = "sites", security(("api_token" = [])),
    responses((status = 200, description = "The request file, valid for 30 days.", body = SiteFile)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn request_grant(
    State(api): State<ReportsApi>,
    caller: Caller,
    body: MaybeJson<Nothing>,
) -> Result<Answer<SiteFile>, ApiError> {
    let transaction = api.cluster().ledger(|ledger| request::record(ledger, &api.draw_name()));
    caller.commit(&api, &body.bytes, transaction).await?;
    let claims = request::latest(api.cluster(), api.signer().cluster())
        .await
        .map_err(impossible)?;
    let file = trust::sign_request(api.signer().key(), &claims).map_err(ApiError::internal)?;
    Ok(Answer(SiteFile { file }))
}

/// Install a grant. The first one makes this cluster a site permanently. Licenses and sessions beyond it are reduced or
/// ended. Installing the same grant again changes nothing.
#[utoipa::path(
    put, path = "/grant", tag = "sites", request_body = SiteFile, security(("api_token" = [])),
    responses((status = 200, description = "The installed grant.", body = InstalledGrant)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn install_grant(
    State(api): State<ReportsApi>,
    caller: Caller,
    body: Json<SiteFile, REPORT_BYTES_MAX>,
) -> Result<Answer<InstalledGrant>, ApiError> {
    let file = crate::file_text(&body.value.file);
    let claims = verified(&api, &file)?;
    if let Some(why) = why_not_own(&api, &claims).await? {
        return Err(invalid(why));
    }
    let before = api.cluster().ledger(pools);
    if request::installed(api.cluster()).as_ref() != Some(&claims) {
        let command = install(&api, &claims, &file)?;
        caller.change(&api, &body.bytes, command).await?;
    }
    let mut installed = shown(&api);
    installed.0.notices.extend(reductions(&before, &installed.0.pools));
    Ok(installed)
}

fn install(api: &Api, claims: &GrantClaims, file: &str) -> Result<Command, ApiError> {
    let licenses = claims
        .licenses
        .iter()
        .map(|license| terms::from_claims(license, api.draw()));
    let licenses: Vec<_> = licenses
        .collect::<Option<_>>()
        .ok_or_else(|| invalid("a license has a malformed id"))?;
    if claims.version.is_some() {
        api.require(Feature::WholeGrants, "file")?;
    }
    for license in &licenses {
        api.require(license.needs(), "file")?;
    }
    let (serial, file) = (claims.serial, file.into());
    Ok(PutGrant { serial, file, licenses }.into())
}

/// The claims of a valid grant under this cluster's root.
pub(super) fn verified(api: &Api, file: &str) -> Result<GrantClaims, ApiError> {
    let now = seconds(api.cluster().ledger(Ledger::at));
    match trust::verify_grant(file, &api.config().roots, now) {
        Err(SiteFileError::Verify(VerifyError::UnknownRoot { .. })) => Err(invalid(
            "the grant is from another vendor root than this cluster's; a site is created with its vendor's public root \
             file, as in `usher init --root vendor-root.json`",
        )),
        verified => Ok(verified.map_err(invalid)?.claims),
    }
}

/// The reason if a grant does not answer a request of this cluster.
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
        "the grant answers a request that is not in this cluster's audit log: another copy of the site made it, or a \
         restore has removed it; send the vendor a new request"
            .to_owned()
    }))
}
