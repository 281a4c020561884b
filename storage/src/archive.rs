//! Everything that a node stores, as a sequence of parts: the contents of a backup.
//!
//! ```text
//! 0 | a frame of a snapshot       all of them first: the ledger and the closed usage hours
//! 1 | a segment of the audit log  in order
//! ```

use std::sync::{Arc, Mutex, PoisonError};

use ledger::Ledger;
use ledger::digest::Digest;
use ledger::merkle::Frontier;
use ledger::meta::Meta;

use crate::checkpoint::{FILE as STATE, Segment, StateFile, View};
use crate::disk::{Disk, Lane, run};
use crate::error::Error;
use crate::snapshot::{Frames, Incoming, Snapshots};

const FRAME: u8 = 0;
const SEGMENT: u8 = 1;

/// The archive's name in error messages.
const NAME: &str = "the backup";

/// Reads the parts of a state file as of one checkpoint. redb cannot reuse that checkpoint's pages until the export is
/// dropped.
pub struct Export {
    disk: Arc<dyn Disk>,
    reader: Arc<Mutex<Reader>>,
    meta: Meta,
    digest: Digest,
    audit_missing: u64,
    progress: (u64, u64),
}

struct Reader {
    view: Arc<View>,
    frames: Frames,
    /// The audit records that were not read yet.
    audit: std::ops::Range<u64>,
}

impl Reader {
    fn read(&mut self) -> Result<Option<Vec<u8>>, Error> {
        if let Some(frame) = self.frames.read()? {
            return Ok(Some([&[FRAME], &frame[..]].concat()));
        }
        let segment = self.view.segment(&self.audit)?;
        if segment.range().is_empty() {
            self.audit.start = self.audit.end;
            return Ok(None);
        }
        self.audit.start = segment.range().end;
        Ok(Some([&[SEGMENT], &segment.to_bytes()[..]].concat()))
    }

    fn progress(&self) -> (u64, u64) {
        let (read, rows) = self.frames.progress();
        (read + self.audit.start, rows + self.audit.end)
    }
}

impl StateFile {
    /// Starts an export of the newest checkpoint. Later checkpoints can be written meanwhile, and do not change the
    /// export.
    ///
    /// # Errors
    ///
    /// [`Error::Refused`] if there is no checkpoint yet.
    pub async fn export(&self) -> Result<Export, Error> {
        let (view, disk) = (Arc::new(self.view().await?), Arc::clone(self.disk()));
        run(self.disk(), Lane::Snapshot, STATE, move || {
            let meta = view.meta()?.unwrap_or_default();
            let reader = Reader {
                frames: Frames::of(Arc::clone(&view))?,
                audit: 0..meta.audit.size(),
                view,
            };
            Ok(Export {
                disk,
                meta,
                digest: reader.frames.digest(),
                audit_missing: reader.view.audit_missing()?,
                progress: reader.progress(),
                reader: Arc::new(Mutex::new(reader)),
            })
        })
        .await
    }
}

impl Export {
    /// The ledger's cluster, time and audit tree.
    pub const fn meta(&self) -> &Meta {
        &self.meta
    }

    /// The ledger's digest.
    pub const fn digest(&self) -> Digest {
        self.digest
    }

    /// The number of audit records that the node lacks, and that are therefore missing from the export.
    pub const fn audit_missing(&self) -> u64 {
        self.audit_missing
    }

    /// How many rows and records were read, and how many there are.
    pub const fn progress(&self) -> (u64, u64) {
        self.progress
    }

    /// The next part, usually some hundred KiB; `None` at the end.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a row or record is damaged or missing.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let reader = Arc::clone(&self.reader);
        let (part, progress) = run(&self.disk, Lane::Snapshot, STATE, move || {
            let mut reader = reader.lock().unwrap_or_else(PoisonError::into_inner);
            Ok((reader.read()?, reader.progress()))
        })
        .await?;
        self.progress = progress;
        Ok(part)
    }
}

/// Writes the parts of an [`Export`] to an empty disk. After an error, the disk must be discarded.
pub struct Import {
    state: StateFile,
    snapshots: Snapshots,
    /// The snapshot, until it is installed.
    incoming: Option<Incoming>,
    ledger: Ledger,
    /// The tree of the audit records up to the first gap.
    tree: Frontier,
}

/// The result of an import.
#[derive(Debug)]
pub struct Imported {
    /// The ledger, which matches its digest.
    pub ledger: Ledger,
    /// The number of audit records that were not among the parts. If it is 0, the records match the ledger's audit tree.
    pub audit_missing: u64,
}

impl Import {
    /// Starts an import.
    ///
    /// # Errors
    ///
    /// [`Error::Refused`] if the disk has a ledger.
    pub async fn begin(disk: Arc<dyn Disk>) -> Result<Self, Error> {
        let state = StateFile::open(Arc::clone(&disk)).await?;
        let snapshots = Snapshots::open(disk, &state).await?;
        if state.held_index().is_some() {
            return Err(Error::Refused {
                file: STATE.to_owned(),
                what: "a backup must not replace an existing ledger".to_owned(),
            });
        }
        Ok(Self {
            incoming: Some(snapshots.receive().await?),
            state,
            snapshots,
            ledger: Ledger::new(),
            tree: Frontier::default(),
        })
    }

    /// Writes the next part.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if this or an earlier part is damaged or out of order.
    pub async fn write(&mut self, part: Vec<u8>) -> Result<(), Error> {
        match (part.split_first(), &mut self.incoming) {
            (Some((&FRAME, frame)), Some(incoming)) => incoming.write(frame.to_vec()).await,
            (Some((&SEGMENT, segment)), _) => {
                self.install().await?;
                let segment = Segment::from_bytes(segment)?;
                if segment.range().start == self.tree.size() {
                    segment.append_to(&mut self.tree);
                }
                self.state.fill_audit(segment).await
            }
            _ => Err(Error::corrupt(NAME, "a part is unknown or out of order")),
        }
    }

    /// Completes the import and closes the files.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if the rows do not match their digest, or the audit records their tree.
    pub async fn finish(mut self) -> Result<Imported, Error> {
        self.install().await?;
        let audit_missing = self.state.audit_missing();
        if audit_missing == 0 && self.tree.root() != self.ledger.audit_root() {
            return Err(Error::corrupt(
                NAME,
                "its audit records do not match the ledger's audit tree",
            ));
        }
        Ok(Imported {
            ledger: self.ledger,
            audit_missing,
        })
    }

    async fn install(&mut self) -> Result<(), Error> {
        if let Some(incoming) = self.incoming.take() {
            let snapshot = incoming.finish().await?;
            self.ledger = self.snapshots.install(&snapshot, &self.state).await?.ledger;
        }
        Ok(())
    }
}
