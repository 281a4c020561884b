//! Signs a grant.

use anyhow::{Context, Result, ensure};
use licensing::sharing::UnitTerms;
use licensing::site::GrantedLicense;
use licensing::time::{At, Span};
use licensing::version::Feature;
use trust::{GRANT_LICENSES_MAX, GrantClaims, IssuerClaims, SigningKey, issue_grant};
use usher_node::signer::{point, seconds};

use crate::lineage::Request;
use crate::terms::to_claims;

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
        let until = until.min(point(self.claims.limits.expires_at));
        let claim = |mut granted: GrantedLicense| {
            // The site would refuse the whole grant.
            granted.settings = granted.settings.up_to(request.version());
            let license = &mut granted.terms;
            let name = format!("{}:{}", license.product.code, license.plan.code);
            ensure!(
                request.version() >= Feature::ManyUnits.since()
                    || !granted.settings.units.as_ref().is_some_and(UnitTerms::are_many),
                "{name} has more units or other names than this site can count; upgrade the site to release 0.4.0 first"
            );
            license.ends_at = license.ends_at.min(until);
            ensure!(
                seconds(license.ends_at) > seconds(now),
                "{name} would already have ended; choose a later end"
            );
            license
                .validate()
                .and_then(|()| granted.validate_settings())
                .context(name)?;
            Ok(to_claims(&granted)?)
        };
        let licenses = licenses.into_iter().map(claim).collect::<Result<Vec<_>>>()?;
        // The site is ahead if the vendor's records were restored from a backup.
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
