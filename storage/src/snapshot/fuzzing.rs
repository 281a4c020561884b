//! Entry points for fuzzing snapshots: reading a stream as its receiver does, and correcting a stream's checksums.

use std::sync::Arc;

use ledger::Ledger;
use ledger::digest::Digest;

use super::check;
use super::format::{Header, Position};
use crate::checkpoint::{Section, WrappedRows};
use crate::codec::{self, HEADER};
use crate::disk::File;
use crate::error::Error;
use crate::fuzzing::bytes::{Bytes, again};

const NAME: &str = "snap";

/// A snapshot that passed every check of a receiver.
#[derive(Debug)]
pub struct Received {
    /// The snapshot as the receiver would send it on to another node.
    pub again: Vec<u8>,
    /// The digest in the snapshot's header.
    pub promised: Digest,
    /// The ledger, if its rows form a valid one.
    pub ledger: Result<Ledger, Error>,
}

/// Reads a snapshot as its receiver does.
pub fn receive(stream: &[u8]) -> Result<Received, Error> {
    let file: Arc<dyn File> = Arc::new(Bytes(stream.to_vec()));
    let header = check::check(Arc::clone(&file), NAME)?;
    let (mut again, mut position) = (Vec::new(), Position::default());
    while position.offset < stream.len() as u64 {
        let number = position.number;
        let (frame, _) = position.read(&*file, NAME)?;
        again.extend(frame.wrap(number));
    }
    Ok(Received {
        again,
        promised: header.digest(),
        ledger: check::ledger(file, NAME),
    })
}

/// Corrects the checksums, the counts and the digest of a mutated snapshot. Without this, a mutation would never get
/// past the checksums to the parsers.
pub fn mend(stream: &[u8]) -> Vec<u8> {
    let frames = frames(stream);
    let mut counts: Vec<(u8, u64)> = Section::all().map(|section| (section.number(), 0)).collect();
    let mut ledger = Vec::new();
    for rows in frames.iter().filter_map(|(_, payload)| WrappedRows::decode(payload)) {
        let found = counts
            .iter_mut()
            .find(|(number, _)| *number == rows.section.number())
            .expect("every section is counted");
        found.1 += rows.count();
        ledger.extend(rows.iter().filter_map(|(key, wrapped)| {
            let row = rows.section.read(NAME, key, wrapped).ok()?;
            matches!(rows.section, Section::Ledger(_)).then_some(row)
        }));
    }
    let digest = Ledger::from_rows(ledger).ok().map(|ledger| *ledger.digest().as_bytes());
    let mut mended = Vec::new();
    for (number, (head, payload)) in frames.into_iter().enumerate() {
        let fitting = match postcard::from_bytes::<Header>(&payload) {
            Ok(mut header) if number == 0 => {
                header.counts.clone_from(&counts);
                header.position.digest = digest.unwrap_or(header.position.digest);
                postcard::to_vec(&header).expect("the header is plain data, which postcard takes")
            }
            _ => payload,
        };
        mended.extend(codec::wrap_as(head, &(number as u64).to_be_bytes(), &fitting));
    }
    mended
}

/// The frames of a stream, as far as their lengths are valid: version and kind, and the payload with every row wrapped.
fn frames(stream: &[u8]) -> Vec<([u8; 2], Vec<u8>)> {
    let (mut frames, mut rest) = (Vec::new(), stream);
    while let Some((header, behind)) = rest.split_at_checked(HEADER) {
        let length = codec::payload_len(header).unwrap_or_default();
        let Some((payload, next)) = behind.split_at_checked(length) else {
            break;
        };
        let wrapped = WrappedRows::decode(payload).map(|rows| wrap_rows(&rows).encode());
        frames.push(([header[0], header[1]], wrapped.unwrap_or_else(|| payload.to_vec())));
        rest = next;
    }
    frames
}

fn wrap_rows(rows: &WrappedRows) -> WrappedRows {
    let mut mended = WrappedRows::new(rows.section);
    for (key, wrapped) in rows.iter() {
        match wrapped.get(HEADER..) {
            Some(row) if key.len() <= 32 => mended.push(key, &rows.section.wrap(key, row)),
            _ => mended.push(key, wrapped),
        }
    }
    mended
}

/// Decodes a snapshot's header, and encodes the result.
pub(crate) fn header_again(payload: &[u8]) -> Option<Vec<u8>> {
    again::<Header>(payload)
}

/// Decodes the rows of a frame, and encodes the result.
pub(crate) fn rows_again(payload: &[u8]) -> Option<Vec<u8>> {
    let rows = WrappedRows::decode(payload)?;
    let mut again = WrappedRows::new(rows.section);
    for (key, wrapped) in rows.iter() {
        again.push(key, wrapped);
    }
    Some(again.encode())
}
