//! The path of every request for a seat, of any kind of license: all checks first, then the grant.

use crate::activation::rules::start::Seat;
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::rules::dates::check_released;
use crate::catalogue::rules::usable::check_usable;
use crate::catalogue::{HolderPolicy, ResolvedLicense};
use crate::command::Command;
use crate::id::{HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::loan::rules::lend::check_loan_details;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::not_found;
use crate::seat::rules::machine::{Claim, Placement};
use crate::seat::{SeatRequest, Session, SessionState};
use crate::sharing::rules::admit::Share;
use crate::sharing::rules::demand::validate_use;
use crate::validate;

/// What an admitted request gets.
#[derive(Debug, Clone)]
pub(crate) enum Admitted {
    /// A floating seat.
    Seat(Claim),
    /// A floating seat of a license with units, rules or a queue.
    Share(Claim, Share),
    /// A place in the queue for a floating seat.
    Ticket(Claim, Share),
    Activation(Seat),
}

impl Ledger {
    /// Grants or lends a seat. A repeated request gets the session that it was granted before.
    pub(crate) fn request_seat(&mut self, actor: Actor, request: &SeatRequest<'_>) -> Result<Outcome, Rejection> {
        let mut outcome = self.decide_seat(actor, request)?;
        if let Outcome::Granted(allowance) = &mut outcome {
            allowance.terms = Some(Box::new(self.session_terms(allowance)));
        }
        Ok(outcome)
    }

    fn decide_seat(&mut self, actor: Actor, request: &SeatRequest<'_>) -> Result<Outcome, Rejection> {
        self.check_request(request)?;
        let in_use = self.settle_for(request);
        if let Some(no) = self.repeated(request)? {
            let allowance = match request.loan {
                Some(_) => self.lend_again(no, in_use),
                None => self.renew(actor, no, request.license, in_use),
            };
            return allowance.map(Outcome::Granted);
        }
        self.record_groups(request);
        let outcome = match self.check_claim(request)? {
            Admitted::Seat(claim) => Outcome::Granted(self.take_seat(actor, request, claim)),
            Admitted::Share(claim, share) => Outcome::Granted(self.take_share(actor, request, claim, share)),
            Admitted::Ticket(claim, share) => self.join_queue(request, claim.place.holder, share)?,
            Admitted::Activation(seat) => self.activate(actor, request, seat),
        };
        if let Outcome::Granted(allowance) = &outcome {
            if let Some(by_user) = request.user {
                self.identify(actor, allowance, by_user);
            }
            if let Some(until) = request.loan {
                self.record_loan(actor, allowance.session, request, until);
            }
            if request.resumes {
                let (license, session, no) = (allowance.license, allowance.hash.public(), allowance.session);
                self.record(actor, AuditEvent::Resumed { license, session, no });
            }
        }
        Ok(outcome)
    }

    /// Settles the request's license. Also ends the request's own session and activation if they have expired, even if
    /// the license has a backlog. Returns the seats in use.
    fn settle_for(&mut self, request: &SeatRequest<'_>) -> u32 {
        let license = request.license;
        let in_use = self.settle(license);
        if !self.has_unsettled(license) {
            return in_use;
        }
        if let Some(own) = self.sessions.by_hash(request.session, self.meta.session_time) {
            self.settle_session(own.no());
        }
        self.remove_closed_activations(license, |ledger| {
            Some(ledger.activation_of(license, request.into())?.no)
        });
        self.serve_queues();
        self.sessions.seats(license)
    }

    /// Rejects a request with an unknown license, a replaced key or an invalid value.
    pub(crate) fn check_request(&self, request: &SeatRequest<'_>) -> Result<(), Rejection> {
        self.check_served_here(request.license)?;
        if request.key.is_some_and(|key| !self.is_key_of(request.license, key)) {
            return Err(not_found(Kind::License));
        }
        validate::client(request.client)?;
        validate_use(request.named, request.facts, self.unit_limits())?;
        validate::optional(request.user, |by_user| validate::user(&by_user.user))?;
        if request.by_address.is_some() {
            validate::sign_in_email(request.email().map_or("", |email| email))?;
        }
        check_loan_details(request)
    }

    /// The live session that the same request was granted before; `None` for a new request.
    pub(crate) fn repeated(&self, request: &SeatRequest<'_>) -> Result<Option<SessionNo>, Rejection> {
        // For an ordinary session, the renewal that follows checks the license and ends the session. A loan is not
        // renewed and does not end with its license, so it is checked here.
        if request.loan.is_some() {
            check_usable(self.catalogue.known_terms(request.license), self.meta.at)?;
        }
        match self.sessions.by_hash(request.session, self.meta.session_time) {
            None => Ok(None),
            Some(SessionState::Live(session)) if self.is_for(session, request) => Ok(Some(session.no)),
            Some(SessionState::Live(_)) => Err(Rejection::RequestIdReused),
            Some(SessionState::Ended(ended)) => Err(self.why_ended(ended)),
        }
    }

    /// Whether a live session was granted for this request. The session's hash covers license, hardware and request id,
    /// so any other difference means that the id was reused for another request.
    /// Only one of the two may have a hardware hash, because during an upgrade a retry can reach a node that does not
    /// send hardware hashes yet.
    fn is_for(&self, session: &Session, request: &SeatRequest<'_>) -> bool {
        let is_same_machine = (session.license, &session.fingerprint) == (request.license, request.fingerprint);
        if request.loan.is_some() {
            return is_same_machine
                && self.loan(session.no).is_some()
                && self.was_granted_for(session.no, request.named);
        }
        if self.activations.of_holder(session.license, session.holder).is_some() {
            return is_same_machine;
        }
        let holders = [
            Some(request.by_fingerprint),
            request.by_instance,
            request.user.map(|by_user| by_user.by_user),
            request.user.map(|by_user| by_user.by_user_and_fingerprint),
            request.by_address,
            request.system_user.map(|it| it.by_name),
            request.system_user.map(|it| it.by_name_and_fingerprint),
        ];
        let with_name = request.system_user.and_then(|it| it.by_name_and_machine);
        let machine = self.machines.rows.get(session.no);
        let hardware = machine.map_or(session.holder, |machine| machine.hardware);
        let is_clone = machine
            .zip(request.hardware_hash)
            .is_some_and(|(machine, hardware_hash)| {
                !hardware_hash.includes(machine.hardware_hash) && with_name != Some(machine.hardware_hash)
            });
        session.license == request.license
            && holders.contains(&Some(hardware))
            && !is_clone
            && self.was_granted_for(session.no, request.named)
    }

    /// Rejects a request if the limits do not allow it. Changes nothing.
    pub(crate) fn check_claim(&self, request: &SeatRequest<'_>) -> Result<Admitted, Rejection> {
        let terms = self.catalogue.known_terms(request.license);
        check_usable(terms, self.meta.at)?;
        check_released(terms, request.released)?;
        let claim = match request.loan {
            Some(until) => self.claim_for_loan(terms, request, until)?,
            None if terms.activation.is_some() => {
                return self.check_activation(terms, request).map(Admitted::Activation);
            }
            None => self.claim(terms, request)?,
        };
        let seat = self.check_seat(terms, claim, request.loan.is_some());
        let demand = self.demand(terms, request)?;
        let loan = request.loan.map(|until| (until, demand.clone()));
        let admitted = match demand {
            Some(demand) => self.admit_share(terms, request, claim, demand, seat),
            None => seat.map(|()| Admitted::Seat(claim)),
        }?;
        if let Some((until, demand)) = loan {
            self.check_loan_lasts(terms, (claim, until), demand.as_ref())?;
        }
        Ok(admitted)
    }

    /// Rejects a holder that has too many sessions, or needs a seat when none is free.
    pub(crate) fn check_seat(&self, terms: ResolvedLicense<'_>, claim: Claim, is_loan: bool) -> Result<(), Rejection> {
        // All sessions of a holder share its seat, and a replaced session passes its seat on to the new one.
        match self.sessions.of_holder(terms.license.id, claim.place.holder).len() {
            0 => self.check_free_seat(terms, Some(claim.place.offline_app)),
            _ if is_loan => Ok(()),
            _ => self.check_holder_limit(terms, claim),
        }
    }

    pub(crate) fn check_holder_limit(&self, terms: ResolvedLicense<'_>, claim: Claim) -> Result<(), Rejection> {
        let limit = terms.plan.terms.sessions_per_holder_max;
        let sessions = self.sessions.of_holder(terms.license.id, claim.place.holder).len();
        let in_use = u32::try_from(sessions).unwrap_or(u32::MAX);
        if in_use < limit {
            return Ok(());
        }
        // Loans do not count towards the holder's limit, so that an application can get a session before its loan ends.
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

    pub(crate) fn claim(&self, terms: ResolvedLicense<'_>, request: &SeatRequest<'_>) -> Result<Claim, Rejection> {
        let policy = terms.plan.terms.holder;
        let place = self
            .place(policy, request)
            .ok_or_else(|| self.why_no_holder(terms, request))?;
        let holder = place.holder;
        if policy == HolderPolicy::NamedUser && self.assignments.get(request.license, holder).is_none() {
            return Err(self.not_assigned(terms, request));
        }
        let is_own = |no: &SessionNo| {
            let session = self.sessions.live.get(*no);
            session.is_some_and(|session| session.license == request.license && session.holder == holder)
        };
        let claim = Claim {
            place,
            replaced: request.replaces.filter(|no| is_own(no) && self.loan(*no).is_none()),
        };
        if policy == HolderPolicy::SystemUser && request.system_user.is_some() {
            self.check_computers(terms, request, claim)?;
        }
        Ok(claim)
    }

    /// Finds the holder that a plan counts an acquire for. Returns `None` if the plan counts by user or address, and no
    /// token has verified one.
    pub(crate) fn place(&self, policy: HolderPolicy, request: &SeatRequest<'_>) -> Option<Placement> {
        let hardware = request.holder(policy)?;
        Some(match request.counted_hardware_hash(policy) {
            Some(hardware_hash) => self.place_with_hardware_hash(request.license, hardware, hardware_hash),
            None => self.place_without_hardware_hash(request.license, hardware, request.replaces),
        })
    }

    /// The rejection for an acquire without a holder. With named seats, the cause can be a user token without a
    /// verified address.
    fn why_no_holder(&self, terms: ResolvedLicense<'_>, request: &SeatRequest<'_>) -> Rejection {
        match request.user {
            Some(_) => self.not_assigned(terms, request),
            None => Rejection::UserRequired,
        }
    }

    fn not_assigned(&self, terms: ResolvedLicense<'_>, request: &SeatRequest<'_>) -> Rejection {
        Rejection::SeatNotAssigned {
            email: request.by_address.and_then(|_| request.email().cloned()),
            seats: terms.seats(),
            assigned: self.assignments.count(terms.license.id),
        }
    }

    /// The holder that requests a seat, as counted by the license's plan. If the plan's policy finds none, the user, or
    /// else the machine. `None` if the command does not request a seat.
    pub fn asker(&self, command: &Command) -> Option<HolderKey> {
        let request = command.acquire()?;
        let terms = self.catalogue.terms(request.license);
        let counted = terms.and_then(|terms| Some(self.place(terms.plan.terms.holder, &request)?.holder));
        let user = || request.user.map(|by_user| by_user.by_user);
        Some(counted.or_else(user).unwrap_or(request.by_fingerprint))
    }
}
