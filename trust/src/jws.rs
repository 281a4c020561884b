//! The only accepted format: compact JWS, `Ed25519`, and a header of exactly three members in one encoding.
//!
//! The header is not interpreted but compared with the bytes that this crate would have written. An attacker can
//! therefore not choose the algorithm or the key. Claims are decoded only after the signature has been verified.

use serde::Serialize;

use crate::base64url;
use crate::json::Members;
use crate::key::{KeyId, PublicKey, SigningKey};
use crate::verify_error::{Artefact, Part, VerifyError};

/// The maximum length of a certificate, a permit or a session token 2 in bytes.
pub const ARTEFACT_BYTES_MAX: usize = 8 * 1024;

/// The maximum length of a grant's last line.
pub const GRANT_BYTES_MAX: usize = 128 * 1024;

/// The maximum length of a session token or a user token in bytes.
pub const SESSION_TOKEN_BYTES_MAX: usize = 1024;

/// 64 bytes in base64url.
const SIGNATURE_CHARACTERS: usize = 86;

/// The kinds of artefact, by their `typ`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Typ {
    Issuer,
    Endless,
    Session,
    Session2,
    Permit,
    User,
    Request,
    Grant,
    Usage,
    TreeHead,
    AuditPage,
}

impl Typ {
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Issuer => "usher-issuer+jwt",
            Self::Session => "usher-session+jwt",
            Self::Session2 => "usher-session-2+jwt",
            Self::Endless => "usher-endless+jwt",
            Self::Permit => "usher-permit+jwt",
            Self::User => "usher-user+jwt",
            Self::Request => "usher-request+jwt",
            Self::Grant => "usher-grant+jwt",
            Self::Usage => "usher-usage+jwt",
            Self::TreeHead => "usher-audit-checkpoint+jwt",
            Self::AuditPage => "usher-audit-page+jwt",
        }
    }

    pub(crate) const fn bytes_max(self) -> usize {
        match self {
            Self::Issuer | Self::Endless | Self::Session2 | Self::Permit => ARTEFACT_BYTES_MAX,
            Self::Session | Self::User | Self::TreeHead | Self::AuditPage => SESSION_TOKEN_BYTES_MAX,
            Self::Grant => GRANT_BYTES_MAX,
            Self::Request | Self::Usage => 1_000_000,
        }
    }
}

/// An artefact that would exceed the maximum length of its kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("it would have {length} bytes, more than {limit}")]
pub struct TooLong {
    /// The artefact's length in bytes.
    pub length: usize,
    /// The maximum length in bytes.
    pub limit: usize,
}

/// Encodes the JWS header for a kind of artefact and a key, followed by the dot. The header is the same for all such
/// artefacts, so a signer can encode it once.
pub(crate) fn encode_header(typ: Typ, kid: KeyId) -> String {
    let header = format!(r#"{{"alg":"Ed25519","typ":"{}","kid":"{kid}"}}"#, typ.as_str());
    base64url::encode(header.as_bytes()) + "."
}

/// Signs `claims` with a header that [`encode_header`] made for the same kind and key.
pub(crate) fn sign(typ: Typ, header: &str, claims: &impl Serialize, key: &SigningKey) -> Result<String, TooLong> {
    let mut json = Vec::with_capacity(SESSION_TOKEN_BYTES_MAX);
    serde_json::to_writer(&mut json, claims).expect("claims are texts, integers and maps of them by name");
    let length = header.len() + (json.len() * 4).div_ceil(3) + 1 + SIGNATURE_CHARACTERS;
    if length > typ.bytes_max() {
        return Err(TooLong {
            length,
            limit: typ.bytes_max(),
        });
    }
    let mut token = String::with_capacity(length);
    token.push_str(header);
    base64url::encode_onto(&json, &mut token);
    let signature = key.sign(token.as_bytes());
    token.push('.');
    base64url::encode_onto(&signature, &mut token);
    Ok(token)
}

/// A well-formed artefact whose signature has not been verified.
pub(crate) struct Unverified<'t> {
    artefact: Artefact,
    kid: KeyId,
    signed: &'t str,
    claims: &'t str,
    signature: [u8; 64],
}

