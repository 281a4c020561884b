//! A license's queue: who is waiting, since when, and which sessions hold what they need.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{LicenseId, TicketNo};
use ledger::outcome::Outcome;
use ledger::seat::Session;
use ledger::sharing::{Counter, Holding, Obstacle, Requester, Tenure, Ticket, Turn};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::auth::steps::Steps;
use usher_api::http::code::Code;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{InPath, Json, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::Limit;
use usher_api::http::problem::ApiError;
use usher_api::http::text::{Handle, Instance, digits};
use usher_api::http::time::Timestamp;
use utoipa::{IntoParams, ToSchema};

use crate::licenses::view::named;

/// How many sessions are examined to find the largest holders. The number is limited, because the ledger is locked
/// meanwhile.
const EXAMINED_MAX: usize = 5_000;

/// The queue of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct Queue {
    /// The number of tickets.
    total: u32,
    /// The first tickets, in the order in which they are served.
    tickets: Vec<QueuedTicket>,
    /// The sessions that hold what these tickets wait for, the largest first.
    holders: Vec<QueueHolder>,
}

/// Who made a request. `user` is verified; the other fields are what the client claims.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(super) struct Asker {
    user: Option<String>,
    system_user: Option<String>,
    hostname: Option<String>,
    project: Option<String>,
}

impl Asker {
    fn of(requester: &Requester) -> Self {
        let text = |text: &Option<Arc<str>>| text.as_deref().map(str::to_owned);
        Self {
            user: text(&requester.user),
            system_user: text(&requester.system_user),
            hostname: text(&requester.host),
            project: text(&requester.project),
        }
    }
}

/// The state of a ticket.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum TicketState {
    /// Not enough is free for the ticket.
    Waiting,
    /// The blocking ticket: not enough is free, freed units are held for it, and smaller requests may not pass it.
    Saving,
    /// The ticket's seat and units are set aside, ready for its client's next acquire.
    Ready,
    /// The ticket is skipped until its client repeats the acquire. The client did not take what was set aside, its
    /// connection ended, or a rule that applied to it has changed.
    Missed,
}

/// A request that waits.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct QueuedTicket {
    /// The ticket's number. Use it to end the ticket.
    id: String,
    /// The position in the queue, from 1.
    position: u32,
    state: TicketState,
    /// The priority. Tickets with a higher one are served first.
    priority: i8,
    /// The units and counted features that the request named.
    #[serde(rename = "use")]
    named: CountsBody,
    /// The units that the request will be charged.
    units: CountsBody,
    #[serde(flatten)]
    asker: Asker,
    /// The instance that the client named.
    instance: Option<String>,
    /// When the request arrived.
    since: Timestamp,
    /// What blocks the ticket; `null` if it is neither a unit nor a rule.
    waits_for: Option<WaitsFor>,
}

/// What blocks a ticket.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct WaitsFor {
    /// A unit, or `seats`.
    unit: String,
    /// The position of the rule whose maximum is reached; `null` if not enough is free.
    rule: Option<u32>,
}

/// What holds seats or units.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum HolderKind {
    Session,
    Loan,
    /// An offline app: an expired session whose client may still be running.
    Ghost,
}

/// A session that tickets wait for.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct QueueHolder {
    /// The session's public name; `null` for an offline app whose session is no longer stored.
    session: Option<id::SessionName>,
    kind: HolderKind,
    units: CountsBody,
    #[serde(flatten)]
    asker: Asker,
    /// When the session was granted.
    since: Timestamp,
}

impl QueuedTicket {
    fn of(ledger: &Ledger, ticket: &Ticket, obstacle: Option<Obstacle>) -> Self {
        Self {
            id: ticket.no.get().to_string(),
            position: ledger.place_in_queue(ticket).position,
            state: match ticket.turn {
                Turn::Waiting => TicketState::Waiting,
                Turn::Blocking => TicketState::Saving,
                Turn::Ready { .. } => TicketState::Ready,
                Turn::Missed => TicketState::Missed,
            },
            priority: ticket.demand.priority,
            named: CountsBody(ticket.demand.named.clone()),
            units: CountsBody(ticket.demand.units()),
            asker: Asker::of(&ticket.demand.requester),
            instance: ledger.instance_of_ticket(ticket.no).map(str::to_owned),
            since: Timestamp(ticket.joined_at),
            waits_for: obstacle.map(|Obstacle { counter, rule }| WaitsFor {
                unit: counter.to_string(),
                rule,
            }),
        }
    }
}

