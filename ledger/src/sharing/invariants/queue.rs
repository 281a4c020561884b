//! The invariants of queues.

use std::cmp::Reverse;

use crate::catalogue::OldKey;
use crate::catalogue::invariants::dates::is_usable;
use crate::command::Command;
use crate::id::{LicenseId, TicketNo};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::sharing::invariants::count::{Excess, Shares, Wish, of_process};
use crate::sharing::invariants::holdings::{new_grant, replaced};
use crate::sharing::{Counter, Tenure, Ticket, Turn};

/// TicketsKeepTheirPlace: a ticket keeps its number and its time of arrival. It ends only when it is granted, when its
/// client leaves, at its deadline, or when it can never be served. Its client is told its true position.
pub(crate) fn tickets_keep_their_place(step: Step<'_>) -> Verdict {
    let (after, command) = (step.after, &step.proposal.command);
    for old in step.before.shares.values().flat_map(|shares| &shares.tickets) {
        let is_valid = match after.ticket(old.no) {
            Some(new) => {
                (new.hash, new.since) == (old.hash, old.since)
                    && (new.demand.asks_the_same(&old.demand) || is_asked_for(step, old))
                    && new.blocks_from
                        == old
                            .blocks_from
                            .filter(|until| new.blocks_from.is_some() || *until > after.session_time())
            }
            None if is_taken(step, old) || old.deadline <= after.session_time() || !is_open(after, old.license) => true,
            None => match command {
                Command::LeaveQueue { ticket } if *ticket == old.no => true,
                Command::EndSessions { license } if *license == old.license => true,
                Command::UnassignSeat { license, holder, .. } if (*license, *holder) == (old.license, old.holder) => {
                    true
                }
                Command::ReplaceKey(key) if (key.license, key.old) == (old.license, OldKey::EndsWithSessions) => true,
                _ => !Shares::of(after, old.license)
                    .alone(after, old.license)
                    .fits_beside(old.into(), |_| false),
            },
        };
        require("TicketsKeepTheirPlace", is_valid, || {
            format!("{old:?} became {:?}", after.ticket(old.no))
        })?;
    }
    let Outcome::Queued(place) = &step.applied.outcome else {
        return Ok(());
    };
    let shares = after.ticket(place.ticket).map(|own| Shares::of(after, own.license));
    let told = shares
        .as_ref()
        .and_then(|it| it.tickets.get(place.position as usize - 1));
    let is_true = told.is_some_and(|told| (told.no, told.is_ready()) == (place.ticket, place.is_ready));
    require("TicketsKeepTheirPlace", is_true, || {
        format!("{place:?} is that of {told:?}")
    })
}

/// SetAsideIsKept: no grant takes what is set aside for another ticket, and a ready ticket's acquire is granted.
pub(crate) fn set_aside_is_kept(step: Step<'_>) -> Verdict {
    if let Some((shares, wish, own)) = grant_beside_queue(step).filter(|(.., own)| !own.is_some_and(Ticket::is_ready)) {
        let used = shares.held_and_aside(|ticket| Some(ticket) != own);
        let places = |ticket: &Ticket| places_left(step.after, ticket.license, true);
        let is_placed = !needs_place(shares, wish)
            || shares
                .tickets
                .first()
                .is_none_or(|it| places(it) >= seats_aside(shares));
        let holds = shares.excesses(&used, wish, None).is_empty() && is_placed;
        require("SetAsideIsKept", holds, || {
            format!("{wish:?} was granted of {shares:?}")
        })?;
    }
    let Outcome::Queued(place) = &step.applied.outcome else {
        return Ok(());
    };
    let mut tickets = step.before.shares.values().flat_map(|shares| &shares.tickets);
    let old = tickets.find(|old| old.no == place.ticket && old.is_ready() && is_asked_for(step, old));
    let is_turned_away = old.zip(step.after.ticket(place.ticket)).is_some_and(|(old, new)| {
        let is_same = (old.holder, old.replaces, &old.demand) == (new.holder, new.replaces, &new.demand);
        // At a site, another pool can take the grant's last seat while a pool has more sessions than seats.
        is_same && is_quiet(step, old.license) && places_left(step.after, old.license, true) > 0
    });
    require("SetAsideIsKept", !is_turned_away, || format!("{old:?} was not granted"))
}

