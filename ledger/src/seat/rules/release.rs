//! Ending sessions: by their client or by an operator.

use std::sync::Arc;

use crate::actor::Actor;
use crate::catalogue::rules::usable::check_usable;
use crate::id::{SessionHash, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::seat::{EndCause, EndedSession, SessionState};
use crate::validate;
use crate::version::Feature;

impl Ledger {
    /// Ends a session for its client. Releasing it again changes nothing and is not an error.
    pub(crate) fn release(&mut self, actor: Actor, no: SessionNo) -> Result<Outcome, Rejection> {
        self.settle_license_of(no);
        self.check_not_borrowed(no)?;
        match self.state(no)? {
            SessionState::Live(_) => {
                self.end_session(actor, no, EndCause::Released);
                Ok(Outcome::Released { by_this: true })
            }
            SessionState::Ended(ended) => {
                self.end_grace(ended.license, ended.holder, no);
                Ok(Outcome::Released { by_this: false })
            }
        }
    }

    /// Ends a session for an operator. If a customer has already ended the session, staff can use this to stop it from
    /// counting as an offline app.
    pub(crate) fn revoke_session(
        &mut self,
        actor: Actor,
        no: SessionNo,
        reason: &Arc<str>,
    ) -> Result<Outcome, Rejection> {
        validate::reason(reason)?;
        self.settle_license_of(no);
        self.check_not_borrowed(no)?;
        match self.state(no)? {
            SessionState::Live(_) => {
                self.end_session(
                    actor,
                    no,
                    EndCause::Revoked {
                        reason: Arc::clone(reason),
                    },
                );
                Ok(Outcome::Done)
            }
            SessionState::Ended(ended) if self.is_staff(actor) && self.counts_after_revocation(ended) => {
                self.end_grace(ended.license, ended.holder, no);
                Ok(Outcome::Done)
            }
            SessionState::Ended(ended) => Err(self.why_ended(ended)),
        }
    }

    /// Whether a customer has ended this session, and it still counts as an offline app or keeps units.
    pub fn counts_after_revocation(&self, ended: &EndedSession) -> bool {
        let offline_app = self.offline_apps.get(ended.license, ended.holder);
        let counts =
            offline_app.is_some_and(|offline_app| offline_app.session == ended.no) || self.holding(ended.no).is_some();
        counts && matches!(ended.cause, EndCause::Revoked { .. }) && self.supports(Feature::CountedRevocations)
    }

    /// The rejection that a session's next heartbeat would get, if acquiring again would not help: a person has ended
    /// the session, or its license cannot be used.
    pub fn final_refusal(&self, hash: &SessionHash) -> Option<Rejection> {
        let license = match self.session_by_hash(hash)? {
            SessionState::Live(session) => match self.closing_of(session.no).map(|closing| &closing.cause) {
                Some(EndCause::Revoked { reason }) => {
                    let reason = Arc::clone(reason);
                    return Some(Rejection::SessionRevoked { reason });
                }
                _ => session.license,
            },
            SessionState::Ended(ended) if matches!(ended.cause, EndCause::Revoked { .. }) => {
                return Some(self.why_ended(ended));
            }
            SessionState::Ended(ended) => ended.license,
        };
        check_usable(self.catalogue.known_terms(license), self.meta.at).err()
    }

    /// Settles the license of a session. This ends the license's expired sessions, which may include this one.
    fn settle_license_of(&mut self, no: SessionNo) {
        if let Some(license) = self.sessions.live.get(no).map(|session| session.license) {
            self.settle(license);
            self.settle_session(no);
        }
    }

    fn state(&self, no: SessionNo) -> Result<SessionState<'_>, Rejection> {
        self.sessions
            .state(no, self.meta.session_time)
            .ok_or(Rejection::SessionNotFound)
    }
}
