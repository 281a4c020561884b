//! Makes the first node of a cluster from a backup.

use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use backup::Reader;
use jiff::{SignedDuration, Timestamp};
use ledger::cluster::{Epoch, EpochCause, FirstNode, NewNode, Node};
use ledger::id::EpochId;
use ledger::time::At;
use raft::platform::Platform;
use raft::{NewEpoch, NodeKey, StoppedNode};
use storage::{Contents, Directory};
use trust::UnixSeconds;

use super::checklist::checklist;
use super::load::{Progress, load};
use super::survivors;
use super::time::system_time;
use crate::founding::{Founding, make_keys};
use crate::keys::Keys;
use crate::sealing::DataKey;
use crate::{private_files, vendor_root};

/// A marker file. While it exists, the ledger beside it is from an unfinished restore, and the next restore may delete
/// it.
const UNFINISHED: &str = "RESTORING";

/// How far the system clock may lag the confirmed time. Applications reject a token that is dated more than this much
/// before the last token that they saw.
const CLOCK_BEHIND_MAX: SignedDuration = SignedDuration::from_mins(5);

/// How long the operator's confirmation of the current time stays valid.
const CONFIRMATION_VALID: SignedDuration = SignedDuration::from_hours(1);

/// Whether a restore replaces the original cluster or copies it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Replaces the lost cluster, with the same id and keys.
    Replacement,
    /// Another cluster with the same data, which may run beside the original.
    Copy,
}

/// The error when the cluster to be replaced still has running nodes. The value lists their addresses.
#[derive(Debug, thiserror::Error)]
#[error(
    "the cluster still runs at {0}, and two clusters would grant the same seats. To replace it, stop its nodes first. To keep \
     its newer data, use `usher join` or `usher cluster recover`. To try the backup, use `usher backup restore --copy`"
)]
pub struct StillRuns(String);

/// The result of a restore: a node that is ready to start.
pub struct Restored {
    /// The keys of the node.
    pub keys: Keys,
    /// The new epoch that the restore began.
    pub epoch: Epoch,
    /// The root key files that were written.
    pub root: vendor_root::Written,
    /// The members of the cluster when the backup was made.
    pub former_nodes: Vec<Node>,
    /// What a person must do now.
    pub checklist: Vec<&'static str>,
}

/// Checks the system clock against the time that the operator confirmed. The restored cluster starts at the system
/// time.
pub fn confirm_time(confirmed: Timestamp) -> Result<()> {
    let system = system_time();
    ensure!(
        (-CLOCK_BEHIND_MAX..=CONFIRMATION_VALID).contains(&system.duration_since(confirmed)),
        "{confirmed:.0} differs from this machine's clock, which shows {system:.0}. Correct the clock, or give the current \
         time with its offset from UTC"
    );
    Ok(())
}

/// Restores a backup into `data`, which must not contain a node. It can be repeated after a failure or a crash.
pub async fn restore(
    reader: &mut Reader,
    data: &Path,
    node: &Founding,
    purpose: Purpose,
    seal: Option<&DataKey>,
    progress: Progress<'_>,
) -> Result<Restored> {
    private_files::make_directory(data)?;
    let platform = Platform::system(Arc::new(Directory::open(data)?));
    let (disk, marker) = (&*platform.disk, data.join(UNFINISHED));
    ensure!(
        !Keys::path(data).exists() && (marker.exists() || storage::contents(disk)? == Contents::Nothing),
        "{} contains the data of a node, which is never overwritten; move it away, or use another directory",
        data.display()
    );
    private_files::write(&marker, b"").with_context(|| format!("{} cannot be written", marker.display()))?;
    storage::erase(disk)?;
    let restored = Box::pin(fill(reader, data, node, purpose, &platform, progress)).await;
    match &restored {
        // Write the keys last, because they mark the directory as a complete node.
        Ok(restored) => restored.keys.save_sealed(data, seal)?,
        Err(_) => storage::erase(disk)?,
    }
    disk.remove(UNFINISHED)?;
    restored
}

async fn fill(
    reader: &mut Reader,
    data: &Path,
    node: &Founding,
    purpose: Purpose,
    platform: &Platform,
    progress: Progress<'_>,
) -> Result<Restored> {
    let now = || platform.clock.unix_ms();
    let copy = (purpose == Purpose::Copy).then(|| make_keys(node, &*platform.entropy, UnixSeconds::new(now() / 1_000)));
    let copy = copy.transpose()?;
    let (original, imported) = Box::pin(load(reader, Arc::clone(&platform.disk), progress)).await?;
    let (former_nodes, checklist) = (survivors::members(&imported.ledger), checklist(&imported.ledger));
    drop(imported);
    let (mut keys, root_key) = if let Some((mut keys, root_key)) = copy {
        // Keep the original lookup key: the ledger's license keys, tokens and passwords are hashed with it.
        keys.secrets.lookup = original.secrets.lookup;
        (keys, root_key)
    } else {
        let addresses = former_nodes.iter().map(|node| &*node.peer_address);
        let running = survivors::find(addresses, &original.identity, &*platform.net).await?;
        ensure!(running.is_empty(), StillRuns(running.join(", ")));
        (original, None)
    };

    progress("preparing the node", 0);
    let (identity, key, mut id) = (&mut keys.identity, NodeKey::generate()?, [0; 16]);
    platform.entropy.fill(&mut id);
    let stopped = StoppedNode::open(Arc::clone(&platform.disk)).await?;
    let epoch = NewEpoch {
        id: EpochId::from_bytes(id),
        after: reader.file().newest_epoch(system_time()).await,
        cause: EpochCause::Restored,
        node: FirstNode::New(NewNode {
            name: node.name.as_str().into(),
            peer_address: node.peer_address.as_str().into(),
            api_url: node.api_url.as_str().into(),
            spki: key.spki(),
        }),
        cluster: (purpose == Purpose::Copy).then_some(identity.cluster),
        now: At::from_ms(now()),
    };
    let epoch = stopped.begin_epoch(epoch).await?;
    identity.node = epoch.node;
    identity.certificate = identity
        .authority
        .certify(identity.cluster, epoch.node, &key.public())?;
    identity.key = key.private();
    let root = vendor_root::write(data, &keys.secrets.roots, root_key.as_ref())?;
    Ok(Restored {
        keys,
        epoch,
        root,
        former_nodes,
        checklist,
    })
}