/// FirstTicketNotOvertaken: the blocking ticket is the first ticket that has waited for the queue's `patience` and that
/// would fit once the live sessions have ended. Freed units are kept for that ticket and for no other.
/// A later request may take them only if it replaces a session that started before the blocking began, or if its
/// process has such a session.
pub(crate) fn first_ticket_not_overtaken(step: Step<'_>) -> Verdict {
    let invariant = "FirstTicketNotOvertaken";
    if let Some((shares, wish, own)) = grant_beside_queue(step).filter(|(.., own)| !own.is_some_and(Ticket::is_ready)) {
        let blocking_ticket = binding_blocker(shares, wish, own, may_wait(step));
        let holds = blocking_ticket.is_none()
            || shares
                .excesses(&shares.held_and_aside(|_| true), wish, blocking_ticket)
                .is_empty();
        require(invariant, holds, || format!("{wish:?} was granted of {shares:?}"))?;
    }
    for (license, shares) in served_queues(step.after) {
        let (used, blocking_ticket) = (shares.held_and_aside(|_| true), shares.blocking_ticket());
        let alone = shares.alone(step.after, license);
        let is_within_reach = |ticket: &Ticket| alone.fits_beside(ticket.into(), |one| one.tenure != Tenure::Session);
        let is_short = |excesses: Vec<Excess>| {
            !excesses.is_empty() && !excesses.iter().any(|excess| matches!(excess, Excess::Maximum(_)))
        };
        for ticket in &shares.tickets {
            let holds = match ticket.turn {
                _ if shares.swaps_reservations(ticket.into()) => true,
                Turn::Blocking => {
                    let at_once = shares.excesses(&shares.held(), ticket.into(), None);
                    let is_stopped = at_once.iter().any(|excess| matches!(excess, Excess::Maximum(_)));
                    blocking_ticket == Some(ticket)
                        && ticket.blocks_from.is_none()
                        && is_within_reach(ticket)
                        && !is_stopped
                }
                Turn::Waiting
                    if ticket.blocks_from.is_none() && blocking_ticket.is_none_or(|it| ticket.rank() < it.rank()) =>
                {
                    let is_due = is_short(shares.excesses(&used, ticket.into(), None)) && is_within_reach(ticket);
                    !(is_due && has_plain_seat(step.after, license, &shares, ticket))
                }
                Turn::Ready { .. } => !has_overtaken(step, &shares, ticket),
                Turn::Waiting | Turn::Missed => true,
            };
            require(invariant, holds, || {
                format!("ticket {} has the wrong turn in {shares:?}", ticket.no)
            })?;
        }
    }
    Ok(())
}

/// NoFittingTicketWaits: after each command, every ticket that fits has its share set aside, and every share that is
/// set aside fits. No ticket stays in the queue if it can never fit.
pub(crate) fn no_fitting_ticket_waits(step: Step<'_>) -> Verdict {
    for (license, shares) in served_queues(step.after) {
        let (used, alone) = (shares.held_and_aside(|_| true), shares.alone(step.after, license));
        for ticket in &shares.tickets {
            let wish = Wish::from(ticket);
            let holds = match ticket.turn {
                _ if shares.swaps_reservations(wish) => true,
                Turn::Waiting | Turn::Blocking => {
                    let blocking_ticket = binding_blocker(&shares, wish, Some(ticket), true);
                    let fits = shares.excesses(&used, wish, blocking_ticket).is_empty();
                    let is_possible = fits || alone.fits_beside(wish, |_| false);
                    is_possible && !(fits && has_plain_seat(step.after, license, &shares, ticket))
                }
                Turn::Ready { .. } => {
                    let ahead = shares.held_and_aside(|other| other.rank() < ticket.rank());
                    shares.excesses(&ahead, wish, None).is_empty()
                }
                Turn::Missed => true,
            };
            require("NoFittingTicketWaits", holds, || {
                format!("ticket {} has the wrong turn in {shares:?}", ticket.no)
            })?;
        }
    }
    Ok(())
}

