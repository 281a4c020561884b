//! An ordered map for tables and indexes with millions of entries.
//!
//! The nodes of a `BTreeMap` are half full if keys are inserted in ascending order, and two thirds full if keys are
//! random. This map wastes less memory. Its chunks are completely full with ascending keys. With random keys, a full
//! chunk moves entries to a neighbour before it is split.

use std::ops::{Bound, RangeBounds};
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::Relaxed;

/// A chunk with this many entries is full: it must move entries to a neighbour or be split.
const FULL: usize = 128;

/// A chunk with at most this many entries can take entries from a full neighbour. Two neighbours are merged if they
/// have at most this many entries together.
const NEARLY_FULL: usize = FULL * 7 / 8;

/// Each round of a search uses steps that are 2^`STEP_BITS` (eight) times smaller than in the round before.
const STEP_BITS: u32 = 3;

/// Values in the order of their keys; without values, a set.
#[derive(Debug)]
pub(crate) struct Packed<K, V = ()> {
    /// No chunk is empty.
    chunks: Vec<Chunk<K, V>>,
    /// The number of entries. It is a `u32` so that it shares a word with `last_place`: a ledger has many maps and is
    /// moved as a whole.
    len: u32,
    last_place: LastPlace,
}

/// The chunk and position where the last search ended. A command looks up the same key several times, so each search
/// tries this position first. It is only a hint: it may be outdated, and no result depends on it.
#[derive(Debug, Default)]
struct LastPlace(AtomicU32);

impl LastPlace {
    fn get(&self) -> (usize, usize) {
        let place = self.0.load(Relaxed) as usize;
        (place / FULL, place % FULL)
    }

    fn set(&self, chunk: usize, position: usize) {
        let place = u32::try_from(chunk * FULL + position).unwrap_or(0);
        self.0.store(place, Relaxed);
    }
}

#[derive(Debug)]
struct Chunk<K, V> {
    /// A copy of the first key, so that a search reads the entries of only one chunk.
    first: K,
    entries: Vec<(K, V)>,
}

impl<K, V> Default for Packed<K, V> {
    fn default() -> Self {
        Self {
            chunks: Vec::new(),
            len: 0,
            last_place: LastPlace::default(),
        }
    }
}

impl<K: Copy + Ord, V> Packed<K, V> {
    /// Builds a map from strictly ascending keys, and leaves free capacity in each chunk.
    pub(crate) fn from_ascending(mut rest: impl Iterator<Item = (K, V)>) -> Self {
        let (mut chunks, mut len) = (Vec::new(), 0);
        while let Some((first, value)) = rest.next() {
            let mut entries = Vec::with_capacity(FULL);
            entries.push((first, value));
            entries.extend(rest.by_ref().take(NEARLY_FULL - 1));
            debug_assert!(entries.is_sorted_by(|one, next| one.0 < next.0));
            len += entries.len();
            chunks.push(Chunk { first, entries });
        }
        Self {
            chunks,
            len: u32::try_from(len).expect("the memory of a node holds fewer rows"),
            ..Self::default()
        }
    }

    pub(crate) const fn len(&self) -> usize {
        self.len as usize
    }

    #[inline]
    pub(crate) fn get(&self, key: K) -> Option<&V> {
        // Fast path: each seat call searches many tables that are empty for most vendors.
        if self.len == 0 {
            return None;
        }
        let (chunk, at) = self.find(key).ok()?;
        Some(&self.chunks[chunk].entries[at].1)
    }

    pub(crate) fn get_mut(&mut self, key: K) -> Option<&mut V> {
        let (chunk, at) = self.find(key).ok()?;
        Some(&mut self.chunks[chunk].entries[at].1)
    }

    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = &(K, V)> {
        let mut entries = self.chunks.iter().flat_map(|chunk| &chunk.entries);
        // The range gives the iterator an exact length, so that collecting a large index allocates only once.
        (0..self.len()).map(move |_| entries.next().expect("the entries are counted"))
    }

