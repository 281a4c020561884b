//! Typed access to the ledger's [documents](ledger::document). A caller reads documents, decides, and commits a
//! [`Transaction`], which fails if a document that it replaces has changed meanwhile.
//!
//! Bodies are JSON. A later release may add members with defaults, but must not rename or remove any. Secrets in a body
//! must be encrypted.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::command::{Command, Proposal, Request};
use ledger::document::{self, AuditNote, Collection, DocumentKey, DocumentWrite, LicenseChange, WriteDocuments};
use ledger::id::{DocumentId, LicenseId, RequestId, Seq};
use ledger::outcome::{Outcome, Rejection};
use ledger::time::Span;
use ledger::write::Write;
use raft::platform::Entropy;
use raft::{Cluster, ProposeError};
use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest, Sha256};

/// The id of the only document of a collection, such as settings.
pub const ONLY: DocumentId = DocumentId::from_bytes([0; DocumentId::BYTES]);

/// How long a worker's transaction may take to reach the ledger.
const COMMIT_VALID: Span = Span::from_secs(30);

/// A type that is stored as a document.
pub trait Document: Serialize + DeserializeOwned {
    /// The collection that stores this type. No other type may use it.
    const COLLECTION: Collection;

    /// An optional journal: a second collection, to which each transaction adds a list of the ids that it has written.
    /// A worker can then track changes in a large collection without scanning it. The worker must delete the lists it
    /// has read.
    const JOURNAL: Option<Collection> = None;
}

/// A document as it was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stored<T> {
    pub id: DocumentId,
    pub revision: Seq,
    /// The document's content.
    pub value: T,
}

impl<T: Document> Stored<T> {
    /// Decodes a row. An unreadable row is logged and skipped. It cannot be overwritten by accident, because callers
    /// never get its revision.
    pub fn decode(row: &document::Document) -> Option<Self> {
        let value = serde_json::from_str(&row.body)
            .inspect_err(|error| tracing::error!(key = ?row.key, column = error.column(), "could not read a document"));
        Some(Self {
            id: row.key.id,
            revision: row.revision,
            value: value.ok()?,
        })
    }
}

/// Derives a document id from a name with several parts, such as the kind of a mail and the id of its subject.
pub fn id_of(parts: &[&str]) -> DocumentId {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update((part.len() as u64).to_be_bytes());
        hash.update(part);
    }
    let hash = hash.finalize();
    DocumentId::from_bytes(std::array::from_fn(|at| hash[at]))
}

/// Reads a document.
pub fn get<T: Document>(ledger: &Ledger, id: DocumentId) -> Option<Stored<T>> {
    ledger.document(key::<T>(id)).and_then(Stored::decode)
}

/// Whether a document exists.
pub fn exists<T: Document>(ledger: &Ledger, id: DocumentId) -> bool {
    ledger.document(key::<T>(id)).is_some()
}

/// Reads a collection in id order. The iterator decodes the documents lazily. Iterate after releasing the ledger's
/// lock, because seat calls wait for that lock.
pub fn all<T: Document>(ledger: &Ledger) -> impl DoubleEndedIterator<Item = Stored<T>> + use<T> {
    let rows: Vec<_> = ledger.documents(T::COLLECTION, None).cloned().collect();
    rows.into_iter().filter_map(|row| Stored::decode(&row))
}

/// Reads a large collection in the order of its ids. The ledger is locked for one row at a time.
pub fn each<T: Document>(cluster: &Cluster, mut after: Option<DocumentId>) -> impl Iterator<Item = Stored<T>> {
    std::iter::from_fn(move || {
        loop {
            let row = cluster.ledger(|ledger| ledger.documents(T::COLLECTION, after).next().cloned())?;
            after = Some(row.key.id);
            if let Some(stored) = Stored::decode(&row) {
                return Some(stored);
            }
        }
    })
}

const fn key<T: Document>(id: DocumentId) -> DocumentKey {
    DocumentKey {
        collection: T::COLLECTION,
        id,
    }
}

