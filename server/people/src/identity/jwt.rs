//! Verifies user tokens (RFC 7519, RFC 8725): the signature by one of the issuer's keys, the algorithm, the audience,
//! and the dates by this node's clock.
//!
//! The library checks only the signature. The rest is checked here, because the library would read the system clock
//! itself, and so that each rejection gives its exact reason.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::Algorithm;
use ledger::people::IdentityProvider;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::groups::groups;
use super::issuer::is_issuer;
use super::key_set::KeySet;

/// The maximum difference between the clocks of a provider and this node.
const CLOCKS_APART_S: u64 = 30;

/// The maximum length of a subject in OpenID Connect.
const SUBJECT_CHARS_MAX: usize = 255;

/// The `typ` of access tokens (RFC 9068).
const ACCESS_TOKEN: &str = "at+jwt";

/// Why a token is rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    #[error("it is not a signed JWT")]
    Malformed,
    #[error("its type is not accepted; send an ID token or a JWT access token")]
    Type,
    #[error("it requires extensions that this server does not support")]
    Critical,
    #[error("its algorithm is not accepted; use RS, PS, ES256, ES384 or EdDSA")]
    Algorithm,
    #[error("the issuer's key set does not contain its signing key")]
    KeyUnknown,
    #[error("its signature is invalid")]
    Signature,
    #[error("its issuer is not accepted here")]
    Issuer,
    #[error("it is for another audience")]
    Audience,
    #[error("it was issued to another party than its audience")]
    AuthorizedParty,
    #[error("it has no subject")]
    Subject,
    #[error("it has expired; sign in again")]
    Expired,
    #[error("it is not valid yet; check the clocks of the issuer and of this server")]
    NotYet,
    #[error("it belongs to another sign-in")]
    Nonce,
}

/// What a token must match.
#[derive(Debug, Clone, Copy)]
pub struct Expected<'a> {
    pub provider: &'a IdentityProvider,
    pub audience: &'a str,
    /// The nonce of the sign-in that requested the token.
    pub nonce: Option<&'a str>,
    /// This node's clock.
    pub unix_ms: u64,
}

/// The claims of a valid token.
#[derive(Debug, Clone, Deserialize)]
pub struct Claims {
    #[serde(default)]
    iss: String,
    #[serde(default)]
    pub sub: String,
    #[serde(default, deserialize_with = "one_or_more")]
    aud: Vec<String>,
    azp: Option<String>,
    #[serde(default, deserialize_with = "seconds")]
    exp: Option<u64>,
    #[serde(default, deserialize_with = "seconds")]
    nbf: Option<u64>,
    #[serde(default, deserialize_with = "seconds")]
    iat: Option<u64>,
    nonce: Option<String>,
    #[serde(flatten)]
    pub profile: Profile,
}

/// The profile of an account, from a token or from the provider's user-info endpoint.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct Profile {
    pub email: Option<String>,
    /// Whether the provider has verified the address; `None` if it does not say. Okta sends this only from the
    /// user-info endpoint, and Entra ID never does.
    #[serde(default, deserialize_with = "truth")]
    pub(crate) email_verified: Option<bool>,
    /// Entra ID: whether the address is in a domain that its owner has verified.
    #[serde(default, rename = "xms_edov", deserialize_with = "holds")]
    pub(crate) domain_verified: bool,
    /// Google: the Google Workspace domain of the account.
    #[serde(rename = "hd")]
    pub(crate) hosted_domain: Option<String>,
    pub name: Option<String>,
}

/// A well-formed token whose signature has not been verified. Only its issuer and type can be read, to decide who
/// verifies it.
#[derive(Debug)]
pub struct Unverified<'t> {
    header: Header,
    claims: Claims,
    signed: &'t str,
    signature: &'t str,
}

#[derive(Debug, Deserialize)]
struct Header {
    alg: String,
    typ: Option<String>,
    kid: Option<String>,
    crit: Option<Value>,
}

impl<'t> Unverified<'t> {
    pub fn parse(token: &'t str) -> Result<Self, Refused> {
        let (signed, signature) = token.rsplit_once('.').ok_or(Refused::Malformed)?;
        let (header, claims) = signed.split_once('.').ok_or(Refused::Malformed)?;
        let header: Header = decode(header)?;
        if header.crit.is_some() {
            return Err(Refused::Critical);
        }
        Ok(Self {
            claims: decode(claims)?,
            header,
            signed,
            signature,
        })
    }

    /// The claimed issuer.
    pub fn issuer(&self) -> &str {
        &self.claims.iss
    }

    /// Returns the groups in a claim, if the token lists them. They can be trusted only after [`Self::verify`] has
    /// succeeded.
    pub fn groups(&self, claim: &str) -> Option<Vec<String>> {
        let (_, claims) = self.signed.split_once('.')?;
        groups(&decode(claims).ok()?, claim)
    }

