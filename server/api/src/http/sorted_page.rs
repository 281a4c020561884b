//! Pages of lists that can be sorted.
//!
//! A page comes from an [index](crate::index) if the index knows exactly which rows match. Otherwise every candidate
//! row is read, a limited number per lock of the ledger, and the first matches after the cursor are kept.

use std::cmp::Ordering;
use std::fmt::Display;
use std::str::FromStr;

use axum::Json as Answer;
use ledger::Ledger;

use super::page::{Filling, Limit, Listed, Page, ROWS_PER_LOCK, fill, list, read_cursor, read_id};
use super::problem::ApiError;
use super::sort_key::{Order, Place, SortKey, cursor_at, read_place};
use crate::Api;
use crate::index::{Column, Index, Rows};

/// If at least 1 in this many rows is a candidate, scanning in id order fills a page faster than collecting the ids of
/// all candidates.
const COMMON_FROM: u64 = 32;

/// Parses the cursor of a sorted list. Rejects the cursor of a list in id order, which has no sort key.
pub fn read_place_cursor<K: FromStr>(cursor: Option<&str>) -> Result<Option<Place<K>>, ApiError> {
    read_cursor(cursor, |text| read_place(text, |id| id.parse().ok()))
}

/// Collects the first rows after a position.
struct Best<K> {
    wanted: usize,
    order: Order,
    after: Option<Place<K>>,
    found: Vec<Place<K>>,
    /// The last row that fits on the page, once enough rows were found. Rows that sort after it can be skipped.
    bound: Option<Place<K>>,
    total: u64,
}

impl<K: Copy + Ord> Best<K> {
    fn offer(&mut self, place: Place<K>) {
        self.total += 1;
        let comes_after = |other: &Place<K>| self.order.compare(&place, other) == Ordering::Greater;
        if self.after.as_ref().is_none_or(comes_after) && !self.bound.as_ref().is_some_and(comes_after) {
            self.found.push(place);
        }
        if self.found.len() >= 2 * self.wanted {
            self.settle();
        }
    }

    fn settle(&mut self) {
        let order = self.order;
        self.found.sort_unstable_by(|one, other| order.compare(one, other));
        self.found.truncate(self.wanted);
        if self.found.len() == self.wanted {
            self.bound = self.found.last().copied();
        }
    }
}

