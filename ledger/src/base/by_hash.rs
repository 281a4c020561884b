//! Finds rows by a hash that they contain, without a second copy of each hash.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use crate::packed::Packed;
use crate::tag_table::{SPREAD, Tag, TagTable};

/// The number of hash tables. A table is copied when it grows, which blocks the ledger, so the index uses many small
/// tables.
const TABLES: u8 = 64;

/// Maps 38 bits from the start of a hash, called its `Place`, to the keys of the rows with that hash. Different hashes
/// can share a place, so callers must compare the full hash with the row's.
#[derive(Debug)]
pub(crate) struct ByHash<K: Copy + Ord> {
    /// The lowest row key of each place. The tables are allocated at the first insert.
    lowest: Vec<TagTable<K>>,
    /// The other row keys of each place. Thousands of cloned machines can have the same hash.
    further: Packed<(Place, K)>,
    len: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Place {
    table: u8,
    tag: Tag,
}

impl Place {
    fn of(hash: &[u8]) -> Self {
        // The multiplication also spreads the small counters that tests use as hashes.
        let start = u64::from_be_bytes(std::array::from_fn(|at| hash[at]));
        let mixed = (start ^ (start >> 32)).wrapping_mul(SPREAD);
        Self {
            table: mixed.to_be_bytes()[4] % TABLES,
            tag: Tag::new((mixed >> 32) as u32).unwrap_or(Tag::MIN),
        }
    }

    const fn table(self) -> usize {
        self.table as usize
    }
}

impl<K: Copy + Ord> Default for ByHash<K> {
    fn default() -> Self {
        Self {
            lowest: Vec::new(),
            further: Packed::default(),
            len: 0,
        }
    }
}

impl<K: Copy + Ord> ByHash<K> {
    /// Builds the index. It fills one table at a time, so that the table stays in the CPU cache.
    pub(crate) fn of<'a, const N: usize>(rows: impl Iterator<Item = (&'a [u8; N], K)>) -> Self {
        let mut groups = vec![Vec::new(); TABLES.into()];
        for (hash, key) in rows {
            let place = Place::of(hash);
            groups[place.table()].push((place, key));
        }
        let mut index = Self::default();
        for group in groups {
            if let Some(&(place, key)) = group.first() {
                *index.table_mut(place) = TagTable::for_tags(group.iter().map(|(place, _)| place.tag), key);
            }
            for (place, key) in group {
                index.insert_at(place, key);
            }
        }
        index
    }

    pub(crate) const fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn insert(&mut self, hash: &[u8], key: K) {
        self.insert_at(Place::of(hash), key);
    }

    fn insert_at(&mut self, place: Place, key: K) {
        let is_new = self.table_mut(place).insert(place.tag, key).is_none_or(|other| {
            self.table_mut(place).insert(place.tag, key.min(other));
            other != key && self.further.insert((place, key.max(other)), ()).is_none()
        });
        self.len += usize::from(is_new);
    }

    pub(crate) fn remove(&mut self, hash: &[u8], key: K) {
        let place = Place::of(hash);
        if self.lowest_at(place) != Some(key) {
            self.len -= usize::from(self.further.remove((place, key)).is_some());
            return;
        }
        let next = self.further.range((place, key)..).next().map(|(entry, ())| *entry);
        if let Some((_, next)) = next.filter(|(of, _)| *of == place) {
            self.further.remove((place, next));
            self.table_mut(place).insert(place.tag, next);
        } else {
            self.table_mut(place).remove(place.tag);
        }
        self.len -= 1;
    }

    /// The keys of the rows whose hash starts with the same eight bytes, and rarely of other rows, in key order. `all`
    /// is the range of possible keys.
    pub(crate) fn candidates(
        &self,
        hash: &[u8],
        all: RangeInclusive<K>,
    ) -> impl DoubleEndedIterator<Item = K> + use<'_, K> {
        let place = Place::of(hash);
        let lowest = self.lowest_at(place);
        let further = self.further.range((place, *all.start())..=(place, *all.end()));
        lowest.into_iter().chain(further.map(|((_, key), ())| *key))
    }

    /// Whether no two rows have the same hash.
    pub(crate) fn is_unique<H: Ord>(&self, hash_of: impl Fn(K) -> H) -> bool {
        let similar = self
            .further
            .iter()
            .map(|((place, key), ())| [self.lowest_at(*place), Some(*key)]);
        let keys: BTreeSet<K> = similar.flatten().flatten().collect();
        keys.len() == keys.into_iter().map(hash_of).collect::<BTreeSet<_>>().len()
    }

    fn lowest_at(&self, place: Place) -> Option<K> {
        self.lowest.get(place.table())?.get(place.tag)
    }

    fn table_mut(&mut self, place: Place) -> &mut TagTable<K> {
        if self.lowest.is_empty() {
            self.lowest = vec![TagTable::EMPTY; TABLES.into()];
        }
        &mut self.lowest[place.table()]
    }
}

/// Two indexes are equal if their entries are, whatever the sizes of their tables.
impl<K: Copy + Ord> PartialEq for ByHash<K> {
    fn eq(&self, other: &Self) -> bool {
        let mut tables = self.lowest.iter().zip(&other.lowest);
        (self.len, &self.further) == (other.len, &other.further)
            && tables.all(|(own, others)| own.iter().all(|(tag, key)| others.get(tag) == Some(key)))
    }
}

impl<K: Copy + Ord> Eq for ByHash<K> {}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn hashes_with_the_same_start_are_distinguished() {
        let mut hashes = [[1; 32], [1; 32], [2; 32], [1; 32]];
        hashes[1][8] = 0;
        let mut index = ByHash::of(hashes.iter().zip(0..));
        assert!(!index.is_unique(|at: usize| hashes[at]));
        index.remove(&hashes[0], 0);
        assert!(index.is_unique(|at| hashes[at]));
        assert!(index.candidates(&hashes[3], 0..=9).eq([1, 3]));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn the_index_behaves_like_a_set_of_pairs(steps in prop::collection::vec((any::<bool>(), 0..6_u8, 0..4_u8), 0..100)) {
            let (mut index, mut pairs) = (ByHash::default(), BTreeSet::new());
            let built = |pairs: &BTreeSet<([u8; 8], u8)>| ByHash::of(pairs.iter().map(|(hash, key)| (hash, *key)));
            for (adds, byte, key) in steps {
                let hash = [byte; 8];
                if adds {
                    index.insert(&hash, key);
                    pairs.insert((hash, key));
                } else {
                    index.remove(&hash, key);
                    pairs.remove(&(hash, key));
                }
                let expected = pairs.range((hash, 0)..=(hash, 9)).map(|(_, key)| *key);
                prop_assert!(index.candidates(&hash, 0..=9).eq(expected));
                prop_assert_eq!((index.len(), &index), (pairs.len(), &built(&pairs)));
                let shifted = pairs.iter().map(|(hash, key)| (*hash, key + 1)).collect();
                prop_assert_eq!(index == built(&shifted), pairs.is_empty());
            }
        }
    }
}
