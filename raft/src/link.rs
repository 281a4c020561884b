//! A connection to one peer that stays open when a caller times out.
//!
//! A heartbeat's caller gives up sooner than a handshake may take. If that aborted the handshake, a slow node could
//! never be reached again: each attempt would start from the beginning and be cancelled. A separate task therefore
//! connects and sends the requests one by one. A caller that gives up only misses the answer.

use std::io;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use ledger::id::NodeId;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout_at};

use crate::peers::{Connection, Peers};
use crate::wire::{Answer, Request};

/// Why a call got no answer.
#[derive(Debug)]
pub(crate) enum CallError {
    /// There is no connection.
    Unreachable(io::Error),
    /// The connection was lost. The request may have been handled.
    Lost(io::Error),
}

impl From<CallError> for io::Error {
    fn from(error: CallError) -> Self {
        match error {
            CallError::Unreachable(error) | CallError::Lost(error) => error,
        }
    }
}

/// A link to one peer. Dropping it ends the connection.
pub(crate) struct Link {
    exchanges: mpsc::Sender<Exchange>,
    task: JoinHandle<()>,
}

/// A request that waits to be sent.
struct Exchange {
    request: Request,
    within: Duration,
    answer: oneshot::Sender<Result<Answer, CallError>>,
}

impl Link {
    /// A link to `peer`. It connects with the first request.
    pub(crate) fn to(peer: NodeId, peers: Arc<Peers>) -> Self {
        let (exchanges, waiting) = mpsc::channel(1);
        let task = tokio::spawn(keep_carrying(peer, peers, waiting));
        Self { exchanges, task }
    }

    /// Sends `request` and waits for its answer.
    pub(crate) async fn call(&self, request: Request, within: Duration) -> Result<Answer, CallError> {
        let by = Instant::now() + within;
        let (answer, told) = oneshot::channel();
        let exchange = Exchange {
            request,
            within,
            answer,
        };
        let gone = |_| CallError::Lost(io::ErrorKind::BrokenPipe.into());
        let exchanged = async {
            self.exchanges
                .send(exchange)
                .await
                .map_err(|_| CallError::Lost(io::ErrorKind::BrokenPipe.into()))?;
            told.await.map_err(gone)?
        };
        timeout_at(by, exchanged)
            .await
            .unwrap_or_else(|_| Err(CallError::Lost(io::ErrorKind::TimedOut.into())))
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn connect(peers: &Arc<Peers>, peer: NodeId) -> io::Result<Connection> {
    let refused = |why: String| io::Error::new(io::ErrorKind::PermissionDenied, why);
    peers.check_version(peer).map_err(refused)?;
    peers.connect(peer).await
}

/// Runs [`carry`], and restarts it after a panic. A panic then loses only one request and the connection. If it ended
/// the task, the peer would get no more entries.
async fn keep_carrying(peer: NodeId, peers: Arc<Peers>, mut waiting: mpsc::Receiver<Exchange>) {
    while AssertUnwindSafe(carry(peer, &peers, &mut waiting))
        .catch_unwind()
        .await
        .is_err()
    {
        tracing::error!(%peer, "the link to a node panicked and connects again; please report this");
    }
}

async fn carry(peer: NodeId, peers: &Arc<Peers>, waiting: &mut mpsc::Receiver<Exchange>) {
    let mut connection = None;
    while let Some(Exchange {
        request,
        within,
        answer,
    }) = waiting.recv().await
    {
        let mut open = match connection.take() {
            Some(open) => open,
            None => match connect(peers, peer).await {
                Ok(open) => open,
                Err(error) => {
                    // Sending fails if the caller has given up, which is harmless.
                    let _ = answer.send(Err(CallError::Unreachable(error)));
                    continue;
                }
            },
        };
        if answer.is_closed() {
            connection = Some(open);
            continue;
        }
        let by = Instant::now() + within;
        let told = open.call(&request, by).await;
        if told.is_ok() {
            connection = Some(open);
        }
        let _ = answer.send(told.map_err(CallError::Lost));
    }
}
