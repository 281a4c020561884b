//! Data that raft gives to storage: entries, votes, positions, memberships. The first byte selects the kind.
//!
//! Property: reading and writing preserve it, and the commands of an entry are unchanged.

use raft::fuzzing::{Stored, commands, entry};

use crate::choose;
use crate::memory::bounded;

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let Some((stored, bytes)) = choose(&Stored::ALL, bytes) else {
        return;
    };
    let Ok(written) = bounded(&bytes, || stored.again(&bytes)) else {
        return;
    };
    assert_eq!(stored.again(&written).expect("written values can be read"), written);
    if stored == Stored::Entry
        && let Some(told) = commands(&bytes)
    {
        let again = commands(&entry((*told).clone())).expect("an entry of commands has commands");
        assert_eq!(again, told);
    }
}
