//! Previews the rules for an options file. The caller applies them like any other rules, by replacing the license's
//! rules.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::sharing::{REMOVED_USERS, Rules, Subject};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use utoipa::ToSchema;

use super::options::{self, LineNote, LineResult, Target, Translation};
use super::rules::BODY_BYTES_MAX;
use super::rules_body::{Rule, RuleGroup, value};
use crate::licenses::view::named;

/// The maximum number of notes in a response.
const NOTES_MAX: usize = 500;

/// An options file of FlexNet or RLM.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct OptionsFile {
    /// The file's text, at most 512 KiB.
    #[schema(pattern = r"^[\s\S]*$")]
    file: String,
    /// For a license without units: the feature that stands for the seats. Lines about other features are left out.
    /// With an empty text, no feature does. Default: the first feature in the file.
    #[schema(pattern = r"^[\s\S]*$")]
    seats_feature: Option<String>,
}

/// The rules for an options file. Save them with `combine` set to `true`.
#[derive(Serialize, ToSchema)]
pub(super) struct TranslatedRules {
    groups: Vec<RuleGroup>,
    rules: Vec<Rule>,
    /// The idle time. Omitted, like the next two members, if the file does not set it.
    #[serde(skip_serializing_if = "Option::is_none")]
    idle_seconds: Option<u32>,
    /// Whether idle applications keep their seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    never_pause: Option<bool>,
    /// How many seats users may borrow themselves.
    #[serde(skip_serializing_if = "Option::is_none")]
    self_borrow: Option<u32>,
    /// The number of lines that no rule can express.
    left_out: usize,
    /// At most 500 notes. Notes about lines that were left out come first.
    notes: Vec<LineNote>,
    /// For a license without units: the first 100 features in the file. One of them can stand for the seats.
    features: Vec<String>,
    /// The feature whose lines apply to the seats, and so to the whole product.
    seats_feature: Option<String>,
}

/// Translate an options file of FlexNet or RLM into rules. Nothing is changed.
#[utoipa::path(
    post, path = "/licenses/{id}/rules/translate", tag = "licenses", request_body = OptionsFile,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The rules, and notes about single lines.", body = TranslatedRules)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn translate_options(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<OptionsFile, BODY_BYTES_MAX>,
) -> Result<Answer<TranslatedRules>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let chosen = request.value.seats_feature.as_deref();
    let chosen = chosen.map(|name| if name.is_empty() { Ok("".into()) } else { value(name) });
    let chosen = chosen
        .transpose()
        .map_err(|why| ApiError::field("seats_feature", why))?;
    let target = api.cluster().ledger(|ledger: &Ledger| Target {
        units: ledger.unit_terms_of(license).cloned().unwrap_or_default(),
        amounts: ledger.amounts(license).collect(),
        seats_feature: chosen.as_deref().map(str::to_owned),
    });
    if chosen.is_some() && !target.units.units.is_empty() {
        let problem = "the license has units, so each feature is the unit with its name; leave this out";
        return Err(ApiError::field("seats_feature", problem));
    }
    let Translation {
        mut rules,
        mut notes,
        idle_seconds,
        self_borrow,
        features,
        seats_feature,
    } = options::translate(&request.value.file, &target).map_err(|why| ApiError::field("file", why))?;
    if let Some(current) = api.cluster().ledger(|ledger| ledger.rules(license).cloned()) {
        keep_removed_users(&mut rules, &current.rules);
    }
    api.cluster()
        .ledger(|ledger| ledger.validate_rules(license, &rules, true))?;
    let left_out = notes.iter().filter(|note| note.result == LineResult::LeftOut).count();
    notes.truncate(NOTES_MAX);
    Ok(Answer(TranslatedRules {
        groups: rules.groups.iter().map(RuleGroup::of).collect(),
        rules: rules.rules.iter().map(Rule::of).collect(),
        idle_seconds,
        never_pause: idle_seconds.map(|seconds| seconds == 0),
        self_borrow,
        left_out,
        notes,
        features,
        seats_feature,
    }))
}

/// Keeps the group of removed users and its rules, ahead of all new rules. An options file does not know who was
/// removed in usher.
fn keep_removed_users(new: &mut Rules, current: &Rules) {
    let Some(group) = current.groups.iter().find(|it| &*it.name == REMOVED_USERS) else {
        return;
    };
    let subjects = Some(vec![Subject::Group(group.name.clone())]);
    new.groups.push(group.clone());
    new.rules
        .splice(..0, current.rules.iter().filter(|it| it.subjects == subjects).cloned());
}
