//! The interface to the replicated ledger: commands, reads, and what is known about the other nodes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use ledger::Ledger;
use ledger::command::Proposal;
use ledger::id::{NodeId, Seq, TicketNo};
use ledger::outcome::Applied;
use ledger::time::At;
use ledger::version::Feature;
use openraft::rt::WatchReceiver;
use storage::checkpoint::StateFile;
use tokio::sync::{broadcast, watch};
use tokio::time::{Instant, sleep, timeout};

use crate::batches::{Beats, Proposer, is_background};
use crate::bootstrap::member::Member;
use crate::error::ProposeError;
use crate::facts::Facts;
use crate::feed::SessionUpdate;
use crate::fence::Notice;
use crate::identity::Authority;
use crate::leader_transfer::hand_over;
use crate::log::Log;
use crate::machine::{Machine, Raft};
use crate::peers::Peers;
use crate::propose::Carrier;
use crate::reads::{READ_WITHIN, Reads};
use crate::recovery::Recovery;
use crate::status::{ClusterStatus, KnownLeader};
use crate::types::LogId;
use crate::wire::{Answer, NodeFacts, Request};

/// How long a status waits for the leader's view.
const LEADER_TELLS_WITHIN: Duration = Duration::from_secs(1);

/// How long to wait before the leader is asked again. It may be another node by then.
const LEADER_ASKED_AGAIN_AFTER: Duration = Duration::from_millis(100);

/// The timeout for a majority to confirm the leader. It is longer than an election, and shorter than the one second
/// that Kubernetes allows a probe.
const MAJORITY_ANSWERS_WITHIN: Duration = Duration::from_millis(800);

/// How long a peer may take to answer a request.
const ASK_WITHIN: Duration = Duration::from_secs(4);

/// The interface to the replicated ledger on one node. Clones share it.
#[derive(Clone)]
pub struct Cluster {
    pub(super) me: NodeId,
    pub(super) raft: Raft,
    pub(super) log: Log,
    pub(super) machine: Machine,
    pub(super) peers: Arc<Peers>,
    pub(super) proposer: Proposer,
    pub(super) reads: Reads,
    pub(super) carrier: Arc<Carrier>,
    pub(super) recovery: Arc<Recovery>,
    pub(super) facts: Facts,
    pub(super) member: Arc<Member>,
    pub(super) secrets: watch::Sender<Arc<[u8]>>,
    pub(super) authority: watch::Sender<Authority>,
    pub(super) is_memory_full: Arc<AtomicBool>,
}

impl Cluster {
    pub fn me(&self) -> NodeId {
        self.me
    }

    /// Proposes a command and waits for its outcome. Works on any node.
    pub async fn propose(&self, mut proposal: Proposal) -> Result<Applied, ProposeError> {
        let version = self.ledger(Ledger::cluster_version);
        if version < proposal.command.since() {
            self.require(proposal.command.needs()).await?;
        }
        let would_grow = || self.ledger(|ledger| ledger.would_grow(&proposal));
        if self.is_memory_full() && would_grow() {
            // Catch up first. A repeated request needs no memory if the result of its first attempt is stored, but this
            // node may not have applied that yet.
            self.barrier().await?;
            if would_grow() {
                return Err(ProposeError::MemoryFull);
            }
        }
        if version >= Feature::Commands.since() {
            proposal.command = proposal.command.into_current_shape();
        }
        self.proposer.propose(proposal).await
    }

    /// Whether this node refuses to propose commands that [would grow](Ledger::would_grow) the ledger.
    pub fn is_memory_full(&self) -> bool {
        self.is_memory_full.load(Relaxed)
    }

    pub fn set_memory_full(&self, is_full: bool) {
        self.is_memory_full.store(is_full, Relaxed);
    }

    /// The state that decides whether this node drops its ledger to free memory for a snapshot.
    pub fn snapshot_memory(&self) -> &crate::SnapshotMemory {
        self.machine.snapshot_memory()
    }

