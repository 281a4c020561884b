//! The invariants, each with a checker of the same name.
//!
//! The checkers in this file examine a ledger, those in `transition` one step: the state before, the command, its result, and
//! the state after. They examine only rows and results, not how a decision was made, and read every row. They are for
//! tests, simulations and audits of a copy, not for serving requests.

mod activations;
mod assigned;
mod broken;
mod dates;
mod denial;
mod kept;
mod loans;
mod machines;
mod seats;
mod sharing;
mod site;
mod step;
mod temporary;
mod transition;

pub use activations::{moves_are_bounded, one_activation_per_machine, permit_keeps_its_seat, permits_end_first};
pub use assigned::{named_seats_are_assigned, never_overassigned, unassigned_at_once};
pub use broken::Broken;
pub use dates::{signed_within_terms, term_starts_once};
pub use denial::honest_denial;
pub use kept::kept_as_said;
pub use loans::{loans_hold_a_seat, loans_outlast_their_tokens};
pub use machines::{marks_are_kept, one_mark_per_holder};
pub use sharing::{
    commitments_within_amount, first_ticket_not_overtaken, ghosts_keep_their_units, maxima_hold,
    no_fitting_ticket_waits, refusal_changes_no_count, set_aside_is_kept, tickets_keep_their_place,
    units_never_oversold,
};
pub use site::{served_in_one_place, within_grant};
pub use step::{Before, Step};
pub use temporary::{ends_on_its_date, leak_is_closed};
pub use transition::{
    an_owner_stays, audit_complete, clock_monotone, never_expired_early, never_oversold, released_once,
    token_ends_first,
};

use std::collections::{BTreeMap, BTreeSet};

use crate::id::{HolderKey, LicenseId, PersonId};
use crate::ledger::Ledger;
use crate::person::LOGINS_PER_PERSON_MAX;
use crate::time::Hour;
use broken::{Verdict, require};

/// Checks every invariant of a ledger.
pub fn check_ledger(ledger: &Ledger) -> Verdict {
    one_seat_per_holder(ledger)?;
    one_mark_per_holder(ledger)?;
    one_activation_per_machine(ledger)?;
    permits_end_first(ledger)?;
    ghosts_hold_no_seat(ledger)?;
    live_or_ended(ledger)?;
    usage_shows_held_seats(ledger)?;
    logins_are_of_enabled_people(ledger)?;
    customer_providers_sign_nobody_in(ledger)?;
    within_grant(ledger)?;
    indexes_follow_rows(ledger)?;
    digest_follows_rows(ledger)
}

/// Checks every invariant of a step.
pub fn check_step(step: Step<'_>) -> Verdict {
    clock_monotone(step)?;
    never_oversold(step)?;
    sharing::check_sharing(step)?;
    served_in_one_place(step.after, &step.before.used_at_sites)?;
    loans_hold_a_seat(step)?;
    marks_are_kept(step)?;
    never_overassigned(step)?;
    named_seats_are_assigned(step)?;
    unassigned_at_once(step)?;
    never_expired_early(step)?;
    loans_outlast_their_tokens(step)?;
    permit_keeps_its_seat(step)?;
    moves_are_bounded(step)?;
    signed_within_terms(step)?;
    term_starts_once(step)?;
    released_once(step)?;
    honest_denial(step)?;
    token_ends_first(step)?;
    an_owner_stays(step)?;
    kept_as_said(step)?;
    ends_on_its_date(step)?;
    leak_is_closed(step)?;
    audit_complete(step)
}

/// OneSeatPerHolder: a license's seats in use are its activations, or else its holders with a live session, each
/// counted once.
pub fn one_seat_per_holder(ledger: &Ledger) -> Verdict {
    let mut counted: BTreeMap<LicenseId, (BTreeSet<HolderKey>, usize)> = BTreeMap::new();
    for session in ledger.sessions(None) {
        let (holders, sessions) = counted.entry(session.license).or_default();
        holders.insert(session.holder);
        *sessions += 1;
    }
    for license in ledger.licenses(None) {
        let (holders, sessions) = counted
            .get(&license.id)
            .map_or((0, 0), |(holders, sessions)| (holders.len(), *sessions));
        let holders = match ledger.activation_terms(license.plan) {
            Some(_) => ledger.activations_of(license.id, None).count(),
            None => holders,
        };
        let said = ledger
            .seats(license.id)
            .map(|seats| (seats.in_use as usize, seats.sessions as usize));
        require("OneSeatPerHolder", said == Some((holders, sessions)), || {
            format!(
                "{} has {holders} holders with {sessions} sessions, the ledger says {said:?}",
                license.id
            )
        })?;
    }
    Ok(())
}

