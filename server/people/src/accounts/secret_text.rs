//! Secrets in requests: passwords, codes, link secrets, second factors and client secrets. Also the public key sets of
//! identity providers, which are not secret.

use std::borrow::Cow;
use std::ops::Deref;
use std::sync::Arc;

use pasted::name;
use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use usher_api::http::text::{NO_CONTROL, read_text};
use utoipa::openapi::{KnownFormat, ObjectBuilder, RefOr, Schema, SchemaFormat, Type};
use utoipa::{PartialSchema, ToSchema};
use zeroize::Zeroizing;

use crate::identity::key_set::KeySet;
use crate::identity::password::Typed;
use crate::identity::totp::{DIGITS, SECRET_CHARS, Secret};

/// The minimum and maximum length of a new password, in characters. There are no other rules, except that it can be
/// typed.
const PASSWORD_CHARS_MIN: usize = 12;
const PASSWORD_CHARS_MAX: usize = 128;

/// The maximum length of a link's secret.
const LINK_CHARS_MAX: usize = 128;

/// A password as typed.
pub(crate) struct PasswordText(pub(crate) Typed);

/// A new password.
pub(crate) struct NewPassword(pub(crate) Typed);

/// A code from an authenticator app.
pub(crate) struct Code6(Zeroizing<String>);

/// The secret of a second factor, in base32.
pub(crate) struct TotpSecret(pub(crate) Secret);

/// A PKCE code verifier (RFC 7636).
pub(crate) struct Verifier(Zeroizing<String>);

/// A code from the console that a program exchanges for a user token.
pub(crate) struct LoginCode(Zeroizing<String>);

/// The secret of a link.
pub struct InvitationText(pub(crate) Zeroizing<String>);

/// This server's client secret at an identity provider.
pub struct ClientSecretText(pub Zeroizing<String>);

/// The maximum length of a client secret.
const CLIENT_SECRET_CHARS_MAX: usize = 500;

/// A JSON Web Key Set with public keys.
pub(crate) struct KeySetText(Arc<str>);

impl From<KeySetText> for Arc<str> {
    fn from(keys: KeySetText) -> Self {
        keys.0
    }
}

impl KeySetText {
    fn read(written: &Value) -> Result<Self, String> {
        let is_secret = |key: &Value| ["d", "k"].iter().any(|member| key.get(member).is_some());
        let keys = written["keys"].as_array().map_or_default(Vec::as_slice);
        // Unknown entries are ignored in a fetched key set. In a set that an operator enters, they are a mistake and
        // are rejected.
        if let Some(place) = keys.iter().position(|key| !key.is_object()) {
            return Err(format!("keys[{place}] is not a key: expected an object"));
        }
        if keys.iter().any(is_secret) {
            return Err("it contains a private key or a shared secret; send only public keys".to_owned());
        }
        let text = written.to_string();
        KeySet::parse(text.as_bytes()).map_err(|error| error.to_string())?;
        Ok(Self(text.into()))
    }
}

impl<'de> Deserialize<'de> for KeySetText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::read(&Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

impl PartialSchema for KeySetText {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::Object)
            .description(Some("A JSON Web Key Set (RFC 7517) with public keys."))
            .into()
    }
}

impl ToSchema for KeySetText {
    fn name() -> Cow<'static, str> {
        "KeySet".into()
    }
}

impl<'de> Deserialize<'de> for ClientSecretText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let text = name(text);
            let holds =
                (1..=CLIENT_SECRET_CHARS_MAX).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic());
            holds
                .then(|| Self(secret(text)))
                .ok_or("expected 1 to 500 visible ASCII characters")
        })
    }
}

macro_rules! read_as_text {
    ($($name:ident),+) => {$(
        impl Deref for $name {
            type Target = str;

            fn deref(&self) -> &str {
                &self.0
            }
        }
    )+};
}

read_as_text!(Code6, Verifier, LoginCode);

/// The minimum and maximum length of a verifier (RFC 7636).
const VERIFIER_CHARS_MIN: usize = 43;
const VERIFIER_CHARS_MAX: usize = 128;

/// The maximum length of a login code.
const LOGIN_CODE_CHARS_MAX: usize = 256;

/// Whether the text has only base64url characters.
fn is_base64url(text: &str) -> bool {
    text.bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-'))
}

impl<'de> Deserialize<'de> for Verifier {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let holds = (VERIFIER_CHARS_MIN..=VERIFIER_CHARS_MAX).contains(&text.len()) && is_base64url(text);
            holds
                .then(|| Self(secret(text)))
                .ok_or("expected 43 to 128 of A-Z a-z 0-9 _ -")
        })
    }
}

impl<'de> Deserialize<'de> for LoginCode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let code = pasted::token(text).map_err(|fault| format!("it {fault}"))?;
            let holds = code.len() <= LOGIN_CODE_CHARS_MAX && is_base64url(&code);
            holds
                .then(|| Self(code))
                .ok_or_else(|| "expected the code from the console".to_owned())
        })
    }
}

/// Whether a text is a possible password: it has a valid length and no control characters.
fn is_typed(text: &str, chars_min: usize) -> bool {
    (chars_min..=PASSWORD_CHARS_MAX).contains(&text.chars().count()) && !text.chars().any(char::is_control)
}

