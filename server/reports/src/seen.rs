//! The licenses whose records a list shows.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::LicenseId;
use usher_api::auth::caller::Caller;
use usher_api::http::id::{self, Id};
use usher_api::http::text::Handle;
use usher_licenses::catalogue::customers::customer_id;

/// The licenses that match a list's filters, and that the caller may see. `None` means all licenses.
pub(crate) fn seen_licenses(
    ledger: &Ledger,
    caller: &Caller,
    license: Option<id::LicenseId>,
    customer: Option<&Handle>,
) -> Option<Vec<LicenseId>> {
    let only = match (customer.map(|text| customer_id(ledger, text)), caller.customer()) {
        (None, own) => own,
        (Some(Some(customer)), own) if own.is_none_or(|own| own == customer) => Some(customer),
        // Another customer's license returns an empty list, like a license that does not exist.
        (Some(_), _) => return Some(Vec::new()),
    };
    if let Some(Id(license)) = license {
        let is_wanted = |it: &&License| only.is_none_or(|only| only == it.customer) && caller.sees_license(ledger, it);
        return Some(Vec::from_iter(
            ledger.license(license).filter(is_wanted).map(|it| it.id),
        ));
    }
    let is_seen = |id: &_| caller.customer().is_none() || !ledger.is_redeemable(*id);
    Some(ledger.license_ids_of(only?).filter(is_seen).collect())
}
