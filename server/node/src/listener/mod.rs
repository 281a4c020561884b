//! The accept loop: from a listener to the router, with limits on everything that clients could exhaust.
//!
//! It uses the [`Listener`] of the platform, so that the simulation runs the same code.

mod activity;
mod connection_limits;
pub mod descriptors;
mod handshakes;
mod limits;
mod proxies;
mod unread;

use std::convert::Infallible;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::http::header::RETRY_AFTER;
use axum::http::{Request, Response, StatusCode};
use axum::response::IntoResponse;
use futures::{FutureExt, Stream, StreamExt, stream};
use http_body::Body as _;
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use raft::platform::{BoxFuture, BoxStream, Listener};
use rustls::server::Acceptor;
use tokio::sync::{Semaphore, watch};
use tokio::task::{JoinSet, yield_now};
use tokio::time::{sleep, timeout};
use tokio_rustls::server::TlsStream;
use tokio_rustls::{LazyConfigAcceptor, StartHandshake};
use tower::ServiceExt;

use crate::acme::{PublicCertificates, PublicTls};
use crate::keyed_hash::LookupKey;
use crate::metrics::Metrics;
use crate::networks::Networks;
use crate::tls::ApiTls;
use activity::{Activity, Watched};
use connection_limits::{Admitted, Connections, NoPlace, Place};
use handshakes::HandshakeQueue;
use unread::watched_body;

pub use connection_limits::{network_of, source_of};
pub use limits::{LimitedBy, ServeLimits, head_bytes};
pub use proxies::TrustedProxies;

/// How long to wait after `accept` failed, for example because no file descriptor was free.
const ACCEPT_AGAIN_AFTER: Duration = Duration::from_millis(100);

/// How long a connection may take to close after its shutdown was requested.
const END_WITHIN: Duration = Duration::from_secs(5);

/// The client's address. Every request has it as an extension. Behind a trusted proxy, the API replaces the proxy's
/// address with the client's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Peer(pub SocketAddr);

/// The protocol of a listener.
#[derive(Debug, Clone)]
pub enum Transport {
    /// HTTPS.
    Tls(Arc<ApiTls>),
    /// HTTPS with the public certificates.
    Public(PublicTls),
    /// HTTP, only if the listener is bound to a loopback address: license keys must not be sent unencrypted over a
    /// network.
    PlainOnLoopback,
    /// HTTP on any address, for probes and metrics, which contain no secrets.
    Plain,
}

/// The listeners of one server, which share its limits.
pub struct Ports {
    listeners: Vec<(Box<dyn Listener>, Transport)>,
    proxies: Networks,
}

impl Ports {
    pub fn one(listener: Box<dyn Listener>, transport: Transport) -> Self {
        Self {
            listeners: vec![(listener, transport)],
            proxies: Networks::default(),
        }
    }

    /// Sets the trusted proxies. Their idle connections are evicted last.
    #[must_use]
    pub fn behind(self, proxies: &TrustedProxies) -> Self {
        Self {
            proxies: proxies.networks.clone(),
            ..self
        }
    }

    /// Adds the public port. If there is no separate public port, the API's listener serves the public certificates.
    /// `lookup` is `None` on a sealed node.
    #[must_use]
    pub fn with_public(mut self, public: Option<&PublicCertificates>, lookup: Option<&LookupKey>) -> Self {
        if let (Some(public), Transport::Tls(own)) = (public, &self.listeners[0].1) {
            let transport = Transport::Public(PublicTls::new(public, own, lookup));
            match public.port() {
                Some(listener) => self.listeners.push((listener, transport)),
                None => self.listeners[0].1 = transport,
            }
        }
        self
    }

    /// Merges the incoming connections of all listeners into one fair stream.
    fn connections(&self) -> impl Stream<Item = (BoxStream, SocketAddr, &Transport)> + Send {
        stream::select_all(self.listeners.iter().map(|port| {
            Box::pin(stream::unfold(port, |port| async move {
                let (stream, from) = accept(&*port.0).await;
                Some(((stream, from, &port.1), port))
            }))
        }))
    }
}

/// Why a listener cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The address is reachable from other machines, but there is no TLS.
    #[error(
        "{0} can be reached from other machines, but the API does not use TLS: turn on api.tls, or listen on 127.0.0.1"
    )]
    PlainBeyondLoopback(SocketAddr),
    /// The listener's address cannot be determined.
    #[error("cannot determine the listener's address: {0}")]
    Address(#[source] std::io::Error),
}

/// What answers the requests of a listener.
pub trait Routes: Send + Sync + 'static {
    fn answer(&self, request: Request<Body>) -> BoxFuture<'static, Response<Body>>;
}

impl Routes for Router {
    fn answer(&self, request: Request<Body>) -> BoxFuture<'static, Response<Body>> {
        Box::pin(self.clone().oneshot(request).map(|Ok(response)| response))
    }
}

