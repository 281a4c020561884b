//! Waits for the turn of a ticket in a long poll, and keeps the ticket alive.

use std::time::Duration;

use axum::extract::State;
use axum::{Extension, Json as Answer};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{SessionHash, TicketNo};
use ledger::outcome::{Kind, Outcome};
use ledger::sharing::{ABSENCE, QueuePosition, Turn};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep, sleep_until};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::middleware::Proxy;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::seat_text::SessionSecret;
use usher_node::keyed_hash::SessionId;
use utoipa::ToSchema;

use crate::call::by_client;
use crate::state::SeatsApi;

/// The default and the longest duration of a poll. Load balancers commonly end a call after 30 s.
const SECONDS_DEFAULT: u64 = 20;
const SECONDS_MAX: u64 = 25;

/// The shortest sleep when waiting for a time on the ledger's clock, which advances only with each tick.
const HOLD_MIN: Duration = Duration::from_millis(250);

/// A poll checks for a new position after this time multiplied by the ticket's position. Tickets far back in a long
/// queue therefore cause few responses.
const REPORT_PER_PLACE: Duration = Duration::from_millis(100);
const REPORT_AFTER_MIN: Duration = Duration::from_secs(1);

/// Each poll of the blocking ticket is recorded in the log, but at most once in this time.
const BLOCKING_RECORDED_AFTER: Span = Span::from_secs(1);

/// A request that is waiting in the queue.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Queued {
    /// The ticket's secret, which is needed to wait and to give up. It becomes the `session_id` when the seat is
    /// granted.
    ticket: String,
    #[serde(flatten)]
    place: QueuePlace,
}

impl Queued {
    pub(crate) fn of(secret: &SessionId, place: QueuePosition) -> Self {
        Self {
            ticket: secret.reveal(),
            place: place.into(),
        }
    }
}

/// A ticket's state in the queue.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct QueuePlace {
    /// The ticket's position in the queue, from 1.
    position: u32,
    /// Whether the requested seat and units are set aside. Repeat the acquire within 10 seconds to take them.
    ready: bool,
    /// Seconds to wait before the next call. It is present if this node cannot hold another long poll open.
    #[serde(skip_serializing_if = "Option::is_none")]
    retry_after: Option<u64>,
}

impl From<QueuePosition> for QueuePlace {
    fn from(place: QueuePosition) -> Self {
        Self {
            position: place.position,
            ready: place.is_ready,
            retry_after: None,
        }
    }
}

/// A ticket to wait for.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct WaitRequest {
    /// The `ticket` from the acquire response.
    ticket: SessionSecret,
    /// The last position that the client has seen. The call returns soon after the position changes.
    position: Option<u32>,
    /// The longest time to wait, in seconds. Default: 20.
    #[schema(maximum = 25)]
    seconds: Option<u64>,
}

/// A ticket as this node's ledger shows it.
struct Seen {
    place: QueuePosition,
    /// The time until a poll must be recorded in the log to keep the ticket alive. This is due as often as a heartbeat.
    keep_in: Span,
    /// The time between that due time and the ticket's expiry.
    margin: Span,
    /// Whether the current poll must be recorded in the log.
    is_due: bool,
}

/// A guard that skips a ticket in the queue if its poll is dropped because the connection has closed. A client that is
/// still waiting repeats its acquire, and keeps its position.
struct Absence<'a> {
    api: &'a Api,
    ticket: Option<TicketNo>,
}

impl Drop for Absence<'_> {
    fn drop(&mut self) {
        let (Some(ticket), Ok(runtime)) = (self.ticket, tokio::runtime::Handle::try_current()) else {
            return;
        };
        runtime.spawn(pass_over(self.api.clone(), ticket));
    }
}

/// Marks a ticket as skipped because its client has disconnected. The blocking ticket first gets a grace period, in
/// which its client can poll again on any node.
async fn pass_over(api: Api, ticket: TicketNo) {
    let seen = || {
        let read = |ledger: &Ledger| ledger.ticket(ticket).map(|it| (it.turn, it.asked_at));
        api.cluster().ledger(read)
    };
    let Some((turn, asked_at)) = seen() else { return };
    if turn == Turn::Blocking {
        // Loop until the grace period has passed in session time, which pauses during and after an outage.
        let mut left = ABSENCE.ms();
        while left > 0 {
            sleep(Duration::from_millis(left) + HOLD_MIN).await;
            if seen().is_none_or(|(_, since)| since != asked_at) {
                return;
            }
            let absent = api.cluster().ledger(Ledger::session_time).since(asked_at);
            left = ABSENCE.ms().saturating_sub(absent.ms());
        }
    }
    // A failure is harmless: the ticket then misses one turn, or expires.
    let _ = api.propose(by_client(&api, Command::PassOverTicket { ticket })).await;
}

/// Ends the ticket of an acquire that the rules have refused permanently. Otherwise the history would show that its
/// client gave up.
pub(crate) async fn ending_ticket(api: &Api, session: &SessionId, refusal: ApiError) -> ApiError {
    let own = |ledger: &Ledger| Some(ledger.ticket_by_hash(&session.hash())?.no);
    if matches!(refusal.code(), Code::DeniedByRule | Code::UseTooLarge)
        && let Some(ticket) = api.cluster().ledger(own)
    {
        let leave = Proposal {
            actor: Actor::System,
            ..by_client(api, Command::LeaveQueue { ticket })
        };
        // A failure is harmless: the client then ends the ticket itself.
        let _ = api.propose(leave).await;
    }
    refusal
}

