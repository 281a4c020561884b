//! Shows what new rules would drop, and whom they would newly deny or admit.

use std::collections::BTreeSet;

use axum::Json as Answer;
use axum::extract::State;
use ledger::sharing::{Effect, Group, Per, Rule, Rules, Subject};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use utoipa::ToSchema;

use super::admission::{self, Admission};
use super::names::{Names, name_of, spoken};
use super::rules::{BODY_BYTES_MAX, NewRules, stored, switches};
use super::warnings::{RuleWarning, needless_settings, warnings};
use crate::licenses::view::named;

/// What saving rules would change, as sentences for people. A sentence lists ten names and counts the others.
#[derive(Serialize, ToSchema)]
pub(super) struct RulesPreview {
    /// The present rules, groups and members that the new rules lack.
    dropped: Vec<String>,
    /// Who is newly denied.
    denied: Vec<String>,
    /// Who is newly admitted.
    admitted: Vec<String>,
    /// The warnings about the new rules.
    warnings: Vec<RuleWarning>,
}

/// Show what replacing the rules would drop, and who would be newly denied or admitted. Nothing is changed.
#[utoipa::path(
    post, path = "/licenses/{id}/rules/preview", tag = "licenses", request_body = NewRules,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The consequences.", body = RulesPreview)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn preview_rules(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<NewRules, BODY_BYTES_MAX>,
) -> Result<Answer<RulesPreview>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (old, combined) = (stored(&api, license).0, switches(&api, license).0);
    let combine = request.value.combine.unwrap_or(combined);
    let new = request.value.read(&api, license, combine)?;
    let (old_seats, seats) = request.value.seat_rules(&api, license)?;
    let mut warnings = warnings(&api, license, &new, combine);
    warnings.extend(api.cluster().ledger(|ledger| needless_settings(ledger, license, seats)));
    // The comparison can match millions of patterns. The caller keeps the customer's turn until it has ended.
    let compared = tokio::task::spawn_blocking(move || {
        let (mut denied, mut admitted) =
            admission::compare(&Admission::of(&old, combined), &Admission::of(&new, combine));
        let (before, after) = (old_seats.self_borrow, seats.self_borrow);
        let sentences = if after < before { &mut denied } else { &mut admitted };
        sentences.extend(
            (after != before)
                .then(|| format!("Users may borrow {after} of the seats themselves, instead of {before}.")),
        );
        drop(caller);
        RulesPreview {
            dropped: dropped(&old, &new),
            denied,
            admitted,
            warnings,
        }
    });
    Ok(Answer(compared.await.map_err(ApiError::internal)?))
}

fn dropped(old: &Rules, new: &Rules) -> Vec<String> {
    let rules = old.rules.iter().filter(|rule| !new.rules.contains(rule));
    let rules: Names = rules.map(|rule| format!("\"{}\"", rule_text(rule))).collect();
    let successor = |group: &Group| new.groups.iter().find(|it| it.name == group.name);
    let groups = old.groups.iter().filter(|group| successor(group).is_none());
    let groups: Names = groups.map(|group| group.name.to_string()).collect();
    let members = old.groups.iter().filter_map(|group| {
        let (name, kept) = (&group.name, successor(group)?.members.as_ref());
        let Some(members) = &group.members else {
            return kept.map(|_| format!("The group {name} loses the members that the identity provider names."));
        };
        let kept: BTreeSet<&Subject> = kept.into_iter().flatten().collect();
        let lost: Names = spoken(members).filter(|it| !kept.contains(it)).map(name_of).collect();
        Some(format!("The group {name} loses {}.", lost.counted("member")?))
    });
    let lists = [rules.counted("rule"), groups.counted("group")].into_iter().flatten();
    lists.map(|list| format!("This drops {list}.")).chain(members).collect()
}

fn rule_text(rule: &Rule) -> String {
    let unit = &rule.counter;
    let effect = match rule.effect {
        Effect::Allow => format!("allow {unit}"),
        Effect::Deny => format!("deny {unit}"),
        Effect::Reserve(count) => format!("reserve {count} {unit}"),
        Effect::Maximum(count) => format!("maximum {count} {unit}"),
        Effect::MaximumEach(count, per) => {
            let per = match per {
                Per::User => "user",
                Per::SystemUser => "system user",
                Per::Host => "host",
                Per::Project => "project",
            };
            format!("maximum {count} {unit} per {per}")
        }
        Effect::Priority(priority) => format!("priority {priority} on {unit}"),
        Effect::Borrow(days) => format!("borrow {unit} {days}d"),
    };
    match &rule.subjects {
        Some(subjects) => format!("{effect} for {}", spoken(subjects).map(name_of).collect::<Names>()),
        None => format!("{effect} for everyone"),
    }
}
