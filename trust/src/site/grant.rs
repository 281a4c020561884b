//! The grant file: the vendor's certificate, the site's certificate, and the grant. The vendor's key signs the last two.

use std::collections::BTreeSet;

use serde::Serialize;

use super::claims::{SiteState, exactly, number, objects, optional_objects, text, time, words};
use super::error::SiteFileError;
use super::granted_license::GrantedLicense;
use super::meters::GrantedCounts;
use crate::chain::{certified_signer, verify_chain_undated};
use crate::issue::issue_certificate;
use crate::issuer::{IssuerClaims, IssuerLimits};
use crate::json::{Json, Members};
use crate::jws::{Typ, Unverified, encode_header, sign};
use crate::key::{KeyId, PublicKey, SigningKey};
use crate::name::{ClusterId, ProductCode};
use crate::roots::RootSet;
use crate::time::{PathLength, Seconds, UnixSeconds};
use crate::verify_error::{Artefact, VerifyError};

/// The maximum number of licenses in a grant.
pub const GRANT_LICENSES_MAX: usize = 16;

/// The claims of a grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GrantClaims {
    /// `sub`: the site.
    #[serde(rename = "sub")]
    pub cluster: ClusterId,
    /// The id of the site's signing key.
    pub site_key: KeyId,
    /// Starts at 1 and increases with each grant for this site.
    pub serial: u32,
    /// `iat`: when the grant was issued.
    #[serde(rename = "iat")]
    pub issued_at: UnixSeconds,
    /// `exp`: when the grant ends.
    #[serde(rename = "exp")]
    pub expires_at: UnixSeconds,
    /// The customer's name.
    pub customer: String,
    /// The site's state as stated in the request that this grant answers.
    pub seen: SiteState,
    /// The licenses that the site may serve.
    pub licenses: Vec<GrantedLicense>,
    /// `ver`: the cluster version that both vendor and site have reached. It is only stated from version 4 on, and
    /// decides which claims the site's usage reports may contain.
    #[serde(rename = "ver", skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// The further parts of the grant, in order. Sites before 0.6.0 refuse a grant with this claim or with `counts`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub later: Vec<LaterPart>,
    /// The periods, use and top-ups of each license that has meters.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub counts: Vec<GrantedCounts>,
}

/// The licenses that replace those of a grant on the date on which one of them starts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LaterPart {
    /// The date, in milliseconds since 1970.
    pub from_ms: u64,
    /// All licenses that the site may serve from then on.
    pub licenses: Vec<GrantedLicense>,
}

/// A grant whose chain was verified up to a root key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedGrant {
    /// The grant's claims.
    pub claims: GrantClaims,
    /// The certificates that the site sends with its tokens.
    pub chain: [String; 2],
}

/// Creates a grant file. `certificate` is the certificate of `signer`, and `parent` holds the claims of that
/// certificate.
pub fn issue_grant(
    signer: &SigningKey,
    certificate: &str,
    parent: &IssuerClaims,
    site: PublicKey,
    claims: &GrantClaims,
) -> Result<String, SiteFileError> {
    let offline_ms = claims.all_licenses().map(GrantedLicense::offline_ms_max).max();
    let grace_max = Seconds::new(offline_ms.unwrap_or(0).div_ceil(1_000));
    let leaf = IssuerClaims {
        issuer: signer.kid(),
        cluster: claims.cluster.clone(),
        key: site,
        issued_at: claims.issued_at,
        limits: IssuerLimits {
            expires_at: claims.expires_at,
            path: PathLength::new(0),
            products: Some(claims.products()),
            grace_max: Some(parent.limits.grace_max.map_or(grace_max, |max| max.min(grace_max))),
        },
    };
    let grant = sign(Typ::Grant, &encode_header(Typ::Grant, signer.kid()), claims, signer)?;
    let file = format!(
        "{certificate}\n{}\n{grant}\n",
        issue_certificate(signer, Some(parent), &leaf)?
    );
    read_grant_unverified(&file)?.check(&leaf)?;
    Ok(file)
}

