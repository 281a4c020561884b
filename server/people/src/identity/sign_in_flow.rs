//! The state that a browser keeps while it signs in at a provider. It is encrypted and contains everything needed to
//! finish, so that any node of the cluster can continue the sign-in.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ledger::id::ProviderId;
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use usher_node::cipher::{Cipher, CipherNonce};
use usher_node::keyed_hash::LookupKey;

/// How long a user may take to sign in at the provider.
pub(crate) const FLOW_LIFE: Span = Span::from_secs(600);

/// The maximum length of an encrypted flow: cookies have at most 4 KiB.
const ENCRYPTED_CHARS_MAX: usize = 4_096;

/// The state of a sign-in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Flow {
    provider: [u8; ProviderId::BYTES],
    /// Returned unchanged by the provider; proves that this browser started the sign-in.
    pub(crate) state: String,
    /// The nonce that the ID token must contain.
    pub(crate) nonce: String,
    /// The PKCE verifier (RFC 7636). The provider received its hash, so only a caller who knows the verifier can
    /// exchange the code for tokens.
    pub(crate) verifier: String,
    pub(crate) redirect_uri: String,
    /// The page of the console to return to.
    pub(crate) return_to: String,
    expires_ms: u64,
}

impl Flow {
    /// Starts a sign-in, with random bytes for each of its secrets.
    pub(crate) fn begin(
        provider: ProviderId,
        secrets: [[u8; 32]; 3],
        redirect_uri: String,
        return_to: String,
        unix_ms: u64,
    ) -> Self {
        let [state, nonce, verifier] = secrets.map(|bytes| URL_SAFE_NO_PAD.encode(bytes));
        Self {
            provider: *provider.as_bytes(),
            state,
            nonce,
            verifier,
            redirect_uri,
            return_to,
            expires_ms: unix_ms.saturating_add(FLOW_LIFE.ms()),
        }
    }

    pub(crate) const fn provider(&self) -> ProviderId {
        ProviderId::from_bytes(self.provider)
    }

    /// The hash of the verifier for the provider.
    pub(crate) fn challenge(&self) -> String {
        URL_SAFE_NO_PAD.encode(Sha256::digest(self.verifier.as_bytes()))
    }

    pub(crate) fn encrypt(&self, lookup: &LookupKey, nonce: CipherNonce) -> String {
        let plain = postcard::to_vec(self).expect("a flow is texts and numbers, which postcard takes");
        URL_SAFE_NO_PAD.encode(cipher(lookup).encrypt(b"", &plain, nonce))
    }

    /// Decrypts the result of [`encrypt`](Self::encrypt), unless it has expired.
    pub(crate) fn decrypt(lookup: &LookupKey, encrypted: &str, unix_ms: u64) -> Option<Self> {
        if encrypted.len() > ENCRYPTED_CHARS_MAX {
            return None;
        }
        let encrypted = URL_SAFE_NO_PAD.decode(encrypted).ok()?;
        let plain = cipher(lookup).decrypt(b"", &encrypted)?;
        let flow: Self = postcard::from_bytes(&plain).ok()?;
        (flow.expires_ms > unix_ms).then_some(flow)
    }
}

fn cipher(lookup: &LookupKey) -> Cipher {
    Cipher::new(lookup, b"sign-in flow")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flow_can_be_decrypted_until_it_expires_and_only_with_the_clusters_key() {
        let key = LookupKey::from_bytes([1; 32]);
        let provider = ProviderId::from_bytes([2; 16]);
        let secrets = [[3; 32], [4; 32], [5; 32]];
        let flow = Flow::begin(
            provider,
            secrets,
            "https://usher.example/back".to_owned(),
            "/seats".to_owned(),
            1_000,
        );
        let encrypted = flow.encrypt(&key, [6; 12]);
        assert_eq!(Flow::decrypt(&key, &encrypted, 1_000), Some(flow.clone()));
        assert_eq!(Flow::decrypt(&key, &encrypted, 1_000 + FLOW_LIFE.ms()), None);
        assert_eq!(Flow::decrypt(&LookupKey::from_bytes([9; 32]), &encrypted, 1_000), None);
        assert_eq!(
            Flow::decrypt(&key, &encrypted.replacen(&encrypted[..1], "_", 1), 1_000),
            None
        );
        assert_eq!(Flow::decrypt(&key, &"A".repeat(5_000), 1_000), None);
        assert!(encrypted.len() < 800 && !encrypted.contains(&flow.state));
    }

    /// RFC 7636, appendix B.
    #[test]
    fn the_challenge_is_that_of_the_rfc() {
        let mut flow = Flow::begin(
            ProviderId::from_bytes([0; 16]),
            [[0; 32]; 3],
            String::new(),
            String::new(),
            0,
        );
        flow.verifier = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk".to_owned();
        assert_eq!(flow.challenge(), "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
    }
}
