//! Middleware for every call: request id, metrics, log line and response headers.

use std::any::Any;
use std::cell::RefCell;
use std::pin::pin;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::thread::LocalKey;

use axum::extract::{MatchedPath, Request, State};
use axum::http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, DATE, HeaderName, REFERRER_POLICY, X_CONTENT_TYPE_OPTIONS,
};
use axum::http::{HeaderValue, Method};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimePrinter;
use ledger::Ledger;
use ledger::id::{Seq, prefixed_base32};
use ledger::time::{At, Span};
use raft::ProposeError;
use raft::platform::Entropy;
use tokio::time::Instant;
use usher_node::listener::Peer;
use usher_node::metrics::Metrics;

use super::code::Code;
use super::problem::ApiError;
use super::trace::Trace;
use super::{base_path, buffered, time};
use crate::auth::lookup_limit::Source;
use crate::{Api, BASE};

/// The trusted proxy whose connection carries a request.
#[derive(Debug, Clone, Copy)]
pub struct Proxy(pub std::net::IpAddr);

/// Marks a call whose [`Peer`] is a trusted proxy, because its headers do not show the client's address.
#[derive(Debug, Clone, Copy)]
pub struct UnknownClient;

/// The error text for calls to a cluster that is still forming.
pub const FORMING: &str = "The cluster is forming. It answers when a majority of bootstrap.peers has joined.";

/// The header with the request id, to find the request in the log.
pub(super) const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");

/// The header with the cluster clock, by which licenses expire. `Date` has the node's system clock.
const CLUSTER_TIME: HeaderName = HeaderName::from_static("usher-time");

