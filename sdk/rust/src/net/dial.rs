//! Makes a new connection: the lookup of the name, TCP, the proxy's tunnel and the TLS handshake.
//!
//! No timeout interrupts the lookup, or the system's check of a certificate. A start that can do without the server
//! therefore connects on another thread. If that takes too long, it goes on, and serves the next attempt.

use std::io::{self, ErrorKind};
use std::net::{SocketAddr, ToSocketAddrs};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, TryRecvError, channel};
use std::thread::Builder;
use std::time::{Duration, Instant};

use ureq_proto::http::Request;

use super::connection::{Connection, Response};
use super::proxy::Proxy;
use super::server::Server;
use super::tls::Config;

/// With this margin, a socket's own timeout comes first. Its error says more.
const MARGIN: Duration = Duration::from_millis(100);

/// All that is needed to connect to one server.
pub(super) struct Dial {
    pub(super) server: Server,
    pub(super) proxy: Option<Proxy>,
    pub(super) tls: Option<Config>,
    /// The time for the steps that wait for the server.
    pub(super) timeout: Duration,
}

pub(super) enum Failure {
    Io(io::Error),
    /// The proxy has answered this instead of opening a tunnel.
    Proxy(Box<Response>),
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

impl Dial {
    fn run(&self) -> Result<Connection, Failure> {
        let (server, proxy) = (&self.server, self.proxy.as_ref());
        let target = proxy.map_or((&*server.host, server.port), |proxy| (&*proxy.host, proxy.port));
        let addresses: Vec<_> = target.to_socket_addrs()?.collect();
        let result = self.connect(&addresses);
        // A slow check uses up the time of both ends. Its result is remembered, so a second handshake is quick.
        if self.tls.as_ref().is_some_and(|tls| tls.checks.take_was_slow()) {
            drop(result);
            return self.connect(&addresses);
        }
        result
    }

    fn connect(&self, addresses: &[SocketAddr]) -> Result<Connection, Failure> {
        let deadline = Instant::now() + self.timeout;
        let mut connection = Connection::open(addresses, deadline)?;
        let Some(tls) = &self.tls else { return Ok(connection) };
        if let Some(proxy) = &self.proxy {
            let request = proxy.authorized(Request::connect(self.server.authority()));
            let answer = connection.exchange(request, None, false, deadline)?;
            if answer.status != 200 {
                return Err(Failure::Proxy(answer.into()));
            }
        }
        Ok(connection.secure(tls.client.clone(), &self.server.host)?)
    }
}

/// The connection to one server that has outlasted its attempt, if any.
#[derive(Default)]
pub(super) struct Late(Option<Receiver<Result<Connection, Failure>>>);

impl Late {
    /// The connection, if it was made after its attempt. A failure of that time is forgotten.
    pub(super) fn take_finished(&mut self) -> Option<Connection> {
        let finished = match self.0.as_ref()?.try_recv() {
            Err(TryRecvError::Empty) => return None,
            finished => finished,
        };
        self.0 = None;
        finished.ok()?.ok()
    }

    /// A new connection, however long it takes.
    pub(super) fn wait(&mut self, dial: &Dial) -> Result<Connection, Failure> {
        let late = self.0.take().and_then(|late| late.recv().ok());
        late.unwrap_or_else(|| dial.run())
    }

    /// A new connection within the timeout of `dial`.
    pub(super) fn within_timeout(&mut self, dial: Dial) -> Result<Connection, Failure> {
        let dial = Arc::new(dial);
        let in_background = || {
            let ((sender, receiver), dial) = (channel(), Arc::clone(&dial));
            let thread = Builder::new().name("usher-connect".to_owned());
            crate::system::spawn(thread, move || drop(sender.send(dial.run()))).ok()?;
            Some(receiver)
        };
        // The process may have no further thread.
        let Some(receiver) = self.0.take().or_else(in_background) else {
            return dial.run();
        };
        receiver.recv_timeout(dial.timeout + MARGIN).unwrap_or_else(|why| {
            self.0 = Some(receiver).filter(|_| why == RecvTimeoutError::Timeout);
            Err(Failure::Io(ErrorKind::TimedOut.into()))
        })
    }
}
