//! The recent digests of a node's ledger, which it keeps for comparisons with other nodes.

use std::collections::VecDeque;

use ledger::digest::Digest;

/// Digests are stored for entries whose index is a multiple of this.
const DIGEST_EVERY: u64 = 64;

/// How many digests are stored.
const DIGESTS_KEPT: usize = 256;

/// The newest digests of a ledger, with the index of the entry after which each was taken.
#[derive(Debug, Default)]
pub(crate) struct Digests(VecDeque<(u64, Digest)>);

impl Digests {
    /// Stores the digest after entry `index`, if the index is a multiple of [`DIGEST_EVERY`].
    pub(crate) fn record(&mut self, index: u64, digest: impl FnOnce() -> Digest) {
        if index.is_multiple_of(DIGEST_EVERY) {
            if self.0.len() == DIGESTS_KEPT {
                self.0.pop_front();
            }
            self.0.push_back((index, digest()));
        }
    }

    pub(crate) fn all(&self) -> Vec<(u64, Digest)> {
        self.0.iter().copied().collect()
    }
}
