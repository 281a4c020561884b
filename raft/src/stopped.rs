//! Opens the data of a stopped node, so that a new epoch can begin from it.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use ledger::Ledger;
use ledger::cluster::{BeginEpoch, Epoch, EpochCause, FirstNode};
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{ClusterId, EpochId};
use ledger::outcome::Outcome;
use ledger::time::At;
use ledger::version::ClusterVersion;
use openraft::alias::CommittedLeaderIdOf;
use openraft::entry::RaftEntry;
use openraft::impls::BasicNode;
use openraft::storage::RaftLogStorage;
use openraft::{EntryPayload, RaftLogReader};
use storage::disk::Disk;

use crate::discovery::Discovery;
use crate::fence::{self, Exclusion, Fence};
use crate::identity::Identity;
use crate::inquiry;
use crate::log::Log;
use crate::machine::Machine;
use crate::peers::Peers;
use crate::platform::Platform;
use crate::tls::PeerTls;
use crate::types::{Batch, LogId, TypeConfig, Vote};

/// How an epoch begins.
#[derive(Debug, Clone)]
pub struct NewEpoch {
    /// The epoch's random id.
    pub id: EpochId,
    /// The highest epoch number that is known from another source. Clients may have seen that epoch, so its number is
    /// not used again.
    pub after: Option<u16>,
    /// Why the epoch begins.
    pub cause: EpochCause,
    /// The epoch's only node.
    pub node: FirstNode,
    /// A new id for the cluster, if it is a copy that runs beside the original.
    pub cluster: Option<ClusterId>,
    /// The current time. The cluster clock steps forward to it.
    pub now: At,
}

/// Why an epoch did not begin.
#[derive(Debug, thiserror::Error)]
pub enum EpochError {
    /// The disk failed, or its data is damaged.
    #[error(transparent)]
    Storage(#[from] storage::Error),
    /// The log or the node's certificate cannot be used.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The ledger refused the command that begins the epoch.
    #[error("no new epoch can begin from this data: {0}")]
    Refused(String),
}

/// The data of a stopped node, with its whole log applied in memory. Nothing is written to disk until
/// [`begin_epoch`](Self::begin_epoch) is called.
pub struct StoppedNode {
    disk: Arc<dyn Disk>,
    machine: Machine,
    log: Log,
    excluded: Option<Exclusion>,
    seen_epoch: Option<u16>,
}

impl StoppedNode {
    /// Reads the data. Entries that are not known to be committed count too: the lost nodes may have acknowledged them.
    pub async fn open(disk: Arc<dyn Disk>) -> Result<Self, EpochError> {
        let machine = Machine::open(Arc::clone(&disk)).await?;
        let mut log = Log::open(Arc::clone(&disk)).await?;
        let mut next = machine.applied();
        'log: while next <= log.last_index() {
            let entries = log.limited_get_log_entries(next, log.last_index() + 1).await?;
            let Some(last) = entries.last() else { break };
            next = last.index() + 1;
            for entry in entries {
                let (id, applied) = (entry.log_id(), machine.applied_id());
                if Some(id) > applied && id.index() == applied.map_or(0, |applied| applied.index() + 1) {
                    machine.apply_offline(id, entry.payload);
                } else if Some(id) != applied {
                    // The checkpoint was ahead of the log, which still has entries that a later leader replaced.
                    break 'log;
                }
            }
        }
        let excluded = fence::recorded_exclusion(&disk).await?;
        let seen_epoch = fence::seen_epoch(&disk).await?;
        Ok(Self {
            disk,
            machine,
            log,
            excluded,
            seen_epoch,
        })
    }

    /// The highest number of another epoch that the node has seen.
    pub const fn seen_epoch(&self) -> Option<u16> {
        self.seen_epoch
    }

    /// Why the node's data is known to be outdated, if it is.
    pub const fn excluded(&self) -> Option<&Exclusion> {
        self.excluded.as_ref()
    }

    /// Reads the ledger as of the last entry.
    pub fn ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> T {
        self.machine.ledger(read)
    }

    /// The index of the last entry.
    pub fn last_entry(&self) -> u64 {
        self.machine.applied()
    }

    /// The number of audit records that the node lacks.
    pub fn audit_missing(&self) -> u64 {
        self.machine.history().audit_missing()
    }

    /// The known or configured addresses at which a node with data is answering. Only simulations set `tls` to false.
    pub async fn running_members(
        &self,
        identity: &Identity,
        platform: Platform,
        tls: bool,
        discovery: Discovery,
    ) -> Result<Vec<String>, EpochError> {
        let tls = tls.then(|| PeerTls::new(identity)).transpose()?;
        let fence = Fence::open(identity.node, platform.clone(), self.log.clone(), self.machine.clone()).await?;
        let peers = Peers::new(
            identity.cluster,
            identity.node,
            platform,
            tls,
            self.machine.clone(),
            fence,
            discovery,
        );
        Ok(inquiry::members_with_data(&peers).await)
    }

