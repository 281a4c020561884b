//! Live updates of sessions as server-sent events, so that a page does not need to poll.
//!
//! Each node sends the changes that it applies itself, about a second late and at most once a second per session. This
//! limits the data per stream. A client that misses changes must reload the list.

use std::borrow::Cow;
use std::convert::Infallible;
use std::time::Duration;

use axum::extract::State;
use axum::http::HeaderName;
use axum::http::header::CACHE_CONTROL;
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures::stream;
use ledger::seat::SessionState;
use raft::{SessionChanges, SessionUpdate};
use serde::{Deserialize, Deserializer, Serialize};
use tokio::sync::{broadcast, watch};
use tokio::time::{Instant, sleep_until};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Query;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{Handle, Search, digits, read_text};
use usher_node::limits::streams::Place;
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use super::list::SessionFilter;
use super::view::Session;

/// How often an idle stream sends a keep-alive. The client's login is checked at the same time.
const ALIVE_EVERY: Duration = Duration::from_secs(5);

/// If more sessions than this change at once, the client must reload the list instead.
const LIVE_MAX: usize = 2_000;

/// The maximum duration of a stream. Clients then reconnect.
const SECONDS_MAX: u64 = 3_600;

/// The duration of the stream in seconds.
#[derive(Debug, Clone, Copy)]
pub struct Seconds(u64);

impl Default for Seconds {
    fn default() -> Self {
        Self(600)
    }
}

impl<'de> Deserialize<'de> for Seconds {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let seconds = digits(text).filter(|seconds| *seconds <= SECONDS_MAX);
            seconds.map(Self).ok_or("expected a whole number from 0 to 3600")
        })
    }
}

impl PartialSchema for Seconds {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::Integer)
            .minimum(Some(0))
            .maximum(Some(SECONDS_MAX))
            .default(Some(Self::default().0.into()))
            .into()
    }
}

impl ToSchema for Seconds {
    fn name() -> Cow<'static, str> {
        "Seconds".into()
    }
}

/// Filters for the stream.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct StreamQuery {
    /// Only sessions of this license.
    #[param(value_type = Option<id::LicenseId>)]
    license: Option<id::LicenseId>,
    /// Only sessions of the customer with this id or reference.
    customer: Option<Handle>,
    /// Only sessions for the product with this id or code.
    product: Option<Handle>,
    /// Only sessions that contain this text, as in the list of sessions.
    search: Option<Search>,
    /// The duration of the stream in seconds.
    #[serde(default)]
    seconds: Seconds,
}

impl StreamQuery {
    fn filter(&self, caller: &Caller) -> SessionFilter<'_> {
        SessionFilter::new(
            caller,
            self.license,
            self.customer.as_ref(),
            self.product.as_ref(),
            self.search.as_ref(),
        )
    }
}

/// The data of a `changes` event.
#[derive(Debug, Serialize, ToSchema)]
pub struct SessionEvents {
    /// Sessions that were granted or renewed.
    live: Vec<Session>,
    /// Sessions that have ended.
    ended: Vec<id::SessionName>,
}

/// An event of the stream.
#[derive(ToSchema)]
#[allow(dead_code, reason = "only used for the OpenAPI schema")]
pub(crate) struct SessionEvent {
    /// `ready`, `changes` or `anew`.
    event: String,
    /// A JSON object.
    data: String,
}

/// Stream changes of sessions as server-sent events. The first event is `ready`: list the sessions after it, and you
/// miss no change. `changes` contains sessions that were granted, renewed or ended. After `anew`, reload the list. The
/// stream ends after `seconds`, when the login ends, and when the node shuts down.
#[utoipa::path(
    get, path = "/sessions/stream", tag = "sessions", params(StreamQuery),
    responses((
        status = 200, description = "Events; the data of each is a JSON object.",
        body = SessionEvent, content_type = "text/event-stream",
    )),
)]
pub(crate) async fn stream_sessions(
    State(api): State<Api>,
    caller: Caller,
    Query(query): Query<StreamQuery>,
) -> Result<Response, ApiError> {
    let watch = Watch {
        _place: api.stream_place(caller.customer())?,
        updates: api.cluster().watch_sessions(),
        until: Instant::now() + Duration::from_secs(query.seconds.0),
        stopping: api.config().stopping.clone(),
        sent_ready: false,
        api,
        caller,
        query,
    };
    let events = stream::unfold(watch, |mut watch| async move {
        Some((Ok::<_, Infallible>(watch.next().await?), watch))
    });
    let headers = [
        (CACHE_CONTROL, "no-store"),
        // Proxies must not buffer the stream.
        (HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    Ok((headers, Sse::new(events)).into_response())
}

/// An open stream.
struct Watch {
    _place: Place,
    updates: broadcast::Receiver<SessionUpdate>,
    until: Instant,
    stopping: watch::Receiver<bool>,
    sent_ready: bool,
    api: Api,
    caller: Caller,
    query: StreamQuery,
}

impl Watch {
    /// The next event; `None` ends the stream.
    async fn next(&mut self) -> Option<Event> {
        if !std::mem::replace(&mut self.sent_ready, true) {
            return Some(event("ready", "{}"));
        }
        // Changes that the filters drop must not delay the keep-alive.
        let keep_alive_at = Instant::now() + ALIVE_EVERY;
        loop {
            let updates = tokio::select! { biased;
                _ = self.stopping.wait_for(|stopping| *stopping) => return None,
                () = sleep_until(self.until) => return None,
                () = sleep_until(keep_alive_at) => None,
                updates = self.updates.recv() => Some(updates),
            };
            if !self.api.cluster().ledger(|ledger| self.caller.is_still_in(ledger)) {
                return None;
            }
            return Some(match updates {
                None => Event::DEFAULT_KEEP_ALIVE,
                Some(Ok(SessionUpdate::Changes(changes))) => match self.changes(&changes) {
                    Some(event) => event,
                    None => continue,
                },
                Some(Ok(SessionUpdate::Reload) | Err(broadcast::error::RecvError::Lagged(_))) => event("anew", "{}"),
                Some(Err(broadcast::error::RecvError::Closed)) => return None,
            });
        }
    }

    /// The event with the changes that match the filters.
    fn changes(&self, changes: &SessionChanges) -> Option<Event> {
        let mut filter = self.query.filter(&self.caller);
        let events = self.api.cluster().ledger(|ledger| {
            let asked: Vec<_> = changes
                .live
                .iter()
                .filter(|session| filter.matches(ledger, session))
                .take(LIVE_MAX + 1)
                .collect();
            if asked.len() > LIVE_MAX {
                return None;
            }
            let live = asked.into_iter();
            let live = live.filter_map(|session| Session::of(ledger, SessionState::Live(session)));
            let live = live.collect();
            let mut ended = Vec::new();
            for session in &changes.ended {
                if filter.matches_license(ledger, session.license) {
                    ended.push(Id(session.hash.public()));
                }
            }
            Some(SessionEvents { live, ended })
        });
        match events {
            None => Some(event("anew", "{}")),
            Some(events) if events.live.is_empty() && events.ended.is_empty() => None,
            Some(events) => {
                let data = serde_json::to_string(&events).expect("plain data can always be serialised");
                Some(event("changes", &data))
            }
        }
    }
}

fn event(name: &str, data: &str) -> Event {
    Event::default().event(name).data(data)
}
