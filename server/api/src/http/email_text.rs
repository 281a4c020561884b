//! E-mail addresses in requests.

use std::borrow::Cow;
use std::ops::Deref;
use std::sync::Arc;

use ledger::people::EMAIL_CHARS_MAX;
use serde::{Deserialize, Deserializer};
use usher_node::email;
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

use super::text::read_text;

/// The regular expression for addresses: one `@` with text on both sides, no white space, and none of the characters
/// that are often copied along with an address.
const EMAIL: &str = concat!(
    r#"^\s*[^@"(),:;<>\[\\\]\u0000-\u0020\u007f-\u00a0\u00ad\u1680\u2000-\u200f\u2028-\u202f\u205f-\u2064\u3000\ufeff]+"#,
    r#"@[^@"(),:;<>\[\\\]\u0000-\u0020\u007f-\u00a0\u00ad\u1680\u2000-\u200f\u2028-\u202f\u205f-\u2064\u3000\ufeff]+\s*$"#,
);

const EMAIL_CHARS_MIN: usize = 3;

/// An e-mail address in its normalised form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Email {
    address: Arc<str>,
    /// The address as usher 0.1 stored it, if different. That release kept surrounding characters: `ann@example.com.`
    former: Option<Arc<str>>,
}

impl Email {
    /// Returns the form under which the address is stored: usher 0.1's form if `is_stored` finds it, else the
    /// normalised one.
    pub fn stored(&self, is_stored: impl Fn(&str) -> bool) -> &Arc<str> {
        let former = self.former.as_ref().filter(|former| is_stored(former));
        former.unwrap_or(&self.address)
    }
}

impl Deref for Email {
    type Target = str;

    fn deref(&self) -> &str {
        &self.address
    }
}

impl From<Email> for Arc<str> {
    fn from(email: Email) -> Self {
        email.address
    }
}

impl<'de> Deserialize<'de> for Email {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |written| {
            let tidy = pasted::email(written);
            let address = email::parse(&tidy).ok_or_else(|| problem(&tidy))?;
            let former = email::parse(written).filter(|former| *former != address);
            Ok::<_, String>(Self {
                address: address.into(),
                former: former.map(Into::into),
            })
        })
    }
}

/// Explains why a text is not a valid address.
fn problem(text: &str) -> String {
    let wrong = match text.matches('@').count() {
        _ if text.is_empty() => "empty",
        0 => "it has no @",
        1 if text.contains(char::is_whitespace) => "it contains a space",
        1 if text.chars().count() > EMAIL_CHARS_MAX => "it is too long",
        1 => "it is incomplete or contains an invalid character",
        _ => "it contains more than one address",
    };
    format!("{wrong}; give one address such as ann@example.com, of at most {EMAIL_CHARS_MAX} characters")
}

impl PartialSchema for Email {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .description(Some("An e-mail address."))
            .min_length(Some(EMAIL_CHARS_MIN))
            .max_length(Some(EMAIL_CHARS_MAX))
            .pattern(Some(EMAIL))
            .into()
    }
}

impl ToSchema for Email {
    fn name() -> Cow<'static, str> {
        "Email".into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Email, String> {
        serde_json::from_value(text.into()).map_err(|error| error.to_string())
    }

    #[test]
    fn text_around_an_address_is_removed() {
        for text in [
            "ann@example.com.",
            "Ann <Ann@Example.com>",
            " ann@example.com\n",
            "mailto:ann@example.com",
        ] {
            assert_eq!(&*read(text).unwrap(), "ann@example.com", "{text}");
        }
    }

    #[test]
    fn an_address_that_was_stored_with_a_full_stop_is_found() {
        let email = read("ann@example.com.").unwrap();
        assert_eq!(
            &**email.stored(|address| address == "ann@example.com."),
            "ann@example.com."
        );
        assert_eq!(&**email.stored(|_| false), "ann@example.com");
    }

    #[test]
    fn an_error_explains_what_is_wrong() {
        for (text, wrong) in [
            ("", "empty;"),
            ("ann", "it has no @;"),
            ("ann@exa mple.com", "it contains a space;"),
            ("ann@example.com, bob@example.com", "it contains more than one address;"),
            ("Ann\tann@example.com", "it contains a space;"),
            ("ann@example.com\nBob", "it contains a space;"),
            ("ann@", "it is incomplete"),
        ] {
            assert!(read(text).unwrap_err().starts_with(wrong), "{text}");
        }
    }
}
