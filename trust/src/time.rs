//! Points in time and durations in whole seconds, as used in claims, and the sequence number.

use std::fmt;

use serde::Serialize;

/// How far a certificate's `iat` may be after the time of use, because clocks differ.
pub const CLOCK_TOLERANCE: Seconds = Seconds::new(300);

macro_rules! number {
    ($(#[$doc:meta])* $name:ident($inner:ty), $expected:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
        #[serde(transparent)]
        pub struct $name($inner);

        impl $name {
            /// The format of such a number, for errors.
            pub(crate) const EXPECTED: &'static str = $expected;

            /// Wraps the number.
            pub const fn new(number: $inner) -> Self {
                Self(number)
            }

            /// The number.
            pub const fn get(self) -> $inner {
                self.0
            }
        }
    };
}

number!(
    /// A point in time: whole seconds since 1970, UTC.
    UnixSeconds(u64),
    "whole seconds since 1970"
);
number!(
    /// A duration in whole seconds.
    Seconds(u64),
    "a whole number of seconds"
);
number!(
    /// The number of the command that a token refers to; a later token of the same session has a larger one. It uses
    /// all 64 bits, so a reader must not store it in a float.
    Seq(u64),
    "a whole number of 64 bits"
);
number!(
    /// How many issuer certificates may follow below a certificate in a chain; 0 for a cluster.
    PathLength(u32),
    "a whole number of at most 32 bits"
);

macro_rules! shown_as_number {
    ($($name:ident),+) => {$(
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }
    )+};
}

shown_as_number!(Seconds, Seq, PathLength);

/// Formats the time as in RFC 3339.
impl fmt::Display for UnixSeconds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match i64::try_from(self.0).map(jiff::Timestamp::from_second) {
            Ok(Ok(time)) => time.fmt(f),
            _ => f.write_str("a time after the year 9999"),
        }
    }
}

impl UnixSeconds {
    /// The time `span` later, or the largest time if that would overflow.
    #[must_use]
    pub const fn after(self, span: Seconds) -> Self {
        Self(self.0.saturating_add(span.0))
    }

    /// The time since `earlier`; zero if `earlier` is not earlier.
    #[must_use]
    pub const fn since(self, earlier: Self) -> Seconds {
        Seconds(self.0.saturating_sub(earlier.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_shown_as_a_date() {
        assert_eq!(UnixSeconds::new(1_800_000_000).to_string(), "2027-01-15T08:00:00Z");
        assert!(UnixSeconds::new(u64::MAX).to_string().contains("9999"));
    }
}
