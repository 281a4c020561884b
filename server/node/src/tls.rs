//! The API's certificate: the operator's own files, or a certificate that the cluster's CA signs for this node.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock};

use ledger::id::ClusterId;
use pasted::{FileError, Wanted, read_pem};
use raft::platform::BoxStream;
use raft::{Authority, IdentityError, NodeKey};
use rustls::CipherSuite;
use rustls::ServerConfig;
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use tokio_rustls::server::TlsStream;
use tokio_rustls::{StartHandshake, TlsAcceptor};

/// The ALPN protocols, in order of preference.
const PROTOCOLS: [&[u8]; 2] = [b"h2", b"http/1.1"];

/// The host name that the CLI on a node uses to call the node's API. The cluster's CA always certifies this name.
pub const LOCAL_NAME: &str = "this-node.localhost";

/// Why a certificate cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be read, or has the wrong contents.
    #[error(transparent)]
    File(#[from] FileError),
    /// A part of a file is damaged.
    #[error("{} is damaged: {source}; copy it again", path.display())]
    Damaged {
        /// The file.
        path: PathBuf,
        /// The error.
        #[source]
        source: rustls_pki_types::pem::Error,
    },
    /// The key does not belong to the certificate, or TLS does not support it.
    #[error("the certificate and its key do not match: {0}")]
    Pair(#[source] rustls::Error),
    /// The cluster's CA cannot sign.
    #[error(transparent)]
    Authority(#[from] IdentityError),
}

/// TLS for the API listener.
pub struct ApiTls {
    acceptor: TlsAcceptor,
    shown: Arc<Current>,
    source: Source,
}

/// Where certificates come from.
enum Source {
    Files(Files),
    Cluster(Issuer),
    Stored,
}

struct Files {
    certificate: PathBuf,
    key: PathBuf,
}

/// The cluster's CA, and the names for which it issues the API's certificate.
struct Issuer {
    authority: Authority,
    cluster: ClusterId,
    configured: Vec<String>,
    /// Additional names that come from the ledger, not from the settings.
    further: Mutex<Vec<String>>,
}

/// The current certificate. A reload changes it for new connections.
struct Current {
    current: RwLock<Arc<CertifiedKey>>,
    /// The certificate for [`LOCAL_NAME`].
    local: OnceLock<Arc<CertifiedKey>>,
}

impl Current {
    fn current(&self) -> Arc<CertifiedKey> {
        Arc::clone(&self.current.read().unwrap_or_else(PoisonError::into_inner))
    }
}

impl fmt::Debug for Current {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Shown")
    }
}

impl fmt::Debug for ApiTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.source {
            Source::Files(files) => write!(f, "ApiTls({})", files.certificate.display()),
            Source::Cluster(_) | Source::Stored => f.write_str("ApiTls(signed by the cluster)"),
        }
    }
}

impl ResolvesServerCert for Current {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let local = self.local.get().filter(|_| hello.server_name() == Some(LOCAL_NAME));
        Some(local.map_or_else(|| self.current(), Arc::clone))
    }
}

impl ApiTls {
    /// Uses the operator's own certificate and its chain, from PEM files.
    pub fn from_files(certificate: &Path, key: &Path) -> Result<Self, TlsError> {
        let files = Files {
            certificate: certificate.to_owned(),
            key: key.to_owned(),
        };
        let pair = files.load()?;
        Ok(Self::showing(pair, Source::Files(files)))
    }

    /// Issues a certificate for `names` (host names and IP addresses), signed by the cluster's CA. Clients trust the
    /// CA, so the node can use a new certificate after each start.
    pub fn certified_by(authority: &Authority, cluster: ClusterId, names: &[String]) -> Result<Self, TlsError> {
        let issuer = Issuer {
            authority: authority.clone(),
            cluster,
            configured: names.to_vec(),
            further: Mutex::default(),
        };
        let pair = issuer.certify(names)?;
        Ok(Self::showing(pair, Source::Cluster(issuer)))
    }

