//! The client of a cluster. If one node does not answer, it uses the next one.
//!
//! Calls that change something have an idempotency key that all attempts share, so repeating them is safe. After such a
//! call was sent, its outcome is unknown until a node answers, so the call is repeated until then.

pub(crate) mod api;
mod call;
mod error;
mod http;
mod problem;
mod trust;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use error::Tried;
use futures::stream::{FuturesUnordered, StreamExt};
use http::Http;
use ledger::id::encode_base32;
use raft::platform::{Entropy, SystemEntropy};
use reqwest::StatusCode;
use serde_json::Value;
use tokio::time::Instant;
use usher_node::config::ApiUrl;
use zeroize::Zeroizing;

pub(crate) use call::Call;
pub(crate) use error::CallError;
pub(crate) use problem::{Field, Problem};

/// If a node does not answer within this time, the next one is used. A working node answers within five seconds, even
/// without a leader.
const HANGS_AFTER: Duration = Duration::from_secs(7);

/// The default timeout of a call, with all its attempts.
const WITHIN: Duration = Duration::from_secs(15);

/// The first pause before all nodes are tried again.
const PAUSE_MIN: Duration = Duration::from_millis(200);

/// The longest pause before all nodes are tried again.
const PAUSE_MAX: Duration = Duration::from_secs(2);

/// The cluster to call, and the credentials.
#[derive(Debug, Clone)]
pub(crate) struct Target {
    /// The nodes' API URLs.
    pub(crate) urls: Vec<String>,
    /// The API token, if calls need one.
    pub(crate) token: Option<Zeroizing<String>>,
    /// The certificate authority to trust instead of the system's, a PEM file.
    pub(crate) cacert: Option<PathBuf>,
    /// The timeout of a call, with all its attempts.
    pub(crate) within: Duration,
    /// The idempotency key of calls that change something. By default, each call creates one.
    pub(crate) key: Option<String>,
    /// The address of the node on this machine, if all calls go to it.
    pub(crate) own_node: Option<std::net::SocketAddr>,
}

impl Target {
    /// Nodes that need no token.
    pub(crate) fn public(urls: Vec<String>, cacert: Option<PathBuf>) -> Self {
        Self {
            urls,
            token: None,
            cacert,
            within: WITHIN,
            key: None,
            own_node: None,
        }
    }

    /// Nodes with this token, for programs that started the nodes themselves.
    pub(crate) fn with_token(urls: Vec<String>, token: &str) -> Self {
        Self {
            token: Some(Zeroizing::new(token.to_owned())),
            ..Self::public(urls, None)
        }
    }

    fn is_on_this_machine(&self) -> bool {
        let local = |url: &String| ApiUrl::origin(url).is_some_and(|url| url.is_loopback());
        self.urls.iter().all(local)
    }
}

/// A client of one cluster.
#[derive(Debug)]
pub(crate) struct Client {
    http: Arc<Http>,
    urls: Vec<String>,
    /// The index of the URL that answered last. It is tried first.
    preferred: AtomicUsize,
    token: Option<Zeroizing<String>>,
    within: Duration,
    key: Option<String>,
    is_of_own_node: bool,
    /// Whether a call is also repeated while no node can be reached.
    waits_for_nodes: bool,
}

/// The result of one attempt.
enum Try {
    Done(Value),
    Refused(Problem),
    /// The call was not received.
    NotSent(String),
    /// The call was sent but not answered, so it may have been executed.
    NoAnswer(String),
}

/// The results of all attempts of a call so far.
#[derive(Default)]
struct SoFar {
    /// The last answer, if another node or a later attempt may give a better one.
    problem: Option<Problem>,
    /// Whether an attempt may have been executed without an answer.
    open: bool,
    /// The nodes that did not answer in the last round, with the reasons.
    tried: Vec<Tried>,
}

impl SoFar {
    /// Whether another round over all nodes could give a better result.
    fn calls_for_more(&self, call: &Call<'_>) -> bool {
        !call.once && (self.problem.as_ref().is_some_and(|problem| !problem.lasts()) || (self.open && call.changes()))
    }

    fn into_error(self, call: &Call<'_>, key: Option<String>, within: Duration) -> CallError {
        match (key, self.problem) {
            (Some(key), problem) if self.open && call.changes() => {
                let tried = self.tried.into_iter();
                let last = problem.map(|problem| ("the last answer".to_owned(), problem.title));
                CallError::Open {
                    key,
                    tried: tried.chain(last).collect(),
                    within,
                }
            }
            (_, Some(problem)) => CallError::Answered(Box::new(problem)),
            (_, None) => CallError::unreachable(self.tried, self.open),
        }
    }
}

