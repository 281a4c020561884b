//! The file that stores a machine's first fingerprint, so that a new disk or card does not change it.
//!
//! It is valid only on the machine that wrote it; a copy on another machine is ignored.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::fingerprint::{Fingerprint, Grade};
use super::hardware::Hardware;
use crate::digest::{hex, hmac, sha256};
use crate::files::private;

/// The version of the file's format.
const VERSION: u32 = 1;

/// The content of the file.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Record {
    v: u32,
    fingerprint: String,
    grade: String,
    source: String,
    /// Hashes of the machine's network cards and disks, by which it is recognised.
    cards: BTreeSet<String>,
    disks: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    hosts: BTreeSet<String>,
}

impl Record {
    fn new(found: &Fingerprint, hardware: &Hardware) -> Self {
        let secret = hardware.anchor().unwrap_or_default();
        let hash = |id: &String| hmac(secret.as_bytes(), id)[..16].to_owned();
        Self {
            v: VERSION,
            fingerprint: found.value.clone(),
            grade: found.grade.name().to_owned(),
            source: found.source.clone(),
            cards: hardware.cards().map(hash).collect(),
            disks: hardware.disks.iter().map(hash).collect(),
            hosts: hardware.wsl_host.iter().map(hash).collect(),
        }
    }

    fn read(path: &Path) -> Option<Self> {
        private::read(path).ok()
    }

    /// Distinguishes a machine with new parts from a copy of its disk in another machine. Clones of a virtual machine
    /// have the same machine-id but different network cards, so the cards decide. If one side has no cards, the disks
    /// decide, and under WSL the name of the Windows computer.
    fn is_of(&self, hardware: &Record) -> bool {
        let pairs = [
            (&self.cards, &hardware.cards),
            (&self.disks, &hardware.disks),
            (&self.hosts, &hardware.hosts),
        ];
        let mut comparable = pairs
            .into_iter()
            .filter(|(kept, present)| !kept.is_empty() && !present.is_empty());
        comparable
            .next()
            .is_none_or(|(kept, present)| !kept.is_disjoint(present))
    }
}

/// Writes the file if its content has changed.
pub(super) fn keep(path: &Path, found: &Fingerprint, hardware: &Hardware) {
    let record = Record::new(found, hardware);
    if Record::read(path).as_ref() != Some(&record)
        && let Err(error) = private::write(path, &record)
    {
        log::debug!("The fingerprint cannot be stored in {}: {error}", path.display());
    }
}

/// The stored fingerprint of this machine.
pub(super) fn recall(path: &Path, hardware: &Hardware) -> Option<Fingerprint> {
    let record = Record::read(path).filter(|record| record.v == VERSION)?;
    let grade = Grade::ALL.into_iter().find(|grade| grade.name() == record.grade)?;
    let found = Fingerprint {
        value: record.fingerprint.clone(),
        grade,
        source: record.source.clone(),
    };
    record.is_of(&Record::new(&found, hardware)).then_some(found)
}

/// Under WSL: whether nothing in the file shows that this computer has written it.
pub(super) fn may_be_of_image(path: &Path, found: &Fingerprint, present: &Hardware) -> bool {
    let own = Record::new(found, present);
    let is_foreign = |kept: Record| {
        kept.cards.is_disjoint(&own.cards) && kept.disks.is_disjoint(&own.disks) && kept.hosts.is_disjoint(&own.hosts)
    };
    present.wsl_host.is_some() && Record::read(path).is_some_and(is_foreign)
}

/// The file's name. It depends on the machine, because a home directory can be shared, and on the product.
pub(super) fn file_name(hardware: &Hardware, prefix: &str) -> String {
    let id = hardware.anchor().unwrap_or_default();
    let text = ["usher machine v1", id, &prefix.to_uppercase()].join("\0");
    format!("machine-{}.json", hex(&sha256(text)[..16]))
}

/// The stems of the files in the state directory. They include lock files, which remain when a token is deleted.
pub(super) fn state_files(directory: Option<&Path>) -> BTreeSet<String> {
    let entries = directory.and_then(|directory| fs::read_dir(directory).ok());
    let stem = |entry: std::io::Result<fs::DirEntry>| {
        let path = entry.ok()?.path();
        Some(path.file_stem()?.to_str()?.to_owned())
    };
    entries.into_iter().flatten().filter_map(stem).collect()
}
