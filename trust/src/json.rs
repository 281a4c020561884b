//! Strict JSON parsing, for everything signed and for key files.
//!
//! Ordinary JSON parsers keep the last of two equal names and round large numbers, each in its own way. Two verifiers
//! that disagree about the signed content are a security hole. Here, a repeated name at any depth and any number that
//! is not an integer of at most 64 bits are errors. A typed reader takes out one member after the other, so that
//! unknown ones remain visible.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt;

use serde::de::{DeserializeSeed, MapAccess, SeqAccess, Visitor};

use crate::time::UnixSeconds;

/// An invalid JSON text or member. Members are named by their path, such as `key.x`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum JsonError {
    /// The text is not JSON in UTF-8.
    #[error("not JSON: {0}")]
    Syntax(String),
    /// The text is not an object, or a member that must be an object is not.
    #[error("{0} is not a JSON object")]
    NotAnObject(String),
    /// An object has two members of one name.
    #[error("the name `{0}` appears twice in one object")]
    DuplicateName(String),
    /// A number has a fraction or an exponent, or does not fit 64 bits.
    #[error("a number is not a whole number of at most 64 bits")]
    NotWhole,
    /// A required member is missing.
    #[error("`{0}` is missing")]
    Missing(String),
    /// A member has the wrong type or value.
    #[error("`{name}` is not {expected}")]
    Invalid {
        /// The member's path.
        name: String,
        /// The expected value.
        expected: &'static str,
    },
    /// A member that is not allowed in this object.
    #[error("`{0}` is not a known member of this object")]
    Unknown(String),
}

impl JsonError {
    /// The permanent name of the error, as in the test vectors.
    pub const fn reason(&self) -> &'static str {
        match self {
            Self::Syntax(_) => "not_json",
            Self::NotAnObject(_) => "not_an_object",
            Self::DuplicateName(_) => "duplicate_name",
            Self::NotWhole => "not_a_whole_number",
            Self::Missing(_) => "member_missing",
            Self::Invalid { .. } => "member_invalid",
            Self::Unknown(_) => "member_unknown",
        }
    }
}

/// A JSON value without floats.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Json {
    Null,
    Bool(bool),
    Integer(i128),
    Text(String),
    List(Vec<Json>),
    Object(BTreeMap<String, Json>),
}

/// The members of an object, which are taken out by name.
#[derive(Debug)]
pub(crate) struct Members {
    path: String,
    members: BTreeMap<String, Json>,
}

impl Members {
    /// Parses a text that is one object; `what` names it in errors.
    pub(crate) fn parse(text: &[u8], what: &str) -> Result<Self, JsonError> {
        let text = std::str::from_utf8(text).map_err(|error| JsonError::Syntax(error.to_string()))?;
        match parse(text)? {
            Json::Object(members) => Ok(Self {
                path: String::new(),
                members,
            }),
            _ => Err(JsonError::NotAnObject(what.to_owned())),
        }
    }

    /// The members of `value`, which is at `path`.
    pub(crate) fn of(value: Json, path: &str) -> Result<Self, JsonError> {
        match value {
            Json::Object(members) => Ok(Self {
                path: format!("{path}."),
                members,
            }),
            _ => Err(JsonError::NotAnObject(format!("`{path}`"))),
        }
    }

    /// The path of the member `name`, for errors.
    pub(crate) fn path(&self, name: &str) -> String {
        format!("{}{name}", self.path)
    }

    /// Takes an optional member.
    pub(crate) fn take(&mut self, name: &str) -> Option<Json> {
        self.members.remove(name)
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.members.contains_key(name)
    }

    /// Takes a required member and converts it with `read`.
    pub(crate) fn require<T>(
        &mut self,
        name: &str,
        expected: &'static str,
        read: impl FnOnce(Json) -> Option<T>,
    ) -> Result<T, JsonError> {
        self.optional(name, expected, read)?
            .ok_or_else(|| JsonError::Missing(self.path(name)))
    }

    /// Takes an optional member and converts it with `read`.
    pub(crate) fn optional<T>(
        &mut self,
        name: &str,
        expected: &'static str,
        read: impl FnOnce(Json) -> Option<T>,
    ) -> Result<Option<T>, JsonError> {
        let Some(value) = self.take(name) else { return Ok(None) };
        match read(value) {
            Some(value) => Ok(Some(value)),
            None => Err(JsonError::Invalid {
                name: self.path(name),
                expected,
            }),
        }
    }

    /// Takes an optional member whose only valid value is `true`. Returns whether the member was present.
    pub(crate) fn flag(&mut self, name: &str) -> Result<bool, JsonError> {
        let found = self.optional(name, "`true`", |value| matches!(value, Json::Bool(true)).then_some(()))?;
        Ok(found.is_some())
    }

    /// Rejects members that have not been taken.
    pub(crate) fn refuse_rest(self) -> Result<(), JsonError> {
        match self.members.keys().next() {
            Some(name) => Err(JsonError::Unknown(self.path(name))),
            None => Ok(()),
        }
    }
}

impl Json {
    /// The value as text; `None` if it has another type.
    pub(crate) fn text(self) -> Option<String> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Parses a text value as a `T`; `None` if that fails or the value is not text.
    pub(crate) fn parsed<T: std::str::FromStr>(self) -> Option<T> {
        self.text()?.parse().ok()
    }