impl Client {
    pub(crate) fn new(target: Target) -> anyhow::Result<Self> {
        Ok(Self {
            http: Arc::new(Http::new(&target)?),
            urls: target.urls,
            preferred: AtomicUsize::new(0),
            token: target.token,
            within: target.within,
            key: target.key,
            is_of_own_node: target.own_node.is_some(),
            waits_for_nodes: false,
        })
    }

    /// A copy of this client that calls only `url`. A client of this machine's node keeps its URL, because it trusts
    /// only that node.
    pub(crate) fn at(&self, url: &str) -> Self {
        Self {
            http: Arc::clone(&self.http),
            urls: if self.is_of_own_node {
                self.urls.clone()
            } else {
                vec![url.to_owned()]
            },
            preferred: AtomicUsize::new(0),
            token: self.token.clone(),
            within: self.within,
            key: self.key.clone(),
            is_of_own_node: self.is_of_own_node,
            waits_for_nodes: self.waits_for_nodes,
        }
    }

    /// A copy of this client for a command that makes many changes and, when repeated, finds out which are left. Each
    /// change gets a new idempotency key, because the key of `--idempotency-key` fits only one change.
    pub(crate) fn for_many_changes(&self) -> Self {
        Self {
            http: Arc::clone(&self.http),
            urls: self.urls.clone(),
            preferred: AtomicUsize::new(self.preferred.load(Ordering::Relaxed)),
            token: self.token.clone(),
            key: None,
            ..*self
        }
    }

    /// Makes the client retry until the timeout while no node can be reached, for unattended commands during a restart.
    pub(crate) fn waiting_for_nodes(self) -> Self {
        Self {
            waits_for_nodes: true,
            ..self
        }
    }

    /// The API token that the client sends.
    pub(crate) fn token(&self) -> Option<&str> {
        self.token.as_deref().map(String::as_str)
    }

    /// A client for each node, in the order of the URLs.
    pub(crate) fn each(&self) -> impl Iterator<Item = Self> {
        self.urls.iter().map(|url| self.at(url))
    }

    /// Tries one node after another until one answers.
    pub(crate) async fn call<T: From<Value>>(&self, call: Call<'_, T>) -> Result<T, CallError> {
        self.call_untyped(call.answered_by()).await.map(T::from)
    }

    async fn call_untyped(&self, call: Call<'_>) -> Result<Value, CallError> {
        let key = call.changes().then(|| self.key.clone().unwrap_or_else(idempotency_key));
        let within = call.within.unwrap_or(self.within);
        let give_up = Instant::now() + within;
        let (mut so_far, mut pause) = (SoFar::default(), PAUSE_MIN);
        loop {
            if let Some(value) = self.round(&call, key.as_deref(), give_up, &mut so_far).await? {
                return Ok(value);
            }
            let asked_for = so_far.problem.as_ref().and_then(Problem::retry_after);
            pause = pause.max(asked_for.unwrap_or_default()).min(PAUSE_MAX);
            let goes_on = so_far.calls_for_more(&call) || (self.waits_for_nodes && so_far.problem.is_none());
            if !goes_on || Instant::now() + pause > give_up {
                return Err(so_far.into_error(&call, key, within));
            }
            tokio::time::sleep(pause).await;
            pause *= 2;
        }
    }

    /// Tries each node once. Returns `None` if no node gave a final answer, and an error if a node refused the call.
    async fn round(
        &self,
        call: &Call<'_>,
        key: Option<&str>,
        give_up: Instant,
        so_far: &mut SoFar,
    ) -> Result<Option<Value>, CallError> {
        so_far.tried.clear();
        let (first, count) = (self.preferred.load(Ordering::Relaxed), self.urls.len());
        let mut running = FuturesUnordered::new();
        for step in 0..count {
            let left = give_up.saturating_duration_since(Instant::now());
            if left.is_zero() {
                break;
            }
            let hangs_after = call.takes.unwrap_or(HANGS_AFTER);
            let within = if step + 1 < count { left.min(hangs_after) } else { left };
            let at = (first + step) % count;
            let url = &self.urls[at];
            let is_last = step + 1 == count && !so_far.calls_for_more(call);
            let http = if is_last && (so_far.open || left > self.http.last_connect_timeout) {
                &self.http.last_node
            } else {
                self.http.quick()
            };
            running.push(async move { (at, self.try_once(http, url, call, key, within).await) });
            // With a short timeout, the next node is asked while this one may still answer.
            let alone_for = if call.takes.is_some() { left } else { left / 2 };
            if let Ok(answer) = tokio::time::timeout(alone_for, self.first_answer(&mut running, so_far)).await
                && let Some(value) = answer?
            {
                return Ok(Some(value));
            }
        }
        self.first_answer(&mut running, so_far).await
    }

