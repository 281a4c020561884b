//! Builds a ledger from stored rows.
//!
//! The calling thread reads and decodes the rows while a second thread adds them to the ledger. Only the calling thread
//! uses the disk, so a simulation stays deterministic.

use std::panic::resume_unwind;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread;

use licensing::ledger::Ledger;
use licensing::row::Row;

use super::view::Mark;
use crate::error::Error;

/// How many rows are passed to the second thread at once.
const CHUNK_ROWS: usize = 1_024;

/// How many chunks may wait for it.
const CHUNKS_WAITING_MAX: usize = 16;

/// Builds the ledger from its rows while they are read, and compares its digest with the stored one.
pub(crate) fn ledger(file: &str, mark: &Mark, rows: impl Iterator<Item = Result<Row, Error>>) -> Result<Ledger, Error> {
    let ledger = thread::scope(|scope| {
        let (chunks, received) = sync_channel(CHUNKS_WAITING_MAX);
        let building = thread::Builder::new()
            .name("usher-load".to_owned())
            .spawn_scoped(scope, || Ledger::from_rows(received.into_iter().flatten()))
            .map_err(|error| Error::io(file, "start a thread to load", error))?;
        let read = send(rows, &chunks);
        drop(chunks);
        let built = building.join().unwrap_or_else(|panic| resume_unwind(panic));
        read?;
        built.map_err(|error| Error::corrupt(file, format!("its rows do not form a valid ledger: {error}")))
    })?;
    if ledger.digest().as_bytes() != &mark.digest {
        return Err(Error::corrupt(
            file,
            "its rows do not match the digest that was stored with them",
        ));
    }
    Ok(ledger)
}

/// Continues to read if the other thread has rejected a row, so that the reads and the error do not depend on timing.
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

#[cfg(test)]
mod tests {
    use std::iter::{once, repeat_n};

    use licensing::meta::Meta;

    use super::*;

    /// More rows than can wait.
    const MANY: usize = CHUNK_ROWS * (CHUNKS_WAITING_MAX + 2);

    fn rows(count: usize) -> impl Iterator<Item = Result<Row, Error>> {
        repeat_n(Row::Meta(Meta::default()), count).map(Ok)
    }

    fn problem(rows: impl Iterator<Item = Result<Row, Error>>) -> String {
        let mark = Mark {
            applied_index: 1,
            applied: Vec::new(),
            membership: Vec::new(),
            digest: [0; 32],
        };
        ledger("file", &mark, rows).expect_err("a row is repeated").to_string()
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