/// A holder is a ghost only while it has no live session, so that it is not counted twice.
pub fn ghosts_hold_no_seat(ledger: &Ledger) -> Verdict {
    let holders: BTreeSet<_> = ledger
        .sessions(None)
        .map(|session| (session.license, session.holder))
        .collect();
    for license in ledger.licenses(None) {
        let mut ghosts = 0;
        for ghost in ledger.ghosts_of(license.id) {
            ghosts += 1;
            require(
                "GhostsHoldNoSeat",
                !holders.contains(&(ghost.license, ghost.holder)),
                || format!("{} of {} is a ghost and holds a seat", ghost.holder, ghost.license),
            )?;
        }
        let said = ledger.seats(license.id).map(|seats| seats.ghosts);
        require("GhostsHoldNoSeat", said == Some(ghosts), || {
            format!("{} has {ghosts} ghosts, the ledger says {said:?}", license.id)
        })?;
    }
    Ok(())
}

/// ReleasedOnce, for rows: a session is either live or ended, never both.
pub fn live_or_ended(ledger: &Ledger) -> Verdict {
    ledger.sessions(None).try_for_each(|session| {
        require("ReleasedOnce", ledger.ended_session(session.no).is_none(), || {
            format!("session {} is live and has ended", session.no)
        })
    })
}

/// A license with sessions has an open usage hour whose peak is at least the number of their holders.
pub fn usage_shows_held_seats(ledger: &Ledger) -> Verdict {
    for license in ledger.licenses(None) {
        let held = site::holders(ledger, license.id);
        let hour = ledger.usage_open(license.id);
        require(
            "UsageShowsHeldSeats",
            held == 0 || hour.is_some_and(|hour| hour.peak >= held),
            || format!("{} holds {held} seats in {hour:?}", license.id),
        )?;
        require(
            "UsageShowsHeldSeats",
            hour.is_none_or(|hour| hour.hour <= Hour::of(ledger.at())),
            || format!("{} has an hour of the future", license.id),
        )?;
    }
    Ok(())
}

/// People with logins are enabled and have a password or a linked account, and nobody has more logins than allowed.
pub fn logins_are_of_enabled_people(ledger: &Ledger) -> Verdict {
    let mut logins: BTreeMap<PersonId, usize> = BTreeMap::new();
    for login in ledger.people.logins.iter() {
        *logins.entry(login.person).or_default() += 1;
    }
    for (person, count) in logins {
        let is_linked = ledger.identities_of(person).next().is_some();
        let may = ledger
            .person(person)
            .is_some_and(|person| person.disabled_at.is_none() && (person.password.is_some() || is_linked));
        require(
            "LoginsAreOfEnabledPeople",
            may && count <= LOGINS_PER_PERSON_MAX,
            || format!("{person} has {count} logins and is {:?}", ledger.person(person)),
        )?;
    }
    Ok(())
}

/// The provider of one customer cannot start a sign-in, and none of its accounts is linked to a person.
pub fn customer_providers_sign_nobody_in(ledger: &Ledger) -> Verdict {
    let providers = ledger.identities.providers.iter();
    for provider in providers.filter(|provider| ledger.provider_customer(provider.id).is_some()) {
        let is_linked = ledger.identities.links.iter().any(|link| link.provider == provider.id);
        let holds = provider.terms.client_id.is_none() && !is_linked;
        require("CustomerProvidersSignNobodyIn", holds, || {
            format!("{} signs people in", provider.id)
        })?;
    }
    Ok(())
}

/// Every index equals one that is newly built from the rows.
pub fn indexes_follow_rows(ledger: &Ledger) -> Verdict {
    require("IndexesFollowRows", ledger.indexes_follow_rows(), || {
        "an index differs from its rows".to_owned()
    })
}

/// ReplicasAgree, for one node: the continuously updated digest equals the digest of the rows.
pub fn digest_follows_rows(ledger: &Ledger) -> Verdict {
    let loaded = Ledger::from_rows(ledger.rows());
    require(
        "DigestFollowsRows",
        loaded.as_ref().is_ok_and(|loaded| loaded.digest() == ledger.digest()),
        || {
            format!(
                "kept up {}, from rows {:?}",
                ledger.digest(),
                loaded.map(|loaded| loaded.digest())
            )
        },
    )
}
