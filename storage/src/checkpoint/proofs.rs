//! Hashes of parts of the stored audit tree, and consistency proofs made of them.

use std::ops::Range;

use ledger::consistency::proof_ranges;
use ledger::merkle::{Frontier, TreeHash};

use super::StateFile;
use super::pruned_hashes::Stored;
use super::view::View;
use crate::error::Error;

/// The height of the subtrees that are read as one block. Their hashes never change, so they are cached.
const BLOCK_LEVEL: u32 = 12;

impl StateFile {
    /// The hash of the audit tree's subtree for a range of records. For `0..size`, it is the root at that size. `None`
    /// if this node lacks records in the range, or if a merged hash of deleted records crosses one of its ends.
    ///
    /// # Errors
    ///
    /// As [`StateFile::audit`].
    pub async fn audit_hash(&self, range: Range<u64>) -> Result<Option<TreeHash>, Error> {
        let (mut tree, mut next) = (Frontier::default(), range.start);
        while next < range.end {
            let Some((level, hash)) = self.subtree(next, (range.end - next).ilog2().min(BLOCK_LEVEL)).await? else {
                return Ok(None);
            };
            next += 1 << level;
            if next > range.end || !append(&mut tree, level, hash) {
                return Ok(None);
            }
        }
        Ok(Some(tree.root()))
    }

    /// The proof that the first `new` records begin with the first `old`. `None` as for [`StateFile::audit_hash`].
    ///
    /// # Errors
    ///
    /// As [`StateFile::audit`].
    pub async fn audit_consistency(&self, old: u64, new: u64) -> Result<Option<Vec<TreeHash>>, Error> {
        let mut proof = Vec::new();
        for range in proof_ranges(old, new) {
            let Some(hash) = self.audit_hash(range).await? else {
                return Ok(None);
            };
            proof.push(hash);
        }
        Ok((old <= new).then_some(proof))
    }

    async fn subtree(&self, first: u64, level: u32) -> Result<Option<(u32, TreeHash)>, Error> {
        let known = self.shared.held().audit_blocks.get(&first).copied();
        let known = known.filter(|_| level == BLOCK_LEVEL);
        let found = self.read(move |view| view.subtree(first, level, known)).await?;
        if let Some((BLOCK_LEVEL, hash)) = found {
            self.shared.held().audit_blocks.insert(first, hash);
        }
        Ok(found)
    }
}

impl View {
    /// The height and hash of the subtree that starts at `first`. The height exceeds `level` if a larger subtree was
    /// deleted as a whole. `known` is the cached hash for `level`.
    fn subtree(&self, first: u64, level: u32, known: Option<TreeHash>) -> Result<Option<(u32, TreeHash)>, Error> {
        let deleted = self.gone(&(first..first + 1), 1)?.pop();
        if let Some(hash) = known.filter(|_| deleted.is_none_or(|gone| u32::from(gone.level) <= level)) {
            return Ok(Some((level, hash)));
        }
        let mut tree = Frontier::default();
        self.walk(&(first..first + (1 << level)), |stored| {
            stored.first() == first + tree.size()
                && match stored {
                    Stored::Leaf(record) => append(&mut tree, 0, TreeHash::leaf(&record.leaf)),
                    Stored::Gone(gone) => append(&mut tree, gone.level.into(), gone.hash),
                }
        })?;
        Ok((tree.size() >= 1 << level).then(|| (tree.size().ilog2(), tree.root())))
    }
}

/// Appends a subtree if the tree's size is a multiple of the subtree's size. Returns whether it did.
fn append(tree: &mut Frontier, level: u32, hash: TreeHash) -> bool {
    let fitting = u8::try_from(level)
        .ok()
        .filter(|_| tree.size().trailing_zeros() >= level);
    fitting.inspect(|level| tree.append_subtree(*level, hash)).is_some()
}
