//! The bytes of a backup.
//!
//! ```text
//! usher backup 1\n
//! the manifest, one line of JSON\n
//! an X25519 public key that is used for this file only, 32 bytes
//! chunks: a length (4 bytes, little endian), then that many bytes of AES-256-GCM
//! ```
//!
//! A chunk holds the length of one part (4 bytes, little endian) and the part as an LZ4 block. Its nonce is its number,
//! and the last chunk is empty, so chunks cannot be reordered or cut off. The AES key comes from HKDF-SHA256 with
//! everything before the chunks as the salt, so the manifest cannot be changed either.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce};
use aws_lc_rs::agreement::{self, UnparsedPublicKey, X25519};
use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use lz4_flex::block;

use crate::{Error, Manifest, PrivateKey, PublicKey};

const MAGIC: &str = "usher backup ";
const FORMAT: u32 = 1;
const PART_BYTES_MAX: usize = 64 << 20;

/// The maximum size of a chunk. LZ4 grows incompressible data by less than 1 %.
pub(crate) const CHUNK_BYTES_MAX: usize = PART_BYTES_MAX + (1 << 20);

/// Everything before the chunks.
pub(crate) struct Header {
    pub(crate) manifest: Manifest,
    pub(crate) bytes: Vec<u8>,
    sender: PublicKey,
}

impl Header {
    /// Creates the header and the cipher of a new file that is encrypted for `recipient`.
    pub(crate) fn create(manifest: Manifest, recipient: &PublicKey) -> Result<(Self, Cipher), Error> {
        let key = agreement::PrivateKey::generate(&X25519).expect("the system has random numbers");
        let sender = PublicKey::of(&key);
        let json = serde_json::to_string(&manifest).expect("texts and numbers can be written");
        let bytes = [format!("{MAGIC}{FORMAT}\n{json}\n").as_bytes(), &sender.0].concat();
        let cipher = Cipher::agree(&key, recipient, &bytes).ok_or(Error::UnusableKey)?;
        Ok((
            Self {
                manifest,
                bytes,
                sender,
            },
            cipher,
        ))
    }

    /// Parses the header from the first bytes of a file.
    pub(crate) fn parse(start: &[u8]) -> Result<Self, Error> {
        let mut lines = start.splitn(3, |byte| *byte == b'\n');
        let format = |line| str::from_utf8(line).ok()?.strip_prefix(MAGIC)?.parse().ok();
        match lines.next().and_then(format) {
            Some(FORMAT) => {}
            Some(0) | None => return Err(Error::NotABackup),
            Some(newer) => return Err(Error::NewerFormat(newer)),
        }
        let manifest = serde_json::from_slice(lines.next().unwrap_or_default())
            .map_err(|error| Error::Damaged(format!("its manifest cannot be read ({error})")))?;
        let rest = lines.next().and_then(<[u8]>::split_first_chunk);
        let (sender, chunks) = rest.ok_or_else(ends_early)?;
        Ok(Self {
            manifest,
            bytes: start[..start.len() - chunks.len()].to_vec(),
            sender: PublicKey(*sender),
        })
    }

    /// Derives the cipher for the file's chunks from the private recovery key.
    pub(crate) fn unlock(&self, key: &PrivateKey) -> Result<Cipher, Error> {
        let (needed, given) = (self.manifest.recovery_key.clone(), key.public().to_string());
        if needed != given {
            return Err(Error::WrongKey { needed, given });
        }
        Cipher::agree(&key.agreement(), &self.sender, &self.bytes)
            .ok_or_else(|| Error::Damaged("its header was changed".to_owned()))
    }
}

pub(crate) fn ends_early() -> Error {
    Error::Damaged("its end is missing".to_owned())
}

/// Encrypts or decrypts the chunks of one file, in order.
pub(crate) struct Cipher {
    key: LessSafeKey,
    chunks: u64,
}

impl Cipher {
    fn agree(own: &agreement::PrivateKey, other: &PublicKey, header: &[u8]) -> Option<Self> {
        let derive = |shared: &[u8]| {
            let secret = Salt::new(HKDF_SHA256, digest(&SHA256, header).as_ref()).extract(shared);
            let key = secret.expand(&[b"usher backup chunks"], &AES_256_GCM).map_err(drop)?;
            Ok(LessSafeKey::new(key.into()))
        };
        let key = agreement::agree(own, UnparsedPublicKey::new(&X25519, other.0), (), derive).ok()?;
        Some(Self { key, chunks: 0 })
    }

    fn next_nonce(&mut self) -> Nonce {
        self.chunks += 1;
        let mut nonce = [0; 12];
        nonce[4..].copy_from_slice(&self.chunks.to_be_bytes());
        Nonce::assume_unique_for_key(nonce)
    }

    /// Encrypts a part, and returns the chunk with its length prefix. With `None`, returns the empty chunk that ends
    /// the file.
    pub(crate) fn encrypt(&mut self, part: Option<&[u8]>) -> Result<Vec<u8>, Error> {
        if let Some(part) = part.filter(|part| part.len() > PART_BYTES_MAX) {
            return Err(Error::PartTooLarge(part.len()));
        }
        let mut chunk = part.map_or_default(block::compress_prepend_size);
        let nonce = self.next_nonce();
        let encrypted = self.key.seal_in_place_append_tag(nonce, Aad::empty(), &mut chunk);
        encrypted.expect("the size of a part is limited");
        let length = u32::try_from(chunk.len()).expect("the size of a part is limited");
        Ok([&length.to_le_bytes()[..], &chunk].concat())
    }

    /// Decrypts the next chunk and returns its part. Returns `None` for the empty chunk that ends the file.
    pub(crate) fn open(&mut self, chunk: &mut [u8]) -> Result<Option<Vec<u8>>, Error> {
        let nonce = self.next_nonce();
        let changed = || Error::Damaged(format!("chunk {} differs from what was written", self.chunks));
        let plain = self
            .key
            .open_in_place(nonce, Aad::empty(), chunk)
            .map_err(|_| changed())?;
        if plain.is_empty() {
            return Ok(None);
        }
        let sized = block::uncompressed_size(plain).ok();
        let (size, packed) = sized.filter(|(size, _)| *size <= PART_BYTES_MAX).ok_or_else(changed)?;
        block::decompress(packed, size).map(Some).map_err(|_| changed())
    }
}
