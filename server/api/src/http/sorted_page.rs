//! Sorted lists. Every row is read, a limited number per lock, and the first matching rows after the cursor are kept. A
//! page therefore costs the same wherever it starts, and no sort order needs its own index.

use std::cmp::Ordering;
use std::fmt::{Display, Write as _};
use std::str::FromStr;

use axum::Json as Answer;
use icu_normalizer::properties::{CanonicalDecompositionBorrowed, Decomposed};
use licensing::ledger::Ledger;
use licensing::time::At;
use serde::Deserialize;
use utoipa::ToSchema;

use super::page::{Filling, Limit, Listed, Page, ROWS_PER_LOCK, fill, list, read_cursor, read_id};
use super::problem::ApiError;
use crate::Api;

/// How many bytes of a text are compared. Rows with equal keys are sorted by id.
const KEY_BYTES_MAX: usize = 64;

/// The sort direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Order {
    /// Ascending: smallest or oldest first.
    #[default]
    Asc,
    /// Descending: largest or newest first.
    Desc,
}

impl Order {
    fn compare<K: Ord>(self, one: &K, other: &K) -> Ordering {
        match self {
            Self::Asc => one.cmp(other),
            Self::Desc => other.cmp(one),
        }
    }
}

/// A sort key: bytes whose order is the order of the values. They are stored inline and padded with zeros, because a
/// key is created for every row of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SortKey {
    bytes: [u8; KEY_BYTES_MAX],
    len: usize,
}

impl SortKey {
    /// Takes the first bytes, up to the maximum.
    fn of(bytes: &[u8]) -> Self {
        let len = bytes.len().min(KEY_BYTES_MAX);
        let mut key = Self {
            bytes: [0; KEY_BYTES_MAX],
            len,
        };
        key.bytes[..len].copy_from_slice(&bytes[..len]);
        key
    }

    /// The key of a text, ignoring case and diacritics: `École` is next to `ecole`. The text with its diacritics
    /// follows as a tie-breaker.
    pub fn text(text: &str) -> Self {
        if text.is_ascii() {
            let mut key = Self::of(text.as_bytes());
            key.bytes.make_ascii_lowercase();
            return key;
        }
        let mut key = Self::of(&[]);
        let mut has_room = push_bare(text, |character| key.push(character)) && key.push('\0');
        for character in text.chars() {
            if !has_room {
                break;
            }
            has_room = push_lower(character, &mut |character| key.push(character));
        }
        key
    }

    /// Adds as many bytes of a character as fit. Returns whether there is room for more.
    fn push(&mut self, character: char) -> bool {
        let mut bytes = [0; 4];
        for byte in character.encode_utf8(&mut bytes).bytes() {
            if self.len == KEY_BYTES_MAX {
                return false;
            }
            self.bytes[self.len] = byte;
            self.len += 1;
        }
        self.len < KEY_BYTES_MAX
    }

    pub fn number(number: impl Into<u64>) -> Self {
        Self::of(&number.into().to_be_bytes())
    }

    fn as_bytes(&self) -> &[u8] {
        &self.bytes[..self.len]
    }

    /// The key of an end time. Rows without an end come last.
    pub fn end(end: Option<At>) -> Self {
        Self::number(end.map_or(u64::MAX, At::ms))
    }
}

/// A text in lower case and without diacritics.
pub fn folded(text: &str) -> String {
    let mut bare = String::with_capacity(text.len());
    push_bare(text, |character| {
        bare.push(character);
        true
    });
    bare
}

/// Like [`folded`], but passes each character to `push` until it returns false. Returns whether all fitted. Works
/// character by character, without a copy of the text: a list of ten thousand names is sorted again for every page.
fn push_bare(text: &str, mut push: impl FnMut(char) -> bool) -> bool {
    let mut letters = text.chars().filter(|character| !is_mark(*character));
    letters.all(|letter| push_lower(unmarked(letter), &mut push))
}

fn push_lower(character: char, push: &mut impl FnMut(char) -> bool) -> bool {
    if character.is_ascii() {
        return push(character.to_ascii_lowercase());
    }
    character.to_lowercase().all(push)
}

const DECOMPOSITION: CanonicalDecompositionBorrowed<'static> = CanonicalDecompositionBorrowed::new();

/// A letter without diacritics.
fn unmarked(mut letter: char) -> char {
    while !letter.is_ascii() {
        letter = match DECOMPOSITION.decompose(letter) {
            Decomposed::Singleton(same) => same,
            Decomposed::Expansion(base, mark) if is_mark(mark) => base,
            Decomposed::Expansion(..) | Decomposed::Default => break,
        };
    }
    letter
}

fn is_mark(character: char) -> bool {
    matches!(character, '\u{300}'..='\u{36f}')
}

/// The position where a page of a sorted list ends.
pub type Place<K> = (SortKey, K);

/// A position as a cursor: the sort key in hexadecimal, and the row's id.
fn cursor_at<K: Display>((key, id): &Place<K>) -> String {
    let key = key.as_bytes();
    let mut cursor = String::with_capacity(2 * key.len() + 1);
    for byte in key {
        // Writing to a String cannot fail.
        let _ = write!(cursor, "{byte:02x}");
    }
    cursor + &format!(".{id}")
}

