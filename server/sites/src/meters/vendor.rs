//! The vendor hands the meters of a license over to its site, imports what the site has counted, and takes them back.

use std::collections::BTreeSet;

use anyhow::{Result, anyhow, ensure};
use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::id::LicenseId;
use ledger::outcome::Outcome;
use ledger::site::SiteUse;
use trust::{GrantClaims, GrantedLicense, ReportedCount};
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::site_meters::MetersAtSite;
use usher_node::documents::Transaction;
use usher_reports::sites::at_site::{at_site, at_site_id};

use crate::lineage::is_whole;
use crate::meter_claims;
use crate::terms::active;

/// The licenses whose meters a grant carries.
pub(crate) fn carried_by(grant: &GrantClaims) -> Vec<LicenseId> {
    grant
        .counts
        .iter()
        .filter_map(|it| it.id.as_str().parse().ok())
        .collect()
}

/// Lets a license's site count its meters. Each grant repeats this, because the ledger then opens the meters that are
/// new.
pub(crate) fn hand_over(ledger: &Ledger, license: LicenseId, grant: &GrantClaims, transaction: &mut Transaction) {
    let (id, stored) = (license.to_string(), MetersAtSite::of(ledger, license));
    let granted = grant.all_licenses().filter(|it| it.id.as_str() == id);
    let limited = BTreeSet::from_iter(granted.flat_map(|it| it.limits.keys().cloned()));
    let limited = Vec::from_iter(limited);
    transaction.put(
        at_site_id(license),
        stored.map(|it| it.revision),
        &MetersAtSite { limited },
    );
}

/// Ends a license's time at its site. Its meters resume from the last imported count.
pub(crate) fn take_back(ledger: &Ledger, license: LicenseId, transaction: &mut Transaction) {
    if let Some(marker) = at_site(ledger, license) {
        transaction.delete(&marker);
    }
    if let Some(marker) = MetersAtSite::of(ledger, license) {
        transaction.delete(&marker);
    }
}

/// Refuses a license of which computers hold amounts that they may spend without this cluster.
pub(crate) fn check_settled(ledger: &Ledger, license: LicenseId) -> Result<()> {
    let holds = |name| ledger.meter_account(license, name).is_some_and(|it| it.held > 0);
    let held = ledger.meters_of(license).find(|(name, _)| holds(name));
    held.map_or(Ok(()), |(name, _)| {
        Err(anyhow!(
            "computers hold a part of the meter {name} of {license}, and may have spent it; `usher license holds` lists \
             them. Let them report, or release their holds with `usher license release-hold`"
        ))
    })
}

/// Checks the counts of a site's file, and returns those of `licenses`. The others have returned from the site.
pub(crate) fn checked(ledger: &Ledger, counts: &[ReportedCount], licenses: &[LicenseId]) -> Result<Vec<SiteUse>> {
    let (mut parts, mut seen) = (Vec::new(), BTreeSet::new());
    for counted in counts.iter().filter_map(meter_claims::counted) {
        let (license, meter) = (counted.license, &counted.meter);
        ensure!(
            seen.insert((license, meter.clone())),
            "it has the meter {meter} of {license} twice"
        );
        if licenses.contains(&license)
            && (ledger.meter(license, meter).is_some() || ledger.meter_account(license, meter).is_some())
        {
            parts.extend(counted.in_parts(SiteUse::CLOSED_MAX));
        }
    }
    for part in &parts {
        let refusal = |why| anyhow!("{} of {}: {}", part.meter, part.license, ApiError::from(why).detail());
        ledger.check_use(part).map_err(refusal)?;
    }
    Ok(parts)
}

/// After a restore that has lost a hand-over, this cluster has closed periods that were the site's. Says what the site
/// has counted in them.
pub(crate) fn closed_here(ledger: &Ledger, counted: &[SiteUse]) -> Vec<String> {
    let mut texts = Vec::new();
    for SiteUse {
        license, meter, closed, ..
    } in counted.iter().filter(|it| !ledger.has_meters_at_site(it.license))
    {
        let open_from = ledger.meter_account(*license, meter).map_or_default(|it| it.from);
        let skipped = closed.iter().map(|it| it.count).filter(|it| it.from < open_from);
        texts.extend(skipped.map(|it| {
            format!(
                "This cluster has lost that {license} is at the site, and cannot import its period of {meter} from {}. \
                 Invoice the site's figures instead: {} used, of which {} is overage.",
                Timestamp(it.from),
                it.used,
                it.overage
            )
        }));
    }
    texts
}

/// Imports checked counts. Repeating this changes nothing.
pub(crate) async fn import(api: &Api, parts: Vec<SiteUse>) -> Result<(), ApiError> {
    for part in parts {
        let applied = api
            .propose(Proposal::by_system(Command::ImportUse(Box::new(part))))
            .await?;
        if let Outcome::Rejected(rejection) = applied.outcome {
            return Err(rejection.into());
        }
        api.cluster().wait_for_command(applied.seq).await?;
    }
    Ok(())
}

/// Names each limited meter of the `chosen` licenses that `granted` lacks because one side is too old. `grant` is the
/// site's newest.
pub(crate) fn left_out(
    ledger: &Ledger,
    chosen: &[LicenseId],
    granted: &GrantedLicense,
    grant: &GrantClaims,
) -> Vec<String> {
    let (product, code) = (granted.product.as_str(), granted.plan.as_str());
    let plan = ledger.product_by_code(product).filter(|_| !is_whole(grant.version));
    let Some(plan) = plan.and_then(|it| ledger.plan_by_code(it.id, code)) else {
        return Vec::new();
    };
    let warning = |name: &str| {
        let mut licenses = chosen.iter().filter_map(|id| active(ledger, *id));
        let is_limited = |id| ledger.meter(id, name).is_some_and(|meter| meter.allowance.is_some());
        let limited = licenses.find(|it| it.plan == plan.id && is_limited(it.id))?.id;
        let site = &grant.cluster;
        Some(format!(
            "{product}:{code}: spending {name} fails at the site {site}, because it is limited for {limited}. Finish the \
             upgrade to release 0.6.0 here and at the site, and renew the grant."
        ))
    };
    let names = ledger.plan_settings(plan.id).meters.keys();
    let lacking = names.filter(|name| !granted.meters.contains_key(&***name));
    lacking.filter_map(|name| warning(name)).collect()
}
