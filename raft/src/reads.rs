//! Linearizable reads with ReadIndex: the leader confirms that it leads and returns the newest committed entry. Once
//! this node has applied that entry, its ledger includes everything that was acknowledged before the read started.
//!
//! Waiting reads share one round, so that many reads cause only one request to the peers. openraft's LeaseRead is not
//! used, because a restarted node forgets that it promised not to vote for another leader.

use std::sync::Arc;
use std::time::Duration;

use ledger::id::NodeId;
use openraft::ReadPolicy;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout_at};

use crate::error::ProposeError;
use crate::leader::Leadership;
use crate::machine::{Machine, Raft};
use crate::peers::Peers;
use crate::propose::Carrier;

/// The maximum number of reads waiting on one node.
const QUEUE_MAX: usize = 16_384;

/// How long a round may look for a leader.
pub(crate) const READ_WITHIN: Duration = Duration::from_secs(3);

/// How long to wait before looking again.
const RETRY_AFTER: Duration = Duration::from_millis(25);

type Waiter = oneshot::Sender<Result<(), ProposeError>>;

/// The entry point for linearizable reads. Clones share the queue.
#[derive(Clone)]
pub(crate) struct Reads(mpsc::Sender<Waiter>);

impl Reads {
    pub(crate) fn new() -> (Self, mpsc::Receiver<Waiter>) {
        let (ask, waiters) = mpsc::channel(QUEUE_MAX);
        (Self(ask), waiters)
    }

    /// Waits until this node's ledger includes everything that was acknowledged on any node before this call.
    pub(crate) async fn barrier(&self) -> Result<(), ProposeError> {
        let (answer, passed) = oneshot::channel();
        self.0.try_send(answer).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => ProposeError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => ProposeError::ShuttingDown,
        })?;
        passed.await.unwrap_or(Err(ProposeError::ShuttingDown))
    }
}

/// Runs the rounds.
pub(crate) struct Rounds {
    pub(crate) raft: Raft,
    pub(crate) machine: Machine,
    pub(crate) peers: Arc<Peers>,
    pub(crate) leadership: Arc<Leadership>,
    pub(crate) carrier: Arc<Carrier>,
}

impl Rounds {
    /// Serves the queue while there are readers.
    pub(crate) async fn run(self, mut waiters: mpsc::Receiver<Waiter>) {
        while let Some(first) = waiters.recv().await {
            // Yield first, so that calls which the node has already received join this round instead of waiting for the
            // next.
            tokio::task::yield_now().await;
            let mut round = vec![first];
            while let Ok(waiter) = waiters.try_recv() {
                round.push(waiter);
            }
            let result = self.round().await;
            for waiter in round {
                let _ = waiter.send(result);
            }
        }
    }

    async fn round(&self) -> Result<(), ProposeError> {
        let by = Instant::now() + READ_WITHIN;
        loop {
            if let Some(index) = self.read_index(by).await {
                return timeout_at(by, self.machine.wait_applied(index))
                    .await
                    .map_err(|_| ProposeError::NoLeader);
            }
            if Instant::now() + RETRY_AFTER >= by {
                return Err(ProposeError::NoLeader);
            }
            sleep(RETRY_AFTER).await;
        }
    }

    async fn read_index(&self, by: Instant) -> Option<u64> {
        let leader = self.leadership.leader()?;
        tokio::select! { biased;
            index = self.ask(leader, by) => index,
            () = self.leadership.leads_no_more(leader) => None,
        }
    }

    async fn ask(&self, leader: NodeId, by: Instant) -> Option<u64> {
        if leader != self.peers.me {
            return self.carrier.read_index(leader, by).await;
        }
        let asked = timeout_at(by, self.raft.get_read_linearizer(ReadPolicy::ReadIndex)).await;
        Some(asked.ok()?.ok()?.read_log_id().index())
    }
}
