//! Explains a refusal to the refused user, who has the link but no account.
//!
//! Shows how many seats there are and were in use, since when the oldest was held, and when the next one becomes free.
//! It does not show who holds them, because anyone with a license key can get such a link.

use axum::extract::State;
use licensing::audit::Topic;
use licensing::catalogue::HolderPolicy;
use licensing::history::Refusal as Reason;
use licensing::ledger::Ledger;
use licensing::time::Span;
use serde::{Deserialize, Serialize};
use storage::checkpoint::{Order, StateFile};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::license_status::Status;
use usher_licenses::refusal_link::{LinkFacts, beginning};
use utoipa::ToSchema;

use super::link_text::RefusalLinkText;
use super::sharing::{Lack, UnitNow, next_for_users};
use super::{RefusalId, RefusalNo, RefusalReason, Refused, SeatsNow, is_person, walk};
use crate::history::license_history::held_at;

/// The maximum number of records that are read for one request.
const RECORDS_MAX: usize = 20_000;

/// How long a link is valid.
const LINK_LIFE: Span = Span::from_secs(30 * 86_400);

/// The refusal to explain.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExplainRequest {
    /// The complete link, or the part after its `#`.
    link: RefusalLinkText,
}

/// Why an acquire was refused.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Explanation {
    reason: RefusalReason,
    /// The time of the refusal.
    at: Timestamp,
    /// The license, whose page in the portal shows its team who holds the seats.
    license: id::LicenseId,
    /// The product's name.
    product: String,
    /// The plan's name.
    plan: String,
    /// The limit that was reached. If no seat was assigned to the user: the number of seats.
    limit: u32,
    /// How much of it was in use. If no seat was assigned to the user: the number of assigned seats.
    in_use: u32,
    /// Empty if this node does not have the record.
    #[serde(flatten)]
    lack: Lack,
    /// Since when the oldest holder had its seat; `null` if this node does not have the record.
    oldest_since: Option<Timestamp>,
    /// When the next seat would become free at the latest, as of the refusal; `null` if waiting does not help, or if
    /// the refusal is about a unit, a rule or a seat that is kept for others.
    free_by: Option<Timestamp>,
    /// How many times this user or machine was refused around that time; `null` if this node does not have the records.
    tries: Option<u64>,
    /// The id of the refusal, for questions to support.
    refusal: Option<RefusalId>,
    /// The license's seats now.
    now: SeatsNow,
    /// The `unit` now. Missing unless too little of it was free.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit_now: Option<UnitNow>,
    /// Where to renew the license or buy more seats.
    renewal_url: Option<String>,
    /// What to do next.
    next: Vec<String>,
    /// The cluster's clock.
    server_time: Timestamp,
}

/// Explain a refusal to the refused user, by the link in the error. No account is needed.
#[utoipa::path(
    post, path = "/refusals/explain", tag = "refusals", request_body = ExplainRequest,
    responses((status = 200, description = "Why.", body = Explanation)),
    extensions(("x-errors" = json!(["NOT_FOUND", "RATE_LIMITED"]))),
)]
pub(super) async fn explain_refusal(
    State(api): State<Api>,
    source: Source,
    request: Json<ExplainRequest>,
) -> Result<Resource<Explanation>, ApiError> {
    source.explained(&api)?;
    let facts = LinkFacts::read(&request.value.link, api.lookup()).ok_or_else(not_found)?;
    // This node may be behind the one that refused.
    if api.cluster().ledger(Ledger::seq) < facts.seq {
        api.cluster().barrier().await?;
    }
    let look = |ledger: &Ledger| {
        (
            ledger.at(),
            ledger.license(facts.license).map(|license| license.customer),
        )
    };
    let (at, customer) = api.cluster().ledger(look);
    if customer.is_none() || at.since(facts.at) > LINK_LIFE {
        return Err(not_found());
    }
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let kept_from = api.cluster().ledger(Ledger::kept_from).sessions;
    let refused = find(file, &facts).await?.filter(|refused| refused.at >= kept_from);
    let (mut oldest, mut tries) = (None, None);
    if let Some(refused) = &refused {
        let turn = api.read_turn(customer).await?;
        tries = Some(walk::around(file, refused).await?.tries);
        let held = held_at(&api, &turn, facts.license, refused.index, RECORDS_MAX)
            .await?
            .unwrap_or_default();
        let own = |held: &usher_analytics::history::Held| match facts.reason {
            Reason::HolderLimit => held.holder == refused.holder,
            Reason::NotAssigned | Reason::UnitLimit | Reason::RuleLimit | Reason::DeniedByRule => false,
            _ => true,
        };
        oldest = held
            .iter()
            .filter(|(held, _)| own(held))
            .filter_map(|(held, _)| held.since)
            .min();
    }
    let has_address = refused.as_ref().is_none_or(|refused| refused.email().is_some());
    let show = |ledger: &Ledger| {
        let license = ledger.license(facts.license)?;
        let plan = ledger.plan(license.plan)?;
        let product = ledger.product(plan.product)?;
        let now = SeatsNow::of(ledger, facts.license)?;
        let rejection = refused.as_ref().map(|refused| &refused.rejection);
        let unit_now = rejection.and_then(|rejection| UnitNow::of(ledger, facts.license, rejection));
        let status = Status::of(ledger, license);
        let for_units = rejection
            .filter(|_| status == Status::Active)
            .and_then(|rejection| next_for_users(rejection, unit_now));
        Some(Explanation {
            reason: facts.reason.into(),
            at: Timestamp(facts.at),
            license: Id(facts.license),
            product: product.name.to_string(),
            plan: plan.name.to_string(),
            limit: facts.limit,
            in_use: facts.in_use,
            lack: rejection.map(Lack::of).unwrap_or_default(),
            oldest_since: oldest.map(Timestamp),
            free_by: facts.has_end().then(|| Timestamp(facts.at.after(facts.retry_after))),
            tries,
            refusal: refused.as_ref().map(|refused| Id(RefusalNo(refused.index))),
            now,
            unit_now,
            renewal_url: product.renewal_url.as_deref().map(str::to_owned),
            next: for_units.unwrap_or_else(|| next(&facts, now, status, plan.terms.holder, has_address)),
            server_time: Timestamp(ledger.at()),
        })
    };
    api.cluster().ledger(show).map(Resource::plain).ok_or_else(not_found)
}

