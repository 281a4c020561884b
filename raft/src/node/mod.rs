//! A node. [`Node::start`] assembles it, from top to bottom.

mod cluster;
mod config;
mod open;
mod removal;

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::outcome::Outcome;
use ledger::version::ClusterVersion;
use openraft::impls::BasicNode;
use openraft::rt::WatchReceiver;
use tokio::task::JoinSet;

use crate::audit_gaps;
use crate::batches::Proposer;
use crate::bootstrap::forming;
use crate::bootstrap::member::Member;
use crate::compare_ledgers;
use crate::facts::Facts;
use crate::fence::{Exclusion, Fence};
use crate::inquiry;
use crate::join::Admissions;
use crate::joining_snapshot::JoiningSnapshot;
use crate::leader::Leadership;
use crate::machine::Raft;
use crate::members;
use crate::network::Network;
use crate::peers::Peers;
use crate::platform::{BoxFuture, Platform};
use crate::propose::Carrier;
use crate::purge;
use crate::reads::{Reads, Rounds};
use crate::recovery::Recovery;
use crate::server::PeerPort;
use crate::tls::PeerTls;

pub use cluster::Cluster;
use config::engine;
pub use config::{NodeConfig, Tuning};
pub use open::{PrepareError, prepare};
use open::{close_gap, open};
pub use removal::{RemovalError, StopRisk};

