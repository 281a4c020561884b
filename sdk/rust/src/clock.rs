//! The two clocks that the protocol uses to measure time. The wall clock can be set, and the usual monotonic clock
//! stops while the machine is suspended, so neither is enough alone.

use std::sync::Arc;
#[cfg(feature = "testing")]
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use jiff::Timestamp;

use crate::system;

/// The longest single wait. The timer of a wait stops during suspend, so this limits how late a resumed machine notices
/// that time has passed.
const SLICE_SECONDS: f64 = 10.0;

/// The last second of the year 9998. Later times are shown as this one.
const SECONDS_MAX: f64 = 253_370_764_799.0;

/// The clocks' values at one moment, in seconds.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Reading {
    pub(crate) wall: f64,
    /// The seconds since the machine started, including suspend.
    pub(crate) boot: f64,
    /// An id that changes with each start of the machine or of a container.
    pub(crate) boot_id: Arc<str>,
}

#[derive(Debug, Clone)]
pub(crate) enum Clock {
    System {
        boot_id: Arc<str>,
    },
    #[cfg(feature = "testing")]
    Manual(Arc<Mutex<Reading>>),
}

impl Clock {
    pub(crate) fn system() -> Self {
        Self::System {
            boot_id: system::boot_id().into(),
        }
    }

    pub(crate) fn now(&self) -> Reading {
        match self {
            Self::System { boot_id } => Reading {
                wall: wall(),
                boot: system::seconds_since_boot(),
                boot_id: boot_id.clone(),
            },
            #[cfg(feature = "testing")]
            Self::Manual(reading) => reading.lock().unwrap_or_else(PoisonError::into_inner).clone(),
        }
    }

    pub(crate) const fn is_manual(&self) -> bool {
        !matches!(self, Self::System { .. })
    }

    /// How long to sleep before the clocks are read again, if something is due in `seconds`.
    pub(crate) fn slice(&self, seconds: f64) -> Duration {
        let longest = match self {
            Self::System { .. } => SLICE_SECONDS,
            #[cfg(feature = "testing")]
            Self::Manual(_) => 0.005,
        };
        Duration::try_from_secs_f64(seconds.min(longest)).unwrap_or_default()
    }
}

/// The wall clock, in seconds since 1970.
pub(crate) fn wall() -> f64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default()
        .as_secs_f64()
}

#[allow(
    clippy::cast_precision_loss,
    reason = "a float has every second of the next 200 million years"
)]
pub(crate) const fn seconds(whole: u64) -> f64 {
    whole as f64
}

/// The time that is this many seconds after 1970.
pub(crate) fn moment(seconds: f64) -> SystemTime {
    UNIX_EPOCH + Duration::try_from_secs_f64(seconds.min(SECONDS_MAX)).unwrap_or_default()
}

/// The seconds since 1970 of an RFC 3339 time.
pub(crate) fn parse_time(text: &str) -> Option<f64> {
    Some(text.parse::<Timestamp>().ok()?.as_duration().as_secs_f64())
}

/// A time for messages, such as `2027-01-31 08:00 UTC`.
pub(crate) fn minute(seconds: f64) -> String {
    let time = Timestamp::try_from(moment(seconds)).unwrap_or_default();
    time.strftime("%Y-%m-%d %H:%M UTC").to_string()
}

/// The RFC 3339 times in a server's text, each as its text and its seconds since 1970.
fn times_in(text: &str) -> impl Iterator<Item = (&str, f64)> {
    let words = text
        .split(' ')
        .map(|word| word.trim_matches(|mark: char| mark.is_ascii_punctuation()));
    words.filter_map(|word| Some((word, parse_time(word)?)))
}

/// Writes the RFC 3339 times in a server's text as messages show them.
pub(crate) fn readable(text: &str) -> String {
    times_in(text).fold(text.to_owned(), |text, (time, seconds)| {
        text.replace(time, &minute(seconds))
    })
}

/// The day in UTC, such as `2027-01-31`.
pub(crate) fn day(seconds: f64) -> String {
    minute(seconds).chars().take(10).collect()
}
