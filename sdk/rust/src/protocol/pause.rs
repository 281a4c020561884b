//! The events by which a running application leaves its session, for a pause or a loan, and comes back.

use super::{Action, HANDOVER_SECONDS, HeldLoan, Kept, Phase, Protocol, Standing};
use crate::clock::Reading;

/// A seat pauses only with a token that it has got within this time.
const FRESH_SECONDS: f64 = 5.0;

impl Protocol {
    /// What the application sees. A paused seat stays so until its acquire has succeeded.
    pub(crate) fn shown(&self) -> Standing {
        match self.paused.clone().filter(|_| self.is_resuming()) {
            Some(paused) => Standing {
                position: self.standing.position,
                ..paused
            },
            None => self.standing.clone(),
        }
    }

    pub(crate) fn is_resuming(&self) -> bool {
        self.paused.is_some() && self.standing.phase == Phase::Starting
    }

    /// The application wants a seat with the license's current terms now. `loan` is the machine's latest one.
    pub(crate) fn hurry(&mut self, now: &Reading, loan: Option<HeldLoan>) -> Vec<Action> {
        let loan = loan.filter(|loan| loan.token.life_left(now) > HANDOVER_SECONDS);
        match (self.standing.phase, loan) {
            (Phase::Paused, loan) => {
                let kept = Kept {
                    token: self.standing.token.clone().filter(|_| self.resumes_offline),
                    leftover: self.kept.leftover.take(),
                    loan,
                    ..Kept::default()
                };
                return self.start(now, kept);
            }
            (Phase::Holding, Some(loan)) => {
                self.due = None;
                let leave = self.leave_session();
                self.actions.extend(leave);
                self.count(self.loan.clone().unwrap_or(loan), now);
                return self.take_actions();
            }
            (Phase::Holding, None) => self.due = self.due.map(|_| now.boot),
            _ => {}
        }
        self.woke(now)
    }

    /// After how long without work the seat pauses; `None` unless it has a session whose server answers.
    pub(crate) fn idle_seconds(&self) -> Option<f64> {
        let seat = &self.standing;
        let has_session = seat.phase == Phase::Holding && !seat.is_failing && self.session.is_some();
        let token = seat.token.as_ref().filter(|_| has_session)?;
        token.allowance.usage.idle_seconds.map(f64::from)
    }

    /// `false` if a heartbeat must come first, so that the grace counts from the pause. After a sleep, the session has
    /// ended anyway, and a heartbeat would take a seat that nobody needs.
    pub(crate) fn is_ready_to_pause(&self, now: &Reading) -> bool {
        now.boot - self.saved < FRESH_SECONDS || self.standing.life_left(now) <= 0.0
    }

    /// The application has been idle for [`Self::idle_seconds`].
    pub(crate) fn pause(&mut self, now: &Reading) -> Vec<Action> {
        let leave = self.leave_session();
        self.resumes_offline =
            (self.standing.token.as_ref()).is_some_and(|token| token.allowance.usage.resumes_offline);
        (self.standing.phase, self.standing.error, self.due) = (Phase::Paused, None, None);
        self.paused = Some(self.standing.clone());
        self.settle(now);
        self.actions.extend(leave);
        self.take_actions()
    }

    /// The next acquire names the session in `replaces`, in case its release is missed.
    fn leave_session(&mut self) -> Option<Action> {
        let keeps_token = self.standing.token.as_ref()?.allowance.starts_offline();
        let session = self.session.take()?;
        self.kept = Kept {
            leftover: Some(session.clone()),
            ..Kept::default()
        };
        self.use_new_request_id();
        let release = self.single_release(self.rounds.url, session);
        Some(Action::LeaveSession { release, keeps_token })
    }
}
