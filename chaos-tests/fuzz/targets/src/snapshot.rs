//! A snapshot from a peer. If the first byte is odd, checksums, counts and digest are corrected first, so that changed
//! rows reach the code behind these checks.
//!
//! Property: a receiver can send an accepted snapshot on as equal frames. The resulting ledger has the promised digest,
//! and its indexes match its rows.

use ledger::invariants::{digest_follows_rows, indexes_follow_rows};
use storage::fuzzing::{mend, receive};

use crate::memory::bounded;

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let Some((first, stream)) = bytes.split_first() else {
        return;
    };
    let stream = if first % 2 == 1 { mend(stream) } else { stream.to_vec() };
    let Ok(received) = bounded(bytes, || receive(&stream)) else {
        return;
    };
    let again = receive(&received.again).expect("an accepted snapshot can be sent to other nodes");
    assert_eq!(again.again, received.again);
    match (received.ledger, again.ledger) {
        (Ok(ledger), Ok(sent_on)) => {
            assert_eq!(ledger.digest(), received.promised);
            assert_eq!(sent_on.digest(), received.promised);
            assert_eq!(indexes_follow_rows(&ledger), Ok(()));
            assert_eq!(digest_follows_rows(&ledger), Ok(()));
        }
        (Err(_), Err(_)) => {}
        (one, other) => panic!("one of two that say the same makes a ledger: {one:?}, {other:?}"),
    }
}
