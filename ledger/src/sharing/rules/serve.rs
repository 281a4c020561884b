//! Serves queues: sets aside the share of each ticket that fits, and chooses the blocking ticket, for which freed units
//! are kept.
//!
//! Any change that may let a ticket fit *touches* its queue. Touched queues are served before the command ends and
//! before a new request is decided, so no request passes a ticket that fits.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::BTreeSet;

use crate::actor::Actor;
use crate::catalogue::ResolvedLicense;
use crate::catalogue::rules::usable::check_usable;
use crate::id::{LicenseId, PlanId, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::rules::machine::Claim;
use crate::sharing::rules::capacity::{ByCounter, Candidate, Capacity};
use crate::sharing::{Demand, Departure, TURN, Ticket, Turn};

/// A ticket's number, its new state, and its demand. The state is `None` if the ticket can never fit. The demand of a
/// ready or blocking ticket has its reservations chosen.
type Change<'a> = (TicketNo, Option<Turn>, Cow<'a, Demand>);

impl Ledger {
    /// Marks a license's queue to be served. At a site, this marks all pools of the allotment, because they share the
    /// amounts.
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
        let owned = |(no, turn, demand): Change<'_>| (no, turn, demand.has_choice().then(|| demand.into_owned()));
        for (no, turn, placed) in self.next_turns(terms).into_iter().map(owned).collect::<Vec<_>>() {
            let Some(turn) = turn else {
                self.end_ticket(Actor::System, no, Departure::Refused);
                continue;
            };
            self.sharing.queues.edit(no, |ticket| {
                ticket.turn = turn;
                if let Some(placed) = placed {
                    ticket.demand = placed;
                }
                ticket.blocking_since = ticket.blocking_since.or((turn == Turn::Blocking).then_some(seq));
            });
        }
    }

    /// The tickets whose turn changes.
    fn next_turns<'a>(&'a self, terms: ResolvedLicense<'a>) -> Vec<Change<'a>> {
        let license = terms.license.id;
        let (mut capacity, kept) = self.kept_shares(terms);
        let empty = LazyCell::new(|| Capacity::empty(self, terms, self.sharing.rulebooks.of(license)));
        let reach = LazyCell::new(|| Capacity::within_reach(self, terms));
        let mut blocker: Option<(&Ticket, Cow<'_, Demand>)> = None;
        let [most, mut free, mut beside_blocking] = <[ByCounter; 3]>::default();
        let mut changes = Vec::new();
        let waits = |ticket: &&Ticket| ticket.turn != Turn::Missed && !kept.contains(&ticket.no);
        for ticket in self.sharing.queues.of(license).filter(waits) {
            let candidate = Candidate::from(ticket);
            let binding = blocker.as_ref().and_then(|(blocking, demand)| {
                let since = blocking.blocking_since.or(Some(self.meta.seq));
                let passes = self.continues_from_before(license, candidate, None, since);
                (!passes).then(|| Candidate::from(*blocking).with(demand))
            });
            let blocks_next = blocker.is_none() && ticket.blocks_from.is_none();
            let may_block = || {
                blocks_next
                    && self.check_holder_limit(terms, self.claim_of(ticket)).is_ok()
                    && reach.fit(candidate, None).is_ok()
            };
            let known = if binding.is_some() { &beside_blocking } else { &free };
            let is_short = !blocks_next && capacity.lacks(known, candidate, binding);
            let mut demand = Cow::Borrowed(&ticket.demand);
            let turn = match (!is_short).then(|| capacity.fit(candidate, binding)) {
                Some(Ok(placed)) if self.check_ticket_seat(terms, &capacity, ticket).is_ok() => {
                    demand = placed;
                    capacity.set_aside(candidate.with(&demand));
                    Some(Turn::Ready {
                        until: self.meta.session_time.after(TURN),
                    })
                }
                None | Some(Err(_)) if !empty.is_possible(&most, candidate) => None,
                Some(Err(Rejection::UnitLimitReached { .. })) if may_block() => {
                    demand = capacity.placed(candidate, None);
                    blocker = Some((ticket, demand.clone()));
                    Some(Turn::Blocking)
                }
                None | Some(_) => Some(Turn::Waiting),
            };
            if matches!(turn, Some(Turn::Ready { .. } | Turn::Blocking)) {
                (free, beside_blocking) = Default::default();
            }
            if turn != Some(ticket.turn) || matches!(&demand, Cow::Owned(placed) if *placed != ticket.demand) {
                changes.push((ticket.no, turn, demand));
            }
        }
        changes
    }

    /// Sets aside the shares of the ready tickets that still fit, in queue order. Returns the resulting capacity and
    /// these tickets. After a reduction, the last ready tickets may have to wait again.
    fn kept_shares<'a>(&'a self, terms: ResolvedLicense<'a>) -> (Capacity<'a>, BTreeSet<TicketNo>) {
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
    fn check_ticket_seat(
        &self,
        terms: ResolvedLicense<'_>,
        capacity: &Capacity<'_>,
        ticket: &Ticket,
    ) -> Result<(), Rejection> {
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
