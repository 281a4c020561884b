//! The claims and parsers that the request, the grant and the usage report share.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;

use serde::{Serialize, Serializer};

use super::error::SiteFileError;
use crate::json::{Json, JsonError, Members};
use crate::time::UnixSeconds;
use crate::verify_error::Artefact;

const TEXT_CHARS_MAX: usize = 200;

/// A hash in the tree of an audit log, written in lower-case hexadecimal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AuditHash(pub [u8; 32]);

impl AuditHash {
    pub(crate) fn read(value: Json) -> Option<Self> {
        Self::parse(&value.text()?)
    }

    /// Reads exactly 64 lower-case hexadecimal digits.
    pub fn parse(text: &str) -> Option<Self> {
        let mut hash = Self([0; 32]);
        for (at, byte) in hash.0.iter_mut().enumerate() {
            *byte = u8::from_str_radix(text.get(2 * at..2 * at + 2)?, 16).ok()?;
        }
        (hash.to_string() == text).then_some(hash)
    }
}

impl fmt::Display for AuditHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl Serialize for AuditHash {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The state of a site when it made a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct SiteState {
    /// The time on the site's cluster clock.
    pub at: UnixSeconds,
    /// The site's epoch, which increases with each restore and recovery.
    pub epoch: u16,
    /// The number of records in the site's audit log.
    pub size: u64,
    /// The Merkle root of the site's audit log.
    pub root: AuditHash,
}

impl SiteState {
    pub(super) fn read(claims: &mut Members, name: &str) -> Result<Self, JsonError> {
        let members = Members::of(claims.require(name, "an object", Some)?, name)?;
        exactly(members, |state| {
            Ok(Self {
                at: time(state, "at")?,
                epoch: number(state, "epoch")?,
                size: number(state, "size")?,
                root: state.require("root", "64 characters of 0-9 a-f", AuditHash::read)?,
            })
        })
    }
}

/// Splits a file at white space. Fails unless there are exactly `N` words.
pub(super) fn words<const N: usize>(file: &str, kind: Artefact) -> Result<[&str; N], SiteFileError> {
    let words: Vec<&str> = file.split_ascii_whitespace().take(N + 1).collect();
    words.try_into().map_err(|_| SiteFileError::NotTheFile(kind))
}

pub(super) type Reader<T> = fn(&mut Members) -> Result<T, JsonError>;

/// Reads an object with `read`, and rejects any member that `read` did not take.
pub(super) fn exactly<T>(mut members: Members, read: Reader<T>) -> Result<T, JsonError> {
    let value = read(&mut members)?;
    members.refuse_rest().map(|()| value)
}

pub(super) fn objects<T>(
    claims: &mut Members,
    name: &str,
    count: RangeInclusive<usize>,
    read: Reader<T>,
) -> Result<Vec<T>, JsonError> {
    let items = claims.require(name, "a list of an allowed length", |value| {
        list(value, Some).filter(|items| count.contains(&items.len()))
    })?;
    items
        .into_iter()
        .map(|item| exactly(Members::of(item, name)?, read))
        .collect()
}

pub(super) fn list<T>(value: Json, read: fn(Json) -> Option<T>) -> Option<Vec<T>> {
    match value {
        Json::List(items) => items.into_iter().map(read).collect(),
        _ => None,
    }
}

pub(super) fn number<T: TryFrom<i128>>(claims: &mut Members, name: &str) -> Result<T, JsonError> {
    claims.require(name, "a whole number in the allowed range", Json::whole)
}

pub(super) fn time(claims: &mut Members, name: &str) -> Result<UnixSeconds, JsonError> {
    claims
        .require(name, UnixSeconds::EXPECTED, Json::whole)
        .map(UnixSeconds::new)
}

pub(super) fn text(claims: &mut Members, name: &str) -> Result<String, JsonError> {
    let is_plain =
        |text: &String| (1..=TEXT_CHARS_MAX).contains(&text.chars().count()) && !text.contains(char::is_control);
    claims.require(name, "1 to 200 characters without control characters", |value| {
        value.text().filter(is_plain)
    })
}

/// Reads the object `claim` as a map from names to values, each of which is read with `read`.
pub(super) fn by_name<T>(claims: &mut Members, claim: &str, read: Reader<T>) -> Result<BTreeMap<String, T>, JsonError> {
    let path = claims.path(claim);
    let member = |(name, value): (String, Json)| {
        let value = exactly(Members::of(value, &format!("{path}.{name}"))?, read)?;
        Ok((name, value))
    };
    claims
        .require(claim, "an object", members)?
        .into_iter()
        .map(member)
        .collect()
}

pub(super) fn members(value: Json) -> Option<BTreeMap<String, Json>> {
    match value {
        Json::Object(members) => Some(members),
        _ => None,
    }
}

/// Reads a list of objects that is left out if it is empty.
pub(super) fn optional_objects<T>(claims: &mut Members, name: &str, read: Reader<T>) -> Result<Vec<T>, JsonError> {
    let items = claims.optional(name, "a list", |value| list(value, Some))?;
    let read = |item| exactly(Members::of(item, name)?, read);
    items.into_iter().flatten().map(read).collect()
}

pub(super) fn whole_or_zero(claims: &mut Members, name: &str) -> Result<u64, JsonError> {
    Ok(claims.optional(name, "a whole number", Json::whole)?.unwrap_or(0))
}