/// Verifies a grant file from the roots down.
pub fn verify_grant(file: &str, roots: &RootSet, now: UnixSeconds) -> Result<VerifiedGrant, SiteFileError> {
    let [vendor, site, grant] = words(file, Artefact::Grant)?;
    let chain = verify_chain_undated(&[vendor, site], roots)?;
    let issuer = chain.certificates().next().ok_or(VerifyError::EmptyChain)?;
    let grant = Unverified::parse(grant, Artefact::Grant)?;
    let signer = certified_signer(&grant, Artefact::Grant, issuer)?;
    let claims = GrantClaims::read(grant.verify(signer)?)?;
    claims.check(chain.leaf())?;
    // Neither certificate expires before the grant, so only the grant's expiry needs a check.
    if claims.expires_at <= now {
        return Err(SiteFileError::Expired(claims.expires_at));
    }
    chain.check_begun(now)?;
    Ok(VerifiedGrant {
        claims,
        chain: [vendor, site].map(str::to_owned),
    })
}

/// Reads the claims of a grant file without verifying it. Use it for display, or for a file that was verified before it
/// was stored.
pub fn read_grant_unverified(file: &str) -> Result<GrantClaims, SiteFileError> {
    let [_, _, grant] = words(file, Artefact::Grant)?;
    Ok(GrantClaims::read(
        Unverified::parse(grant, Artefact::Grant)?.unverified_claims()?,
    )?)
}

/// The root key under which a grant file claims to be issued.
pub fn root_of_grant(file: &str) -> Result<KeyId, SiteFileError> {
    let [vendor, ..] = words::<3>(file, Artefact::Grant)?;
    Ok(Unverified::parse(vendor, Artefact::Certificate(0))?.kid())
}

impl GrantClaims {
    fn read(claims: Members) -> Result<Self, VerifyError> {
        let read = exactly(claims, |claims| {
            Ok(Self {
                cluster: claims.require("sub", ClusterId::EXPECTED, Json::parsed)?,
                site_key: claims.require("site_key", KeyId::EXPECTED, Json::parsed)?,
                serial: claims.require("serial", "a positive number", |value| {
                    value.whole::<u32>().filter(|serial| *serial > 0)
                })?,
                issued_at: time(claims, "iat")?,
                expires_at: time(claims, "exp")?,
                customer: text(claims, "customer")?,
                seen: SiteState::read(claims, "seen")?,
                licenses: objects(claims, "licenses", 1..=GRANT_LICENSES_MAX, GrantedLicense::read)?,
                version: claims.optional("ver", "a whole number of at most 32 bits", Json::whole)?,
                later: optional_objects(claims, "later", |part| {
                    Ok(LaterPart {
                        from_ms: number(part, "from_ms")?,
                        licenses: objects(part, "licenses", 1..=GRANT_LICENSES_MAX, GrantedLicense::read)?,
                    })
                })?,
                counts: optional_objects(claims, "counts", GrantedCounts::read)?,
            })
        });
        read.map_err(|source| VerifyError::Claims {
            artefact: Artefact::Grant,
            source,
        })
    }

    /// The licenses of all parts. A license is in each part in which it is valid.
    pub fn all_licenses(&self) -> impl Iterator<Item = &GrantedLicense> {
        self.parts().flatten()
    }

    fn parts(&self) -> impl Iterator<Item = &Vec<GrantedLicense>> {
        std::iter::once(&self.licenses).chain(self.later.iter().map(|part| &part.licenses))
    }

    /// The grant without the parts that others have replaced by a time, and the start of the part that applies then.
    /// The first part starts at 0.
    pub fn at(mut self, ms: u64) -> (Self, u64) {
        let begun = self.later.partition_point(|part| part.from_ms <= ms);
        let Some(LaterPart { from_ms, licenses }) = self.later.drain(..begun).next_back() else {
            return (self, 0);
        };
        (Self { licenses, ..self }, from_ms)
    }

    fn products(&self) -> BTreeSet<ProductCode> {
        self.all_licenses().map(|license| license.product.clone()).collect()
    }

    fn check(&self, site: &IssuerClaims) -> Result<(), SiteFileError> {
        let belongs = (&site.cluster, site.key.kid()) == (&self.cluster, self.site_key)
            && (site.issued_at, site.limits.expires_at) == (self.issued_at, self.expires_at)
            && site.limits.path.get() == 0
            && site.limits.products == Some(self.products());
        if !belongs {
            return Err(SiteFileError::CertificateDiffers);
        }
        if let Some(late) = self.all_licenses().find(|license| license.expires_at > self.expires_at) {
            return Err(SiteFileError::LicenseOutlivesGrant(late.id.clone()));
        }
        for part in self.parts() {
            let (mut ids, mut plans) = (BTreeSet::new(), BTreeSet::new());
            for license in part {
                if !ids.insert(&license.id) || !plans.insert((&license.product, &license.plan)) {
                    return Err(SiteFileError::LicenseRepeated(license.id.clone()));
                }
            }
        }
        Ok(())
    }
}