/// Why a node did not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The disk failed, or its data is damaged.
    #[error(transparent)]
    Storage(#[from] storage::Error),
    /// The peer port cannot be opened.
    #[error("the peer port {address} cannot be opened: {source}")]
    Listen {
        address: String,
        /// The cause.
        #[source]
        source: std::io::Error,
    },
    /// The node's certificate or key cannot be used.
    #[error("the node's certificate cannot be used: {0}")]
    Identity(#[source] std::io::Error),
    /// The node must not take part in the cluster.
    #[error(transparent)]
    Excluded(#[from] Exclusion),
    /// openraft did not start.
    #[error("the consensus engine did not start: {0}")]
    Raft(String),
    /// The cluster could not be created.
    #[error("the cluster could not be founded: {0}")]
    Found(String),
}

/// A running node.
pub struct Node {
    cluster: Cluster,
    peer_address: SocketAddr,
    tasks: JoinSet<Option<String>>,
}

impl Node {
    /// Starts a node on its disk. It answers immediately; [`Cluster::is_recovered`] says whether it is up to date.
    pub fn start(config: NodeConfig, platform: Platform) -> BoxFuture<'static, Result<Self, StartError>> {
        // Box the future. An async function is compiled in each crate that awaits it, and this one includes all of
        // openraft.
        Box::pin(Self::assemble(config, platform))
    }

    async fn assemble(config: NodeConfig, platform: Platform) -> Result<Self, StartError> {
        let identity = &config.identity;
        let me = identity.node;
        let tls = config
            .tls
            .then(|| PeerTls::new(identity))
            .transpose()
            .map_err(StartError::Identity)?;
        let (machine, mut log) = open(&platform.disk).await?;
        machine.ledger(|ledger| Exclusion::check_cluster(ledger, identity.cluster))?;
        machine.cover(log.last_index()).await?;
        let closed = close_gap(&machine, &mut log).await;
        closed.map_err(|error| StartError::Raft(error.to_string()))?;
        let recovery = Arc::new(Recovery::from(log.last_index()));
        let fence = Fence::open(me, platform.clone(), log.clone(), machine.clone()).await?;
        let peers = Peers::new(
            identity.cluster,
            me,
            platform.clone(),
            tls.clone(),
            machine.clone(),
            fence,
            config.discovery,
        );
        let voters_needed = forming::voters_needed(&platform.disk).await?;
        if let Some(why) = inquiry::before_start(&peers).await? {
            return Err(why.into());
        }
        let listener = platform.net.listen(&config.listen).await;
        let opened = |source| StartError::Listen {
            address: config.listen.clone(),
            source,
        };
        let listener = listener.map_err(opened)?;
        let peer_address = listener.local_addr().map_err(opened)?;
        let network = Network(Arc::clone(&peers), machine.clone());
        let raft = Box::pin(Raft::new(
            me.get(),
            engine(&config.tuning).map_err(StartError::Raft)?,
            network,
            log.clone(),
            machine.clone(),
        ))
        .await
        .map_err(|error| StartError::Raft(error.to_string()))?;
        // Check the ledger's cluster again: its first entries may have existed only in the log, which openraft has just
        // applied.
        if let Err(why) = machine.ledger(|ledger| Exclusion::check_cluster(ledger, identity.cluster)) {
            let _ = raft.shutdown().await;
            return Err(why.into());
        }
        peers.watch(raft.metrics());

        let authority = tokio::sync::watch::Sender::new(identity.authority.clone());
        let leadership = Leadership::new(
            raft.clone(),
            machine.clone(),
            Arc::clone(&peers),
            platform.clone(),
            authority.subscribe(),
        );
        let carrier = Carrier::new(Arc::clone(&leadership), Arc::clone(&peers));
        let (proposer, queues) = Proposer::new();
        let (reads, waiters) = Reads::new();
        let facts = Facts {
            log: log.clone(),
            machine: machine.clone(),
            disk: Arc::clone(&platform.disk),
            about: tokio::sync::watch::Sender::new(Box::new(|_| Vec::new())),
        };
        let member = Arc::new(Member {
            platform: platform.clone(),
            peers: Arc::clone(&peers),
            raft: raft.clone(),
            machine: machine.clone(),
            proposer: proposer.clone(),
            reads: reads.clone(),
            ca_hash: identity.authority.hash(),
            is_forming: voters_needed.is_some().into(),
            leading: Mutex::default(),
        });
        let secrets = tokio::sync::watch::Sender::new(config.secrets);
        let port = PeerPort {
            member: Arc::clone(&member),
            platform: platform.clone(),
            tls,
            peers: Arc::clone(&peers),
            raft: raft.clone(),
            machine: machine.clone(),
            leadership: Arc::clone(&leadership),
            admissions: Admissions {
                cluster: identity.cluster,
                authority: authority.subscribe(),
                secrets: secrets.subscribe(),
                proposer: proposer.clone(),
                machine: machine.clone(),
                reads: reads.clone(),
            },
            facts: facts.clone(),
        };
        let rounds = Rounds {
            raft: raft.clone(),
            machine: machine.clone(),
            peers: Arc::clone(&peers),
            leadership: Arc::clone(&leadership),
            carrier: Arc::clone(&carrier),
        };

        let mut tasks = JoinSet::new();
        tasks.spawn(ends_never(Arc::new(port).serve(listener)));
        tasks.spawn(ends_never(Arc::clone(&carrier).run(queues)));
        tasks.spawn(ends_never(rounds.run(waiters)));
        tasks.spawn(ends_never(Arc::clone(&leadership).tick()));
        tasks.spawn(ends_never(machine.clone().write_checkpoints()));
        let short_log = purge::keep_log_short(raft.clone(), machine.clone(), log.clone(), config.tuning);
        tasks.spawn(ends_never(async { _ = short_log.await }));
        tasks.spawn(ends_never(members::follow_ledger(
            raft.clone(),
            machine.clone(),
            Arc::clone(&peers),
            leadership,
            JoiningSnapshot {
                machine: machine.clone(),
                log: log.clone(),
                disk: Arc::clone(&platform.disk),
                tuning: config.tuning,
            },
        )));
        tasks.spawn(ends_never(compare_ledgers::watch(
            Arc::clone(&peers),
            machine.clone(),
            raft.clone(),
        )));
        tasks.spawn(ends_never(audit_gaps::fill(
            Arc::clone(&peers),
            machine.history().clone(),
        )));
        tasks.spawn(ends_with(inquiry::watch(Arc::clone(&peers), reads.clone())));
        let fenced = Arc::clone(&peers);
        tasks.spawn(ends_with(async move { fenced.fence.excluded().await.to_string() }));
        let failing = machine.clone();
        tasks.spawn(ends_with(async move { failing.failure().await }));
        tasks.spawn(ends_with(engine_stopped(raft.clone())));
        if let Some(voters) = voters_needed {
            let member = Arc::clone(&member);
            tasks.spawn(async move { member.form(voters).await.err().map(|error| error.to_string()) });
        }
        let cluster = Cluster {
            me,
            raft,
            log,
            machine,
            peers,
            proposer,
            reads,
            carrier,
            recovery,
            facts,
            member,
            secrets,
            authority,
            is_memory_full: Arc::default(),
        };
        Ok(Self {
            cluster,
            peer_address,
            tasks,
        })
    }

    /// Creates a cluster with this node as its first. The cluster starts at the newest version that this release
    /// supports. Does nothing if the cluster exists.
    pub async fn found(&self, node: NewNode) -> Result<(), StartError> {
        self.found_at(node, ClusterVersion::NEWEST).await
    }

    /// Creates a cluster at a given cluster version. Tests use this to get a cluster like that of an earlier release.
    pub async fn found_at(&self, node: NewNode, version: ClusterVersion) -> Result<(), StartError> {
        let failed = |why: String| StartError::Found(why);
        let cluster = &self.cluster;
        let is_founded = || cluster.ledger(|ledger| ledger.cluster_id().is_some());
        if is_founded() {
            return Ok(());
        }
        if !cluster.log.is_empty() {
            // An earlier start may have created the cluster: apply its log first. An existing cluster keeps its
            // version.
            cluster.barrier().await.map_err(|error| failed(error.to_string()))?;
            if is_founded() {
                return Ok(());
            }
        }
        if cluster.log.is_empty() {
            let address = BasicNode {
                addr: node.peer_address.to_string(),
            };
            let members = std::collections::BTreeMap::from([(cluster.me.get(), address)]);
            cluster
                .raft
                .initialize(members)
                .await
                .map_err(|error| failed(error.to_string()))?;
        }
        let found = Command::FoundCluster {
            cluster: cluster.peers.cluster,
            node,
        };
        let raise = (version > ClusterVersion::V1).then_some(Command::RaiseClusterVersion { version });
        // One entry for both, so that no other command comes between them and a crash cannot separate them.
        let proposals = [found].into_iter().chain(raise).map(Proposal::by_system).collect();
        let applied = cluster.carrier.propose_together(proposals).await;
        let applied = applied.map_err(|error| failed(error.to_string()))?;
        match applied.into_iter().next().map(|applied| applied.outcome) {
            Some(Outcome::Rejected(rejection)) if !is_founded() => Err(failed(rejection.to_string())),
            _ => Ok(()),
        }
    }

    /// The interface to the ledger.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// The address of the peer port.
    pub fn peer_address(&self) -> SocketAddr {
        self.peer_address
    }

    /// Waits until the node cannot continue, and returns the reason: its disk failed, its ledger is wrong, it is
    /// excluded, or openraft stopped.
    pub async fn failed(&mut self) -> String {
        loop {
            match self.tasks.join_next().await {
                Some(Ok(Some(why))) => return why,
                Some(Ok(None)) => {}
                Some(Err(error)) => return format!("a task of the node ended: {error}"),
                None => std::future::pending::<()>().await,
            }
        }
    }

    /// Transfers leadership if this node leads, then stops.
    pub async fn shutdown(mut self) {
        if let Err(why) = self.cluster.transfer_lead(None).await {
            tracing::debug!(why, "leadership was not transferred");
        }
        // Close the peers' connections first. Their requests would otherwise fail and be logged as errors.
        self.tasks.shutdown().await;
        if let Err(error) = self.cluster.raft.shutdown().await {
            tracing::warn!(%error, "the consensus engine did not stop cleanly");
        }
        self.cluster.machine.close().await;
        self.cluster.log.close().await;
    }
}

async fn ends_never(work: impl Future<Output = ()>) -> Option<String> {
    work.await;
    None
}

async fn ends_with(work: impl Future<Output = String>) -> Option<String> {
    Some(work.await)
}

async fn engine_stopped(raft: Raft) -> String {
    // The server metrics change only with the leader or the membership, and their channel closes when openraft stops.
    let mut roles = raft.server_metrics();
    while roles.changed().await.is_ok() {}
    match &raft.metrics().borrow_watched().running_state {
        Err(fatal) => format!("the consensus engine stopped: {fatal}"),
        Ok(()) => "the consensus engine stopped".to_owned(),
    }
}
