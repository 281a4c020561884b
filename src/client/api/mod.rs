//! The operations of the API and the types of their answers, generated from docs/openapi.json by `generate.rs`.
//!
//! Each operation is a function with the name of its id, such as `get_license(id)`, that returns a [`Call`]. Each
//! object in an answer is a type with one method for each member, so a wrong name does not compile.
//!
//! The server may be older or newer than the command line. An object therefore keeps the JSON that the server sent,
//! which `--output json` prints, and no method fails:
//!
//! | member | its method returns | if the server did not send it |
//! |---|---|---|
//! | required text | `String` | an empty string |
//! | other text, a number or a boolean | `Option` | `None` |
//! | timestamp | [`Time`] | [`Time::Missing`] |
//! | list or map | `Vec`, `BTreeMap` | an empty one |
//! | object | its type | an object without members; see [`Object::exists`] |
//!
//! Two more methods distinguish the cases that these results merge. For a list or a map, such as `units`, `has_units()`
//! is true if the server sent one, even an empty one. For a member that can be `null`, such as `before`,
//! `lacks_before()` is true if the server omitted the member.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::LazyLock;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub(crate) use generated::*;

/// The body of a POST operation that takes no arguments.
static EMPTY_OBJECT: LazyLock<Value> = LazyLock::new(|| json!({}));

/// A value that is read from an answer.
pub(crate) trait FromJson {
    /// Reads a member. A missing member, or one of another type, gives the type's default.
    fn from_json(json: Option<&Value>) -> Self;
}

/// An object in an answer.
pub(crate) trait Object: From<Value> + Clone {
    /// The JSON that the server sent.
    fn json(&self) -> &Value;

    /// The JSON, for a command that adds members before it prints the object.
    fn json_mut(&mut self) -> &mut Value;

    /// Whether the server sent this object, and not `null` or nothing.
    fn exists(&self) -> bool {
        !self.json().is_null()
    }

    /// Reads the same JSON as a related type, such as a `LicenseWithKey` as a `License`.
    fn read_as<T: Object>(&self) -> T {
        T::from(self.json().clone())
    }
}

impl Object for Value {
    fn json(&self) -> &Value {
        self
    }

    fn json_mut(&mut self) -> &mut Value {
        self
    }
}

/// An answer with the member `items`.
pub(crate) trait List {
    type Item;
}

/// A timestamp in an answer.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Time {
    /// The server did not send the member.
    Missing,
    /// The server sent `null`, which for an end means "never".
    Null,
    /// The server's text, in RFC 3339.
    At(String),
}

impl Time {
    pub(crate) const fn exists(&self) -> bool {
        matches!(self, Self::At(_))
    }

    pub(crate) fn timestamp(&self) -> Option<Timestamp> {
        self.to_string().parse().ok()
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::At(text) => f.write_str(text),
            Self::Missing | Self::Null => Ok(()),
        }
    }
}

impl FromJson for Time {
    fn from_json(json: Option<&Value>) -> Self {
        match json {
            Some(Value::String(text)) => Self::At(text.clone()),
            Some(Value::Null) => Self::Null,
            _ => Self::Missing,
        }
    }
}

impl FromJson for Value {
    fn from_json(json: Option<&Value>) -> Self {
        json.cloned().unwrap_or_default()
    }
}

/// Implements [`FromJson`] for a scalar type and for its `Option`.
macro_rules! scalar {
    ($type:ty, $read:path) => {
        impl FromJson for Option<$type> {
            fn from_json(json: Option<&Value>) -> Self {
                json.and_then($read).map(<$type>::from)
            }
        }

        impl FromJson for $type {
            fn from_json(json: Option<&Value>) -> Self {
                Option::<Self>::from_json(json).unwrap_or_default()
            }
        }
    };
}

scalar!(String, Value::as_str);
scalar!(bool, Value::as_bool);
scalar!(u64, Value::as_u64);
scalar!(i64, Value::as_i64);
scalar!(f64, Value::as_f64);

impl<T: FromJson> FromJson for Vec<T> {
    fn from_json(json: Option<&Value>) -> Self {
        let items = json.and_then(Value::as_array).into_iter().flatten();
        items.map(|item| T::from_json(Some(item))).collect()
    }
}

impl<T: FromJson> FromJson for BTreeMap<String, T> {
    fn from_json(json: Option<&Value>) -> Self {
        let members = json.and_then(Value::as_object).into_iter().flatten();
        members
            .map(|(name, value)| (name.clone(), T::from_json(Some(value))))
            .collect()
    }
}

/// Defines the type of an object. The generated code adds the methods.
macro_rules! object {
    ($name:ident) => {
        #[derive(Clone, Default, Serialize, Deserialize)]
        #[serde(transparent)]
        pub(crate) struct $name(Value);

        impl From<Value> for $name {
            fn from(json: Value) -> Self {
                Self(json)
            }
        }

        impl Object for $name {
            fn json(&self) -> &Value {
                &self.0
            }

            fn json_mut(&mut self) -> &mut Value {
                &mut self.0
            }
        }

        impl FromJson for $name {
            fn from_json(json: Option<&Value>) -> Self {
                Self(Value::from_json(json))
            }
        }
    };
}

#[allow(
    dead_code,
    clippy::all,
    clippy::pedantic,
    reason = "generated for the whole API, of which the commands use a part"
)]
mod generated {
    use reqwest::Method;

    use super::{BTreeMap, Deserialize, EMPTY_OBJECT, FromJson, List, Object, Serialize, Time, Value};
    use crate::client::call::{Call, segment};

    include!(concat!(env!("OUT_DIR"), "/api.rs"));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_that_an_older_server_lacks_are_empty() {
        let license = License::from(json!({"id": "lic_1", "expires_at": null}));
        assert_eq!((license.id(), license.key_hint()), ("lic_1".to_owned(), String::new()));
        assert_eq!((license.expires_at(), license.starts_at()), (Time::Null, Time::Missing));
        assert_eq!((license.seats().exists(), license.seats().in_use()), (false, None));
    }

    #[test]
    fn members_and_values_of_a_newer_server_are_kept() {
        let sent = json!({"status": "paused", "meters": [{"name": "credits"}]});
        let license = License::from(sent.clone());
        assert_eq!((license.status().as_str(), license.json()), ("paused", &sent));
    }

    #[test]
    fn a_parameter_stays_one_segment_of_the_path() {
        assert_eq!(get_customer("CRM 10/42").path, "/customers/CRM%2010%2F42");
    }
}
