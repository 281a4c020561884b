//! Taking a seat.

use std::sync::Arc;

use crate::activation::Activation;
use crate::activation::rules::start::Seat;
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::rules::dates::check_released;
use crate::catalogue::rules::usable::check_usable;
use crate::catalogue::{HolderPolicy, Terms};
use crate::command::Command;
use crate::history::state::Counted;
use crate::id::{HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Allowance, Outcome, Rejection};
use crate::people::SessionUser;
use crate::seat::rules::machine::Placement;
use crate::seat::{Acquire, AcquireByUser, Asked, ClientInfo, EndCause, Session, SessionState, Until};
use crate::sharing::rules::admit::Shared;
use crate::validate;

/// Where an acquire is counted, and the session that it replaces.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Claim {
    pub(crate) place: Placement,
    pub(crate) replaced: Option<SessionNo>,
}

/// What an acquire gets, by the kind of its plan.
#[derive(Debug, Clone)]
pub(crate) enum Admitted {
    Floating(Claim),
    /// A floating seat of a license with units, rules or a queue.
    Shared(Claim, Shared),
    Activation(Seat),
}

impl Ledger {
    /// Grants a seat, or renews the session that the same request was granted before.
    pub(crate) fn acquire(&mut self, actor: Actor, asked: Asked<'_>) -> Result<Outcome, Rejection> {
        let Asked { ask, user, .. } = asked;
        self.check_asked(asked)?;
        let in_use = self.settle(ask.license);
        if let Some(no) = self.repeated(asked)? {
            return self.renew(actor, no, ask.license, in_use).map(Outcome::Granted);
        }
        let outcome = match self.check_claim(asked)? {
            Admitted::Floating(claim) => Outcome::Granted(self.take_seat(actor, ask, claim, None)),
            Admitted::Shared(claim, shared) if shared.fits => {
                Outcome::Granted(self.take_share(actor, ask, claim, shared, None))
            }
            Admitted::Shared(claim, shared) => self.join_queue(ask, claim.place.holder, shared)?,
            Admitted::Activation(seat) => self.activate(actor, asked, seat),
        };
        if let (Outcome::Granted(allowance), Some(by_user)) = (&outcome, user) {
            self.identify(actor, allowance, by_user);
        }
        Ok(outcome)
    }

    /// Rejects an acquire with an unknown license or an invalid text.
    pub(crate) fn check_asked(&self, asked: Asked<'_>) -> Result<(), Rejection> {
        self.check_served_here(asked.ask.license)?;
        validate::client(asked.ask.client.as_deref())?;
        asked.wants.validate()?;
        validate::optional(asked.user, |by_user| validate::user(&by_user.user))?;
        if asked.by_address.is_some() {
            validate::sign_in_email(asked.email().map_or("", |email| email))?;
        }
        Ok(())
    }

    /// The live session that the same request was granted before; `None` for a new request.
    pub(crate) fn repeated(&self, asked: Asked<'_>) -> Result<Option<SessionNo>, Rejection> {
        match self.sessions.by_hash(&asked.ask.session, self.meta.session_time) {
            None => Ok(None),
            Some(SessionState::Live(session)) if self.is_for(session, asked) => Ok(Some(session.no)),
            Some(SessionState::Live(_)) => Err(Rejection::RequestIdReused),
            Some(SessionState::Ended(ended)) => Err(self.why_ended(ended)),
        }
    }

    /// Whether a live session belongs to this acquire. The session's hash covers license, hardware and request, so a
    /// difference means another request with the same id. A repetition may lack the mark, or be the first with it: it
    /// can reach a node that has not seen the end of the upgrade.
    fn is_for(&self, session: &Session, asked: Asked<'_>) -> bool {
        let Asked {
            ask,
            user,
            by_address,
            mark,
            ..
        } = asked;
        if self.activations.of_holder(session.license, session.holder).is_some() {
            return (session.license, session.fingerprint) == (ask.license, ask.fingerprint);
        }
        let holders = [
            Some(ask.by_fingerprint),
            ask.by_instance,
            user.map(|by_user| by_user.by_user),
            user.map(|by_user| by_user.by_user_and_fingerprint),
            by_address,
        ];
        let machine = self.machines.rows.get(session.no);
        let hardware = machine.map_or(session.holder, |machine| machine.hardware);
        let is_clone = machine
            .zip(mark)
            .is_some_and(|(machine, mark)| !mark.includes(machine.mark));
        session.license == ask.license
            && holders.contains(&Some(hardware))
            && !is_clone
            && self.was_granted_for(session.no, asked.wants)
    }

