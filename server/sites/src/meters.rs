//! Meters at sites. A grant has only the unlimited ones, so spending any other fails there.

use ledger::Ledger;
use ledger::id::LicenseId;
use trust::{GrantClaims, GrantedLicense};

use crate::terms::active;

/// Says for each meter of the `chosen` licenses that `granted` lacks why it is left out. `grant` is the site's newest.
pub(crate) fn left_out(
    ledger: &Ledger,
    chosen: &[LicenseId],
    granted: &GrantedLicense,
    grant: &GrantClaims,
) -> Vec<String> {
    let (product, code) = (granted.product.as_str(), granted.plan.as_str());
    let plan = ledger.product_by_code(product);
    let Some(plan) = plan.and_then(|it| ledger.plan_by_code(it.id, code)) else {
        return Vec::new();
    };
    let warning = |name: &str| {
        let mut licenses = chosen.iter().filter_map(|id| active(ledger, *id));
        let is_limited = |id| ledger.meter(id, name).is_some_and(|meter| meter.allowance.is_some());
        let limited = licenses.find(|it| it.plan == plan.id && is_limited(it.id))?.id;
        let site = &grant.cluster;
        Some(format!(
            "{product}:{code}: spending {name} fails at the site {site}, because it is limited for {limited}, and a site gets only \
             unlimited meters."
        ))
    };
    let names = ledger.plan_settings(plan.id).meters.keys();
    let lacking = names.filter(|name| !granted.meters.contains_key(&***name));
    lacking.filter_map(|name| warning(name)).collect()
}
