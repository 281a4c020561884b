//! Gets and replaces the rules of a license.

use std::sync::Arc;

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::sharing::{PutRules, PutSeatRules, RuleChanges, Rules, SeatRules};
use ledger::time::Span;
use ledger::version::Feature;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json, Object};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion, given};
use utoipa::ToSchema;

use super::rules_body::{Rule, RuleGroup};
use super::warnings::{RuleWarning, needless_settings, overbooked, warnings};
use crate::licenses::view::named;

/// The maximum size of a body with rules.
pub(super) const BODY_BYTES_MAX: usize = 1024 * 1024;

/// The rules of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct LicenseRules {
    /// The version of the rules: 0 until they are first set, and increased by every change. Also sent as `ETag`.
    version: u32,
    /// How long smaller requests may pass a ticket in the queue.
    patience_seconds: u64,
    /// Whether every matching maximum applies, and every matching reservation can be used. Omitted if false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    combine: bool,
    /// Whether anyone with the license key can see who uses the license. Omitted if false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    show_names: bool,
    /// The shortest idle time; it lengthens that of the plan. Omitted if the plan's applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    idle_seconds: Option<u64>,
    /// Whether idle applications keep their seats, whatever the plan says. Omitted if false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    never_pause: bool,
    /// How many seats users may borrow themselves. Omitted if none.
    #[serde(skip_serializing_if = "Option::is_none")]
    self_borrow: Option<u32>,
    groups: Vec<RuleGroup>,
    rules: Vec<Rule>,
    /// Warnings about rules that probably do not do what was intended. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    warnings: Vec<RuleWarning>,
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
    /// If `true`, every matching maximum applies, a request can use every matching reservation, and a host name without
    /// a dot matches in any domain. If omitted, the setting is unchanged; initially it is `true`.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    pub(super) combine: Option<bool>,
    /// If `true`, anyone with the license key can see who uses the license. If omitted, the setting is unchanged;
    /// initially it is `false`.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    show_names: Option<bool>,
    /// The shortest idle time; it can only lengthen that of the plan. If omitted, the setting is unchanged; initially
    /// it is 0.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false, maximum = 2_592_000)]
    idle_seconds: Option<u64>,
    /// If `true`, idle applications keep their seats. If omitted, the setting is unchanged; initially it is `false`.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    never_pause: Option<bool>,
    /// How many seats users may borrow themselves. If omitted, the setting is unchanged; initially it is 0.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false, maximum = 1_000)]
    self_borrow: Option<u32>,
    /// Ignored, so that rules can be sent back as they were read.
    #[serde(default, rename = "warnings")]
    #[schema(value_type = Vec<RuleWarning>)]
    _warnings: Vec<Object<RuleWarning>>,
    #[serde(default)]
    #[schema(value_type = Vec<RuleGroup>, max_items = 200)]
    groups: Vec<Object<RuleGroup>>,
    #[schema(value_type = Vec<Rule>, max_items = 1_000)]
    rules: Vec<Object<Rule>>,
}

impl NewRules {
    /// The settings for idle applications and users' loans, before and after this request.
    pub(super) fn seat_rules(&self, api: &Api, license: LicenseId) -> Result<(SeatRules, SeatRules), ApiError> {
        let old = api.cluster().ledger(|ledger| ledger.seat_rules(license));
        let new = SeatRules {
            idle: self.idle_seconds.map_or(old.idle, Span::from_secs),
            never_pauses: self.never_pause.unwrap_or(old.never_pauses),
            self_borrow: self.self_borrow.unwrap_or(old.self_borrow),
        };
        new.validate()?;
        if new != old {
            let field = if new.self_borrow == old.self_borrow {
                "idle_seconds"
            } else {
                "self_borrow"
            };
            api.require(Feature::ReturningSeats, field)?;
        }
        Ok((old, new))
    }

    /// Converts and validates the rules, so that rules which the ledger would reject never enter the log.
    pub(super) fn read(&self, api: &Api, license: LicenseId, combine: bool) -> Result<Rules, ApiError> {
        let rules = Rules {
            patience: self.patience_seconds.map_or(Rules::default().patience, Span::from_secs),
            groups: RuleGroup::read_all(&self.groups)?,
            rules: Rule::read_all(&self.rules)?,
        };
        api.cluster().ledger(|ledger| {
            ledger.validate_rules(license, &rules, combine)?;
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

/// Returns the settings `combine` and `show_names`. A license's first rules combine.
pub(super) fn switches(api: &Api, license: LicenseId) -> (bool, bool) {
    api.cluster().ledger(|ledger| {
        let combine = ledger.rules(license).is_none() || ledger.combines_rules(license);
        (combine, ledger.shows_names(license))
    })
}

fn shown(api: &Api, license: LicenseId) -> Resource<LicenseRules> {
    let (rules, version) = stored(api, license);
    let (combine, show_names) = switches(api, license);
    let mut all = api.cluster().ledger(|ledger| overbooked(ledger, license));
    all.extend(warnings(api, license, &rules, combine));
    let seats = api.cluster().ledger(|ledger| ledger.seat_rules(license));
    all.extend(api.cluster().ledger(|ledger| needless_settings(ledger, license, seats)));
    let shown = LicenseRules {
        idle_seconds: Some(seats.idle.secs_ceil()).filter(|seconds| *seconds > 0),
        never_pause: seats.never_pauses,
        self_borrow: Some(seats.self_borrow).filter(|most| *most > 0),
        version,
        combine,
        show_names,
        warnings: all,
        patience_seconds: rules.patience.secs_ceil(),
        groups: rules.groups.iter().map(RuleGroup::of).collect(),
        rules: rules.rules.iter().map(Rule::of).collect(),
    };
    Resource::at_version(shown, version)
}

/// Get the rules of a license.
#[utoipa::path(
    get, path = "/licenses/{id}/rules", tag = "licenses",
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

/// Replace the rules of a license. They apply to new requests, and end no session. If the rules are unchanged, the
/// version stays the same.
#[utoipa::path(
    put, path = "/licenses/{id}/rules", tag = "licenses", request_body = NewRules,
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
    let (new, before) = (&request.value, switches(&api, license));
    let (combine, shows_names) = (new.combine.unwrap_or(before.0), new.show_names.unwrap_or(before.1));
    let (if_version, rules) = (seen.or(new.if_version), Arc::new(new.read(&api, license, combine)?));
    let (current, version) = stored(&api, license);
    // Unchanged rules are not proposed. Scripts save the same rules repeatedly, and the log would keep each copy.
    let (old_seats, seats) = new.seat_rules(&api, license)?;
    let is_same = current == rules && before == (combine, shows_names) && old_seats == seats;
    if version > 0 && is_same && if_version.is_none_or(|seen| seen == version) {
        return Ok(shown(&api, license));
    }
    let rules = PutRules {
        license,
        if_version,
        changes: RuleChanges::between(&current, &rules),
        rules,
        combine,
        shows_names,
    };
    let command = if seats == old_seats {
        Command::PutRules(Box::new(rules))
    } else {
        Command::PutSeatRules(Box::new(PutSeatRules { rules, seats }))
    };
    caller.change(&api, &request.bytes, command).await?;
    Ok(shown(&api, license))
}
