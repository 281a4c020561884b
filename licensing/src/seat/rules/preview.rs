//! What an acquire would do, without applying it. It uses the same checks as the command.

use crate::command::Proposal;
use crate::id::{LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::seat::Asked;

/// What an acquire would do as the next command, at the time of the last entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Preview {
    /// It would be refused.
    Refusal(Rejection),
    /// It repeats the request of this session, and has the effect of a heartbeat.
    Heartbeat(SessionNo),
    /// It may start a session, or get a permit or a ticket. Only applying it decides.
    Undecided,
}

impl Ledger {
    /// What a proposal would do if it is an acquire and arrives in time. Changes nothing.
    pub fn preview(&self, proposal: &Proposal) -> Preview {
        let Some(asked) = proposal.command.acquire() else {
            return Preview::Undecided;
        };
        match self.stored_result(proposal) {
            Some(Ok(Outcome::Rejected(rejection))) => Preview::Refusal(rejection.clone()),
            Some(Ok(_)) => Preview::Undecided,
            Some(Err(rejection)) => Preview::Refusal(rejection),
            None => self.preview_new(asked).unwrap_or_else(Preview::Refusal),
        }
    }

    fn preview_new(&self, asked: Asked<'_>) -> Result<Preview, Rejection> {
        self.check_asked(asked)?;
        let has_overdue = self.has_overdue(asked.ask.license);
        match self.repeated(asked) {
            // The session with this id may be the overdue one.
            Err(Rejection::RequestIdReused) if has_overdue => return Ok(Preview::Undecided),
            repeated => {
                if let Some(no) = repeated? {
                    return Ok(Preview::Heartbeat(no));
                }
            }
        }
        match self.check_claim(asked) {
            Err(rejection) if !(has_overdue && depends_on_sessions(&rejection)) => Err(rejection),
            _ => Ok(Preview::Undecided),
        }
    }

    /// Whether a command would first end a session, a ghost, an addition or extra seats of the license, or change a ticket.
    pub(crate) fn has_overdue(&self, license: LicenseId) -> bool {
        let at = self.meta.at;
        self.sessions.overdue_of(license, self.meta.session_time).is_some()
            || self.ghosts.over_of(license, at).is_some()
            || self.sharing.holdings.over_of(license, at).is_some()
            || self.sharing.queues.due_of(license, self.meta.session_time).is_some()
            || self.has_ended_addition(license)
            || self.extra_seats(license).is_some_and(|extra| extra.until <= at)
    }
}

const fn depends_on_sessions(rejection: &Rejection) -> bool {
    matches!(
        rejection,
        Rejection::SeatLimitReached { .. }
            | Rejection::GhostLimitReached { .. }
            | Rejection::HolderLimitReached { .. }
            | Rejection::UnitLimitReached { .. }
            | Rejection::RuleLimitReached { .. }
            | Rejection::UseTooLarge { .. }
            | Rejection::QueueFull { .. }
            | Rejection::RequestIdReused
    )
}
