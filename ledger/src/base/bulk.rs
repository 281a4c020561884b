//! Builds a large index at once.

/// Collects items into a `BTreeMap` or `BTreeSet` with little extra memory. The items are first sorted in place, so
/// that the collection's own stable sort finds them in order and leaves its temporary buffer untouched.
pub(crate) fn bulk<T: Ord, C: FromIterator<T>>(items: impl Iterator<Item = T>) -> C {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items.into_iter().collect()
}
