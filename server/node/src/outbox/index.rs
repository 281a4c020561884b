//! The in-memory index of an outbox: the next step for each document, and when that step is due.

use std::collections::{BTreeMap, BTreeSet};

use ledger::id::DocumentId;
use ledger::time::At;

use crate::documents::Document;

/// The maximum number of documents that one round takes from a queue.
const DUE_MAX: usize = 1_000;

/// The next step for a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    /// Try to send the document. The id is that of the document that describes the destination.
    Send(DocumentId),
    /// Remove the secret from the document.
    Erase,
    Delete,
}

/// A document's next step, and when it is due.
#[derive(Debug, Clone, Copy)]
pub struct Next {
    pub step: Step,
    pub at: At,
}

/// A document of an outbox.
pub trait Scheduled: Document {
    /// The rank of deferred retries, if this outbox has them. They have a separate limit, so that they cannot crowd out
    /// other documents.
    const DEFERRED_RANK: Option<u8> = None;

    fn next(&self) -> Next;

    /// Due documents with a lower rank are sent first.
    fn rank(&self) -> u8 {
        0
    }

    /// The most documents of a rank that may wait for [`Step::Erase`], and separately for [`Step::Delete`]. Beyond this
    /// limit, the oldest become due early.
    fn finished_max(rank: u8) -> usize;
}

#[derive(Debug, Default)]
pub(super) struct Index {
    places: BTreeMap<DocumentId, (u8, Next)>,
    /// One queue for each rank and step, sorted by due time.
    queues: BTreeMap<(u8, Step), BTreeSet<(At, DocumentId)>>,
}

impl Index {
    /// Moves a document to its rank and next step. `None` removes it.
    pub(super) fn place(&mut self, id: DocumentId, place: Option<(u8, Next)>) {
        if let Some((rank, next)) = self.places.remove(&id)
            && let Some(queue) = self.queues.get_mut(&(rank, next.step))
        {
            queue.remove(&(next.at, id));
            if queue.is_empty() {
                self.queues.remove(&(rank, next.step));
            }
        }
        if let Some((rank, next)) = place {
            self.places.insert(id, (rank, next));
            self.queues.entry((rank, next.step)).or_default().insert((next.at, id));
        }
    }

    pub(super) fn pending(&self) -> usize {
        let sending = self
            .queues
            .iter()
            .filter(|((_, step), _)| matches!(step, Step::Send(_)));
        sending.map(|(_, queue)| queue.len()).sum()
    }

    /// The length of the longest queue of documents that wait to be deleted.
    pub(super) fn finished(&self) -> usize {
        let finished = self.queues.iter().filter(|((_, step), _)| *step == Step::Delete);
        finished.map(|(_, queue)| queue.len()).max().unwrap_or(0)
    }

    pub(super) fn count(&self, rank: u8) -> usize {
        let ranked = self.queues.iter().filter(|((other, _), _)| *other == rank);
        ranked.map(|(_, queue)| queue.len()).sum()
    }

    pub(super) fn due(&self, now: At, finished_max: impl Fn(u8) -> usize) -> Vec<(DocumentId, Step)> {
        let mut due = Vec::new();
        for (&(rank, step), queue) in &self.queues {
            let excess = match step {
                Step::Send(_) => 0,
                Step::Erase | Step::Delete => queue.len().saturating_sub(finished_max(rank)),
            };
            let first = queue.iter().take(DUE_MAX).enumerate();
            let first = first.take_while(|(nth, (at, _))| *nth < excess || *at <= now);
            due.extend(first.map(|(_, (_, id))| (*id, step)));
        }
        due
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::documents::ONLY;

    #[test]
    fn due_documents_are_ordered_by_rank_and_excess_finished_ones_are_due_early() {
        let (mut index, send) = (Index::default(), Step::Send(ONLY));
        let finished = [(30, 0), (10, 0), (20, 0), (5, 1)].map(|(ms, rank)| (ms, rank, Step::Delete));
        let pending = [(1, 1), (2, 0), (3, 0), (30, 0)].map(|(ms, rank)| (ms, rank, send));
        for (ms, rank, step) in pending.into_iter().chain(finished) {
            let id = DocumentId::from_bytes([ms; 16]);
            index.place(
                id,
                Some((
                    rank,
                    Next {
                        step,
                        at: At::from_ms(ms.into()),
                    },
                )),
            );
        }
        let due = |ms, max: fn(u8) -> usize| -> Vec<u8> {
            index
                .due(At::from_ms(ms), max)
                .iter()
                .map(|(id, _)| id.as_bytes()[0])
                .collect()
        };
        assert_eq!(index.pending(), 3);
        assert_eq!(due(0, |_| 3), [0_u8; 0]);
        assert_eq!(due(10, |_| 3), [2, 3, 10, 1, 5]);
        assert_eq!(due(0, |_| 1), [10, 20]);
    }
}
