//! TLS between peers: version 1.3, with certificates of the cluster's own CA on both sides. A joining node has none
//! yet. It checks the CA by the hash in its join token, and presents a self-signed certificate to prove its key.

mod unproven;
mod verifiers;

use std::io;
use std::sync::Arc;
use std::time::Duration;

use ledger::id::{ClusterId, NodeId, SecretHash};
use rustls::crypto::CryptoProvider;
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::time_provider::TimeProvider;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::{LazyConfigAcceptor, TlsConnector};

use crate::identity::{Identity, NodeKey, cluster_name, node_name, spki_hash};
use crate::platform::BoxStream;
pub(crate) use unproven::{Unproven, UnprovenTls};
use verifiers::{AnyKey, PinnedAuthority};

/// The ALPN protocol of peers.
const PEER: &[u8] = b"usher-peer/1";

/// The ALPN protocol of a joining node.
const JOIN: &[u8] = b"usher-join/1";

fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::aws_lc_rs::default_provider())
}

/// A fixed date at which peers check certificates, so that a wrong clock cannot partition the cluster. The date must be
/// after 1975, when the certificates of releases before 0.4.0 begin.
#[derive(Debug)]
struct FixedDate;

impl TimeProvider for FixedDate {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::from_secs(1_000_000_000)))
    }
}