struct Shared {
    routes: Box<dyn Routes>,
    limits: ServeLimits,
    builder: auto::Builder<TokioExecutor>,
    handshakes: HandshakeQueue,
    further_requests: Arc<Semaphore>,
    metrics: Arc<Metrics>,
}

/// Serves `routes` until `shutdown` completes, then gives the requests in progress time to finish.
pub async fn serve(
    ports: Ports,
    routes: impl Routes,
    limits: ServeLimits,
    metrics: Arc<Metrics>,
    shutdown: impl Future<Output = ()> + Send,
) -> Result<(), ServeError> {
    let (listener, transport) = &ports.listeners[0];
    let address = listener.local_addr().map_err(ServeError::Address)?;
    if matches!(transport, Transport::PlainOnLoopback) && !address.ip().to_canonical().is_loopback() {
        return Err(ServeError::PlainBeyondLoopback(address));
    }
    let shared = Arc::new(Shared {
        routes: Box::new(routes),
        limits,
        builder: builder(&limits),
        handshakes: HandshakeQueue::new(),
        further_requests: Arc::new(Semaphore::new(limits.further_requests_max())),
        metrics,
    });
    let places = Connections::new(limits, ports.proxies.clone(), shared.metrics.connections());
    let (drain, draining) = watch::channel(false);
    let mut connections = JoinSet::new();
    let mut shutdown = pin!(shutdown);
    let mut accepted = ports.connections();
    loop {
        tokio::select! {
            () = &mut shutdown => break,
            Some(_) = connections.join_next() => {}
            Some((stream, from, transport)) = accepted.next() => match places.admit(from.ip()) {
                Ok(admitted) => {
                    let (transport, draining, has_evicted) = (transport.clone(), draining.clone(), admitted.has_evicted);
                    Arc::clone(&shared).spawn(&mut connections, stream, transport, from, admitted, draining);
                    if has_evicted {
                        // The evicted connection frees its file descriptor only when its task runs.
                        yield_now().await;
                    }
                }
                Err(why) => shared.report_refusal(why, from),
            },
        }
    }
    drop(accepted);
    drop(ports);
    drain.send_replace(true);
    let drained = timeout(limits.drain_within, async {
        while connections.join_next().await.is_some() {}
    })
    .await;
    if drained.is_err() {
        tracing::warn!(
            connections = connections.len(),
            "requests did not finish in time and were cancelled"
        );
    }
    connections.shutdown().await;
    Ok(())
}

/// Accepts the next connection. Errors are logged and do not stop the listener.
async fn accept(listener: &dyn Listener) -> (BoxStream, SocketAddr) {
    loop {
        match listener.accept().await {
            // A listener on `[::]` reports IPv4 clients as IPv4-mapped IPv6 addresses, so convert them back.
            Ok((stream, from)) => return (stream, SocketAddr::new(from.ip().to_canonical(), from.port())),
            Err(error) => {
                tracing::warn!(%error, "could not accept a connection");
                sleep(ACCEPT_AGAIN_AFTER).await;
            }
        }
    }
}

fn builder(limits: &ServeLimits) -> auto::Builder<TokioExecutor> {
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder
        .http1()
        // The API sets the `Date` header itself, from the node's clock.
        .auto_date_header(false)
        .timer(TokioTimer::new())
        // A second safeguard: `Activity` has separate timeouts for slow headers and idle connections.
        .header_read_timeout(limits.idle_max)
        .max_buf_size(limits.head_bytes_max as usize);
    builder
        .http2()
        .auto_date_header(false)
        .timer(TokioTimer::new())
        .max_concurrent_streams(limits.streams_max)
        .max_header_list_size(limits.head_bytes_max)
        .keep_alive_interval(limits.idle_max / 3)
        .keep_alive_timeout(limits.head_within);
    builder
}

impl Shared {
    /// Spawns a connection's task. This function is neither generic nor async, so that the HTTP and TLS code is
    /// compiled in this crate, which every release build optimises fully.
    fn spawn(
        self: Arc<Self>,
        connections: &mut JoinSet<()>,
        stream: BoxStream,
        transport: Transport,
        from: SocketAddr,
        Admitted { place, evicted, .. }: Admitted,
        draining: watch::Receiver<bool>,
    ) {
        connections.spawn(async move {
            tokio::select! {
                biased;
                _ = evicted => {}
                () = self.connection(stream, transport, from, place, draining) => {}
            }
        });
    }

    fn report_refusal(&self, why: NoPlace, from: SocketAddr) {
        let (limits, remedy) = (&self.limits, self.limits.limited_by.remedy());
        let (reason, explanation) = match why {
            NoPlace::Full => (
                "full",
                format!("all {} connections were in use. {remedy}", limits.connections_max),
            ),
            NoPlace::FullForSource => {
                let (max, source) = (limits.connections_per_source_max, source_of(from.ip()));
                let problem = format!("all {max} connections that {source} may have were in use");
                let remedy = "Unless that address floods the node, raise limits.connections_per_source_max";
                ("full_for_source", format!("{problem}. {remedy}"))
            }
        };
        self.count_refusal(reason, explanation);
    }

