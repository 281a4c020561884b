//! Continues a cluster from the data of one stopped node: after the majority was lost, or to set the cluster clock back.

use std::sync::Arc;

use anyhow::{Result, ensure};
use ledger::cluster::{Epoch, EpochCause, FirstNode, Node};
use ledger::id::EpochId;
use ledger::time::At;
use ledger::version::ClusterVersion;
use raft::platform::Platform;
use raft::{Exclusion, Identity, NewEpoch, STEP_UNPROVEN_MAX, StoppedNode};
use storage::marker_files;
use usher_api::http::time::Timestamp;

use crate::server::ServerConfig;

/// A marker file with a value of `recover.epoch` to ignore: it was refused, or was already set when this node joined.
const SPENT: &str = "RECOVERY-IGNORED";

/// The advice in the log when `recover.epoch` is ignored.
const AGAIN: &str = "Remove the setting. If you need a recovery, run `usher cluster recover`, or start this node once \
    without the setting and then set it again";

/// Applies the setting `recover.epoch` before a node starts. Each value is evaluated only once, even if the setting
/// stays. Otherwise a service manager would retry a refused recovery at each restart, until the other nodes happen to
/// be down. Returns whether an epoch has begun.
pub async fn follow_setting(
    epoch: Option<u64>,
    identity: &Identity,
    platform: &Platform,
    config: &ServerConfig,
) -> Result<bool> {
    let Some(number) = epoch else {
        marker_files::remove(&platform.disk, SPENT).await?;
        return Ok(false);
    };
    let recovery = Recovery::open(identity, platform.clone(), config).await?;
    recovery.begin_once(number).await
}

/// A recovery that has not changed anything yet.
pub struct Recovery {
    stopped: StoppedNode,
    identity: Identity,
    platform: Platform,
    /// Whether peers use TLS; false only in simulations.
    tls: bool,
    discovery: raft::Discovery,
}

/// What a recovery would start from, and what it would change.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The number of the new epoch: one more than the highest epoch that the node has seen.
    pub epoch: u16,
    /// The version of the node's data. A recovery raises an older one to the oldest that is served.
    pub cluster_version: ClusterVersion,
    /// The index of the node's last entry.
    pub last_entry: u64,
    /// The time of the node's last entry. Later changes are lost.
    pub last_entry_at: At,
    /// The number of audit records that the node lacks.
    pub audit_missing: u64,
    /// Why the node's data is known to be outdated, if it is.
    pub excluded: Option<Exclusion>,
    /// The other members, which the recovery removes.
    pub removed: Vec<Node>,
}

impl Recovery {
    /// Reads the data of the node with this identity.
    pub async fn open(identity: &Identity, platform: Platform, config: &ServerConfig) -> Result<Self> {
        let stopped = StoppedNode::open(Arc::clone(&platform.disk)).await?;
        stopped.ledger(|ledger| Exclusion::check_cluster(ledger, identity.cluster))?;
        Ok(Self {
            stopped,
            identity: identity.clone(),
            platform,
            tls: config.peer_tls,
            discovery: config.discovery.clone(),
        })
    }

    /// What the recovery starts from.
    pub fn plan(&self) -> Plan {
        let is_other = |node: &&Node| node.removed_at.is_none() && node.id != self.identity.node;
        let seen = self.stopped.seen_epoch().unwrap_or(0);
        self.stopped.ledger(|ledger| Plan {
            epoch: ledger.seq().epoch().max(seen).saturating_add(1),
            cluster_version: ledger.cluster_version(),
            last_entry: self.stopped.last_entry(),
            last_entry_at: ledger.at(),
            audit_missing: self.stopped.audit_missing(),
            excluded: self.stopped.excluded().cloned(),
            removed: ledger.nodes().filter(is_other).cloned().collect(),
        })
    }

    /// Fails if this node is not a member, or if another member that has data is still responding.
    pub async fn check(&self) -> Result<()> {
        let me = self.identity.node;
        ensure!(
            self.is_member(),
            "node {me} was removed or has not received the ledger yet; recover on another node, or restore a backup"
        );
        let addresses = self.running_members().await?;
        ensure!(
            addresses.is_empty(),
            "a node with data answers at {}, so nothing was changed. Start this node again and run `usher status`: with \
             a majority, the cluster works without a recovery. Otherwise stop all nodes, and recover the one with the \
             highest last entry",
            addresses.join(" and ")
        );
        Ok(())
    }

