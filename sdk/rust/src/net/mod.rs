//! Blocking HTTP/1.1 to a list of servers, with one keep-alive connection for each.
//!
//! A failure says whether the request may have reached the server. If so, an acquire must be retried with the same id.
//! Redirects are not followed, so that a license key is sent only to the configured address.

mod checks;
mod choice;
mod connection;
mod dial;
mod proxy;
mod server;
mod tls;

use std::io;
use std::net::TcpStream;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use serde_json::Value;
use ureq_proto::http::{Method, Request};

pub(crate) use self::choice::ServerChoice;
use self::connection::Connection;
pub(crate) use self::connection::Response;
use self::dial::{Dial, Failure, Late};
pub(crate) use self::proxy::Route;
pub(crate) use self::server::Server;
use self::tls::Tls;
use crate::error::{Error, is_web_address};
use crate::protocol::{Missed, PASS_OVER_SECONDS};
use crate::variables::Variables;

pub(crate) const USER_AGENT: &str = concat!("usher-client-rust/", env!("CARGO_PKG_VERSION"));

/// A connection stays open only if the next call is due within this time, because idle connections use server memory.
const KEEP_CONNECTION_SECONDS: f64 = 60.0;

/// One request.
pub(crate) struct Sending<'a> {
    pub(crate) method: Method,
    pub(crate) path: &'a str,
    pub(crate) body: Option<&'a Value>,
    pub(crate) headers: &'a [(&'a str, String)],
    pub(crate) timeout: Duration,
    /// Called just before the first byte is sent. If it returns `false`, the call is cancelled.
    pub(crate) may_send: &'a dyn Fn(&TcpStream) -> bool,
}

impl<'a> Sending<'a> {
    pub(crate) fn new(method: Method, path: &'a str, body: Option<&'a Value>, timeout: Duration) -> Self {
        Self {
            method,
            path,
            body,
            headers: &[],
            timeout,
            may_send: &|_| true,
        }
    }
}

pub(crate) struct Transport {
    pub(crate) servers: Vec<Server>,
    /// The value of the header `Usher-Machine`.
    pub(crate) hardware_hash: Option<String>,
    /// Whether the application is waiting, but could start from a stored token or permit instead. Only then does a
    /// timeout include the DNS lookup and the system's certificate check.
    pub(crate) has_spare: bool,
    /// Every call updates it. The transports of a seat share one.
    pub(crate) choice: ServerChoice,
    kept: Vec<Option<Connection>>,
    late: Vec<Late>,
    env: Variables,
    tls: Tls,
}

impl Transport {
    pub(crate) fn new(servers: Vec<Server>, ca_file: Option<PathBuf>, ca: Option<String>, env: Variables) -> Self {
        Self {
            kept: servers.iter().map(|_| None).collect(),
            late: servers.iter().map(|_| Late::default()).collect(),
            servers,
            hardware_hash: None,
            has_spare: false,
            choice: ServerChoice::default(),
            tls: Tls::new(ca_file, ca, &env),
            env,
        }
    }

    /// Closes all connections if the next call is far away.
    pub(crate) fn pause(&mut self, next_call_seconds: f64) {
        if next_call_seconds > KEEP_CONNECTION_SECONDS {
            self.kept.fill_with(|| None);
            self.late.fill_with(Late::default);
        }
    }

    /// The server with which a round begins.
    pub(crate) fn current(&self) -> usize {
        self.choice.current(self.servers.len())
    }

    /// The servers of a round, in order.
    pub(crate) fn order(&self) -> impl Iterator<Item = usize> + use<> {
        let first = self.current();
        (first..self.servers.len()).chain(0..first)
    }

    /// The index of the server with this URL.
    pub(crate) fn index_of(&self, url: &str) -> Option<usize> {
        let wanted = Server::parse(url)?;
        self.servers.iter().position(|server| *server == wanted)
    }

