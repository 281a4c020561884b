//! The file format of a record: logs, with the results that a released build gave for each entry.

use ledger::audit::AuditRecord;
use ledger::command::Entry;
use ledger::outcome::{Applied, Outcome, Rejection};
use ledger::{Changes, Ledger};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// The first bytes of a SHA-256.
pub(crate) type Hash = [u8; 8];

/// A log that begins with an empty ledger.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Log {
    /// The log's subject.
    pub(crate) name: String,
    /// The log's entries in order.
    pub(crate) steps: Vec<Step>,
}

/// An entry with its results.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Step {
    /// The entry in postcard, as the raft log stores it.
    pub(crate) entry: Vec<u8>,
    /// The entry's results.
    pub(crate) results: Results,
}

/// The results of an entry. All nodes of a cluster must agree on them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Results {
    /// Every refusal among the answers, in order.
    pub(crate) refusals: Vec<Rejection>,
    /// The answers.
    pub(crate) answers: Hash,
    /// The ledger's digest.
    pub(crate) ledger: Hash,
    /// The new audit leaves, if there are any.
    pub(crate) audit: Option<Hash>,
    /// The usage hours that were closed, if any were.
    pub(crate) usage: Option<Hash>,
}

impl Results {
    /// Applies an entry. Returns its results, and the answers and changes that they were calculated from.
    pub(crate) fn of(ledger: &mut Ledger, entry: &Entry) -> (Self, Vec<Applied>, Changes) {
        let answers = ledger.apply(entry);
        let changes = ledger.take_changes();
        let leaves = changes.audit.iter().map(|AuditRecord { index, leaf }| (index, leaf));
        let results = Self {
            refusals: answers.iter().flat_map(|applied| refusals(&applied.outcome)).collect(),
            answers: hash(&answers),
            ledger: shorten(ledger.digest().as_bytes()),
            audit: (!changes.audit.is_empty()).then(|| hash(&leaves.collect::<Vec<_>>())),
            usage: (!changes.usage.is_empty()).then(|| hash(&changes.usage)),
        };
        (results, answers, changes)
    }
}

/// The refusals in an answer. A heartbeat can have one for each session.
pub(crate) fn refusals(outcome: &Outcome) -> Vec<Rejection> {
    match outcome {
        Outcome::Rejected(rejection) => vec![rejection.clone()],
        Outcome::Beats(beats) => beats.iter().filter_map(|beat| beat.clone().err()).collect(),
        _ => Vec::new(),
    }
}

fn hash<T: Serialize>(value: &T) -> Hash {
    let bytes = postcard::to_vec(value).expect("the ledger's types are plain data, which postcard takes");
    shorten(&Sha256::digest(bytes).into())
}

fn shorten(hash: &[u8; 32]) -> Hash {
    *hash.first_chunk().expect("32 bytes are more than 8")
}