    /// Uses a certificate that the cluster's CA signed earlier, with its PKCS#8 key.
    pub fn stored(certificate: &[u8], key: &[u8], authority: &Authority) -> Result<Self, TlsError> {
        let chain = vec![certificate.to_vec().into(), authority.certificate.clone().into()];
        let key = PrivateKeyDer::Pkcs8(key.to_vec().into());
        Ok(Self::showing(pair(chain, key)?, Source::Stored))
    }

    fn showing(pair: CertifiedKey, source: Source) -> Self {
        let shown = Arc::new(Current {
            current: RwLock::new(Arc::new(pair)),
            local: OnceLock::new(),
        });
        Self {
            acceptor: acceptor(Arc::clone(&shown) as Arc<dyn ResolvesServerCert>, &[]),
            shown,
            source,
        }
    }

    pub(crate) fn resolver(&self) -> Arc<dyn ResolvesServerCert> {
        Arc::clone(&self.shown) as Arc<dyn ResolvesServerCert>
    }

    /// Adds the certificate for the command line on this node.
    pub fn certify_local(&self, authority: &Authority, cluster: ClusterId) -> Result<(), TlsError> {
        let local = Self::certified_by(authority, cluster, &[LOCAL_NAME.to_owned()])?;
        self.shown.local.get_or_init(|| local.shown.current());
        Ok(())
    }

    /// The certificate that clients get.
    pub fn certificate(&self) -> CertificateDer<'static> {
        self.shown.current().cert[0].clone()
    }

    /// When the operator's own certificate expires; `None` if the cluster's CA issues the certificate.
    pub fn own_until(&self) -> Option<ledger::time::At> {
        matches!(self.source, Source::Files(_)).then(|| crate::x509::expiry(&self.certificate()))?
    }

    /// Sets the names that the certificate has in addition to the configured ones. Does nothing if the operator
    /// supplies the certificate.
    pub fn also_for(&self, mut wanted: Vec<String>) -> Result<(), TlsError> {
        let Source::Cluster(issuer) = &self.source else {
            return Ok(());
        };
        let mut further = issuer.further.lock().unwrap_or_else(PoisonError::into_inner);
        wanted.retain(|name| !issuer.configured.contains(name));
        wanted.sort();
        wanted.dedup();
        if wanted != *further {
            self.show(issuer.certify(&[&issuer.configured[..], &wanted].concat())?);
            *further = wanted;
        }
        Ok(())
    }

    /// Reads the files again, for example after a renewal, and returns whether the certificate has changed. If the
    /// files are invalid, the current certificate stays in use.
    pub fn reload(&self) -> Result<bool, TlsError> {
        let Source::Files(files) = &self.source else {
            return Ok(false);
        };
        let pair = files.load()?;
        let is_new = pair.cert != self.shown.current().cert;
        self.show(pair);
        Ok(is_new)
    }

    fn show(&self, pair: CertifiedKey) {
        *self.shown.current.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(pair);
    }

    pub async fn accept(&self, hello: StartHandshake<BoxStream>) -> std::io::Result<TlsStream<BoxStream>> {
        hello.into_stream(Arc::clone(self.acceptor.config())).await
    }
}

impl Issuer {
    fn certify(&self, names: &[String]) -> Result<CertifiedKey, TlsError> {
        let key = NodeKey::generate()?;
        let certificate = self.authority.certify_api(self.cluster, names, &key.public())?;
        let chain = vec![certificate.into(), self.authority.certificate.clone().into()];
        let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(key.private()));
        pair(chain, key)
    }
}

impl Files {
    fn load(&self) -> Result<CertifiedKey, TlsError> {
        let damaged = |path: &Path| {
            let path = path.to_owned();
            move |source| TlsError::Damaged { path, source }
        };
        let text = read_pem(&self.certificate, Wanted::Certificate)?;
        let chain = CertificateDer::pem_slice_iter(text.as_bytes())
            .collect::<Result<_, _>>()
            .map_err(damaged(&self.certificate))?;
        let text = read_pem(&self.key, Wanted::Key)?;
        let key = PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(damaged(&self.key))?;
        pair(chain, key)
    }
}

