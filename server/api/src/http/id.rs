//! The text form of ids, in JSON and in queries.

use std::borrow::Cow;
use std::fmt::{self, Display};
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

use super::text::read_text;

/// An id with a schema in the OpenAPI document.
pub trait Documented: Display + FromStr<Err: Display> {
    /// The schema's name.
    const NAME: &'static str;
    /// The text before the underscore.
    const PREFIX: &'static str;
    /// The id's length in bytes.
    const BYTES: usize;
}

/// Returns the OpenAPI pattern for an id: a prefix, and `bytes` bytes in base32. Unused bits of the last character
/// must be zero, so that character has fewer possible values.
pub(crate) fn pattern(prefix: &str, bytes: usize) -> String {
    let chars = (bytes * 8).div_ceil(5);
    match chars * 5 - bytes * 8 {
        0 => format!("^{prefix}_[0-9a-hjkmnp-tv-z]{{{chars}}}$"),
        spare => {
            let last: String = BASE32.chars().step_by(1 << spare).collect();
            format!("^{prefix}_[0-9a-hjkmnp-tv-z]{{{}}}[{last}]$", chars - 1)
        }
    }
}

/// The base32 alphabet, in order of value.
const BASE32: &str = "0123456789abcdefghjkmnpqrstvwxyz";

macro_rules! documented {
    ($($name:ident),+) => {$(
        impl Documented for ledger::id::$name {
            const NAME: &'static str = stringify!($name);
            const PREFIX: &'static str = Self::PREFIX;
            const BYTES: usize = Self::BYTES;
        }

        #[doc = concat!("A [`", stringify!($name), "`](ledger::id::", stringify!($name), ") in its text form.")]
        pub type $name = Id<ledger::id::$name>;
    )+};
}

// The derive macro of `utoipa` accepts these aliases, but not the generic type.
documented!(
    ApiTokenId,
    ClusterId,
    CustomerId,
    DocumentId,
    HoldId,
    HolderKey,
    JoinTokenId,
    LicenseId,
    LoginId,
    PersonId,
    PlanId,
    ProductId,
    ProviderId,
    SessionName,
    TopUpId
);

/// An id in its text form.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id<T>(pub T);

impl<T: Display> Display for Id<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<T: Display> Serialize for Id<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

impl<'de, T: Documented> Deserialize<'de> for Id<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // Only some base32 characters are valid in the last position. A mistyped id can therefore look like the form
        // that the error describes, which needs an explanation.
        let advise = |error| format!("{error}; if the id has this form, its last character is mistyped");
        read_text(deserializer, |text| text.parse().map(Self).map_err(advise))
    }
}

impl<T: Documented> PartialSchema for Id<T> {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .pattern(Some(pattern(T::PREFIX, T::BYTES)))
            .into()
    }
}

impl<T: Documented> ToSchema for Id<T> {
    fn name() -> Cow<'static, str> {
        T::NAME.into()
    }
}

#[cfg(test)]
mod tests {
    use ledger::id::encode_base32;

    use super::*;

    #[test]
    fn the_pattern_limits_the_last_character() {
        assert_eq!(pattern("tok", 10), "^tok_[0-9a-hjkmnp-tv-z]{16}$");
        assert_eq!(pattern("lic", 16), "^lic_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$");
        let all = encode_base32(&[0xff; 16]);
        assert_eq!((all.len(), all.ends_with('w')), (26, true));
    }

    #[test]
    fn invalid_last_character_is_reported_as_a_typo() {
        let read = serde_json::from_str::<Id<ledger::id::LicenseId>>("\"lic_9vm3ea5b80mnxshqebp895ephn\"");
        assert!(read.unwrap_err().to_string().contains("mistyped"));
    }
}
