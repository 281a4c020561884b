//! Words a rejection for its license, and adds where the user can act on it. The ledger's results are hashed, so such
//! details are added here.

use licensing::activation::Activation;
use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::outcome::Rejection;
use usher_api::http::activation_refusals::{all_activated, trial_ended, trials_are_full};
use usher_api::http::code::Code;
use usher_api::http::machine::Machine;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::license_expired;
use usher_api::{Api, time_zone};
use usher_notices::mail::public_url;

use crate::activations::hardware::Known;

/// The most machines that an application is shown.
const MACHINES_LISTED_MAX: usize = 100;

/// A page of this server for customers. A site has none that could renew a license: those come from its vendor.
fn page(ledger: &Ledger, path: &str) -> Option<String> {
    let base = public_url(ledger);
    (ledger.site().is_none() && !base.is_empty()).then(|| format!("{base}{path}"))
}

/// Where a license is renewed if its product has no page for that: in the portal, or for a trial in the shop.
pub(crate) fn portal_url(ledger: &Ledger, license: LicenseId) -> Option<String> {
    if ledger.is_trial(license) {
        page(ledger, "/buy")
    } else {
        page(ledger, &format!("/portal/licenses/{license}"))
    }
}

/// The machines of a license: the one that probably asks, and then the longest silent. `None` unless its key may list and replace them.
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

/// The answer to a rejection. `license` is only called where the answer depends on it.
pub(crate) fn refused(api: &Api, mut rejection: Rejection, license: impl Fn(&Ledger) -> Option<LicenseId>) -> ApiError {
    if let Rejection::LicenseExpired {
        renewal_url: url @ None,
        ..
    }
    | Rejection::UpdatesEnded {
        renewal_url: url @ None,
        ..
    } = &mut rejection
    {
        let portal = api.cluster().ledger(|ledger| portal_url(ledger, license(ledger)?));
        *url = portal.map(Into::into);
    }
    let worded = match &rejection {
        Rejection::LicenseExpired {
            expired_at,
            renewal_url,
        } => api.cluster().ledger(|ledger| {
            let is_trial = license(ledger).is_some_and(|id| ledger.is_trial(id));
            let ended = if is_trial { trial_ended } else { license_expired };
            Some(ended(
                time_zone::day(*expired_at, &time_zone::of(ledger)),
                renewal_url.as_deref(),
            ))
        }),
        Rejection::SeatLimitReached { .. } => api
            .cluster()
            .ledger(|ledger| of_activations(ledger, license(ledger)?, &rejection)),
        _ => None,
    };
    worded.unwrap_or_else(|| rejection.into())
}

/// Marks the machine that probably asks, in the refusal of an activation.
pub(crate) fn for_machine(api: &Api, error: ApiError, license: LicenseId, asking: &Known) -> ApiError {
    if error.code() != Code::SeatLimitReached {
        return error;
    }
    let listed = api.cluster().ledger(|ledger| machines(ledger, license, asking));
    error.machines(listed.unwrap_or_default())
}

fn of_activations(ledger: &Ledger, license: LicenseId, rejection: &Rejection) -> Option<ApiError> {
    let is_trial = ledger.activation_terms_of(license)?.trial.is_some();
    match *rejection {
        Rejection::SeatLimitReached { retry_after, .. } if is_trial => Some(trials_are_full(retry_after)),
        Rejection::SeatLimitReached {
            limit: limit @ 1..,
            in_use,
            retry_after,
        } => {
            let error = all_activated(limit, in_use, retry_after, portal_url(ledger, license).as_deref());
            Some(error.machines(machines(ledger, license, &Known::default()).unwrap_or_default()))
        }
        _ => None,
    }
}
