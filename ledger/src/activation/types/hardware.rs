//! The hardware of an activated machine. A machine is still recognised after one of its parts was replaced.

use std::num::NonZeroU64;

use serde::{Deserialize, Serialize};

use crate::id::HolderKey;

/// A short keyed hash of one hardware part. The hash differs for each license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Part(NonZeroU64);

impl Part {
    /// Shortens a hash.
    pub const fn of(hash: HolderKey) -> Self {
        let whole = u128::from_be_bytes(*hash.as_bytes());
        #[allow(clippy::cast_possible_truncation, reason = "both halves are folded into one")]
        match NonZeroU64::new((whole ^ (whole >> 64).rotate_left(1)) as u64) {
            Some(short) => Self(short),
            None => Self(NonZeroU64::MAX),
        }
    }

    pub(crate) const fn get(self) -> u64 {
        self.0.get()
    }
}

/// The installed system, the board or disk, and the network adapter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hardware(pub [Option<Part>; 3]);

impl Hardware {
    pub fn is_empty(&self) -> bool {
        self.count() == 0
    }

    fn count(&self) -> usize {
        self.0.iter().flatten().count()
    }

    /// Whether both describe the same machine: at least two parts match, or each has only one part and that part
    /// matches.
    pub fn is_same(&self, other: &Self) -> bool {
        let pairs = self.0.iter().zip(other.0);
        let equal = pairs.filter(|(own, other)| own.is_some() && *own == other).count();
        equal >= 2 || (equal == 1 && self == other)
    }

    /// The index keys of this hardware. If [`Self::is_same`] is true for two values, they share at least one key.
    pub(crate) fn keys(&self) -> impl Iterator<Item = u64> + use<> {
        let [system, board, network] = self.0.map(|part| part.map(Part::get));
        let pair = |one: Option<u64>, other: Option<u64>| Some(one?.rotate_left(32) ^ other?);
        let only = system.or(board).or(network).filter(|_| self.count() == 1);
        [pair(system, board), pair(system, network), pair(board, network), only]
            .into_iter()
            .flatten()
    }
}