    pub(crate) fn route(&self, index: usize) -> Result<Route, Error> {
        Route::find(&self.servers[index], &self.env)
    }

    /// When the certificate of the kept connection expires, in seconds since 1970.
    pub(crate) fn certificate_ends(&self, index: usize) -> Option<f64> {
        tls::certificate_ends(self.kept[index].as_ref()?.certificate()?)
    }

    /// Sends one request and returns its answer. If usher answers 404 for the URL's path, the call is retried without
    /// the path's last segment. Users often paste the address of a console page, which begins with the correct base
    /// path.
    pub(crate) fn call(&mut self, index: usize, sending: &Sending<'_>) -> Result<Response, Missed> {
        let mut deadline = Instant::now() + sending.timeout;
        loop {
            let response = self.call_once(index, sending, &mut deadline);
            match &response {
                Ok(response) if response.status < 500 => self.choice.answered(index),
                _ => self.choice.missed(index, self.servers.len()),
            }
            let response = response?;
            let is_missing = response.status == 404 && response.json["code"] == "INVALID_REQUEST";
            match self.servers[index].path.rfind('/') {
                Some(last) if is_missing => self.servers[index].path.truncate(last),
                _ => return Ok(response),
            }
        }
    }

    /// Makes one call of the API. Returns its JSON answer or its problem.
    pub(crate) fn ask(&mut self, index: usize, sending: &Sending<'_>) -> Result<Value, Error> {
        let response = self.call(index, sending).map_err(|missed| missed.error)?;
        if response.status == 200 && response.json.is_object() {
            return Ok(response.json);
        }
        Err(response.problem().unwrap_or_else(|| self.foreign(index, &response)))
    }

    /// Calls `ask` for each server until it succeeds or is refused. The last argument of `ask` says whether other
    /// servers remain.
    pub(crate) fn round<T>(
        &mut self,
        mut ask: impl FnMut(&mut Self, usize, bool) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let (first, count, mut errors) = (self.current(), self.servers.len(), Vec::new());
        loop {
            let has_others = errors.len() + 1 < count;
            match ask(self, (first + errors.len()) % count, has_others) {
                Err(error) if !error.is_refusal() && has_others => errors.push(error),
                Err(error) if !error.is_refusal() => return Err(error.most_telling(&errors)),
                answer => return answer,
            }
        }
    }

    /// The error for an answer that is not in usher's format.
    pub(crate) fn foreign(&self, index: usize, response: &Response) -> Error {
        let (server, status) = (&self.servers[index], response.status);
        let target = response
            .header("location")
            .filter(|target| (300..400).contains(&status) && is_web_address(target));
        let error = if let Some(target) = target {
            let target = target.split("/api/v1/").next().unwrap_or(target);
            Error::connection(format!("{server} redirects to {target}."))
                .with_remedy("If that is your license server, use that address.")
        } else if status == 407 {
            proxy::refusal(&server.to_string(), response)
        } else if !server.is_https && status == 400 && response.mentions_https {
            speaks_tls(server)
        } else {
            let kind = response.header("content-type").unwrap_or("no content type");
            Error::connection(format!(
                "{server} answered {status} ({kind}), which is not an answer of usher."
            ))
            .with_remedy(
                "Check that this is the address of the license server, and that no proxy or portal answers instead.",
            )
        };
        error.with_status(status)
    }

