//! When the leader sends its next append to a follower.
//!
//! A follower answers an acquire only after it has applied it, and it learns of a commit from an append. openraft builds
//! the next append as soon as the last one is acknowledged, a moment before that acknowledgement commits its entries.
//! Under load, the follower would then learn of each commit one append, and so one sync, later.
//!
//! Waiting for the commit costs processor time and delays the next entry, so only followers that forward acquires get it.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::stream::{self, Stream, StreamExt};
use licensing::command::Proposal;
use licensing::id::NodeId;
use openraft::entry::RaftEntry;
use openraft::raft::AppendEntriesRequest;
use tokio::time::{Instant, timeout};

use crate::machine::Machine;
use crate::types::TypeConfig;

/// A commit that takes longer waits for another node, and this follower should not wait with it.
const COMMIT_WITHIN: Duration = Duration::from_millis(2);

/// Long enough for an acquire to be committed.
const FORWARDER_FOR: Duration = Duration::from_millis(100);

pub(crate) type Append = AppendEntriesRequest<TypeConfig>;

/// When each follower last forwarded an acquire.
#[derive(Debug, Default)]
pub(crate) struct Forwarders(Mutex<BTreeMap<NodeId, Instant>>);

impl Forwarders {
    pub(crate) fn note(&self, follower: NodeId, proposals: &[Proposal]) {
        if proposals.iter().any(|proposal| proposal.command.is_acquire()) {
            self.times().insert(follower, Instant::now());
        }
    }

    pub(crate) fn includes(&self, follower: NodeId) -> bool {
        self.times()
            .get(&follower)
            .is_some_and(|at| at.elapsed() < FORWARDER_FOR)
    }

    fn times(&self) -> MutexGuard<'_, BTreeMap<NodeId, Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// While `is_awaited`, takes each of `appends` after the entries of the one before are applied, so that it reports their
/// commit.
pub(crate) fn after_commits(
    appends: impl Stream<Item = Append> + Unpin,
    machine: Machine,
    is_awaited: impl Fn() -> bool,
) -> impl Stream<Item = Append> {
    stream::unfold(
        (appends, machine, is_awaited, None),
        |(mut appends, machine, is_awaited, sent)| async move {
            if let Some(index) = sent
                && is_awaited()
            {
                let _late = timeout(COMMIT_WITHIN, machine.wait_applied(index)).await;
            }
            let append = appends.next().await?;
            let sent = append.entries.last().map(RaftEntry::index);
            Some((append, (appends, machine, is_awaited, sent)))
        },
    )
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::pin::pin;
    use std::sync::Arc;

    use futures::FutureExt;
    use licensing::command::Command;
    use licensing::id::{FingerprintHash, HolderKey, LicenseId, SessionHash};
    use licensing::seat::Acquire;
    use storage::MemoryDisk;

    use super::*;
    use crate::types::{LogEntry, LogId, Payload, Vote};

    fn id(index: u64) -> LogId {
        LogId::new(openraft::alias::CommittedLeaderIdOf::<TypeConfig>::new(1), index)
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_follower_that_has_just_forwarded_an_acquire_is_a_forwarder() {
        let (forwarders, follower) = (Forwarders::default(), NodeId::new(2));
        let heartbeat = Proposal::by_system(Command::Heartbeat { sessions: Vec::new() });
        let acquire = Proposal::by_system(Command::Acquire(Acquire {
            license: LicenseId::from_bytes([1; 16]),
            session: SessionHash::from_bytes([2; 32]),
            by_fingerprint: HolderKey::from_bytes([3; 16]),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([4; 32]),
            replaces: None,
            client: None,
        }));
        forwarders.note(follower, std::slice::from_ref(&heartbeat));
        assert!(!forwarders.includes(follower));
        forwarders.note(follower, &[heartbeat, acquire]);
        assert!(forwarders.includes(follower) && !forwarders.includes(NodeId::new(3)));
        tokio::time::advance(FORWARDER_FOR).await;
        assert!(!forwarders.includes(follower));
    }

    #[tokio::test(start_paused = true)]
    async fn an_append_reports_the_commit_of_the_one_before_unless_that_is_slow_or_not_awaited() {
        let machine = Machine::open(Arc::new(MemoryDisk::new().unwrap())).await.unwrap();
        let appends = stream::iter(1..).map(|index| Append {
            vote: Vote::new_committed(1, 1),
            prev_log_id: Some(id(index - 1)),
            entries: vec![LogEntry::new_blank(id(index))],
            leader_commit: machine.applied_id(),
        });
        let is_awaited = Cell::new(true);
        let mut commits =
            pin!(after_commits(appends, machine.clone(), || is_awaited.get()).map(|append| append.leader_commit));
        assert_eq!(commits.next().now_or_never(), Some(Some(None)));

        assert_eq!(commits.next().now_or_never(), None);
        machine.apply_offline(id(1), Payload::Blank);
        assert_eq!(commits.next().now_or_never(), Some(Some(Some(id(1)))));

        let without_commit = timeout(COMMIT_WITHIN * 2, commits.next()).await;
        assert_eq!(without_commit, Ok(Some(Some(id(1)))));

        is_awaited.set(false);
        assert_eq!(commits.next().now_or_never(), Some(Some(Some(id(1)))));
    }
}
