//! Explains a refusal to the refused user, who has the link but no account.
//!
//! The explanation shows how many seats there are and were in use, since when the oldest was held, and when the next
//! one becomes free. It does not show who holds the seats, because anyone with a license key can get such a link.

use axum::extract::State;
use ledger::Ledger;
use ledger::audit::Topic;
use ledger::history::Refusal as Reason;
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use storage::checkpoint::{Order, StateFile};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::counting::{Count, LicenseKind};
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use usher_licenses::refusal_link::{LinkFacts, beginning};
use utoipa::ToSchema;

use super::advice::for_user;
use super::cause::{Cause, kind_of};
use super::link_text::RefusalLinkText;
use super::sharing::{Lack, UnitNow};
use super::{RefusalId, RefusalNo, RefusalReason, Refused, SeatsNow, now, walk};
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
    /// What happened, worded for the kind of license.
    title: String,
    /// The kind of the license's seats.
    kind: LicenseKind,
    /// The license's current seat count.
    count: Count,
    /// The time of the refusal.
    at: Timestamp,
    /// The license. Its page in the portal shows the customer's team who holds the seats.
    license: id::LicenseId,
    /// The product's name.
    product: String,
    /// The plan's name.
    plan: String,
    /// The limit that was reached. If no seat was assigned to the user: the number of seats.
    limit: u32,
    /// How much of the limit was in use. If no seat was assigned to the user: the number of assigned seats.
    in_use: u32,
    /// The unit and the rule of the refusal. Empty if this node does not have the record.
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
    /// The current amounts of `unit`. Present only if the refusal was because too little of it was free.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit_now: Option<UnitNow>,
    /// Where to renew the license or buy more seats.
    renewal_url: Option<String>,
    /// Whether the key must be redeemed before its holder can sign in. Omitted if not.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    redeemable: bool,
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
    let kind = api.cluster().ledger(|ledger| kind_of(ledger, facts.license));
    let rejection = refused.as_ref().map(|refused| &refused.rejection);
    let of_link = || Cause::of_reason(kind, facts.reason, (facts.limit, facts.in_use));
    let cause = rejection.map_or_else(of_link, |rejection| Cause::of(kind, rejection));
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
            _ => kind.has_sessions(),
        };
        oldest = held
            .iter()
            .filter(|(held, _)| own(held))
            .filter_map(|(held, _)| held.since)
            .min();
    }
    let show = |ledger: &Ledger| {
        let license = ledger.license(facts.license)?;
        let plan = ledger.plan(license.plan)?;
        let product = ledger.product(plan.product)?;
        let unit_now = rejection.and_then(|rejection| UnitNow::of(ledger, facts.license, rejection));
        let lack = rejection.map_or_default(Lack::of);
        let state = now(ledger, facts.license, cause, unit_now.zip(lack.wanted))?;
        let has_end = facts.has_end() && cause != Cause::ComputersActivated;
        Some(Explanation {
            reason: facts.reason.into(),
            title: cause.title(),
            kind,
            count: Count::of_seats(ledger, license),
            at: Timestamp(facts.at),
            license: Id(facts.license),
            product: product.name.to_string(),
            plan: plan.name.to_string(),
            limit: facts.limit,
            in_use: facts.in_use,
            lack,
            oldest_since: oldest.map(Timestamp),
            free_by: has_end.then(|| Timestamp(facts.at.after(facts.retry_after))),
            tries,
            refusal: refused.as_ref().map(|refused| Id(RefusalNo(refused.index))),
            now: SeatsNow::of(ledger, facts.license)?,
            unit_now,
            renewal_url: product.renewal_url.as_deref().map(str::to_owned),
            redeemable: ledger.is_redeemable(facts.license),
            next: for_user(cause, Some(state)),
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
        // The holder is not compared here. A command has only one refusal, and its holder key can differ if the plan
        // now counts something else.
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
    let remembered = |refused: &Refused| facts.at.since(refused.at).ms() <= 2 * ledger::time::REMEMBERED_FOR.ms();
    Ok(earlier.into_iter().take_while(remembered).find(is_it))
}
