//! Builds the error for a rejection, including the list of the license's computers. The list is added here and not in
//! the ledger, because the ledger's results are hashed and must not change.

use ledger::Ledger;
use ledger::activation::Activation;
use ledger::id::LicenseId;
use ledger::outcome::Rejection;
use usher_api::Api;
use usher_api::http::license_refusal::worded;
use usher_api::http::machine::Machine;
use usher_api::http::problem::ApiError;
use usher_notices::mail::portal_url;

use crate::activations::hardware::Known;

/// The most machines that an application is shown.
const MACHINES_LISTED_MAX: usize = 100;

/// Lists a license's machines: first the one that is probably the caller, then the others, least recently seen first.
/// Returns `None` unless the license's key may list and replace machines.
pub(crate) fn machines(ledger: &Ledger, license: LicenseId, asking: &Known) -> Option<Vec<Machine>> {
    lists_machines(ledger, license).then(|| {
        let mut rows: Vec<_> = ledger.activations_of(license, None).take(MACHINES_LISTED_MAX).collect();
        rows.sort_by_key(|row| (!asking.shares_a_part(row.hardware), row.seen_at));
        let listed = |row: &Activation| {
            let mut machine = Machine::of(row);
            machine.probably_this = asking.shares_a_part(row.hardware);
            machine
        };
        rows.into_iter().map(listed).collect()
    })
}

/// Whether the key of a license may list and replace its machines.
pub(crate) fn lists_machines(ledger: &Ledger, license: LicenseId) -> bool {
    let seats = ledger.license(license).and_then(|license| ledger.seat_limit(license));
    let terms = ledger.activation_terms_of(license).zip(seats);
    terms.is_some_and(|(terms, seats)| terms.lists_machines_for(seats.seats()))
}

/// Builds the error for a rejection. If `license` returns `None`, the error uses the wording for floating seats.
pub(crate) fn refused(api: &Api, rejection: Rejection, license: impl Fn(&Ledger) -> Option<LicenseId>) -> ApiError {
    let of_license = api.cluster().ledger(|ledger| {
        let license = license(ledger)?;
        let error = worded(ledger, license, &rejection, || portal_url(ledger, license));
        // With more activations than seats, replacing one would free no seat.
        let is_full =
            matches!(rejection, Rejection::SeatLimitReached { limit, in_use, .. } if limit > 0 && in_use <= limit);
        let listed = is_full.then(|| machines(ledger, license, &Known::default())).flatten();
        Some(error.machines(listed.unwrap_or_default()))
    });
    of_license.unwrap_or_else(|| rejection.into())
}

/// In the machines that an error lists, flags the one that is probably the caller.
pub(crate) fn for_machine(api: &Api, error: ApiError, license: LicenseId, asking: &Known) -> ApiError {
    if !error.has_machines() {
        return error;
    }
    let listed = api.cluster().ledger(|ledger| machines(ledger, license, asking));
    error.machines(listed.unwrap_or_default())
}
