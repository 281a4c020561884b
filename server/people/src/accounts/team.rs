//! The limits of a team: its size, its last admin or owner, and what callers learn about addresses in other teams.

use ledger::Ledger;
use ledger::catalogue::{LicenseStatus, SeatLimit};
use ledger::id::{CustomerId, PersonId};
use ledger::people::{Person, Role};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;

use crate::sign_up::registered::is_registered;

/// A self-registered customer may have this many more people than seats. There is a limit because each person takes a
/// row and occupies an e-mail address.
const PEOPLE_BEYOND_SEATS: usize = 50;

/// Rejects an address that another person has. For staff, the error says which customer that person belongs to.
pub(super) fn check_address(api: &Api, caller: &Caller, person: PersonId, email: &str) -> Result<(), ApiError> {
    let detail = api.cluster().ledger(|ledger| {
        let other = ledger.person_by_email(email).filter(|other| other.id != person)?;
        let team = other.role.customer().and_then(|id| ledger.customer(id));
        Some(match team.filter(|_| caller.customer().is_none()) {
            Some(team) => format!(
                "Another person already has this email: a member of the customer \"{}\" ({}). Choose a different \
                 email, or move that person by changing their role or customer. A move resets their access.",
                team.name, team.id
            ),
            None => "Another person already has this email. Choose a different email.".to_owned(),
        })
    });
    detail.map_or(Ok(()), |detail| Err(ApiError::new(Code::AlreadyExists, detail)))
}

/// The maximum size of any team, whatever its seats, so that one customer cannot fill the memory.
const PEOPLE_MAX: usize = 50_000;

/// Rejects a new person if the caller's team is full. A self-registered team is limited by its seats. Staff have no
/// limit.
pub(super) fn check_size(api: &Api, caller: &Caller, new: PersonId) -> Result<(), ApiError> {
    let Some(team) = caller.customer() else { return Ok(()) };
    let full = api.cluster().ledger(|ledger| {
        let by_seats = is_registered(ledger, team).then(|| people_max(ledger, team));
        let limit = by_seats.unwrap_or(PEOPLE_MAX).min(PEOPLE_MAX);
        let others = ledger.people_of(team).filter(|person| person.id != new);
        (others.count() >= limit).then_some(limit)
    });
    let Some(limit) = full else { return Ok(()) };
    let way = match limit {
        PEOPLE_MAX => ". Remove someone,".to_owned(),
        _ => format!(": {PEOPLE_BEYOND_SEATS} more than its seats. Remove someone, add seats,"),
    };
    let detail = format!("Your team has its maximum of {limit} people{way} or ask the vendor to add this person.");
    Err(ApiError::new(Code::Conflict, detail))
}

fn people_max(ledger: &Ledger, team: CustomerId) -> usize {
    let active = ledger
        .licenses_of(team)
        .filter(|license| license.status == LicenseStatus::Active);
    let seats = active
        .filter_map(|license| ledger.seat_limit(license))
        .map(SeatLimit::seats);
    PEOPLE_BEYOND_SEATS.saturating_add(seats.fold(0, u32::saturating_add) as usize)
}

/// Keeps a team from removing, disabling or demoting its last admin who has signed in. Staff may do that.
pub(super) fn check_admin_stays(api: &Api, caller: &Caller, leaving: &Person) -> Result<(), ApiError> {
    let Some(team) = caller.customer() else {
        return check_owner_stays(api, leaving);
    };
    let administers = |person: &Person| {
        person.role == Role::MemberAdmin(team) && person.disabled_at.is_none() && person.signed_in_at.is_some()
    };
    let has_another = |ledger: &Ledger| {
        ledger
            .people_of(team)
            .any(|other| other.id != leaving.id && administers(other))
    };
    if administers(leaving) && !api.cluster().ledger(has_another) {
        let detail = "A team must keep one admin. Make someone else an admin and wait until they have signed in, or ask the \
                      vendor.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    Ok(())
}

/// Rejects the loss of the last owner with a password. The ledger checks this too, but it also counts an owner whose
/// password was removed before cluster version 3.
pub(super) fn check_owner_stays(api: &Api, leaving: &Person) -> Result<(), ApiError> {
    let signs_in = |person: &Person| person.owns() && person.has_password();
    let has_another = |ledger: &Ledger| {
        ledger
            .people(None)
            .any(|other| other.id != leaving.id && signs_in(other))
    };
    if signs_in(leaving) && !api.cluster().ledger(has_another) {
        let detail = "The last owner who can sign in cannot be removed, disabled, reset or given another role. Add another \
                      owner, and wait until they have chosen a password.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    Ok(())
}
