//! What a team loses by a change of seats or plan.

use ledger::catalogue::UpdateLicense;
use ledger::command::Command;
use ledger::id::{LicenseId, PlanId};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::problem::ApiError;
use usher_licenses::preview::license::LicensePreview;
use usher_licenses::preview::losses::Detail;
use utoipa::ToSchema;

use crate::terms::seats_of;

/// A summary of `license`. No session is ended, and no assignment is deleted.
#[derive(Serialize, ToSchema)]
pub(crate) struct ChangeLosses {
    /// The seats that the license would have.
    seats: u32,
    seats_in_use: u32,
    /// By how many seats the current use would exceed the new limit. No seat is granted until enough have been
    /// released.
    seats_over: u32,
    /// Up to 50 users or machines that would compete for the remaining seats.
    holders: Vec<String>,
    /// By how many seats the assignments of named seats would exceed the new limit.
    assigned_over: u32,
    /// The entitlements that the new plan lacks or reduces.
    entitlements: Vec<String>,
    /// All losses as sentences.
    warnings: Vec<String>,
}

/// The license with this plan and these own seats. `adds_seats` is whether the buyer pays for more seats than now.
pub(super) fn preview(
    (api, caller): (&Api, &Caller),
    id: LicenseId,
    (plan, seats): (PlanId, Option<u32>),
    adds_seats: bool,
    waits: bool,
) -> Result<(LicensePreview, ChangeLosses), ApiError> {
    let update = UpdateLicense {
        plan: Some(plan),
        seats: Some(seats),
        ..UpdateLicense::unchanged(id, None)
    };
    let detail = if waits { Detail::Later } else { Detail::All };
    let mut preview = LicensePreview::of(api, caller, id, &Command::UpdateLicense(update), detail)?;
    let (seats_before, seats_in_use) = api.cluster().ledger(|ledger| {
        let seats = ledger.license(id).map_or(0, |it| seats_of(ledger, it));
        (seats, ledger.seats_in_use(id))
    });
    let (lost, seats) = (&mut preview.losses, preview.after.seats);
    if adds_seats && seats < seats_before {
        (lost.sentences).push("The seats that the vendor gave you end with this change.".to_owned());
    }
    let losses = ChangeLosses {
        seats,
        seats_in_use,
        seats_over: lost.seats_over,
        holders: lost.holders.clone(),
        assigned_over: lost.assigned_over,
        entitlements: lost.entitlements.clone(),
        warnings: lost.sentences.clone(),
    };
    Ok((preview, losses))
}