    /// Rejects an acquire if the limits do not allow it. Changes nothing.
    pub(crate) fn check_claim(&self, asked: Asked<'_>) -> Result<Admitted, Rejection> {
        let license = asked.ask.license;
        let terms = self.catalogue.known_terms(license);
        check_usable(terms, self.meta.at)?;
        check_released(terms, asked.released)?;
        if terms.activation.is_some() {
            Self::check_seat_only(asked.wants)?;
            return self.check_activation(terms, asked).map(Admitted::Activation);
        }
        let claim = self.claim(terms, asked)?;
        let sessions = self.sessions.of_holder(license, claim.place.holder).len();
        let seats = self
            .check_holder_limit(terms, claim, sessions)
            .and_then(|()| self.check_free_seat(terms, claim, sessions));
        match self.demand(terms, asked.wants, None)? {
            Some(demand) => Ok(Admitted::Shared(
                claim,
                self.admit_acquire(terms, asked, claim, demand, seats)?,
            )),
            None => seats.map(|()| Admitted::Floating(claim)),
        }
    }

    /// Rejects a holder with this many sessions if it needs a seat and none is free.
    pub(crate) fn check_free_seat(&self, terms: Terms<'_>, claim: Claim, sessions: usize) -> Result<(), Rejection> {
        // All sessions of a holder share its seat, and a replaced session passes its seat on to the new one.
        if sessions == 0 {
            self.check_seat_limit(terms)?;
            self.check_ghost_limit(terms, claim.place.ghost)?;
            self.check_allotment(terms, claim.place.ghost)?;
        }
        Ok(())
    }

    fn claim(&self, terms: Terms<'_>, asked: Asked<'_>) -> Result<Claim, Rejection> {
        let ask = asked.ask;
        let policy = terms.plan.terms.holder;
        let place = self
            .place(policy, asked)
            .ok_or_else(|| self.why_no_holder(terms, asked))?;
        let holder = place.holder;
        if policy == HolderPolicy::NamedUser && self.assignments.get(ask.license, holder).is_none() {
            return Err(self.not_assigned(terms, asked));
        }
        let is_own = |no: &SessionNo| {
            let session = self.sessions.live.get(*no);
            session.is_some_and(|session| session.license == ask.license && session.holder == holder)
        };
        Ok(Claim {
            place,
            replaced: ask.replaces.filter(|no| is_own(no) && self.loan(*no).is_none()),
        })
    }

    /// Where a plan counts an acquire; `None` if it counts by something that no token verified.
    fn place(&self, policy: HolderPolicy, asked: Asked<'_>) -> Option<Placement> {
        let (ask, hardware) = (asked.ask, asked.holder(policy)?);
        Some(match asked.mark.and_then(|mark| mark.counted(policy)) {
            Some(mark) => self.place_with_mark(ask.license, hardware, mark),
            None => self.place_without_mark(ask.license, hardware, ask.replaces),
        })
    }

    /// Why an acquire has no holder. For named seats, the user's token may lack a verified address.
    fn why_no_holder(&self, terms: Terms<'_>, asked: Asked<'_>) -> Rejection {
        match asked.user {
            Some(_) => self.not_assigned(terms, asked),
            None => Rejection::UserRequired,
        }
    }

    fn not_assigned(&self, terms: Terms<'_>, asked: Asked<'_>) -> Rejection {
        Rejection::SeatNotAssigned {
            email: asked.by_address.and_then(|_| asked.email().cloned()),
            seats: terms.seats(),
            assigned: self.assignments.count(terms.license.id),
        }
    }

    /// The holder that requests a seat, as counted by the license's plan. If the plan's policy finds none, the user, or
    /// else the machine. `None` if the command does not request a seat.
    pub fn asker(&self, command: &Command) -> Option<HolderKey> {
        let asked = command.acquire()?;
        let terms = self.catalogue.terms(asked.ask.license);
        let counted = terms.and_then(|terms| Some(self.place(terms.plan.terms.holder, asked)?.holder));
        let user = || asked.user.map(|by_user| by_user.by_user);
        Some(counted.or_else(user).unwrap_or(asked.ask.by_fingerprint))
    }

    pub(crate) fn check_holder_limit(&self, terms: Terms<'_>, claim: Claim, sessions: usize) -> Result<(), Rejection> {
        let limit = terms.plan.terms.sessions_per_holder_max;
        let in_use = u32::try_from(sessions).unwrap_or(u32::MAX);
        if in_use < limit {
            return Ok(());
        }
        // Loans do not count, so that an application gets a session before its loan ends.
        let loans = u32::try_from(self.borrowed_by(terms.license.id, claim.place.holder).count()).unwrap_or(0);
        let staying = in_use - loans - u32::from(claim.replaced.is_some());
        if staying < limit {
            return Ok(());
        }
        let retry_after = self.holder_frees_in(terms.license.id, claim.place.holder, claim.replaced, staying - limit);
        Err(Rejection::HolderLimitReached {
            limit,
            in_use,
            retry_after,
        })
    }

