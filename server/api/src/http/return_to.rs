//! The page to which a browser returns. It must be on this server.

use std::borrow::Cow;
use std::ops::Deref;

use serde::{Deserialize, Deserializer};
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

use super::text::read_text;

/// The maximum length of the address to return to.
const RETURN_CHARS_MAX: usize = 500;

/// A path in the console.
pub struct ReturnTo(String);

impl Deref for ReturnTo {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl<'de> Deserialize<'de> for ReturnTo {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let problem = "expected a path on this server, starting with a single /";
        read_text(deserializer, |text| {
            is_own_page(text).then(|| Self(text.to_owned())).ok_or(problem)
        })
    }
}

impl PartialSchema for ReturnTo {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .description(Some("A path in the console."))
            .max_length(Some(500))
            .pattern(Some(r"^/([!-.0-\[\]-~][!-\[\]-~]*)?$"))
            .into()
    }
}

impl ToSchema for ReturnTo {
    fn name() -> Cow<'static, str> {
        "ReturnTo".into()
    }
}

/// Whether a text is a path on this server. Browsers treat `//host` and `/\host` as another server.
fn is_own_page(text: &str) -> bool {
    let mut bytes = text.bytes();
    bytes.next() == Some(b'/')
        && !matches!(bytes.next(), Some(b'/' | b'\\'))
        && text.len() <= RETURN_CHARS_MAX
        && text.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\')
        && !text.starts_with("/api/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_paths_on_this_server_are_accepted() {
        for valid in ["/", "/seats", "/licenses/lic_1?tab=usage#x"] {
            assert!(is_own_page(valid), "{valid}");
        }
        for bad in [
            "",
            "seats",
            "//evil.example",
            "/\\evil.example",
            "https://evil.example",
            "/a\r\nSet-Cookie: x=y",
            "/a b",
            "/api/v1/logins",
            "/\t/evil.example",
        ] {
            assert!(!is_own_page(bad), "{bad}");
        }
    }
}
