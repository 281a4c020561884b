//! Opens a node's disk, and refuses data that is not its own.

use std::sync::Arc;

use futures::future::join;
use openraft::storage::RaftLogStorage;
use storage::Contents;
use storage::disk::Disk;

use crate::log::Log;
use crate::machine::Machine;

/// Why a disk cannot become that of a new node.
#[derive(Debug, thiserror::Error)]
pub enum PrepareError {
    /// The disk failed, or its data is damaged.
    #[error(transparent)]
    Storage(#[from] storage::Error),
    /// Raft would take its entries for those of the cluster.
    #[error(
        "the data directory contains the ledger of an earlier node, and a new node must start without one. Move the whole \
         directory away, or choose another one"
    )]
    NotEmpty,
}

/// Creates the empty files of a new node on its disk. If they are missing later, the node knows that it lost data. The
/// empty files of an earlier attempt are accepted.
pub async fn prepare(disk: Arc<dyn Disk>) -> Result<(), PrepareError> {
    // Opening would create the missing file, and hide that it was lost.
    if let Contents::Part { .. } = storage::contents(&*disk)? {
        return Err(PrepareError::NotEmpty);
    }
    let machine = Box::pin(Machine::open(Arc::clone(&disk))).await?;
    let log = Log::open(disk).await?;
    if machine.applied_id().is_some() || !log.is_empty() {
        return Err(PrepareError::NotEmpty);
    }
    Ok(())
}

/// Opens the log while the state file is checked and loaded, even if that fails.
pub(super) async fn open(disk: &Arc<dyn Disk>) -> Result<(Machine, Log), storage::Error> {
    // Otherwise two threads would remove the record of an earlier boot.
    storage::lost_sync::check(&**disk)?;
    let (machine, log) = join(Machine::open(Arc::clone(disk)), Log::open(Arc::clone(disk))).await;
    Ok((machine?, log?))
}

/// Lets a log that ends before the ledger continue after it, as needed after a crash during the installation of a
/// snapshot. openraft does this only if the log's last entry is not of a later term than the ledger's.
pub(super) async fn close_gap(machine: &Machine, log: &mut Log) -> std::io::Result<()> {
    match machine.applied_id() {
        Some(applied) if applied.index() > log.last_index() => log.purge(applied).await,
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;
    use openraft::alias::CommittedLeaderIdOf;
    use openraft::entry::RaftEntry;
    use openraft::storage::RaftLogStorageExt;
    use storage::MemoryDisk;

    use super::*;
    use crate::types::{LogEntry, LogId, TypeConfig, Vote};

    fn id(term: u64, index: u64) -> LogId {
        LogId::new(CommittedLeaderIdOf::<TypeConfig>::new(term), index)
    }

    fn disk() -> Arc<dyn Disk> {
        Arc::new(MemoryDisk::new().unwrap())
    }

    #[tokio::test]
    async fn a_log_of_a_later_term_that_ends_before_the_ledger_continues_after_it() {
        let (machine, mut log) = open(&disk()).await.unwrap();
        log.blocking_append([LogEntry::new_blank(id(5, 11))]).await.unwrap();
        machine.apply_offline(id(3, 20), EntryPayload::Blank);
        close_gap(&machine, &mut log).await.unwrap();
        log.blocking_append([LogEntry::new_blank(id(6, 21))]).await.unwrap();
        close_gap(&machine, &mut log).await.unwrap();
        let state = log.get_log_state().await.unwrap();
        assert_eq!(
            (state.last_purged_log_id, state.last_log_id),
            (Some(id(3, 20)), Some(id(6, 21)))
        );
    }

    #[tokio::test]
    async fn only_empty_files_can_be_prepared_again() {
        let (voted, applied, incomplete) = (disk(), disk(), disk());
        for disk in [&voted, &applied, &voted, &applied] {
            prepare(Arc::clone(disk)).await.unwrap();
        }
        let mut log = Log::open(Arc::clone(&voted)).await.unwrap();
        log.save_vote(&Vote::new(1, 1)).await.unwrap();
        let machine = Machine::open(Arc::clone(&applied)).await.unwrap();
        machine.apply_offline(id(1, 1), EntryPayload::Blank);
        machine.close().await;
        drop((log, machine, Log::open(Arc::clone(&incomplete)).await.unwrap()));
        for disk in [voted, applied, incomplete] {
            assert!(matches!(prepare(disk).await, Err(PrepareError::NotEmpty)));
        }
    }
}
