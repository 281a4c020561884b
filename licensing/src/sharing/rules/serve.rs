//! Serves queues: sets aside the share of each ticket that fits, and chooses the ticket to save for.
//!
//! Whatever may let a ticket fit *touches* its queue. Touched queues are served before the command ends, and before a
//! new request is judged, so nobody passes a ticket that fits.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use crate::actor::Actor;
use crate::catalogue::Terms;
use crate::catalogue::rules::usable::check_usable;
use crate::id::{LicenseId, PlanId, Seq, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::rules::machine::Claim;
use crate::sharing::rules::capacity::{Candidate, Capacity};
use crate::sharing::{Departure, TURN, Ticket, Turn};

impl Ledger {
    /// Notes that a license's queue must be served. At a site, all pools of its allotment share the amounts.
    pub(crate) fn touch_queue(&mut self, license: LicenseId) {
        let Self { sharing, site, .. } = self;
        let allotment = site.get(()).and_then(|site| site.allotment_of(license));
        let pools = allotment.into_iter().flat_map(|allotment| &allotment.pools).copied();
        let waiting = pools
            .chain([license])
            .filter(|license| sharing.queues.len(*license) > 0);
        sharing.unserved.extend(waiting);
    }

    /// Touches the queues of a plan's licenses, or of all licenses.
    pub(crate) fn touch_queues(&mut self, plan: Option<PlanId>) {
        let is_of_plan = |id: &LicenseId| plan.is_none() || self.license(*id).map(|license| license.plan) == plan;
        let licenses: Vec<_> = self.sharing.queues.licenses().filter(is_of_plan).collect();
        self.sharing.unserved.extend(licenses);
    }

    /// Serves the queues that were touched.
    pub(crate) fn serve_queues(&mut self) {
        while let Some(license) = self.sharing.unserved.pop_first() {
            self.serve(license);
        }
    }

    fn serve(&mut self, license: LicenseId) {
        let terms = self.catalogue.known_terms(license);
        let is_open = self
            .check_served_here(license)
            .and(check_usable(terms, self.meta.at))
            .is_ok();
        if !is_open || terms.activation.is_some() {
            return self.refuse_tickets(Actor::System, license, None);
        }
        let seq = self.meta.seq;
        for (no, turn) in self.next_turns(terms) {
            let Some(turn) = turn else {
                self.end_ticket(Actor::System, no, Departure::Refused);
                continue;
            };
            self.sharing.queues.edit(no, |ticket| {
                ticket.turn = turn;
                ticket.saved_since = ticket.saved_since.or((turn == Turn::Saving).then_some(seq));
            });
        }
    }

    /// The tickets whose turn changes; `None` for one that can never fit.
    fn next_turns(&self, terms: Terms<'_>) -> Vec<(TicketNo, Option<Turn>)> {
        let license = terms.license.id;
        let (mut capacity, kept) = self.kept_shares(terms);
        let empty = LazyCell::new(|| Capacity::empty(self, terms, self.sharing.rulebooks.of(license)));
        let most = LazyCell::new(|| empty.free(None));
        let reach = LazyCell::new(|| Capacity::within_reach(self, terms));
        let mut blocking_ticket: Option<(Candidate<'_>, Seq)> = None;
        let (mut free, mut beside_blocking) = (capacity.free(None), capacity.free(None));
        let mut changes = Vec::new();
        let waits = |ticket: &&Ticket| ticket.turn != Turn::Missed && !kept.contains(&ticket.no);
        for ticket in self.sharing.queues.of(license).filter(waits) {
            let candidate = Candidate::from(ticket);
            let binding =
                blocking_ticket.filter(|(_, since)| !self.continues_from_before(license, candidate, Some(*since)));
            let blocks_next = blocking_ticket.is_none() && ticket.patient_until.is_none();
            let may_save = || {
                blocks_next
                    && self.check_holder_limit(terms, self.claim_of(ticket)).is_ok()
                    && reach.check(candidate, None).is_ok()
            };
            let is_short =
                !blocks_next && capacity.lacks(if binding.is_some() { &beside_blocking } else { &free }, candidate);
            let turn = match (!is_short)
                .then(|| capacity.check(candidate, binding.map(|(blocking_ticket, _)| blocking_ticket)))
            {
                Some(Ok(())) if self.check_ticket_seat(terms, &capacity, ticket).is_ok() => {
                    capacity.set_aside(candidate);
                    Some(Turn::Ready {
                        until: self.meta.session_time.after(TURN),
                    })
                }
                None | Some(Err(_)) if !empty.is_possible(&most, candidate) => None,
                Some(Err(Rejection::UnitLimitReached { .. })) if may_save() => {
                    blocking_ticket = Some((candidate, ticket.saved_since.unwrap_or(self.meta.seq)));
                    Some(Turn::Saving)
                }
                None | Some(_) => Some(Turn::Waiting),
            };
            if matches!(turn, Some(Turn::Ready { .. } | Turn::Saving)) {
                (free, beside_blocking) = (
                    capacity.free(None),
                    capacity.free(blocking_ticket.map(|(blocking_ticket, _)| blocking_ticket)),
                );
            }
            if turn != Some(ticket.turn) {
                changes.push((ticket.no, turn));
            }
        }
        changes
    }

    /// The license with the shares that still fit, and their tickets. After a reduction, the last in order wait again.
    fn kept_shares<'a>(&'a self, terms: Terms<'a>) -> (Capacity<'a>, BTreeSet<TicketNo>) {
        let (mut capacity, mut kept) = (Capacity::now(self, terms), BTreeSet::new());
        for ticket in self.sharing.queues.ready(terms.license.id) {
            if capacity.check(ticket.into(), None).is_ok() && self.check_ticket_seat(terms, &capacity, ticket).is_ok() {
                capacity.set_aside(ticket.into());
                kept.insert(ticket.no);
            }
        }
        (capacity, kept)
    }

    /// The checks of a plain seat, for a ticket.
    fn check_ticket_seat(&self, terms: Terms<'_>, capacity: &Capacity<'_>, ticket: &Ticket) -> Result<(), Rejection> {
        self.check_seat(terms, self.claim_of(ticket), false)?;
        capacity.check_seats_left(ticket.holder)
    }

    fn claim_of(&self, ticket: &Ticket) -> Claim {
        Claim {
            place: self.place_of_holder(ticket.license, ticket.holder),
            replaced: ticket.replaces.filter(|no| self.session(*no).is_some()),
        }
    }
}
