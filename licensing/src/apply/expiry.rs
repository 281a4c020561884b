//! Expiry of sessions, activations, ghosts, tickets, extra seats, previous keys, stored results and usage hours.
//!
//! A command first ends all expired sessions and ghosts of its license, so that they are not counted. Ticks end the
//! rest, a limited number at a time, so that no entry takes long when many expire together.

use crate::REMEMBERED_FOR;
use crate::activation::Deactivation;
use crate::audit::AuditEvent;
use crate::command::Actor;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::session::{EndCause, EndedSession, Ghost, Session};
use crate::state::Counted;
use crate::time::Hour;

/// The maximum number of sessions, of ghosts, and of usage hours that one tick ends. Each takes about 10 µs, during
/// which all other commands wait. [`Ledger::is_behind`] asks for another tick.
const ENDED_PER_TICK_MAX: usize = 200;

/// The maximum number of ended sessions, and of stored results, that one entry deletes. It is higher than what a tick
/// ends, so that memory does not grow; each proposal adds a few.
const FORGOTTEN_PER_ENTRY_MAX: usize = 400;

impl Ledger {
    /// Ends what has expired, the oldest deadline first.
    pub(super) fn tick(&mut self) -> Outcome {
        for _ in 0..ENDED_PER_TICK_MAX {
            if let Some(no) = self.sessions.overdue(self.meta.session_time) {
                self.end_session(Actor::System, no, EndCause::Expired);
            } else if let Some(no) = self.sessions.outliving(self.meta.at) {
                self.end_session(Actor::System, no, EndCause::LicenseEnded);
            } else if let Some((license, no)) = self.activations.overdue(self.meta.session_time) {
                self.deactivate(Actor::System, license, no, Deactivation::Unheard);
            } else if let Some(no) = self.sharing.holdings.over(self.meta.at) {
                self.end_ghost_holding(no);
            } else if let Some(no) = self.sharing.queues.due(self.meta.session_time) {
                self.advance_ticket(no);
            } else {
                break;
            }
        }
        let at = self.meta.at;
        at_most(ENDED_PER_TICK_MAX, || {
            let over = self.ghosts.over(at);
            over.and_then(|(license, holder)| self.remove_ghost(license, holder))
                .is_some()
        });
        at_most(ENDED_PER_TICK_MAX, || self.people.end_one(at));
        at_most(ENDED_PER_TICK_MAX, || {
            self.hours
                .close_one(Hour::of(at), |license| self.sessions.seats(license))
        });
        for _ in 0..ENDED_PER_TICK_MAX {
            let Some(license) = self.catalogue.temporary.due(at) else {
                break;
            };
            self.end_temporary(license);
        }
        self.drop_history();
        Outcome::Done
    }

    /// Whether expired items remain that no tick has ended yet.
    pub fn is_behind(&self) -> bool {
        let (at, now) = (self.meta.at, self.meta.session_time);
        self.sessions.overdue(now).is_some()
            || self.sessions.outliving(at).is_some()
            || self.activations.overdue(now).is_some()
            || self.ghosts.over(at).is_some()
            || self.sharing.holdings.over(at).is_some()
            || self.sharing.queues.due(now).is_some()
            || self.catalogue.temporary.due(at).is_some()
            || self.hours.over(Hour::of(at)).is_some()
    }

    /// Ends everything of a license that has expired, serves its queue, and returns its seats in use. Sessions of an
    /// expired license are left to ticks and their own heartbeats, because its seats are not counted.
    pub(super) fn settle(&mut self, license: LicenseId) -> u32 {
        self.end_temporary(license);
        self.end_additions(license);
        self.settle_over_seats(license);
        while let Some(holder) = self.ghosts.over_of(license, self.meta.at) {
            self.remove_ghost(license, holder);
        }
        while let Some(no) = self.sessions.overdue_of(license, self.meta.session_time) {
            self.end_session(Actor::System, no, EndCause::Expired);
        }
        while let Some(no) = self.sharing.holdings.over_of(license, self.meta.at) {
            self.end_ghost_holding(no);
        }
        while let Some(no) = self.sharing.queues.due_of(license, self.meta.session_time) {
            self.advance_ticket(no);
        }
        self.serve_queues();
        self.sessions.seats(license)
    }

    /// Ends a live session. Every end of a session goes through this function.
    pub(super) fn end_session(&mut self, actor: Actor, no: SessionNo, cause: EndCause) {
        let Some(license) = self.sessions.live.get(no).map(|session| session.license) else {
            return;
        };
        self.count(license, counted(&cause));
        let Some(session) = self.sessions.remove(no) else {
            return;
        };
        self.identities.users.remove(no);
        let (at, now) = (self.meta.at, self.meta.session_time);
        let mut forget_at = now.after(REMEMBERED_FOR);
        if let Some(until) = self.end_holding(&session, &cause) {
            forget_at = forget_at.max(now.after(until.since(at)));
        }
        let is_last = self.sessions.of_holder(license, session.holder).is_empty();
        let keeps_seat = self.activations.below(license, session.holder).is_some();
        if cause == EndCause::Expired && session.grace_until > at && is_last && !keeps_seat {
            let grace_until = session.grace_until;
            self.ghosts.add(Ghost {
                license,
                holder: session.holder,
                session: no,
                grace_until,
            });
            forget_at = forget_at.max(now.after(grace_until.since(at)));
            self.machines.keep_for_ghost(no);
        } else {
            self.machines.remove(no);
        }
        let name = session.hash.public();
        self.record_of_client(
            actor,
            session.client.as_deref(),
            AuditEvent::Ended {
                license,
                session: name,
                no,
                cause: cause.clone(),
            },
        );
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

    /// Ends a holder's ghost before the end of its grace period. From then on, the expired session is deleted like any
    /// other: only sessions of ghosts are kept longer.
    pub(super) fn end_ghost(&mut self, license: LicenseId, holder: HolderKey) {
        if let Some(ghost) = self.remove_ghost(license, holder)
            && self.holding(ghost.session).is_none()
        {
            let forget_at = self.meta.session_time.after(REMEMBERED_FOR);
            self.sessions.forget_by(ghost.session, forget_at);
        }
    }

    fn remove_ghost(&mut self, license: LicenseId, holder: HolderKey) -> Option<Ghost> {
        let ghost = self.ghosts.remove(license, holder)?;
        self.machines.remove(ghost.session);
        self.touch_queue(license);
        Some(ghost)
    }

    /// Deletes outdated sessions and results. They can no longer be found even before this; it only frees memory.
    pub(crate) fn forget(&mut self, proposals: usize) {
        let now = self.meta.session_time;
        let most = FORGOTTEN_PER_ENTRY_MAX + 2 * proposals;
        at_most(most, || self.sessions.forget_one(now));
        at_most(most, || self.answers.forget_one(now));
    }
}

/// Repeats a step until it finds nothing more to do, at most `max` times.
fn at_most(max: usize, mut step: impl FnMut() -> bool) {
    for _ in 0..max {
        if !step() {
            return;
        }
    }
}

const fn counted(cause: &EndCause) -> Counted {
    match cause {
        EndCause::Released | EndCause::Replaced => Counted::Release,
        EndCause::Expired => Counted::Expiry,
        EndCause::Revoked { .. } | EndCause::LicenseEnded => Counted::Revocation,
    }
}
