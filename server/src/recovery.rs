//! Continues a cluster from the data of one stopped node: after the majority was lost, or to set the cluster clock back.

use std::sync::Arc;

use anyhow::{Result, bail, ensure};
use licensing::cluster::Node;
use licensing::epoch::{Epoch, EpochCause, FirstNode};
use licensing::id::EpochId;
use licensing::ledger::Ledger;
use licensing::time::At;
use raft::seams::Seams;
use raft::{Exclusion, Identity, NewEpoch, STEP_UNPROVEN_MAX, StoppedNode};
use storage::notes;

use crate::api::http::time::Timestamp;
use crate::server::ServerConfig;

/// The note with the value that `recover.epoch` had when this node joined.
const SPENT: &str = "RECOVERY-IGNORED";

/// Follows the setting `recover.epoch` before a node starts. It works only once, even if it stays in place.
pub async fn follow_setting(
    epoch: Option<u64>,
    identity: &Identity,
    seams: &Seams,
    config: &ServerConfig,
) -> Result<()> {
    match epoch {
        Some(number) => {
            Recovery::open(identity, seams.clone(), config)
                .await?
                .begin_once(number)
                .await
        }
        None => Ok(notes::remove(&seams.disk, SPENT).await?),
    }
}

/// A recovery that has not changed anything yet.
pub struct Recovery {
    stopped: StoppedNode,
    identity: Identity,
    seams: Seams,
    /// Whether peers use TLS; false only in simulations.
    tls: bool,
    discovery: raft::Discovery,
}

/// What a recovery starts from.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The number of the epoch that it begins.
    pub epoch: u16,
    /// The index of the node's last entry.
    pub last_entry: u64,
    /// The time of that entry. Later changes are lost.
    pub last_entry_at: At,
    /// The number of audit records that the node lacks.
    pub audit_missing: u64,
    /// Why the node's data is known to be outdated, if it is.
    pub excluded: Option<Exclusion>,
    /// The other members, which are removed.
    pub removed: Vec<Node>,
}

impl Recovery {
    /// Reads the data of the node with this identity.
    pub async fn open(identity: &Identity, seams: Seams, config: &ServerConfig) -> Result<Self> {
        Ok(Self {
            stopped: StoppedNode::open(Arc::clone(&seams.disk)).await?,
            identity: identity.clone(),
            seams,
            tls: config.peer_tls,
            discovery: config.discovery.clone(),
        })
    }

    /// What the recovery starts from.
    pub fn plan(&self) -> Plan {
        let is_other = |node: &&Node| node.removed_at.is_none() && node.id != self.identity.node;
        self.stopped.ledger(|ledger| Plan {
            epoch: ledger.seq().epoch().saturating_add(1),
            last_entry: self.stopped.last_entry(),
            last_entry_at: ledger.at(),
            audit_missing: self.stopped.audit_missing(),
            excluded: self.stopped.excluded().cloned(),
            removed: ledger.nodes().filter(is_other).cloned().collect(),
        })
    }

    /// Refuses if this node is no member, or while another member with data answers.
    pub async fn check(&self) -> Result<()> {
        let me = self.identity.node;
        let is_member = |ledger: &Ledger| ledger.node(me).is_some_and(|node| node.removed_at.is_none());
        ensure!(
            self.stopped.ledger(is_member),
            "node {me} was removed or has not received the ledger yet; recover on another node, or restore a backup"
        );
        let addresses = self
            .stopped
            .running_members(&self.identity, self.seams.clone(), self.tls, self.discovery.clone())
            .await?;
        ensure!(
            addresses.is_empty(),
            "a node with data answers at {}, so nothing was changed. Start this node again and run `usher status`: with \
             a majority, the cluster works without a recovery. Otherwise stop all nodes, and recover the one with the \
             highest last entry",
            addresses.join(" and ")
        );
        Ok(())
    }

    /// Checks the other members and begins the epoch at the time `now`.
    pub async fn begin(self, cause: EpochCause, now: At) -> Result<Epoch> {
        self.check().await?;
        let mut id = [0; EpochId::BYTES];
        self.seams.entropy.fill(&mut id);
        let epoch = NewEpoch {
            id: EpochId::from_bytes(id),
            after: None,
            cause,
            node: FirstNode::Survivor(self.identity.node),
            cluster: None,
            now,
        };
        Ok(self.stopped.begin_epoch(epoch).await?)
    }

    async fn begin_once(self, number: u64) -> Result<()> {
        let plan = self.plan();
        // A node without a ledger has just joined, so the setting was meant for its predecessor.
        if plan.last_entry == 0 {
            notes::write(&self.seams.disk, SPENT, number.to_string()).await?;
        }
        if number < u64::from(plan.epoch) || notes::read(&self.seams.disk, SPENT).await? == Some(number.to_string()) {
            tracing::info!("recover.epoch has no effect any more and can be removed");
            return Ok(());
        }
        if number > u64::from(plan.epoch) {
            bail!(
                "recover.epoch is {number}, but the next epoch of this cluster is {}",
                plan.epoch
            );
        }
        if let Some(why) = &plan.excluded {
            bail!("recover.epoch is ignored, because this node's data is outdated: {why}");
        }
        // Nobody has confirmed the time. A large step is left to the rules of a running cluster.
        let now = Some(At::from_ms(self.seams.clock.unix_ms())).filter(|now| !plan.is_far_from(*now));
        self.begin(EpochCause::MajorityLost, now.unwrap_or(plan.last_entry_at))
            .await?;
        let removed: Vec<&str> = plan.removed.iter().map(|node| &*node.name).collect();
        tracing::warn!(
            epoch = number,
            last_entry_at = %Timestamp(plan.last_entry_at),
            removed = removed.join(", "),
            "recovered the cluster from this node; delete the data of the removed nodes and let them join again"
        );
        Ok(())
    }
}

impl Plan {
    /// Whether this time is so long after the last entry that it may be wrong.
    pub fn is_far_from(&self, now: At) -> bool {
        now.since(self.last_entry_at) > STEP_UNPROVEN_MAX
    }
}
