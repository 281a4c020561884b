//! Signs a grant.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use ledger::id::LicenseId;
use ledger::site::CarriedMeters;
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use trust::{GRANT_LICENSES_MAX, GrantClaims, IssuerClaims, LaterPart, SigningKey, issue_grant};
use usher_api::http::time::Timestamp;
use usher_node::signer::{point, seconds};

use crate::fitting::{BYTES_MAX, Fitting, SEAM, bytes, lasting};
use crate::lineage::{Request, is_whole};
use crate::meter_claims::carried_claim;
use crate::terms::Sold;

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
    pub(crate) licenses: Vec<Sold>,
    /// The meters of these licenses.
    pub(crate) meters: Vec<CarriedMeters>,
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
        contents: &Contents,
        now: At,
    ) -> Result<String> {
        ensure!(
            contents.licenses.len() <= GRANT_LICENSES_MAX && contents.licenses.iter().any(|it| it.starts_at <= now),
            "a grant needs 1 to {GRANT_LICENSES_MAX} licenses, of which one is active now"
        );
        ensure!(
            self.claims.limits.expires_at > seconds(now),
            "the vendor's certificate has expired; renew it with `usher key certify --sites`"
        );
        let version = contents.version.min(request.version);
        let meters = contents.meters.iter().filter(|_| is_whole(Some(version.get())));
        let counts = meters.map(carried_claim).collect::<Result<Vec<_>>>()?;
        let fitting = Fitting {
            last,
            version,
            until: contents.until.min(point(self.claims.limits.expires_at)),
            now,
            reserved_bytes: bytes(&counts),
        };
        // The site's serial is higher if the vendor's records were restored from a backup.
        let serial = last.map_or(0, |last| last.serial).max(request.claims.serial);
        let starts = contents.licenses.iter().map(|it| it.starts_at);
        let mut dates = starts.filter(|at| *at > now).collect();
        let mut claims = GrantClaims {
            cluster: request.claims.cluster.clone(),
            site_key: request.key.kid(),
            serial: serial.checked_add(1).context("the request's serial is too high")?,
            issued_at: seconds(now),
            expires_at: seconds(now),
            customer: contents.customer.clone(),
            seen: request.claims.state,
            licenses: contents.part(&fitting, &contents.licenses, &mut dates)?,
            version: Some(version.get()),
            later: Vec::new(),
            counts: Vec::new(),
        };
        claims.later = contents.later_parts(&fitting, &claims, dates)?;
        claims.expires_at = claims.all_licenses().map(|it| it.expires_at).max().unwrap_or_default();
        claims.counts = (counts.into_iter())
            .filter(|counts| claims.all_licenses().any(|it| it.id == counts.id))
            .collect();
        Ok(issue_grant(
            self.key,
            self.certificate,
            self.claims,
            request.key,
            &claims,
        )?)
    }
}

impl Contents {
    /// The licenses of one part. If some do not add up, their ends are added to the `dates` of further parts.
    fn part(
        &self,
        fitting: &Fitting<'_>,
        sold: &[Sold],
        dates: &mut BTreeSet<At>,
    ) -> Result<Vec<trust::GrantedLicense>> {
        let (mut fitted, mut licenses) = (fitting.fit(sold), Vec::new());
        for it in &mut fitted {
            licenses.append(&mut it.claims);
            let clashing = (sold.iter().map(|it| &it.license.terms)).filter(|terms| it.ids.contains(&terms.id));
            dates.extend(clashing.map(|terms| terms.ends_at).filter(|_| it.obstacle.is_some()));
        }
        for it in fitted {
            if let Some(obstacle) = it.obstacle
                && (licenses.is_empty() || it.ids.iter().any(|id| self.new.contains(id)))
            {
                return Err(obstacle.context(it.plan));
            }
        }
        Ok(licenses)
    }

    /// A part for each of these dates. A license that was chosen earlier, and for which the grant has no
    /// room, waits for a renewal.
    fn later_parts(&self, first: &Fitting<'_>, grant: &GrantClaims, mut dates: BTreeSet<At>) -> Result<Vec<LaterPart>> {
        let (mut last, mut parts) = (grant.clone(), Vec::new());
        let mut size = first.reserved_bytes + bytes(&grant.licenses);
        while let Some(earliest) = dates.pop_first() {
            // Dates within a moment are one, so that no part lacks a license that is about to start.
            let start = dates
                .extract_if(..=earliest.after(SEAM), |_| true)
                .last()
                .unwrap_or(earliest);
            let valid = lasting(&self.licenses, start);
            let fitting = Fitting {
                last: Some(&last),
                now: start,
                ..*first
            };
            let fitted = check_start(&fitting).and_then(|()| self.part(&fitting, &valid, &mut dates));
            let part = fitted.and_then(|part| {
                ensure!(
                    size + bytes(&part) <= BYTES_MAX,
                    "the grant has no room for it; add it after its start"
                );
                Ok(part)
            });
            let is_new =
                |it: &&Sold| (earliest..=start).contains(&it.starts_at) && self.new.contains(&it.license.terms.id);
            match (part, self.licenses.iter().find(is_new)) {
                (Ok(licenses), _) if !licenses.is_empty() => {
                    size += bytes(&licenses);
                    last.licenses.clone_from(&licenses);
                    parts.push(LaterPart {
                        from_ms: start.ms(),
                        licenses,
                    });
                }
                (Err(why), Some(new)) => {
                    return Err(why.context(format!("{} starts at {}", new.license.terms.id, Timestamp(start))));
                }
                _ => {}
            }
        }
        Ok(parts)
    }
}

fn check_start(fitting: &Fitting<'_>) -> Result<()> {
    ensure!(
        is_whole(Some(fitting.version.get())),
        "a license that starts later needs release 0.6.0 here and at the site, with the upgrade finished"
    );
    ensure!(
        fitting.now.after(SEAM) < fitting.until,
        "the grant ends before that, at {}; choose a later end",
        Timestamp(fitting.until)
    );
    Ok(())
}
