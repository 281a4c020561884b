//! The licenses whose records a list shows.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::{CustomerId, LicenseId};
use usher_api::auth::caller::Caller;
use usher_api::http::id::{self, Id};
use usher_api::http::text::Handle;
use usher_licenses::catalogue::customers::customer_id;

/// The one customer that a list is limited to, if any. `None` means an empty list: another customer looks like one
/// that does not exist.
#[expect(clippy::option_option, reason = "a list has no customer, one, or all")]
pub(crate) fn seen_customer(ledger: &Ledger, caller: &Caller, filter: Option<&Handle>) -> Option<Option<CustomerId>> {
    let Some(filter) = filter else {
        return Some(caller.customer());
    };
    let customer = customer_id(ledger, filter)?;
    caller
        .customer()
        .is_none_or(|own| own == customer)
        .then_some(Some(customer))
}

/// The licenses that match a list's filters, and that the caller may see. `None` means all licenses.
pub(crate) fn seen_licenses(
    ledger: &Ledger,
    caller: &Caller,
    license: Option<id::LicenseId>,
    customer: Option<&Handle>,
) -> Option<Vec<LicenseId>> {
    let Some(only) = seen_customer(ledger, caller, customer) else {
        return Some(Vec::new());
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