    /// Fails with [`ProposeError::NotUpgraded`] unless the cluster supports a feature.
    pub async fn require(&self, feature: Feature) -> Result<(), ProposeError> {
        let is_reached = || self.ledger(|ledger| ledger.supports(feature));
        if is_reached() {
            return Ok(());
        }
        // Another node may have finished the upgrade a moment ago.
        self.barrier().await?;
        is_reached().then_some(()).ok_or(ProposeError::NotUpgraded)
    }

    /// Sends heartbeats for sessions, at most 10,000.
    pub async fn heartbeat(&self, sessions: Vec<ledger::id::SessionNo>) -> Result<Beats, ProposeError> {
        let is_background = self.ledger(|ledger| is_background(ledger, &sessions));
        self.proposer.heartbeat(sessions, is_background).await
    }

    /// Waits until [`ledger`](Self::ledger) includes everything that was acknowledged on any node before this call.
    pub async fn barrier(&self) -> Result<(), ProposeError> {
        self.reads.barrier().await
    }

    /// Waits until [`ledger`](Self::ledger) includes a command that was committed. Unlike a barrier, it asks no other node.
    pub async fn wait_for_command(&self, seq: Seq) -> Result<(), ProposeError> {
        let applied = timeout(READ_WITHIN, self.machine.wait_for_command(seq)).await;
        applied.map_err(|_| ProposeError::OutcomeUnknown)
    }

    /// Waits until this node's ledger shows that a ticket is ready or has ended.
    pub async fn wait_for_turn(&self, ticket: TicketNo) {
        self.machine.wait_for_turn(ticket).await;
    }

    /// Whether a majority confirms the leader now. A leader that is cut off still considers itself the leader.
    pub async fn hears_majority(&self) -> bool {
        matches!(timeout(MAJORITY_ANSWERS_WITHIN, self.barrier()).await, Ok(Ok(())))
    }

    /// Whether the cluster is [forming](crate::bootstrap::forming), and must not answer calls.
    pub fn is_forming(&self) -> bool {
        self.member.is_forming()
    }

    /// Returns only if the cluster has lost its first node while it was still forming. This node must then start again
    /// with an empty disk.
    pub async fn abandoned(&self) {
        self.member.abandoned().await;
    }

    /// Reads this node's current ledger, which may be behind unless [`barrier`](Self::barrier) was called before.
    #[track_caller]
    pub fn ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> T {
        self.machine.ledger(read)
    }

    /// How long this node's ledger was locked, and by what.
    pub fn holds(&self) -> Vec<crate::HoldCounts> {
        self.machine.holds()
    }

    /// The audit log and closed usage hours on disk. Reading them does not delay commands.
    pub fn history(&self) -> &StateFile {
        self.machine.history()
    }

    /// Like [`history`](Self::history), but first waits until it includes everything that [`ledger`](Self::ledger)
    /// included before this call.
    ///
    /// # Errors
    ///
    /// The disk failed. The node then stops.
    pub async fn latest_history(&self) -> Result<&StateFile, storage::Error> {
        self.machine.catch_up_history().await?;
        Ok(self.machine.history())
    }

    /// What needs an operator's attention, as far as this node knows.
    pub fn notices(&self) -> Vec<Notice> {
        self.peers.fence.notices(&self.peers.members())
    }

    /// How many audit records each node lacks. Nodes that do not answer are left out.
    pub fn audit_missing(&self) -> BTreeMap<NodeId, u64> {
        self.peers.fence.histories().missing()
    }

    /// Who leads, as far as this node knows.
    pub fn known_leader(&self) -> KnownLeader {
        KnownLeader::of(&self.raft.metrics().borrow_watched())
    }

    /// The cluster as this node sees it.
    pub fn status(&self) -> ClusterStatus {
        let log = self.log.stats();
        ClusterStatus::of(
            self.me,
            &self.raft.metrics().borrow_watched(),
            &self.peers,
            &self.machine,
            log,
            &self.proposer,
        )
    }

