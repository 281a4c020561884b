//! Reads a snapshot and verifies it.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::row::Row;

use super::format::{Frame, Header, Position};
use crate::checkpoint::{self, Section, WrappedRows};
use crate::disk::File;
use crate::error::Error;

/// Iterates over the frames after a snapshot's header, and verifies them. It ends without an error only if the last
/// frame is reached and all counts match.
pub(super) struct CheckedRows {
    file: Arc<dyn File>,
    name: String,
    header: Header,
    position: Position,
    counts: BTreeMap<u8, u64>,
    /// The previous section and key, which the next ones must follow.
    last: Option<(Section, Vec<u8>)>,
    finished: bool,
}

impl CheckedRows {
    /// Reads the header.
    pub(super) fn open(file: Arc<dyn File>, name: &str) -> Result<Self, Error> {
        let mut position = Position::default();
        let (Frame::Header(header), _) = position.read(&*file, name)? else {
            return Err(Error::corrupt(name, "it does not begin with a header"));
        };
        if let Some((number, _)) = header
            .counts
            .iter()
            .find(|(number, _)| Section::from_number(*number).is_none())
        {
            return Err(Error::NewerFormat {
                file: name.to_owned(),
                what: format!("the section {number}"),
            });
        }
        Ok(Self {
            file,
            name: name.to_owned(),
            header,
            position,
            counts: no_rows(),
            last: None,
            finished: false,
        })
    }

    pub(super) fn header(&self) -> &Header {
        &self.header
    }

    fn next_rows(&mut self) -> Result<Option<WrappedRows>, Error> {
        match self.position.read(&*self.file, &self.name)? {
            (Frame::Rows(rows), _) => {
                self.count(&rows)?;
                Ok(Some(rows))
            }
            (Frame::End { frames }, _) => self.check_end(frames).map(|()| None),
            (Frame::Header(_), _) => Err(self.corrupt("it has a second header")),
        }
    }

    fn count(&mut self, rows: &WrappedRows) -> Result<(), Error> {
        let mut last = self.last.as_ref().map(|(section, key)| (*section, &key[..]));
        for (key, wrapped) in rows.iter() {
            rows.section.open(&self.name, key, wrapped)?;
            let place = Some((rows.section, key));
            if last >= place {
                return Err(self.corrupt("its rows are not in order"));
            }
            last = place;
        }
        self.last = last.map(|(section, key)| (section, key.to_vec()));
        *self.counts.entry(rows.section.number()).or_default() += rows.count();
        Ok(())
    }

    fn check_end(&self, frames: u64) -> Result<(), Error> {
        // A section that is missing from the header counts as empty, because an older version may not have had it.
        let mut promised = no_rows();
        promised.extend(self.header.counts.iter().copied());
        if promised != self.counts {
            return Err(self.corrupt("it does not have the number of rows given in its header"));
        }
        if frames.checked_add(1) != Some(self.position.number) {
            return Err(self.corrupt("it does not have the number of frames given at its end"));
        }
        let len = self
            .file
            .len()
            .map_err(|source| Error::io(&self.name, "read", source))?;
        if len != self.position.offset {
            return Err(self.corrupt("it continues after its end"));
        }
        Ok(())
    }

    fn corrupt(&self, what: &str) -> Error {
        Error::corrupt(&self.name, what)
    }
}

impl Iterator for CheckedRows {
    type Item = Result<WrappedRows, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.finished {
            return None;
        }
        let next = self.next_rows().transpose();
        self.finished = !matches!(next, Some(Ok(_)));
        next
    }
}

fn no_rows() -> BTreeMap<u8, u64> {
    Section::all().map(|section| (section.number(), 0)).collect()
}

/// Checks every frame and every count.
pub(super) fn check(file: Arc<dyn File>, name: &str) -> Result<Header, Error> {
    let mut rows = CheckedRows::open(file, name)?;
    rows.try_for_each(|part| part.map(drop))?;
    Ok(rows.header)
}

/// Checks every frame and every count, builds the ledger and verifies its digest.
pub(super) fn ledger(file: Arc<dyn File>, name: &str) -> Result<Ledger, Error> {
    let parts = CheckedRows::open(file, name)?;
    let position = parts.header().position.clone();
    let rows = parts.flat_map(|part| match part {
        Ok(part) => decoded(name, &part),
        Err(error) => vec![Err(error)],
    });
    checkpoint::ledger(name, &position, rows)
}

fn decoded(name: &str, rows: &WrappedRows) -> Vec<Result<Row, Error>> {
    let section = rows.section;
    rows.iter()
        .map(|(key, wrapped)| section.read(name, key, wrapped))
        .filter(|row| row.is_err() || matches!(section, Section::Ledger(_)))
        .collect()
}

#[cfg(test)]
mod tests {
    use ledger::row::Table;

    use super::*;
    use crate::checkpoint::CheckpointPosition;
    use crate::disk::Disk;
    use crate::memory::MemoryDisk;
    use crate::snapshot::format::append;

    /// Builds and checks a snapshot with valid checksums and counts, and returns its error. Each part becomes a frame
    /// of a section with one-byte keys.
    fn problem(parts: &[(Section, &[u8])]) -> Option<String> {
        let position = CheckpointPosition {
            applied_index: 1,
            applied: Vec::new(),
            membership: Vec::new(),
            digest: [0; 32],
        };
        let (mut counts, mut frames) = (no_rows(), Vec::new());
        for (section, keys) in parts {
            let mut rows = WrappedRows::new(*section);
            for key in keys.chunks(1) {
                rows.push(key, &section.wrap(key, b"row"));
            }
            *counts.entry(section.number()).or_default() += rows.count();
            frames.push(Frame::Rows(rows));
        }
        let (cluster, counts) = (None, counts.into_iter().collect());
        frames.insert(
            0,
            Frame::Header(Header {
                cluster,
                position,
                counts,
            }),
        );
        frames.push(Frame::End {
            frames: frames.len() as u64,
        });
        let bytes: Vec<u8> = (0..).zip(frames).flat_map(|(at, frame)| frame.wrap(at)).collect();
        let disk = MemoryDisk::new().expect("threads can be started");
        let file = disk.open("snap").expect("it is created");
        append(&*file, "snap", 0, &bytes).expect("there is room");
        check(file.into(), "snap").err().map(|error| error.to_string())
    }

    #[test]
    fn rows_must_ascend_within_a_frame_and_across_frames() {
        let (early, late) = (Section::Ledger(Table::Nodes), Section::ClosedUsage);
        assert_eq!(problem(&[(early, &[1, 2]), (early, &[3]), (late, &[0])]), None);
        let disordered: [&[(Section, &[u8])]; 5] = [
            &[(early, &[1, 1])],
            &[(early, &[2, 1])],
            &[(early, &[1, 3]), (early, &[2])],
            &[(early, &[1]), (early, &[]), (early, &[1])],
            &[(late, &[1]), (early, &[2])],
        ];
        for parts in disordered {
            assert!(
                problem(parts).is_some_and(|it| it.contains("not in order")),
                "{parts:?}"
            );
        }
    }
}
