//! Fencing: keeps out processes that would break Raft's assumptions. These are nodes of another epoch, copies of a
//! node, nodes whose disk was reverted to an earlier state, and nodes whose ledger is wrong. See
//! docs/decisions/0010-epochs-and-copies-of-nodes.md.
//!
//! This folder holds a node's knowledge and decisions. `inquiry` and `compare_ledgers` collect the information from the
//! other nodes.

pub(crate) mod comparisons;
mod exclusion;
mod histories;
pub(crate) mod standing;
mod twins;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ledger::id::{EpochId, NodeId};
use storage::disk::Disk;
use storage::marker_files;
use tokio::sync::watch;

use crate::log::Log;
use crate::machine::Machine;
use crate::platform::Platform;
use comparisons::Comparisons;
pub use exclusion::{Exclusion, Notice};
use histories::Histories;
use standing::{Greeting, NodeEpoch, Run, Standing};
use twins::Runs;

/// The marker file with the reason why this node must not start again.
const EXCLUDED: &str = "EXCLUDED";

/// The marker file with the ids of the newer epochs that this node does not stop for, one per line.
const REFUSED: &str = "REFUSED-EPOCHS";

/// The marker file with the highest number of another epoch that this node has seen.
const SEEN: &str = "SEEN-EPOCH";

/// The marker file with the index of the log's last entry before a snapshot replaced the log.
const LOG_END: &str = "LOG-END";

/// How long a peer's answer counts as recent.
const FRESH_MS: u64 = 10_000;

/// What this process knows about itself and its peers.
pub(crate) struct Fence {
    me: NodeId,
    run: u64,
    started_ms: u64,
    /// The value in the [`LOG_END`] file when the node started.
    earlier_log_end: u64,
    platform: Platform,
    log: Log,
    machine: Machine,
    known: Mutex<Known>,
    excluded: watch::Sender<Option<Exclusion>>,
}

#[derive(Default)]
struct Known {
    acknowledged: BTreeMap<NodeId, u64>,
    refused: BTreeSet<EpochId>,
    /// The value in the [`SEEN`] file.
    seen_epoch: Option<u16>,
    runs: Runs,
    comparisons: Comparisons,
    /// The last answer of each member, and when it arrived.
    standings: BTreeMap<NodeId, (Standing, u64)>,
    /// The nodes of other epochs, each with its epoch and the time when it was last heard.
    strangers: BTreeMap<NodeId, (u16, u64)>,
}

/// The reason why the node on this disk was excluded in an earlier run, if it was.
pub(crate) async fn recorded_exclusion(disk: &Arc<dyn Disk>) -> Result<Option<Exclusion>, storage::Error> {
    let marker = marker_files::read(disk, EXCLUDED).await?;
    Ok(marker.map(|why| Exclusion::Recorded(why.trim().to_owned())))
}

/// The highest number of another epoch that the node on this disk has seen.
pub(crate) async fn seen_epoch(disk: &Arc<dyn Disk>) -> Result<Option<u16>, storage::Error> {
    Ok(marker_files::values(disk, SEEN).await?.pop())
}

/// Removes the recorded exclusion, so that the node on this disk can start as the first node of a new epoch.
pub(crate) async fn readmit(disk: &Arc<dyn Disk>) -> Result<(), storage::Error> {
    marker_files::remove(disk, EXCLUDED).await
}

