//! Makes a new connection: the DNS lookup, TCP, the proxy's tunnel and the TLS handshake.
//!
//! No socket timeout interrupts the lookup or the system's certificate check. A start that can continue without the
//! server therefore connects on another thread. If connecting takes too long, that thread continues, and the next
//! attempt uses its connection.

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

/// Wait this much longer than the socket's own timeout, so that the socket's more specific error is reported.
const MARGIN: Duration = Duration::from_millis(100);

/// All that is needed to connect to one server.
pub(super) struct Dial {
    pub(super) server: Server,
    pub(super) proxy: Option<Proxy>,
    pub(super) tls: Option<Config>,
    /// The timeout of the steps that wait for the server.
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
        // After a slow certificate check, the handshake may have timed out at either end. Connect again: the check's
        // result is cached, so the second handshake is fast.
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

/// A connect to one server that is still running after its attempt timed out, if any.
#[derive(Default)]
pub(super) struct Late(Option<Receiver<Result<Connection, Failure>>>);

impl Late {
    /// Returns the connection if it completed after its attempt timed out. If that connect failed, its error is
    /// dropped.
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
        // If the process cannot start another thread, connect on this one.
        let Some(receiver) = self.0.take().or_else(in_background) else {
            return dial.run();
        };
        receiver.recv_timeout(dial.timeout + MARGIN).unwrap_or_else(|why| {
            self.0 = (why == RecvTimeoutError::Timeout).then_some(receiver);
            Err(Failure::Io(ErrorKind::TimedOut.into()))
        })
    }
}
