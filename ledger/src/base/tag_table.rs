//! A hash table whose keys, called tags, are already hashes.
//!
//! It grows by a third at a time, and stores tags and values in separate arrays. A million entries take 15 to 20 MB,
//! compared with 35 MB in a `HashMap`.

use std::num::NonZeroU32;

pub(crate) type Tag = NonZeroU32;

/// 2^64 divided by the golden ratio. The high bits of a product with it depend on all bits of the other number.
pub(crate) const SPREAD: u64 = 0x9e37_79b9_7f4a_7c15;

const SLOTS_MIN: usize = 16;

/// A table with linear probing: there is never a free slot between an entry and the home slot of its tag.
#[derive(Debug, Clone)]
pub(crate) struct TagTable<V> {
    /// The tag in each slot. At least a fifth of the slots are free.
    tags: Vec<Option<Tag>>,
    /// The value in each slot. The value of a free slot is meaningless.
    values: Vec<V>,
    len: usize,
    /// The multiplier that maps a tag to its home slot. It is derived from all tags at each resize, so an attacker
    /// cannot prepare tags that collide.
    factor: u64,
}

impl<V: Copy> TagTable<V> {
    pub(crate) const EMPTY: Self = Self {
        tags: Vec::new(),
        values: Vec::new(),
        factor: SPREAD,
        len: 0,
    };

    /// Creates an empty table that would be three fifths full with these tags. `filler` is an arbitrary value for the
    /// free slots.
    pub(crate) fn for_tags(tags: impl Iterator<Item = Tag>, filler: V) -> Self {
        let (count, factor) = tags.fold((0, SPREAD), |(count, factor), tag| {
            (
                count + 1,
                (factor.rotate_left(23) ^ u64::from(tag.get())).wrapping_mul(SPREAD),
            )
        });
        let slots = (count * 5 / 3).max(SLOTS_MIN);
        Self {
            tags: vec![None; slots],
            values: vec![filler; slots],
            len: 0,
            factor,
        }
    }

    pub(crate) fn get(&self, tag: Tag) -> Option<V> {
        self.find(tag).ok().map(|slot| self.values[slot])
    }

    /// Iterates in an order that depends on the table's history. No result of the ledger may depend on this order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Tag, V)> {
        let slots = self.tags.iter().zip(&self.values);
        slots.filter_map(|(tag, value)| Some(((*tag)?, *value)))
    }

    /// Returns the value that the tag had.
    pub(crate) fn insert(&mut self, tag: Tag, value: V) -> Option<V> {
        if self.len >= self.tags.len() * 4 / 5 {
            self.resize(value);
        }
        match self.find(tag) {
            Ok(slot) => Some(std::mem::replace(&mut self.values[slot], value)),
            Err(free) => {
                (self.tags[free], self.values[free]) = (Some(tag), value);
                self.len += 1;
                None
            }
        }
    }

    pub(crate) fn remove(&mut self, tag: Tag) {
        let Ok(mut gap) = self.find(tag) else { return };
        let mut slot = self.after(gap);
        while let Some(later) = self.tags[slot] {
            let is_cut_off = slot.wrapping_sub(self.home(later)) >= slot.wrapping_sub(gap);
            if is_cut_off {
                (self.tags[gap], self.values[gap]) = (Some(later), self.values[slot]);
                gap = slot;
            }
            slot = self.after(slot);
        }
        self.tags[gap] = None;
        self.len -= 1;
        if self.len * 3 + SLOTS_MIN < self.tags.len() {
            self.resize(self.values[0]);
        }
    }

    fn resize(&mut self, filler: V) {
        let resized = Self::for_tags(self.iter().map(|(tag, _)| tag), filler);
        for (tag, value) in std::mem::replace(self, resized).iter() {
            self.insert(tag, value);
        }
    }

    /// Returns the slot of a tag. If the tag is missing, returns as the error the slot where it would be inserted.
    fn find(&self, tag: Tag) -> Result<usize, usize> {
        let mut slot = self.home(tag);
        while let Some(Some(other)) = self.tags.get(slot) {
            if *other == tag {
                return Ok(slot);
            }
            slot = self.after(slot);
        }
        Err(slot)
    }

    fn home(&self, tag: Tag) -> usize {
        let fraction = u64::from(tag.get()).wrapping_mul(self.factor) >> 32;
        ((fraction * self.tags.len() as u64) >> 32) as usize
    }

    const fn after(&self, slot: usize) -> usize {
        if slot + 1 == self.tags.len() { 0 } else { slot + 1 }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn tags_that_collide_in_one_table_do_not_collide_after_a_resize() {
        let tags = || (1..60_000_u32).filter_map(|number| Tag::new(number * number));
        let mut table = TagTable::for_tags(tags().take(1_000), ());
        for tag in tags().filter(|tag| table.home(*tag) < 30).collect::<Vec<_>>() {
            table.insert(tag, ());
        }
        let longest_run = |table: &TagTable<()>| table.tags.split(Option::is_none).map(<[_]>::len).max();
        assert!(longest_run(&table) > Some(900));
        table.resize(());
        assert!(longest_run(&table) < Some(150));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn the_table_behaves_like_a_btree_map_and_grows_and_shrinks_with_its_entries(
            runs in prop::collection::vec((any::<bool>(), prop::collection::vec(0..256_u32, 0..400)), 1..8),
        ) {
            let (mut table, mut tree) = (TagTable::EMPTY, BTreeMap::new());
            for (adds, numbers) in runs {
                for (value, number) in numbers.into_iter().enumerate() {
                    let tag = Tag::new(number.pow(3) + 1).expect("it is above zero");
                    if adds {
                        prop_assert_eq!(table.insert(tag, value), tree.insert(tag, value));
                    } else {
                        prop_assert_eq!(table.get(tag), tree.remove(&tag));
                        table.remove(tag);
                    }
                }
                prop_assert_eq!(&table.iter().collect::<BTreeMap<_, _>>(), &tree);
                prop_assert!(table.tags.len() <= tree.len() * 3 + SLOTS_MIN);
            }
        }
    }
}