    /// Verifies everything, starting with the signature.
    pub fn verify(&self, keys: &KeySet, expected: &Expected<'_>) -> Result<&Claims, Refused> {
        self.check_type()?;
        let algorithm = algorithm(&self.header.alg).ok_or(Refused::Algorithm)?;
        let key = keys
            .find(self.header.kid.as_deref(), algorithm)
            .ok_or(Refused::KeyUnknown)?;
        match jsonwebtoken::crypto::verify(self.signature, self.signed.as_bytes(), key, algorithm) {
            Ok(true) => {}
            Ok(false) | Err(_) => return Err(Refused::Signature),
        }
        let claims = &self.claims;
        if !is_issuer(expected.provider, &claims.iss) {
            return Err(Refused::Issuer);
        }
        check_audience(claims, expected)?;
        if !(1..=SUBJECT_CHARS_MAX).contains(&claims.sub.chars().count()) || claims.sub.chars().any(char::is_control) {
            return Err(Refused::Subject);
        }
        check_times(claims, expected.unix_ms / 1_000)?;
        if expected.nonce.is_some() && claims.nonce.as_deref() != expected.nonce {
            return Err(Refused::Nonce);
        }
        Ok(claims)
    }

    /// Rejects everything but ID tokens and access tokens.
    fn check_type(&self) -> Result<(), Refused> {
        let typ = self.header.typ.as_deref().unwrap_or("JWT");
        let typ = typ.strip_prefix("application/").unwrap_or(typ);
        let is_accepted = ["JWT", ACCESS_TOKEN]
            .iter()
            .any(|known| typ.eq_ignore_ascii_case(known));
        is_accepted.then_some(()).ok_or(Refused::Type)
    }
}

fn decode<T: for<'de> Deserialize<'de>>(part: &str) -> Result<T, Refused> {
    let bytes = URL_SAFE_NO_PAD.decode(part).map_err(|_| Refused::Malformed)?;
    serde_json::from_slice(&bytes).map_err(|_| Refused::Malformed)
}

/// The accepted algorithms. HMAC is never accepted, because an attacker could use a public key as the shared secret.
pub(super) fn algorithm(name: &str) -> Option<Algorithm> {
    Some(match name {
        "RS256" => Algorithm::RS256,
        "RS384" => Algorithm::RS384,
        "RS512" => Algorithm::RS512,
        "PS256" => Algorithm::PS256,
        "PS384" => Algorithm::PS384,
        "PS512" => Algorithm::PS512,
        "ES256" => Algorithm::ES256,
        "ES384" => Algorithm::ES384,
        "EdDSA" | "Ed25519" => Algorithm::EdDSA,
        _ => return None,
    })
}

/// Checks that the token's audience is this server. For a sign-in, also checks that the token was issued to this server
/// (OpenID Connect Core, section 3.1.3.7). Other tokens skip that check, because their `azp` is the application that
/// requested them, which normally differs from the audience.
fn check_audience(claims: &Claims, expected: &Expected<'_>) -> Result<(), Refused> {
    let audience = expected.audience;
    if !claims.aud.iter().any(|aud| aud == audience) {
        return Err(Refused::Audience);
    }
    let given_to = match (&claims.azp, claims.aud.len()) {
        (Some(azp), _) => Some(azp.as_str()),
        (None, 1) => Some(audience),
        (None, _) => None,
    };
    if expected.nonce.is_none() || given_to == Some(audience) {
        Ok(())
    } else {
        Err(Refused::AuthorizedParty)
    }
}

fn check_times(claims: &Claims, now_s: u64) -> Result<(), Refused> {
    let end = claims.exp.ok_or(Refused::Expired)?;
    if end.saturating_add(CLOCKS_APART_S) <= now_s {
        return Err(Refused::Expired);
    }
    let begin = claims.nbf.unwrap_or(0).max(claims.iat.unwrap_or(0));
    if begin > now_s.saturating_add(CLOCKS_APART_S) {
        return Err(Refused::NotYet);
    }
    Ok(())
}

/// Deserializes a string or a list of strings.
fn one_or_more<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum Audience {
        One(String),
        More(Vec<String>),
    }
    Ok(match Audience::deserialize(deserializer)? {
        Audience::One(one) => vec![one],
        Audience::More(more) => more,
    })
}

/// Deserializes seconds; some issuers add a fraction.
fn seconds<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u64>, D::Error> {
    let number = serde_json::Number::deserialize(deserializer)?;
    let whole = number.as_u64().or_else(|| {
        let text = number.to_string();
        let (whole, fraction) = text.split_once('.')?;
        fraction
            .bytes()
            .all(|byte| byte.is_ascii_digit())
            .then(|| whole.parse().ok())?
    });
    whole
        .map(Some)
        .ok_or_else(|| serde::de::Error::custom("expected seconds since 1970"))
}

/// Deserializes a boolean; some issuers write it as a string or a number.
fn truth<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<bool>, D::Error> {
    Ok(match Value::deserialize(deserializer)? {
        Value::Null => None,
        Value::Bool(truth) => Some(truth),
        Value::String(text) => Some(text == "true" || text == "1"),
        other => Some(other == 1),
    })
}

fn holds<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    truth(deserializer).map(Option::unwrap_or_default)
}
