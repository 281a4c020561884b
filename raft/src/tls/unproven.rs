//! TLS with self-signed certificates on both sides. It encrypts, and identifies the session for a proof that follows.

use std::io;
use std::sync::Arc;

use ledger::id::ClusterId;
use rustls::{ClientConfig, ConnectionCommon, ServerConfig};
use rustls_pki_types::{CertificateDer, ServerName};
use sha2::{Digest, Sha256};
use tokio_rustls::{LazyConfigAcceptor, StartHandshake, TlsConnector};

use super::verifiers::AnyKey;
use super::{invalid, provider};
use crate::identity::NodeKey;
use crate::platform::BoxStream;

/// The ALPN protocol.
pub(super) const BOOTSTRAP: &[u8] = b"usher-bootstrap/1";

/// The settings for both ends, with a new key.
#[derive(Clone)]
pub(crate) struct UnprovenTls {
    certificate: CertificateDer<'static>,
    connect: TlsConnector,
    accept: Arc<ServerConfig>,
}

/// An encrypted connection whose other end is unknown.
pub(crate) struct Unproven {
    pub stream: BoxStream,
    /// A value that identifies the TLS session. It is derived from the session's keys and both certificates, so only
    /// the two ends of this session have it.
    pub session: [u8; 32],
}

impl UnprovenTls {
    pub(crate) fn new() -> io::Result<Self> {
        let key = NodeKey::generate().map_err(invalid)?;
        let certificate = key.self_signed(ClusterId::from_bytes([0; 16])).map_err(invalid)?;
        let mut client = ClientConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(invalid)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(AnyKey(provider())))
            .with_client_auth_cert(vec![certificate.clone()], key.pkcs8())
            .map_err(invalid)?;
        client.alpn_protocols = vec![BOOTSTRAP.to_vec()];
        let mut server = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(invalid)?
            .with_client_cert_verifier(Arc::new(AnyKey(provider())))
            .with_single_cert(vec![certificate.clone()], key.pkcs8())
            .map_err(invalid)?;
        server.alpn_protocols = vec![BOOTSTRAP.to_vec()];
        server.send_tls13_tickets = 0;
        Ok(Self {
            certificate,
            connect: TlsConnector::from(Arc::new(client)),
            accept: Arc::new(server),
        })
    }

    pub(crate) async fn connect(&self, stream: BoxStream) -> io::Result<Unproven> {
        let name = ServerName::try_from("bootstrap.usher").map_err(invalid)?;
        let stream = self.connect.connect(name, stream).await?;
        Ok(Unproven {
            session: self.session(stream.get_ref().1)?,
            stream: Box::new(stream),
        })
    }

    pub(crate) async fn accept(&self, stream: BoxStream) -> io::Result<Unproven> {
        self.finish(LazyConfigAcceptor::new(rustls::server::Acceptor::default(), stream).await?)
            .await
    }

    pub(super) async fn finish(&self, start: StartHandshake<BoxStream>) -> io::Result<Unproven> {
        let stream = start.into_stream(Arc::clone(&self.accept)).await?;
        Ok(Unproven {
            session: self.session(stream.get_ref().1)?,
            stream: Box::new(stream),
        })
    }

    fn session<Side>(&self, connection: &ConnectionCommon<Side>) -> io::Result<[u8; 32]> {
        let theirs = connection.peer_certificates().and_then(<[_]>::first);
        let both = [&self.certificate, theirs.ok_or(io::ErrorKind::InvalidData)?];
        let mut hashes = both.map(|certificate| <[u8; 32]>::from(Sha256::digest(certificate)));
        hashes.sort_unstable();
        connection
            .export_keying_material([0; 32], b"EXPORTER-usher-bootstrap", Some(hashes.as_flattened()))
            .map_err(invalid)
    }
}