impl Fence {
    /// Creates the fence for a new run of the node, and loads the marker files of earlier runs.
    pub(crate) async fn open(
        me: NodeId,
        platform: Platform,
        log: Log,
        machine: Machine,
    ) -> Result<Self, storage::Error> {
        let excluded = recorded_exclusion(&platform.disk).await?;
        let log_end = marker_files::values(&platform.disk, LOG_END).await?.pop();
        let refused = marker_files::values::<EpochId>(&platform.disk, REFUSED).await?;
        let seen_epoch = seen_epoch(&platform.disk).await?;
        Ok(Self {
            me,
            run: platform.entropy.next_u64(),
            started_ms: platform.clock.boot_ms(),
            earlier_log_end: log_end.unwrap_or(0),
            platform,
            log,
            machine,
            known: Mutex::new(Known {
                refused: refused.into_iter().collect(),
                seen_epoch,
                ..Known::default()
            }),
            excluded: watch::Sender::new(excluded),
        })
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn now_ms(&self) -> u64 {
        self.platform.clock.boot_ms()
    }

    fn epoch(&self) -> NodeEpoch {
        self.machine.ledger(|ledger| NodeEpoch::of(ledger, self.me))
    }

    fn log_end(&self) -> u64 {
        self.log
            .highest_index()
            .max(self.machine.applied())
            .max(self.earlier_log_end)
    }

    /// Records the end of the log before a snapshot up to `index` is installed.
    /// If the log has a different entry at that index, openraft first removes all entries that it does not know to be
    /// committed. After a crash at that moment, the shorter log must not be mistaken for a reverted disk.
    pub(crate) async fn before_snapshot(&self, index: u64) -> Result<(), storage::Error> {
        if self.log.last_index() < index {
            return Ok(());
        }
        marker_files::write(&self.platform.disk, LOG_END, self.log_end().to_string()).await
    }

    /// What this node says when it connects to `to`.
    pub(crate) fn greeting(&self, to: NodeId, inquires: bool) -> Greeting {
        Greeting {
            epoch: self.epoch(),
            run: Run {
                id: self.run,
                uptime_ms: self.now_ms().saturating_sub(self.started_ms),
            },
            acknowledged: self.acknowledged_by(to),
            inquires,
        }
    }

    /// Checks a peer that has connected, before any of its requests is handled.
    pub(crate) fn check(&self, peer: NodeId, greeting: Greeting) -> Result<(), String> {
        if self.is_stranger(peer, greeting.epoch) {
            return Err(format!("node {peer} is in another epoch"));
        }
        if self.known().runs.is_later_twin(peer, greeting.run.id, self.now_ms()) {
            return Err(format!("node {peer} runs twice"));
        }
        self.record_acknowledged([(self.me, greeting.acknowledged)]);
        self.exclusion().map_or(Ok(()), |why| Err(why.to_string()))
    }

    /// Whether a node is in another epoch. If so, the node is also recorded for the operator's notices.
    fn is_stranger(&self, node: NodeId, epoch: NodeEpoch) -> bool {
        let differs = epoch.differs(self.epoch());
        if differs {
            self.known().strangers.insert(node, (epoch.number, self.now_ms()));
        }
        differs
    }

    /// Answers an inquiry. `replied_ms` is when this node sent its previous reply on the connection, or 0 for the first
    /// inquiry.
    pub(crate) fn standing(&self, asker: NodeId, greeting: Greeting, replied_ms: u64) -> Standing {
        let (epoch, log_end, now_ms) = (self.epoch(), self.log_end(), self.now_ms());
        if !self.is_stranger(asker, greeting.epoch) {
            self.known().runs.hear(asker, greeting.run, replied_ms, now_ms);
        }
        let asker_is_removed = self
            .machine
            .ledger(|ledger| ledger.node(asker).is_some_and(|node| node.removed_at.is_some()));
        let known = self.known();
        Standing {
            asker_is_removed,
            node: self.me,
            epoch,
            log_end,
            audit_gaps: self.machine.history().audit_gaps(),
            acknowledged: known.acknowledged.clone(),
            refused: known.refused.clone(),
            asker_is_twin: asker == self.me || known.runs.is_later_twin(asker, greeting.run.id, now_ms),
        }
    }

    /// Processes the answers to an inquiry. If a node is in a newer epoch that this node has not refused, returns that
    /// node's answer and the epoch's id.
    pub(crate) async fn learn<'a>(
        &self,
        answers: &'a [Standing],
    ) -> Result<Option<(&'a Standing, EpochId)>, storage::Error> {
        let (strangers, members): (Vec<_>, Vec<_>) = answers
            .iter()
            .partition(|answer| self.is_stranger(answer.node, answer.epoch));
        if members.iter().any(|answer| answer.asker_is_twin) {
            self.exclude(Exclusion::Twin(self.me));
        }
        for answer in members {
            self.record_acknowledged(answer.acknowledged.clone());
            self.known()
                .standings
                .insert(answer.node, (answer.clone(), self.now_ms()));
            self.refuse(&answer.refused).await?;
        }
        let ours = self.epoch();
        self.record_epochs_after(ours.number).await?;
        let mut newer = strangers
            .into_iter()
            .filter_map(|answer| Some((answer, answer.epoch.newer_than(ours)?)));
        Ok(newer.find(|(_, id)| !self.known().refused.contains(id)))
    }

    /// Records the highest epoch that was seen, so that a recovery from this node does not use its number again.
    async fn record_epochs_after(&self, ours: u16) -> Result<(), storage::Error> {
        let highest = self.known().strangers.values().map(|(number, _)| *number).max();
        let recorded = self.known().seen_epoch.unwrap_or(0);
        if let Some(number) = highest.filter(|number| *number > ours.max(recorded)) {
            marker_files::write(&self.platform.disk, SEEN, format!("{number}\n")).await?;
            self.known().seen_epoch = Some(number);
        }
        Ok(())
    }

    /// Updates the results of comparing ledgers with the other members.
    pub(crate) fn compared(&self, change: impl FnOnce(&mut Comparisons)) {
        change(&mut self.known().comparisons);
    }

