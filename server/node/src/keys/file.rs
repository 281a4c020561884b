//! The key file as it is stored. Its public parts can be read and renewed without the seal key.

use std::fs;
use std::io::{self, ErrorKind};
use std::ops::Range;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow, bail};
use ledger::id::NodeId;
use ledger::time::At;
use raft::{Authority, Identity};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use trust::{PublicKey, RootSet, SignError, SigningKey, UnixSeconds, VerifiedChain, verify_chain_undated};
use zeroize::Zeroizing;

use super::encoding::Base64;
use super::{Keys, Secrets};
use crate::keyed_hash::LookupKey;
use crate::private_files;
use crate::sealing::SealKey;
use crate::sealing::envelope::{DataKey, Envelope};

/// The versions of the file format. Every release can read version 1, which is not sealed.
const FORMAT_CLEAR: u32 = 1;
const FORMAT_SEALED: u32 = 2;

/// The length of the lookup key and of the signing key.
const KEY_BYTES: usize = 32;

/// The contents of a key file, sealed or not.
pub struct KeyFile {
    /// The node's identity, without the CA's key.
    pub identity: Identity,
    /// The public half of the signing key.
    pub public_key: PublicKey,
    /// The certificate chain, from the certificate that the root signed down to the signing key's certificate.
    pub chain: Vec<String>,
    /// The vendor's public roots.
    pub roots: RootSet,
    private: Private,
}

/// The lookup key, the signing key and the CA's key, concatenated.
enum Private {
    Clear(Zeroizing<Vec<u8>>),
    Sealed(Envelope),
}

/// The key file's JSON, for both the clear and the sealed format.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    format: u32,
    cluster: String,
    node: u64,
    authority_certificate: Base64,
    #[serde(skip_serializing_if = "Option::is_none")]
    authority_key: Option<Base64>,
    node_certificate: Base64,
    node_key: Base64,
    #[serde(skip_serializing_if = "Option::is_none")]
    lookup_key: Option<Base64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    signing_key: Option<Base64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    signing_public: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sealed: Option<Envelope>,
    chain: Vec<String>,
    roots: Value,
}

impl KeyFile {
    /// The file for these keys, sealed if there is a data key.
    pub fn of(Keys { identity, secrets }: &Keys, seal: Option<&DataKey>) -> Result<Self> {
        let private = joined(
            secrets.lookup.as_bytes(),
            &secrets.signing.to_seed(),
            &identity.authority.key,
        );
        let mut public = identity.clone();
        public.authority.key = Vec::new();
        Ok(Self {
            identity: public,
            public_key: secrets.signing.public(),
            chain: secrets.chain.clone(),
            roots: secrets.roots.clone(),
            private: match seal {
                Some(key) => Private::Sealed(Envelope::seal(key, identity, &private)?),
                None => Private::Clear(private),
            },
        })
    }

    /// The seal key that opens the file.
    pub fn seal_key(&self) -> SealKey {
        self.envelope()
            .map_or(SealKey::Off, |envelope| envelope.seal_key.clone())
    }

    /// If the seal key is a file with one key per line: the fingerprint of the line that opens this key file.
    pub fn seal_fingerprint(&self) -> Option<String> {
        self.envelope()?.fingerprint.clone()
    }

    pub const fn envelope(&self) -> Option<&Envelope> {
        match &self.private {
            Private::Sealed(envelope) => Some(envelope),
            Private::Clear(_) => None,
        }
    }

    /// The keys of a file that is not sealed.
    pub fn keys(&self) -> Result<Keys> {
        match &self.private {
            Private::Clear(private) => self.keys_with(private),
            Private::Sealed(_) => bail!(
                "the keys are sealed with {}, and only `usher server` opens them",
                self.seal_key()
            ),
        }
    }

    /// The keys, given the decrypted contents of the envelope.
    pub(crate) fn keys_with(&self, private: &[u8]) -> Result<Keys> {
        let (lookup, signing, authority) = split(private)?;
        let mut identity = self.identity.clone();
        identity.authority.key = authority.to_vec();
        let secrets = Secrets {
            lookup: LookupKey::from_bytes(*lookup),
            signing: Arc::new(SigningKey::from_seed(Zeroizing::new(*signing))),
            chain: self.chain.clone(),
            roots: self.roots.clone(),
        };
        Ok(Keys { identity, secrets })
    }

    /// Stores the private keys again, with another data key or without one.
    pub(crate) fn reseal(&mut self, keys: &Keys, seal: Option<&DataKey>) -> Result<()> {
        self.private = Self::of(keys, seal)?.private;
        Ok(())
    }

    /// Checks that a chain ends with the signing key.
    pub(super) fn check_certified(&self, chain: &VerifiedChain) -> Result<(), SignError> {
        let (signer, certified) = (self.public_key.kid(), chain.leaf().key.kid());
        if signer == certified {
            Ok(())
        } else {
            Err(SignError::KeyNotCertified { certified, signer })
        }
    }

    /// The period in which the certificate chain is valid; `None` if there are no certificates yet.
    pub fn certified(&self) -> Result<Option<Range<At>>> {
        if self.chain.is_empty() {
            return Ok(None);
        }
        let verified =
            verify_chain_undated(&self.chain, &self.roots).context("the cluster's certificates are not valid")?;
        self.check_certified(&verified)?;
        let at = |time: UnixSeconds| At::from_ms(time.get().saturating_mul(1_000));
        let from = verified
            .certificates()
            .map(|certificate| at(certificate.issued_at))
            .max();
        Ok(Some(from.unwrap_or_default()..at(verified.leaf().limits.expires_at)))
    }

