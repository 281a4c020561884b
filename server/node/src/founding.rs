//! Creates a cluster: its keys, its first node, the admin token, and the set-up link for the first owner.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, Result, bail};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::cluster::{NewNode, Scope};
use ledger::command::{Command, Proposal};
use ledger::id::{ApiTokenId, ClusterId, encode_base32};
use ledger::outcome::Outcome;
use ledger::people::NewInvitation;
use ledger::time::Span;
use raft::platform::{Entropy, Platform};
use raft::{Cluster, Identity, Node, NodeConfig, Tuning};
use storage::Contents;
use trust::{
    IssuerClaims, IssuerLimits, PathLength, RootKeyFile, RootSet, Seconds, SigningKey, UnixSeconds, issue_certificate,
};
use zeroize::Zeroizing;

use crate::keyed_hash::{LookupKey, invitation_text, setup_link, token_text};
use crate::keys::{KeyFile, Keys, Secrets};
use crate::sealing::DataKey;
use crate::vendor_root;

/// How long a cluster certificate is valid, unless its root sets a shorter limit.
const CERTIFICATE_VALID: Seconds = Seconds::new(5 * 366 * 86_400);

/// The validity of the first owner's set-up link.
const SETUP_LINK_LIFE: Span = Span::from_secs(7 * 86_400);

/// The settings of a new cluster.
#[derive(Debug, Clone)]
pub struct Founding {
    /// The first node's display name.
    pub name: String,
    /// The address at which peers reach the first node, `host:port`.
    pub peer_address: String,
    pub api_url: String,
    /// The vendor's root key file; without it a new root is created.
    pub root_key: Option<PathBuf>,
}

impl Founding {
    /// The ledger's row for the node with these keys.
    pub(crate) fn first_node(&self, keys: &Keys) -> Result<NewNode> {
        Ok(NewNode {
            name: self.name.as_str().into(),
            peer_address: self.peer_address.as_str().into(),
            api_url: self.api_url.as_str().into(),
            spki: keys.identity.spki()?,
        })
    }
}

/// A new cluster whose keys are not saved yet.
#[must_use = "without its keys in the data directory there is no cluster"]
pub struct Founded {
    /// The first node's keys.
    pub keys: Keys,
    /// The admin token. The ledger stores only its keyed hash.
    pub admin_token: Zeroizing<String>,
    /// The one-time link where the first owner chooses a password. The ledger stores only the keyed hash of its secret.
    pub setup_link: Zeroizing<String>,
    /// Where the vendor's root file was written. For a new root, this includes its private key file, which must be kept
    /// offline.
    pub root: vendor_root::Written,
}

/// Creates the keys of a new cluster.
pub fn make_keys(founding: &Founding, entropy: &dyn Entropy, now: UnixSeconds) -> Result<(Keys, Option<RootKeyFile>)> {
    let (root, made) = match &founding.root_key {
        Some(path) => (vendor_root::read_key(path)?, false),
        None => (RootKeyFile::new(SigningKey::from_seed(draw(entropy))), true),
    };
    Ok((certified_keys(&root, entropy, now)?, made.then_some(root)))
}

/// Creates the keys of a new cluster, with a certificate of this root.
pub fn certified_keys(root: &RootKeyFile, entropy: &dyn Entropy, now: UnixSeconds) -> Result<Keys> {
    let mut keys = uncertified_keys(RootSet::new([root.key().public()])?, entropy)?;
    keys.secrets.chain = vec![certify(root, &KeyFile::of(&keys, None)?, now)?];
    Ok(keys)
}

/// Creates the keys of a new cluster without a certificate. One of `roots` must certify them later.
pub fn uncertified_keys(roots: RootSet, entropy: &dyn Entropy) -> Result<Keys> {
    let mut cluster = [0; 16];
    entropy.fill(&mut cluster);
    Ok(Keys {
        identity: Identity::found(ClusterId::from_bytes(cluster))?,
        secrets: Secrets {
            signing: Arc::new(SigningKey::from_seed(draw(entropy))),
            lookup: LookupKey::from_bytes(*draw(entropy)),
            chain: Vec::new(),
            roots,
        },
    })
}

/// The first certificate of a cluster.
pub fn certify(root: &RootKeyFile, keys: &KeyFile, now: UnixSeconds) -> Result<String> {
    let claims = IssuerClaims {
        issuer: root.key().kid(),
        cluster: keys.identity.cluster.to_string().parse().context("the cluster's id")?,
        key: keys.public_key,
        issued_at: now,
        limits: IssuerLimits {
            expires_at: now.after(CERTIFICATE_VALID),
            path: PathLength::new(0),
            products: None,
            grace_max: None,
        },
    };
    issue_certificate(root.key(), None, &claims).context("the cluster's certificate")
}

/// Initialises the ledger on a running node that has the cluster's first identity, and creates the admin token.
pub async fn found(node: &Node, founding: &Founding, keys: &Keys, entropy: &dyn Entropy) -> Result<Zeroizing<String>> {
    node.found(founding.first_node(keys)?).await?;
    create_admin_token(node.cluster(), &keys.secrets.lookup, entropy).await
}