    /// The nodes whose ledger may be wrong. This node can be one of them.
    pub(crate) fn suspects(&self) -> BTreeSet<NodeId> {
        self.known().comparisons.suspects(self.me)
    }

    /// Refuses these newer epochs: this node will never stop because of them. The list is stored on disk.
    pub(crate) async fn refuse(&self, epochs: &BTreeSet<EpochId>) -> Result<(), storage::Error> {
        if epochs.is_subset(&self.known().refused) {
            return Ok(());
        }
        self.known().refused.extend(epochs);
        let lines: Vec<String> = self.known().refused.iter().map(ToString::to_string).collect();
        marker_files::write(&self.platform.disk, REFUSED, lines.join("\n") + "\n").await
    }

    /// Records committed entries that nodes have acknowledged. No leader ever replaces such an entry, so a node that
    /// lacks one has lost data. Excludes this node if it lacks one.
    pub(crate) fn record_acknowledged(&self, entries: impl IntoIterator<Item = (NodeId, u64)>) {
        for (node, index) in entries {
            let mut known = self.known();
            let highest = known.acknowledged.entry(node).or_default();
            *highest = index.max(*highest);
        }
        // Read the acknowledged index before the log's end. The log grows before an entry is acknowledged, so the
        // opposite order could make an intact log look too short.
        let (node, acknowledged) = (self.me, self.acknowledged_by(self.me));
        let log_end = self.log_end();
        if log_end < acknowledged {
            self.exclude(Exclusion::SetBack {
                node,
                acknowledged,
                log_end,
            });
        }
    }

    /// The last committed entry that a node is known to have acknowledged.
    pub(crate) fn acknowledged_by(&self, node: NodeId) -> u64 {
        self.known().acknowledged.get(&node).copied().unwrap_or(0)
    }

    /// Excludes this process. If it is excluded more than once, the first reason is kept.
    pub(crate) fn exclude(&self, why: Exclusion) {
        self.excluded.send_modify(|first| *first = first.take().or(Some(why)));
    }

    /// Why this process is excluded, if it is.
    pub(crate) fn exclusion(&self) -> Option<Exclusion> {
        self.excluded.borrow().clone()
    }

    /// Waits until this process is excluded. The reason is stored for later starts, because the peers may have
    /// forgotten it by then.
    pub(crate) async fn excluded(&self) -> Exclusion {
        let mut changes = self.excluded.subscribe();
        let why = loop {
            if let Some(why) = self.exclusion() {
                break why;
            }
            // The sender is in `self`, so the wait cannot fail.
            let _ = changes.changed().await;
        };
        // Two kinds of exclusion are not stored: a second copy of a node may have the data that the operator wants to
        // keep, and a ledger of another cluster may get its own keys back.
        if matches!(
            why,
            Exclusion::NewerEpoch { .. } | Exclusion::SetBack { .. } | Exclusion::WrongLedger { .. }
        ) && let Err(error) = marker_files::write(&self.platform.disk, EXCLUDED, format!("{why}\n")).await
        {
            tracing::warn!(%error, "cannot record that this node is excluded");
        }
        why
    }

    /// The gaps in the audit log of this node, and of the peers that have answered recently.
    pub(crate) fn histories(&self) -> Histories {
        let own = (self.log_end() > 0).then(|| (self.me, self.machine.history().audit_gaps()));
        let known = self.known();
        let fresh = known
            .standings
            .values()
            .filter(|(said, ms)| said.log_end > 0 && self.is_fresh(*ms));
        Histories(
            fresh
                .map(|(said, _)| (said.node, said.audit_gaps.clone()))
                .chain(own)
                .collect(),
        )
    }

    fn is_fresh(&self, heard_ms: u64) -> bool {
        self.now_ms().saturating_sub(heard_ms) <= FRESH_MS
    }

    /// What needs an operator's attention.
    pub(crate) fn notices(&self, members: &[NodeId]) -> Vec<Notice> {
        let histories = self.histories();
        let incomplete = members.iter().filter(|node| histories.have_more(members, &[**node]));
        let known = self.known();
        let strangers = known.strangers.iter().filter(|(_, (_, ms))| self.is_fresh(*ms));
        let is_removed = known.standings.values().any(|(said, _)| said.asker_is_removed);
        strangers
            .map(|(&node, &(epoch, _))| Notice::OtherEpoch { node, epoch })
            .chain(known.runs.doubled().into_iter().map(Notice::RunsTwice))
            .chain(known.comparisons.notices(self.me))
            .chain(is_removed.then_some(Notice::Removed(self.me)))
            .chain(incomplete.map(|node| Notice::HistoryIncomplete(*node)))
            .collect()
    }
}
