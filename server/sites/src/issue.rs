//! Signs a grant.

use anyhow::{Context, Result, ensure};
use ledger::id::LicenseId;
use ledger::site::GrantedLicense;
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use trust::{GRANT_LICENSES_MAX, GrantClaims, IssuerClaims, SigningKey, issue_grant};
use usher_node::signer::{point, seconds};

use crate::fitting::Fitting;
use crate::lineage::Request;

/// How long a grant lasts unless the vendor chooses an end. A copy of a site can stay unnoticed for this long.
pub(crate) const DEFAULT_LIFE: Span = Span::from_secs(90 * 86_400);

/// A key that may certify sites.
pub(crate) struct Issuer<'a> {
    pub(crate) key: &'a SigningKey,
    pub(crate) certificate: &'a str,
    pub(crate) claims: &'a IssuerClaims,
}

/// What the vendor grants.
pub(crate) struct Contents {
    pub(crate) customer: String,
    pub(crate) licenses: Vec<GrantedLicense>,
    /// The licenses that the vendor has just chosen. It is an error if the site cannot accept one of them.
    pub(crate) new: Vec<LicenseId>,
    /// The vendor's cluster version.
    pub(crate) version: ClusterVersion,
    /// The latest end. The grant also ends with its last license, and with the issuer's certificate.
    pub(crate) until: At,
}

impl Issuer<'_> {
    /// The grant file that answers a request.
    pub(crate) fn issue(
        &self,
        request: &Request,
        last: Option<&GrantClaims>,
        contents: Contents,
        now: At,
    ) -> Result<String> {
        let Contents {
            customer,
            licenses,
            new,
            version,
            until,
        } = contents;
        ensure!(
            (1..=GRANT_LICENSES_MAX).contains(&licenses.len()),
            "a grant needs 1 to {GRANT_LICENSES_MAX} active licenses"
        );
        ensure!(
            self.claims.limits.expires_at > seconds(now),
            "the vendor's certificate has expired; renew it with `usher key certify --sites`"
        );
        let fitting = Fitting {
            last,
            version: version.min(request.version),
            until: until.min(point(self.claims.limits.expires_at)),
            now,
        };
        let (mut fitted, mut licenses) = (fitting.fit(licenses), Vec::new());
        for it in &mut fitted {
            licenses.append(&mut it.claims);
        }
        for it in fitted {
            if let Some(obstacle) = it.obstacle
                && (licenses.is_empty() || it.ids.iter().any(|id| new.contains(id)))
            {
                return Err(obstacle.context(it.plan));
            }
        }
        // The site's serial is higher if the vendor's records were restored from a backup.
        let serial = last.map_or(0, |last| last.serial).max(request.claims.serial);
        let claims = GrantClaims {
            cluster: request.claims.cluster.clone(),
            site_key: request.key.kid(),
            serial: serial.checked_add(1).context("the request's serial is too high")?,
            issued_at: seconds(now),
            expires_at: licenses
                .iter()
                .map(|license| license.expires_at)
                .max()
                .unwrap_or_default(),
            customer,
            seen: request.claims.state,
            licenses,
            version: Some(fitting.version.get()),
        };
        Ok(issue_grant(
            self.key,
            self.certificate,
            self.claims,
            request.key,
            &claims,
        )?)
    }
}
