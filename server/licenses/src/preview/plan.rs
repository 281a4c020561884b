//! The preview of a plan's change: what it does to each of the plan's licenses.

use std::collections::{BTreeMap, BTreeSet};

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{License, LicenseStatus};
use ledger::command::Command;
use ledger::id::{CustomerId, LicenseId, PlanId};
use ledger::outcome::{Kind, Rejection};
use serde::Serialize;
use usher_api::auth::caller::Caller;
use usher_api::counting::LicenseKind;
use usher_api::free_plan::as_sold;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::{Api, FieldError};
use utoipa::ToSchema;

use super::losses::{Detail, Losses, Side, subject};
use super::plan_effects::{Effect, of_terms};
use crate::catalogue::plan_conflicts::Given;
use crate::catalogue::plan_lookup::named;
use crate::catalogue::plans::{PlanChange, update_of};

/// How many licenses are looked at, and how many are compared, before other calls get the ledger.
const READ_PER_LOCK: usize = 2_000;
const COMPARED_PER_LOCK: usize = 200;

const EXAMPLES_MAX: usize = 10;

/// What a change of a plan would do to its licenses.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct PlanPreview {
    /// The plan's current version. Send it with the change as `If-Match`.
    version: u32,
    /// The plan's licenses that are not revoked, including those that have fallen back to a free plan.
    licenses: u32,
    /// Their live sessions.
    sessions: u32,
    /// How many of them lose something.
    losing: u32,
    /// What the change does, one sentence each.
    effects: Vec<String>,
    /// Up to 10 of the licenses that lose something.
    examples: Vec<LosingLicense>,
    /// The settings of the request that have no effect on this plan, or a wider one than they seem to.
    warnings: Vec<FieldError>,
}

/// A license that loses something by the change of its plan.
#[derive(Serialize, ToSchema)]
struct LosingLicense {
    license_id: id::LicenseId,
    sentences: Vec<String>,
}

/// Compares the licenses of a plan, some at a time.
struct Comparison {
    actor: Actor,
    plan: PlanId,
    command: Command,
    preview: PlanPreview,
    counts: BTreeMap<Effect, u32>,
    /// Only one license of a customer gets the free plan, but a copy does not see the others.
    fallen: BTreeSet<CustomerId>,
}

impl Comparison {
    /// Compares the next licenses. Returns where to go on, or `None` at the end.
    fn step(&mut self, ledger: &Ledger, after: Option<LicenseId>) -> Result<Option<LicenseId>, Rejection> {
        let (mut chosen, mut last) = (Vec::new(), None);
        for license in ledger.licenses(after).take(READ_PER_LOCK) {
            last = Some(license.id);
            chosen.extend(self.concerns(ledger, license).then_some(license.id));
            if chosen.len() == COMPARED_PER_LOCK {
                break;
            }
        }
        if !chosen.is_empty() {
            let copy = ledger.after_plan_change(self.actor, self.plan, &self.command, &chosen)?;
            for (old, new) in chosen
                .iter()
                .filter_map(|id| Side::of(ledger, *id).zip(Side::of(&copy, *id)))
            {
                self.compare(old, new);
            }
        }
        Ok(last)
    }

    fn concerns(&self, ledger: &Ledger, license: &License) -> bool {
        let is_of_plan = license.plan == self.plan || as_sold(ledger, license).plan == self.plan;
        is_of_plan && !matches!(license.status, LicenseStatus::Revoked { .. })
    }

    fn compare(&mut self, old: Side<'_>, new: Side<'_>) -> Option<()> {
        let (needs_example, preview) = (self.preview.examples.len() < EXAMPLES_MAX, &mut self.preview);
        let losses = Losses::between(old, new, if needs_example { Detail::All } else { Detail::Unnamed })?;
        preview.licenses += 1;
        preview.sessions += old.ledger.seats_of(old.license)?.sessions;
        for effect in Effect::all(old, new, &losses)? {
            let is_second = matches!(effect, Effect::FallsBack(_)) && !self.fallen.insert(old.license.customer);
            *self.counts.entry(effect).or_default() += u32::from(!is_second);
        }
        if !losses.sentences.is_empty() {
            preview.losing += 1;
            if needs_example {
                preview.examples.push(LosingLicense {
                    license_id: Id(old.license.id),
                    sentences: losses.about(subject(old)?).sentences,
                });
            }
        }
        Some(())
    }
}

/// Show what a change would do to a plan's licenses, and who would lose access. Nothing is changed.
///
/// A change that its own call would refuse is refused here in the same way.
#[utoipa::path(
    post, path = "/plans/{id}/preview", tag = "catalogue", request_body = PlanChange,
    params(("id" = String, Path, description = "The plan's id, `product:plan`, or a unique code.")),
    responses((status = 200, description = "The effects of the change.", body = PlanPreview)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn preview_plan_change(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<PlanChange>,
) -> Result<Answer<PlanPreview>, ApiError> {
    let (plan, given, actor) = (
        named(&api, &text).await?,
        Given::of(&request.bytes),
        caller.who().actor(),
    );
    let command = update_of(&api, plan, (&request.value, &given), None)?;
    let (preview, kind) = api.cluster().ledger(|ledger| {
        let copy = ledger.after_plan_change(actor, plan, &command, &[]);
        let copy = copy.map_err(|rejection| given.refusal(rejection))?;
        let rows = ledger.plan(plan).zip(copy.plan(plan));
        let (old, new) = rows.ok_or_else(|| not_found(Kind::Plan))?;
        let preview = PlanPreview {
            version: old.version,
            effects: of_terms((ledger, old), (&copy, new)),
            warnings: given.warnings(&copy, new),
            ..PlanPreview::default()
        };
        Ok::<_, ApiError>((preview, LicenseKind::of_seats(&copy, plan)))
    })?;
    let mut comparison = Comparison {
        actor,
        plan,
        command,
        preview,
        counts: BTreeMap::new(),
        fallen: BTreeSet::new(),
    };
    let mut after = None;
    loop {
        let next = api.cluster().ledger(|ledger| comparison.step(ledger, after));
        after = next.map_err(|rejection| given.refusal(rejection))?;
        if after.is_none() {
            break;
        }
        tokio::task::yield_now().await;
    }
    let Comparison {
        mut preview, counts, ..
    } = comparison;
    let counted = counts.iter().map(|(effect, licenses)| effect.sentence(*licenses, kind));
    preview.effects.splice(..0, counted);
    Ok(Answer(preview))
}