/// Creates a token with all permissions. Its text is not stored.
pub async fn create_admin_token(
    cluster: &Cluster,
    lookup: &LookupKey,
    entropy: &dyn Entropy,
) -> Result<Zeroizing<String>> {
    let mut secret = Zeroizing::new([0; 20]);
    entropy.fill(&mut secret[..]);
    let token = token_text(&secret);
    add_admin_token(cluster, lookup, entropy, &token).await?;
    Ok(token)
}

/// Creates an admin token from the given secret text.
pub(crate) async fn add_admin_token(
    cluster: &Cluster,
    lookup: &LookupKey,
    entropy: &dyn Entropy,
    token: &str,
) -> Result<()> {
    let mut id = [0; 10];
    entropy.fill(&mut id);
    let command = Command::CreateApiToken {
        id: ApiTokenId::from_bytes(id),
        name: "first admin token".into(),
        secret: lookup.api_token(token),
        scope: Scope::Admin,
        expires_at: None,
    };
    decree(cluster, lookup, &id, command)
        .await
        .context("the admin token was not made")
}

/// Creates the one-time link where the first owner chooses a password. Its text is not stored.
pub async fn create_setup_link(
    cluster: &Cluster,
    lookup: &LookupKey,
    entropy: &dyn Entropy,
    api_url: &str,
) -> Result<Zeroizing<String>> {
    let mut bytes = Zeroizing::new([0; 20]);
    entropy.fill(&mut bytes[..]);
    let secret = invitation_text(&bytes);
    let hash = lookup.invitation(&secret);
    let command = Command::CreateInvitation {
        person: None,
        if_version: None,
        invitation: NewInvitation {
            secret: hash,
            expires_at: cluster.ledger(Ledger::at).after(SETUP_LINK_LIFE),
        },
    };
    decree(cluster, lookup, hash.as_bytes(), command)
        .await
        .context("the set-up link was not made")?;
    Ok(setup_link(api_url, &secret))
}

/// Proposes one of the cluster's first commands.
async fn decree(cluster: &Cluster, lookup: &LookupKey, name: &[u8], command: Command) -> Result<()> {
    let proposal = Proposal {
        actor: Actor::System,
        request: Some(lookup.request(b"founding", &encode_base32(name), b"")),
        not_after: None,
        command,
    };
    match cluster.propose(proposal).await?.outcome {
        Outcome::Rejected(rejection) => bail!("{rejection}"),
        _ => Ok(()),
    }
}

/// Creates a cluster in `data_dir`: generates the keys, and runs the node alone until the ledger is initialised. After
/// [`Founded::save`], `usher server` can start from the directory.
///
/// The vendor's root is written to `root_dir`. With `public_root`, the cluster starts without a certificate, and must
/// get a certificate or a grant from that root.
pub async fn found_in(
    data_dir: &Path,
    root_dir: &Path,
    founding: &Founding,
    public_root: Option<RootSet>,
    platform: Platform,
) -> Result<Founded> {
    if storage::contents(&*platform.disk)? != Contents::Nothing {
        bail!(
            "{} contains a ledger but no keys, because an earlier `usher init` was interrupted; \
             remove it and try again, or use another directory",
            data_dir.display()
        );
    }
    let now = UnixSeconds::new(platform.clock.unix_ms() / 1_000);
    let (keys, root) = match public_root {
        Some(roots) => (uncertified_keys(roots, &*platform.entropy)?, None),
        None => make_keys(founding, &*platform.entropy, now)?,
    };
    // Write the root before creating the cluster, so that the cluster never exists without a saved root key.
    let root = vendor_root::write(root_dir, &keys.secrets.roots, root.as_ref())?;
    let config = NodeConfig {
        identity: keys.identity.clone(),
        // The node must not be reachable before `usher server` starts it.
        listen: "127.0.0.1:0".to_owned(),
        tuning: Tuning::default(),
        secrets: Arc::from(keys.secrets.to_bytes().as_slice()),
        tls: true,
        discovery: raft::Discovery::default(),
    };
    let node = Node::start(config, platform.clone()).await?;
    let given = give(&node, founding, &keys, &*platform.entropy).await;
    node.shutdown().await;
    let (admin_token, setup_link) = given?;
    Ok(Founded {
        keys,
        admin_token,
        setup_link,
        root,
    })
}

/// Creates the cluster with its admin token and set-up link.
async fn give(
    node: &Node,
    founding: &Founding,
    keys: &Keys,
    entropy: &dyn Entropy,
) -> Result<(Zeroizing<String>, Zeroizing<String>)> {
    let token = found(node, founding, keys, entropy).await?;
    let lookup = &keys.secrets.lookup;
    let link = create_setup_link(node.cluster(), lookup, entropy, &founding.api_url).await?;
    Ok((token, link))
}

impl Founded {
    /// Saves the keys, which makes the data directory a complete node. Call this only after the token and the link were
    /// printed: once the keys exist, these secrets cannot be shown again.
    pub fn save(self, data_dir: &Path, seal: Option<&DataKey>) -> Result<()> {
        self.keys.save_sealed(data_dir, seal)
    }
}

fn draw(entropy: &dyn Entropy) -> Zeroizing<[u8; 32]> {
    let mut bytes = Zeroizing::new([0; 32]);
    entropy.fill(&mut bytes[..]);
    bytes
}
