//! Keyed hashes of secrets. The ledger stores them instead of license keys, tokens and session ids.
//!
//! The lookup key is shared by the cluster's nodes and never leaves them. Without it, a stolen log or backup cannot be
//! used to check guesses.

use std::sync::Arc;

use hmac::{Hmac, KeyInit, Mac};
use ledger::activation::Part;
use ledger::command::Request;
use ledger::id::{
    FingerprintHash, HolderKey, LicenseId, ProviderId, RequestId, SecretHash, SessionHash, SubjectHash, decode_base32,
    encode_base32, prefixed_base32,
};
use ledger::seat::{HardwareHash, SystemUser};
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

/// The key of all keyed hashes of a cluster.
#[derive(Clone)]
pub struct LookupKey(Arc<Keyed>);

struct Keyed {
    bytes: Zeroizing<[u8; 32]>,
    /// An HMAC that has the key but no input yet. Cloning it saves two of the five SHA-256 blocks for a short input.
    mac: Hmac<Sha256>,
}

/// Wipes the HMAC's state, which is as secret as the key. The `zeroize` feature of `sha2` would do this too, but would
/// also wipe after every hash of public data, such as those of the audit tree.
impl Drop for Keyed {
    fn drop(&mut self) {
        self.mac = hmac(&[0; 32]);
        std::hint::black_box(&self.mac);
    }
}

/// The prefix of session ids.
const SESSION_PREFIX: &str = "sid_";

/// The prefix of API tokens.
pub const TOKEN_PREFIX: &str = "usher_";

/// The prefix of invitation secrets.
const INVITATION_PREFIX: &str = "inv_";

/// The secret of an invitation or a set-up link, from 160 random bits.
pub fn invitation_text(secret: &[u8; 20]) -> Zeroizing<String> {
    Zeroizing::new(format!("{INVITATION_PREFIX}{}", encode_base32(secret)))
}

/// The set-up link for a secret. The secret follows the `#`, so browsers do not send it to any server.
pub fn setup_link(api_url: &str, secret: &str) -> Zeroizing<String> {
    Zeroizing::new(format!("{}/setup#{secret}", api_url.trim_end_matches('/')))
}

/// The full text of an API token, from 160 random bits.
pub fn token_text(secret: &[u8; 20]) -> Zeroizing<String> {
    Zeroizing::new(format!("{TOKEN_PREFIX}{}", encode_base32(secret)))
}

/// The secret id of a session. Anyone who knows it can renew and release the seat.
#[derive(Clone, PartialEq, Eq)]
pub struct SessionId([u8; SessionId::BYTES]);

impl SessionId {
    /// The length of an id in bytes.
    pub const BYTES: usize = 16;

    /// Parses an id in the API's format.
    pub fn parse(text: &str) -> Option<Self> {
        text.strip_prefix(SESSION_PREFIX).and_then(decode_base32).map(Self)
    }

    /// Formats the id for the API. Not `Display`, so that the secret does not get into a log line.
    pub fn reveal(&self) -> String {
        prefixed_base32(SESSION_PREFIX, &self.0)
    }

    /// The hash that the ledger stores.
    pub fn hash(&self) -> SessionHash {
        SessionHash::from_bytes(Sha256::digest(self.0).into())
    }
}

impl std::fmt::Debug for SessionId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "SessionId({})", self.hash().public())
    }
}

impl LookupKey {
    pub fn from_bytes(bytes: [u8; 32]) -> Self {
        Self(Arc::new(Keyed {
            mac: hmac(&bytes),
            bytes: Zeroizing::new(bytes),
        }))
    }

    /// The key's bytes, for the key file and for joining nodes.
    pub fn as_bytes(&self) -> &[u8; 32] {
        &self.0.bytes
    }

    /// The hash of a license key. `key` must be in canonical form.
    pub fn license_key(&self, key: &str) -> SecretHash {
        SecretHash::from_bytes(self.mac(b"license key", &[key.as_bytes()]))
    }

    pub fn api_token(&self, token: &str) -> SecretHash {
        SecretHash::from_bytes(self.mac(b"api token", &[token.as_bytes()]))
    }

    pub fn login(&self, secret: &str) -> SecretHash {
        SecretHash::from_bytes(self.mac(b"login", &[secret.as_bytes()]))
    }

    /// The hash of an invitation's or a set-up link's secret.
    pub fn invitation(&self, secret: &str) -> SecretHash {
        SecretHash::from_bytes(self.mac(b"invitation", &[secret.as_bytes()]))
    }

    /// The key under which failed sign-ins to an account are counted.
    pub fn account(&self, email: &str) -> [u8; 32] {
        self.mac(b"account", &[email.as_bytes()])
    }

    /// Derives a key for one purpose. It reveals nothing about the keys for other purposes.
    pub fn purpose(&self, purpose: &[u8]) -> Zeroizing<[u8; 32]> {
        Zeroizing::new(self.mac(b"purpose", &[purpose]))
    }