    pub(crate) fn range<R: RangeBounds<K>>(
        &self,
        keys: R,
    ) -> impl DoubleEndedIterator<Item = &(K, V)> + use<'_, K, V, R> {
        let start = self.place(|key| !(keys.start_bound(), Bound::Unbounded).contains(key));
        let end = self.place(|key| (Bound::Unbounded, keys.end_bound()).contains(key));
        (start.0..self.chunks.len().min(end.0 + 1)).flat_map(move |chunk| {
            let entries = &self.chunks[chunk].entries;
            let from = if chunk == start.0 { start.1 } else { 0 };
            let to = if chunk == end.0 { end.1 } else { entries.len() };
            entries.get(from..to).unwrap_or_default()
        })
    }

    /// Returns the value that the key had.
    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        let (chunk, at) = match self.find(key) {
            Ok((chunk, at)) => return Some(std::mem::replace(&mut self.chunks[chunk].entries[at].1, value)),
            Err(place) => place,
        };
        if self.chunks.is_empty() {
            let entries = Vec::new();
            self.chunks.push(Chunk { first: key, entries });
        }
        let Chunk { first, entries } = &mut self.chunks[chunk];
        entries.insert(at, (key, value));
        *first = entries[0].0;
        self.len += 1;
        if entries.len() == FULL {
            self.make_space(chunk, at == FULL - 1 && chunk == self.chunks.len() - 1);
        }
        None
    }

    pub(crate) fn remove(&mut self, key: K) -> Option<V> {
        let (chunk, at) = self.find(key).ok()?;
        let Chunk { first, entries } = &mut self.chunks[chunk];
        let (_, value) = entries.remove(at);
        self.len -= 1;
        if let Some((key, _)) = entries.first() {
            *first = *key;
            let spare = NEARLY_FULL.saturating_sub(entries.len());
            if let Some(left) = self.pair_with_neighbour(chunk, spare) {
                self.divide(left, self.len_of_pair(left));
            }
        } else {
            self.chunks.remove(chunk);
        }
        Some(value)
    }

    /// Returns the chunk and position of a key. If the key is missing, returns as the error where it would be inserted.
    fn find(&self, key: K) -> Result<(usize, usize), (usize, usize)> {
        match self.place(|other| *other <= key) {
            (chunk, after @ 1..) if self.chunks[chunk].entries[after - 1].0 == key => Ok((chunk, after - 1)),
            place => Err(place),
        }
    }

    /// Finds the last key for which `is_before` is true. Returns its chunk and the position after it.
    fn place(&self, is_before: impl Fn(&K) -> bool) -> (usize, usize) {
        let starts_before = |chunk: &Chunk<K, V>| is_before(&chunk.first);
        let is_before = |(key, _): &(K, V)| is_before(key);
        let (mut chunk, mut position) = self.last_place.get();
        if !ends_at(&self.chunks, chunk + 1, starts_before) {
            let Some(found) = count_first(&self.chunks, starts_before).checked_sub(1) else {
                return (0, 0);
            };
            chunk = found;
        } else if ends_at(&self.chunks[chunk].entries, position, is_before) {
            return (chunk, position);
        }
        position = count_from_end(&self.chunks[chunk].entries, is_before);
        self.last_place.set(chunk, position);
        (chunk, position)
    }

    fn make_space(&mut self, full: usize, was_appended: bool) {
        if let Some(left) = self.pair_with_neighbour(full, NEARLY_FULL) {
            return self.divide(left, self.len_of_pair(left) / 2);
        }
        let (first, entries) = (self.chunks[full].first, Vec::with_capacity(FULL));
        self.chunks.insert(full + 1, Chunk { first, entries });
        self.divide(full, if was_appended { FULL - 1 } else { FULL / 2 });
    }

    /// Finds a neighbour of `chunk` with at most `len_max` entries. Returns the index of the left chunk of that pair.
    fn pair_with_neighbour(&self, chunk: usize, len_max: usize) -> Option<usize> {
        let fits = |neighbour: &usize| {
            self.chunks
                .get(*neighbour)
                .is_some_and(|it| it.entries.len() <= len_max)
        };
        let previous = chunk.checked_sub(1).filter(fits);
        previous.or_else(|| fits(&(chunk + 1)).then_some(chunk))
    }

    fn len_of_pair(&self, left: usize) -> usize {
        self.chunks[left].entries.len() + self.chunks[left + 1].entries.len()
    }

    /// Moves entries between a chunk and the next one, so that the first has `len` of them.
    fn divide(&mut self, left: usize, len: usize) {
        let (before, after) = self.chunks.split_at_mut(left + 1);
        let (entries, right) = (&mut before[left].entries, &mut after[0]);
        if let Some(missing) = len.checked_sub(entries.len()) {
            entries.extend(right.entries.drain(..missing));
        } else {
            right.entries.splice(..0, entries.drain(len..));
        }
        match right.entries.first() {
            Some((key, _)) => right.first = *key,
            None => drop(self.chunks.remove(left + 1)),
        }
    }
}

/// Whether `is_before` is true for exactly the first `count` items. False if `count` is 0.
fn ends_at<T>(items: &[T], count: usize, is_before: impl Fn(&T) -> bool) -> bool {
    let holds_at = |at: usize| items.get(at).is_some_and(&is_before);
    count > 0 && holds_at(count - 1) && !holds_at(count)
}

/// Like `partition_point`, but faster if the items are not in the CPU cache. A binary search must load each item before
/// it knows which to load next. This search advances in equal steps, so the CPU can prefetch several items at once.
fn count_first<T>(items: &[T], is_before: impl Fn(&T) -> bool) -> usize {
    // Fast path: new rows have the highest keys.
    if items.last().is_none_or(&is_before) {
        return items.len();
    }
    let (mut count, mut step) = (0, 1 << (items.len().ilog2() / STEP_BITS * STEP_BITS));
    while step > 0 {
        while items.get(count + step - 1).is_some_and(&is_before) {
            count += step;
        }
        step >>= STEP_BITS;
    }
    count
}

/// Like `count_first`, for the entries of one chunk. It searches backwards, which loads the entries that an insert or a
/// removal then has to move.
fn count_from_end<T>(items: &[T], is_before: impl Fn(&T) -> bool) -> usize {
    let mut count = items.len();
    for step in [1 << STEP_BITS, 1] {
        while count >= step && !is_before(&items[count - step]) {
            count -= step;
        }
    }
    count
}

