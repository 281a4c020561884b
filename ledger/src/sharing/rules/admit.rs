//! Decides between a grant, a ticket and a refusal. Changes nothing.

use std::borrow::Cow;
use std::cmp::Reverse;

use crate::catalogue::ResolvedLicense;
use crate::id::{HolderKey, LicenseId, Seq, SessionNo, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Rejection};
use crate::reject::not_found;
use crate::seat::rules::acquire::Admitted;
use crate::seat::rules::machine::Claim;
use crate::seat::{SeatRequest, Session};
use crate::sharing::rules::capacity::{Candidate, Capacity};
use crate::sharing::rules::demand::{ruled, ruling, validate_use};
use crate::sharing::rules::read::RuleTest;
use crate::sharing::state::rulebooks::Rulebook;
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{
    Charge, Counter, Counting, Counts, Demand, Facts, QUEUE_SUMS_MAX, Rules, TICKETS_MAX, TICKETS_PER_HOLDER_MAX,
    Tenure, Ticket,
};
use crate::version::Feature;

/// The units and seats that a request on a shared license gets, or waits for.
#[derive(Debug, Clone)]
pub(crate) struct Share {
    pub(super) demand: Demand,
    /// The holder's session or offline app that ends with the grant.
    pub(super) replaces: Option<SessionNo>,
    /// The request's existing ticket.
    pub(super) ticket: Option<TicketNo>,
}

/// Why a request may take units that are kept for the blocking ticket.
#[derive(Debug, Clone, Copy)]
enum Pass {
    /// The request is the blocking ticket, or its own share is already set aside.
    HasTurn,
    /// The request also waits, and is ahead of the blocking ticket in the queue.
    IsAhead,
    /// The requesting process has a session that started before the blocking began. That session may have to grow or be
    /// replaced before it can end, and the blocking ticket may be waiting for its units.
    Continues,
}

impl Ledger {
    /// Decides a request on a shared license. `seat` is the result of the checks of a plain seat.
    pub(crate) fn admit_share(
        &self,
        terms: ResolvedLicense<'_>,
        request: &SeatRequest<'_>,
        claim: Claim,
        demand: Demand,
        seat: Result<(), Rejection>,
    ) -> Result<Admitted, Rejection> {
        let (license, holder) = (terms.license.id, claim.place.holder);
        // A loan never has a ticket. If no seat is free, the loan is rejected for that reason, even if it is also too
        // large.
        let ticket = match request.loan {
            Some(_) => seat.clone().map(|()| None)?,
            None => self.ticket_by_hash(request.session),
        };
        if ticket.is_some_and(|ticket| ticket.license != license || ticket.demand.named != demand.named) {
            return Err(Rejection::RequestIdReused);
        }
        let is_own_offline_app = |no: &SessionNo| {
            let own = self
                .holding(*no)
                .filter(|own| (own.license, own.holder) == (license, holder));
            own.is_some_and(|own| matches!(own.tenure, Tenure::OfflineApp { .. }))
        };
        let replaces = claim.replaced.or(request.replaces.filter(is_own_offline_app));
        let candidate = Candidate {
            holder,
            demand: &demand,
            replaces,
        };
        let mut placed = None;
        let admitted = match seat.and_then(|()| self.check_fit(terms, request, candidate, ticket)) {
            Ok(chosen) => {
                placed = demand.has_choice().then(|| chosen.into_owned());
                Admitted::Share
            }
            Err(rejection) => {
                self.check_possible(terms, candidate, &rejection)?;
                if !request.may_wait {
                    return Err(rejection);
                }
                if ticket.is_none() {
                    self.check_ticket_limits(terms, candidate)?;
                }
                Admitted::Ticket
            }
        };
        let ticket = ticket.map(|ticket| ticket.no);
        Ok(admitted(
            claim,
            Share {
                demand: placed.unwrap_or(demand),
                replaces,
                ticket,
            },
        ))
    }

    /// The license's capacity with the shares of all ready tickets set aside, except that of `except`.
    pub(crate) fn capacity<'a>(&'a self, terms: ResolvedLicense<'a>, except: Option<TicketNo>) -> Capacity<'a> {
        let mut capacity = Capacity::now(self, terms);
        let ready = self.sharing.queues.ready(terms.license.id);
        for ticket in ready.filter(|ticket| Some(ticket.no) != except) {
            capacity.set_aside(ticket.into());
        }
        capacity
    }

