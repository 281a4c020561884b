//! Consistency proofs (RFC 6962, section 2.1.2). Such a proof shows that an audit log starts with all records of an
//! earlier version of that log.

use std::ops::Range;

use crate::merkle::TreeHash;

/// The ranges of records whose subtree hashes form the proof from size `old` to size `new`, in proof order. Each range
/// borders on the tree path to the last old record, so the proof can be built as long as that record is not deleted.
pub fn proof_ranges(old: u64, new: u64) -> Vec<Range<u64>> {
    let (mut ranges, mut tree) = (Vec::new(), 0..new);
    if old == 0 || old > new {
        return ranges;
    }
    while old < tree.end {
        let middle = tree.start + (1 << (tree.end - tree.start - 1).ilog2());
        if old <= middle {
            ranges.push(middle..tree.end);
            tree.end = middle;
        } else {
            ranges.push(tree.start..middle);
            tree.start = middle;
        }
    }
    // A remaining range that starts at 0 is the whole old tree. The verifier knows its root, so the proof omits it.
    if tree.start > 0 {
        ranges.push(tree);
    }
    ranges.reverse();
    ranges
}

/// Whether the proof shows that the new tree continues the old one. Each is given by its size and root.
pub fn is_consistent((old, old_root): (u64, TreeHash), (new, new_root): (u64, TreeHash), proof: &[TreeHash]) -> bool {
    let ranges = proof_ranges(old, new);
    if old > new || ranges.len() != proof.len() {
        return false;
    }
    if old == 0 {
        return old_root == TreeHash::empty() && (new > 0 || new_root == old_root);
    }
    let (mut of_old, mut of_new) = (old_root, old_root);
    for (range, &hash) in ranges.iter().zip(proof) {
        (of_old, of_new) = match range.end.cmp(&old) {
            std::cmp::Ordering::Equal => (hash, hash),
            std::cmp::Ordering::Less => (TreeHash::node(hash, of_old), TreeHash::node(hash, of_new)),
            std::cmp::Ordering::Greater => (of_old, TreeHash::node(of_new, hash)),
        };
    }
    (of_old, of_new) == (old_root, new_root)
}
