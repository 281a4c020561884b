//! The write-ahead log (WAL) of the raft log: when it exists, how many writes and syncs it needs, and what happens if
//! it is damaged.

use std::io::ErrorKind;
use std::ops::Range;
use std::sync::Arc;

use storage::disk::Disk;
use storage::faulty::{Call, FaultyDisk, PowerLoss};
use storage::log::RaftLog;
use storage::{Contents, Error, MemoryDisk, StoreId, contents, erase};

use crate::chance::simulate;
use crate::formats::{WAL, has_wal, set_format};
use crate::log::{entries, fresh};

const BLOCK_BYTES: usize = 4096;

/// Appends each entry with a separate write.
async fn append_each(log: &RaftLog, range: Range<u64>) {
    for entry in entries(range) {
        log.append(vec![entry], Box::new(Result::unwrap));
        log.flush().await.unwrap();
    }
}

async fn all_entries(disk: FaultyDisk) -> Result<Vec<(u64, Vec<u8>)>, Error> {
    let (log, _) = RaftLog::open(Arc::new(disk)).await?;
    log.read(0..u64::MAX, usize::MAX).await
}

#[test]
fn a_directory_that_the_first_release_can_open_has_no_wal() {
    simulate(async {
        let (disk, log) = fresh(1, 1).await;
        append_each(&log, 0..20).await;
        assert!(!has_wal(&disk));
        set_format(&disk, 2);
        append_each(&log, 20..21).await;
        assert!(has_wal(&disk));
        let found = all_entries(disk.power_loss(PowerLoss::Nothing)).await;
        assert_eq!(found.unwrap(), entries(0..21));
    });
}

#[test]
fn a_format_that_cannot_be_read_does_not_stop_the_log() {
    simulate(async {
        let (disk, log) = fresh(2, 1).await;
        disk.fail(Call::Read, 0, ErrorKind::Other);
        append_each(&log, 0..1).await;
        assert!(disk.list().is_ok(), "the log has met the failure");
    });
}

#[test]
fn an_entry_costs_one_write_and_one_sync() {
    simulate(async {
        let (disk, log) = fresh(3, 2).await;
        let before = disk.counts().changes;
        append_each(&log, 0..100).await;
        assert_eq!(disk.counts().changes - before, 200);
    });
}

#[test]
fn entries_are_read_across_both_files_while_the_wal_is_reused() {
    simulate(async {
        let (disk, log) = fresh(4, 2).await;
        let before = disk.counts().syncs;
        append_each(&log, 0..300).await;
        assert_eq!(disk.counts().syncs - before, 300);
        for range in [0..300, 250..270, 290..295] {
            assert_eq!(log.read(range.clone(), usize::MAX).await.unwrap(), entries(range));
        }
        assert_eq!(log.read(290..300, 20).await.unwrap(), entries(290..293));
        let found = all_entries(disk.power_loss(PowerLoss::Nothing)).await;
        assert_eq!(found.unwrap(), entries(0..300));
    });
}

#[test]
fn entries_of_every_size_near_that_of_the_wal_are_kept() {
    simulate(async {
        for len in (516_875..516_890).chain([600_000]) {
            let (disk, log) = fresh(5, 2).await;
            let large = vec![(0, vec![7; len])];
            log.append(large.clone(), Box::new(Result::unwrap));
            log.flush().await.unwrap();
            assert_eq!(all_entries(disk.power_loss(PowerLoss::Nothing)).await.unwrap(), large);
        }
    });
}

#[test]
fn truncated_entries_do_not_return_from_the_wal() {
    simulate(async {
        let (disk, log) = fresh(6, 2).await;
        append_each(&log, 0..10).await;
        log.truncate_after(Some(4), Box::new(Result::unwrap));
        log.flush().await.unwrap();
        let found = all_entries(disk.power_loss(PowerLoss::Nothing)).await;
        assert_eq!(found.unwrap(), entries(0..5));
    });
}

#[test]
fn purged_entries_leave_the_wal_also_after_a_restart() {
    simulate(async {
        let has = |disk: &FaultyDisk, text: &str| String::from_utf8_lossy(&disk.contents(WAL).unwrap()).contains(text);
        let purge = async |log: &RaftLog, index| {
            log.purge(index, Vec::new(), Box::new(Result::unwrap));
            log.flush().await.unwrap();
        };
        let (disk, log) = fresh(9, 2).await;
        append_each(&log, 0..10).await;
        purge(&log, 4).await;
        assert_eq!((has(&disk, "entry 4"), has(&disk, "entry 5")), (false, true));
        let disk = disk.process_end();
        let (log, _) = RaftLog::open(Arc::new(disk.clone())).await.unwrap();
        purge(&log, 7).await;
        assert!(!has(&disk, "entry 7"));
        assert_eq!(log.read(8..10, usize::MAX).await.unwrap(), entries(8..10));
    });
}

