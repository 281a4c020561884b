//! The vendor's sites.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::site::SiteUse;
use serde::{Deserialize, Serialize};
use trust::{GrantClaims, ReportedCount};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson, Query};
use usher_api::http::id;
use usher_api::http::page::{Limit, Page};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Document, Stored, Transaction};
use usher_reports::state::ReportsApi;
use utoipa::{IntoParams, ToSchema};

use crate::lineage::Divergence;
use crate::meters::{SiteMeter, vendor};
use crate::record::{Refused, SiteRecord, site_id};
use crate::view::{SiteGrant, UsageSummary};
use crate::{leaving, notices};

/// A customer's cluster that got a grant from this one.
#[derive(Serialize, ToSchema)]
pub(crate) struct Site {
    /// The site's cluster id.
    id: String,
    /// The site's last grant.
    grant: SiteGrant,
    /// The file of the last grant.
    file: String,
    /// Whether the site may fetch renewals.
    self_renewal: bool,
    /// A request that was refused because it may come from a second copy of the site. It is shown until the vendor
    /// issues the next grant.
    refused: Option<RefusedRequest>,
    /// The last refused request for each reason, the newest first. They are kept as evidence.
    refusals: Vec<RefusedRequest>,
    /// How many requests from a possible copy the vendor has allowed.
    allowed: u32,
    /// The last imported usage report.
    pub(super) usage: Option<UsageSummary>,
    /// Sentences that describe what the site's licenses have on this cluster but lack in the grant.
    pub(super) notices: Vec<String>,
    /// The licenses that the last grant has dropped, but that the site may still use. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    leaving: Vec<LeavingLicense>,
    /// The meters that the site counts, as it has last reported them. A license that returns resumes from these.
    /// Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    meters: Vec<SiteMeter>,
    /// Only after an import of usage: a sentence for each meter whose total has fallen. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub(super) warnings: Vec<String>,
}

/// A license that stays at a site until a request proves that the site has installed a grant without it.
#[derive(Serialize, ToSchema)]
pub(crate) struct LeavingLicense {
    id: id::LicenseId,
    /// When the earlier grant ends. The license is then freed anyway, unless the site counts its meters.
    until: Timestamp,
}

/// A request that may come from a second copy of a site.
#[derive(Serialize, ToSchema)]
pub(crate) struct RefusedRequest {
    reason: Divergence,
    /// The reason as a sentence.
    detail: String,
    /// When the request was refused.
    at: Timestamp,
    /// The request file, or an empty text if it has more than 32 KiB. To allow it, issue a grant for it with `allow`.
    file: String,
}

impl RefusedRequest {
    fn of(refused: &Refused) -> Self {
        Self {
            reason: refused.divergence,
            detail: refused.divergence.to_string(),
            at: Timestamp(refused.at),
            file: refused.request.clone(),
        }
    }
}

/// The record of a site, with its last grant decoded from the part that applies now.
pub(super) struct Known {
    pub(super) stored: Stored<SiteRecord>,
    pub(super) grant: GrantClaims,
}

impl Known {
    pub(super) fn find(api: &Api, cluster: &str) -> Option<Self> {
        let id = site_id(cluster)?;
        Self::of(api, api.cluster().ledger(|ledger| documents::get(ledger, id))?)
    }

    pub(super) fn named(api: &Api, cluster: &str) -> Result<Self, ApiError> {
        Self::find(api, pasted::name(cluster)).ok_or_else(|| ApiError::new(Code::NotFound, "No site has this id."))
    }

    fn of(api: &Api, stored: Stored<SiteRecord>) -> Option<Self> {
        let grant = stored.value.grant_at(api.cluster().ledger(Ledger::at))?;
        Some(Self { stored, grant })
    }

    /// The checked counts of the licenses whose meters are at this site.
    pub(super) fn counted(&self, ledger: &Ledger, counts: &[ReportedCount]) -> anyhow::Result<Vec<SiteUse>> {
        let mut licenses = self.stored.value.held();
        licenses.retain(|id| ledger.has_meters_at_site(*id));
        vendor::checked(ledger, counts, &licenses)
    }

