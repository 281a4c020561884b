//! The recovery key, an X25519 pair. Nodes have only the public half, so they cannot open their own backups.
//!
//! Both halves are written with a checksum: backups for a mistyped public key could never be opened.

use std::fmt;
use std::str::FromStr;

use aws_lc_rs::agreement::{self, X25519};
use aws_lc_rs::digest::{SHA256, digest};
use ledger::id::{decode_base32, encode_base32};
use zeroize::Zeroizing;

const PUBLIC: &str = "usher-recovery-public-";
const PRIVATE: &str = "usher-recovery-private-";

/// The half of a recovery key for which backups are encrypted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublicKey(pub(crate) [u8; 32]);

/// The half of a recovery key that opens backups.
pub struct PrivateKey(Zeroizing<[u8; 32]>);

/// Why a text is not the expected half of a recovery key.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    /// The text is the other half of the key pair, or no key at all.
    #[error("expected a key that starts with {0}, from `usher backup key`")]
    Prefix(&'static str),
    /// The key's length or checksum is wrong.
    #[error("the key is incomplete or mistyped; copy it again")]
    Mistyped,
}

impl PrivateKey {
    /// Creates a key from 32 random bytes.
    pub const fn from_seed(seed: Zeroizing<[u8; 32]>) -> Self {
        Self(seed)
    }

    /// The public half of this key.
    pub fn public(&self) -> PublicKey {
        PublicKey::of(&self.agreement())
    }

    /// The contents of a key file.
    pub fn to_file(&self) -> Zeroizing<String> {
        Zeroizing::new(format!(
            "# This key opens backups of usher. Keep it away from the nodes and from the backups.\n\
             # backup.recovery_key = \"{}\"\n{PRIVATE}{}\n",
            self.public(),
            *encode(&self.0)
        ))
    }

    /// Reads a key file, with or without its comments.
    pub fn from_file(text: &str) -> Result<Self, KeyError> {
        let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
        decode(&Zeroizing::new(lines.collect::<String>()), PRIVATE).map(Self)
    }

    /// Whether a text contains a private key, and must therefore not be shown.
    pub fn occurs_in(text: &str) -> bool {
        text.contains(PRIVATE)
    }

    pub(crate) fn agreement(&self) -> agreement::PrivateKey {
        agreement::PrivateKey::from_private_key(&X25519, &*self.0).expect("any 32 bytes are an X25519 key")
    }
}

impl PublicKey {
    /// A well-formed placeholder key for configuration templates. Encryption with this key fails, so a forgotten
    /// placeholder cannot produce backups that nobody can open.
    pub const EXAMPLE: &str = "usher-recovery-public-0000000000000000000000000000000000000000000000000006ct3t";

    pub(crate) fn of(private: &agreement::PrivateKey) -> Self {
        let public = private.compute_public_key().expect("an X25519 key has a public half");
        Self(public.as_ref().try_into().expect("an X25519 key has 32 bytes"))
    }
}

impl fmt::Display for PublicKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PUBLIC}{}", *encode(&self.0))
    }
}

impl FromStr for PublicKey {
    type Err = KeyError;

    fn from_str(text: &str) -> Result<Self, KeyError> {
        decode(text, PUBLIC).map(|key| Self(*key))
    }
}

fn with_checksum(key: &[u8; 32]) -> Zeroizing<Vec<u8>> {
    Zeroizing::new([key, &digest(&SHA256, key).as_ref()[..3]].concat())
}

fn encode(key: &[u8; 32]) -> Zeroizing<String> {
    Zeroizing::new(encode_base32(&with_checksum(key)))
}

fn decode(text: &str, prefix: &'static str) -> Result<Zeroizing<[u8; 32]>, KeyError> {
    let text = pasted::token(text).map_err(|_| KeyError::Prefix(prefix))?;
    let digits = text.strip_prefix(prefix).ok_or(KeyError::Prefix(prefix))?;
    let bytes = Zeroizing::new(decode_base32::<35>(digits).ok_or(KeyError::Mistyped)?);
    let key = Zeroizing::new(*bytes.first_chunk().expect("32 is less than 35"));
    (**with_checksum(&key) == *bytes)
        .then_some(key)
        .ok_or(KeyError::Mistyped)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copied_key_is_accepted_and_a_mistyped_key_is_refused() {
        let key = PrivateKey::from_seed(Zeroizing::new([7; 32]));
        let copied = key.to_file().replace('\n', " \r\n");
        assert_eq!(PrivateKey::from_file(&copied).unwrap().public(), key.public());
        let public = key.public().to_string();
        assert_eq!(format!(" \"{public}\"\n").parse(), Ok(key.public()));
        for at in PUBLIC.len()..public.len() {
            let mut mistyped = public.clone();
            mistyped.replace_range(at..=at, if &public[at..=at] == "2" { "3" } else { "2" });
            assert_eq!(mistyped.parse::<PublicKey>(), Err(KeyError::Mistyped));
        }
        assert_eq!(PrivateKey::from_file(&public).err(), Some(KeyError::Prefix(PRIVATE)));
    }
}