    fn count_refusal(&self, reason: &'static str, explanation: String) {
        tracing::warn!("refused a connection: {explanation}");
        self.metrics.connections().refused(reason);
        self.metrics.connections().explain_refusal(explanation);
    }

    async fn connection(
        &self,
        stream: BoxStream,
        transport: Transport,
        from: SocketAddr,
        mut place: Place,
        mut draining: watch::Receiver<bool>,
    ) {
        let activity = Activity::new(self.limits.head_within, self.limits.idle_max);
        let is_of_proxy = place.is_of_proxy();
        let mut timed_out = pin!(activity.timed_out(|since, is_used| {
            place.set_idle(since);
            if is_used {
                place.set_used();
            }
        }));
        let secured = tokio::select! {
            biased;
            secured = self.secured(stream, &transport, from) => secured,
            () = timed_out.as_mut() => None,
        };
        let Some(stream) = secured else { return };
        let io = TokioIo::new(Watched::new(stream, &activity));
        let service = service_fn(|request: Request<Incoming>| {
            let is_further = activity.has_request() && !request.body().is_end_stream() && !is_of_proxy;
            let permit = is_further
                .then(|| Arc::clone(&self.further_requests).try_acquire_owned())
                .transpose();
            let answering = activity.request(&request);
            let busy = || (StatusCode::SERVICE_UNAVAILABLE, [(RETRY_AFTER, "1")]).into_response();
            let answer = if let Some(refusal) = self.limits.refuse_head(&request).or(permit.is_err().then(busy)) {
                std::future::ready(refusal).left_future()
            } else {
                let request = with_peer(watched_body(request, &activity), from);
                self.routes.answer(request).right_future()
            };
            answer.map(|response| {
                drop(permit);
                Ok::<_, Infallible>(response.map(|body| answering.sending(body)))
            })
        });
        let mut connection = pin!(self.builder.serve_connection(io, service));
        let ended = tokio::select! {
            biased;
            result = connection.as_mut() => Some(result),
            () = timed_out => None,
            _ = draining.wait_for(|draining| *draining) => None,
        };
        let ended = if let Some(result) = ended {
            result
        } else {
            connection.as_mut().graceful_shutdown();
            let end_within = if *draining.borrow() {
                self.limits.drain_within
            } else {
                END_WITHIN
            };
            timeout(end_within, connection).await.unwrap_or(Ok(()))
        };
        if let Err(error) = ended {
            tracing::debug!(%from, error, "a connection failed");
        }
    }

    /// Performs the TLS handshake if the transport has one. Returns `None` if the handshake fails or times out.
    async fn secured(&self, stream: BoxStream, transport: &Transport, from: SocketAddr) -> Option<BoxStream> {
        let handshake = async {
            match transport {
                Transport::Plain | Transport::PlainOnLoopback => Ok(Some(stream)),
                Transport::Tls(tls) => match self.admitted_hello(stream, from).await? {
                    Some(hello) => Ok(Some(boxed(tls.accept(hello).await?))),
                    None => Ok(None),
                },
                Transport::Public(tls) => match self.admitted_hello(stream, from).await? {
                    Some(hello) => Ok(tls.accept(hello).await?.map(boxed)),
                    None => Ok::<_, io::Error>(None),
                },
            }
        };
        match timeout(self.limits.handshake_within, handshake).await {
            Ok(Ok(stream)) => stream,
            Ok(Err(error)) => {
                tracing::debug!(%from, %error, "a TLS handshake failed");
                self.metrics.connections().refused("handshake_failed");
                None
            }
            Err(_) => {
                self.metrics.connections().refused("handshake_slow");
                None
            }
        }
    }

    /// Reads the `ClientHello`, and then waits in the queue of handshakes. Returns `None` if the node is too busy.
    async fn admitted_hello(
        &self,
        stream: BoxStream,
        from: SocketAddr,
    ) -> io::Result<Option<StartHandshake<BoxStream>>> {
        let hello = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
        if self.handshakes.admit(from.ip()).await {
            return Ok(Some(hello));
        }
        let problem = format!(
            "the processor was too busy for a TLS handshake with {}",
            source_of(from.ip())
        );
        let remedy =
            "This is normal for minutes after an outage. Otherwise, unless that address floods the node, add cores";
        self.count_refusal("busy", format!("{problem}. {remedy}"));
        Ok(None)
    }
}

fn boxed(stream: TlsStream<BoxStream>) -> BoxStream {
    Box::new(stream)
}

fn with_peer(mut request: Request<Body>, from: SocketAddr) -> Request<Body> {
    request.extensions_mut().insert(Peer(from));
    request
}
