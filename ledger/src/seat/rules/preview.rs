//! What an acquire would do, without applying it. It uses the same checks as the command.

use crate::command::{Command, Proposal};
use crate::id::SessionNo;
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::seat::SeatRequest;

/// What an acquire would do as the next command, at the time of the last entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Preview {
    /// The request would be refused.
    Refusal(Rejection),
    /// The request repeats the request of this session, and has the effect of a heartbeat.
    Heartbeat(SessionNo),
    /// The request may get a session, a permit or a ticket. The result is known only after it is applied.
    Undecided,
}

impl Ledger {
    /// What a proposal would do if it is an acquire and arrives in time. Changes nothing.
    pub fn preview(&self, proposal: &Proposal) -> Preview {
        let Some(request) = proposal.command.acquire() else {
            return Preview::Undecided;
        };
        match self.stored_result(proposal) {
            Some(Ok(Outcome::Rejected(rejection)) | Err(rejection)) => Preview::Refusal(rejection),
            Some(Ok(_)) => Preview::Undecided,
            None => self.preview_new(&request).unwrap_or_else(Preview::Refusal),
        }
    }

    /// Whether an acquire finds too few seats or units while its license has a backlog of ended sessions. It may
    /// succeed after ticks have removed them.
    pub fn waits_for_ticks(&self, command: &Command) -> bool {
        let request = command.acquire().filter(|request| self.has_backlog(request.license));
        request.is_some_and(|request| {
            let checked = self.check_request(&request).and_then(|()| self.check_claim(&request));
            checked.is_err_and(|rejection| rejection.depends_on_sessions())
        })
    }

    fn preview_new(&self, request: &SeatRequest<'_>) -> Result<Preview, Rejection> {
        self.check_request(request)?;
        if self.is_sale_due(request.license) {
            return Ok(Preview::Undecided);
        }
        let has_overdue = self.has_overdue(request.license);
        match self.repeated(request) {
            // The session that uses this request id may have expired. Applying the command would end it first, so the
            // result is not known.
            Err(Rejection::RequestIdReused) if has_overdue => return Ok(Preview::Undecided),
            repeated => {
                if let Some(no) = repeated? {
                    return Ok(Preview::Heartbeat(no));
                }
            }
        }
        match self.check_claim(request) {
            Err(rejection) if !(has_overdue && rejection.depends_on_sessions()) => Err(rejection),
            _ => Ok(Preview::Undecided),
        }
    }
}
