//! Retention of history: a number of days, or forever.

use serde::{Deserialize, Serialize};

use crate::time::{At, Span};

/// The minimum retention of sessions and refusals in days, so that a refusal on Friday can still be investigated on
/// Monday.
pub const SESSION_DAYS_MIN: u32 = 7;

/// The minimum retention of usage hours in days: the longest month, for invoices.
pub const USAGE_DAYS_MIN: u32 = 31;

/// The maximum retention in days, if it is not forever.
pub const RETENTION_DAYS_MAX: u32 = 36_500;

/// How long nothing is deleted after the setting was changed, and after the clock went forward by more than
/// [`CLOCK_STEP_MAX`]. Deletion is permanent, so there must be time to notice a mistake.
pub const DROPS_AFTER: Span = Span::from_secs(86_400);

/// A clock step of more than this may be an error.
pub const CLOCK_STEP_MAX: Span = Span::from_secs(2 * 86_400);

/// A kind of history with its own retention time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum History {
    /// Audit records of ended sessions and their users, of rejected acquires, and of sign-ins with their addresses. All
    /// other audit records are kept forever.
    Sessions,
    /// Closed usage hours.
    Usage,
}

impl History {
    /// All kinds.
    pub const ALL: [Self; 2] = [Self::Sessions, Self::Usage];

    /// The minimum retention in days.
    pub const fn days_min(self) -> u32 {
        match self {
            Self::Sessions => SESSION_DAYS_MIN,
            Self::Usage => USAGE_DAYS_MIN,
        }
    }

    /// The name of the retention setting for this kind of history.
    pub const fn field(self) -> &'static str {
        match self {
            Self::Sessions => "session_days",
            Self::Usage => "usage_days",
        }
    }

    /// The name of this kind of history in the API.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Sessions => "sessions",
            Self::Usage => "usage",
        }
    }
}

/// The retention settings and the start of the retained history. There is one row.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retention {
    /// How many days ended sessions and refusals are kept; `None`: forever.
    pub session_days: Option<u32>,
    /// How many days usage hours are kept; `None`: forever.
    pub usage_days: Option<u32>,
    /// The start of the retained history.
    pub kept_from: KeptFrom,
    /// Nothing is deleted before this time.
    pub drops_from: At,
    /// Increases with each change; 0 if it was never set.
    pub version: u32,
}

impl Retention {
    /// How many days a kind of history is kept; `None`: forever.
    pub const fn days(&self, history: History) -> Option<u32> {
        match history {
            History::Sessions => self.session_days,
            History::Usage => self.usage_days,
        }
    }
}

/// The start of the retained history; everything older was deleted. Both times are midnights in UTC and never move
/// back. They are zero if nothing was deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptFrom {
    /// Sessions that ended and refusals that occurred before this are deleted.
    pub sessions: At,
    /// Usage hours before this are deleted.
    pub usage: At,
}

impl KeptFrom {
    /// The start of a kind of retained history.
    pub const fn of(&self, history: History) -> At {
        match history {
            History::Sessions => self.sessions,
            History::Usage => self.usage,
        }
    }

    pub(crate) const fn set(&mut self, history: History, from: At) {
        match history {
            History::Sessions => self.sessions = from,
            History::Usage => self.usage = from,
        }
    }
}

/// The last midnight that is at least `days` days before `at`. Rounding to whole days means that history is deleted
/// once a day, not at every tick.
pub const fn days_before(at: At, days: u32) -> At {
    let ms = at.ms().saturating_sub(days as u64 * DAY_MS);
    At::from_ms(ms - ms % DAY_MS)
}

const DAY_MS: u64 = 86_400_000;

/// Change the retention settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetRetention {
    /// The version that the caller read; the command is rejected if it has changed.
    pub if_version: Option<u32>,
    /// How many days ended sessions and refusals are kept; `None`: forever.
    pub session_days: Option<u32>,
    /// How many days usage hours are kept; `None`: forever.
    pub usage_days: Option<u32>,
}
