//! The states of a seat, and how they follow from its token and the clocks.

use std::fmt;
use std::sync::Arc;

use trust::OfflineMode;

use super::high_water_mark::HighWaterMark;
use crate::allowance::Allowance;
use crate::clock::Reading;
use crate::error::Error;
use crate::permit::HeldPermit;

/// The state of a seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum State {
    /// No seat is held: it is not acquired yet, or it was released.
    Idle,
    /// The seat is held: the server answers, or the seat is borrowed or activated.
    Active,
    /// The token is still valid, but no server answered the last call.
    Degraded,
    /// The session has ended, and the offline grace is still running. The seat's reason says why there is no new one.
    Grace,
    /// The seat is lost.
    Lost,
    /// The application was idle, and has given its seat back. [`Seat::working`](crate::Seat::working) takes one again.
    Paused,
}

impl State {
    /// Whether the licensed work may continue.
    pub const fn is_entitled(self) -> bool {
        matches!(self, Self::Active | Self::Degraded | Self::Grace | Self::Paused)
    }
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Idle => "idle",
            Self::Active => "active",
            Self::Degraded => "degraded",
            Self::Grace => "grace",
            Self::Lost => "lost",
            Self::Paused => "paused",
        })
    }
}

/// A change of a seat's state.
///
/// In the grace, a change of the cause is reported too: the server begins to refuse a seat, or stops answering. A
/// change of the license's terms, such as a new plan, is reported with `previous` equal to `state`.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct StateChange {
    /// The state before.
    pub previous: State,
    /// The state now.
    pub state: State,
    /// The error that caused the change, if there was one.
    pub reason: Option<Error>,
}

impl StateChange {
    pub(crate) fn log(&self) {
        let reason = self.reason.as_ref().map(|reason| format!(": {reason}"));
        log::info!("Seat: {} → {}{}", self.previous, self.state, reason.unwrap_or_default());
    }
}

/// What the protocol is doing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Phase {
    #[default]
    Idle,
    Starting,
    Holding,
    Paused,
    Over,
    Releasing,
}

/// A verified token, and how much of it is used.
#[derive(Clone)]
pub(crate) struct Token {
    pub(crate) allowance: Arc<Allowance>,
    pub(crate) high_water_mark: HighWaterMark,
}

impl Token {
    /// For how many seconds the token is still valid.
    pub(crate) fn life_left(&self, now: &Reading) -> f64 {
        self.allowance.expires_at() - self.high_water_mark.reached_by(now)
    }

    /// How many seconds of offline grace are left. The token's life is a part of it.
    pub(crate) fn grace_left(&self, now: &Reading) -> f64 {
        self.allowance.grace_ends_at() - self.high_water_mark.reached_by(now)
    }

    pub(crate) fn with_high_water_mark(&self, high_water_mark: HighWaterMark) -> Self {
        Self {
            allowance: self.allowance.clone(),
            high_water_mark,
        }
    }
}

/// A snapshot from which the seat's state is calculated.
#[derive(Clone, Default)]
pub(crate) struct Standing {
    pub(crate) phase: Phase,
    pub(crate) token: Option<Token>,
    /// The permit of an activated machine, which has no token.
    pub(crate) permit: Option<HeldPermit>,
    /// Whether the last round of calls ended without an answer.
    pub(crate) is_failing: bool,
    /// Why the server refused a new seat after the session had ended.
    pub(crate) refusal: Option<Error>,
    /// The last error.
    pub(crate) error: Option<Error>,
    /// When the server last granted a token, on this machine's wall clock.
    pub(crate) answered_at: Option<f64>,
    /// The position in the queue, while the acquire waits there.
    pub(crate) position: Option<u32>,
}

impl Standing {
    pub(crate) fn of(phase: Phase, token: Option<Token>, error: Option<Error>) -> Self {
        Self {
            phase,
            token,
            error,
            ..Self::default()
        }
    }

    /// The state at `now`. A token ends by the clock, even if no thread was running.
    pub(crate) fn state(&self, now: &Reading) -> State {
        if let (Phase::Holding, Some(held)) = (self.phase, &self.permit) {
            return if held.has_run_out(now) {
                State::Lost
            } else {
                State::Active
            };
        }
        let token = match (self.phase, &self.token) {
            (Phase::Holding, Some(token)) => token,
            (Phase::Over | Phase::Holding, _) => return State::Lost,
            (Phase::Paused, _) => return State::Paused,
            _ => return State::Idle,
        };
        if self.refusal.is_none() && token.life_left(now) > 0.0 {
            return if self.is_failing {
                State::Degraded
            } else {
                State::Active
            };
        }
        // After a refusal, only a lenient client may use its grace. A strict token has none.
        let may_use_grace = self.refusal.is_none() || token.allowance.claims.offline == OfflineMode::Lenient;
        if may_use_grace && token.grace_left(now) > 0.0 {
            State::Grace
        } else {
            State::Lost
        }
    }

    /// Why the state is not `Active` at `now`.
    pub(crate) fn reason(&self, now: &Reading) -> Option<Error> {
        let run_out = || Some(self.permit.as_ref()?.why_invalid());
        (self.state(now) != State::Active).then(|| self.cause().cloned().or_else(run_out))?
    }

    /// The refusal of a new seat, if the last round of calls ended with it.
    pub(super) fn present_refusal(&self) -> Option<&Error> {
        self.refusal
            .as_ref()
            .filter(|_| self.phase == Phase::Holding && !self.is_failing)
    }

    /// The last error. A refusal takes precedence over the error of a server that is down.
    pub(super) fn cause(&self) -> Option<&Error> {
        self.present_refusal().or(self.error.as_ref())
    }

    /// Why the last round of calls gave no token.
    pub(crate) fn failure(&self) -> Option<Error> {
        self.cause()
            .filter(|_| self.is_failing || self.refusal.is_some())
            .cloned()
    }

    /// Whether the stored token stays until a server has confirmed the release.
    pub(crate) fn outlasts_release(&self) -> bool {
        self.phase == Phase::Holding
            && self
                .token
                .as_ref()
                .is_some_and(|token| token.allowance.is_plain_lenient())
    }

    pub(crate) fn life_left(&self, now: &Reading) -> f64 {
        self.token.as_ref().map_or(0.0, |token| token.life_left(now))
    }
}
