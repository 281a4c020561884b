//! The ledger's two clocks (the cluster clock and session time), and durations. All are in whole milliseconds.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! point {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub struct $name(u64);

        impl $name {
            /// The maximum.
            pub const MAX: Self = Self(u64::MAX);

            /// The time `ms` milliseconds after zero.
            pub const fn from_ms(ms: u64) -> Self {
                Self(ms)
            }

            /// Milliseconds since zero.
            pub const fn ms(self) -> u64 {
                self.0
            }

            /// The time `span` later, at most the maximum.
            #[must_use]
            pub const fn after(self, span: Span) -> Self {
                Self(self.0.saturating_add(span.0))
            }

            /// The duration from `earlier` to this time; zero if `earlier` is not earlier.
            pub const fn since(self, earlier: Self) -> Span {
                Span(self.0.saturating_sub(earlier.0))
            }
        }
    };
}

point!(
    /// The cluster's clock, as in log entries: milliseconds since 1970, UTC. Never goes backward. Used for license
    /// dates and reports.
    At
);
point!(
    /// Session time: the clock for session deadlines. It advances like [`At`], but at most by [`SESSION_TIME_STEP_MAX`]
    /// per entry, so an outage of the cluster expires no session. It never exceeds what the leader measured, so a
    /// change of the system clock expires no session either.
    SessionTime
);

impl At {
    /// The day in UTC, counted from 1970.
    pub const fn day(self) -> u64 {
        self.0 / 86_400_000
    }

    /// This time as an optional end: `None` for [`At::MAX`].
    pub const fn unless_never(self) -> Option<Self> {
        if self.0 == u64::MAX { None } else { Some(self) }
    }
}

/// The maximum advance of session time from one entry to the next. Ticks occur every 500 ms, so the limit has no effect
/// in a cluster with a leader.
pub const SESSION_TIME_STEP_MAX: Span = Span::from_ms(2_000);

/// A duration.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Span(u64);

impl Span {
    /// A duration of `ms` milliseconds.
    pub const fn from_ms(ms: u64) -> Self {
        Self(ms)
    }

    /// A duration of `seconds` seconds.
    pub const fn from_secs(seconds: u64) -> Self {
        Self(seconds.saturating_mul(1_000))
    }

    /// A duration of `days` days of 24 hours.
    pub const fn from_days(days: u64) -> Self {
        Self::from_secs(days.saturating_mul(86_400))
    }

    /// The duration in milliseconds.
    pub const fn ms(self) -> u64 {
        self.0
    }

    /// The duration in whole seconds, rounded up, so that `retry_after` is never too early.
    pub const fn secs_ceil(self) -> u64 {
        self.0.div_ceil(1_000)
    }

    /// The shorter of two durations.
    #[must_use]
    pub const fn min(self, other: Self) -> Self {
        if self.0 < other.0 { self } else { other }
    }

    /// This duration minus `other`; zero if that is longer.
    #[must_use]
    pub const fn less(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ms", self.0)
    }
}

/// An hour of usage: hours since 1970 by the cluster's clock.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Hour(u32);

impl Hour {
    pub fn of(at: At) -> Self {
        Self(u32::try_from(at.ms() / 3_600_000).unwrap_or(u32::MAX))
    }

    /// Hours since 1970.
    pub const fn get(self) -> u32 {
        self.0
    }

    /// The hour with the number `hours` since 1970.
    pub const fn new(hours: u32) -> Self {
        Self(hours)
    }
}

/// How long results and ended sessions are stored, in session time.
pub const REMEMBERED_FOR: Span = Span::from_secs(600);
