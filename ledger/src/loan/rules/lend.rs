//! The rules that apply only to loans: borrowing, returning and writing off.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::{HolderPolicy, ResolvedLicense};
use crate::command::Command;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::loan::{Borrow, Loan, days_max};
use crate::outcome::{Allowance, Outcome, Rejection};
use crate::reject::not_allowed;
use crate::seat::rules::machine::Claim;
use crate::seat::rules::start::allowance;
use crate::seat::{EndCause, SeatRequest, Session, Until};
use crate::time::{At, Span};
use crate::validate;

/// The maximum number of loans on one seat. An extension from a file is a new loan, and the earlier ones stay.
const LOANS_PER_SEAT_MAX: usize = 8;

impl Ledger {
    /// Rejects a loan that the license or the machine's other loans do not allow.
    pub(crate) fn claim_for_loan(
        &self,
        terms: ResolvedLicense<'_>,
        request: &SeatRequest<'_>,
        until: At,
    ) -> Result<Claim, Rejection> {
        check_end(terms, until, self.meta.at)?;
        // While the cluster clock lags, a loan would hold its seat for the length of the lag in addition to its own
        // length.
        if self.clock_lag().is_some() {
            return Err(not_allowed(
                "no seat can be borrowed while the cluster clock lags; see `usher status`",
            ));
        }
        let claim = match request.lent {
            Some(borrow) => self.claim_for_machine(terms, borrow)?,
            None => self.claim_for_user(terms, request)?,
        };
        self.check_other_loans(request, claim.place.holder)?;
        Ok(claim)
    }

    fn claim_for_machine(&self, terms: ResolvedLicense<'_>, borrow: &Borrow) -> Result<Claim, Rejection> {
        let hardware = self.borrower(terms, borrow)?;
        // A loan request has no hardware hash, so it cannot say which of several clones it is for. If one clone already
        // has a loan, the request extends that clone's seat.
        let extended = self
            .machines
            .live(borrow.license, hardware)
            .find(|no| self.loan(*no).is_some());
        let place = self.place_without_hardware_hash(borrow.license, hardware, extended);
        Ok(Claim { place, replaced: None })
    }

    /// The holder of a loan. A loan's token names no user, so the holder is normally the machine. With named seats it
    /// is the assigned address instead: all seats may be assigned, and a machine must not take one away from its user.
    fn borrower(&self, terms: ResolvedLicense<'_>, borrow: &Borrow) -> Result<HolderKey, Rejection> {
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
    fn check_other_loans(&self, request: &SeatRequest<'_>, holder: HolderKey) -> Result<(), Rejection> {
        let others = || self.borrowed_by(request.license, holder);
        if others().any(|other| other.fingerprint != *request.fingerprint) {
            return Err(not_allowed("another machine has borrowed this seat; return it first"));
        }
        if others().count() >= LOANS_PER_SEAT_MAX {
            return Err(not_allowed(&format!(
                "the machine has {LOANS_PER_SEAT_MAX} loans, which is the maximum; return them first"
            )));
        }
        Ok(())
    }

    /// Marks a new session as borrowed.
    pub(crate) fn record_loan(&mut self, actor: Actor, session: SessionNo, request: &SeatRequest<'_>, until: At) {
        self.sessions.loans.add(Loan {
            session,
            license: request.license,
            by: actor,
        });
        self.keep_holds_through_loan(session);
        // The audit record omits the client information: records of changes are kept forever, but host names only as
        // long as the history of sessions.
        let command = Command::Borrow(Box::new(Borrow {
            license: request.license,
            session: *request.session,
            by_fingerprint: request.by_fingerprint,
            by_address: request.lent.map_or(request.by_address, |borrow| borrow.by_address),
            fingerprint: *request.fingerprint,
            client: None,
            until,
        }));
        self.record(actor, AuditEvent::Changed { command });
    }

    /// Answers a repeated request for a loan, with the loan's original end.
    pub(crate) fn lend_again(&self, no: SessionNo, in_use: u32) -> Result<Box<Allowance>, Rejection> {
        let session = self.session(no).expect("the caller has seen that it is live");
        let terms = self.catalogue.known_terms(session.license);
        let (token, grace, deadline) = (session.grace_until, session.grace_until, session.deadline);
        check_end(terms, token, self.meta.at)?;
        Ok(allowance(
            session,
            terms,
            None,
            Until { token, grace, deadline },
            in_use,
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
        if written_off.is_none() {
            self.remember_return(no);
        }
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

/// Rejects a request for a loan that has details which only an acquire may have.
pub(crate) fn check_loan_details(request: &SeatRequest<'_>) -> Result<(), Rejection> {
    let has_hash = request.hardware_hash.is_some() && request.lent.is_some();
    let is_of_acquire = || has_hash || request.permit.is_some() || request.may_wait;
    if request.loan.is_some() && is_of_acquire() {
        return Err(not_allowed("a loan has no mark, no permit and no ticket"));
    }
    Ok(())
}

fn check_end(terms: ResolvedLicense<'_>, until: At, at: At) -> Result<(), Rejection> {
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
