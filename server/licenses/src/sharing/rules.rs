//! Gets and replaces the rules of a license.

use std::sync::Arc;

use axum::extract::State;
use licensing::command::Command;
use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::sharing::Rules;
use licensing::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json, Object};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion};
use utoipa::ToSchema;

use super::rules_body::{Rule, RuleGroup};
use crate::licenses::view::named;

/// The maximum size of a body with rules.
const BODY_BYTES_MAX: usize = 1024 * 1024;

/// The rules of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct LicenseRules {
    /// 0 until they are first set; increases with every change. Also sent as `ETag`.
    version: u32,
    /// How long smaller requests may pass a ticket in the queue.
    patience_seconds: u64,
    groups: Vec<RuleGroup>,
    rules: Vec<Rule>,
}

/// New rules. They replace the old ones.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewRules {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    /// How long smaller requests may pass a ticket in the queue. Default: 600.
    #[schema(maximum = 604_800)]
    patience_seconds: Option<u64>,
    #[serde(default)]
    #[schema(value_type = Vec<RuleGroup>, max_items = 200)]
    groups: Vec<Object<RuleGroup>>,
    #[schema(value_type = Vec<Rule>, max_items = 1_000)]
    rules: Vec<Object<Rule>>,
}

impl NewRules {
    /// The rules for the ledger. What it would reject does not enter the log.
    fn read(&self, api: &Api, license: LicenseId) -> Result<Rules, ApiError> {
        let rules = Rules {
            patience: self.patience_seconds.map_or(Rules::default().patience, Span::from_secs),
            groups: RuleGroup::read_all(&self.groups)?,
            rules: Rule::read_all(&self.rules)?,
        };
        api.cluster().ledger(|ledger| {
            ledger.validate_rules(license, &rules)?;
            match rules.groups.iter().position(|group| group.members.is_none()) {
                Some(place) if !has_groups_claim(ledger, license) => Err(ApiError::field(
                    format!("groups[{place}].members"),
                    "no identity provider of this license states groups, so the group can never match; list its members",
                )),
                _ => Ok(()),
            }
        })?;
        Ok(rules)
    }
}

fn has_groups_claim(ledger: &Ledger, license: LicenseId) -> bool {
    let own = ledger
        .license(license)
        .into_iter()
        .flat_map(|license| ledger.providers_of(license.customer));
    let mut providers = ledger.providers_for_everybody().chain(own);
    providers.any(|provider| provider.acquire_audience().is_some() && ledger.groups_claim(provider.id).is_some())
}

/// The rules of a license with their version.
pub(super) fn stored(api: &Api, license: LicenseId) -> (Arc<Rules>, u32) {
    let read = |ledger: &Ledger| ledger.rules(license).map(|row| (Arc::clone(&row.rules), row.version));
    api.cluster().ledger(read).unwrap_or_default()
}

fn shown(api: &Api, license: LicenseId) -> Resource<LicenseRules> {
    let (rules, version) = stored(api, license);
    let shown = LicenseRules {
        version,
        patience_seconds: rules.patience.secs_ceil(),
        groups: rules.groups.iter().map(RuleGroup::of).collect(),
        rules: rules.rules.iter().map(Rule::of).collect(),
    };
    Resource::at_version(shown, version)
}

/// Get the rules of a license.
#[utoipa::path(
    get, path = "/licenses/{id}/rules", tag = "licenses", security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The rules.", body = LicenseRules)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_rules(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<LicenseRules>, ApiError> {
    Ok(shown(&api, named(&api, &caller, &text).await?))
}

/// Replace the rules of a license. They apply to new requests, and end no session. Equal rules keep their version.
#[utoipa::path(
    put, path = "/licenses/{id}/rules", tag = "licenses", request_body = NewRules, security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The rules.", body = LicenseRules)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn set_rules(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<NewRules, BODY_BYTES_MAX>,
) -> Result<Resource<LicenseRules>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (if_version, rules) = (seen.or(request.value.if_version), request.value.read(&api, license)?);
    let (current, version) = stored(&api, license);
    // Scripts save the same rules again and again, and the log would keep each copy.
    if version > 0 && *current == rules && if_version.is_none_or(|seen| seen == version) {
        return Ok(shown(&api, license));
    }
    let command = Command::SetRules {
        license,
        if_version,
        rules: Arc::new(rules),
    };
    caller.change(&api, &request.bytes, command).await?;
    Ok(shown(&api, license))
}