/// Why a transaction was not committed, or why its outcome is unknown.
#[derive(Debug, Clone, thiserror::Error)]
pub enum CommitError {
    /// Nothing was changed. After [`Rejection::DocumentChanged`], read again and repeat.
    #[error(transparent)]
    Rejected(#[from] Rejection),
    /// The cluster did not answer.
    #[error(transparent)]
    Unavailable(#[from] ProposeError),
}

/// The precondition of a write: the state in which the writer saw the document. The ledger rejects the write if the
/// document is in another state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expected {
    /// There is no document.
    Absent,
    /// The document has this revision.
    Revision(Seq),
    /// The caller has seen an outdated version, so the write must fail. It is still proposed, because it may be a retry
    /// of a call that succeeded, and only the ledger can recognise that.
    Outdated,
}

impl From<Option<Seq>> for Expected {
    fn from(read: Option<Seq>) -> Self {
        read.map_or(Self::Absent, Self::Revision)
    }
}

impl Expected {
    fn if_revision(self) -> Option<Seq> {
        match self {
            Self::Absent => None,
            Self::Revision(revision) => Some(revision),
            // No command has sequence number 0, so this never matches a document's revision.
            Self::Outdated => Some(Seq::default()),
        }
    }
}

/// Changes that happen together or not at all.
#[derive(Debug, Clone, Default)]
pub struct Transaction {
    changes: WriteDocuments,
    /// For each journal, the id and the content of the list that this transaction adds.
    journals: BTreeMap<Collection, (DocumentId, Vec<DocumentId>)>,
}

impl Transaction {
    /// Creates or replaces a document. `read` is the revision that was read; `None` if there was no document.
    pub fn put<T: Document>(&mut self, id: DocumentId, read: impl Into<Expected>, value: &T) -> &mut Self {
        let body = serde_json::to_string(value).expect("documents are plain data whose maps have text keys");
        self.write::<T>(id, read.into().if_revision(), Some(body))
    }

    /// Stores a document that was read and then changed.
    pub fn update<T: Document>(&mut self, changed: &Stored<T>) -> &mut Self {
        self.put(changed.id, Some(changed.revision), &changed.value)
    }

    pub fn delete<T: Document>(&mut self, read: &Stored<T>) -> &mut Self {
        self.delete_at::<T>(read.id, read.revision)
    }

    /// Makes the transaction fail if this document exists when the transaction is applied.
    pub fn expect_absent<T: Document>(&mut self, id: DocumentId) -> &mut Self {
        self.write::<T>(id, None, None)
    }

    pub(crate) fn delete_at<T: Document>(&mut self, id: DocumentId, revision: Seq) -> &mut Self {
        self.write::<T>(id, Some(revision), None)
    }

    /// Deletes one list of ids from a [journal](Document::JOURNAL).
    pub(crate) fn delete_list(&mut self, list: &document::Document) {
        self.changes.writes.push(DocumentWrite {
            key: list.key,
            if_revision: Some(list.revision),
            body: None,
        });
    }

    fn write<T: Document>(&mut self, id: DocumentId, read: Option<Seq>, body: Option<String>) -> &mut Self {
        if let Some(journal) = T::JOURNAL {
            // The list's id is derived from the first write. Two transactions get the same list id only if they replace
            // the same revision of a document, and then they conflict anyway.
            let new = || {
                (
                    id_of(&[&id.to_string(), &read.unwrap_or_default().to_string()]),
                    Vec::new(),
                )
            };
            self.journals.entry(journal).or_insert_with(new).1.push(id);
        }
        self.changes.writes.push(DocumentWrite {
            key: key::<T>(id),
            if_revision: read,
            body: body.map(Into::into),
        });
        self
    }

    /// Sets the license change of this transaction. A transaction can change at most one license.
    pub fn license(&mut self, change: LicenseChange) -> &mut Self {
        self.changes.license = Some(change);
        self
    }

