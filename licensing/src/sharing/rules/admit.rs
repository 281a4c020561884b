//! Decides between a grant, a ticket and a refusal. Changes nothing.

use std::cmp::Reverse;

use crate::catalogue::Terms;
use crate::id::{HolderKey, LicenseId, Seq, SessionNo, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Rejection};
use crate::reject::not_found;
use crate::seat::rules::acquire::Claim;
use crate::seat::{Asked, Wants};
use crate::sharing::rules::capacity::{Candidate, Capacity};
use crate::sharing::rules::demand::{charges, check_no_use, ruled, ruling};
use crate::sharing::rules::read::RuleTest;
use crate::sharing::state::rulebooks::Rulebook;
use crate::sharing::{Counter, Counts, Demand, Facts, Rules, TICKETS_MAX, TICKETS_PER_HOLDER_MAX, Tenure, Ticket};

/// A request on a shared license that is not refused.
#[derive(Debug, Clone)]
pub(crate) struct Shared {
    pub(crate) demand: Demand,
    /// The holder's session or ghost that ends with the grant.
    pub(crate) replaces: Option<SessionNo>,
    /// The ticket that the request has.
    pub(crate) ticket: Option<TicketNo>,
    /// Whether it is granted. Otherwise it waits.
    pub(crate) fits: bool,
}

impl Ledger {
    /// Decides an acquire. `seats` is the result of the checks of a plain seat.
    pub(crate) fn admit_acquire(
        &self,
        terms: Terms<'_>,
        asked: Asked<'_>,
        claim: Claim,
        demand: Demand,
        seats: Result<(), Rejection>,
    ) -> Result<Shared, Rejection> {
        let (license, holder) = (terms.license.id, claim.place.holder);
        let ticket = self.ticket_by_hash(&asked.ask.session);
        if ticket.is_some_and(|ticket| ticket.license != license || ticket.demand.named != demand.named) {
            return Err(Rejection::RequestIdReused);
        }
        let is_own_ghost = |no: &SessionNo| {
            let own = self
                .holding(*no)
                .filter(|own| (own.license, own.holder) == (license, holder));
            own.is_some_and(|own| matches!(own.tenure, Tenure::Ghost { .. }))
        };
        let replaces = claim.replaced.or(asked.ask.replaces.filter(is_own_ghost));
        let candidate = Candidate {
            holder,
            demand: &demand,
            replaces,
        };
        let verdict = seats.and_then(|()| self.check_fit(terms, candidate, ticket, asked.wants.may_wait));
        if let Err(rejection) = &verdict {
            self.check_possible(terms, candidate, rejection)?;
            if !asked.wants.may_wait {
                return Err(rejection.clone());
            }
            if ticket.is_none() {
                self.check_ticket_limits(terms, holder)?;
            }
        }
        Ok(Shared {
            demand,
            replaces,
            ticket: ticket.map(|ticket| ticket.no),
            fits: verdict.is_ok(),
        })
    }

    /// Decides a loan that has a seat.
    pub(crate) fn admit_loan(&self, terms: Terms<'_>, holder: HolderKey, demand: Demand) -> Result<Shared, Rejection> {
        let candidate = Candidate {
            holder,
            demand: &demand,
            replaces: None,
        };
        if let Err(rejection) = self.check_fit(terms, candidate, None, false) {
            self.check_possible(terms, candidate, &rejection)?;
            return Err(rejection);
        }
        Ok(Shared {
            demand,
            replaces: None,
            ticket: None,
            fits: true,
        })
    }

    /// Rejects a use of a license whose seats are activations.
    pub(crate) fn check_seat_only(wants: Wants<'_>) -> Result<(), Rejection> {
        check_no_use(wants.named)
    }

    /// The license with all that is set aside, except for one ticket.
    pub(crate) fn capacity<'a>(&'a self, terms: Terms<'a>, except: Option<TicketNo>) -> Capacity<'a> {
        let mut capacity = Capacity::now(self, terms);
        let ready = self.sharing.queues.ready(terms.license.id);
        for ticket in ready.filter(|ticket| Some(ticket.no) != except) {
            capacity.set_aside(ticket.into());
        }
        capacity
    }

