//! A node's keys: its identity, the keys with which the cluster hashes and signs, and the vendor's roots.
//!
//! They are in one file with mode 0600 in the data directory, written when the cluster is created or joined. Only the
//! certificates are renewed. A joining node receives the cluster's secrets when it is admitted; they are never sent in
//! any other way. The file can be [sealed](crate::sealing).

mod encoding;
mod file;

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, Result, bail};
use raft::Identity;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use trust::{IssuerClaims, RootSet, SigningKey, UnixSeconds, verify_chain};
use zeroize::Zeroizing;

use crate::keyed_hash::LookupKey;
use crate::private_files;
use crate::sealing::DataKey;

pub use encoding::Base64;
pub use file::KeyFile;

/// The name of the file in the data directory.
pub const KEYS_FILE: &str = "keys.json";

/// The file in the data directory with the first admin token.
pub const TOKEN_FILE: &str = "admin-token";

/// All secrets of a node.
#[derive(Debug, Clone)]
pub struct Keys {
    /// The node's identity among its peers.
    pub identity: Identity,
    /// The secrets that all nodes share.
    pub secrets: Secrets,
}

/// The secrets that all nodes of a cluster share, except for the certificate authority.
#[derive(Clone)]
pub struct Secrets {
    /// The key of all keyed hashes.
    pub lookup: LookupKey,
    /// The key that signs session tokens.
    pub signing: Arc<SigningKey>,
    /// The certificate chain, from the certificate that the root signed down to the signing key's certificate.
    pub chain: Vec<String>,
    /// The vendor's public roots, which applications pin.
    pub roots: RootSet,
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Secrets(signs as {})", self.signing.kid())
    }
}

/// The secrets as sent to a joining node.
#[derive(Serialize, Deserialize)]
struct SecretsOnTheWire {
    lookup: [u8; 32],
    signing: [u8; 32],
    chain: Vec<String>,
    roots: String,
}

impl Secrets {
    /// Encodes the secrets for a joining node.
    pub fn to_bytes(&self) -> Zeroizing<Vec<u8>> {
        let wire = SecretsOnTheWire {
            lookup: *self.lookup.as_bytes(),
            signing: *self.signing.to_seed(),
            chain: self.chain.clone(),
            roots: self.roots.to_json(),
        };
        Zeroizing::new(postcard::to_vec(&wire).expect("plain bytes and texts can be written"))
    }

    /// Decodes the result of [`to_bytes`](Self::to_bytes).
    pub fn from_bytes(bytes: &[u8]) -> Result<Self> {
        let wire: SecretsOnTheWire = ledger::encoding::decode(bytes)
            .context("the cluster's secrets cannot be read; do both nodes run the same version?")?;
        Ok(Self {
            lookup: LookupKey::from_bytes(wire.lookup),
            signing: Arc::new(SigningKey::from_seed(Zeroizing::new(wire.signing))),
            chain: wire.chain,
            roots: RootSet::parse(&wire.roots).context("the vendor's roots cannot be read")?,
        })
    }
}

impl Keys {
    /// The path of the key file in a data directory.
    pub fn path(data_dir: &Path) -> PathBuf {
        data_dir.join(KEYS_FILE)
    }

    /// Writes the keys to `data_dir`, which must not contain any yet.
    pub fn save(&self, data_dir: &Path) -> Result<()> {
        self.save_sealed(data_dir, None)
    }

    /// Like [`save`](Self::save), but seals the file if `seal` is given.
    pub fn save_sealed(&self, data_dir: &Path, seal: Option<&DataKey>) -> Result<()> {
        let path = Self::path(data_dir);
        match private_files::create(&path, &KeyFile::of(self, seal)?.to_json()?) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => bail!(
                "{} exists already: this data directory belongs to a node",
                path.display()
            ),
            written => written.with_context(|| format!("{} cannot be written", path.display())),
        }
    }

    /// Replaces the certificate chain in a data directory's key file, and returns the claims of its last certificate.
    /// The chain must lead from the vendor's roots to this cluster's signing key, and be valid at `now`.
    pub fn install(data_dir: &Path, chain: Vec<String>, now: UnixSeconds) -> Result<IssuerClaims> {
        if is_of_site(&chain) {
            bail!(
                "expected one certificate on one line; the certificate of a site works only with its grant; \
                 install the grant file with `usher grant install`"
            );
        }
        KeyFile::update(data_dir, |file| {
            let verified = verify_chain(&chain, &file.roots, now).context("the certificate")?;
            file.check_certified(&verified).context("the certificate")?;
            let certificate = verified.leaf().clone();
            let cluster = file.identity.cluster.to_string();
            if certificate.cluster.to_string() != cluster {
                bail!("the certificate is for {}, but this is {cluster}", certificate.cluster);
            }
            file.chain = chain;
            Ok(certificate)
        })
    }

    /// Copies the roots that an owner has chosen into the key file. Start-up and CLI commands need them without the
    /// ledger.
    pub fn follow_roots(data_dir: &Path, chosen: &RootSet) -> Result<()> {
        let wanted = |file: &KeyFile| crate::roots::for_key_file(chosen.clone(), &file.roots, &file.chain);
        let file = KeyFile::load(data_dir)?;
        if wanted(&file) == file.roots {
            return Ok(());
        }
        KeyFile::update(data_dir, |file| {
            file.roots = wanted(file);
            Ok(())
        })?;
        let public = data_dir.join(crate::vendor_root::PUBLIC);
        if let Some(Err(error)) = public.exists().then(|| std::fs::write(&public, chosen.to_json())) {
            tracing::warn!(%error, "{} keeps its former keys; `usher key root show` prints the present ones", public.display());
        }
        Ok(())
    }

    /// The contents of a key file that is not sealed.
    pub fn to_json(&self) -> Result<Zeroizing<Vec<u8>>> {
        KeyFile::of(self, None)?.to_json()
    }

    /// Reads the keys in `data_dir`. Fails if they are sealed; [`KeyFile`] has their public parts.
    pub fn load(data_dir: &Path) -> Result<Self> {
        KeyFile::load(data_dir)?.keys()
    }

    /// Reads the contents of a key file that is not sealed.
    pub fn parse(text: &[u8]) -> Result<Self> {
        KeyFile::parse(text)?.keys()
    }
}

/// Parses certificates that are given as JSON (a list, or an object with a `chain`), or one per line.
pub fn read_chain(text: &str) -> Result<Vec<String>> {
    let text = pasted::document(text);
    match text.chars().next() {
        Some('[') => chain_of(&serde_json::from_str(&text)?),
        Some('{') => chain_of(&serde_json::from_str::<Value>(&text)?["chain"]),
        _ => Ok(text
            .lines()
            .map(|line| line.trim().to_owned())
            .filter(|line| !line.is_empty())
            .collect()),
    }
}

/// The certificates in a JSON list.
pub fn chain_of(value: &Value) -> Result<Vec<String>> {
    let list = value.as_array().context("expected a list of certificates")?;
    let text = |item: &Value| {
        item.as_str()
            .map(str::to_owned)
            .context("a certificate must be a string")
    };
    list.iter().map(text).collect()
}

/// Whether a chain comes from a site's grant. Other clusters have a single certificate, signed directly by the root.
pub const fn is_of_site(chain: &[String]) -> bool {
    chain.len() > 1
}