/// Where the rows of a page are found.
pub enum Source<'a, C: Column> {
    /// Any row may match.
    All,
    /// Only the rows with these ids may match. The ids are sorted.
    Among(Vec<C::Id>),
    /// Only these rows of the index may match. Each must still be checked.
    Candidates(Index<'a, C>, Rows),
    /// Exactly these rows match.
    Matches(Index<'a, C>, Rows),
}

impl<'a, C: Column> Source<'a, C> {
    /// Uses the index to find the rows that have `values` and may contain the text `search`. An unsorted list without
    /// filters needs no index.
    pub async fn indexed(api: &'a Api, is_sorted: bool, values: &[(C, Option<SortKey>)], search: Option<&str>) -> Self {
        let search = search.filter(|text| !text.is_empty());
        if !is_sorted && search.is_none() && values.iter().all(|(_, key)| key.is_none()) {
            return Self::All;
        }
        let Some(mut index) = api.index().await else {
            return Self::All;
        };
        let mut rows = index.with(values).await;
        let Some(text) = search else {
            return Self::Matches(index, rows);
        };
        rows &= index.search(text).await;
        Self::Candidates(index, rows)
    }
}

/// A page of the matching rows, sorted by a column or else by id.
pub async fn list_by<R: Listed<Id: FromStr>, C: Column<Id = R::Id>, T>(
    api: &Api,
    source: Source<'_, C>,
    limit: Limit,
    cursor: Option<&str>,
    (column, order): (Option<C>, Order),
    matches: impl Fn(&Ledger, &R) -> bool,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let show = |ledger: &Ledger, row: &R| matches(ledger, row).then(|| show(ledger, row)).flatten();
    if column.is_none() && order == Order::Asc {
        return by_id(api, source, limit, cursor, show).await;
    }
    let after = read_place_cursor(cursor)?;
    // Rows with equal keys are sorted by id.
    let key_of = |ledger: &Ledger, row: &R| column.map_or(Some(SortKey::of(&[])), |by| by.key(ledger, row.id()));
    let key = |ledger: &Ledger, row: &R| matches(ledger, row).then(|| key_of(ledger, row)).flatten();
    let ids = match (source, column) {
        (Source::All, _) => return sorted(api, limit, order, after, key, show).await,
        (Source::Among(ids), _) => ids,
        (Source::Candidates(index, rows), _) | (Source::Matches(index, rows), None) => index.into_ids(&rows),
        (Source::Matches(mut index, rows), Some(column)) => {
            let found = index.first(&rows, (column, order), after, limit.get() + 1).await;
            drop(index);
            return Ok(page(api, limit, found, rows.len(), |ledger, id| {
                show(ledger, R::find(ledger, id)?)
            }));
        }
    };
    sorted_among(api, &ids, limit, order, after, key, show).await
}

async fn by_id<R: Listed<Id: FromStr>, C: Column<Id = R::Id>, T>(
    api: &Api,
    source: Source<'_, C>,
    limit: Limit,
    cursor: Option<&str>,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let after = read_cursor(cursor, read_id)?;
    let ids = match source {
        Source::All => None,
        Source::Among(ids) => Some(ids),
        Source::Candidates(index, rows) | Source::Matches(index, rows) => {
            (rows.len() * COMMON_FROM < index.len()).then(|| index.into_ids(&rows))
        }
    };
    let Some(ids) = ids else {
        return list(api, limit, after, show).await;
    };
    let look = |ledger: &Ledger, last, filling: &mut Filling<R::Id, T>| {
        let item = |id| show(ledger, R::find(ledger, id)?);
        let _ = ids_after(&ids, last).try_for_each(|id| filling.look_at(id, item(id)));
    };
    fill(api, limit, after.map(|id| id.0), |id| id.to_string(), look)
        .await
        .map(Answer)
}

/// Returns the ids after `last`. `ids` must be sorted.
pub fn ids_after<K: Copy + Ord>(ids: &[K], last: Option<K>) -> impl Iterator<Item = K> {
    ids[ids.partition_point(|id| Some(*id) <= last)..].iter().copied()
}

/// Like [`sorted`], but reads only the rows with these `ids`, which must be sorted.
pub async fn sorted_among<R: Listed, T>(
    api: &Api,
    ids: &[R::Id],
    limit: Limit,
    order: Order,
    after: Option<Place<R::Id>>,
    mut key: impl FnMut(&Ledger, &R) -> Option<SortKey>,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let look = |ledger: &Ledger, last| {
        let keyed = |id| (id, R::find(ledger, id).and_then(|row| key(ledger, row)));
        ids_after(ids, last).take(ROWS_PER_LOCK).map(keyed).collect()
    };
    let row = |ledger: &Ledger, id| show(ledger, R::find(ledger, id)?);
    sorted_by(api, limit, order, after, look, row).await
}

/// A sorted page of rows, with the total number of matches. `key` returns a row's sort key, or `None` if it does not
/// match; `show` converts a row into an item.
pub async fn sorted<R: Listed, T>(
    api: &Api,
    limit: Limit,
    order: Order,
    after: Option<Place<R::Id>>,
    mut key: impl FnMut(&Ledger, &R) -> Option<SortKey>,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let look = |ledger: &Ledger, last| {
        let rows: Vec<&R> = R::after(ledger, last).take(ROWS_PER_LOCK).collect();
        for row in &rows {
            row.fetch();
        }
        let keyed = rows.into_iter().map(|row| (row.id(), key(ledger, row)));
        keyed.collect()
    };
    let row = |ledger: &Ledger, id| R::find(ledger, id).and_then(|row| show(ledger, row));
    sorted_by(api, limit, order, after, look, row).await
}

/// Like [`sorted`], for rows without a list in the ledger. `look` returns the ids of the next rows after an id, at most
/// [`ROWS_PER_LOCK`], each with its sort key; `show` converts an id into an item.
pub async fn sorted_by<K: Copy + Ord + Display, T>(
    api: &Api,
    limit: Limit,
    order: Order,
    after: Option<Place<K>>,
    mut look: impl FnMut(&Ledger, Option<K>) -> Vec<(K, Option<SortKey>)>,
    show: impl Fn(&Ledger, K) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let mut best = Best {
        // One extra row shows whether there is a next page.
        wanted: limit.get() + 1,
        order,
        after,
        found: Vec::new(),
        bound: None,
        total: 0,
    };
    let mut last = None;
    loop {
        let more = api.cluster().ledger(|ledger| {
            let rows = look(ledger, last);
            for (id, key) in &rows {
                if let Some(key) = key {
                    best.offer((*key, *id));
                }
            }
            last = rows.last().map(|(id, _)| *id).or(last);
            rows.len() == ROWS_PER_LOCK
        });
        if !more {
            break;
        }
        tokio::task::yield_now().await;
    }
    best.settle();
    Ok(page(api, limit, best.found, best.total, show))
}

/// Builds the page from the rows that were found. A row beyond the limit shows that there is a next page.
fn page<K: Copy + Display, T>(
    api: &Api,
    limit: Limit,
    mut found: Vec<Place<K>>,
    total: u64,
    show: impl Fn(&Ledger, K) -> Option<T>,
) -> Answer<Page<T>> {
    let more = found.len() > limit.get();
    found.truncate(limit.get());
    let items = |ledger: &Ledger| found.iter().filter_map(|(_, id)| show(ledger, *id)).collect();
    Answer(Page {
        items: api.cluster().ledger(items),
        next_cursor: found.last().filter(|_| more).map(cursor_at),
        total: Some(total),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All pages of a list with these keys, as ids.
    fn pages(keys: &[u64], order: Order, limit: usize) -> Vec<Vec<usize>> {
        let (mut pages, mut after) = (Vec::new(), None);
        loop {
            let mut best = Best {
                wanted: limit + 1,
                order,
                after: after.take(),
                found: Vec::new(),
                bound: None,
                total: 0,
            };
            for (id, key) in keys.iter().enumerate() {
                best.offer((SortKey::number(*key), id));
            }
            best.settle();
            let more = best.found.len() > limit;
            best.found.truncate(limit);
            pages.push(best.found.iter().map(|(_, id)| *id).collect());
            after = best.found.last().copied();
            if !more {
                return pages;
            }
        }
    }

    #[test]
    fn pages_contain_every_row_once_and_equal_keys_are_sorted_by_id() {
        let keys = [5, 1, 9, 5, 0, 5, 7];
        assert_eq!(pages(&keys, Order::Asc, 3), [vec![4, 1, 0], vec![3, 5, 6], vec![2]]);
        assert_eq!(pages(&keys, Order::Desc, 3), [vec![2, 6, 5], vec![3, 0, 1], vec![4]]);
        assert_eq!(pages(&keys, Order::Asc, 7).len(), 1);
        assert_eq!(pages(&[], Order::Desc, 3), [Vec::<usize>::new()]);
    }
}
