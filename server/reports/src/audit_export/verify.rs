//! Verifies an export in one pass, in constant memory.

use std::io::{self, BufRead, Read};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ledger::audit::{AuditRecord, LeafError};
use ledger::merkle::{Frontier, TreeHash};
use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest, Sha256};
use trust::{AuditHash, AuditPage, ClusterId, IssuerClaims, RootSet, TreeHead, VerifyError, verify_chain_undated};
use usher_api::Timestamp;

use super::lines::{Deleted, Erased, FORMAT, PageEnd, SignedTreeHead, claims_of, line};
use crate::audit::record::Record as ExportedRecord;

/// The maximum length of a line, far more than any record needs.
const LINE_BYTES_MAX: u64 = 1 << 20;

/// What a valid export contains.
#[derive(Debug)]
pub struct Verified {
    /// The cluster that signed the export.
    pub cluster: ClusterId,
    pub checkpoint: TreeHead,
    /// The number of records that were deleted after their retention period. Only their hashes remain.
    pub deleted: u64,
    /// The number of records that were erased because they had personal data. Only their hashes remain.
    pub erased: u64,
    /// The time of the record that follows the last deleted one.
    pub complete_from: Option<Timestamp>,
}

/// Why an export is not valid.
#[derive(Debug, thiserror::Error)]
pub enum Invalid {
    /// A line of the export, counted from 1.
    #[error("line {0}: {1}")]
    Line(u64, Fault),
    /// An earlier checkpoint, counted from 1.
    #[error("checkpoint {0}: {1}")]
    SignedTreeHead(usize, Fault),
}

/// What is wrong with a line or a checkpoint.
#[derive(Debug, thiserror::Error)]
pub enum Fault {
    #[error("it cannot be read: {0}")]
    Read(#[from] io::Error),
    #[error("it is not as `usher audit export` writes it; use the original file, not one that an editor has saved")]
    Malformed,
    #[error("its format is not {FORMAT}; a newer release may have written it")]
    Format,
    #[error(transparent)]
    Signature(#[from] VerifyError),
    #[error(transparent)]
    Leaf(#[from] LeafError),
    #[error("its text differs from the signed content")]
    Text,
    #[error("expected record {0}; lines were removed, added or moved")]
    Order(u64),
    #[error("the lines since the previous signature were changed")]
    Page,
    #[error("the file ends too early; copy or export it again")]
    Incomplete,
    #[error("the records do not match the checkpoint in line 1")]
    Root,
    #[error("it belongs to another cluster, {0}")]
    OtherCluster(ClusterId),
    #[error("it has {0} records, more than the export; either the export is older, or the log has lost records")]
    Newer(u64),
    #[error(
        "the first {0} records do not match the earlier checkpoint; the log was rewritten, or restored from a backup"
    )]
    Rewritten(u64),
}

/// Verifies an export against the pinned roots, and checks that it continues each of the `earlier` checkpoints.
/// `progress` gets the percentage after each page.
pub fn verify(
    mut export: impl BufRead,
    roots: &RootSet,
    earlier: &[SignedTreeHead],
    mut progress: impl FnMut(u64),
) -> Result<Verified, Invalid> {
    let mut text = String::new();
    let first = read_line(&mut export, &mut text).and_then(|_| Verifier::new(&exactly(&text)?, roots));
    let mut verifier = first.map_err(|fault| Invalid::Line(1, fault))?;
    for (number, checkpoint) in (1..).zip(earlier) {
        verifier
            .expect(checkpoint, roots)
            .map_err(|fault| Invalid::SignedTreeHead(number, fault))?;
    }
    let mut number = 1;
    loop {
        number += 1;
        let here = |fault| Invalid::Line(number, fault);
        if !read_line(&mut export, &mut text).map_err(here)? {
            return verifier.finish().map_err(here);
        }
        verifier.take(&text).map_err(here)?;
        if verifier.page.is_none() {
            progress(verifier.tree.size().saturating_mul(100) / verifier.found.checkpoint.size);
        }
    }
}

/// Replaces `text` with the next line. Returns whether there was one.
fn read_line(export: &mut impl BufRead, text: &mut String) -> Result<bool, Fault> {
    text.clear();
    match export.take(LINE_BYTES_MAX).read_line(text)? as u64 {
        0 => Ok(false),
        _ if text.ends_with('\n') => Ok(true),
        LINE_BYTES_MAX => Err(Fault::Malformed),
        _ => Err(Fault::Incomplete),
    }
}

struct Verifier {
    certificate: IssuerClaims,
    found: Verified,
    /// The earlier checkpoints that were not reached yet, the largest first.
    earlier: Vec<TreeHead>,
    tree: Frontier,
    /// Whether the last line was a record rather than a hash.
    ends_with_record: bool,
    /// The hash of the lines since the last signature, if there are any.
    page: Option<Sha256>,
}

impl Verifier {
    fn new(first_line: &SignedTreeHead, roots: &RootSet) -> Result<Self, Fault> {
        let (certificate, checkpoint) = open(first_line, roots)?;
        Ok(Self {
            found: Verified {
                cluster: certificate.cluster.clone(),
                checkpoint,
                deleted: 0,
                erased: 0,
                complete_from: None,
            },
            certificate,
            earlier: Vec::new(),
            tree: Frontier::default(),
            ends_with_record: true,
            page: None,
        })
    }