    /// Derives a license's holder key from a fingerprint, and from the instance if the plan counts instances.
    pub fn holder(&self, license: LicenseId, fingerprint: &str, instance: Option<&str>) -> HolderKey {
        let parts: [&[u8]; 3] = [
            license.as_bytes(),
            fingerprint.as_bytes(),
            instance.unwrap_or("").as_bytes(),
        ];
        let context: &[u8] = if instance.is_some() {
            b"holder with instance"
        } else {
            b"holder"
        };
        HolderKey::from_bytes(first_half(self.mac(context, &parts)))
    }

    /// Derives a license's holder key from a verified user, and from the fingerprint if the plan counts devices.
    pub fn user_holder(&self, license: LicenseId, issuer: &str, account: &str, fingerprint: Option<&str>) -> HolderKey {
        let parts: [&[u8]; 4] = [
            license.as_bytes(),
            issuer.as_bytes(),
            account.as_bytes(),
            fingerprint.unwrap_or("").as_bytes(),
        ];
        let context: &[u8] = if fingerprint.is_some() {
            b"holder by user and fingerprint"
        } else {
            b"holder by user"
        };
        HolderKey::from_bytes(first_half(self.mac(context, &parts)))
    }

    /// Derives a license's holder keys from a machine's hardware hash: alone, with the instance, and with the user.
    /// `user` is the holder key of the verified user without a fingerprint.
    pub fn hardware_hash(
        &self,
        license: LicenseId,
        hardware_hash: &[u8],
        instance: Option<&str>,
        user: Option<HolderKey>,
    ) -> HardwareHash {
        let holder = |context: &[u8], with: &[u8]| {
            HolderKey::from_bytes(first_half(
                self.mac(context, &[license.as_bytes(), hardware_hash, with]),
            ))
        };
        HardwareHash {
            by_machine: holder(b"holder by mark", b""),
            by_instance: instance.map(|instance| holder(b"holder by mark and instance", instance.as_bytes())),
            by_user_and_machine: user.map(|user| holder(b"holder by mark and user", user.as_bytes())),
        }
    }

    /// Derives a license's holder keys from the operating system account that a client reports.
    pub fn system_user(
        &self,
        license: LicenseId,
        name: &str,
        fingerprint: &str,
        hardware_hash: Option<&[u8]>,
    ) -> SystemUser {
        let holder = |context: &[u8], with: &[u8]| {
            HolderKey::from_bytes(first_half(
                self.mac(context, &[license.as_bytes(), name.as_bytes(), with]),
            ))
        };
        // An account that has only a number, such as `#1001`, counts as a different person on each computer.
        let computer = hardware_hash.unwrap_or(fingerprint.as_bytes());
        let only_on = if name.starts_with('#') { computer } else { b"" };
        SystemUser {
            by_name: holder(b"holder by system user", only_on),
            by_name_and_fingerprint: holder(b"holder by system user and fingerprint", fingerprint.as_bytes()),
            by_name_and_machine: hardware_hash
                .map(|hardware_hash| holder(b"holder by system user and mark", hardware_hash)),
        }
    }

    /// Hashes a machine's hardware component, or its return code, for one license.
    pub fn part(&self, license: LicenseId, part: &[u8]) -> Part {
        Part::of(HolderKey::from_bytes(first_half(
            self.mac(b"part", &[license.as_bytes(), part]),
        )))
    }

    /// The MAC by which the cluster recognises its own permits, regardless of which key signed them.
    pub fn permit(&self, claims: &[u8]) -> u128 {
        u128::from_be_bytes(first_half(self.mac(b"permit", &[claims])))
    }

    /// Derives the holder key from an e-mail address, for a license with named seats.
    pub fn address_holder(&self, license: LicenseId, email: &str) -> HolderKey {
        let parts: [&[u8]; 2] = [license.as_bytes(), email.as_bytes()];
        HolderKey::from_bytes(first_half(self.mac(b"holder by address", &parts)))
    }

    /// The hash of an account at an identity provider.
    pub fn subject(&self, provider: ProviderId, account: &str) -> SubjectHash {
        SubjectHash::from_bytes(self.mac(b"subject", &[provider.as_bytes(), account.as_bytes()]))
    }

    /// The session id for a request. Repeating the request gives the same id, so that the secret need not be stored.
    pub fn session(&self, license: LicenseId, fingerprint: &str, instance: &str, request: &str) -> SessionId {
        let parts: [&[u8]; 4] = [
            license.as_bytes(),
            fingerprint.as_bytes(),
            instance.as_bytes(),
            request.as_bytes(),
        ];
        SessionId(first_half(self.mac(b"session", &parts)))
    }

    /// Identifies an idempotent request in the ledger. `scope` is the caller and the resource, `name` is the caller's
    /// idempotency key, and `content` is the request's content.
    pub fn request(&self, scope: &[u8], name: &str, content: &[u8]) -> Request {
        let id = RequestId::from_bytes(first_half(self.mac(b"request", &[scope, name.as_bytes()])));
        let content = self.mac(b"content", &[content]);
        Request {
            id,
            content: content[..8].try_into().expect("a hash has 32 bytes"),
        }
    }