    /// Waits until an attempt has a final answer, or all have failed. Each attempt in `running` yields the index of its
    /// URL and its result.
    async fn first_answer(
        &self,
        running: &mut FuturesUnordered<impl Future<Output = (usize, Try)>>,
        so_far: &mut SoFar,
    ) -> Result<Option<Value>, CallError> {
        while let Some((at, result)) = running.next().await {
            let (url, is_open) = (&self.urls[at], so_far.open || !running.is_empty());
            match result {
                Try::Done(value) => {
                    self.preferred.store(at, Ordering::Relaxed);
                    return Ok(Some(value));
                }
                Try::Refused(problem) if problem.may_pass() || (is_open && problem.is_inconclusive()) => {
                    so_far.open |= problem.leaves_open();
                    so_far.problem = Some(problem);
                }
                Try::Refused(problem) => return Err(CallError::Answered(Box::new(problem))),
                Try::NotSent(why) => so_far.tried.push((url.clone(), why)),
                Try::NoAnswer(why) => {
                    so_far.open = true;
                    so_far.tried.push((url.clone(), why));
                }
            }
        }
        Ok(None)
    }

    async fn try_once(
        &self,
        http: &reqwest::Client,
        url: &str,
        call: &Call<'_>,
        key: Option<&str>,
        within: Duration,
    ) -> Try {
        let path = format!("{url}/api/v1{}", call.path);
        let request = http.request(call.method.clone(), path).query(&call.query);
        let mut request = request.timeout(within);
        if let Some(token) = &self.token {
            request = request.bearer_auth(token.as_str());
        }
        if let Some(key) = key {
            request = request.header("idempotency-key", key);
        }
        if let Some(license_key) = call.license_key {
            request = request.header("license-key", license_key.reveal());
        }
        if let Some(body) = call.body {
            request = request.json(body);
        }
        let answer = match request.send().await {
            Ok(answer) => answer,
            Err(error) if never_reached_usher(&error) => return Try::NotSent(root_cause(&error)),
            Err(error) => return Try::NoAnswer(root_cause(&error)),
        };
        let status = answer.status();
        if let Some(target) = usher_node::http_client::redirect_target(&answer) {
            return Try::Refused(Problem::redirect(url, status.as_u16(), &target, &call.path));
        }
        match answer.text().await {
            Ok(_) if status == StatusCode::NO_CONTENT => Try::Done(Value::Null),
            Ok(body) if status.is_success() => match serde_json::from_str(&body) {
                Ok(value) => Try::Done(value),
                Err(_) => Try::Refused(Problem::foreign(url, status.as_u16())),
            },
            Ok(body) => {
                let mut problem = Problem::read(url, status.as_u16(), &body);
                problem.used_token_file = self.is_of_own_node;
                Try::Refused(problem)
            }
            Err(error) => Try::NoAnswer(root_cause(&error)),
        }
    }
}

fn idempotency_key() -> String {
    let mut bytes = [0; 16];
    SystemEntropy.fill(&mut bytes);
    format!("cli-{}", encode_base32(&bytes))
}

/// Whether the request was certainly not received: there was no connection, or the other side does not use HTTP.
fn never_reached_usher(error: &reqwest::Error) -> bool {
    let causes = std::iter::successors(std::error::Error::source(error), |cause| cause.source());
    let mut protocol = causes.filter_map(|cause| cause.downcast_ref::<hyper::Error>());
    error.is_connect() || error.is_builder() || protocol.any(hyper::Error::is_parse)
}

/// The innermost cause. The outer errors only say that a request was not sent.
fn root_cause(error: &reqwest::Error) -> String {
    if error.is_timeout() {
        return "no answer in time".to_owned();
    }
    let mut cause: &dyn std::error::Error = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}
