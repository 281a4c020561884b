//! Reads what was sold of a license. The row of a license that has fallen back shows only its free plan.

use std::borrow::Cow;

use ledger::Ledger;
use ledger::catalogue::{License, Plan};
use ledger::time::At;

/// The license as it would be without a free plan.
pub fn as_sold<'a>(ledger: &Ledger, license: &'a License) -> Cow<'a, License> {
    let Some(free) = ledger.fallen_back(license.id) else {
        return Cow::Borrowed(license);
    };
    let (paid, mut sold) = (ledger.statements(license).paid_terms(), license.clone());
    (sold.plan, sold.seats, sold.expires_at) = (paid.plan, paid.seats, paid.expires_at);
    sold.entitlements = free.entitlements.clone();
    sold.entitlements.extend(license.entitlements.clone());
    Cow::Owned(sold)
}

/// The end of what was sold, also if the license has fallen back since.
pub fn sold_end(ledger: &Ledger, license: &License) -> Option<At> {
    as_sold(ledger, license).expires_at
}

/// The paid plan of a license that has fallen back.
pub fn fallen_from<'a>(ledger: &'a Ledger, license: &License) -> Option<&'a Plan> {
    ledger.fallen_back(license.id)?;
    ledger.plan(as_sold(ledger, license).plan)
}

/// The free plan that a license has fallen back to, or would get if it ended now.
pub fn free_plan_of<'a>(ledger: &'a Ledger, license: &License) -> Option<&'a Plan> {
    let present = ledger.fallen_back(license.id).map(|free| free.plan);
    ledger.plan(present.or_else(|| ledger.free_plan_after(license))?)
}