impl Seen {
    fn of(api: &Api, hash: &SessionHash) -> Result<Self, ApiError> {
        let look = |ledger: &Ledger| {
            // Treat a ticket that has missed its turn as unknown. Only an acquire may reactivate it, because an acquire
            // checks the key and the rules again.
            let ticket = ledger.ticket_by_hash(hash).filter(|it| it.turn != Turn::Missed)?;
            let heartbeat = ledger.plan(ledger.license(ticket.license)?.plan)?.terms.heartbeat;
            // Also bound the interval by the ticket's lifetime, because the plan's heartbeat may have been lengthened
            // since the deadline was set.
            let life = ticket.deadline.since(ticket.asked_at);
            let due = ticket.asked_at.after(heartbeat.min(Span::from_ms(life.ms() / 7 * 6)));
            let now = ledger.session_time();
            Some(Self {
                place: ledger.place_in_queue(ticket),
                keep_in: due.since(now),
                is_due: due <= now
                    || (ticket.turn == Turn::Blocking && now.since(ticket.asked_at) >= BLOCKING_RECORDED_AFTER),
                margin: ticket.deadline.since(due),
            })
        };
        api.cluster().ledger(look).ok_or_else(|| not_found(Kind::Ticket))
    }
}

/// Wait for a ticket's turn. Repeat the call until `ready` is true; this also keeps the ticket alive.
#[utoipa::path(
    post, path = "/licenses/wait", tag = "seats", request_body = WaitRequest,
    responses((status = 200, description = "The ticket's place.", body = QueuePlace)),
    extensions(("x-errors" = json!(["NOT_FOUND", "REQUEST_TOO_LATE"]))),
)]
pub(crate) async fn wait_for_turn(
    State(api): State<SeatsApi>,
    source: Source,
    proxy: Option<Extension<Proxy>>,
    request: Json<WaitRequest>,
) -> Result<Answer<QueuePlace>, ApiError> {
    let WaitRequest {
        ticket,
        position,
        seconds,
    } = request.value;
    let (hash, seconds) = (ticket.0.hash(), seconds.unwrap_or(SECONDS_DEFAULT));
    if seconds > SECONDS_MAX {
        return Err(ApiError::field(
            "seconds",
            format!("give 0 to {SECONDS_MAX}, not {seconds}"),
        ));
    }
    let seen = keep(&api, &hash).await?;
    if seen.place.is_ready || seconds == 0 {
        return Ok(Answer(seen.place.into()));
    }
    let connection = proxy.map_or(source.0, |Extension(Proxy(address))| address);
    let Some(_poll) = api.config().long_polls.open(connection) else {
        let retry_after = Some(if seen.margin > Span::from_secs(4) { 2 } else { 1 });
        return Ok(Answer(QueuePlace {
            retry_after,
            ..seen.place.into()
        }));
    };
    let longest = Duration::from_secs(seconds).min(Duration::from_millis(seen.keep_in.ms()).max(HOLD_MIN));
    let mut absence = Absence {
        api: &api,
        ticket: Some(seen.place.ticket),
    };
    let place = hold(&api, &hash, seen.place, position, Instant::now() + longest).await;
    absence.ticket = None;
    Ok(Answer(place?.into()))
}

/// Finds a ticket, and records in the log that its client is still waiting if such a record is due.
async fn keep(api: &Api, hash: &SessionHash) -> Result<Seen, ApiError> {
    // Fail on a node that is cut off from the cluster. Otherwise the client would keep waiting here while its ticket
    // expires.
    api.cluster().barrier().await?;
    let seen = Seen::of(api, hash)?;
    if !seen.is_due {
        return Ok(seen);
    }
    let ticket = seen.place.ticket;
    let applied = api.propose(by_client(api, Command::KeepTicket { ticket })).await?;
    if let Outcome::Rejected(rejection) = applied.outcome {
        return Err(rejection.into());
    }
    api.cluster().wait_for_command(applied.seq).await?;
    Seen::of(api, hash)
}

/// Waits until the ticket is ready or has ended, its position differs from `known`, or the node stops.
async fn hold(
    api: &Api,
    hash: &SessionHash,
    mut place: QueuePosition,
    known: Option<u32>,
    end: Instant,
) -> Result<QueuePosition, ApiError> {
    let (known, mut stopping) = (known.unwrap_or(place.position), api.config().stopping.clone());
    loop {
        let look_at = end.min(Instant::now() + REPORT_AFTER_MIN.max(REPORT_PER_PLACE * place.position));
        let is_over = tokio::select! {
            biased;
            () = api.cluster().wait_for_turn(place.ticket) => true,
            _ = stopping.wait_for(|is_stopping| *is_stopping) => true,
            () = sleep_until(look_at) => look_at == end,
        };
        place = Seen::of(api, hash)?.place;
        if is_over || place.position != known {
            return Ok(place);
        }
    }
}
