//! Raises data from before the oldest served cluster version, before a node answers any call.
//!
//! The nodes of a stopped cluster have different ends of the log, so none can raise the version alone. They therefore
//! run Raft without an API, and the leader commits the new version like any other entry. A single node takes the same
//! way. A migration that is interrupted has either that entry or unchanged rules, and starts again.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, anyhow, bail};
use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::time::At;
use ledger::version::ClusterVersion;
use raft::platform::Platform;
use raft::{Cluster, Identity, Node, StoppedNode, SupportedVersion};
use storage::{Contents, Directory, Overlay, copy};
use tokio::sync::watch;
use tokio::time::sleep;
use usher_node::listener::{Ports, Transport, serve};
use usher_node::metrics::Metrics;

use super::ServerConfig;
use super::listeners::{listen, ops_limits};
use crate::cluster::about;
use crate::ops;

const TARGET: ClusterVersion = ClusterVersion::OLDEST_SERVED;

/// How often a node checks whether the version can be raised, or has been.
const LOOK_EVERY: Duration = Duration::from_millis(200);

const COPY_KEPT_MAX: Duration = Duration::from_hours(7 * 24);

/// What a data directory needs before it is served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Migration {
    NotNeeded,
    /// The data has an older version, and belongs to a cluster of this many nodes.
    From {
        version: ClusterVersion,
        nodes: usize,
    },
    /// The node was stopped after the new version had reached its log.
    Begun,
}

impl Migration {
    /// Reads a data directory without changing it.
    pub async fn of(data: &Path) -> Result<Self> {
        if !data.is_dir() {
            return Ok(Self::NotNeeded);
        }
        let disk = Arc::new(Overlay::open(data)?);
        // The start itself explains a store that is not whole.
        if disk.format()?.is_none_or(|format| format >= TARGET.get()) || storage::contents(&*disk)? != Contents::Whole {
            return Ok(Self::NotNeeded);
        }
        let (version, nodes) = StoppedNode::open(disk).await?.ledger(|ledger| {
            let present = ledger.nodes().filter(|node| node.removed_at.is_none());
            (ledger.cluster_version(), present.count())
        });
        if version >= TARGET && data.join(copy::FOLDER).exists() {
            return Ok(Self::Begun);
        }
        // A node that has just been created or has just joined has no ledger yet.
        if version >= TARGET || nodes == 0 {
            return Ok(Self::NotNeeded);
        }
        Ok(Self::From { version, nodes })
    }

    /// Fails if the node must migrate, and has peers that may still run.
    pub fn check_peers(self, are_stopped: bool) -> Result<()> {
        if let Self::From {
            version,
            nodes: nodes @ 2..,
        } = self
            && !are_stopped
        {
            let ours = env!("CARGO_PKG_VERSION");
            bail!(
                "this node's data has cluster version {version}, and usher {ours} upgrades a running cluster only from \
                 version {TARGET}. Nothing was migrated. Choose one of two ways:\n  \
                 1. Without downtime: install usher 0.5.0 on each node, run `usher cluster upgrade finish`, then install {ours}.\n  \
                 2. With a short stop: stop all {nodes} nodes, install {ours} on each, and start each with the setting \
                 upgrade.from_older = true (in the section [upgrade], or as USHER_UPGRADE__FROM_OLDER=true).\n\
                 If nodes are lost, stop the others and run `usher cluster recover` instead"
            );
        }
        Ok(())
    }

    /// Copies data that is about to be migrated.
    pub fn copy_data(self, directory: &Directory) -> Result<()> {
        if let Self::From { version, .. } = self {
            tracing::info!(%version, "copying the data of an older cluster version before it is migrated");
            let folder = copy::make(directory)?;
            tracing::info!(folder = %folder.display(), "copied the data; the copy is deleted when the upgrade is finished, or after a week");
        }
        Ok(())
    }

    /// Runs the node without an API until its cluster has raised the version. Returns false if `stop` completed first.
    pub async fn run(
        self,
        config: &ServerConfig,
        (identity, certified_until): (&Identity, At),
        platform: &Platform,
        stop: impl Future<Output = ()>,
    ) -> Result<bool> {
        if self == Self::NotNeeded {
            return Ok(true);
        }
        // Without this key, the node is like a sealed one: it admits no node, and no session expires while it leads.
        let mut identity = identity.clone();
        identity.authority.key.clear();
        let mut node = Node::start(config.node(&identity, &[]), platform.clone()).await?;
        let cluster = node.cluster().clone();
        let state = watch::Sender::new("waiting for a majority of the nodes".to_owned());
        about::publish_without_api(&cluster, certified_until, || None);
        let is_raised = tokio::select! {
            () = raise(&cluster, &state) => true,
            () = stop => false,
            why = node.failed() => return Err(anyhow!("the node cannot continue: {why}")),
            Err(error) = serve_probes(config, platform, state.subscribe()) => return Err(error),
        };
        node.shutdown().await;
        if is_raised {
            tracing::info!(version = %TARGET, "migrated the data");
        }
        Ok(is_raised)
    }
}

