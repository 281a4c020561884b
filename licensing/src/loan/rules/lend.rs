//! Borrowing a seat, returning it and writing it off.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::rules::usable::check_usable;
use crate::catalogue::{HolderPolicy, Terms};
use crate::command::Command;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::loan::{Borrow, Loan, days_max};
use crate::outcome::{Allowance, Outcome, Rejection};
use crate::reject::not_allowed;
use crate::seat::rules::acquire::{Claim, allowance};
use crate::seat::{Acquire, EndCause, Session, SessionState, Until, Wants};
use crate::sharing::rules::admit::Shared;
use crate::time::{At, Span};
use crate::validate;

/// Each extension is a loan, and all of them stay until their dates.
const LOANS_PER_SEAT_MAX: usize = 8;

impl Ledger {
    /// Lends a seat, or returns the loan that the same request of the machine got before.
    pub(crate) fn borrow_seat(
        &mut self,
        actor: Actor,
        borrow: &Borrow,
        wants: Wants<'_>,
    ) -> Result<Outcome, Rejection> {
        self.check_served_here(borrow.license)?;
        validate::client(borrow.client.as_deref())?;
        wants.validate()?;
        self.settle(borrow.license);
        let terms = self.catalogue.known_terms(borrow.license);
        check_usable(terms, self.meta.at)?;
        match self.sessions.by_hash(&borrow.session, self.meta.session_time) {
            Some(SessionState::Live(session)) if !self.was_granted_for(session.no, wants) => {
                return Err(Rejection::RequestIdReused);
            }
            Some(SessionState::Live(session)) => return self.lend_again(terms, session, borrow).map(Outcome::Granted),
            Some(SessionState::Ended(ended)) => return Err(self.why_ended(ended)),
            None => {}
        }
        check_end(terms, borrow.until, self.meta.at)?;
        let hardware = self.borrower(terms, borrow)?;
        // A loan has no mark. Among clones, an extension belongs to the seat that is borrowed already.
        let extended = self
            .machines
            .live(borrow.license, hardware)
            .find(|no| self.loan(*no).is_some());
        let claim = Claim {
            place: self.place_without_mark(borrow.license, hardware, extended),
            replaced: None,
        };
        self.check_other_loans(borrow, claim.place.holder)?;
        let demand = self.demand(terms, wants, Some(borrow.until.since(self.meta.at)))?;
        self.check_free_seat(
            terms,
            claim,
            self.sessions.of_holder(borrow.license, claim.place.holder).len(),
        )?;
        let shared = demand
            .map(|demand| self.admit_loan(terms, claim.place.holder, demand))
            .transpose()?;
        Ok(Outcome::Granted(self.lend(actor, borrow, claim, shared)))
    }

    /// A token does not name a user, so the machine is the holder. Named seats are the exception: all of them may be
    /// assigned, and a machine must not take one from its user.
    fn borrower(&self, terms: Terms<'_>, borrow: &Borrow) -> Result<HolderKey, Rejection> {
        if terms.plan.terms.holder != HolderPolicy::NamedUser {
            return Ok(borrow.by_fingerprint);
        }
        let assigned = borrow
            .by_address
            .filter(|holder| self.assignment(borrow.license, *holder).is_some());
        assigned.ok_or_else(|| {
            validate::invalid(
                "email",
                "give an address to which a seat of this license is assigned".into(),
            )
        })
    }

    pub(crate) fn borrowed_by(&self, license: LicenseId, holder: HolderKey) -> impl Iterator<Item = &Session> {
        let loans = self
            .sessions
            .of_holder(license, holder)
            .iter()
            .filter_map(|no| self.loan(*no));
        loans.filter_map(|loan| self.session(loan.session))
    }