    /// Checks that a request fits without taking what is kept for tickets. Returns its demand with its reservations
    /// chosen.
    fn check_fit<'a>(
        &self,
        terms: ResolvedLicense<'_>,
        request: &SeatRequest<'_>,
        candidate: Candidate<'a>,
        ticket: Option<&'a Ticket>,
    ) -> Result<Cow<'a, Demand>, Rejection> {
        if let Some(ticket) = ticket.filter(|ticket| self.is_set_aside(ticket, candidate)) {
            return Ok(Cow::Borrowed(&ticket.demand));
        }
        let blocking = self.sharing.queues.blocking_ticket(terms.license.id);
        let blocking = blocking.filter(|blocking| self.pass(blocking, request, candidate, ticket).is_none());
        let capacity = self.capacity(terms, ticket.map(|ticket| ticket.no));
        let placed = capacity.fit(candidate, blocking.map(Into::into))?;
        capacity.check_seats_left(candidate.holder)?;
        Ok(placed)
    }

    /// Whether a share is set aside for exactly this request. If so, the other tickets need not be checked: the share
    /// fitted when the queue was served, and the queue is served again after every reduction.
    fn is_set_aside(&self, ticket: &Ticket, candidate: Candidate<'_>) -> bool {
        self.supports(Feature::EndsInSteps)
            && ticket.is_ready()
            && ticket.holder == candidate.holder
            && ticket.demand.asks_the_same(candidate.demand)
            && ticket.replaces.or(candidate.replaces).is_none()
    }

    /// Whether a grant only converts the ticket's share from set aside to held, so that no other ticket's turn can
    /// change.
    ///
    /// A grant can affect the holder's other tickets in three cases: it is the holder's first session, so that they no
    /// longer need a seat; it raises the holder's largest use within or outside a reservation; or it brings the holder to
    /// its limit of sessions.
    pub(crate) fn changes_no_turn(
        &self,
        terms: ResolvedLicense<'_>,
        ticket: &Ticket,
        candidate: Candidate<'_>,
    ) -> bool {
        let (license, holder) = (ticket.license, ticket.holder);
        let tickets = self.sharing.queues.of_holder(license, holder).count();
        let sessions = self.sessions.of_holder(license, holder).len();
        let is_covered = |charge: &Charge| {
            let held = self.sharing.holdings.tallies(license);
            let covers = |bucket| {
                let is_by_reservation = matches!(bucket, Bucket::Total(_)) && self.supports(Feature::SeatsInTurn);
                let mut share = held.share(&bucket, holder).iter().rev();
                let largest = share.find(|(_, rule)| !is_by_reservation || *rule == charge.reserve);
                largest.is_some_and(|(most, _)| *most >= charge.count)
            };
            charge.counting == Counting::Sum || Bucket::of(charge).all(covers)
        };
        self.is_set_aside(ticket, candidate)
            && (tickets == 1
                || (sessions + tickets <= terms.plan.terms.sessions_per_holder_max as usize
                    && ticket.demand.charges.iter().all(is_covered)))
    }

    /// Like [`Self::changes_no_turn`], for a request whose demand is not calculated yet.
    pub(crate) fn only_takes_its_share(&self, request: &SeatRequest<'_>) -> bool {
        let ticket = self.ticket_by_hash(request.session).filter(|ticket| ticket.is_ready());
        let is_quick = |(ticket, terms): (&Ticket, ResolvedLicense<'_>)| {
            let demand = self.demand(terms, request).ok()??;
            let candidate = Candidate {
                holder: self.place(terms.plan.terms.holder, request)?.holder,
                demand: &demand,
                replaces: request.replaces,
            };
            Some(self.changes_no_turn(terms, ticket, candidate))
        };
        ticket.zip(self.catalogue.terms(request.license)).and_then(is_quick) == Some(true)
    }

    /// Why a request may pass the blocking ticket, or `None` if it may not. `ticket` is the request's own ticket.
    fn pass(
        &self,
        blocking: &Ticket,
        request: &SeatRequest<'_>,
        candidate: Candidate<'_>,
        ticket: Option<&Ticket>,
    ) -> Option<Pass> {
        // A new ticket is the last of its priority. A request that does not wait has no place in the queue.
        let no = ticket
            .map(|ticket| ticket.no)
            .or(request.may_wait.then_some(TicketNo::new(u64::MAX)));
        if ticket.is_some_and(|ticket| ticket.no == blocking.no || ticket.is_ready()) {
            Some(Pass::HasTurn)
        } else if no.is_some_and(|no| (Reverse(candidate.demand.priority), no) < blocking.rank()) {
            Some(Pass::IsAhead)
        } else if self.continues_from_before(blocking.license, candidate, request.instance(), blocking.blocking_since) {
            Some(Pass::Continues)
        } else {
            None
        }
    }

    /// Whether a request extends or replaces a session that started before `blocking_since`. `instance` names the
    /// requesting process, and is known only at an acquire. Before cluster version 4, any session of the holder counts.
    pub(crate) fn continues_from_before(
        &self,
        license: LicenseId,
        candidate: Candidate<'_>,
        instance: Option<&str>,
        blocking_since: Option<Seq>,
    ) -> bool {
        let by_process = self.supports(Feature::JobQueue);
        let of_holder = (!by_process || instance.is_some()).then(|| self.sessions.of_holder(license, candidate.holder));
        let is_own = |no: &SessionNo| !by_process || self.session(*no).and_then(Session::instance) == instance;
        let own = of_holder.into_iter().flatten().copied().filter(is_own);
        let replaced = candidate.replaces.filter(|no| self.holding(*no).is_some());
        let oldest = own.filter(|no| self.loan(*no).is_none()).take(1).chain(replaced).min();
        oldest
            .zip(blocking_since)
            .is_some_and(|(no, since)| no.get() < since.get())
    }

    /// Rejects a request that would not fit even after waiting. `rejection` is why it does not fit now.
    fn check_possible(
        &self,
        terms: ResolvedLicense<'_>,
        candidate: Candidate<'_>,
        rejection: &Rejection,
    ) -> Result<(), Rejection> {
        if let Rejection::SeatLimitReached { limit: 0, .. } = rejection {
            return Err(rejection.clone());
        }
        let empty = Capacity::empty(self, terms, self.sharing.rulebooks.of(terms.license.id));
        empty.fit(candidate, None).map(drop).map_err(too_large)
    }

    fn check_ticket_limits(&self, terms: ResolvedLicense<'_>, candidate: Candidate<'_>) -> Result<(), Rejection> {
        let (license, queues) = (terms.license.id, &self.sharing.queues);
        let limit = terms.plan.terms.sessions_per_holder_max.min(TICKETS_PER_HOLDER_MAX);
        let is_same_user = |no: &TicketNo| {
            let asker = self.ticket(*no).map(|ticket| ticket.demand.requester.person());
            !self.supports(Feature::JobQueue) || asker == Some(candidate.demand.requester.person())
        };
        if queues.of_holder(license, candidate.holder).filter(is_same_user).count() >= limit as usize {
            return Err(Rejection::QueueFull {
                limit,
                is_of_holder: true,
            });
        }
        let is_heavy = self.supports(Feature::EndsInSteps) && queues.sums(license) >= QUEUE_SUMS_MAX;
        if is_heavy || queues.len(license) >= TICKETS_MAX {
            return Err(Rejection::QueueFull {
                limit: queues.len(license).min(TICKETS_MAX),
                is_of_holder: false,
            });
        }
        Ok(())
    }

    /// Evaluates `rules` for a request as if nobody used the license. Changes nothing.
    ///
    /// # Errors
    ///
    /// The license is unknown, or the request is invalid.
    pub fn test_rules<'a>(
        &self,
        license: LicenseId,
        rules: &'a Rules,
        named: &Counts,
        facts: &Facts,
    ) -> Result<RuleTest<'a>, Rejection> {
        let terms = self.catalogue.terms(license).ok_or(not_found(Kind::License))?;
        let given = Some(named).filter(|named| !named.is_empty());
        validate_use(given, Some(facts), self.unit_limits())?;
        let charges = match self.charges(terms, given) {
            Err(refusal @ Rejection::UseRequired) => {
                return Ok(RuleTest {
                    met: Vec::new(),
                    verdict: Err(refusal),
                });
            }
            charges => charges?,
        };
        let ruling = ruling(self, license, Some(rules), facts, &charges);
        let verdict = ruled(named.clone(), charges, facts, &ruling, None).and_then(|demand| {
            let candidate = Candidate {
                holder: HolderKey::from_bytes([0; 16]),
                demand: &demand,
                replaces: None,
            };
            Capacity::empty(self, terms, &Rulebook::of(rules))
                .fit(candidate, None)
                .map_err(too_large)?;
            Ok(demand)
        });
        Ok(RuleTest {
            met: ruling.met,
            verdict,
        })
    }
}

/// Converts a rejection from a license without any use into `UseTooLarge`.
fn too_large(rejection: Rejection) -> Rejection {
    let refusal = |counter: Counter, wanted, most, rule| Rejection::UseTooLarge {
        counter,
        wanted,
        most,
        rule,
    };
    match rejection {
        Rejection::RuleLimitReached {
            rule,
            counter,
            wanted,
            limit,
            ..
        } => refusal(counter, wanted, limit, Some(rule)),
        Rejection::UnitLimitReached {
            counter,
            wanted,
            limit,
            kept,
            ..
        } => refusal(counter, wanted, limit - kept, None),
        other => other,
    }
}
