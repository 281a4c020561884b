//! The two texts that people carry from a machine without a network: its request and its return code.
//!
//! The machine generates a random return code first, and puts only the code's hash into the request. The server can
//! therefore recognise the code, but nobody else knows it until the machine has given up its token.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ledger::id::SessionHash;
use ledger::seat::ClientInfo;
use serde::Deserialize;
use sha2::{Digest, Sha256};
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::ClientText;
use usher_api::http::text::{Challenge, HardwareId};

const CHECKSUM_BYTES: usize = 4;
/// How many lines of a wrapped request are read.
const PIECES_MAX: usize = 100;
const RETURN_CODE_BYTES: usize = "return_".len() + 32;

/// A machine's request for a loan or a permit. Unknown members are ignored, so that newer clients can add some.
#[derive(Deserialize)]
pub struct MachineRequest {
    /// The machine's fingerprint.
    pub hardware_id: HardwareId,
    hostname: Option<ClientText>,
    /// The account in the operating system that made the request.
    pub system_user: Option<ClientText>,
    /// The same value as the header `Usher-Hardware`, if the client supports permits.
    pub hardware: Option<String>,
    /// The same value as the header `Usher-Hardware-Candidates`.
    pub candidates: Option<String>,
    /// Whether the permit is for all accounts of the machine.
    #[serde(default)]
    pub all_accounts: bool,
    /// The same value as the header `Usher-Protocol`.
    pub protocol: Option<u32>,
    return_hash: Challenge,
}

impl MachineRequest {
    /// Reads the request from the text of the member `request`.
    pub fn parse(text: &str) -> Result<Self, ApiError> {
        let invalid = |problem| ApiError::field("request", problem);
        let (_, rest) = text
            .split_once("borrow_")
            .ok_or_else(|| invalid("expected the machine's request, which starts with borrow_"))?;
        // A mail program may have wrapped and quoted the request, and other text may follow it. Join pieces until the
        // checksum matches.
        let is_digit = |character: char| character.is_ascii_alphanumeric() || matches!(character, '-' | '_');
        let mut encoded = String::new();
        let mut pieces = rest
            .split(|character| !is_digit(character))
            .filter(|piece| !piece.is_empty())
            .take(PIECES_MAX);
        pieces
            .find_map(|piece| {
                encoded.push_str(piece);
                Self::decode(&encoded)
            })
            .ok_or_else(|| invalid("it is incomplete or was changed; copy it again"))
    }

    fn decode(encoded: &str) -> Option<Self> {
        let bytes = URL_SAFE_NO_PAD.decode(encoded).ok()?;
        let (json, checksum) = bytes.split_last_chunk::<CHECKSUM_BYTES>()?;
        Sha256::digest(json)
            .starts_with(checksum)
            .then(|| serde_json::from_slice(json).ok())?
    }

    /// The session of the loan that this request asks for.
    pub fn session(&self) -> SessionHash {
        session_of(&self.return_hash)
    }

    /// What the machine reported about itself.
    pub fn client(self) -> Arc<ClientInfo> {
        let hostname = self.hostname.filter(|name| !name.is_empty()).map(Arc::from);
        Arc::new(ClientInfo {
            hostname,
            ..ClientInfo::default()
        })
    }
}

/// Parses return codes, and returns the sessions that they end. A machine that has extended its loan prints several
/// codes.
pub fn returned_by(codes: &str) -> Result<Vec<SessionHash>, ApiError> {
    let is_code = |code: &[u8]| {
        code.len() == RETURN_CODE_BYTES
            && code
                .strip_prefix(b"return_")
                .is_some_and(|digits| digits.iter().all(u8::is_ascii_hexdigit))
    };
    let text = unwrapped(codes).to_ascii_lowercase();
    let codes = text.as_bytes().chunks(RETURN_CODE_BYTES);
    if text.is_empty() || !codes.clone().all(is_code) {
        return Err(ApiError::field(
            "return_code",
            "expected return_ and 32 hexadecimal digits; copy it again",
        ));
    }
    Ok(codes
        .map(|code| session_of(&URL_SAFE_NO_PAD.encode(Sha256::digest(code))))
        .collect())
}

/// The session of the loan that one return code proves.
pub fn loan_of(field: &'static str, code: &str) -> Result<SessionHash, ApiError> {
    match returned_by(code).as_deref() {
        Ok([loan]) => Ok(*loan),
        _ => Err(ApiError::field(field, "expected return_ and 32 hexadecimal digits")),
    }
}

/// Derives a loan's session hash. The return hash is hashed again, so that a machine cannot choose its session's
/// public name.
fn session_of(return_hash: &str) -> SessionHash {
    SessionHash::from_bytes(Sha256::digest(format!("usher loan {return_hash}")).into())
}

/// Removes quotes, and the line breaks that mail programs add.
fn unwrapped(text: &str) -> String {
    pasted::name(text).split_whitespace().collect()
}