    fn expect(&mut self, earlier: &SignedTreeHead, roots: &RootSet) -> Result<(), Fault> {
        let (certificate, checkpoint) = open(earlier, roots)?;
        require(
            certificate.cluster == self.found.cluster,
            Fault::OtherCluster(certificate.cluster),
        )?;
        require(
            checkpoint.size <= self.found.checkpoint.size,
            Fault::Newer(checkpoint.size),
        )?;
        let place = self.earlier.partition_point(|other| other.size > checkpoint.size);
        self.earlier.insert(place, checkpoint);
        Ok(())
    }

    fn take(&mut self, text: &str) -> Result<(), Fault> {
        if text.starts_with(r#"{"page":"#) {
            let signed = AuditPage::verify(&exactly::<PageEnd>(text)?.page, &self.certificate)?;
            return require(self.page.take().map(claims_of) == Some(signed), Fault::Page);
        }
        self.page.get_or_insert_default().update(text);
        self.ends_with_record = false;
        if text.starts_with(r#"{"deleted":"#) {
            let Deleted { records, index, hash } = exactly(text)?;
            self.take_hash(index, records, &hash)?;
            self.found.deleted += records;
            self.found.complete_from = None;
        } else if text.starts_with(r#"{"erased":"#) {
            let Erased { records, index, hash } = exactly(text)?;
            self.take_hash(index, records, &hash)?;
            self.found.erased += records;
        } else {
            self.ends_with_record = true;
            self.take_record(text)?;
        }
        // A checkpoint's last record is never deleted. In a genuine log, the tree therefore reaches the exact size of
        // each checkpoint, and no hash line jumps over it.
        while let Some(reached) = self.earlier.pop_if(|earlier| earlier.size <= self.tree.size()) {
            require(self.is_at(&reached), Fault::Rewritten(reached.size))?;
        }
        Ok(())
    }

    /// Verifies a record's line. The text must match what its leaf decodes to, so that not even the holder of the
    /// cluster's key can present an old record differently.
    fn take_record(&mut self, text: &str) -> Result<(), Fault> {
        let leaf = text.rsplit('"').nth(1).and_then(|leaf| STANDARD.decode(leaf).ok());
        let record = AuditRecord {
            index: self.tree.size(),
            leaf: leaf.ok_or(Fault::Malformed)?,
        };
        let shown = ExportedRecord::decode(&record)?;
        require(line(&shown) == text, Fault::Text)?;
        if self.found.deleted > 0 {
            self.found.complete_from.get_or_insert(shown.at);
        }
        self.append(shown.index, 1, TreeHash::leaf(&record.leaf))
    }

    fn take_hash(&mut self, index: u64, records: u64, hash: &str) -> Result<(), Fault> {
        let AuditHash(hash) = AuditHash::parse(hash).ok_or(Fault::Malformed)?;
        self.append(index, records, TreeHash::from_bytes(hash))
    }

    fn append(&mut self, index: u64, records: u64, hash: TreeHash) -> Result<(), Fault> {
        require(index == self.tree.size(), Fault::Order(self.tree.size()))?;
        require(
            records.is_power_of_two() && index.is_multiple_of(records),
            Fault::Malformed,
        )?;
        require(records <= self.found.checkpoint.size - index, Fault::Root)?;
        let level = u8::try_from(records.ilog2()).expect("the number has 64 bits");
        self.tree.append_subtree(level, hash);
        Ok(())
    }

    fn is_at(&self, checkpoint: &TreeHead) -> bool {
        self.ends_with_record
            && checkpoint.size == self.tree.size()
            && TreeHash::from_bytes(checkpoint.root.0) == self.tree.root()
    }

    fn finish(self) -> Result<Verified, Fault> {
        require(
            self.page.is_none() && self.tree.size() == self.found.checkpoint.size,
            Fault::Incomplete,
        )?;
        require(self.is_at(&self.found.checkpoint), Fault::Root)?;
        Ok(self.found)
    }
}

/// Verifies a checkpoint, and returns it with the certificate of its cluster.
fn open(checkpoint: &SignedTreeHead, roots: &RootSet) -> Result<(IssuerClaims, TreeHead), Fault> {
    require(checkpoint.format == FORMAT, Fault::Format)?;
    let certificate = verify_chain_undated(&checkpoint.chain, roots)?.leaf().clone();
    let claims = TreeHead::verify(&checkpoint.signed, &certificate)?;
    require(claims.size == checkpoint.size && claims.size > 0, Fault::Text)?;
    Ok((certificate, claims))
}

/// Parses a line, and rejects it unless its fields, their order and its white space are exactly as usher writes them.
fn exactly<T: Serialize + DeserializeOwned>(text: &str) -> Result<T, Fault> {
    serde_json::from_str(text)
        .ok()
        .filter(|value| line(value) == text)
        .ok_or(Fault::Malformed)
}

fn require(holds: bool, fault: Fault) -> Result<(), Fault> {
    holds.then_some(()).ok_or(fault)
}
