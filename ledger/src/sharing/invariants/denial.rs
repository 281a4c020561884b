//! What HonestDenial means for units, reservations, maxima and the shares that are set aside for tickets.

use crate::id::HolderKey;
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::SeatRequest;
use crate::sharing::invariants::count::{Excess, Shares, Wish, of_process};
use crate::sharing::invariants::queue::{binding_blocker, needs_place, places_left, seats_aside};
use crate::sharing::{Counter, Effect, TICKETS_MAX, TICKETS_PER_HOLDER_MAX, Tenure, Ticket};
use crate::version::Feature;

/// Whether a rejection's statements about the shares of a license are true. `holder` has sent the acquire.
pub(crate) fn is_true_of_shares(
    ledger: &Ledger,
    request: &SeatRequest<'_>,
    holder: HolderKey,
    rejection: &Rejection,
) -> bool {
    let license = request.license;
    let Some(terms) = ledger.catalogue.terms(license) else {
        return true;
    };
    match rejection {
        Rejection::UseRequired => {
            let units = ledger.unit_terms_of(license);
            request.named.is_none() && units.is_some_and(|units| units.default_use.is_none())
        }
        Rejection::DeniedByRule { rule, counter } => {
            let named = ledger
                .rules(license)
                .and_then(|row| row.rules.rules.get(*rule as usize - 1));
            named.is_some_and(|named| named.effect == Effect::Deny && named.counter == *counter)
        }
        Rejection::QueueFull { limit, is_of_holder } => {
            let tickets = Shares::of(ledger, license).tickets;
            let person = request
                .facts
                .and_then(|it| it.user.as_deref().or(it.system_user.as_deref()));
            let is_own = |ticket: &Ticket| {
                let is_same_user = !ledger.supports(Feature::JobQueue) || ticket.demand.requester.person() == person;
                ticket.holder == holder && is_same_user
            };
            let counted = tickets.iter().filter(|ticket| !is_of_holder || is_own(ticket));
            let of_holder = terms.plan.terms.sessions_per_holder_max.min(TICKETS_PER_HOLDER_MAX);
            let most = match is_of_holder {
                true => of_holder,
                false if ledger.sharing.queues.sums(license) >= crate::sharing::QUEUE_SUMS_MAX => {
                    ledger.waiting(license)
                }
                false => TICKETS_MAX,
            };
            request.may_wait && *limit == most && counted.count() >= most as usize
        }
        Rejection::UnitLimitReached { .. } | Rejection::RuleLimitReached { .. } | Rejection::UseTooLarge { .. } => {
            let Ok(Some(demand)) = ledger.demand(terms, request) else {
                return false;
            };
            let shares = Shares::of(ledger, license);
            let is_own = |no: &_| {
                shares
                    .uses
                    .get(no)
                    .is_some_and(|it| it.holder == holder && it.tenure != Tenure::Loan)
            };
            let wish = Wish {
                holder,
                demand: &demand,
                replaces: request.replaces.filter(is_own),
                continues: of_process(ledger.sessions(None), &shares, holder, request.instance()),
            };
            is_true_of_limit(ledger, request, &shares, wish, rejection)
        }
        _ => true,
    }
}

fn is_true_of_limit(
    ledger: &Ledger,
    request: &SeatRequest<'_>,
    shares: &Shares,
    wish: Wish<'_>,
    rejection: &Rejection,
) -> bool {
    let license = request.license;
    let own = shares.tickets.iter().find(|ticket| ticket.hash == *request.session);
    let used = shares.held_and_aside(|ticket| Some(ticket) != own);
    let excesses = shares.excesses(&used, wish, binding_blocker(shares, wish, own, false));
    let is_possible = shares.alone(ledger, license).fits_beside(wish, |_| false);
    let wants = |counter: &Counter, count| {
        let charge = wish
            .demand
            .charges
            .iter()
            .find(|it| it.counter.name() == counter.name());
        charge.is_some_and(|charge| charge.count == count)
    };
    let may_be_refused = is_possible && !request.may_wait;
    match rejection {
        Rejection::UnitLimitReached {
            counter,
            wanted,
            limit,
            in_use,
            kept,
        } => {
            let is_short =
                |excess: &Excess| matches!(excess, Excess::Use(own) | Excess::Commitment(own) if own == counter);
            let lacks_place = *counter == Counter::Seats
                && needs_place(shares, wish)
                && places_left(ledger, license, false) <= seats_aside(shares);
            let numbers_agree =
                (i64::from(*limit), i64::from(*in_use)) == (shares.amount(counter), shares.held().total(counter));
            let leaves_too_little = limit.saturating_sub(*in_use).saturating_sub(*kept) < *wanted;
            let has_reason = excesses.iter().any(is_short) || lacks_place || shares.swaps_reservations(wish);
            may_be_refused && wants(counter, *wanted) && numbers_agree && leaves_too_little && has_reason
        }
        Rejection::RuleLimitReached {
            rule,
            counter,
            wanted,
            limit,
            in_use,
        } => {
            let is_named = |excess: &Excess| {
                let Excess::Maximum(key) = excess else { return false };
                let (position, named) = &shares.rules[key];
                (position, &named.counter, named.effect.count()) == (rule, counter, Some(*limit))
            };
            let numbers_agree = in_use.saturating_add(*wanted) > *limit;
            may_be_refused && wants(counter, *wanted) && numbers_agree && excesses.iter().any(is_named)
        }
        Rejection::UseTooLarge {
            counter, wanted, most, ..
        } => !is_possible && wants(counter, *wanted) && most < wanted,
        _ => true,
    }
}
