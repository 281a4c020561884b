//! Expiry of sessions, activations, ghosts, tickets, extra seats, previous keys, stored results and usage hours.
//!
//! A command first ends all expired sessions and ghosts of its license, so that they are not counted. Ticks end the
//! rest, a limited number at a time, so that no entry takes long when many expire together.

use crate::activation::Deactivation;
use crate::actor::Actor;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::EndCause;
use crate::time::Hour;

/// The maximum number of sessions, of ghosts, and of usage hours that one tick ends. Each takes about 10 µs, during
/// which all other commands wait. [`Ledger::is_behind`] asks for another tick.
const ENDED_PER_TICK_MAX: usize = 200;

/// The maximum number of ended sessions, and of stored results, that one entry deletes. It is higher than what a tick
/// ends, so that memory does not grow; each proposal adds a few.
const FORGOTTEN_PER_ENTRY_MAX: usize = 400;

impl Ledger {
    /// Ends what has expired, the oldest deadline first.
    pub(crate) fn tick(&mut self) -> Outcome {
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
    pub(crate) fn settle(&mut self, license: LicenseId) -> u32 {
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
