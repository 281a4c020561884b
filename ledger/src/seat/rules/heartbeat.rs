//! Renewing sessions.

use crate::actor::Actor;
use crate::catalogue::rules::usable::check_usable;
use crate::history::state::Counted;
use crate::id::{ActivationNo, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Allowance, Outcome, Rejection};
use crate::seat::rules::start::allowance;
use crate::seat::{EndCause, EndedSession, Until};
use crate::version::Feature;

impl Ledger {
    /// Renews sessions, with one result for each.
    pub(crate) fn heartbeat(&mut self, actor: Actor, sessions: &[SessionNo]) -> Outcome {
        Outcome::Beats(sessions.iter().map(|no| self.beat(actor, *no)).collect())
    }

    fn beat(&mut self, actor: Actor, no: SessionNo) -> Result<Box<Allowance>, Rejection> {
        if let Some(session) = self.sessions.live.get(no) {
            let (license, is_overdue) = (session.license, session.deadline <= self.meta.session_time);
            let has_ended = is_overdue || self.closing_of(no).is_some();
            let in_use = self.settle_for_heartbeat(license);
            if !has_ended {
                return self.renew(actor, no, license, in_use);
            }
            self.settle_session(no);
        }
        let ended = self.sessions.remembered(no, self.meta.session_time);
        let ended = ended.ok_or(Rejection::SessionNotFound)?;
        let rejection = self.why_ended(ended);
        // This rejection stops the client, so it need not count as an offline app any more. The offline app of an
        // activation stays, because its permit may still be valid.
        let is_revoked = matches!(ended.cause, EndCause::Revoked { .. });
        let has_activated = ended.holder == ActivationNo::new(no.get()).holder();
        if is_revoked && !has_activated && self.supports(Feature::CountedRevocations) {
            self.end_grace(ended.license, ended.holder, no);
        }
        Err(rejection)
    }

    /// Renews a live session with the current terms of its license, or ends it if the license is no longer usable.
    /// `in_use` is the license's number of seats in use.
    pub(crate) fn renew(
        &mut self,
        actor: Actor,
        no: SessionNo,
        license: LicenseId,
        in_use: u32,
    ) -> Result<Box<Allowance>, Rejection> {
        self.check_not_borrowed(no)?;
        let at = self.meta.at;
        let mut terms = self.catalogue.known_terms(license);
        if let Err(rejection) = check_usable(terms, at) {
            self.end_session(actor, no, EndCause::LicenseEnded);
            return Err(rejection);
        }
        let mut activation = None;
        if terms.activation.is_some() {
            self.record_heartbeat_contact(actor, no)?;
            terms = self.catalogue.known_terms(license);
            let holder = self.sessions.live.get(no).map(|session| session.holder);
            activation = holder.and_then(|holder| self.activations.of_holder(license, holder));
        }
        let until = Until::of_session(terms, activation, at, self.meta.session_time);
        let session = self
            .sessions
            .renew(no, at, until)
            .expect("the caller has seen that it is live");
        let in_use = activation.map_or(in_use, |_| self.activations.count(license));
        let allowance = allowance(session, terms, activation, until, in_use);
        self.count(license, Counted::Renewal);
        Ok(allowance)
    }

    /// The response for a session that has ended.
    pub(crate) fn why_ended(&self, ended: &EndedSession) -> Rejection {
        match &ended.cause {
            EndCause::Released | EndCause::Replaced => Rejection::SessionReleased,
            EndCause::Expired => Rejection::SessionExpired,
            EndCause::Revoked { reason } => Rejection::SessionRevoked { reason: reason.clone() },
            // While the license is still unusable, the client gets the license's own rejection.
            EndCause::LicenseEnded => match check_usable(self.catalogue.known_terms(ended.license), self.meta.at) {
                Err(rejection) => rejection,
                // In the first day of an epoch, the license may have ended only because a restore lost a change. Report
                // an expiry, because clients do not retry after a revocation.
                Ok(()) if self.unsettled_until().is_some() => Rejection::SessionExpired,
                Ok(()) => Rejection::SessionRevoked {
                    reason: "its license could not be used for a while".into(),
                },
            },
        }
    }
}
