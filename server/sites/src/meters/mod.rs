//! Meters between a vendor and its sites. The ledger has the rules; `claims` converts for the files, `vendor` hands a
//! license's meters over and imports their counts, and this file shows them on both sides.

pub(crate) mod claims;
pub(crate) mod vendor;

use ledger::Ledger;
use ledger::catalogue::Plan;
use ledger::id::LicenseId;
use ledger::meter;
use serde::Serialize;
use usher_api::http::id::{self, Id};
use usher_api::http::meter::Balance;
use usher_api::http::time::Timestamp;
use usher_api::time_zone;
use utoipa::ToSchema;

/// A meter of a granted license, for all pools together.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteMeter {
    /// The vendor's id of the license.
    license: id::LicenseId,
    #[serde(flatten)]
    balance: Balance,
    /// At the vendor: the time up to which the site has reported. Omitted at the site.
    #[serde(skip_serializing_if = "Option::is_none")]
    counted_at: Option<Timestamp>,
}

fn balances(ledger: &Ledger, license: LicenseId) -> impl Iterator<Item = meter::Balance> {
    (ledger.meters_of(license)).filter_map(move |(name, _)| ledger.balance(license, name))
}

impl SiteMeter {
    fn of(ledger: &Ledger, license: LicenseId) -> impl Iterator<Item = Self> {
        balances(ledger, license).map(move |balance| Self {
            license: Id(license),
            counted_at: ledger.counted_at_site(license, &balance.meter).map(Timestamp),
            balance: Balance::from(&balance),
        })
    }

    /// At a site: the meters of its grant.
    pub(crate) fn installed(ledger: &Ledger) -> Vec<Self> {
        let allotments = ledger.site().into_iter().flat_map(|site| &site.allotments);
        allotments.flat_map(|it| Self::of(ledger, it.id)).collect()
    }

    /// At the vendor: those meters of the licenses that their site counts.
    pub(crate) fn reported(ledger: &Ledger, licenses: &[LicenseId]) -> Vec<Self> {
        let counted = licenses.iter().filter(|id| ledger.has_meters_at_site(**id));
        counted.flat_map(|id| Self::of(ledger, *id)).collect()
    }
}

/// At a site: a warning for each meter of which at most a fifth is left. A top-up has to cross the air gap.
pub fn running_low(ledger: &Ledger) -> Vec<String> {
    let mut warnings = Vec::new();
    for allotment in ledger.site().into_iter().flat_map(|site| &site.allotments) {
        let code = |plan: &Plan| Some(format!("{}:{}", ledger.product(plan.product)?.code, plan.code));
        let plan = ledger.plan(allotment.plan).and_then(code).unwrap_or_default();
        warnings.extend(balances(ledger, allotment.id).filter_map(|it| low(ledger, &plan, &it)));
    }
    warnings
}

fn low(ledger: &Ledger, plan: &str, balance: &meter::Balance) -> Option<String> {
    let (name, used) = (&balance.meter, balance.used);
    let left = balance.left? + balance.held;
    if used == 0 || left > used / 4 {
        return None;
    }
    let then = match balance.overage_left {
        Some(0) => "is refused",
        _ => "counts as overage",
    };
    let reset = (balance.until).map_or_default(|at| format!(" until {}", time_zone::day(at, &time_zone::of(ledger))));
    Some(format!(
        "The meter {name} of {plan} has {left} left{reset}, and use beyond that {then}. For more, buy a top-up, and \
         renew the grant."
    ))
}
