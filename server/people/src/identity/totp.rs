//! Second factors: six-digit codes that change every 30 seconds (RFC 6238), and the encryption of their secrets.

use std::sync::Arc;

use aws_lc_rs::hmac;
use ledger::id::PersonId;
use usher_node::cipher::{Cipher, CipherNonce};
use usher_node::keyed_hash::LookupKey;
use zeroize::Zeroizing;

/// How long a code is valid.
const STEP_MS: u64 = 30_000;

/// The number of digits of a code, and the number of possible codes.
pub(crate) const DIGITS: usize = 6;
const CODES: u32 = 1_000_000;

/// How many steps a phone's clock may be off, in either direction.
const STEPS_OFF_MAX: u64 = 1;

/// Base32 as in RFC 4648, which authenticator apps expect.
const ALPHABET: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// The length of an encoded secret.
pub(crate) const SECRET_CHARS: usize = 32;

/// The secret that the server shares with a person's authenticator app.
pub(crate) struct Secret(Zeroizing<[u8; 20]>);

impl Secret {
    pub(crate) fn new(bytes: [u8; 20]) -> Self {
        Self(Zeroizing::new(bytes))
    }

    /// Parses the result of [`reveal`](Self::reveal).
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text.len() != SECRET_CHARS {
            return None;
        }
        let mut bytes = [0; 20];
        for (five, chunk) in std::iter::zip(bytes.as_chunks_mut::<5>().0, text.as_bytes().as_chunks::<8>().0) {
            let mut window = 0_u64;
            for character in chunk {
                let value = ALPHABET.iter().position(|known| known == character)?;
                window = (window << 5) | u64::try_from(value).ok()?;
            }
            five.copy_from_slice(&window.to_be_bytes()[3..]);
        }
        Some(Self::new(bytes))
    }

    /// Encodes the secret for typing it into an authenticator app.
    pub(crate) fn reveal(&self) -> Zeroizing<String> {
        let mut text = Zeroizing::new(String::with_capacity(SECRET_CHARS));
        for five in self.0.as_chunks::<5>().0 {
            let window = five.iter().fold(0_u64, |window, byte| (window << 8) | u64::from(*byte));
            for place in (0..8).rev() {
                text.push(char::from(ALPHABET[((window >> (5 * place)) & 31) as usize]));
            }
        }
        text
    }

    /// The time step of this code, if it is the current one or close to it.
    pub(crate) fn step_of(&self, code: &str, unix_ms: u64) -> Option<u64> {
        let now = unix_ms / STEP_MS;
        let mut steps = now.saturating_sub(STEPS_OFF_MAX)..=now + STEPS_OFF_MAX;
        steps.find(|step| self.code(*step) == code)
    }

    fn code(&self, step: u64) -> String {
        // RFC 6238 with SHA-1, because many authenticator apps support nothing else. The known attacks on SHA-1 do not
        // affect HMAC.
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &self.0[..]);
        let tag = hmac::sign(&key, &step.to_be_bytes());
        let bytes = tag.as_ref();
        let at = usize::from(bytes[bytes.len() - 1] & 0xf);
        let number = bytes[at..at + 4]
            .iter()
            .fold(0_u32, |number, byte| (number << 8) | u32::from(*byte));
        format!("{:0DIGITS$}", (number & 0x7fff_ffff) % CODES)
    }

    /// Encrypts the secret for this person, so that it cannot be used in another person's row.
    pub(crate) fn encrypt(&self, lookup: &LookupKey, person: PersonId, nonce: CipherNonce) -> Arc<[u8]> {
        cipher(lookup).encrypt(person.as_bytes(), &self.0[..], nonce).into()
    }

    /// Decrypts the result of [`encrypt`](Self::encrypt).
    pub(crate) fn decrypt(lookup: &LookupKey, person: PersonId, encrypted: &[u8]) -> Option<Self> {
        let bytes = cipher(lookup).decrypt(person.as_bytes(), encrypted)?;
        Some(Self::new((&**bytes).try_into().ok()?))
    }
}

fn cipher(lookup: &LookupKey) -> Cipher {
    Cipher::new(lookup, b"totp seal")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret() -> Secret {
        Secret::new(*b"12345678901234567890")
    }

    /// RFC 6238, appendix B: the last six of its eight digits.
    #[test]
    fn codes_match_the_rfc() {
        for (seconds, code) in [
            (59, "287082"),
            (1_111_111_109, "081804"),
            (1_111_111_111, "050471"),
            (1_234_567_890, "005924"),
            (2_000_000_000, "279037"),
            (20_000_000_000, "353130"),
        ] {
            assert_eq!(secret().step_of(code, seconds * 1_000), Some(seconds / 30));
        }
    }

    #[test]
    fn a_clock_may_be_off_by_one_step_and_no_more() {
        let at = 1_111_111_111_000;
        let code = secret().code(at / STEP_MS);
        for (ms, found) in [(at - STEP_MS, true), (at + STEP_MS, true), (at + 2 * STEP_MS, false)] {
            assert_eq!(secret().step_of(&code, ms).is_some(), found);
        }
        assert_eq!(secret().step_of("", at), None);
    }

    #[test]
    fn a_secret_survives_a_round_trip() {
        assert_eq!(&**secret().reveal(), "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
        assert_eq!(*Secret::parse(&secret().reveal()).unwrap().0, *secret().0);
        assert!(Secret::parse("GEZDGNBV").is_none() && Secret::parse(&"0".repeat(32)).is_none());
    }

    #[test]
    fn a_secret_is_decrypted_only_for_its_person_with_its_key() {
        let (one, other) = (PersonId::from_bytes([1; 16]), PersonId::from_bytes([2; 16]));
        let key = LookupKey::from_bytes([3; 32]);
        let encrypted = secret().encrypt(&key, one, [4; 12]);
        assert!(!encrypted.windows(20).any(|part| part == &secret().0[..]));
        assert!(Secret::decrypt(&key, one, &encrypted).is_some());
        assert!(Secret::decrypt(&key, other, &encrypted).is_none());
        assert!(Secret::decrypt(&LookupKey::from_bytes([5; 32]), one, &encrypted).is_none());
        assert!(Secret::decrypt(&key, one, &encrypted[..11]).is_none());
    }
}
