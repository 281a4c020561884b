//! Ends all sessions of a license or of a holder in batches, so that no single command takes long.
//!
//! The command removes the first batch itself. If more sessions remain, it stores a [`Closing`], and ticks remove the
//! rest. A later command that is about one of these sessions removes that session first.

use crate::activation::Deactivation;
use crate::actor::Actor;
use crate::id::{ActivationNo, HolderKey, LicenseId, Seq, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::not_found;
use crate::seat::{Closing, ENDED_AT_ONCE_MAX, EndCause};
use crate::version::Feature;

impl Ledger {
    /// Ends a license's sessions and tickets, to free their memory. The key stays valid, so the clients acquire again.
    pub(crate) fn end_sessions(&mut self, actor: Actor, license: LicenseId) -> Result<Outcome, Rejection> {
        self.license(license).ok_or(not_found(Kind::License))?;
        self.refuse_tickets(actor, license, None);
        self.close(actor, license, None, EndCause::Replaced);
        Ok(Outcome::Done)
    }

    /// Ends the sessions of a license or of one holder, except loans. After a key was replaced, it also ends the
    /// activations.
    pub(crate) fn close(&mut self, actor: Actor, license: LicenseId, holder: Option<HolderKey>, cause: EndCause) {
        let closing = Closing {
            license,
            by: self.meta.seq,
            holder,
            actor,
            cause,
        };
        let in_steps = self.supports(Feature::EndsInSteps);
        // If the license has an earlier closing, remove nothing now. That closing must finish first, so that its
        // clients get its cause and not this one.
        let most = match self.closings_of(license).next() {
            Some(_) => 0,
            None if in_steps => ENDED_AT_ONCE_MAX,
            None => usize::MAX,
        };
        if !self.remove_closed(&closing, most) {
            self.sessions.closings.put(closing);
        }
    }

    /// Removes up to `most` sessions and activations of the license's oldest closing.
    pub(crate) fn continue_closing(&mut self, license: LicenseId, most: usize) {
        let oldest = self.closings_of(license).next().cloned();
        if let Some(closing) = oldest
            && self.remove_closed(&closing, most)
        {
            self.sessions.closings.remove((license, closing.by));
        }
    }

    /// Removes up to `most` sessions and activations of a closing. Returns true if none are left.
    fn remove_closed(&mut self, closing: &Closing, most: usize) -> bool {
        let Closing { license, actor, .. } = *closing;
        let first = closing.holder.map(|holder| (holder, SessionNo::default()));
        let sessions = self
            .sessions_of(license, first)
            .take_while(|session| closing.holder.is_none_or(|holder| holder == session.holder))
            .filter(|session| closing.covers(session) && self.loan(session.no).is_none());
        let sessions: Vec<_> = sessions.map(|session| session.no).take(most).collect();
        let activations = self.activations.of(license, None).map(|row| row.no);
        let closed = activations.take_while(|no| self.is_closed(license, *no));
        let activations: Vec<_> = closed.take(most - sessions.len()).collect();
        for no in &sessions {
            self.end_session(actor, *no, closing.cause.clone());
        }
        for no in &activations {
            self.deactivate(actor, license, *no, Deactivation::KeyReplaced);
        }
        sessions.len() + activations.len() < most
    }

    /// Removes a session if a closing has ended it.
    pub(crate) fn remove_if_closed(&mut self, no: SessionNo) {
        if let Some(Closing { actor, cause, .. }) = self.closing_of(no).cloned() {
            self.end_session(actor, no, cause);
        }
    }

    /// Removes the activations that `find` returns, as long as a closing has ended them.
    pub(crate) fn remove_closed_activations(
        &mut self,
        license: LicenseId,
        find: impl Fn(&Self) -> Option<ActivationNo>,
    ) {
        let Some(actor) = self.closings_of(license).next().map(|closing| closing.actor) else {
            return;
        };
        while let Some(no) = find(self).filter(|no| self.is_closed(license, *no)) {
            for session in self.sessions.of_holder(license, no.holder()).to_vec() {
                self.remove_if_closed(session);
            }
            self.deactivate(actor, license, no, Deactivation::KeyReplaced);
        }
    }

    /// The closing that has ended a session, if the session's row is still stored as live.
    pub(crate) fn closing_of(&self, no: SessionNo) -> Option<&Closing> {
        self.sessions.closings.iter().next()?;
        let session = self.session(no).filter(|_| self.loan(no).is_none())?;
        self.closings_of(session.license)
            .find(|closing| closing.covers(session))
    }

    /// Whether an activation has ended because it was created before the license's key was last replaced together with
    /// its sessions.
    pub(crate) fn is_closed(&self, license: LicenseId, no: ActivationNo) -> bool {
        no.get() < self.turnover(license).closed_by.get()
    }

    /// Whether ticks are still removing sessions or activations of a license that a command has ended.
    pub fn is_closing(&self, license: LicenseId) -> bool {
        self.closings_of(license).next().is_some()
    }

    fn closings_of(&self, license: LicenseId) -> impl Iterator<Item = &Closing> {
        let range = (license, Seq::default())..=(license, Seq::new(u64::MAX));
        self.sessions.closings.range(range)
    }
}
