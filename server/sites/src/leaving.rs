//! Issued is not installed: a license that a new grant drops stays at its site while an earlier grant may still run there.

use std::fmt::Write as _;
use std::time::Duration;

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use trust::{GrantClaims, RequestClaims};
use usher_node::documents::{self, Stored, Transaction};
use usher_node::outbox::Worker;
use usher_node::signer::point;
use usher_reports::sites::at_site::at_site;

use crate::meters::vendor::take_back;
use crate::record::{SiteRecord, site_id};
use crate::terms::active;

const PAUSE: Duration = Duration::from_secs(60);
const DROPPED_MAX: usize = 100;

/// A license in a grant before the site's last one. The site may still run under that grant.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Earlier {
    pub(crate) license: LicenseId,
    /// The newest such grant. A request with a higher serial proves that it was replaced.
    pub(crate) serial: u32,
    /// The latest end that the license has in these grants.
    pub(crate) until: At,
}

impl SiteRecord {
    /// Notes the licenses of the `last` grant, which a new one is about to follow. Forgets the grants that have ended,
    /// or that are older than the one that the site has installed.
    pub(crate) fn note_earlier(&mut self, ledger: &Ledger, last: &GrantClaims, request: &RequestClaims) {
        let installed = request.serial;
        self.earlier.retain(|it| it.serial >= installed);
        for &license in &self.licenses {
            let Some(end) = end_in(ledger, last, license) else {
                continue;
            };
            let known = self.earlier.extract_if(.., |it| it.license == license);
            let until = known.map(|it| it.until).fold(end, At::max);
            self.earlier.push(Earlier {
                license,
                // The site is ahead if this cluster was restored from a backup.
                serial: last.serial.max(installed),
                until,
            });
        }
        // The count of a meter is final only if the request was made after the grant's end.
        let lacks_count = |it: &Earlier| ledger.has_meters_at_site(it.license) && it.until > point(request.state.at);
        self.earlier.retain(|it| it.until > ledger.at() || lacks_count(it));
    }

    /// Notes which of the licenses from `before` the new grant has dropped.
    pub(crate) fn note_dropped(&mut self, before: &[LicenseId]) {
        let known = before.iter().chain(&self.dropped).copied();
        let dropped = known.filter(|it| !self.licenses.contains(it));
        self.dropped = dropped.take(DROPPED_MAX).collect();
    }

    /// The licenses that are at the site only because of an earlier grant.
    pub(crate) fn leaving(&self) -> impl Iterator<Item = &Earlier> {
        self.earlier.iter().filter(|it| !self.licenses.contains(&it.license))
    }

    /// All licenses that are marked as being at the site.
    pub(crate) fn held(&self) -> Vec<LicenseId> {
        let leaving = self.leaving().map(|it| it.license);
        self.licenses.iter().copied().chain(leaving).collect()
    }
}

/// When a license ends in a grant, or `None` if the grant cannot contain it. A grant names only one license of each
/// plan, so in doubt the license counts as contained.
pub(crate) fn end_in(ledger: &Ledger, grant: &GrantClaims, id: LicenseId) -> Option<At> {
    let (text, plan) = (id.to_string(), ledger.plan(ledger.license(id)?.plan)?);
    let (product, all) = (ledger.product(plan.product)?, || grant.all_licenses());
    let of_plan = all().filter(|it| it.product.as_str() == &*product.code && it.plan.as_str() == &*plan.code);
    let end = all().filter(|it| it.id.as_str() == text).map(|it| it.expires_at).max();
    let end = end.or_else(|| of_plan.map(|it| it.expires_at).max());
    end.or_else(|| active(ledger, id).map(|_| grant.expires_at)).map(point)
}

/// Names the site that has a license, and the steps that are still needed to free it. `None` if it is at no site.
pub(crate) fn why_not_free(ledger: &Ledger, license: LicenseId) -> Option<String> {
    let site = at_site(ledger, license)?.value.site;
    let record = site_id(&site).and_then(|id| documents::get::<SiteRecord>(ledger, id));
    let record = record.map_or_default(|it| it.value);
    let free = format!("free it with `usher grant free-license {site} {license}`");
    let granted = format!("{license} is already granted to the site {site}");
    if record.leaving().any(|it| it.license == license) {
        return Some(format!(
            "{granted}; the last grant has dropped it, so wait until a request of that site proves that grant, or {free}"
        ));
    }
    let others = record.licenses.iter().filter(|it| **it != license);
    let (staying, inactive) = others.partition::<Vec<&LicenseId>, _>(|it| active(ledger, **it).is_some());
    let options: Vec<_> = staying.iter().map(|it| format!("--license {it}")).collect();
    let mut steps = if options.is_empty() {
        format!("first remove that site with `usher grant remove-site {site}`")
    } else {
        format!(
            "first drop it by issuing that site a grant with `{}`, and then {free}",
            options.join(" ")
        )
    };
    for id in inactive {
        let _ = write!(
            steps,
            ". That also drops {id}, which is not active; add it again once it is"
        );
    }
    Some(format!("{granted}; {steps}"))
}

/// The transaction that frees the leaving licenses of a site that pass `is_meant`; `None` if there are none.
pub(crate) fn free(
    ledger: &Ledger,
    mut site: Stored<SiteRecord>,
    is_meant: impl Fn(&Earlier) -> bool,
) -> Option<Transaction> {
    let meant = site.value.leaving().filter(|it| is_meant(it));
    let freed: Vec<_> = meant.map(|it| it.license).collect();
    let mut transaction = Transaction::default();
    transaction.audit("free_site_license", Some(&freed.first()?.to_string()));
    for license in &freed {
        take_back(ledger, *license, &mut transaction);
    }
    site.value.earlier.retain(|it| !freed.contains(&it.license));
    transaction.update(&site);
    Some(transaction)
}

/// Frees the licenses whose earlier grants have ended. One with meters waits for its last count, or for a person. Runs as long as the server.
pub async fn run(worker: Worker) {
    let cluster = &worker.cluster;
    loop {
        if !worker.leads_after(PAUSE).await {
            continue;
        }
        for site in documents::each::<SiteRecord>(cluster, None) {
            let has_left =
                |ledger: &Ledger, it: &Earlier| it.until <= ledger.at() && !ledger.has_meters_at_site(it.license);
            if let Some(transaction) = cluster.ledger(|ledger| free(ledger, site, |it| has_left(ledger, it)))
                && let Err(error) = transaction.commit(cluster, &*worker.platform.entropy).await
            {
                tracing::warn!(%error, "could not free a license whose grant has ended");
            }
            tokio::task::yield_now().await;
        }
    }
}
