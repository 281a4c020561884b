//! Chooses the certificate for a handshake on the public port. The resolver reads the local ledger directly, so it
//! needs no leader and serves a new certificate as soon as it is applied.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

use ledger::document::DocumentKey;
use ledger::id::Seq;
use ledger::time::At;
use raft::platform::BoxStream;
use rcgen::{CertificateParams, CustomExtension, KeyPair};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::server::TlsStream;
use tokio_rustls::{StartHandshake, TlsAcceptor};

use super::PublicCertificates;
use super::record::Record;
use crate::documents::{Document, Stored};
use crate::keyed_hash::LookupKey;
use crate::tls::{self, ApiTls};

/// The ALPN protocol that the authority requests for a challenge (RFC 8737).
const CHALLENGE_PROTOCOL: &[u8] = b"acme-tls/1";

/// TLS with the public certificates. Other names get the API's own certificate.
#[derive(Clone)]
pub struct PublicTls(TlsAcceptor);

struct Resolver {
    public: PublicCertificates,
    /// The key that decrypts the certificates' private keys. `None` on a sealed node, which can only answer challenges.
    lookup: Option<LookupKey>,
    own: Arc<dyn ResolvesServerCert>,
    /// A cache of each name's certificates, with the revision of the record that they were read from.
    known: Mutex<BTreeMap<String, (Seq, Shown)>>,
}

#[derive(Clone)]
struct Shown {
    issued: Option<Arc<CertifiedKey>>,
    expires_at: At,
    challenge: Option<Arc<CertifiedKey>>,
}

impl PublicTls {
    pub fn new(public: &PublicCertificates, own: &ApiTls, lookup: Option<&LookupKey>) -> Self {
        let resolver = Resolver {
            public: public.clone(),
            lookup: lookup.cloned(),
            own: own.resolver(),
            known: Mutex::default(),
        };
        Self(tls::acceptor(Arc::new(resolver), &[CHALLENGE_PROTOCOL]))
    }

    /// Performs the handshake. Returns `None` for a challenge's connection, which carries no requests.
    pub async fn accept(&self, hello: StartHandshake<BoxStream>) -> std::io::Result<Option<TlsStream<BoxStream>>> {
        let stream = hello.into_stream(Arc::clone(self.0.config())).await?;
        Ok((stream.get_ref().1.alpn_protocol() != Some(CHALLENGE_PROTOCOL)).then_some(stream))
    }
}

impl Resolver {
    fn shown(&self, asked: &str) -> Option<Shown> {
        let mut names = self.public.0.settings.names.iter();
        let name = names.find(|name| name.eq_ignore_ascii_case(asked))?;
        let key = DocumentKey {
            collection: Record::COLLECTION,
            id: Record::id(name),
        };
        let row = self.public.0.cluster.ledger(|ledger| ledger.document(key).cloned())?;
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, shown)) = known.get(name).filter(|(revision, _)| *revision == row.revision) {
            return Some(shown.clone());
        }
        let Record { issued, order, .. } = Stored::decode(&row)?.value;
        let expires_at = issued.as_ref().map_or_default(|it| it.expires_at);
        let issued = issued.and_then(|it| pair(&it.chain, &it.key.decrypt(self.lookup.as_ref()?)?));
        let challenge = order.and_then(|it| challenge_pair(name, &it.challenge?));
        let [issued, challenge] = [issued, challenge].map(|pair| pair.map(Arc::new));
        let shown = Shown {
            issued,
            expires_at,
            challenge,
        };
        known.insert(name.clone(), (row.revision, shown.clone()));
        Some(shown)
    }
}

impl ResolvesServerCert for Resolver {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let shown = hello.server_name().and_then(|name| self.shown(name));
        if hello.alpn().is_some_and(|offered| offered.eq([CHALLENGE_PROTOCOL])) {
            return shown?.challenge;
        }
        // If the public certificate has expired, serve the cluster's certificate. Applications with a product file
        // accept that one, and no client accepts an expired certificate.
        let valid = shown.filter(|it| self.public.now() < it.expires_at);
        valid.and_then(|it| it.issued).or_else(|| self.own.resolve(hello))
    }
}

/// Parses a PEM chain and its PEM key. Returns `None` unless they belong together.
pub(super) fn pair(chain: &str, key: &str) -> Option<CertifiedKey> {
    let chain: Result<_, _> = CertificateDer::pem_slice_iter(chain.as_bytes()).collect();
    tls::pair(chain.ok()?, PrivateKeyDer::from_pem_slice(key.as_bytes()).ok()?).ok()
}

/// The certificate that proves a challenge. Its key is used for nothing else.
fn challenge_pair(name: &str, hash: &[u8; 32]) -> Option<CertifiedKey> {
    let (mut parameters, key) = (
        CertificateParams::new([name.to_owned()]).ok()?,
        KeyPair::generate().ok()?,
    );
    parameters.custom_extensions = vec![CustomExtension::new_acme_identifier(hash)];
    let chain = vec![parameters.self_signed(&key).ok()?.der().clone()];
    // Build the pair directly, because the checking constructor rejects the challenge's critical extension.
    let key = any_supported_type(&PrivateKeyDer::Pkcs8(key.serialize_der().into())).ok()?;
    Some(CertifiedKey::new(chain, key))
}

impl fmt::Debug for PublicTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PublicTls")
    }
}

impl fmt::Debug for Resolver {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Resolver")
    }
}