#[test]
fn a_flipped_bit_in_the_wal_is_found_unless_it_is_in_the_newest_write() {
    simulate(async {
        let (disk, log) = fresh(7, 2).await;
        append_each(&log, 0..5).await;
        let killed = disk.process_end();
        for block in 0..6 {
            for byte in [0, 1, 2, 6, 10, 18, 22, 26, BLOCK_BYTES - 1] {
                let rotten = killed.copy();
                assert!(rotten.flip_bit(WAL, (block * BLOCK_BYTES + byte) * 8));
                match (block, all_entries(rotten).await) {
                    (0..4, Err(Error::Corrupt { file, .. })) => assert_eq!(file, WAL),
                    (4, Ok(found)) => assert_eq!(found, entries(0..4)),
                    (5, Ok(found)) => assert_eq!(found, entries(0..5)),
                    (_, other) => panic!("block {block}, byte {byte}: {other:?}"),
                }
            }
        }
    });
}

#[test]
fn damage_to_the_wal_of_a_closed_log_is_harmless() {
    simulate(async {
        let (disk, log) = fresh(8, 2).await;
        append_each(&log, 0..5).await;
        log.close().await.unwrap();
        assert!(disk.flip_bit(WAL, 4 * BLOCK_BYTES * 8));
        let found = all_entries(disk.power_loss(PowerLoss::Nothing)).await;
        assert_eq!(found.unwrap(), entries(0..5));
    });
}

#[test]
fn a_missing_shortened_or_zeroed_wal_is_reported() {
    simulate(async {
        let (disk, log) = fresh(9, 2).await;
        append_each(&log, 0..5).await;
        let (missing, short, zeroed) = (disk.process_end(), disk.copy(), disk.copy());
        zeroed.open(WAL).unwrap().write_at(0, &vec![0; 512 << 10]).unwrap();
        missing.remove(WAL).unwrap();
        short.open(WAL).unwrap().set_len(0).unwrap();
        for (disk, why) in [
            (missing, "raft-log.wal is missing"),
            (short, "it has 0 bytes"),
            (zeroed, "its last block has changed"),
        ] {
            let error = all_entries(disk).await.unwrap_err();
            assert!(error.to_string().contains(why), "{error}");
        }
    });
}

#[test]
fn a_wal_that_does_not_continue_the_log_is_not_replayed() {
    simulate(async {
        let (ours, log) = fresh(12, 2).await;
        append_each(&log, 0..5).await;
        log.close().await.unwrap();
        let (theirs, log) = fresh(12, 2).await;
        append_each(&log, 0..3).await;
        log.close().await.unwrap();
        append_each(&log, 3..7).await;
        let mixed = ours.process_end();
        mixed
            .open(WAL)
            .unwrap()
            .write_at(0, &theirs.contents(WAL).unwrap())
            .unwrap();
        let error = all_entries(mixed).await.unwrap_err();
        assert!(error.to_string().contains("it starts with entry 3"), "{error}");
    });
}

#[test]
fn the_wal_of_another_directory_is_refused() {
    simulate(async {
        let (disk, log) = fresh(14, 2).await;
        append_each(&log, 0..5).await;
        let other = disk.process_end();
        let format = format!(
            "usher data directory\nformat 2\nstore {}\n",
            StoreId::from_bytes([8; 16])
        );
        other.open("FORMAT").unwrap().write_at(0, format.as_bytes()).unwrap();
        let error = all_entries(other).await.unwrap_err();
        assert!(
            error.to_string().contains("belongs to another data directory"),
            "{error}"
        );
    });
}

#[test]
fn a_wal_alone_is_an_incomplete_store() {
    simulate(async {
        let (disk, _log) = fresh(13, 2).await;
        disk.remove("raft-log.redb").unwrap();
        let missing = "raft-log.redb";
        assert_eq!(contents(&disk).unwrap(), Contents::Part { missing });
    });
}

#[test]
fn a_failed_sync_of_the_wal_is_recorded() {
    simulate(async {
        let (disk, log) = fresh(10, 2).await;
        disk.fail(Call::Sync, 0, ErrorKind::Other);
        log.append(entries(0..1), Box::new(|outcome| assert!(outcome.is_err())));
        log.flush().await.unwrap_err();
        let refused = contents(&disk.process_end());
        assert!(
            matches!(&refused, Err(Error::LostSync { failed }) if failed.contains(WAL)),
            "{refused:?}"
        );
    });
}

#[test]
fn an_erased_store_has_no_entries() {
    simulate(async {
        let (disk, log) = fresh(11, 2).await;
        append_each(&log, 0..5).await;
        let disk = disk.process_end();
        erase(&disk).unwrap();
        assert_eq!(all_entries(disk).await.unwrap(), []);
    });
}

/// This test uses real threads, because the simulation runs only one task at a time and could not show the race.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_read_misses_no_entry_while_records_move_to_redb() {
    let disk = MemoryDisk::new().unwrap();
    set_format(&disk, 2);
    let (log, _) = RaftLog::open(Arc::new(disk)).await.unwrap();
    let (written, end) = tokio::sync::watch::channel(0);
    let writer = log.clone();
    let writing = tokio::spawn(async move {
        for index in 0..2_000 {
            append_each(&writer, index..index + 1).await;
            written.send_replace(index + 1);
            writer.save_vote(b"vote".to_vec()).await.unwrap();
        }
    });
    while !writing.is_finished() {
        let end: u64 = *end.borrow();
        let range = end.saturating_sub(3)..end;
        assert_eq!(log.read(range.clone(), usize::MAX).await.unwrap(), entries(range));
    }
    writing.await.unwrap();
}