/// The number of tickets that a step has ended without a session.
pub(crate) fn tickets_left(step: Step<'_>) -> usize {
    let tickets = step.before.shares.values().flat_map(|shares| &shares.tickets);
    let left = tickets.filter(|old| step.after.ticket(old.no).is_none() && !is_taken(step, old));
    left.count()
}

/// Whether a granted request had a ticket that may have been refused first, because expired items caused the queue to
/// be served before the grant.
pub(crate) fn may_have_lost_its_ticket(step: Step<'_>) -> bool {
    let mut tickets = step.before.shares.values().flat_map(|shares| &shares.tickets);
    tickets.any(|ticket| is_taken(step, ticket) && !is_quiet(step, ticket.license))
}

/// The blocking ticket, if this request may not pass it. `own` is the request's own ticket.
pub(crate) fn binding_blocker<'a>(
    shares: &'a Shares,
    wish: Wish<'_>,
    own: Option<&Ticket>,
    may_wait: bool,
) -> Option<&'a Ticket> {
    let rank = (
        Reverse(wish.demand.priority),
        own.map_or(TicketNo::new(u64::MAX), |own| own.no),
    );
    shares.blocking_ticket().filter(|blocking_ticket| {
        let is_ahead = (may_wait || own.is_some()) && rank < blocking_ticket.rank();
        let has_turn = own.is_some_and(|own| own.no == blocking_ticket.no || own.is_ready());
        !is_ahead && !has_turn && !shares.is_exempt(wish, blocking_ticket)
    })
}

/// Whether a step has set aside units for `ticket` that were kept for an earlier, blocking ticket.
fn has_overtaken(step: Step<'_>, shares: &Shares, ticket: &Ticket) -> bool {
    let Some(before) = step.before.shares.get(&ticket.license) else {
        return false;
    };
    let was_ready = |new: &Ticket| before.tickets.iter().any(|old| old.no == new.no && old.is_ready());
    let blocking_ticket = shares.blocking_ticket().filter(|blocking_ticket| {
        let was_blocking = before.blocking_ticket().is_some_and(|old| old.no == blocking_ticket.no);
        was_blocking && blocking_ticket.rank() < ticket.rank() && !shares.is_exempt(ticket.into(), blocking_ticket)
    });
    let is_served_once = step.proposal.command == Command::Tick || is_quiet(step, ticket.license);
    is_served_once && blocking_ticket.is_some() && !was_ready(ticket) && {
        let used = shares.held_and_aside(|other| other.rank() < ticket.rank());
        !shares.excesses(&used, ticket.into(), blocking_ticket).is_empty()
    }
}

/// For a step that started a session: the license's state before the grant, the request, and the request's ticket.
/// `None` if the step may have changed the queue before the grant.
fn grant_beside_queue(step: Step<'_>) -> Option<(&Shares, Wish<'_>, Option<&Ticket>)> {
    let grant = new_grant(step)?;
    let (row, shares) = (
        step.after.holding(grant.session)?,
        step.before.shares.get(&grant.license)?,
    );
    let instance = step
        .proposal
        .command
        .seat_request()
        .and_then(|request| request.instance());
    let wish = Wish {
        continues: of_process(step.before.sessions.values(), shares, row.holder, instance),
        holder: row.holder,
        demand: &row.demand,
        replaces: replaced(step),
    };
    let own = shares.tickets.iter().find(|ticket| is_asked_for(step, ticket));
    (is_quiet(step, row.license) && !shares.swaps_reservations(wish)).then_some((shares, wish, own))
}

fn may_wait(step: Step<'_>) -> bool {
    step.proposal.command.acquire().is_some_and(|request| request.may_wait)
}

fn is_asked_for(step: Step<'_>, ticket: &Ticket) -> bool {
    let request = step.proposal.command.acquire();
    request.is_some_and(|request| *request.session == ticket.hash)
}

fn is_taken(step: Step<'_>, ticket: &Ticket) -> bool {
    is_asked_for(step, ticket) && new_grant(step).is_some() && ticket.deadline > step.after.session_time()
}

