//! Groups refusals with their retries: a program that retries in a loop counts as refused once.

use std::collections::BTreeMap;

use ledger::history::Refusal;
use ledger::id::HolderKey;
use ledger::time::{At, Span};

use crate::history::{History, What};

/// A refusal is a retry if the same holder was refused for the same reason at most this long before.
pub const RETRY_WITHIN: Span = Span::from_secs(600);

/// A refusal and its retries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Folded {
    /// The refused holder.
    pub(crate) holder: HolderKey,
    pub(crate) reason: Refusal,
    /// The time of the first refusal.
    pub(crate) first: At,
    /// The time of the last refusal.
    pub(crate) last: At,
    /// The number of attempts.
    pub(crate) tries: u64,
}

/// Whether a refusal at `later` is a retry of one at `earlier`. Both must have the same holder and reason.
pub fn is_retry(earlier: At, later: At) -> bool {
    later.since(earlier) <= RETRY_WITHIN
}

/// The refusals of a history, grouped with their retries, ordered by the first attempt.
pub(crate) fn fold_events(history: &History) -> Vec<Folded> {
    let mut folded: Vec<Folded> = Vec::new();
    let mut latest: BTreeMap<(HolderKey, Refusal), usize> = BTreeMap::new();
    for event in &history.events {
        let What::Refused(holder, reason) = event.what else {
            continue;
        };
        let known = latest.get(&(holder, reason)).copied();
        match known.map(|place| &mut folded[place]) {
            Some(row) if is_retry(row.last, event.at) => {
                row.last = event.at;
                row.tries += 1;
            }
            _ => {
                latest.insert((holder, reason), folded.len());
                folded.push(Folded {
                    holder,
                    reason,
                    first: event.at,
                    last: event.at,
                    tries: 1,
                });
            }
        }
    }
    folded
}