    /// Derives bytes from a request's `scope` and `name`. They cannot be guessed without the lookup key. A repeated
    /// request gets the same ids and secrets, so no secret has to be stored. `purpose` separates several values of one
    /// request.
    pub fn derive(&self, purpose: &str, scope: &[u8], name: &str) -> [u8; 32] {
        self.mac(b"derived", &[purpose.as_bytes(), scope, name.as_bytes()])
    }

    /// The MAC of the contents of a refusal link.
    pub fn refusal_link(&self, said: &[u8]) -> [u8; 16] {
        first_half(self.refusal_mac(said).finalize().into_bytes().into())
    }

    /// Verifies the MAC of a refusal link in constant time.
    pub fn is_refusal_link(&self, said: &[u8], mac: &[u8]) -> bool {
        mac.len() == 16 && self.refusal_mac(said).verify_truncated_left(mac).is_ok()
    }

    fn refusal_mac(&self, said: &[u8]) -> Hmac<Sha256> {
        hmac(&self.purpose(b"refusal link")).chain_update(said)
    }

    fn mac(&self, context: &[u8], parts: &[&[u8]]) -> [u8; 32] {
        let mut mac = self.0.mac.clone();
        for part in std::iter::once(&context).chain(parts) {
            // Hash lengths before contents, so that different lists of parts never give the same input.
            mac.update(&(part.len() as u64).to_le_bytes());
            mac.update(part);
        }
        mac.finalize().into_bytes().into()
    }
}

/// The hash of a fingerprint in tokens. It is not keyed, because the client checks it.
pub fn fingerprint_hash(fingerprint: &str) -> FingerprintHash {
    FingerprintHash::from_bytes(Sha256::digest(fingerprint.as_bytes()).into())
}

fn hmac(key: &[u8; 32]) -> Hmac<Sha256> {
    Hmac::new_from_slice(key).expect("HMAC takes keys of any length")
}

fn first_half(bytes: [u8; 32]) -> [u8; 16] {
    bytes[..16].try_into().expect("16 is half of 32")
}

#[cfg(test)]
mod tests {
    use super::*;

    const LICENSE: LicenseId = LicenseId::from_bytes([7; 16]);

    fn key() -> LookupKey {
        LookupKey::from_bytes([1; 32])
    }

    #[test]
    fn session_id_is_equal_only_for_a_repeated_request() {
        let session = |request| key().session(LICENSE, "laptop", "", request);
        assert_eq!(session("a"), session("a"));
        assert_ne!(session("a"), session("b"));
    }

    #[test]
    fn moving_the_boundary_between_parts_changes_the_hash() {
        let session = |fingerprint, instance| key().session(LICENSE, fingerprint, instance, "r");
        assert_ne!(session("ab", "c"), session("a", "bc"));
    }

    #[test]
    fn derived_bytes_differ_by_purpose_scope_and_name() {
        let derived = key().derive("id", b"scope", "name");
        assert_eq!(derived, key().derive("id", b"scope", "name"));
        for other in [
            ("secret", "scope", "name"),
            ("id", "other", "name"),
            ("id", "scope", "other"),
            ("ids", "cope", "name"),
        ] {
            assert_ne!(derived, key().derive(other.0, other.1.as_bytes(), other.2), "{other:?}");
        }
    }

    #[test]
    fn an_empty_instance_is_not_the_same_as_none() {
        assert_ne!(
            key().holder(LICENSE, "laptop", None),
            key().holder(LICENSE, "laptop", Some(""))
        );
    }

    #[test]
    fn hardware_hash_holders_differ_by_license_instance_user_and_from_fingerprint_holders() {
        let holders = |license, instance, user| {
            let hardware_hash =
                key().hardware_hash(license, b"abc", Some(instance), Some(HolderKey::from_bytes([user; 16])));
            [
                Some(hardware_hash.by_machine),
                hardware_hash.by_instance,
                hardware_hash.by_user_and_machine,
            ]
        };
        let same = |other: [_; 3]| [0, 1, 2].map(|nth| other[nth] == holders(LICENSE, "1", 1)[nth]);
        assert_eq!(same(holders(LicenseId::from_bytes([8; 16]), "1", 1)), [false; 3]);
        assert_eq!(same(holders(LICENSE, "2", 1)), [true, false, true]);
        assert_eq!(same(holders(LICENSE, "1", 2)), [true, true, false]);
        assert_ne!(holders(LICENSE, "1", 1)[0], Some(key().holder(LICENSE, "abc", None)));
    }

    #[test]
    fn a_session_id_survives_a_round_trip() {
        let session = key().session(LICENSE, "laptop", "", "r");
        assert_eq!(SessionId::parse(&session.reveal()), Some(session));
        assert_eq!(SessionId::parse("sid_short"), None);
    }

    #[test]
    fn debug_output_hides_a_session_id() {
        let session = key().session(LICENSE, "laptop", "", "r");
        assert!(!format!("{session:?}").contains(&session.reveal()[4..]));
    }
}
