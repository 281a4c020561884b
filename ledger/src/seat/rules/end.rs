//! The end of a session, and the offline app that it may leave.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::OfflineMode;
use crate::history::state::Counted;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::seat::{EndCause, EndedSession, OfflineApp, Session};
use crate::time::REMEMBERED_FOR;
use crate::version::Feature;

impl Ledger {
    /// Ends a live session. Every end of a session goes through this function.
    pub(crate) fn end_session(&mut self, actor: Actor, no: SessionNo, cause: EndCause) {
        let Some(license) = self.sessions.live.get(no).map(|session| session.license) else {
            return;
        };
        self.count(license, counted(&cause));
        // A release shows that the application ran until now. The late return of a loan does not.
        let is_confirmed = cause == EndCause::Released && self.loan(no).is_none();
        let is_recorded = !is_confirmed && self.supports(Feature::ConfirmedUse);
        let unconfirmed_since = is_recorded.then(|| self.unconfirmed_since(no)).flatten();
        let Some(session) = self.sessions.remove(no) else {
            return;
        };
        self.identities.remove_user(license, no);
        self.machines.computers.remove(no);
        let (at, now) = (self.meta.at, self.meta.session_time);
        let mut forget_at = now.after(REMEMBERED_FOR);
        let runs_on = session.grace_until > at && self.counts_on(actor, license, &cause);
        if let Some(until) = self.end_holding(&session, runs_on) {
            forget_at = forget_at.max(now.after(until.since(at)));
        }
        let is_last = self.sessions.of_holder(license, session.holder).is_empty();
        let keeps_seat = self.activations.of_holder(license, session.holder).is_some();
        if runs_on && is_last && !keeps_seat {
            let grace_until = session.grace_until;
            self.offline_apps.add(OfflineApp {
                license,
                holder: session.holder,
                session: no,
                grace_until,
            });
            forget_at = forget_at.max(now.after(grace_until.since(at)));
            self.machines.keep_for_offline_app(no);
        } else {
            self.machines.remove(no);
        }
        let name = session.hash.public();
        self.record_with_host(
            actor,
            session.client.as_ref().and_then(|it| it.hostname()).map(Arc::from),
            AuditEvent::Ended {
                license,
                session: name,
                no,
                cause: cause.clone(),
            },
        );
        if let Some(until) = unconfirmed_since {
            let event = AuditEvent::Unconfirmed {
                license,
                session: name,
                no,
                until,
            };
            self.record(actor, event);
        }
        let Session { hash, holder, .. } = session;
        self.sessions.remember(EndedSession {
            no,
            hash,
            license,
            holder,
            cause,
            ended_at: at,
            forget_at,
        });
    }

    /// Whether the client of an ended session counts as an offline app for the rest of its grace period, because it may
    /// not know of the end. This includes sessions that a customer ends, who could otherwise run uncounted copies. It
    /// excludes sessions that staff end.
    fn counts_on(&self, actor: Actor, license: LicenseId, cause: &EndCause) -> bool {
        match (cause, actor) {
            (EndCause::Expired, _) => true,
            (EndCause::Revoked { .. }, Actor::Person(_) | Actor::Token(_)) => {
                let terms = self.catalogue.known_terms(license);
                let has_grace = terms.activation.is_none() && terms.plan.terms.offline != OfflineMode::Strict;
                has_grace && self.supports(Feature::CountedRevocations) && !self.is_staff(actor)
            }
            _ => false,
        }
    }

    /// Removes the offline app of an ended session, because its client is known to have stopped. An offline app that a
    /// later session of the same holder left is kept.
    pub(crate) fn end_grace(&mut self, license: LicenseId, holder: HolderKey, no: SessionNo) {
        if self
            .offline_apps
            .get(license, holder)
            .is_some_and(|offline_app| offline_app.session == no)
        {
            self.end_offline_app(license, holder);
        }
        self.end_offline_app_holding(no);
    }

    /// Ends a holder's offline app before its grace period ends. Its expired session, which was kept for the offline
    /// app, is then deleted after the usual time.
    pub(crate) fn end_offline_app(&mut self, license: LicenseId, holder: HolderKey) {
        if let Some(offline_app) = self.remove_offline_app(license, holder)
            && self.holding(offline_app.session).is_none()
        {
            let forget_at = self.meta.session_time.after(REMEMBERED_FOR);
            self.sessions.forget_by(offline_app.session, forget_at);
        }
    }

    pub(crate) fn remove_offline_app(&mut self, license: LicenseId, holder: HolderKey) -> Option<OfflineApp> {
        let offline_app = self.offline_apps.remove(license, holder)?;
        self.machines.remove(offline_app.session);
        self.touch_queue(license);
        Some(offline_app)
    }
}

const fn counted(cause: &EndCause) -> Counted {
    match cause {
        EndCause::Released | EndCause::Replaced => Counted::Release,
        EndCause::Expired => Counted::Expiry,
        EndCause::Revoked { .. } | EndCause::LicenseEnded => Counted::Revocation,
    }
}