impl<'t> Unverified<'t> {
    /// Splits `text`, which is used as the given kind of artefact.
    pub(crate) fn parse(text: &'t str, artefact: Artefact) -> Result<Self, VerifyError> {
        let limit = artefact.typ().bytes_max();
        if text.len() > limit {
            return Err(VerifyError::TooLong {
                artefact,
                length: text.len(),
                limit,
            });
        }
        let (header, claims, signature) = split(text).ok_or(VerifyError::NotThreeParts { artefact })?;
        let not_base64url = |part| VerifyError::NotBase64url { artefact, part };
        let kid = read_header(&base64url::decode(header).ok_or(not_base64url(Part::Header))?, artefact)?;
        let signature = base64url::decode_exact(signature).ok_or(not_base64url(Part::Signature))?;
        let signed = &text[..header.len() + 1 + claims.len()];
        Ok(Self {
            artefact,
            kid,
            signed,
            claims,
            signature,
        })
    }

    /// The id of the key that the artefact names as its signer.
    pub(crate) const fn kid(&self) -> KeyId {
        self.kid
    }

    /// The claims, if they were signed by `key`.
    pub(crate) fn verify(self, key: &PublicKey) -> Result<Members, VerifyError> {
        let artefact = self.artefact;
        if !key.verifies(self.signed.as_bytes(), &self.signature) {
            return Err(VerifyError::BadSignature { artefact });
        }
        self.unverified_claims()
    }

    /// The claims without a signature check. They may be forged.
    pub(crate) fn unverified_claims(self) -> Result<Members, VerifyError> {
        let artefact = self.artefact;
        let claims = base64url::decode(self.claims).ok_or(VerifyError::NotBase64url {
            artefact,
            part: Part::Claims,
        })?;
        Members::parse(&claims, "the claims").map_err(|source| VerifyError::Claims { artefact, source })
    }
}

/// Whether a text claims to be an artefact of this format, of any kind. Nothing is verified. Used where tokens of other
/// issuers are accepted too.
pub fn is_artefact(text: &str) -> bool {
    let header = split(text).and_then(|(header, ..)| base64url::decode(header));
    header.is_some_and(|header| take_header_apart(&header).is_some_and(|(typ, _)| typ.starts_with("usher-")))
}

/// Whether `text` is short enough for `typ`, and its header names it. Nothing is verified.
pub(crate) fn has_typ(text: &str, typ: Typ) -> bool {
    let parts = (text.len() <= typ.bytes_max()).then(|| split(text)).flatten();
    let header = parts.and_then(|(header, ..)| base64url::decode(header));
    header.is_some_and(|header| take_header_apart(&header).is_some_and(|(found, _)| found == typ.as_str()))
}

/// Exactly three parts, separated by dots.
fn split(text: &str) -> Option<(&str, &str, &str)> {
    let (header, rest) = text.split_once('.')?;
    let (claims, signature) = rest.split_once('.')?;
    (!signature.contains('.')).then_some((header, claims, signature))
}

/// The signer's id, if the header has exactly the expected bytes.
fn read_header(header: &[u8], artefact: Artefact) -> Result<KeyId, VerifyError> {
    let (typ, kid) = take_header_apart(header).ok_or(VerifyError::NotTheHeader { artefact })?;
    if typ != artefact.typ().as_str() {
        return Err(VerifyError::WrongType {
            artefact,
            expected: artefact.typ().as_str(),
        });
    }
    Ok(kid)
}

fn take_header_apart(header: &[u8]) -> Option<(&str, KeyId)> {
    let header = std::str::from_utf8(header).ok()?;
    let rest = header.strip_prefix(r#"{"alg":"Ed25519","typ":""#)?;
    let (typ, rest) = rest.split_once('"')?;
    let kid = rest.strip_prefix(r#","kid":""#)?.strip_suffix(r#""}"#)?;
    Some((typ, kid.parse().ok()?))
}