/// Builds a TLS acceptor for HTTP and the `further` ALPN protocols.
pub(crate) fn acceptor(resolver: Arc<dyn ResolvesServerCert>, further: &[&[u8]]) -> TlsAcceptor {
    let mut config = ServerConfig::builder_with_provider(provider())
        .with_safe_default_protocol_versions()
        .expect("the provider supports TLS 1.2 and 1.3")
        .with_no_client_auth()
        .with_cert_resolver(resolver);
    config.alpn_protocols = PROTOCOLS.iter().chain(further).map(|it| it.to_vec()).collect();
    config.ignore_client_order = true;
    // Use stateless session tickets. The default cache holds 256 TLS sessions, too few for clients that return after
    // minutes.
    config.ticketer = aws_lc_rs::Ticketer::new().expect("the operating system gives random numbers");
    config.send_tls13_tickets = 1;
    TlsAcceptor::from(Arc::new(config))
}

pub(crate) fn pair(chain: Vec<CertificateDer<'static>>, key: PrivateKeyDer<'static>) -> Result<CertifiedKey, TlsError> {
    CertifiedKey::from_der(chain, key, &provider()).map_err(TlsError::Pair)
}

fn provider() -> Arc<CryptoProvider> {
    let mut provider = aws_lc_rs::default_provider();
    // A handshake derives its keys with the suite's hash. Processors have instructions for SHA-256, but few for SHA-384.
    (provider.cipher_suites).sort_by_key(|suite| suite.suite() != CipherSuite::TLS13_AES_128_GCM_SHA256);
    Arc::new(provider)
}

#[cfg(test)]
mod tests {
    use rcgen::{CertifiedKey as Made, generate_simple_self_signed};

    use super::*;

    fn write(dir: &Path, name: &str) -> (PathBuf, PathBuf) {
        let Made { cert, signing_key } = generate_simple_self_signed([name.to_owned()]).unwrap();
        let (certificate, key) = (dir.join("tls.crt"), dir.join("tls.key"));
        std::fs::write(&certificate, cert.pem()).unwrap();
        std::fs::write(&key, signing_key.serialize_pem()).unwrap();
        (certificate, key)
    }

    fn shown(tls: &ApiTls) -> CertificateDer<'static> {
        tls.certificate()
    }

    #[test]
    fn a_reload_uses_the_renewed_certificate() {
        let dir = tempfile::tempdir().unwrap();
        let (certificate, key) = write(dir.path(), "first.example");
        let tls = ApiTls::from_files(&certificate, &key).unwrap();
        let first = shown(&tls);
        write(dir.path(), "second.example");
        assert!(tls.reload().unwrap());
        assert_ne!(shown(&tls), first);
    }

    #[test]
    fn an_invalid_renewal_changes_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let (certificate, key) = write(dir.path(), "first.example");
        let tls = ApiTls::from_files(&certificate, &key).unwrap();
        let first = shown(&tls);
        std::fs::write(&certificate, "not a certificate").unwrap();
        assert!(matches!(tls.reload(), Err(TlsError::File(_))));
        assert_eq!(shown(&tls), first);
    }

    #[test]
    fn a_key_of_another_certificate_is_refused() {
        let (one, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let (certificate, _) = write(one.path(), "first.example");
        let (_, key) = write(other.path(), "first.example");
        assert!(matches!(ApiTls::from_files(&certificate, &key), Err(TlsError::Pair(_))));
    }

    #[test]
    fn cluster_ca_issues_the_certificate_if_no_files_are_given() {
        let cluster = ClusterId::from_bytes([1; 16]);
        let authority = Authority::generate(cluster).unwrap();
        let tls = ApiTls::certified_by(&authority, cluster, &["localhost".into(), "127.0.0.1".into()]).unwrap();
        assert!(!tls.reload().unwrap());
        let first = shown(&tls);
        tls.also_for(vec!["localhost".to_owned()]).unwrap();
        assert_eq!(shown(&tls), first, "it already contains that name");
        tls.also_for(vec!["one.example".to_owned()]).unwrap();
        let second = shown(&tls);
        assert_ne!(second, first);
        tls.also_for(vec!["one.example".to_owned()]).unwrap();
        assert_eq!(shown(&tls), second);
    }
}