    fn check_seat_limit(&self, terms: Terms<'_>) -> Result<(), Rejection> {
        let (limit, in_use) = (terms.limit(), self.sessions.seats(terms.license.id));
        if in_use < limit {
            return Ok(());
        }
        // A license without seats never frees one. Its ttl is a reasonable value that keeps clients from retrying
        // constantly.
        let retry_after = match limit {
            0 => terms.plan.terms.ttl,
            _ => self.seat_frees_in(terms.license.id, in_use - limit),
        };
        Err(Rejection::SeatLimitReached {
            limit,
            in_use,
            retry_after,
        })
    }

    fn check_ghost_limit(&self, terms: Terms<'_>, holder: HolderKey) -> Result<(), Rejection> {
        let Some(ghosts_max) = terms.plan.terms.ghosts_max else {
            return Ok(());
        };
        let license = terms.license.id;
        let own = self.ghosts.get(license, holder).is_some();
        let ghosts = self.ghosts.count(license) - u32::from(own);
        let in_use = self.sessions.seats(license);
        let limit = terms.limit().saturating_add(ghosts_max);
        let present = in_use.saturating_add(ghosts);
        if present < limit {
            return Ok(());
        }
        let retry_after = self.ghost_ends_in(license, holder, present - limit);
        Err(Rejection::GhostLimitReached {
            limit,
            in_use,
            ghosts,
            retry_after,
        })
    }

    /// Starts a session with the given deadlines, or else with those of its plan.
    pub(crate) fn take_seat(
        &mut self,
        actor: Actor,
        ask: &Acquire,
        claim: Claim,
        until: Option<Until>,
    ) -> Box<Allowance> {
        let license = ask.license;
        self.start_term(license, None);
        let hour = self.settle_hour(license);
        let held_before = self.seats_in_use(license);
        if let Some(replaced) = claim.replaced {
            self.end_session(actor, replaced, EndCause::Replaced);
        }
        self.end_ghost(license, claim.place.ghost);
        let terms = self.catalogue.known_terms(license);
        let ends_at = terms.usable_until();
        let activation = self.activations.of_holder(license, claim.place.holder);
        let until = until.unwrap_or_else(|| Until::of_session(terms, activation, self.meta.at, self.meta.session_time));
        let session = Session {
            no: SessionNo::new(self.meta.seq.get()),
            hash: ask.session,
            license,
            holder: claim.place.holder,
            fingerprint: ask.fingerprint,
            client: self.share_client(ask.client.as_deref()),
            granted_at: self.meta.at,
            beat_at: self.meta.at,
            deadline: until.deadline,
            grace_until: until.grace,
        };
        self.sessions.add(session.clone(), ends_at);
        self.keep_mark(license, claim.place);
        let in_use = self.sessions.seats(license);
        let terms = self.catalogue.known_terms(license);
        let activation = self.activations.of_holder(license, claim.place.holder);
        debug_assert!(in_use <= held_before.max(terms.limit()), "NeverOversold");
        let allowance = allowance(&session, terms, activation, until, self.seats_in_use(license));
        self.hours.raise_peak(license, hour, in_use);
        self.hours.count(license, hour, Counted::Allowance);
        let (no, session) = (allowance.session, allowance.hash.public());
        self.record_of_client(
            actor,
            ask.client.as_deref(),
            AuditEvent::Granted {
                license,
                session,
                no,
                holder: claim.place.holder,
                in_use,
            },
        );
        allowance
    }

    /// Stores the verified user of a new session.
    fn identify(&mut self, actor: Actor, allowance: &Allowance, by_user: &AcquireByUser) {
        let user = &by_user.user;
        self.identities.users.put(SessionUser {
            session: allowance.session,
            user: Arc::clone(user),
        });
        self.record(
            actor,
            AuditEvent::Identified {
                license: allowance.license,
                session: allowance.hash.public(),
                no: allowance.session,
                user: Arc::clone(user),
            },
        );
    }

    pub(crate) fn share_client(&mut self, client: Option<&ClientInfo>) -> Option<Arc<ClientInfo>> {
        client
            .filter(|client| **client != ClientInfo::default())
            .map(|client| self.texts.share_client(client))
    }
}

/// The response to the client of a live session, which may be on top of an activation.
pub(crate) fn allowance(
    session: &Session,
    terms: Terms<'_>,
    activation: Option<&Activation>,
    until: Until,
    in_use: u32,
) -> Box<Allowance> {
    let plan = terms.plan;
    Box::new(Allowance {
        session: session.no,
        hash: session.hash,
        license: session.license,
        customer: terms.license.customer,
        product: Arc::clone(&terms.product.code),
        plan: Arc::clone(&plan.code),
        plan_name: Arc::clone(&plan.name),
        fingerprint: session.fingerprint,
        token_until: until.token,
        grace_until: until.grace,
        grace: plan.terms.grace,
        offline: plan.terms.offline,
        heartbeat: plan.terms.heartbeat,
        license_until: activation.map_or(terms.license.expires_at, |row| terms.ends_for(row)),
        seats: terms.seats(),
        in_use,
        entitlements: Arc::clone(terms.entitlements),
    })
}
