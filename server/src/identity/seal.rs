//! Encryption of stored secrets: AES-256-GCM with keys derived from the lookup key, one per purpose. The context is
//! authenticated too, so that a value cannot be decrypted in another place.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use zeroize::Zeroizing;

use crate::keyed_hash::LookupKey;

/// A nonce, random for each encryption.
pub(crate) type SealNonce = [u8; NONCE_LEN];

/// An encryption key for one purpose.
pub(crate) struct Seal(LessSafeKey);

impl Seal {
    pub(crate) fn new(lookup: &LookupKey, purpose: &[u8]) -> Self {
        Self::with_key(&lookup.purpose(purpose))
    }

    pub(crate) fn with_key(key: &[u8; 32]) -> Self {
        let key = UnboundKey::new(&AES_256_GCM, key);
        Self(LessSafeKey::new(key.expect("AES-256 takes keys of 32 bytes")))
    }

    /// Encrypts `plain` for the context `what`. Returns the nonce, the ciphertext and the tag.
    pub(crate) fn seal(&self, what: &[u8], plain: &[u8], nonce: SealNonce) -> Vec<u8> {
        let mut sealed = plain.to_vec();
        self.0
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(what), &mut sealed)
            .expect("the plaintext is far below the cipher's limit of 64 GiB");
        [&nonce[..], &sealed].concat()
    }

    /// Decrypts a value of this key for the context `what`.
    pub(crate) fn open(&self, what: &[u8], sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        let (nonce, sealed) = sealed.split_first_chunk()?;
        let mut bytes = Zeroizing::new(sealed.to_vec());
        let nonce = Nonce::assume_unique_for_key(*nonce);
        let opened = self.0.open_in_place(nonce, Aad::from(what), &mut bytes).ok()?.len();
        bytes.truncate(opened);
        Some(bytes)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests may panic")]

    use super::*;

    #[test]
    fn decryption_needs_the_same_key_purpose_and_context() {
        let seal = |key, purpose: &[u8]| Seal::new(&LookupKey::from_bytes([key; 32]), purpose);
        let sealed = seal(1, b"one").seal(b"thing", b"secret", [7; NONCE_LEN]);
        assert!(!sealed.windows(6).any(|part| part == b"secret"));
        assert_eq!(&**seal(1, b"one").open(b"thing", &sealed).unwrap(), b"secret");
        for (key, purpose, what) in [(2, "one", "thing"), (1, "other", "thing"), (1, "one", "other")] {
            assert!(seal(key, purpose.as_bytes()).open(what.as_bytes(), &sealed).is_none());
        }
        assert!(seal(1, b"one").open(b"thing", &sealed[..11]).is_none());
    }
}