impl QueueHolder {
    pub(super) fn of(ledger: &Ledger, holding: &Holding) -> Self {
        let no = holding.session;
        let hash = ledger
            .session(no)
            .map(|live| live.hash)
            .or_else(|| Some(ledger.ended_session(no)?.hash));
        Self {
            session: hash.map(|hash| Id(hash.public())),
            kind: match holding.tenure {
                Tenure::Session => HolderKind::Session,
                Tenure::Loan => HolderKind::Loan,
                Tenure::OfflineApp { .. } => HolderKind::Ghost,
            },
            units: CountsBody(holding.demand.units()),
            asker: Asker::of(&holding.demand.requester),
            since: Timestamp(holding.since),
        }
    }

    /// A session that holds only a plain seat.
    pub(super) fn of_plain(ledger: &Ledger, session: &Session) -> Self {
        Self {
            session: Some(Id(session.hash.public())),
            kind: ledger
                .loan(session.no)
                .map_or(HolderKind::Session, |_| HolderKind::Loan),
            units: CountsBody::default(),
            asker: Asker {
                user: ledger
                    .user_of(session.no)
                    .and_then(|user| user.email.as_deref())
                    .map(str::to_owned),
                hostname: session.client.as_ref().and_then(|it| it.hostname()).map(str::to_owned),
                ..Asker::default()
            },
            since: Timestamp(session.granted_at),
        }
    }
}

fn queue(ledger: &Ledger, license: LicenseId, instance: Option<&str>, most: usize) -> Queue {
    let tickets = ledger.obstacles(license, instance, most);
    let wanted: BTreeSet<_> = tickets
        .iter()
        .filter_map(|(_, it)| Some(it.as_ref()?.counter.clone()))
        .collect();
    let size = |holding: &Holding| {
        wanted
            .iter()
            .filter_map(|counter| holding.demand.charge(counter))
            .map(|it| it.count)
            .max()
    };
    let mut holdings: Vec<_> = ledger
        .holdings_of(license)
        .take(EXAMINED_MAX)
        .filter(|it| size(it).is_some())
        .collect();
    holdings.sort_by_cached_key(|holding| Reverse(size(holding)));
    let sessions = ledger
        .sessions_of(license, None)
        .take(if wanted.contains(&Counter::Seats) {
            EXAMINED_MAX
        } else {
            0
        });
    let plain = sessions.filter(|session| ledger.holding(session.no).is_none());
    let holders = holdings.into_iter().map(|holding| QueueHolder::of(ledger, holding));
    Queue {
        total: ledger.waiting(license),
        holders: holders
            .chain(plain.map(|session| QueueHolder::of_plain(ledger, session)))
            .take(most)
            .collect(),
        tickets: tickets
            .into_iter()
            .map(|(ticket, obstacle)| QueuedTicket::of(ledger, ticket, obstacle))
            .collect(),
    }
}

/// How much of a queue to show.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct QueueQuery {
    /// The maximum number of tickets, and of holders.
    #[serde(default)]
    limit: Limit,
    /// Only the tickets of this instance. `total` still counts all.
    instance: Option<Instance>,
}

/// Get the first tickets of a license's queue, and the sessions that they wait for.
#[utoipa::path(
    get, path = "/licenses/{id}/queue", tag = "licenses",
    params(("id" = String, Path, description = "The license's id."), QueueQuery),
    responses((status = 200, description = "The queue.", body = Queue)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_queue(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<QueueQuery>,
) -> Result<Answer<Queue>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let _work = api.begin_queue_read(license).await;
    let (instance, most) = (query.instance.as_deref(), query.limit.get());
    Ok(Answer(
        api.cluster().ledger(|ledger| queue(ledger, license, instance, most)),
    ))
}

/// The ticket to end.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct WhichTicket {
    /// The ticket's `id` from the queue.
    id: Handle,
}

/// End a ticket. If its client is still waiting, the client joins again at the end of the queue.
#[utoipa::path(
    post, path = "/licenses/{id}/end-ticket", tag = "licenses", request_body = WhichTicket,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The queue.", body = Queue)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "NOT_FOUND"]))),
)]
pub(super) async fn end_ticket(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<WhichTicket>,
) -> Result<Answer<Queue>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let ticket = digits(&request.value.id).map(TicketNo::new);
    let ticket = ticket.ok_or_else(|| ApiError::field("id", "expected the number that the license's queue shows"))?;
    let is_own = match api.cluster().ledger(|ledger| Some(ledger.ticket(ticket)?.license)) {
        Some(owner) => owner == license,
        None => Steps::of(&api, &caller, &request.bytes).is_repetition(),
    };
    let end = caller.change(&api, &request.bytes, Command::LeaveQueue { ticket });
    if !is_own || end.await? == (Outcome::Released { by_this: false }) {
        let detail = "The license has no ticket with this number. Its job may have started or ended.";
        return Err(ApiError::new(Code::NotFound, detail));
    }
    let _work = api.begin_queue_read(license).await;
    Ok(Answer(
        api.cluster()
            .ledger(|ledger| queue(ledger, license, None, Limit::default().get())),
    ))
}