fn not_found() -> ApiError {
    ApiError::new(
        Code::NotFound,
        "This link is invalid or older than 30 days. Start the application again. If there is still no seat, it \
         prints a new link.",
    )
}

/// The record of a refusal. A repeated request gets the stored refusal and has no separate record. In this case, the
/// record of the original request is returned.
async fn find(file: &StateFile, facts: &LinkFacts) -> Result<Option<Refused>, ApiError> {
    let is_alike =
        |refused: &Refused| refused.license == facts.license && Reason::of(&refused.rejection) == facts.reason;
    let is_it = |refused: &Refused| is_alike(refused) && beginning(refused.holder) == facts.holder;
    for record in file
        .audit_of_commands(vec![facts.seq])
        .await
        .map_err(ApiError::internal)?
    {
        // A command has only one refusal, even if the plan now counts something else.
        if let Some(refused) = Refused::of(&record)?.filter(is_alike) {
            return Ok(Some(refused));
        }
    }
    let behind = file
        .audit_index_at(facts.at.after(Span::from_ms(1)))
        .await
        .map_err(ApiError::internal)?;
    let topics = [Topic::RefusalsOf(facts.license)];
    let earlier = walk::read(file, &topics, 0..behind, Order::NewestFirst).await?;
    let remembered = |refused: &Refused| facts.at.since(refused.at).ms() <= 2 * licensing::time::REMEMBERED_FOR.ms();
    Ok(earlier.into_iter().take_while(remembered).find(is_it))
}

/// What a user without a seat can do.
fn next(facts: &LinkFacts, now: SeatsNow, status: Status, holder: HolderPolicy, has_address: bool) -> Vec<String> {
    let mut next = Vec::new();
    let unusable = match status {
        Status::Active => None,
        Status::Suspended => Some("The license is suspended"),
        Status::Revoked => Some("The license has been revoked"),
        Status::Expired => Some("The license has expired"),
        Status::NotStarted => Some("The license has not started yet"),
    };
    if let Some(unusable) = unusable {
        next.push(format!(
            "{unusable}. Ask your license administrator; free seats cannot be used until this is resolved."
        ));
        return next;
    }
    if now.limit == 0 {
        next.push("The license has no seats. Ask your license administrator to add some.".to_owned());
        return next;
    }
    let free = now.free();
    match facts.reason {
        Reason::NotAssigned if !has_address => {
            next.push(
                "Seats are assigned to e-mail addresses, and your account has no confirmed one. Confirm your address, or \
                 sign in with another account."
                    .to_owned(),
            );
            next.push("If you are refused again, ask your license administrator to assign you a seat.".to_owned());
            return next;
        }
        Reason::NotAssigned => {
            next.push("Ask your license administrator to assign a seat to your e-mail address.".to_owned());
            next.push(if facts.in_use < facts.limit {
                "An unassigned seat was available when you were refused.".to_owned()
            } else {
                "All seats are assigned: one must be unassigned first, or more seats bought.".to_owned()
            });
            next.push("Then sign in with this address and start the application again.".to_owned());
            return next;
        }
        Reason::DeniedByRule => return vec!["Ask your license administrator to change the rule.".to_owned()],
        Reason::RuleLimit | Reason::UnitLimit => {
            next.push("Wait until another session has ended and start the application again, or use less.".to_owned());
            next.push("If this happens often, ask your license administrator to raise the limit.".to_owned());
            return next;
        }
        Reason::GhostLimit => {
            next.push("Reconnect one of the offline devices and close the application on it.".to_owned());
        }
        Reason::HolderLimit if is_person(holder) => {
            next.push("Close another copy of the application, on this device or another one.".to_owned());
        }
        Reason::HolderLimit => {
            next.push("Close another copy of the application on this device.".to_owned());
        }
        _ if free > 0 => {
            let seats = if free == 1 {
                "A seat is".to_owned()
            } else {
                format!("{free} seats are")
            };
            next.push(format!("{seats} free now: start the application again."));
        }
        _ => {
            next.push("Close the application on another device; its seat is then free immediately.".to_owned());
            next.push("Or wait until a seat is free and start it again.".to_owned());
        }
    }
    next.push("If this happens often, ask your license administrator for more seats.".to_owned());
    next
}