/// If several entries have the same key, an arbitrary one is kept.
impl<K: Copy + Ord, V> FromIterator<(K, V)> for Packed<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut all: Vec<_> = entries.into_iter().collect();
        all.sort_unstable_by_key(|(key, _)| *key);
        all.dedup_by_key(|(key, _)| *key);
        Self::from_ascending(all.into_iter())
    }
}

/// Two maps are equal if their entries are, however these are divided into chunks.
impl<K: Copy + Ord, V: PartialEq> PartialEq for Packed<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<K: Copy + Ord, V: Eq> Eq for Packed<K, V> {}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    /// Generates a run of ascending, descending or scattered keys, long enough to fill several chunks.
    fn run() -> impl Strategy<Value = Vec<u16>> {
        let step = prop_oneof![Just(1), Just(2_047), 0..2_048_usize];
        (0..2_048_usize, step, 0..700_usize).prop_map(|(start, step, len)| {
            let key = |at| u16::try_from((start + at * step) % 2_048).expect("it is small");
            (0..len).map(key).collect()
        })
    }

    fn bound() -> impl Strategy<Value = Bound<u16>> {
        let key = || 0..2_100_u16;
        prop_oneof![
            Just(Bound::Unbounded),
            key().prop_map(Bound::Included),
            key().prop_map(Bound::Excluded)
        ]
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn the_map_behaves_like_a_btree_map(
            built in run(),
            steps in prop::collection::vec((prop::bool::weighted(0.6), run(), bound(), bound()), 1..12),
        ) {
            let mut packed: Packed<_, _> = built.iter().map(|key| (*key, 0)).collect();
            let mut tree: BTreeMap<_, _> = built.iter().map(|key| (*key, 0)).collect();
            for (value, (adds, keys, start, end)) in steps.into_iter().enumerate() {
                for key in keys {
                    prop_assert_eq!(packed.get(key), tree.get(&key));
                    if adds {
                        prop_assert_eq!(packed.insert(key, value), tree.insert(key, value));
                    } else {
                        prop_assert_eq!(packed.remove(key), tree.remove(&key));
                    }
                }
                prop_assert_eq!(packed.len(), tree.len());
                prop_assert_eq!(&packed, &tree.clone().into_iter().collect());
                let within = || tree.clone().into_iter().filter(|(key, _)| (start, end).contains(key));
                prop_assert!(packed.range((start, end)).copied().eq(within()));
                prop_assert!(packed.range((start, end)).rev().copied().eq(within().rev()));
            }
        }
    }

    #[test]
    fn a_search_finds_every_position_in_every_length() {
        let items: Vec<usize> = (0..600).collect();
        for (len, count) in (0..=600).flat_map(|len| (0..=len).map(move |count| (len, count))) {
            assert_eq!(count_first(&items[..len], |item| *item < count), count, "of {len}");
            assert_eq!(count_from_end(&items[..len], |item| *item < count), count, "of {len}");
        }
    }

    #[test]
    fn a_repeated_search_compares_at_most_four_keys() {
        let set: Packed<u32> = (0..20_000).map(|key| (key * 2, ())).collect();
        for wanted in (0..40_000).step_by(333) {
            let compared = Cell::new(0);
            let is_before = |key: &u32| {
                compared.update(|count| count + 1);
                *key <= wanted
            };
            assert_eq!(set.place(|key| *key <= wanted), set.place(is_before));
            assert!(compared.get() <= 4, "{} for {wanted}", compared.get());
        }
    }

    #[test]
    fn no_result_depends_on_the_cached_search_position() {
        let set: Packed<u32> = (1..=300).map(|key| (key * 2, ())).collect();
        for (chunk, position) in (0..5).flat_map(|chunk| (0..FULL).map(move |position| (chunk, position))) {
            for key in 0..604 {
                set.last_place.set(chunk, position);
                let is_stored = key % 2 == 0 && (2..=600).contains(&key);
                assert_eq!(set.get(key).is_some(), is_stored, "{key} after {chunk}, {position}");
            }
        }
    }

    #[test]
    fn chunks_are_well_filled_in_any_order_and_after_removals() {
        let filled = |set: &Packed<u64>| {
            let capacity: usize = set.chunks.iter().map(|chunk| chunk.entries.capacity()).sum();
            set.len() * 100 / capacity
        };
        for (step, percent_min) in [(1, 98), (0x9e37_79b9_7f4a_7c15, 78), (u64::MAX, 78)] {
            let (mut set, keys) = (Packed::default(), (1..20_000_u64).map(|at| at.wrapping_mul(step)));
            for key in keys.clone() {
                set.insert(key, ());
            }
            assert!(filled(&set) >= percent_min, "{} % with step {step}", filled(&set));
            for (_, key) in keys.enumerate().filter(|(at, _)| at % 10 != 0) {
                set.remove(key);
            }
            assert!(filled(&set) >= 44, "{} % remain with step {step}", filled(&set));
        }
    }
}