    pub(super) fn shown(self, api: &Api) -> Site {
        let notices = notices::of_site(api, &self.stored.value, &self.grant);
        let record = self.stored.value;
        let leaving = record.leaving().map(|it| LeavingLicense {
            id: id::Id(it.license),
            until: Timestamp(it.until),
        });
        Site {
            leaving: leaving.collect(),
            meters: (api.cluster()).ledger(|ledger| SiteMeter::reported(ledger, &record.held())),
            warnings: Vec::new(),
            id: self.grant.cluster.to_string(),
            grant: SiteGrant::of(&self.grant),
            refused: record.undecided().map(RefusedRequest::of),
            refusals: record.refusals.iter().map(RefusedRequest::of).collect(),
            file: record.grant,
            self_renewal: record.self_renewal,
            allowed: record.allowed,
            usage: record.usage,
            notices: notices.into_iter().map(|notice| notice.text).collect(),
        }
    }
}

/// The page to show.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct SitesQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    cursor: Option<id::ClusterId>,
}

/// List the sites that got a grant from this cluster.
#[utoipa::path(
    get, path = "/sites", tag = "sites", params(SitesQuery),
    responses((status = 200, description = "A page of sites.", body = Page<Site>)),
)]
pub(super) async fn list_sites(
    State(api): State<ReportsApi>,
    _: Caller,
    Query(query): Query<SitesQuery>,
) -> Answer<Page<Site>> {
    let (limit, after) = (
        query.limit.get(),
        query.cursor.and_then(|cursor| site_id(&cursor.0.to_string())),
    );
    let rows: Vec<_> = api.cluster().ledger(|ledger| {
        ledger
            .documents(SiteRecord::COLLECTION, after)
            .take(limit + 1)
            .cloned()
            .collect()
    });
    let items: Vec<Site> = rows
        .iter()
        .take(limit)
        .filter_map(Stored::decode)
        .filter_map(|stored| Known::of(&api, stored))
        .map(|known| known.shown(&api))
        .collect();
    let next_cursor = items.last().filter(|_| rows.len() > limit).map(|site| site.id.clone());
    Answer(Page {
        items,
        next_cursor,
        total: None,
    })
}

/// Get a site with its last grant.
#[utoipa::path(
    get, path = "/sites/{id}", tag = "sites",
    params(("id" = String, Path, description = "The site's cluster id.")),
    responses((status = 200, description = "The site.", body = Site)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(super) async fn get_site(
    State(api): State<ReportsApi>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Answer<Site>, ApiError> {
    Ok(Answer(Known::named(&api, &text)?.shown(&api)))
}

/// The license to free.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FreedLicense {
    /// One of the site's `leaving` licenses.
    license: id::LicenseId,
}

/// Free a license that the site's last grant has dropped. Until the site installs that grant, the license can then be
/// used twice. Its meters resume from the site's `meters`.
#[utoipa::path(
    post, path = "/sites/{id}/free-license", tag = "sites", request_body = FreedLicense,
    params(("id" = String, Path, description = "The site's cluster id.")),
    responses((status = 200, description = "The site.", body = Site)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn free_site_license(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath,
    body: Json<FreedLicense>,
) -> Result<Answer<Site>, ApiError> {
    let (site, license) = (Known::named(&api, &text)?.stored, body.value.license.0);
    let free = |ledger: &Ledger| match leaving::free(ledger, site, |it| it.license == license) {
        None if ledger.license(license).is_none() => Err(ApiError::field("license", "no license has this id")),
        None => leaving::why_not_free(ledger, license).map_or(Ok(None), |why| Err(ApiError::field("license", &why))),
        transaction => Ok(transaction),
    };
    if let Some(transaction) = api.cluster().ledger(free)? {
        caller.commit(&api, &body.bytes, transaction).await?;
    }
    Ok(Answer(Known::named(&api, &text)?.shown(&api)))
}

/// Remove a site, so that its licenses can be used elsewhere. Its last grant stays valid until it expires. Their meters
/// resume from the site's `meters`, so import a last usage report first.
#[utoipa::path(
    delete, path = "/sites/{id}", tag = "sites",
    params(("id" = String, Path, description = "The site's cluster id.")),
    responses((status = 204, description = "The site was removed.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn remove_site(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath,
    body: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let (Known { stored, grant }, mut transaction) = (Known::named(&api, &text)?, Transaction::default());
    transaction
        .delete(&stored)
        .audit("remove_site", Some(grant.cluster.as_str()));
    for license in stored.value.held() {
        (api.cluster()).ledger(|ledger| vendor::take_back(ledger, license, &mut transaction));
    }
    caller.commit(&api, &body.bytes, transaction).await?;
    Ok(StatusCode::NO_CONTENT)
}
