//! When the leader sends its next append to a follower.
//!
//! A follower answers an acquire only after it has applied it, and it learns of a commit from an append. openraft builds
//! the next append as soon as the last one is acknowledged, a moment before that acknowledgement commits its entries.
//! Under load, the follower would then learn of each commit one append, and so one sync, later.

use std::time::Duration;

use futures::stream::{self, Stream, StreamExt};
use openraft::entry::RaftEntry;
use openraft::raft::AppendEntriesRequest;
use tokio::time::timeout;

use crate::machine::Machine;
use crate::types::TypeConfig;

/// A commit that takes longer waits for another node, and this follower should not wait with it.
const COMMIT_WITHIN: Duration = Duration::from_millis(2);

pub(crate) type Append = AppendEntriesRequest<TypeConfig>;

/// Takes each of `appends` after the entries of the one before are applied, so that it reports their commit.
pub(crate) fn after_commits(
    appends: impl Stream<Item = Append> + Unpin,
    machine: Machine,
) -> impl Stream<Item = Append> {
    stream::unfold((appends, machine, None), |(mut appends, machine, sent)| async move {
        if let Some(index) = sent {
            let _late = timeout(COMMIT_WITHIN, machine.wait_applied(index)).await;
        }
        let append = appends.next().await?;
        let sent = append.entries.last().map(RaftEntry::index);
        Some((append, (appends, machine, sent)))
    })
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::sync::Arc;

    use futures::FutureExt;
    use storage::MemoryDisk;

    use super::*;
    use crate::types::{LogEntry, LogId, Payload, Vote};

    fn id(index: u64) -> LogId {
        LogId::new(openraft::alias::CommittedLeaderIdOf::<TypeConfig>::new(1), index)
    }

    #[tokio::test(start_paused = true)]
    async fn an_append_reports_the_commit_of_the_one_before_unless_that_is_slow() {
        let machine = Machine::open(Arc::new(MemoryDisk::new().unwrap())).await.unwrap();
        let appends = stream::iter(1..).map(|index| Append {
            vote: Vote::new_committed(1, 1),
            prev_log_id: Some(id(index - 1)),
            entries: vec![LogEntry::new_blank(id(index))],
            leader_commit: machine.applied_id(),
        });
        let mut commits = pin!(after_commits(appends, machine.clone()).map(|append| append.leader_commit));
        assert_eq!(commits.next().now_or_never(), Some(Some(None)));

        assert_eq!(commits.next().now_or_never(), None);
        machine.apply_offline(id(1), Payload::Blank);
        assert_eq!(commits.next().now_or_never(), Some(Some(Some(id(1)))));

        let without_commit = timeout(COMMIT_WITHIN * 2, commits.next()).await;
        assert_eq!(without_commit, Ok(Some(Some(id(1)))));
    }
}