    /// Changes the key file in `data_dir` under a file lock, so that the server and CLI commands do not overwrite each
    /// other's changes.
    pub fn update<T>(data_dir: &Path, change: impl FnOnce(&mut Self) -> Result<T>) -> Result<T> {
        let path = Keys::path(data_dir);
        let _turn = lock(&path).map_err(|error| unreadable(data_dir, error))?;
        let mut file = Self::load(data_dir)?;
        let result = change(&mut file)?;
        private_files::write(&path, &file.to_json()?)
            .with_context(|| format!("{} cannot be written", path.display()))?;
        Ok(result)
    }

    /// Reads the file in `data_dir`.
    pub fn load(data_dir: &Path) -> Result<Self> {
        let path = Keys::path(data_dir);
        let text = Zeroizing::new(fs::read(&path).map_err(|error| unreadable(data_dir, error))?);
        let mode = fs::metadata(&path)?.permissions().mode();
        if mode & 0o077 != 0 {
            bail!(
                "{} contains secrets but other users can read it; run `chmod 600 {0}`",
                path.display()
            );
        }
        Self::parse(&text).with_context(|| format!("{} is not a key file of usher", path.display()))
    }

    pub fn parse(text: &[u8]) -> Result<Self> {
        let file: Stored = serde_json::from_slice(text)?;
        let (public_key, private) = match file.format {
            FORMAT_CLEAR => {
                let lookup = sized(file.lookup_key).context("lookup_key: not 32 bytes")?;
                let signing = sized(file.signing_key).context("signing_key: not 32 bytes")?;
                let private = joined(
                    &lookup,
                    &signing,
                    &file.authority_key.context("authority_key: missing")?.0,
                );
                (SigningKey::from_seed(signing).public(), Private::Clear(private))
            }
            FORMAT_SEALED => (
                file.signing_public
                    .unwrap_or_default()
                    .parse()
                    .context("signing_public")?,
                Private::Sealed(file.sealed.context("sealed: missing")?),
            ),
            other => bail!(
                "format: {other} was written by another version of usher; this one reads {FORMAT_CLEAR} and {FORMAT_SEALED}"
            ),
        };
        Ok(Self {
            identity: Identity {
                cluster: file.cluster.parse().context("cluster")?,
                node: NodeId::new(file.node),
                authority: Authority {
                    certificate: file.authority_certificate.0.to_vec(),
                    key: Vec::new(),
                },
                certificate: file.node_certificate.0.to_vec(),
                key: file.node_key.0.to_vec(),
            },
            public_key,
            chain: file.chain,
            roots: RootSet::parse(&file.roots.to_string()).context("roots")?,
            private,
        })
    }

    pub fn to_json(&self) -> Result<Zeroizing<Vec<u8>>> {
        let (format, clear) = match &self.private {
            Private::Clear(private) => (FORMAT_CLEAR, Some(split(private)?)),
            Private::Sealed(_) => (FORMAT_SEALED, None),
        };
        let file = Stored {
            format,
            cluster: self.identity.cluster.to_string(),
            node: self.identity.node.get(),
            authority_certificate: Base64::of(&self.identity.authority.certificate),
            authority_key: clear.map(|(_, _, key)| Base64::of(key)),
            node_certificate: Base64::of(&self.identity.certificate),
            node_key: Base64::of(&self.identity.key),
            lookup_key: clear.map(|(key, _, _)| Base64::of(key)),
            signing_key: clear.map(|(_, key, _)| Base64::of(key)),
            signing_public: clear.is_none().then(|| self.public_key.to_string()),
            sealed: self.envelope().cloned(),
            chain: self.chain.clone(),
            roots: serde_json::from_str(&self.roots.to_json())?,
        };
        Ok(Zeroizing::new(serde_json::to_vec_pretty(&file)?))
    }
}

fn sized(key: Option<Base64>) -> Option<Zeroizing<[u8; KEY_BYTES]>> {
    key?.0[..].try_into().ok().map(Zeroizing::new)
}

fn joined(lookup: &[u8; KEY_BYTES], signing: &[u8; KEY_BYTES], authority: &[u8]) -> Zeroizing<Vec<u8>> {
    Zeroizing::new([lookup, signing, authority].concat())
}

fn split(private: &[u8]) -> Result<(&[u8; KEY_BYTES], &[u8; KEY_BYTES], &[u8])> {
    let (lookup, rest) = private.split_first_chunk().context("the lookup key is missing")?;
    let (signing, authority) = rest.split_first_chunk().context("the signing key is missing")?;
    Ok((lookup, signing, authority))
}

/// Locks the file at `path`. Retries if the previous lock holder has replaced the file while this process was waiting.
fn lock(path: &Path) -> io::Result<fs::File> {
    loop {
        let file = fs::File::open(path)?;
        file.lock()?;
        if file.metadata()?.ino() == fs::metadata(path)?.ino() {
            return Ok(file);
        }
    }
}

fn unreadable(data_dir: &Path, error: io::Error) -> anyhow::Error {
    let path = Keys::path(data_dir);
    let why = match error.kind() {
        ErrorKind::NotFound => "this data directory belongs to no cluster; run `usher init` for a new cluster, or \
                                `usher join` to add this node to one"
            .to_owned(),
        ErrorKind::PermissionDenied => private_files::whose(data_dir),
        _ => return anyhow!(error).context(format!("{} cannot be read", path.display())),
    };
    anyhow!("{} cannot be read: {why}", path.display())
}
