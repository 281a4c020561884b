//! A site's request for a grant. Its signature proves that the site has the key to be certified.

use serde::Serialize;

use super::claims::{AuditHash, SiteState, list, number, objects};
use super::error::SiteFileError;
use super::meters::ReportedCount;
use super::self_signed;
use crate::json::Json;
use crate::key::{KeyId, PublicKey, SigningKey};
use crate::name::ClusterId;
use crate::roots::RootSet;
use crate::time::UnixSeconds;
use crate::verify_error::Artefact;

const CONTINUATIONS_MAX: usize = 16;

/// The claims of a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RequestClaims {
    /// `sub`: the site.
    #[serde(rename = "sub")]
    pub cluster: ClusterId,
    /// The serial of the installed grant; 0 without one.
    pub serial: u32,
    /// The site's state.
    pub state: SiteState,
    /// Consistency proofs that the site's audit log extends the logs of its earlier requests. There are several,
    /// because the site cannot know which request the vendor saw last.
    pub continues: Vec<Continuation>,
    /// The meters for which a grant had `counts`. A vendor before 0.6.0 issues no such grant, and refuses this claim.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub counts: Vec<ReportedCount>,
}

/// A consistency proof (RFC 6962) from an earlier audit log to that of the request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Continuation {
    /// The number of records in the earlier log.
    pub size: u64,
    /// The hashes of the proof.
    pub proof: Vec<AuditHash>,
}

impl Continuation {
    /// Builds a pseudo-continuation that carries the site's cluster version, which decides what a grant may contain,
    /// and the root keys that the site trusts.
    ///
    /// The pseudo-continuation has the size 0, which no real one has, because no request has an empty log.
    /// Its first hash ends with the version. The other hashes are the ids of the
    /// root keys, starting with the root of the `installed` grant.
    pub fn of_site(version: u32, roots: &RootSet, installed: Option<KeyId>) -> Self {
        let mut hash = [0; 32];
        hash[28..].copy_from_slice(&version.to_be_bytes());
        let others = roots.keys().map(PublicKey::kid).filter(|kid| Some(*kid) != installed);
        let roots = installed.into_iter().chain(others).map(|kid| *kid.as_bytes());
        Self {
            size: 0,
            proof: std::iter::once(hash).chain(roots).map(AuditHash).collect(),
        }
    }

    /// Adds the time of the site's last restore or recovery to [`Self::of_site`]. It begins the first hash.
    #[must_use]
    pub fn restored_at(mut self, at: UnixSeconds) -> Self {
        self.proof[0].0[..8].copy_from_slice(&at.get().to_be_bytes());
        self
    }
}

impl RequestClaims {
    /// The site's cluster version. Sites before 0.4.0 state none.
    pub fn version(&self) -> Option<u32> {
        let stated = self.continues.iter().find(|earlier| earlier.size == 0)?;
        Some(u32::from_be_bytes(*stated.proof.first()?.0.last_chunk()?))
    }

    /// When the site was last restored or recovered. Sites before 0.6.0 do not say.
    pub fn restored_at(&self) -> Option<UnixSeconds> {
        let stated = self.continues.iter().find(|earlier| earlier.size == 0)?;
        let at = u64::from_be_bytes(*stated.proof.first()?.0.first_chunk()?);
        (at > 0).then(|| UnixSeconds::new(at))
    }

    /// Whether the site trusts this root key; `None` if the request does not list the site's roots.
    pub fn trusts(&self, root: KeyId) -> Option<bool> {
        Some(self.roots()?.contains(&AuditHash(*root.as_bytes())))
    }

    /// Whether the request says that the site's installed grant was issued under a root key that is not in `roots`.
    pub fn has_grant_outside(&self, roots: &[KeyId]) -> bool {
        let installed = self.roots().and_then(<[_]>::first).filter(|_| self.serial > 0);
        installed.is_some_and(|installed| roots.iter().all(|kid| *kid.as_bytes() != installed.0))
    }

    fn roots(&self) -> Option<&[AuditHash]> {
        let stated = self.continues.iter().find(|earlier| earlier.size == 0)?;
        stated.proof.get(1..).filter(|roots| !roots.is_empty())
    }
}

/// Creates a request file.
pub fn sign_request(key: &SigningKey, claims: &RequestClaims) -> Result<String, SiteFileError> {
    self_signed::sign(Artefact::Request, key, claims)
}

/// Returns the key that signed a request file, and the claims.
pub fn verify_request(file: &str) -> Result<(PublicKey, RequestClaims), SiteFileError> {
    self_signed::verify(Artefact::Request, file, |claims| {
        Ok(RequestClaims {
            cluster: claims.require("sub", ClusterId::EXPECTED, Json::parsed)?,
            serial: number(claims, "serial")?,
            state: SiteState::read(claims, "state")?,
            continues: objects(claims, "continues", 0..=CONTINUATIONS_MAX, |earlier| {
                Ok(Continuation {
                    size: number(earlier, "size")?,
                    proof: earlier.require("proof", "a list of hashes", |value| list(value, AuditHash::read))?,
                })
            })?,
            counts: ReportedCount::read_all(claims)?,
        })
    })
}