    /// Anybody at the machine can use a loan, so even a named seat is lent to one machine only.
    fn check_other_loans(&self, borrow: &Borrow, holder: HolderKey) -> Result<(), Rejection> {
        let others = || self.borrowed_by(borrow.license, holder);
        if others().any(|other| other.fingerprint != borrow.fingerprint) {
            return Err(not_allowed("another machine has borrowed this seat; return it first"));
        }
        if others().count() >= LOANS_PER_SEAT_MAX {
            return Err(not_allowed(&format!(
                "the machine has {LOANS_PER_SEAT_MAX} loans, which is the maximum; return them first"
            )));
        }
        Ok(())
    }

    fn lend(&mut self, actor: Actor, borrow: &Borrow, claim: Claim, shared: Option<Shared>) -> Box<Allowance> {
        let ask = Acquire {
            license: borrow.license,
            session: borrow.session,
            by_fingerprint: borrow.by_fingerprint,
            by_instance: None,
            fingerprint: borrow.fingerprint,
            replaces: None,
            client: borrow.client.clone(),
        };
        let until = Until::of_loan(borrow.until, self.meta.at, self.meta.session_time);
        let allowance = match shared {
            Some(shared) => self.take_share(actor, &ask, claim, shared, Some(until)),
            None => self.take_seat(actor, &ask, claim, Some(until)),
        };
        self.sessions.loans.add(Loan {
            session: allowance.session,
            license: borrow.license,
            by: actor,
        });
        // Changes are kept forever, and host names only as long as the history of sessions.
        let command = Command::Borrow(Box::new(Borrow {
            client: None,
            ..borrow.clone()
        }));
        self.record(actor, AuditEvent::Changed { command });
        allowance
    }

    /// The grant of an existing loan, with its original end.
    fn lend_again(&self, terms: Terms<'_>, session: &Session, borrow: &Borrow) -> Result<Box<Allowance>, Rejection> {
        let is_same = (session.license, session.fingerprint) == (borrow.license, borrow.fingerprint);
        if !is_same || self.loan(session.no).is_none() {
            return Err(Rejection::RequestIdReused);
        }
        let (token, grace, deadline) = (session.grace_until, session.grace_until, session.deadline);
        check_end(terms, token, self.meta.at)?;
        Ok(allowance(
            session,
            terms,
            None,
            Until { token, grace, deadline },
            self.sessions.seats(session.license),
        ))
    }

    /// Ends a loan early. Ending it again changes nothing and is not an error.
    pub(crate) fn end_loan(
        &mut self,
        actor: Actor,
        no: SessionNo,
        written_off: Option<&Arc<str>>,
    ) -> Result<Outcome, Rejection> {
        validate::optional(written_off, |reason| validate::reason(reason))?;
        if self.session(no).is_none() {
            return Ok(Outcome::Released { by_this: false });
        }
        self.loan(no).ok_or_else(|| not_allowed("the seat is not borrowed"))?;
        let cause = written_off
            .cloned()
            .map_or(EndCause::Released, |reason| EndCause::Revoked { reason });
        self.end_session(actor, no, cause);
        Ok(Outcome::Released { by_this: true })
    }

    /// Rejects a command that would end a borrowed session or move its deadline.
    pub(crate) fn check_not_borrowed(&self, no: SessionNo) -> Result<(), Rejection> {
        match self.loan(no) {
            Some(_) => Err(not_allowed("the seat is borrowed; return it or write it off")),
            None => Ok(()),
        }
    }
}

fn check_end(terms: Terms<'_>, until: At, at: At) -> Result<(), Rejection> {
    let days = days_max(terms.entitlements);
    if days == 0 || terms.activation.is_some() {
        return Err(not_allowed("the license does not allow borrowing"));
    }
    validate::future("until", until, at)?;
    if until.since(at) > Span::from_secs(days * 86_400) {
        let unit = if days == 1 { "day" } else { "days" };
        return Err(validate::invalid(
            "until",
            format!("give a date at most {days} {unit} from now"),
        ));
    }
    let term_end = terms.dates.waiting_term().map(|length| at.after(length));
    if terms.license.expires_at.or(term_end).is_some_and(|end| until > end) {
        return Err(validate::invalid(
            "until",
            "give a date that is not after the license's end".into(),
        ));
    }
    Ok(())
}