/// Responses can contain secrets, so they must not be cached or shown in a frame.
pub(super) const HEADERS: [(HeaderName, HeaderValue); 5] = [
    (X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff")),
    (CACHE_CONTROL, HeaderValue::from_static("no-store")),
    (
        CONTENT_SECURITY_POLICY,
        HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'"),
    ),
    (REFERRER_POLICY, HeaderValue::from_static("no-referrer")),
    (
        HeaderName::from_static("cross-origin-resource-policy"),
        HeaderValue::from_static("same-origin"),
    ),
];

/// Generates request ids for calls that have none in the replicated log. An id is a random per-process prefix and a
/// counter, so generating it needs no system call.
#[derive(Debug)]
pub(crate) struct CallIds {
    process: [u8; 5],
    count: AtomicU64,
}

impl CallIds {
    pub(crate) fn new(entropy: &dyn Entropy) -> Self {
        let mut process = [0; 5];
        entropy.fill(&mut process);
        Self {
            process,
            count: AtomicU64::new(0),
        }
    }

    pub(super) fn next(&self) -> String {
        let count = self.count.fetch_add(1, Relaxed).to_be_bytes();
        let mut bytes = [0; 10];
        bytes[..5].copy_from_slice(&self.process);
        bytes[5..].copy_from_slice(&count[3..]);
        prefixed_base32("req_", &bytes)
    }
}

/// [`observed`] as a layer of the router.
pub(crate) async fn observe(State(api): State<Api>, mut request: Request, next: Next) -> Response {
    let route = request.extensions().get::<MatchedPath>().cloned();
    let route = route.as_ref().map_or("unknown", MatchedPath::as_str);
    observed(&api, route, &mut request, |request| next.run(request)).await
}

/// Assigns the request id, measures and logs the call, and writes the body of an error.
///
/// The request is borrowed until the handler takes it. Otherwise each nested future would have its own copy.
pub async fn observed<F: Future<Output = Response>>(
    api: &Api,
    route: &str,
    request: &mut Request,
    handler: impl FnOnce(Request) -> F,
) -> Response {
    let started = Instant::now();
    let method = request.method().clone();
    if let Some(Peer(peer)) = request.extensions().get::<Peer>().copied() {
        match api.0.config.proxies.client(peer.ip(), request.headers()) {
            Some(client) if client == peer.ip() => {}
            Some(client) => {
                request.extensions_mut().insert(Peer((client, peer.port()).into()));
                request.extensions_mut().insert(Proxy(peer.ip()));
            }
            None => {
                request.extensions_mut().insert(UnknownClient);
            }
        }
    }
    let source = Source::of_extensions(request.extensions());
    let call = route.strip_prefix(BASE);
    let handle = || handler(std::mem::take(request));
    let answer = async {
        match call {
            None | Some("/cluster") => handle().await,
            Some(_) => on_whole_ledger(api, handle).await,
        }
    };
    let (mut response, trace) = Trace::of(pin!(answer)).await;
    if call.is_some() && method == Method::GET {
        response = buffered::counted(api, (source, trace.by), response).await;
    }
    let is_refused_acquire = call == Some("/licenses/acquire") && response.status().is_client_error();
    let id = trace
        .id(api, is_refused_acquire)
        .map_or_else(|| api.0.call_ids.next(), |id| id.to_string());
    let mut response = match response.extensions().get::<ApiError>().cloned() {
        Some(error) => {
            log_problem(&id, &method, route, &error);
            error
                .with_remark_on_date(|| crate::clocks::remark(api))
                .render(&id, response)
        }
        None => response,
    };
    for (name, value) in HEADERS {
        response.headers_mut().entry(name).or_insert(value);
    }
    base_path::relocate(api, response.headers_mut());
    let id_header = HeaderValue::from_str(&id).expect("an id is ASCII");
    response.headers_mut().insert(REQUEST_ID, id_header);
    for (name, time) in [(DATE, date(api)), (CLUSTER_TIME, cluster_time(api))] {
        if let Some(time) = time {
            response.headers_mut().insert(name, time);
        }
    }
    let took = started.elapsed();
    tracing::debug!(
        target: "requests",
        request_id = id,
        seq = trace.seq.map(Seq::get),
        %method,
        route,
        status = response.status().as_u16(),
        seconds = took.as_secs_f64(),
        "answered"
    );
    api.metrics().request(route.into(), &method, response.status(), took);
    response
}

/// Runs a call only if the node has a complete ledger. While the cluster forms or the node loads a snapshot, the call
/// gets an error, and only the node's status is available.
async fn on_whole_ledger<F: Future<Output = Response>>(api: &Api, call: impl FnOnce() -> F) -> Response {
    let again = |code, detail| {
        ApiError::new(code, detail)
            .retry_after(Span::from_secs(1))
            .into_response()
    };
    // A forming cluster may still be discarded and created again, so clients must not rely on its state.
    if api.cluster().is_forming() {
        return again(Code::NoLeader, FORMING);
    }
    let ledger_no = || api.cluster().snapshot_memory().ledger_no();
    let Some(before) = ledger_no() else {
        return again(
            Code::Overloaded,
            "This node is catching up with the others. Try another one, or try again.",
        );
    };
    let response = call().await;
    if ledger_no() == Some(before) {
        response
    } else {
        ApiError::from(ProposeError::OutcomeUnknown).into_response()
    }
}

/// Caches the last formatted value of a time header. Most calls have the same value as the previous call.
type LastHeader = RefCell<Option<(u64, HeaderValue)>>;

thread_local! {
    static LAST_DATE: LastHeader = const { RefCell::new(None) };
    static LAST_CLUSTER_TIME: LastHeader = const { RefCell::new(None) };
}

/// Builds the `Date` header from the platform's clock. The HTTP library would read the system clock directly.
fn date(api: &Api) -> Option<HeaderValue> {
    time_header(&LAST_DATE, api.0.config.platform.clock.unix_ms() / 1_000, |second| {
        let date = Timestamp::from_second(second.try_into().ok()?).ok()?;
        DateTimePrinter::new().timestamp_to_rfc9110_string(&date).ok()
    })
}

fn cluster_time(api: &Api) -> Option<HeaderValue> {
    time_header(&LAST_CLUSTER_TIME, api.cluster().ledger(Ledger::at).ms(), |ms| {
        Some(time::Timestamp(At::from_ms(ms)).to_string())
    })
}

fn time_header(
    last: &'static LocalKey<LastHeader>,
    time: u64,
    write: impl FnOnce(u64) -> Option<String>,
) -> Option<HeaderValue> {
    last.with_borrow_mut(|last| {
        if last.as_ref().is_none_or(|(known, _)| *known != time) {
            *last = Some((time, write(time)?.try_into().ok()?));
        }
        last.as_ref().map(|(_, value)| value.clone())
    })
}

/// Logs the code and the cause, but never data from the client.
fn log_problem(id: &str, method: &Method, route: &str, error: &ApiError) {
    let code = error.code().name();
    if let Some(cause) = error.cause() {
        tracing::error!(request_id = id, %method, route, code, cause, "internal error");
    } else if error.code().status().is_server_error() {
        tracing::warn!(request_id = id, %method, route, code, "request failed");
    } else {
        tracing::debug!(target: "requests", request_id = id, %method, route, code, "request rejected");
    }
}

/// The response after a panic in a handler. The process continues, because a handler holds nothing that outlives the
/// request.
pub fn panicked(metrics: &Metrics, panic: &(dyn Any + Send)) -> Response {
    metrics.panic();
    ApiError::internal(format!("a handler panicked: {}", usher_node::workers::message(panic))).into_response()
}