    /// The license that this transaction creates or changes.
    pub fn written_license(&self) -> Option<LicenseId> {
        Some(match self.changes.license.as_ref()? {
            LicenseChange::Create(new) => new.id,
            LicenseChange::Update(update) => update.id,
            LicenseChange::Act { license, .. } => *license,
            LicenseChange::Set(set) => set.license.id(),
            LicenseChange::Put(put) => put.license.id(),
            LicenseChange::State(state) => state.license.license.id(),
        })
    }

    /// The license that this transaction creates.
    pub fn new_license(&self) -> Option<LicenseId> {
        let write = match self.changes.license.as_ref()? {
            LicenseChange::Create(new) => return Some(new.id),
            LicenseChange::Update(_) | LicenseChange::Act { .. } => return None,
            LicenseChange::Set(set) => &set.license,
            LicenseChange::Put(put) => &put.license,
            LicenseChange::State(state) => &state.license.license,
        };
        match write {
            Write::Create(new) => Some(new.id),
            Write::Update(_) => None,
        }
    }

    /// Records the transaction in the audit log. Every change that a person or an API token makes needs this.
    pub fn audit(&mut self, action: &'static str, subject: Option<&str>) -> &mut Self {
        self.changes.note = Some(AuditNote {
            action: action.into(),
            subject: subject.map(Into::into),
        });
        self
    }

    /// Whether the transaction changes nothing.
    pub fn is_empty(&self) -> bool {
        self.changes == WriteDocuments::default()
    }

    /// Whether the transaction writes this document.
    pub fn writes<T: Document>(&self, id: DocumentId) -> bool {
        self.changes.writes.iter().any(|write| write.key == key::<T>(id))
    }

    /// Whether the transaction has reached half of a size limit. A long series of changes should then continue in a new
    /// transaction.
    pub fn is_half_full(&self) -> bool {
        let bodies = self.changes.writes.iter().filter_map(|write| write.body.as_deref());
        let bytes: usize = bodies.map(str::len).sum();
        self.changes.writes.len() >= document::WRITES_MAX / 2 || bytes >= document::BODY_BYTES_MAX / 2
    }

    /// Converts the transaction to the command that commits it.
    pub fn command(mut self) -> Command {
        for (collection, (id, written)) in self.journals {
            self.changes.writes.push(DocumentWrite {
                key: DocumentKey { collection, id },
                if_revision: None,
                body: Some(serde_json::json!(written).to_string().into()),
            });
        }
        Command::WriteDocuments(Box::new(self.changes))
    }

    /// Commits the transaction on behalf of the cluster, and waits until this node has applied it.
    pub async fn commit(self, cluster: &Cluster, entropy: &dyn Entropy) -> Result<(), CommitError> {
        // Use a request id, so that a command that is forwarded twice is recognised instead of conflicting with its
        // first copy.
        let mut id = [0; RequestId::BYTES];
        entropy.fill(&mut id);
        let proposal = Proposal {
            request: Some(Request {
                id: RequestId::from_bytes(id),
                content: [0; 8],
            }),
            not_after: Some(cluster.ledger(Ledger::at).after(COMMIT_VALID)),
            ..Proposal::by_system(self.command())
        };
        let applied = cluster.propose(proposal).await?;
        if cluster.ledger(Ledger::seq) < applied.seq {
            cluster.barrier().await.map_err(|_| ProposeError::OutcomeUnknown)?;
        }
        match applied.outcome {
            Outcome::Rejected(rejection) => Err(rejection.into()),
            _ => Ok(()),
        }
    }
}

/// Whether workers should run on this node, because it is the leader. Two nodes can briefly both believe that, so a
/// worker must commit a claim on a job before it calls another service.
pub fn works_here(cluster: &Cluster) -> bool {
    // The first node leads a moment before it has created the cluster.
    cluster.known_leader().leader == Some(cluster.me()) && cluster.ledger(|ledger| ledger.cluster_id().is_some())
}