    /// Like [`status`](Self::status), but with the leader's view of the members if the leader answers in time. Only the
    /// leader knows which members are up to date.
    pub async fn status_by_leader(&self) -> ClusterStatus {
        let by = Instant::now() + LEADER_TELLS_WITHIN;
        loop {
            let mut status = self.status();
            let Some(leader) = status.leader.filter(|leader| *leader != self.me) else {
                return status;
            };
            if let Some(list) = self.carrier.member_list(leader, by).await {
                status.system_time = list.system_time(&self.peers);
                status.member_list = list;
                return status;
            }
            if Instant::now() + LEADER_ASKED_AGAIN_AFTER >= by {
                return status;
            }
            sleep(LEADER_ASKED_AGAIN_AFTER).await;
        }
    }

    /// Whether this node has heard of a leader since it started and applied what was committed then.
    pub async fn is_recovered(&self, within: Duration) -> bool {
        let index = |id: &Option<LogId>| id.as_ref().map(LogId::index);
        let wait = self.raft.wait(Some(within));
        let waiting = wait.metrics(
            |metrics| {
                let (committed, applied) = (&metrics.cluster_committed, &metrics.last_applied);
                self.recovery.is_over(index(committed), index(applied))
            },
            "what was committed before the start is applied",
        );
        waiting.await.is_ok()
    }

    /// Transfers leadership to `to`, or to the most up-to-date voter. If this node does not lead, it fails with `to`,
    /// and does nothing without.
    pub async fn transfer_lead(&self, to: Option<NodeId>) -> Result<(), String> {
        hand_over(&self.raft, self.me, to).await
    }

    /// Asks the leader to transfer its leadership.
    pub async fn ask_to_transfer_lead(&self, leader: NodeId, to: Option<NodeId>) -> Result<(), String> {
        if leader == self.me {
            return self.transfer_lead(to).await;
        }
        match self.peers.ask(leader, &Request::HandOver(to), ASK_WITHIN).await {
            Ok(Answer::HandedOver(done)) => done,
            Ok(_) | Err(_) => Err(format!("the leader, node {leader}, does not answer")),
        }
    }

    /// Sets the date of this node's certificate. While it leads, the cluster clock steps to that date if the system clocks
    /// of a majority have reached it.
    pub fn set_certified_from(&self, at: At) {
        self.peers.set_certified_from(at);
    }

    /// The facts of a node; `None` if it does not answer.
    pub async fn facts_of(&self, node: NodeId) -> Option<NodeFacts> {
        if node == self.me {
            return Some(self.facts.read(self.peers.wall_ms()));
        }
        match self.peers.ask(node, &Request::Facts, ASK_WITHIN).await {
            Ok(Answer::Facts(facts)) => Some(facts),
            Ok(_) | Err(_) => None,
        }
    }

    /// Sets the function that encodes the server's part of this node's facts. The function's argument is whether the
    /// node is still erasing data.
    pub fn tell_about(&self, about: impl Fn(bool) -> Vec<u8> + Send + Sync + 'static) {
        drop(self.facts.about.send_replace(Box::new(about)));
    }

    /// Replaces the secrets that this node gives to nodes that join.
    pub fn set_secrets(&self, secrets: &[u8]) {
        self.secrets.send_replace(secrets.into());
    }

    /// Lets a node that started without the CA's key and the secrets admit other nodes.
    pub fn unseal(&self, authority: Authority, secrets: &[u8]) {
        // Set the secrets first, because admissions begin as soon as the CA's key is set.
        self.set_secrets(secrets);
        self.authority.send_replace(authority);
    }

    /// When this process last built a snapshot, by the cluster clock, and how long that took.
    pub fn last_snapshot(&self) -> Option<(At, Duration)> {
        self.machine.last_snapshot()
    }

    /// Subscribes to changes of sessions. They arrive about a second late.
    pub fn watch_sessions(&self) -> broadcast::Receiver<SessionUpdate> {
        self.machine.watch_sessions()
    }
}