fn invalid(error: impl std::error::Error + Send + Sync + 'static) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

/// A node's TLS settings for peers.
#[derive(Clone)]
pub(crate) struct PeerTls {
    cluster: ClusterId,
    connect: TlsConnector,
    peers: Arc<ServerConfig>,
    joiners: Arc<ServerConfig>,
    unproven: UnprovenTls,
}

/// The other end of an accepted connection.
pub(crate) enum Accepted {
    /// A peer with a certificate of this cluster. Its first frame names the node, and [`Certificate::is_node`] confirms
    /// that name.
    Peer(BoxStream, Certificate),
    /// A node that wants to join. Its certificate is self-signed and proves only that it has the key.
    Joiner(BoxStream, Certificate),
    /// A node that has yet to prove the shared secret.
    Unproven(Unproven),
}

/// The certificate of the other end; a peer's is signed by this cluster's CA.
pub(crate) struct Certificate {
    cluster: ClusterId,
    der: CertificateDer<'static>,
}

impl Certificate {
    /// A certificate that was presented to a node of `cluster`.
    pub(crate) const fn new(cluster: ClusterId, der: CertificateDer<'static>) -> Self {
        Self { cluster, der }
    }

    /// Whether the certificate belongs to this node.
    pub(crate) fn is_node(&self, node: NodeId) -> bool {
        let Ok(name) = ServerName::try_from(node_name(self.cluster, node)) else {
            return false;
        };
        ParsedCertificate::try_from(&self.der)
            .is_ok_and(|parsed| rustls::client::verify_server_name(&parsed, &name).is_ok())
    }

    /// The hash of the certificate's public key.
    pub(crate) fn spki(&self) -> Option<SecretHash> {
        let parsed = ParsedCertificate::try_from(&self.der).ok()?;
        Some(spki_hash(parsed.subject_public_key_info().as_ref()))
    }
}

impl PeerTls {
    /// The settings of the node with this identity.
    pub(crate) fn new(identity: &Identity) -> io::Result<Self> {
        let mut roots = RootCertStore::empty();
        roots
            .add(identity.authority.certificate.clone().into())
            .map_err(invalid)?;
        let roots = Arc::new(roots);
        let mut client = ClientConfig::builder_with_details(provider(), Arc::new(FixedDate))
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(invalid)?
            .with_root_certificates(Arc::clone(&roots))
            .with_client_auth_cert(identity.chain(), identity.private_key())
            .map_err(invalid)?;
        client.alpn_protocols = vec![PEER.to_vec()];
        let verifier = WebPkiClientVerifier::builder_with_provider(roots, provider())
            .build()
            .map_err(invalid)?;
        let server = || {
            ServerConfig::builder_with_details(provider(), Arc::new(FixedDate))
                .with_protocol_versions(&[&rustls::version::TLS13])
                .map_err(invalid)
        };
        let mut peers = server()?
            .with_client_cert_verifier(verifier)
            .with_single_cert(identity.chain(), identity.private_key())
            .map_err(invalid)?;
        peers.alpn_protocols = vec![PEER.to_vec()];
        let mut joiners = server()?
            .with_client_cert_verifier(Arc::new(AnyKey(provider())))
            .with_single_cert(identity.chain(), identity.private_key())
            .map_err(invalid)?;
        joiners.alpn_protocols = vec![JOIN.to_vec()];
        Ok(Self {
            cluster: identity.cluster,
            connect: TlsConnector::from(Arc::new(client)),
            peers: Arc::new(peers),
            joiners: Arc::new(joiners),
            unproven: UnprovenTls::new()?,
        })
    }

    /// Secures a connection to `node`: it must present a certificate of the CA for this node.
    pub(crate) async fn connect(&self, node: NodeId, stream: BoxStream) -> io::Result<BoxStream> {
        let name = ServerName::try_from(node_name(self.cluster, node)).map_err(invalid)?;
        Ok(Box::new(self.connect.connect(name, stream).await?))
    }

    /// Secures a connection to any node with a certificate of the CA.
    pub(crate) async fn connect_to_any(&self, stream: BoxStream) -> io::Result<BoxStream> {
        let name = ServerName::try_from(cluster_name(self.cluster)).map_err(invalid)?;
        Ok(Box::new(self.connect.connect(name, stream).await?))
    }

    /// Secures an accepted connection. Depending on the protocol it requests, a peer must present a certificate of the
    /// CA; a joining node need not.
    pub(crate) async fn accept(&self, stream: BoxStream) -> io::Result<Accepted> {
        let start = LazyConfigAcceptor::new(rustls::server::Acceptor::default(), stream).await?;
        let requests = |protocol: &[u8]| {
            start
                .client_hello()
                .alpn()
                .is_some_and(|mut names| names.any(|name| name == protocol))
        };
        let joins = requests(JOIN);
        if requests(unproven::BOOTSTRAP) {
            return self.unproven.finish(start).await.map(Accepted::Unproven);
        }
        let config = if joins { &self.joiners } else { &self.peers };
        let stream = start.into_stream(Arc::clone(config)).await?;
        let shown = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
        let nothing = || io::Error::new(io::ErrorKind::PermissionDenied, "no certificate was shown");
        let certificate = Certificate::new(self.cluster, shown.ok_or_else(nothing)?.clone().into_owned());
        Ok(if joins {
            Accepted::Joiner(Box::new(stream), certificate)
        } else {
            Accepted::Peer(Box::new(stream), certificate)
        })
    }
}

/// Secures a joining node's connection: the other end must present a certificate of the CA with this hash, and the
/// joining node proves that it has `key`.
pub(crate) async fn connect_to_join(
    cluster: ClusterId,
    ca_hash: [u8; 32],
    key: &NodeKey,
    stream: BoxStream,
) -> io::Result<BoxStream> {
    let own = key.self_signed(cluster).map_err(invalid)?;

    let mut config = ClientConfig::builder_with_details(provider(), Arc::new(FixedDate))
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(invalid)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(PinnedAuthority {
            ca_hash,
            provider: provider(),
        }))
        .with_client_auth_cert(vec![own], key.pkcs8())
        .map_err(invalid)?;
    config.alpn_protocols = vec![JOIN.to_vec()];
    let name = ServerName::try_from(cluster_name(cluster)).map_err(invalid)?;
    Ok(Box::new(
        TlsConnector::from(Arc::new(config)).connect(name, stream).await?,
    ))
}