fn secret(text: &str) -> Zeroizing<String> {
    Zeroizing::new(text.to_owned())
}

impl<'de> Deserialize<'de> for PasswordText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let problem = "expected 1 to 128 characters without control characters";
            is_typed(text, 1).then(|| Self(secret(text))).ok_or(problem)
        })
    }
}

impl<'de> Deserialize<'de> for NewPassword {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let problem = "expected 12 to 128 characters without control characters";
            is_typed(text, PASSWORD_CHARS_MIN)
                .then(|| Self(secret(text)))
                .ok_or(problem)
        })
    }
}

impl<'de> Deserialize<'de> for Code6 {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let code = pasted::code(text);
            let holds = code.len() == DIGITS && code.bytes().all(|byte| byte.is_ascii_digit());
            holds.then(|| Self(code)).ok_or("expected 6 digits")
        })
    }
}

impl<'de> Deserialize<'de> for TotpSecret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let problem = "expected the secret from the response of the first call: 32 of A-Z 2-7";
        read_text(deserializer, |text| {
            let text = Zeroizing::new(pasted::code(text).to_ascii_uppercase());
            Secret::parse(&text).map(Self).ok_or(problem)
        })
    }
}

impl<'de> Deserialize<'de> for InvitationText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            // Users may paste the whole link.
            let text = name(text.rsplit_once('#').map_or(text, |(_, secret)| secret));
            let holds = (1..=LINK_CHARS_MAX).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic());
            holds
                .then(|| Self(secret(text)))
                .ok_or("expected the part of the link after the #")
        })
    }
}

macro_rules! documented {
    ($($name:ident, $wire:literal, $description:literal, $min:expr, $max:expr, $pattern:expr;)+) => {$(
        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                ObjectBuilder::new()
                    .schema_type(Type::String)
                    .description(Some($description))
                    .format(Some(SchemaFormat::KnownFormat(KnownFormat::Password)))
                    .min_length(Some($min))
                    .max_length(Some($max))
                    .pattern(Some($pattern))
                    .into()
            }
        }

        impl ToSchema for $name {
            fn name() -> Cow<'static, str> {
                $wire.into()
            }
        }
    )+};
}

documented!(
    PasswordText, "Password", "A password.", 1, PASSWORD_CHARS_MAX, NO_CONTROL;
    NewPassword, "NewPassword", "A new password. It can contain any characters except control characters.", PASSWORD_CHARS_MIN, PASSWORD_CHARS_MAX, NO_CONTROL;
    Code6, "TotpCode", "A code from an authenticator app.", DIGITS, DIGITS, "^[0-9]{6}$";
    TotpSecret, "TotpSecret", "The secret of a second factor, in base32.", SECRET_CHARS, SECRET_CHARS, "^[A-Z2-7]{32}$";
    Verifier, "Verifier", "A PKCE code verifier (RFC 7636).", VERIFIER_CHARS_MIN, VERIFIER_CHARS_MAX, "^[A-Za-z0-9_-]*$";
    LoginCode, "LoginCode", "The code from the console.", 1, LOGIN_CODE_CHARS_MAX, "^[A-Za-z0-9_-]*$";
    ClientSecretText, "ClientSecret", "This server's secret at another service.", 1, CLIENT_SECRET_CHARS_MAX, "^[!-~]+$";
    InvitationText, "LinkSecret", "The part of a link after the `#`.", 1, LINK_CHARS_MAX, "^[!-~]+$";
);

#[cfg(test)]
mod tests {
    use super::*;

    fn reads<T: for<'de> Deserialize<'de>>(text: &str) -> bool {
        serde_json::from_value::<T>(text.into()).is_ok()
    }

    #[test]
    fn a_new_password_has_12_to_128_characters() {
        assert!(reads::<NewPassword>("Grüße, 株式会社です") && reads::<NewPassword>(&"é".repeat(128)));
        assert!(!reads::<NewPassword>("elevenchars") && !reads::<NewPassword>(&"a".repeat(129)));
        assert!(reads::<PasswordText>("short") && !reads::<PasswordText>(""));
    }

    #[test]
    fn a_key_set_with_an_invalid_entry_is_rejected() {
        let key =
            serde_json::json!({"kty": "OKP", "crv": "Ed25519", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"});
        let keys = |more: Value| KeySetText::read(&serde_json::json!({"keys": [key, more]})).map(drop);
        assert_eq!(keys(key.clone()), Ok(()));
        for other in [serde_json::json!([key]), serde_json::json!("x"), Value::Null] {
            assert_eq!(keys(other), Err("keys[1] is not a key: expected an object".to_owned()));
        }
    }

    #[test]
    fn a_secret_is_extracted_from_a_pasted_link() {
        let secret = "https://license.example/setup#inv_abc ".into();
        assert!(serde_json::from_value::<InvitationText>(secret).is_ok_and(|read| read.0.as_str() == "inv_abc"));
    }

    #[test]
    fn a_code_is_six_digits() {
        for text in ["012345", "012 345", " 012-345\n"] {
            assert!(reads::<Code6>(text), "{text}");
        }
        for text in ["12345", "1234567", "12345a", "١٢٣٤٥٦", "+12345"] {
            assert!(!reads::<Code6>(text), "{text}");
        }
    }
}