    /// Begins an epoch with one voter. The epoch is stored in one checkpoint, so a crash leaves either the old epoch or
    /// the new one. The next start finds the checkpoint ahead of the log, and discards the log.
    pub async fn begin_epoch(mut self, new: NewEpoch) -> Result<Epoch, EpochError> {
        let term = self.last_term().await? + 1;
        let index = self.machine.applied().max(self.log.last_index()) + 1;
        let id = |index| LogId::new(CommittedLeaderIdOf::<TypeConfig>::new(term), index);
        let entry = self.ledger(|ledger| first_entry(ledger, new));
        for applied in self
            .machine
            .apply_offline(id(index), EntryPayload::Normal(Batch(Arc::new(entry))))
            .0
        {
            if let Outcome::Rejected(rejection) = applied.outcome {
                return Err(EpochError::Refused(rejection.to_string()));
            }
        }
        let (epoch, addr) = self.ledger(|ledger| {
            let epoch = ledger.epoch().expect("the command was accepted");
            let node = ledger.node(epoch.node).expect("an epoch's first node is a member");
            (epoch.clone(), node.peer_address.to_string())
        });
        let me = epoch.node.get();
        let members = openraft::Membership::new(vec![BTreeSet::from([me])], BTreeMap::from([(me, BasicNode { addr })]));
        let members = members.expect("the only voter is among the nodes");
        self.machine
            .apply_offline(id(index + 1), EntryPayload::Membership(members));
        self.log.save_vote(&Vote::new(term, me)).await?;
        self.machine.catch_up_history().await?;
        // Remove the exclusion only after the new epoch is stored, so that a crash can never leave the old epoch
        // without its exclusion.
        fence::readmit(&self.disk).await?;
        Ok(epoch)
    }

    async fn last_term(&mut self) -> io::Result<u64> {
        let voted = self.log.read_vote().await?.map(|vote| vote.leader_id().term);
        let applied = self.machine.applied_id().map(|id| id.committed_leader_id().term);
        Ok(voted.max(applied).unwrap_or(0))
    }
}

fn first_entry(ledger: &Ledger, new: NewEpoch) -> Entry {
    // Raise the version only as far as this release needs, so that a rollback stays possible.
    let version = ClusterVersion::OLDEST_SERVED;
    let raise = (ledger.cluster_version() < version).then_some(Command::RaiseClusterVersion { version });
    let last = ledger.seq().epoch().max(new.after.unwrap_or(0));
    let skipped = (ledger.seq().epoch()..last).map(|before| Command::BeginEpoch { epoch: before + 1 });
    let begin = Command::BeginEpochFrom(BeginEpoch {
        number: last.saturating_add(1),
        id: new.id,
        cause: new.cause,
        continues_from: ledger.at(),
        node: new.node,
        cluster: new.cluster,
    });
    Entry {
        at: new.now,
        // Session time does not advance, so no session expires because of the outage.
        session_time: ledger.session_time(),
        proposals: raise
            .into_iter()
            .chain(skipped)
            .chain([begin])
            .map(Proposal::by_system)
            .collect(),
    }
}

#[cfg(test)]
mod tests {
    use ledger::cluster::NewNode;
    use ledger::id::{NodeId, SecretHash};
    use storage::faulty::{FaultyDisk, PowerLoss};
    use storage::{StoreId, marker_files};

    use super::*;

    /// The disk of an excluded node in the first epoch.
    async fn excluded_disk() -> FaultyDisk {
        let faulty = FaultyDisk::new(Arc::new(|| 0));
        let disk: Arc<dyn Disk> = Arc::new(faulty.clone());
        storage::identify(&*disk, StoreId::from_bytes([1; 16])).unwrap();
        let found = Command::FoundCluster {
            cluster: ClusterId::from_bytes([1; 16]),
            node: NewNode {
                name: "one".into(),
                peer_address: "one:4601".into(),
                api_url: "https://one".into(),
                spki: SecretHash::from_bytes([1; 32]),
            },
        };
        let entry = Entry::at(At::from_ms(1), vec![Proposal::by_system(found)]);
        let node = StoppedNode::open(Arc::clone(&disk)).await.unwrap();
        let id = LogId::new(CommittedLeaderIdOf::<TypeConfig>::new(1), 1);
        node.machine
            .apply_offline(id, EntryPayload::Normal(Batch(Arc::new(entry))));
        node.machine.close().await;
        marker_files::write(&disk, "EXCLUDED", "left behind".to_owned())
            .await
            .unwrap();
        faulty.power_loss(PowerLoss::Everything)
    }

    #[tokio::test(start_paused = true)]
    async fn a_power_failure_during_a_recovery_never_leaves_the_old_epoch_without_its_exclusion() {
        for syncs in 0.. {
            let disk = excluded_disk().await;
            let node = StoppedNode::open(Arc::new(disk.clone())).await.unwrap();
            disk.cut_power_in_sync(syncs);
            let begun = node.begin_epoch(NewEpoch {
                id: EpochId::from_bytes([2; EpochId::BYTES]),
                after: None,
                cause: EpochCause::MajorityLost,
                node: FirstNode::Survivor(NodeId::new(1)),
                cluster: None,
                now: At::from_ms(2),
            });
            // Without power, the disk may never answer.
            let begun = tokio::time::timeout(std::time::Duration::from_secs(60), begun).await;
            let node = StoppedNode::open(Arc::new(disk.power_loss(PowerLoss::Everything)))
                .await
                .unwrap();
            let (epoch, is_excluded) = (node.ledger(|ledger| ledger.seq().epoch()), node.excluded().is_some());
            assert!(epoch == 1 || is_excluded, "after {syncs} syncs");
            if matches!(begun, Ok(Ok(_))) {
                assert!(epoch == 1 && !is_excluded && syncs > 0);
                return;
            }
            assert!(syncs < 100, "{begun:?}");
        }
    }
}
