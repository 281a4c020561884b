//! A node's identity among its peers: the cluster's CA, the node's certificate, and the names in them.
//!
//! Certificates are valid from 1970 on and for centuries, so that the API of a node whose clock is wrong by years can
//! still be reached. Expiry dates are not used to exclude a node. Instead it is removed in the ledger, and its peers
//! then reject its key.

use std::fmt;

use ledger::id::{ClusterId, NodeId, SecretHash, encode_base32};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
    PKCS_ECDSA_P256_SHA256, PublicKeyData, SignatureAlgorithm, date_time_ymd,
};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// A certificate or key could not be created or read.
#[derive(Debug, thiserror::Error)]
#[error("{what}: {source}")]
pub struct IdentityError {
    what: &'static str,
    #[source]
    source: rcgen::Error,
}

fn because(what: &'static str) -> impl FnOnce(rcgen::Error) -> IdentityError {
    move |source| IdentityError { what, source }
}

/// The DNS name that is in every peer's certificate. Callers use it if they do not know the peer's node number yet.
pub(crate) fn cluster_name(cluster: ClusterId) -> String {
    format!("peer.{}.usher", encode_base32(cluster.as_bytes()))
}

/// The name of a single node.
pub(crate) fn node_name(cluster: ClusterId, node: NodeId) -> String {
    format!("n{node}.{}.usher", encode_base32(cluster.as_bytes()))
}

/// SHA-256 of a public key in its certificate format (SPKI).
pub(crate) fn spki_hash(spki: &[u8]) -> SecretHash {
    SecretHash::from_bytes(Sha256::digest(spki).into())
}

/// The cluster's certificate authority. Its key can admit nodes. Every node has it, including learners, because any
/// node can be asked to admit another.
#[derive(Clone, Serialize, Deserialize)]
pub struct Authority {
    /// The CA's certificate, DER.
    pub certificate: Vec<u8>,
    /// The CA's private key, PKCS#8 DER. Empty while the node is sealed.
    pub key: Vec<u8>,
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Authority({})", encode_base32(&self.hash()[..5]))
    }
}

/// A node's identity as stored in its key file.
#[derive(Clone, Serialize, Deserialize)]
pub struct Identity {
    pub cluster: ClusterId,
    /// The node's number.
    pub node: NodeId,
    /// The cluster's certificate authority.
    pub authority: Authority,
    /// The node's certificate, DER.
    pub certificate: Vec<u8>,
    /// The node's private key, PKCS#8 DER.
    pub key: Vec<u8>,
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Identity(node {} of {})", self.node, self.cluster)
    }
}

/// A key pair without a certificate.
pub struct NodeKey(KeyPair);

impl NodeKey {
    /// Creates a new key pair.
    pub fn generate() -> Result<Self, IdentityError> {
        KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)
            .map(Self)
            .map_err(because("the node's key cannot be made"))
    }

    /// The public point as sent in a join request.
    pub fn public(&self) -> Vec<u8> {
        self.0.der_bytes().to_vec()
    }

    /// The hash of the public key, as in the ledger.
    pub fn spki(&self) -> SecretHash {
        spki_hash(&spki_of(self.0.der_bytes()))
    }

    /// A self-signed certificate, for a node that has no other yet.
    pub(crate) fn self_signed(&self, cluster: ClusterId) -> Result<CertificateDer<'static>, IdentityError> {
        CertificateParams::new(vec![cluster_name(cluster)])
            .and_then(|params| params.self_signed(&self.0))
            .map(|certificate| certificate.der().clone())
            .map_err(because("the node's key cannot be shown"))
    }

    pub(crate) fn pkcs8(&self) -> PrivateKeyDer<'static> {
        PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(self.private()))
    }

    /// The private key, PKCS#8 DER.
    pub fn private(&self) -> Vec<u8> {
        self.0.serialize_der()
    }
}

/// A P-256 public key that was received.
struct SentKey<'a>(&'a [u8]);

impl PublicKeyData for SentKey<'_> {
    fn der_bytes(&self) -> &[u8] {
        self.0
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        &PKCS_ECDSA_P256_SHA256
    }
}

