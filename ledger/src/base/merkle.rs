//! The hash tree of the audit log (RFC 6962). Leaves are hashed with the prefix 0 and inner nodes with the prefix 1, so
//! that one cannot be presented as the other. The ledger keeps only the tree's frontier; the leaves are in the history.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::sha256::sha256;

/// A hash in the audit tree: of a leaf, an inner node or the whole tree.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TreeHash([u8; 32]);

impl TreeHash {
    /// Creates a hash from the bytes of one that was computed elsewhere.
    pub const fn from_bytes(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }

    /// The root of a tree without leaves.
    pub fn empty() -> Self {
        Self(sha256(&[]))
    }

    pub fn leaf(bytes: &[u8]) -> Self {
        Self(sha256(&[&[0], bytes]))
    }

    /// The hash of an inner node.
    pub fn node(left: Self, right: Self) -> Self {
        Self(sha256(&[&[1], &left.0, &right.0]))
    }
}

impl fmt::Display for TreeHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for TreeHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The frontier of a tree: one hash for each complete subtree, the largest first. It is sufficient for appending leaves
/// and computing the root, without the earlier leaves.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frontier {
    size: u64,
    subtrees: Vec<TreeHash>,
}

impl Frontier {
    /// The number of leaves.
    pub const fn size(&self) -> u64 {
        self.size
    }

    pub fn append(&mut self, leaf: &[u8]) {
        self.append_subtree(0, TreeHash::leaf(leaf));
    }

    /// Appends a complete subtree of two to the power of `level` leaves. The size must be a multiple of that number.
    pub fn append_subtree(&mut self, level: u8, mut hash: TreeHash) {
        // Each trailing one bit of the size is a complete subtree that merges with the new one.
        for _ in 0..(self.size >> level).trailing_ones() {
            let left = self
                .subtrees
                .pop()
                .expect("there is a subtree for each one bit of the size");
            hash = TreeHash::node(left, hash);
        }
        self.subtrees.push(hash);
        self.size += 1 << level;
    }

    /// The hash of the whole tree.
    pub fn root(&self) -> TreeHash {
        let mut smaller_first = self.subtrees.iter().rev().copied();
        let Some(smallest) = smaller_first.next() else {
            return TreeHash::empty();
        };
        smaller_first.fold(smallest, |right, left| TreeHash::node(left, right))
    }

    /// Whether the number of subtrees matches the size. Check this before using a stored frontier.
    pub fn is_sound(&self) -> bool {
        self.size < u64::MAX && self.subtrees.len() == self.size.count_ones() as usize
    }
}
