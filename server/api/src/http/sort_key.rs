//! The keys by which lists are sorted, and cursors made of them.

use std::cmp::Ordering;
use std::fmt::{Display, Write as _};

use icu_normalizer::properties::{CanonicalDecompositionBorrowed, Decomposed};
use ledger::id::CustomerId;
use ledger::time::At;
use serde::Deserialize;
use utoipa::ToSchema;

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
    pub(crate) fn compare<K: Ord>(self, one: &K, other: &K) -> Ordering {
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
    pub fn of(bytes: &[u8]) -> Self {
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
        let mut has_space = push_bare(text, |character| key.push(character)) && key.push('\0');
        for character in text.chars() {
            if !has_space {
                break;
            }
            has_space = push_lower(character, &mut |character| key.push(character));
        }
        key
    }

    /// Appends as many bytes of a character as fit. Returns whether the key has space for more.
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

    pub fn customer(id: CustomerId) -> Self {
        Self::of(id.as_bytes())
    }

    /// Splits the key into its first eight bytes as a number, its other bytes, and its length. The tuple sorts like the
    /// key.
    pub(crate) fn parts(&self) -> (u64, &[u8], u8) {
        let head = u64::from_be_bytes(std::array::from_fn(|at| self.bytes[at]));
        let length = u8::try_from(self.len).expect("a key has at most 64 bytes");
        (head, self.as_bytes().get(8..).unwrap_or_default(), length)
    }

    pub(crate) fn from_parts((head, tail, length): (u64, &[u8], u8)) -> Self {
        Self::of(&[&head.to_be_bytes(), tail].concat()[..length.into()])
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
/// character by character, without a copy of the text.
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

/// Encodes a position as a cursor: the sort key in hexadecimal, then the row's id.
pub(super) fn cursor_at<K: Display>((key, id): &Place<K>) -> String {
    let key = key.as_bytes();
    let mut cursor = String::with_capacity(2 * key.len() + 1);
    for byte in key {
        // Writing to a String cannot fail.
        let _ = write!(cursor, "{byte:02x}");
    }
    cursor + &format!(".{id}")
}

/// Parses a cursor that `cursor_at` has written.
pub fn read_place<K>(text: &str, read: impl Fn(&str) -> Option<K>) -> Option<Place<K>> {
    let (hex, id) = text.split_once('.')?;
    let pairs = hex.as_bytes().chunks(2);
    let key: Option<Vec<u8>> = pairs
        .map(|pair| u8::from_str_radix(std::str::from_utf8(pair).ok()?, 16).ok())
        .collect();
    let key = key.filter(|key| key.len() <= KEY_BYTES_MAX && hex.len() % 2 == 0)?;
    Some((SortKey::of(&key), read(id)?))
}

#[cfg(test)]
mod tests {
    use super::*;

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
