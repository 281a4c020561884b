//! The path of a batch on any node: it goes to the leader, and returns with its outcomes.

use std::sync::Arc;
use std::time::Duration;

use ledger::command::Proposal;
use ledger::id::NodeId;
use ledger::outcome::Applied;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::batches::{Carried, Queues};
use crate::error::ProposeError;
use crate::leader::Leadership;
use crate::peers::{Connection, Peers};
use crate::wire::{Answer, MemberList, ProposeRefusal, Request};

/// The number of batches in progress: one is sent while the previous one is written. With more, entries become smaller
/// and more numerous, which costs throughput (with eight, 5 % at 64 clients).
const BATCHES_IN_FLIGHT: usize = 2;

/// How long a proposal may take.
const PROPOSE_WITHIN: Duration = Duration::from_secs(5);

/// How long to wait before looking for a leader again.
const RETRY_AFTER: Duration = Duration::from_millis(25);

/// Sends batches to the leader, on whichever node it is.
pub(crate) struct Carrier {
    leadership: Arc<Leadership>,
    peers: Arc<Peers>,
    idle: std::sync::Mutex<Vec<(NodeId, Connection)>>,
}

impl Carrier {
    pub(crate) fn new(leadership: Arc<Leadership>, peers: Arc<Peers>) -> Arc<Self> {
        Arc::new(Self {
            leadership,
            peers,
            idle: std::sync::Mutex::default(),
        })
    }

    /// Serves the queues while proposals can arrive.
    pub(crate) async fn run(self: Arc<Self>, mut queues: Queues) {
        let in_flight = Arc::new(Semaphore::new(BATCHES_IN_FLIGHT));
        // These tasks are cancelled when the node is dropped, so that nothing is proposed after its disk is released.
        let mut batches = JoinSet::new();
        loop {
            while batches.try_join_next().is_some() {}
            let permit = Arc::clone(&in_flight)
                .acquire_owned()
                .await
                .expect("the semaphore is never closed");
            let Some(gathered) = queues.gather().await else { return };
            let carrier = Arc::clone(&self);
            batches.spawn(async move {
                let outcome = carrier.carry(gathered.proposals()).await;
                drop(permit);
                gathered.answer(outcome);
            });
        }
    }

    /// Sends `proposals` to the leader and returns their outcomes. After an unknown outcome it retries. That is safe
    /// because each proposal is idempotent, either by nature or through its request id.
    async fn carry(&self, proposals: Vec<Proposal>) -> Result<Carried, ProposeError> {
        let by = Instant::now() + PROPOSE_WITHIN;
        let mut failure = ProposeError::NoLeader;
        loop {
            let refusal = match self.leadership.leader() {
                // While the same node leads, a slow request is not repeated: copies would make the leader even slower.
                Some(leader) => tokio::select! { biased;
                    tried = self.try_at(leader, &proposals, by) => tried,
                    () = self.leadership.leads_no_more(leader) => Err(ProposeRefusal::Unknown),
                },
                None => Err(ProposeRefusal::NotLeader),
            };
            match refusal {
                Ok(applied) if applied.len() == proposals.len() => {
                    let repeated = matches!(failure, ProposeError::OutcomeUnknown);
                    return Ok(Carried { applied, repeated });
                }
                Ok(_) | Err(ProposeRefusal::Unknown) => failure = ProposeError::OutcomeUnknown,
                Err(ProposeRefusal::NotLeader) => {}
            }
            let retry = Instant::now() + RETRY_AFTER;
            if retry >= by {
                return Err(failure);
            }
            sleep_until(retry).await;
        }
    }

    async fn try_at(
        &self,
        leader: NodeId,
        proposals: &[Proposal],
        by: Instant,
    ) -> Result<Vec<Applied>, ProposeRefusal> {
        if leader == self.peers.me {
            let tried = timeout_at(by, self.leadership.propose(proposals.to_vec())).await;
            return tried.unwrap_or(Err(ProposeRefusal::Unknown));
        }
        match self.call(leader, &Request::Propose(proposals.to_vec()), by).await? {
            Answer::Proposed(result) => result,
            _ => Err(ProposeRefusal::NotLeader),
        }
    }

    /// Proposes several commands as one entry, and waits for their outcomes.
    pub(crate) async fn propose_together(&self, proposals: Vec<Proposal>) -> Result<Vec<Applied>, ProposeError> {
        self.carry(proposals).await.map(|carried| carried.applied)
    }

    /// The index up to which this node must have applied the log for a linearizable read.
    pub(crate) async fn read_index(&self, leader: NodeId, by: Instant) -> Option<u64> {
        match self.call(leader, &Request::ReadIndex, by).await {
            Ok(Answer::ReadIndex(index)) => index,
            Ok(_) | Err(_) => None,
        }
    }

    /// The members as seen by their leader.
    pub(crate) async fn member_list(&self, leader: NodeId, by: Instant) -> Option<MemberList> {
        match self.call(leader, &Request::MemberList, by).await {
            Ok(Answer::MemberList(list)) => list,
            Ok(_) | Err(_) => None,
        }
    }

    /// Sends one request to the leader, on an idle connection or a new one.
    async fn call(&self, leader: NodeId, request: &Request, by: Instant) -> Result<Answer, ProposeRefusal> {
        let mut connection = match self.take_idle(leader) {
            Some(connection) => connection,
            None => match timeout_at(by, self.peers.connect(leader)).await {
                Ok(Ok(connection)) => connection,
                // Nothing was sent.
                Ok(Err(_)) | Err(_) => return Err(ProposeRefusal::NotLeader),
            },
        };
        let answer = connection
            .call(request, by)
            .await
            .map_err(|_| ProposeRefusal::Unknown)?;
        let mut idle = self.idle.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if idle.len() < BATCHES_IN_FLIGHT {
            idle.push((leader, connection));
        }
        Ok(answer)
    }

    fn take_idle(&self, leader: NodeId) -> Option<Connection> {
        let mut idle = self.idle.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        idle.retain(|(to, _)| *to == leader);
        idle.pop().map(|(_, connection)| connection)
    }
}
