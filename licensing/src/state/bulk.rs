//! Builds a large index at once.

/// Collects items in ascending order. A `BTreeMap` or `BTreeSet` would sort them too, but with a stable sort, which is
/// slower and needs memory for half of them again.
pub(super) fn bulk<T: Ord, C: FromIterator<T>>(items: impl Iterator<Item = T>) -> C {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items.into_iter().collect()
}
