//! Joins a cluster: exchanges a one-time token for an identity and the cluster's secrets.

use std::path::Path;
use std::sync::Arc;

use anyhow::{Result, bail};
use ledger::id::NodeId;
use raft::platform::Platform;
use raft::{JoinToken, Joiner};

use crate::keys::{Keys, Secrets};
use crate::sealing::DataKey;

/// Joins the cluster of the node at the peer address `address`, and leaves a directory that `usher server` can start
/// from.
pub async fn join_in(
    data_dir: &Path,
    address: &str,
    token: &JoinToken,
    joiner: Joiner,
    platform: &Platform,
    seal: Option<&DataKey>,
) -> Result<NodeId> {
    let path = Keys::path(data_dir);
    if path.exists() {
        bail!(
            "{} exists already: this data directory belongs to a node",
            path.display()
        );
    }
    // Check the disk before using up the token. The keys are written last, so a directory with keys is complete.
    raft::prepare(Arc::clone(&platform.disk)).await?;
    let (identity, secrets) = raft::join(&*platform.net, address, token, joiner).await?;
    let node = identity.node;
    Keys {
        identity,
        secrets: Secrets::from_bytes(&secrets)?,
    }
    .save_sealed(data_dir, seal)?;
    Ok(node)
}