/// The SPKI of a P-256 public point, whose hash is in the ledger.
pub(crate) fn spki_of(public: &[u8]) -> Vec<u8> {
    SentKey(public).subject_public_key_info()
}

/// The parameters of the authority's certificate. They are built for each signature, so that no certificate has to be
/// parsed.
fn authority_params(cluster: ClusterId) -> Result<CertificateParams, IdentityError> {
    let mut params = CertificateParams::new(Vec::new()).map_err(because("the cluster CA cannot be named"))?;
    params
        .distinguished_name
        .push(DnType::CommonName, format!("usher cluster {cluster}"));
    params.not_before = date_time_ymd(1970, 1, 1);
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    Ok(params)
}

impl Authority {
    pub fn generate(cluster: ClusterId) -> Result<Self, IdentityError> {
        let key =
            KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(because("the cluster CA's key cannot be made"))?;
        let certificate = authority_params(cluster)?
            .self_signed(&key)
            .map_err(because("the cluster CA cannot be signed"))?;
        Ok(Self {
            certificate: certificate.der().to_vec(),
            key: key.serialize_der(),
        })
    }

    /// SHA-256 of the certificate, which join tokens contain.
    pub fn hash(&self) -> [u8; 32] {
        Sha256::digest(&self.certificate).into()
    }

    /// Signs a peer certificate for `node` over the P-256 `public` point.
    pub fn certify(&self, cluster: ClusterId, node: NodeId, public: &[u8]) -> Result<Vec<u8>, IdentityError> {
        self.sign(cluster, &[node_name(cluster, node), cluster_name(cluster)], public)
    }

    /// Signs a certificate for a node's API, for the case that the operator has not configured one.
    pub fn certify_api(&self, cluster: ClusterId, names: &[String], public: &[u8]) -> Result<Vec<u8>, IdentityError> {
        self.sign(cluster, names, public)
    }

    fn sign(&self, cluster: ClusterId, names: &[String], public: &[u8]) -> Result<Vec<u8>, IdentityError> {
        let mut params =
            CertificateParams::new(names.to_vec()).map_err(because("a name does not fit into a certificate"))?;
        params
            .distinguished_name
            .push(DnType::CommonName, names.first().map_or("usher", String::as_str));
        params.not_before = date_time_ymd(1970, 1, 1);
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        // RFC 5280 requires the authority key identifier, and strict clients such as Python 3.13 check it.
        params.use_authority_key_identifier_extension = true;
        let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(self.key.as_slice()));
        let key = KeyPair::from_der_and_sign_algo(&key, &PKCS_ECDSA_P256_SHA256)
            .map_err(because("the cluster CA's key cannot be read"))?;
        let certificate = params
            .signed_by(&SentKey(public), &Issuer::new(authority_params(cluster)?, key))
            .map_err(because("the node's certificate cannot be signed"))?;
        Ok(certificate.der().to_vec())
    }
}

impl Identity {
    /// The identity of a new cluster's first node.
    pub fn found(cluster: ClusterId) -> Result<Self, IdentityError> {
        let authority = Authority::generate(cluster)?;
        let key = NodeKey::generate()?;
        let node = NodeId::new(1);
        let certificate = authority.certify(cluster, node, &key.public())?;
        Ok(Self {
            cluster,
            node,
            authority,
            certificate,
            key: key.private(),
        })
    }

    /// The hash of this node's public key, as in the ledger.
    pub fn spki(&self) -> Result<SecretHash, IdentityError> {
        let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(self.key.as_slice()));
        let key = KeyPair::from_der_and_sign_algo(&key, &PKCS_ECDSA_P256_SHA256)
            .map_err(because("the node's key cannot be read"))?;
        Ok(spki_hash(&spki_of(key.der_bytes())))
    }

    /// The certificate chain that the node presents. It includes the CA's certificate, so that a joining node can
    /// compare its hash with the join token.
    pub(crate) fn chain(&self) -> Vec<CertificateDer<'static>> {
        vec![
            self.certificate.clone().into(),
            self.authority.certificate.clone().into(),
        ]
    }

    pub(crate) fn private_key(&self) -> PrivateKeyDer<'static> {
        PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(self.key.clone()))
    }
}
