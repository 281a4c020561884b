//! Finds nodes of a backup's cluster that are still running.
//!
//! A TLS handshake proves that a node of this cluster is at an address. Nothing is sent after the handshake: a greeting
//! with the backup's identity would look like a second process of the node that made the backup.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use futures::future::join_all;
use ledger::Ledger;
use ledger::cluster::Node;
use ledger::id::encode_base32;
use raft::Identity;
use raft::platform::Net;
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::ServerName;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

const ANSWERS_WITHIN: Duration = Duration::from_secs(3);

/// The nodes of a ledger that were not removed.
pub(super) fn members(ledger: &Ledger) -> Vec<Node> {
    ledger
        .nodes()
        .filter(|node| node.removed_at.is_none())
        .cloned()
        .collect()
}

/// The peer addresses at which a node of the cluster answers.
pub async fn find<'a>(
    addresses: impl IntoIterator<Item = &'a str>,
    identity: &Identity,
    net: &dyn Net,
) -> Result<Vec<&'a str>> {
    let mut roots = RootCertStore::empty();
    roots.add(identity.authority.certificate.clone().into())?;
    let config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let connector = TlsConnector::from(Arc::new(config));
    // Every peer certificate of the cluster has this name.
    let name = ServerName::try_from(format!("peer.{}.usher", encode_base32(identity.cluster.as_bytes())))?;
    let handshake = async |address: &'a str| {
        let stream = net.connect(address).await?;
        connector.connect(name.clone(), stream).await.map(|_| address)
    };
    let tried = addresses
        .into_iter()
        .map(|address| timeout(ANSWERS_WITHIN, handshake(address)));
    Ok(join_all(tried).await.into_iter().flatten().flatten().collect())
}