    /// The value as a boolean; `None` if it has another type.
    pub(crate) fn boolean(self) -> Option<bool> {
        match self {
            Self::Bool(holds) => Some(holds),
            _ => None,
        }
    }

    /// The value as a Unix time in seconds.
    pub(crate) fn time(self) -> Option<UnixSeconds> {
        self.whole().map(UnixSeconds::new)
    }

    /// The value as an integer; `None` if it is not an integer in the range of `T`.
    pub(crate) fn whole<T: TryFrom<i128>>(self) -> Option<T> {
        match self {
            Self::Integer(number) => T::try_from(number).ok(),
            _ => None,
        }
    }
}

/// Parses a text that is exactly one JSON value.
fn parse(text: &str) -> Result<Json, JsonError> {
    let fault = Cell::new(None);
    let mut reader = serde_json::Deserializer::from_str(text);
    let value = Strict(&fault)
        .deserialize(&mut reader)
        .and_then(|value| reader.end().map(|()| value));
    value.map_err(|error| fault.take().unwrap_or_else(|| JsonError::Syntax(error.to_string())))
}

/// Builds a [`Json`]. The cell keeps the exact error, which serde could only pass on as text.
#[derive(Clone, Copy)]
struct Strict<'f>(&'f Cell<Option<JsonError>>);

impl Strict<'_> {
    fn refuse<E: serde::de::Error>(self, fault: JsonError) -> E {
        let error = E::custom(&fault);
        self.0.set(Some(fault));
        error
    }
}

impl<'de> DeserializeSeed<'de> for Strict<'_> {
    type Value = Json;

    fn deserialize<D: serde::Deserializer<'de>>(self, reader: D) -> Result<Json, D::Error> {
        reader.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Strict<'_> {
    type Value = Json;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Json, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Json, E> {
        Ok(Json::Bool(value))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Json, E> {
        Ok(Json::Integer(value.into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Json, E> {
        Ok(Json::Integer(value.into()))
    }

    fn visit_f64<E: serde::de::Error>(self, _: f64) -> Result<Json, E> {
        Err(self.refuse(JsonError::NotWhole))
    }

    fn visit_str<E>(self, value: &str) -> Result<Json, E> {
        Ok(Json::Text(value.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Json, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element_seed(self)? {
            list.push(item);
        }
        Ok(Json::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Json, A::Error> {
        let mut members = BTreeMap::new();
        while let Some(name) = entries.next_key::<String>()? {
            if members.contains_key(&name) {
                return Err(self.refuse(JsonError::DuplicateName(name)));
            }
            let value = entries.next_value_seed(self)?;
            members.insert(name, value);
        }
        Ok(Json::Object(members))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_name_is_refused_at_every_depth_and_in_every_spelling() {
        for text in [
            r#"{"a":1,"a":1}"#,
            r#"{"a":1,"b":2,"a":null}"#,
            r#"{"deep":{"a":1,"a":2}}"#,
            r#"{"list":[{"a":1,"a":2}]}"#,
            r#"{"a":1,"\u0061":2}"#,
        ] {
            assert_eq!(parse(text), Err(JsonError::DuplicateName("a".to_owned())), "{text}");
        }
        assert!(parse(r#"{"a":{"a":1},"b":{"a":1}}"#).is_ok());
    }

    #[test]
    fn only_whole_numbers_of_64_bits_are_read() {
        assert_eq!(parse("18446744073709551615"), Ok(Json::Integer(u64::MAX.into())));
        assert_eq!(parse("-9223372036854775808"), Ok(Json::Integer(i64::MIN.into())));
        for text in [
            "1.0",
            "1e3",
            "-0",
            "18446744073709551616",
            "-9223372036854775809",
            "[0.5]",
        ] {
            assert_eq!(parse(text), Err(JsonError::NotWhole), "{text}");
        }
    }

    #[test]
    fn invalid_json_is_a_syntax_error() {
        let deep = "[".repeat(10_000);
        for text in [
            "",
            "{",
            "{}{}",
            "NaN",
            "{'a':1}",
            "{\"a\":1,}",
            r#""\ud800""#,
            "01",
            deep.as_str(),
        ] {
            assert!(matches!(parse(text), Err(JsonError::Syntax(_))), "{text:.20}");
        }
        assert!(matches!(
            Members::parse(b"{\"a\":\"\xff\"}", "it"),
            Err(JsonError::Syntax(_))
        ));
    }

    #[test]
    fn a_member_is_named_by_its_path() {
        let mut claims = Members::parse(br#"{"key":{"x":7,"y":1}}"#, "the claims").unwrap();
        let mut key = Members::of(claims.take("key").unwrap(), "key").unwrap();
        assert_eq!(
            key.require("x", "a text", Json::text).unwrap_err().to_string(),
            "`key.x` is not a text"
        );
        assert_eq!(
            key.require("z", "a text", Json::text).unwrap_err().to_string(),
            "`key.z` is missing"
        );
        assert_eq!(key.refuse_rest().unwrap_err(), JsonError::Unknown("key.y".to_owned()));
    }
}
