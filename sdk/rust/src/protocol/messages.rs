//! The messages between the protocol and the engine: calls, their outcomes, and actions.

use super::standing::{StateChange, Token};
use crate::allowance::Allowance;
use crate::error::Error;

/// With these codes the command was certainly not executed. After any other failed acquire the outcome is unknown.
const NOT_DONE: [&str; 4] = ["NO_LEADER", "OVERLOADED", "PROVIDER_UNAVAILABLE", "RATE_LIMITED"];

/// One attempt at one server.
#[derive(Clone)]
pub(crate) struct Call {
    pub(crate) request: Request,
    pub(crate) url: usize,
    pub(crate) timeout: f64,
}

#[derive(Clone)]
pub(crate) enum Request {
    Acquire {
        request_id: String,
        replaces: Option<String>,
        may_wait: bool,
        /// Whether the seat was paused until now.
        resumes: bool,
    },
    /// A long poll of the queue, which the server may hold for `seconds`. `position` is the last position that the
    /// client has seen.
    Wait {
        ticket: String,
        position: Option<u32>,
        seconds: u32,
    },
    Heartbeat {
        session_id: String,
    },
    Release {
        session_id: String,
    },
}

impl Call {
    pub(crate) const fn is_acquire(&self) -> bool {
        matches!(self.request, Request::Acquire { .. })
    }

    pub(crate) const fn is_poll(&self) -> bool {
        matches!(self.request, Request::Wait { .. })
    }

    pub(crate) const fn may_wait(&self) -> bool {
        matches!(self.request, Request::Acquire { may_wait: true, .. })
    }
}

pub(crate) enum Outcome {
    /// The server granted the seat, and its answer was verified. `leader` is the index of the server to which the call
    /// was forwarded, if that server is in the list.
    Granted {
        allowance: Box<Allowance>,
        leader: Option<usize>,
    },
    Queued(Queued),
    /// The server confirmed a release.
    Done,
    /// The server has refused the request.
    Denied(Error),
    Missed(Missed),
}

/// The request has a place in the queue.
pub(crate) struct Queued {
    pub(crate) position: u32,
    pub(crate) is_ready: bool,
    /// The ticket. Only the answer to an acquire contains it.
    pub(crate) ticket: Option<String>,
    pub(crate) retry_after: Option<f64>,
}

/// There was no valid answer.
pub(crate) struct Missed {
    pub(crate) error: Error,
    /// Whether the server may have executed the call.
    pub(crate) maybe_sent: bool,
    /// The session in an acquire's answer that could not be verified: the server may hold it.
    pub(crate) session_id: Option<String>,
}

impl Missed {
    pub(crate) const fn new(error: Error, maybe_sent: bool) -> Self {
        Self {
            error,
            maybe_sent,
            session_id: None,
        }
    }
}

impl Outcome {
    /// The outcome of a call that the server answered with a problem.
    pub(crate) fn of_problem(error: Error) -> Self {
        if error.is_refusal() {
            return Self::Denied(error);
        }
        let maybe_sent = !NOT_DONE.contains(&error.code());
        Self::Missed(Missed::new(error, maybe_sent))
    }
}

/// The token of a borrowed seat, and its return code.
#[derive(Clone)]
pub(crate) struct HeldLoan {
    pub(crate) code: String,
    pub(crate) token: Token,
}

/// Why the last token was deleted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Deleted {
    Released,
    Refused,
}

/// The content of the state directory at the start.
#[derive(Default)]
pub(crate) struct Kept {
    pub(crate) token: Option<Token>,
    /// The session id that a crashed or exited process left behind.
    pub(crate) leftover: Option<String>,
    pub(crate) loan: Option<HeldLoan>,
    /// Why there is no token.
    pub(crate) deleted: Option<Deleted>,
    /// Whether a token or a loan is not used, because it is for other units or serves another process.
    pub(crate) has_unusable: bool,
    /// The error text about a valid loan that does not cover the requested units.
    pub(crate) other_loan: Option<String>,
}

pub(crate) enum Action {
    /// Make this call and report its outcome.
    Send(Call),
    /// Make this release once, and ignore its outcome.
    GiveBack(Call),
    /// Write the state file.
    Save(Token),
    /// Delete the stored token, unless it is kept for an offline start. Nothing is saved after this.
    Forget,
    /// Delete the stored token, because a server has refused a seat. The token of a later grant is saved again.
    Discard {
        /// Whether to invalidate a token that another process owns, too. False for a limit error while that token is
        /// valid, because the other process may hold the seat.
        is_for_all: bool,
    },
    /// Keep the stored token for an offline start. Its session has ended.
    Keep,
    /// End a session while the application runs on: keep or delete its stored token, and then make the release once.
    LeaveSession {
        release: Call,
        keeps_token: bool,
    },
    /// Save the used time of this loan, and report whether the machine still has it and which loan ends last.
    CheckLoan(HeldLoan),
    Announce(StateChange),
    /// Report the new position in the queue to the application.
    Moved(u32),
    /// The acquire has succeeded.
    Started,
    /// The acquire has failed; the protocol is idle again.
    Failed(Error),
    /// The release has ended; the protocol is idle again.
    Released(Ending),
}

/// How a release ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    /// The server has confirmed the release, or there was nothing to release.
    Confirmed,
    /// The server may have received the release. If not, the seat becomes free when its ttl ends.
    Unknown,
    /// The server has certainly not received the release.
    Unsent,
}
