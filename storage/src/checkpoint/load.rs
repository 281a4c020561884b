//! Builds a ledger from stored rows.
//!
//! The calling thread reads and decodes the rows, a second thread hashes them, and a third adds them to the ledger. Only
//! the calling thread uses the disk, so a simulation stays deterministic.

use std::io;
use std::panic::resume_unwind;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::{self, Scope, ScopedJoinHandle};

use ledger::join::Join;
use ledger::row::Row;
use ledger::{HashedRows, Ledger};

use super::view::CheckpointPosition;
use crate::error::Error;

/// How many rows are passed to the next thread at once.
const CHUNK_ROWS: usize = 1_024;

/// How many chunks may be queued for the next thread.
const CHUNKS_WAITING_MAX: usize = 8;

/// Builds the ledger from its rows while they are read, and compares its digest with the stored one.
pub(crate) fn ledger(
    file: &str,
    position: &CheckpointPosition,
    rows: impl Iterator<Item = Result<Row, Error>>,
) -> Result<Ledger, Error> {
    let ledger = thread::scope(|scope| {
        let (chunks, to_hash) = sync_channel(CHUNKS_WAITING_MAX);
        let (hashed, to_add) = sync_channel(CHUNKS_WAITING_MAX);
        let no_thread = |error| Error::io(file, "start a thread to load", error);
        let hashing = spawn(scope, "usher-hash", move || hash(&to_hash, &hashed)).map_err(no_thread)?;
        let building = spawn(scope, "usher-load", || Ledger::from_hashed(to_add, Threads)).map_err(no_thread)?;
        let read = send(rows, &chunks);
        drop(chunks);
        result_of(hashing);
        let built = result_of(building);
        read?;
        built.map_err(|error| Error::corrupt(file, format!("its rows do not form a valid ledger: {error}")))
    })?;
    if ledger.digest().as_bytes() != &position.digest {
        return Err(Error::corrupt(
            file,
            "its rows do not match the digest that was stored with them",
        ));
    }
    Ok(ledger)
}

/// Reads the rows and sends them to the next thread in chunks. It keeps reading even after the ledger has rejected a
/// row, so that the reads and the reported error do not depend on timing.
fn send(mut rows: impl Iterator<Item = Result<Row, Error>>, chunks: &SyncSender<Vec<Row>>) -> Result<(), Error> {
    loop {
        let mut chunk = Vec::with_capacity(CHUNK_ROWS);
        for row in rows.by_ref().take(CHUNK_ROWS) {
            chunk.push(row?);
        }
        let is_last = chunk.len() < CHUNK_ROWS;
        let _ = chunks.send(chunk);
        if is_last {
            return Ok(());
        }
    }
}

fn hash(chunks: &Receiver<Vec<Row>>, hashed: &SyncSender<HashedRows>) {
    let _rejected = chunks.iter().try_for_each(|rows| hashed.send(HashedRows::new(rows)));
}

/// Runs two functions on two threads, or on one if the system cannot start another.
#[derive(Clone, Copy)]
struct Threads;

impl Join for Threads {
    fn join<A: Send, B>(self, one: impl Fn() -> A + Sync, other: impl Fn() -> B) -> (A, B) {
        thread::scope(|scope| {
            let running = spawn(scope, "usher-index", &one);
            let other = other();
            (running.map_or_else(|_| one(), result_of), other)
        })
    }
}

fn spawn<'scope, T: Send + 'scope>(
    scope: &'scope Scope<'scope, '_>,
    name: &str,
    work: impl FnOnce() -> T + Send + 'scope,
) -> io::Result<ScopedJoinHandle<'scope, T>> {
    thread::Builder::new().name(name.to_owned()).spawn_scoped(scope, work)
}

fn result_of<T>(running: ScopedJoinHandle<'_, T>) -> T {
    running.join().unwrap_or_else(|panic| resume_unwind(panic))
}

#[cfg(test)]
mod tests {
    use std::iter::{once, repeat_n};

    use ledger::meta::Meta;

    use super::*;

    /// More rows than fit into the queues between the threads.
    const MANY: usize = 2 * CHUNK_ROWS * (CHUNKS_WAITING_MAX + 2);

    fn rows(count: usize) -> impl Iterator<Item = Result<Row, Error>> {
        repeat_n(Row::Meta(Meta::default()), count).map(Ok)
    }

    fn problem(rows: impl Iterator<Item = Result<Row, Error>>) -> String {
        let position = CheckpointPosition {
            applied_index: 1,
            applied: Vec::new(),
            membership: Vec::new(),
            digest: [0; 32],
        };
        ledger("file", &position, rows)
            .expect_err("a row is repeated")
            .to_string()
    }

    #[test]
    fn every_row_is_passed_on() {
        for count in [0, 1, CHUNK_ROWS - 1, CHUNK_ROWS, CHUNK_ROWS + 1, 2 * CHUNK_ROWS] {
            let (chunks, received) = sync_channel(CHUNKS_WAITING_MAX);
            send(rows(count), &chunks).expect("all rows can be read");
            assert_eq!(received.try_iter().flatten().count(), count);
        }
    }

    #[test]
    fn a_rejected_row_does_not_block_the_reading_of_many_more() {
        assert!(problem(rows(MANY)).contains("do not form a valid ledger"));
    }

    #[test]
    fn an_unreadable_row_is_reported_even_after_a_rejected_one() {
        let unreadable = once(Err(Error::corrupt("file", "the last row is damaged")));
        assert!(problem(rows(MANY).chain(unreadable)).contains("the last row is damaged"));
    }
}