    fn call_once(&mut self, index: usize, sending: &Sending<'_>, deadline: &mut Instant) -> Result<Response, Missed> {
        let mut maybe_sent = false;
        let route = self.route(index).map_err(|error| Missed::new(error, false))?;
        loop {
            let kept = self.kept[index].take().filter(Connection::is_open);
            let kept = kept.or_else(|| self.late[index].take_finished());
            let is_reused = kept.is_some();
            let connected = kept.map_or_else(|| self.connect(index, &route, deadline), Ok);
            let mut connection = connected.map_err(|error| Missed::new(error, maybe_sent))?;
            if !(sending.may_send)(connection.socket()) {
                return Err(Missed::new(
                    Error::connection("The call was cancelled before it was sent."),
                    maybe_sent,
                ));
            }
            maybe_sent = true;
            match self.exchange(index, &mut connection, &route, sending, *deadline) {
                Ok(response) => {
                    self.kept[index] = response.is_reusable.then_some(connection);
                    return Ok(response);
                }
                // The server may have just closed the reused connection, so retry on a new connection.
                Err(error) if is_reused && connection::is_dropped(&error) => {}
                Err(error) => return Err(Missed::new(self.explain(index, &route, &error), true)),
            }
        }
    }

    /// Opens a new connection. Unless `has_spare` is set, the deadline is extended by the time of the DNS lookup and of
    /// a slow certificate check.
    fn connect(&mut self, index: usize, route: &Route, deadline: &mut Instant) -> Result<Connection, Error> {
        let (server, timeout) = (&self.servers[index], deadline.saturating_duration_since(Instant::now()));
        let dial = Dial {
            server: server.clone(),
            proxy: route.proxy.clone(),
            tls: server.is_https.then(|| self.tls.config()).transpose()?,
            timeout,
        };
        let connected = if self.has_spare {
            self.late[index].within_timeout(dial)
        } else {
            (self.late[index].wait(&dial)).inspect(|connection| *deadline = connection.deadline().max(*deadline))
        };
        connected.map_err(|failure| match failure {
            Failure::Io(error) => self.explain(index, route, &error),
            Failure::Proxy(answer) => proxy::refusal(&route.describe(server), &answer),
        })
    }

    fn exchange(
        &self,
        index: usize,
        connection: &mut Connection,
        route: &Route,
        sending: &Sending<'_>,
        deadline: Instant,
    ) -> io::Result<Response> {
        let server = &self.servers[index];
        let mut request = Request::builder()
            .method(sending.method.clone())
            .uri(format!("{server}{}", sending.path))
            .header("content-type", "application/json")
            .header("accept", "application/json, application/problem+json")
            .header("user-agent", USER_AGENT);
        if let Some(hardware_hash) = &self.hardware_hash {
            request = request.header("usher-machine", hardware_hash);
        }
        for (name, value) in sending.headers {
            request = request.header(*name, value);
        }
        let forwarder = route.proxy.as_ref().filter(|_| !server.is_https);
        if let Some(proxy) = forwarder {
            request = proxy.authorized(request);
        }
        let body = sending.body.map(Value::to_string);
        connection.exchange(request, body.as_deref(), forwarder.is_some(), deadline)
    }

    fn explain(&self, index: usize, route: &Route, error: &io::Error) -> Error {
        let server = &self.servers[index];
        let target = route.describe(server);
        if let Some(fault) = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()) {
            return self.tls.explain(&target, fault);
        }
        let failed = match error.kind() {
            io::ErrorKind::Unsupported => return speaks_tls(server),
            io::ErrorKind::TimedOut | io::ErrorKind::WouldBlock => {
                Error::unreached(format!("{target} did not answer in time."))
            }
            _ => Error::unreached(format!("{target} cannot be reached: {error}.")),
        };
        if route.ignores_script {
            failed.with_remedy(proxy::SCRIPT_REMEDY)
        } else {
            failed
        }
    }
}

/// The timeout of one attempt, which is short while other servers remain.
pub(crate) fn attempt_timeout(timeout: Duration, has_others: bool) -> Duration {
    if has_others {
        timeout.min(Duration::from_secs_f64(PASS_OVER_SECONDS))
    } else {
        timeout
    }
}

fn speaks_tls(server: &Server) -> Error {
    let secure = format!("https://{}{}", server.authority(), server.path);
    Error::connection(format!("The port of {server} speaks TLS.")).with_remedy(format!("Use {secure}."))
}