    fn is_member(&self) -> bool {
        let is_present = |node: &Node| node.removed_at.is_none();
        self.stopped
            .ledger(|ledger| ledger.node(self.identity.node).is_some_and(is_present))
    }

    async fn running_members(&self) -> Result<Vec<String>> {
        let (platform, discovery) = (self.platform.clone(), self.discovery.clone());
        Ok(self
            .stopped
            .running_members(&self.identity, platform, self.tls, discovery)
            .await?)
    }

    /// Checks the other members and begins the epoch at the time `now`.
    pub async fn begin(self, cause: EpochCause, now: At) -> Result<Epoch> {
        self.check().await?;
        self.begin_unchecked(cause, now).await
    }

    async fn begin_unchecked(self, cause: EpochCause, now: At) -> Result<Epoch> {
        let mut id = [0; EpochId::BYTES];
        self.platform.entropy.fill(&mut id);
        let epoch = NewEpoch {
            id: EpochId::from_bytes(id),
            after: self.stopped.seen_epoch(),
            cause,
            node: FirstNode::Survivor(self.identity.node),
            cluster: None,
            now,
        };
        Ok(self.stopped.begin_epoch(epoch).await?)
    }

    /// Returns the reason why `recover.epoch` must not begin epoch `number` now, if there is one.
    async fn objection(&self, number: u64, plan: &Plan) -> Result<Option<String>> {
        if number > u64::from(plan.epoch) {
            return Ok(Some(format!("the next epoch of this cluster is {}", plan.epoch)));
        }
        if let Some(why) = &plan.excluded {
            return Ok(Some(format!("this node's data is outdated: {why}")));
        }
        if !self.is_member() {
            return Ok(Some(
                "this node was removed or has not received the ledger yet".to_owned(),
            ));
        }
        let addresses = self.running_members().await?;
        Ok((!addresses.is_empty()).then(|| format!("a node with data answers at {}", addresses.join(" and "))))
    }

    async fn begin_once(self, number: u64) -> Result<bool> {
        let (plan, disk) = (self.plan(), &self.platform.disk);
        // A node without a ledger has just joined. The setting was meant for the node that it replaced, so ignore it.
        if plan.last_entry == 0 {
            marker_files::write(disk, SPENT, number.to_string()).await?;
        }
        if number <= self.stopped.ledger(|ledger| ledger.seq().epoch().into()) {
            tracing::info!("recover.epoch has no effect any more and can be removed");
            return Ok(false);
        }
        if marker_files::values::<u64>(disk, SPENT).await?.contains(&number) {
            tracing::warn!(
                "recover.epoch is ignored, because it was refused or was set before this node joined. {AGAIN}"
            );
            return Ok(false);
        }
        if let Some(why) = self.objection(number, &plan).await? {
            marker_files::write(disk, SPENT, number.to_string()).await?;
            tracing::error!(
                "recover.epoch = {number} is refused, because {why}. Nothing was changed, and the setting is ignored from \
                 now on. {AGAIN}"
            );
            return Ok(false);
        }
        // Nobody has confirmed the time, so use the system clock only if it is close to the last entry. The running
        // cluster then handles a large step by its usual rules.
        let now = Some(At::from_ms(self.platform.clock.unix_ms())).filter(|now| !plan.is_far_from(*now));
        self.begin_unchecked(EpochCause::MajorityLost, now.unwrap_or(plan.last_entry_at))
            .await?;
        let removed: Vec<&str> = plan.removed.iter().map(|node| &*node.name).collect();
        tracing::warn!(
            epoch = plan.epoch,
            last_entry_at = %Timestamp(plan.last_entry_at),
            removed = removed.join(", "),
            "recovered the cluster from this node; delete the data of the removed nodes and let them join again"
        );
        Ok(true)
    }
}

impl Plan {
    /// Whether `now` is so long after the last entry that the clock may be wrong.
    pub fn is_far_from(&self, now: At) -> bool {
        now.since(self.last_entry_at) > STEP_UNPROVEN_MAX
    }
}
