//! The format of a snapshot: frames in envelopes. Each checksum covers the frame's number, so that a missing, repeated
//! or moved frame is detected.
//!
//! ```text
//! 0      header   what the snapshot is of, and how many rows each section has
//! 1…     rows     section u8 | rows u32 | per row: key length u8, key, row length u32, row in its own envelope
//! last   end      how many frames there were before, u64
//! ```
//!
//! Sections are in their fixed order, rows in key order. Audit records are not included: the ledger's meta row contains
//! the edge of the audit tree, and a node fetches the records in segments from any peer.

use ledger::digest::Digest;
use ledger::id::ClusterId;
use serde::{Deserialize, Serialize};

use crate::checkpoint::{CheckpointPosition, WrappedRows};
use crate::codec::{self, HEADER, Kind};
use crate::disk::File;
use crate::error::{Context, Error};

/// The approximate size of a frame's rows in bytes: large enough to be fast, small enough to have many in memory.
pub(super) const FRAME_BYTES: usize = 256 << 10;

/// The maximum length of a frame. One row may be longer than [`FRAME_BYTES`], but not by this much.
const FRAME_BYTES_MAX: usize = 64 << 20;

/// The description of a snapshot. Never change this layout; a new layout needs the next version of its envelope.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Header {
    /// The cluster, once it exists.
    pub(super) cluster: Option<ClusterId>,
    /// The position of the rows, with their digest.
    pub(super) position: CheckpointPosition,
    /// The number and row count of every section, in order.
    pub(super) counts: Vec<(u8, u64)>,
}

impl Header {
    pub(super) fn digest(&self) -> Digest {
        Digest::from_bytes(self.position.digest)
    }
}

/// One frame.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Frame {
    Header(Header),
    Rows(WrappedRows),
    End {
        /// The number of frames before this one.
        frames: u64,
    },
}

impl Frame {
    /// Encodes the frame with this position in the stream.
    pub(super) fn wrap(&self, number: u64) -> Vec<u8> {
        let (kind, payload) = match self {
            Self::Header(header) => {
                let payload = postcard::to_vec(header);
                (
                    Kind::SnapshotHeader,
                    payload.expect("the header is plain data, which postcard takes"),
                )
            }
            Self::Rows(rows) => (Kind::SnapshotRows, rows.encode()),
            Self::End { frames } => (Kind::SnapshotEnd, frames.to_le_bytes().to_vec()),
        };
        codec::wrap(kind, &number.to_be_bytes(), &payload)
    }

    /// Decodes the frame at this position in the stream.
    fn open(file: &str, number: u64, wrapped: &[u8]) -> Result<Self, Error> {
        let part = format!("frame {number}");
        let malformed = || Error::corrupt(file, format!("{part} is malformed"));
        let open = |kind| codec::open(kind, &number.to_be_bytes(), wrapped).map_err(|broken| broken.of(file, &part));
        match wrapped.get(1) {
            Some(kind) if *kind == Kind::SnapshotHeader as u8 => {
                let payload = open(Kind::SnapshotHeader)?;
                postcard::from_bytes(payload).map(Self::Header).map_err(|_| malformed())
            }
            Some(kind) if *kind == Kind::SnapshotEnd as u8 => {
                let frames = open(Kind::SnapshotEnd)?.try_into().map_err(|_| malformed())?;
                Ok(Self::End {
                    frames: u64::from_le_bytes(frames),
                })
            }
            _ => WrappedRows::decode(open(Kind::SnapshotRows)?)
                .map(Self::Rows)
                .ok_or_else(malformed),
        }
    }
}

/// The position of the next frame.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Position {
    pub(super) offset: u64,
    pub(super) number: u64,
}

impl Position {
    /// Reads a frame with its bytes and advances.
    pub(super) fn read(&mut self, file: &dyn File, name: &str) -> Result<(Frame, Vec<u8>), Error> {
        let cut_short = || Error::corrupt(name, format!("it ends before frame {} does", self.number));
        let left = file.len().context(name, "read")?.saturating_sub(self.offset);
        let mut header = [0; HEADER];
        if left < HEADER as u64 {
            return Err(cut_short());
        }
        file.read_at(self.offset, &mut header).context(name, "read")?;
        let length = codec::payload_len(&header).map_or(usize::MAX, |payload| HEADER.saturating_add(payload));
        if length > FRAME_BYTES_MAX || length as u64 > left {
            return Err(cut_short());
        }
        let mut wrapped = vec![0; length];
        file.read_at(self.offset, &mut wrapped).context(name, "read")?;
        let frame = Frame::open(name, self.number, &wrapped)?;
        self.offset += length as u64;
        self.number += 1;
        Ok((frame, wrapped))
    }
}

/// Appends to the file; returns the new end.
pub(super) fn append(file: &dyn File, name: &str, end: u64, bytes: &[u8]) -> Result<u64, Error> {
    let new_end = end + bytes.len() as u64;
    file.set_len(new_end).context(name, "extend")?;
    file.write_at(end, bytes).context(name, "write")?;
    // Sync in pieces. The log is on the same disk, and would have to wait for the whole snapshot if that were synced at
    // once.
    if completes_piece(end, new_end) {
        file.sync().context(name, "sync")?;
    }
    Ok(new_end)
}

/// Whether a file that grows from `end` to `new_end` has completed another piece, which should be synced.
pub(super) const fn completes_piece(end: u64, new_end: u64) -> bool {
    const PIECE_BYTES: u64 = 512 << 10;
    new_end / PIECE_BYTES > end / PIECE_BYTES
}

#[cfg(test)]
mod tests {
    use ledger::row::Table;

    use super::*;
    use crate::checkpoint::Section;

    fn frames() -> [Frame; 3] {
        let position = CheckpointPosition {
            applied_index: 7,
            applied: vec![1, 2],
            membership: vec![3],
            digest: [4; 32],
        };
        let cluster = Some(ClusterId::from_bytes([5; 16]));
        let mut rows = WrappedRows::new(Section::Ledger(Table::Nodes));
        rows.push(&[6; 2], &[7; 3]);
        rows.push(&[8], &[]);
        [
            Frame::Header(Header {
                cluster,
                position,
                counts: vec![(0, 1), (128, 300)],
            }),
            Frame::Rows(rows),
            Frame::End { frames: 2 },
        ]
    }

    #[test]
    fn the_bytes_of_every_frame_are_frozen() {
        let frozen = [
            "01093d000000505dc71c01050505050505050505050505050505050702010201030404040404040404040404040404040404\
             04040404040404040404040404040402000180ac02",
            "010a150000007bb35fe80a0200000002060603000000070707010800000000",
            "010b08000000399b68290200000000000000",
        ];
        let written = frames().map(|frame| {
            frame
                .wrap(1)
                .iter()
                .fold(String::new(), |text, byte| text + &format!("{byte:02x}"))
        });
        assert_eq!(written, frozen);
    }

    #[test]
    fn a_frame_is_valid_only_at_its_position() {
        for frame in frames() {
            let wrapped = frame.wrap(3);
            assert_eq!(Frame::open("snap", 3, &wrapped).expect("it is sound"), frame);
            assert!(matches!(Frame::open("snap", 4, &wrapped), Err(Error::Corrupt { .. })));
        }
    }
}