/// Parses such a cursor.
pub fn read_place<K>(text: &str, read: impl Fn(&str) -> Option<K>) -> Option<Place<K>> {
    let (hex, id) = text.split_once('.')?;
    let pairs = hex.as_bytes().chunks(2);
    let key: Option<Vec<u8>> = pairs
        .map(|pair| u8::from_str_radix(std::str::from_utf8(pair).ok()?, 16).ok())
        .collect();
    let key = key.filter(|key| key.len() <= KEY_BYTES_MAX && hex.len() % 2 == 0)?;
    Some((SortKey::of(&key), read(id)?))
}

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
    /// The last row that is needed, once enough rows were found.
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

/// A field by which the rows of a list can be sorted.
pub trait SortBy<R>: Copy {
    fn key(self, ledger: &Ledger, row: &R) -> SortKey;
}

/// A page of the matching rows, in the requested order or else in id order.
pub async fn list_by<R: Listed<Id: FromStr>, S: SortBy<R>, T>(
    api: &Api,
    limit: Limit,
    cursor: Option<&str>,
    sort: Option<(S, Order)>,
    matches: impl Fn(&Ledger, &R) -> bool,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let show = |ledger: &Ledger, row: &R| matches(ledger, row).then(|| show(ledger, row)).flatten();
    let Some((sort, order)) = sort else {
        return list(api, limit, read_cursor(cursor, read_id)?, show).await;
    };
    let key = |ledger: &Ledger, row: &R| matches(ledger, row).then(|| sort.key(ledger, row));
    sorted(api, limit, order, read_place_cursor(cursor)?, key, show).await
}

/// Like [`list_by`], but reads only the rows with these ids, which are in order.
pub async fn list_among<R: Listed<Id: FromStr>, S: SortBy<R>, T>(
    api: &Api,
    ids: &[R::Id],
    limit: Limit,
    cursor: Option<&str>,
    sort: Option<(S, Order)>,
    matches: impl Fn(&Ledger, &R) -> bool,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let after = |last: Option<R::Id>| ids[ids.partition_point(|id| Some(*id) <= last)..].iter().copied();
    let item = |ledger: &Ledger, id| show(ledger, R::find(ledger, id).filter(|row| matches(ledger, row))?);
    let Some((sort, order)) = sort else {
        let last = read_cursor(cursor, read_id)?.map(|id| id.0);
        let look = |ledger: &Ledger, last, filling: &mut Filling<R::Id, T>| {
            let _ = after(last).try_for_each(|id| filling.look_at(id, item(ledger, id)));
        };
        return fill(api, limit, last, |id| id.to_string(), look).await.map(Answer);
    };
    let look = |ledger: &Ledger, last| {
        let key = |id| Some(sort.key(ledger, R::find(ledger, id).filter(|row| matches(ledger, row))?));
        after(last).take(ROWS_PER_LOCK).map(|id| (id, key(id))).collect()
    };
    sorted_by(api, limit, order, read_place_cursor(cursor)?, look, item).await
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
    let more = best.found.len() > limit.get();
    best.found.truncate(limit.get());
    let items = api
        .cluster()
        .ledger(|ledger| best.found.iter().filter_map(|(_, id)| show(ledger, *id)).collect());
    Ok(Answer(Page {
        items,
        next_cursor: best.found.last().filter(|_| more).map(cursor_at),
        total: Some(best.total),
    }))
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

    #[test]
    fn a_cursor_round_trips() {
        let place = (SortKey::text("Ärzte & Co"), 17_u64);
        let text = cursor_at(&place);
        let read = |text: &str| read_place(text, |id| id.parse::<u64>().ok());
        assert_eq!(read(&text), Some(place));
        assert_eq!(read(".17"), Some((SortKey::of(&[]), 17)));
        assert_eq!(read(&format!("{}.17", "61".repeat(KEY_BYTES_MAX + 1))), None);
        assert_eq!(
            (read("a.17"), read("zz.17"), read("aa17"), read("aa.x")),
            (None, None, None, None)
        );
    }

    #[test]
    fn diacritics_are_ignored_except_between_equal_texts() {
        let mut names = [
            "Zoo",
            "Élan",
            "fuji",
            "École",
            "apple",
            "E\u{301}cole B",
            "Ecole",
            "Ecole A",
        ];
        names.sort_by_cached_key(|name| SortKey::text(name));
        assert_eq!(
            names,
            [
                "apple",
                "Ecole",
                "École",
                "Ecole A",
                "E\u{301}cole B",
                "Élan",
                "fuji",
                "Zoo"
            ]
        );
        assert_eq!(
            (folded("Ế ǅ İ가"), folded("\u{212b}")),
            ("e ǆ i가".to_owned(), "a".to_owned())
        );
        let long = "é".repeat(KEY_BYTES_MAX);
        assert_eq!(SortKey::text(&long).as_bytes(), "e".repeat(KEY_BYTES_MAX).as_bytes());
        // A character that fits only in part still counts for the order.
        let wide = |last: &str| SortKey::text(&("x".repeat(KEY_BYTES_MAX - 2) + last));
        assert!(wide("a") < wide("日"));
        // Texts that differ only in diacritics have different keys, so a page can end between them.
        assert!(SortKey::text("Ecole") < SortKey::text("École"));
    }

    #[test]
    fn texts_sort_without_case_and_numbers_by_value() {
        assert!(SortKey::text("alpha") < SortKey::text("Beta"));
        assert!(SortKey::text("alpha") < SortKey::text("alphabet"));
        assert_eq!(SortKey::text("ALPHA"), SortKey::text("alpha"));
        assert_eq!(SortKey::text("ÄRZTE"), SortKey::text("ärzte"));
        assert!(SortKey::number(9_u32) < SortKey::number(10_u32));
        assert!(SortKey::end(Some(At::from_ms(5))) < SortKey::end(None));
    }
}
