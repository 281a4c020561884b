//! The certificate that a peer presents; a joining node may have made it itself.
//!
//! Property: it is accepted or rejected, and the result does not depend on the node that it is compared with.

use ledger::id::{ClusterId, NodeId};
use raft::fuzzing::certificate;

use crate::memory::bounded;

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let (cluster, other) = (ClusterId::from_bytes([7; 16]), ClusterId::from_bytes([8; 16]));
    let (spki, is_node) = bounded(bytes, || certificate(cluster, NodeId::new(2), bytes));
    assert_eq!(certificate(other, NodeId::new(9), bytes).0, spki);
    assert!(!is_node || spki.is_some(), "a node's certificate has a key");
}
