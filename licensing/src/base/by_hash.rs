//! Finds rows by a hash that they contain, without a second copy of each hash.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use crate::packed::Packed;

/// The keys of rows under the first eight bytes of their hashes. Callers compare the whole hash with the row's.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ByHash<K: Copy + Ord>(Packed<(u64, K)>);

impl<K: Copy + Ord> Default for ByHash<K> {
    fn default() -> Self {
        Self(Packed::default())
    }
}

impl<K: Copy + Ord> ByHash<K> {
    pub(crate) fn of<'a, const N: usize>(rows: impl Iterator<Item = (&'a [u8; N], K)>) -> Self {
        Self(rows.map(|(hash, key)| ((prefix(hash), key), ())).collect())
    }

    pub(crate) const fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn insert(&mut self, hash: &[u8], key: K) {
        self.0.insert((prefix(hash), key), ());
    }

    pub(crate) fn remove(&mut self, hash: &[u8], key: K) {
        self.0.remove((prefix(hash), key));
    }

    /// The rows whose hash starts like this one, in key order. `all` are the possible keys.
    pub(crate) fn candidates(
        &self,
        hash: &[u8],
        all: RangeInclusive<K>,
    ) -> impl DoubleEndedIterator<Item = K> + use<'_, K> {
        let wanted = prefix(hash);
        let found = self.0.range((wanted, *all.start())..=(wanted, *all.end()));
        found.map(|((_, key), ())| *key)
    }

    /// Whether no two rows have the same hash.
    pub(crate) fn is_unique<H: Ord>(&self, hash_of: impl Fn(K) -> H) -> bool {
        let entries = || self.0.iter().map(|(entry, ())| entry);
        let neighbours = entries().zip(entries().skip(1));
        let similar = neighbours.filter(|(one, next)| one.0 == next.0);
        let keys: BTreeSet<K> = similar.flat_map(|(one, next)| [one.1, next.1]).collect();
        keys.len() == keys.into_iter().map(hash_of).collect::<BTreeSet<_>>().len()
    }
}

fn prefix(hash: &[u8]) -> u64 {
    u64::from_be_bytes(std::array::from_fn(|at| hash[at]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_with_the_same_start_are_told_apart() {
        let mut hashes = [[1; 32], [1; 32], [2; 32], [1; 32]];
        hashes[1][8] = 0;
        let mut index = ByHash::of(hashes.iter().zip(0..));
        assert!(!index.is_unique(|at: usize| hashes[at]));
        index.remove(&hashes[0], 0);
        assert!(index.is_unique(|at| hashes[at]));
        assert!(index.candidates(&hashes[3], 0..=9).eq([1, 3]));
    }
}