/// Whether no session, ticket, offline app or addition of a license had expired when a step began.
fn is_quiet(step: Step<'_>, license: LicenseId) -> bool {
    let (before, at, now) = (step.before, step.after.at(), step.after.session_time());
    let mut sessions = before.sessions.values().filter(|session| session.license == license);
    let mut tickets = before
        .shares
        .get(&license)
        .into_iter()
        .flat_map(|shares| &shares.tickets);
    sessions.all(|session| session.deadline > now)
        && tickets.all(|ticket| ticket.due() > now)
        && before.ends.iter().all(|(own, end)| *own != license || *end > at)
}

fn is_open(ledger: &Ledger, license: LicenseId) -> bool {
    is_usable(ledger, license) && !ledger.is_at_site(license) && ledger.activation_terms_of(license).is_none()
}

/// The usable licenses that have tickets. A license is skipped if its extra seats or an addition have expired and no
/// command has noticed that yet.
fn served_queues(ledger: &Ledger) -> impl Iterator<Item = (LicenseId, Shares)> {
    let is_current = |license: &LicenseId| {
        let additions = ledger
            .sharing
            .licenses
            .get(*license)
            .into_iter()
            .flat_map(|row| &row.additions);
        let extra = ledger.catalogue.temporary.seats.get(*license).map(|row| row.until);
        additions
            .map(|it| it.until)
            .chain(extra)
            .all(|until| until > ledger.at())
    };
    let licenses = ledger
        .licenses_with_tickets()
        .filter(move |license| is_open(ledger, *license));
    licenses
        .filter(is_current)
        .map(|license| (license, Shares::of(ledger, license)))
}

/// Whether a ticket certainly passes the checks of a plain seat: the holder's limit of sessions, the limit of offline
/// apps, and a site's seats.
fn has_plain_seat(ledger: &Ledger, license: LicenseId, shares: &Shares, ticket: &Ticket) -> bool {
    let own = shares.uses.iter().filter(|(no, one)| {
        (one.holder, one.tenure) == (ticket.holder, Tenure::Session) && Some(**no) != ticket.replaces
    });
    let terms = &ledger.catalogue.known_terms(license).plan.terms;
    let is_placed = !needs_place(shares, ticket.into()) || places_left(ledger, license, false) > seats_aside(shares);
    own.count() < terms.sessions_per_holder_max as usize && is_placed
}

pub(crate) fn needs_place(shares: &Shares, wish: Wish<'_>) -> bool {
    shares.growth(wish).total(&Counter::Seats) > 0
}

pub(crate) fn seats_aside(shares: &Shares) -> i64 {
    shares.held_and_aside(|_| true).total(&Counter::Seats) - shares.held().total(&Counter::Seats)
}

/// How many new holders the limit of offline apps and a site's seats admit. With `forgives`, one offline app is not
/// counted, because it may be the new holder's own.
pub(crate) fn places_left(ledger: &Ledger, license: LicenseId, forgives: bool) -> i64 {
    let terms = ledger.catalogue.known_terms(license);
    let of = |pool| {
        let seats = ledger.seats(pool);
        seats.map_or((0, 0), |seats| (i64::from(seats.in_use), i64::from(seats.offline_apps)))
    };
    let beside_offline_apps = |limit: u32, (in_use, offline_apps): (i64, i64)| {
        let most = ledger.ghosts_max(terms).map(|most| i64::from(limit) + i64::from(most));
        most.map_or(i64::MAX, |most| {
            most - in_use - offline_apps + i64::from(forgives && offline_apps > 0)
        })
    };
    let allotment = ledger.site().and_then(|site| site.allotment_of(license));
    let at_site = allotment.map_or(i64::MAX, |allotment| {
        let pools = allotment.pools.iter().map(|pool| of(*pool));
        let all = pools.fold((0, 0), |all, pool| (all.0 + pool.0, all.1 + pool.1));
        beside_offline_apps(allotment.limit, all).min(i64::from(allotment.limit) - all.0)
    });
    beside_offline_apps(terms.limit(), of(license)).min(at_site)
}