    /// Rejects a request that does not fit beside the queue. Only a request that waits has a place in its order.
    pub(crate) fn check_fit(
        &self,
        terms: Terms<'_>,
        candidate: Candidate<'_>,
        ticket: Option<&Ticket>,
        may_wait: bool,
    ) -> Result<(), Rejection> {
        let (license, no) = (terms.license.id, ticket.map(|ticket| ticket.no));
        let rank = (
            Reverse(candidate.demand.priority),
            no.unwrap_or(TicketNo::new(u64::MAX)),
        );
        let is_bound_by = |blocking_ticket: &&Ticket| {
            let is_ahead = (may_wait || ticket.is_some()) && rank < blocking_ticket.rank();
            let has_turn = Some(blocking_ticket.no) == no || ticket.is_some_and(Ticket::is_ready);
            !is_ahead && !has_turn && !self.continues_from_before(license, candidate, blocking_ticket.saved_since)
        };
        let blocking_ticket = self.sharing.queues.saving(license).filter(is_bound_by);
        let capacity = self.capacity(terms, no);
        capacity.check(candidate, blocking_ticket.map(Into::into))?;
        capacity.check_places(candidate.holder, || self.places_left(terms, candidate.holder))
    }

    /// How many new holders the seats and the limit on ghosts admit, of the license and of its site. A holder's own
    /// ghost does not count.
    pub(crate) fn places_left(&self, terms: Terms<'_>, holder: HolderKey) -> u32 {
        let license = terms.license.id;
        let own = u32::from(
            self.ghosts
                .get(license, self.place_of_holder(license, holder).ghost)
                .is_some(),
        );
        let left = |limit: u32, in_use: u32, ghosts: u32| {
            let ghosts_max = terms.plan.terms.ghosts_max.unwrap_or(u32::MAX);
            limit
                .saturating_sub(in_use)
                .saturating_sub((ghosts - own).saturating_sub(ghosts_max))
        };
        let allotment = self.site().and_then(|site| site.allotment_of(license));
        let at_site = allotment.map_or(u32::MAX, |all| {
            left(
                all.limit,
                all.sum(|pool| self.seats_in_use(pool)),
                all.sum(|pool| self.ghosts.count(pool)),
            )
        });
        left(terms.limit(), self.seats_in_use(license), self.ghosts.count(license)).min(at_site)
    }

    /// Whether a request extends or replaces a session from before a saving began. It may take what is saved, because
    /// that session may have to end before the saving ticket fits.
    pub(crate) fn continues_from_before(
        &self,
        license: LicenseId,
        candidate: Candidate<'_>,
        saved_since: Option<Seq>,
    ) -> bool {
        let own = self.sessions.of_holder(license, candidate.holder).iter().copied();
        let replaced = candidate.replaces.filter(|no| self.holding(*no).is_some());
        let oldest = own.filter(|no| self.loan(*no).is_none()).take(1).chain(replaced).min();
        oldest
            .zip(saved_since)
            .is_some_and(|(no, since)| no.get() < since.get())
    }

    /// Rejects a request that no waiting would help. `rejection` is why it does not fit now.
    fn check_possible(
        &self,
        terms: Terms<'_>,
        candidate: Candidate<'_>,
        rejection: &Rejection,
    ) -> Result<(), Rejection> {
        if let Rejection::SeatLimitReached { limit: 0, .. } = rejection {
            return Err(rejection.clone());
        }
        let empty = Capacity::empty(self, terms, self.sharing.rulebooks.of(terms.license.id));
        empty.check(candidate, None).map_err(too_large)
    }

    fn check_ticket_limits(&self, terms: Terms<'_>, holder: HolderKey) -> Result<(), Rejection> {
        let (license, queues) = (terms.license.id, &self.sharing.queues);
        let limit = terms.plan.terms.sessions_per_holder_max.min(TICKETS_PER_HOLDER_MAX);
        if queues.of_holder(license, holder).count() >= limit as usize {
            return Err(Rejection::QueueFull {
                limit,
                is_of_holder: true,
            });
        }
        if queues.len(license) >= TICKETS_MAX {
            return Err(Rejection::QueueFull {
                limit: TICKETS_MAX,
                is_of_holder: false,
            });
        }
        Ok(())
    }

    /// What some rules would say about a request on a license that nobody uses.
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
        let wants = Wants {
            named: Some(named).filter(|named| !named.is_empty()),
            facts: Some(facts),
            may_wait: false,
        };
        wants.validate()?;
        let charges = match charges(self.unit_terms(terms.plan.id), wants.named) {
            Err(refusal @ Rejection::UseRequired) => {
                return Ok(RuleTest {
                    met: Vec::new(),
                    verdict: Err(refusal),
                });
            }
            charges => charges?,
        };
        let ruling = ruling(Some(rules), facts, &charges);
        let verdict = ruled(named.clone(), charges, facts, &ruling, None).and_then(|demand| {
            let candidate = Candidate {
                holder: HolderKey::from_bytes([0; 16]),
                demand: &demand,
                replaces: None,
            };
            Capacity::empty(self, terms, &Rulebook::of(rules))
                .check(candidate, None)
                .map_err(too_large)?;
            Ok(demand)
        });
        Ok(RuleTest {
            met: ruling.met,
            verdict,
        })
    }
}

/// The refusal of a request that an empty license rejects.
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
