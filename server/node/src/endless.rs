//! The endless certificate. Permits that are signed under it stay valid after the cluster's own certificate expires.

use std::sync::{Mutex, PoisonError};

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::DocumentId;
use serde::{Deserialize, Serialize};
use trust::{
    EndlessClaims, RootSet, SigningKey, UnixSeconds, VerifyError, issue_endless_certificate, verify_endless_certificate,
};

use crate::documents::{self, Document, Stored};
use crate::signer::{Signer, is_of_site};

/// The endless certificate that is installed in the cluster.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Installed {
    pub certificate: String,
}

impl Document for Installed {
    const COLLECTION: Collection = Collection::named("endless");
}

impl Installed {
    pub const ID: DocumentId = DocumentId::from_bytes([0; 16]);

    pub fn of(ledger: &Ledger) -> Option<Stored<Self>> {
        documents::get(ledger, Self::ID)
    }
}

/// A verified endless certificate that this cluster can sign under.
#[derive(Debug, Clone)]
pub struct Endless {
    pub certificate: String,
    pub claims: EndlessClaims,
}

/// Why a cluster cannot sign under a certificate.
#[derive(Debug, thiserror::Error)]
pub enum Unusable {
    #[error("it is not a valid endless certificate: {0}")]
    Invalid(#[from] VerifyError),
    #[error("it is for another cluster or another key")]
    OfAnother,
    #[error("a site cannot issue endless permits")]
    AtSite,
}

/// Caches the last verified certificate and the roots that verified it. Verification is the slowest part of a permit
/// check.
#[derive(Debug, Default)]
pub(crate) struct Verified(Mutex<Option<(Endless, RootSet)>>);

impl Verified {
    fn claims(&self, certificate: &str, roots: &RootSet) -> Result<EndlessClaims, VerifyError> {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((known, _)) = last
            .as_ref()
            .filter(|(known, by)| known.certificate == certificate && by == roots)
        {
            return Ok(known.claims.clone());
        }
        let (certificate, claims) = (certificate.to_owned(), verify_endless_certificate(certificate, roots)?);
        Ok(last
            .insert((Endless { certificate, claims }, roots.clone()))
            .0
            .claims
            .clone())
    }
}

impl Signer {
    /// Keeps the root key, so that a development server can issue itself an endless certificate for any product.
    pub fn keep_root(&self, root: SigningKey) {
        self.root.get_or_init(|| root);
    }

    /// Whether this server has a root key, and so issues its own endless certificates.
    pub fn has_root(&self) -> bool {
        self.root.get().is_some()
    }

    /// Verifies that this cluster can sign under a certificate.
    pub fn check_endless(&self, certificate: String, roots: &RootSet) -> Result<Endless, Unusable> {
        let claims = self.verified.claims(&certificate, roots)?;
        if is_of_site(&self.chain()) {
            return Err(Unusable::AtSite);
        }
        if claims.cluster != self.cluster() || claims.key != self.key().public() {
            return Err(Unusable::OfAnother);
        }
        Ok(Endless { certificate, claims })
    }

    /// The certificate for signing a product's permits that never expire, if the cluster has one.
    pub fn endless_for(&self, product: &str, installed: Option<Stored<Installed>>, roots: &RootSet) -> Option<Endless> {
        let product = product.parse().ok()?;
        let installed = installed.and_then(|stored| self.check_endless(stored.value.certificate, roots).ok());
        let installed = installed.filter(|endless| endless.claims.products.contains(&product));
        installed.or_else(|| {
            let root = self.root.get()?;
            let claims = EndlessClaims {
                issuer: root.kid(),
                cluster: self.cluster(),
                key: self.key().public(),
                issued_at: UnixSeconds::new(0),
                products: [product].into(),
            };
            self.check_endless(issue_endless_certificate(root, &claims).ok()?, roots)
                .ok()
        })
    }
}