/// Returns when this node's ledger has the version. `state` says meanwhile what the node waits for.
async fn raise(cluster: &Cluster, state: &watch::Sender<String>) {
    while cluster.ledger(Ledger::cluster_version) < TARGET {
        sleep(LOOK_EVERY).await;
        let leads = cluster.known_leader().leader == Some(cluster.me());
        // Catch up first, because the log may end with a new voter, or with the new version.
        let may_raise = leads && cluster.barrier().await.is_ok() && cluster.ledger(Ledger::cluster_version) < TARGET;
        let missing = voters_without_this_release(cluster).await;
        if !missing.is_empty() {
            let now = format!(
                "waiting for {} to run usher {} with upgrade.from_older",
                missing.join(" and "),
                env!("CARGO_PKG_VERSION")
            );
            if state.send_replace(now.clone()) != now {
                tracing::warn!("{now}. If a node is lost, stop all nodes and run `usher cluster recover`");
            }
        } else if may_raise {
            let raise = Proposal::by_system(Command::RaiseClusterVersion { version: TARGET });
            if let Err(error) = cluster.propose(raise).await {
                tracing::warn!(%error, "could not raise the cluster version; trying again");
            }
        }
    }
}

async fn voters_without_this_release(cluster: &Cluster) -> Vec<String> {
    let voters = cluster.status().member_list.quorums;
    let mut nodes = about::ask_all(cluster).await;
    nodes.retain(|node| voters.iter().flatten().any(|voter| voter.get() == node.id));
    nodes.retain(|node| {
        node.about
            .as_ref()
            .is_none_or(|it| it.supports < SupportedVersion::OURS)
    });
    nodes
        .iter()
        .map(|node| format!("node {} ({})", node.id, node.name))
        .collect()
}

/// Answers the probes, so that Kubernetes does not restart a node that waits for the others.
async fn serve_probes(config: &ServerConfig, platform: &Platform, state: watch::Receiver<String>) -> Result<()> {
    let Some(address) = &config.ops_listen else {
        return Ok(());
    };
    let listener = listen(platform, "the ops listener", address).await?;
    let routes = ops::not_ready::probes(move || format!("migrating: {}", *state.borrow()));
    let (ports, limits) = (Ports::one(listener, Transport::Plain), ops_limits(config.serve_limits));
    Ok(serve(ports, routes, limits, Metrics::new(), std::future::pending()).await?)
}

/// Waits until a node that serves turns out to be in an older cluster, and returns why it must stop. That happens if
/// it joined without data.
pub(super) async fn joined_older_cluster(cluster: &Cluster) -> String {
    let is_older = || cluster.ledger(|ledger| ledger.cluster_id().is_some() && ledger.cluster_version() < TARGET);
    // A node that replays an old log has an older version until it has caught up.
    while !(is_older() && cluster.barrier().await.is_ok() && is_older()) {
        if cluster.ledger(Ledger::cluster_version) >= TARGET {
            return std::future::pending().await;
        }
        sleep(LOOK_EVERY).await;
    }
    format!(
        "it has joined a cluster with version {}, and this release needs {TARGET}. Run usher 0.5.0 on this node, and \
         `usher cluster upgrade finish`. Then upgrade the nodes one at a time",
        cluster.ledger(Ledger::cluster_version)
    )
}

/// Deletes the copy when the upgrade is finished, or when the copy is old. It would otherwise keep personal data that is
/// erased from the ledger.
pub async fn delete_copy_in_time(data: &Path, cluster: &Cluster) {
    let Ok(made) = data.join(copy::FOLDER).metadata().and_then(|folder| folder.modified()) else {
        return;
    };
    let is_old = || made.elapsed().is_ok_and(|age| age > COPY_KEPT_MAX);
    while cluster.ledger(Ledger::cluster_version) < ClusterVersion::NEWEST && !is_old() {
        sleep(Duration::from_secs(1)).await;
    }
    let data = data.to_owned();
    match tokio::task::spawn_blocking(move || copy::remove(&data)).await {
        Ok(Ok(_)) => tracing::info!("deleted the copy of the data from before the upgrade"),
        Ok(Err(error)) => tracing::warn!(%error, "could not delete the copy of the data from before the upgrade"),
        Err(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use ledger::cluster::NewNode;
    use raft::Tuning;
    use storage::MemoryDisk;
    use trust::UnixSeconds;
    use usher_node::founding::{Founding, make_keys};

    use super::*;
    use crate::server::Server;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_server_that_gets_an_older_ledger_while_it_runs_stops() {
        let platform = Platform::system(Arc::new(MemoryDisk::new().unwrap()));
        let founding = Founding {
            name: "one".to_owned(),
            peer_address: "one.example:4601".to_owned(),
            api_url: "https://one.example:4600".to_owned(),
            root_key: None,
        };
        let now = UnixSeconds::new(platform.clock.unix_ms() / 1_000);
        let (keys, _) = make_keys(&founding, &*platform.entropy, now).unwrap();
        let free = || "127.0.0.1:0".to_owned();
        let config = ServerConfig::simulated(free(), free(), Tuning::default());
        let mut server = Server::start(config, &keys, platform).await.unwrap();
        let node = NewNode {
            name: founding.name.into(),
            peer_address: founding.peer_address.into(),
            api_url: founding.api_url.into(),
            spki: keys.identity.spki().unwrap(),
        };
        server.node().found_at(node, ClusterVersion::V4).await.unwrap();
        let why = tokio::time::timeout(Duration::from_secs(20), server.failed()).await;
        assert!(why.unwrap().contains("Run usher 0.5.0 on this node"));
    }
}
