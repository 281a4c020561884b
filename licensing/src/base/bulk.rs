//! Builds a large index at once.

/// Sorts in place before collecting. The stable sort of a `BTreeMap` or `BTreeSet` then finds the items in order, and
/// does not touch its temporary memory.
pub(crate) fn bulk<T: Ord, C: FromIterator<T>>(items: impl Iterator<Item = T>) -> C {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items.into_iter().collect()
}
