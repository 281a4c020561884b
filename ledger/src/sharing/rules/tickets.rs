//! The life of a ticket: it joins the queue, is kept by its client, and leaves.

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::id::{HolderKey, LicenseId, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::not_found;
use crate::seat::SeatRequest;
use crate::sharing::rules::admit::Share;
use crate::sharing::{ABSENCE, Departure, Rules, TURN, Ticket, Turn};
use crate::version::Feature;

impl Ledger {
    /// Gives an acquire a ticket, or updates the one that it has.
    pub(crate) fn join_queue(
        &mut self,
        request: &SeatRequest<'_>,
        holder: HolderKey,
        share: Share,
    ) -> Result<Outcome, Rejection> {
        let (license, now) = (request.license, self.meta.session_time);
        let Share {
            demand,
            replaces,
            ticket,
        } = share;
        let patience = self
            .rules(license)
            .map_or(Rules::default().patience, |row| row.rules.patience);
        let deadline = now.after(self.catalogue.known_terms(license).plan.terms.ttl);
        let new = Ticket {
            license,
            no: TicketNo::new(self.meta.seq.get()),
            hash: *request.session,
            holder,
            replaces,
            demand,
            turn: Turn::Waiting,
            joined_at: self.meta.at,
            since: now,
            asked_at: now,
            deadline,
            blocks_from: Some(now.after(patience)).filter(|until| *until > now),
            blocking_since: None,
        };
        let ticket = match ticket.and_then(|no| self.ticket(no)) {
            Some(old) => Ticket {
                no: old.no,
                joined_at: old.joined_at,
                since: old.since,
                blocks_from: old.blocks_from,
                blocking_since: old.blocking_since,
                ..new
            },
            None => new,
        };
        let no = ticket.no;
        // A new ticket that cannot block yet changes nothing for the other tickets, so the queue need not be served.
        let affects_others = ticket.blocks_from.is_none() || self.ticket(no).is_some();
        self.sharing.queues.put(ticket);
        if self.supports(Feature::JobQueue) {
            self.sharing.queues.set_instance(no, request.instance().map(Into::into));
        }
        if affects_others {
            self.touch_queue(license);
        }
        self.place_after_serving(no)
    }

    /// Extends a ticket's deadline, because its client is still waiting.
    pub(crate) fn keep_ticket(&mut self, no: TicketNo) -> Result<Outcome, Rejection> {
        let license = self.settled_ticket(no).ok_or(not_found(Kind::Ticket))?.license;
        let now = self.meta.session_time;
        let deadline = now.after(self.catalogue.known_terms(license).plan.terms.ttl);
        // A license can expire without any command. Serving the queue whenever its first active ticket polls is enough
        // to notice that.
        let mut is_news = self
            .sharing
            .queues
            .of(license)
            .find(|it| it.turn != Turn::Missed)
            .is_some_and(|it| it.no == no);
        self.sharing.queues.edit(no, |ticket| {
            (ticket.asked_at, ticket.deadline) = (now, deadline);
            if ticket.turn == Turn::Missed {
                (ticket.turn, is_news) = (Turn::Waiting, true);
            }
        });
        if is_news {
            self.touch_queue(license);
        }
        self.place_after_serving(no)
    }

    /// Skips a ticket until its client asks again. The ticket keeps its position.
    /// A blocking ticket keeps blocking if its client has asked within [`ABSENCE`]: a proxy may have cut the
    /// connection, and smaller jobs would otherwise take the units that were kept for it.
    pub(crate) fn pass_over_ticket(&mut self, no: TicketNo) -> Outcome {
        let now = self.meta.session_time;
        let Some(ticket) = self.settled_ticket(no) else {
            return Outcome::Done;
        };
        let (license, is_waiting) = (ticket.license, ticket.turn == Turn::Waiting);
        let ends_blocking = ticket.turn == Turn::Blocking && now.since(ticket.asked_at) >= ABSENCE;
        if is_waiting || ends_blocking {
            self.sharing.queues.edit(no, |ticket| ticket.turn = Turn::Missed);
        }
        if ends_blocking {
            self.touch_queue(license);
        }
        Outcome::Done
    }

    /// Ends a ticket for its client, an admin, or the node that has refused its acquire. Ending it again changes nothing and
    /// is not an error.
    pub(crate) fn leave_queue(&mut self, actor: Actor, no: TicketNo) -> Outcome {
        let by_this = self.settled_ticket(no).is_some();
        let cause = match actor {
            _ if !self.supports(Feature::JobQueue) => Departure::GaveUp,
            Actor::Client => Departure::GaveUp,
            Actor::System => Departure::Refused,
            _ => Departure::Ended,
        };
        self.end_ticket(actor, no, cause);
        Outcome::Released { by_this }
    }

    /// Restarts the turn of every ticket whose share is set aside, because its client may have lost the connection to
    /// its node.
    pub(crate) fn restart_turns(&mut self) -> Outcome {
        let (queues, until) = (&mut self.sharing.queues, self.meta.session_time.after(TURN));
        let ready: Vec<_> = queues
            .licenses()
            .flat_map(|license| queues.ready(license))
            .map(|it| it.no)
            .collect();
        for no in ready {
            queues.edit(no, |ticket| ticket.turn = Turn::Ready { until });
        }
        Outcome::Done
    }

    /// Handles a ticket's next deadline: the ticket expires, misses its turn, or has waited for the queue's `patience`
    /// and may start to block.
    pub(crate) fn advance_ticket(&mut self, no: TicketNo) {
        let now = self.meta.session_time;
        let Some(mut ticket) = self.ticket(no).cloned() else {
            return;
        };
        if ticket.deadline <= now {
            return self.end_ticket(Actor::System, no, Departure::Lapsed);
        }
        let has_missed = matches!(ticket.turn, Turn::Ready { until } if until <= now);
        if has_missed {
            ticket.turn = Turn::Missed;
        }
        ticket.blocks_from = ticket.blocks_from.filter(|until| *until > now);
        let blocking_ticket = self.sharing.queues.blocking_ticket(ticket.license);
        if has_missed || blocking_ticket.is_none_or(|blocking_ticket| ticket.rank() < blocking_ticket.rank()) {
            self.touch_queue(ticket.license);
        }
        self.sharing.queues.put(ticket);
    }

    /// Ends the tickets of a license, or of one of its holders.
    pub(crate) fn refuse_tickets(&mut self, actor: Actor, license: LicenseId, holder: Option<HolderKey>) {
        let tickets = self.sharing.queues.of(license);
        let tickets = tickets.filter(|ticket| holder.is_none_or(|holder| holder == ticket.holder));
        for no in tickets.map(|ticket| ticket.no).collect::<Vec<_>>() {
            self.end_ticket(actor, no, Departure::Refused);
        }
    }

    /// Ends a ticket without a session.
    pub(crate) fn end_ticket(&mut self, actor: Actor, no: TicketNo, cause: Departure) {
        let Some(ticket) = self.sharing.queues.remove(no) else {
            return;
        };
        if matches!(ticket.turn, Turn::Ready { .. } | Turn::Blocking) {
            self.touch_queue(ticket.license);
        }
        let event = AuditEvent::LeftQueue {
            license: ticket.license,
            holder: ticket.holder,
            units: ticket.demand.units(),
            requester: ticket.demand.requester,
            waited: self.meta.session_time.since(ticket.since),
            cause,
        };
        self.record(actor, event);
    }

    /// Settles the ticket's license, and returns the ticket if it still exists.
    fn settled_ticket(&mut self, no: TicketNo) -> Option<&Ticket> {
        self.settle(self.ticket(no)?.license);
        self.ticket(no)
    }

    fn place_after_serving(&mut self, no: TicketNo) -> Result<Outcome, Rejection> {
        self.serve_queues();
        let ticket = self.ticket(no).ok_or(not_found(Kind::Ticket))?;
        Ok(Outcome::Queued(self.place_in_queue(ticket)))
    }
}
