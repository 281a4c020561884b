//! After an outage, session time stays paused until the applications have had time to return.
//!
//! All applications then call at once, and some sessions have only a minute left. Without the pause, these would expire
//! while their heartbeats wait behind the others. Every node tracks the pause separately, so that it continues if
//! another node becomes the leader.

use ledger::Ledger;
use ledger::time::{At, SessionTime, Span};

/// The shortest time without new entries that counts as an outage. A shorter gap delays only few heartbeats.
const OUTAGE_MIN_MS: u64 = 10_000;

/// The length of the pause per live session. Two slow cores answer heartbeats about twice as fast as this, with a TLS
/// handshake for each call.
const PAUSE_PER_SESSION_MS: u64 = 1;

/// The longest pause. It equals the default heartbeat interval, in which a correctly sized cluster answers all its
/// applications.
const PAUSE_MAX: Span = Span::from_secs(300);

/// How far session time may advance after this node's pause has begun, because the leader may begin its pause a few
/// entries later. If it advances further, the leader is not pausing, and this node drops its pause.
const LATE_START_MAX: Span = Span::from_secs(3);

/// What a node reads from its ledger at a tick.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Observed {
    at: At,
    session_time: SessionTime,
    sessions: u64,
}

impl Observed {
    pub(crate) fn of(ledger: &Ledger) -> Self {
        Self {
            at: ledger.at(),
            session_time: ledger.session_time(),
            sessions: ledger.session_count() as u64,
        }
    }
}

/// The pause of session time that follows an outage. All milliseconds are readings of the boot clock.
#[derive(Debug)]
pub(crate) struct OutagePause {
    last_entry_at: At,
    /// When this node last saw a new entry. `None` until the first one after its start, which always counts as the end
    /// of an outage.
    last_entry_ms: Option<u64>,
    /// The session time at the beginning of the pause.
    stopped_at: SessionTime,
    until_ms: u64,
}

impl OutagePause {
    pub(crate) const fn at_start(first: Observed) -> Self {
        Self {
            last_entry_at: first.at,
            last_entry_ms: None,
            stopped_at: first.session_time,
            until_ms: 0,
        }
    }

    /// Call this at every tick of an unsealed node. The first new entry after a start, or after [`OUTAGE_MIN_MS`]
    /// without entries, begins a pause.
    pub(crate) fn observe(&mut self, now: Observed, boot_ms: u64) {
        if std::mem::replace(&mut self.last_entry_at, now.at) == now.at {
            return;
        }
        let before_ms = self.last_entry_ms.replace(boot_ms);
        if before_ms.is_none_or(|before_ms| boot_ms.saturating_sub(before_ms) >= OUTAGE_MIN_MS) {
            self.stopped_at = now.session_time;
            self.until_ms = boot_ms.saturating_add((now.sessions * PAUSE_PER_SESSION_MS).min(PAUSE_MAX.ms()));
        } else if now.session_time.since(self.stopped_at) > LATE_START_MAX {
            // The leader is counting session time, so only this node was away and the cluster had no outage.
            self.until_ms = 0;
        }
    }

    /// The remaining length of the pause, or `None` if there is no pause.
    pub(crate) fn left_at(&self, boot_ms: u64) -> Option<Span> {
        (boot_ms < self.until_ms).then(|| Span::from_ms(self.until_ms - boot_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A node with a ledger of this many sessions.
    struct Node {
        pause: OutagePause,
        ledger: Observed,
        boot_ms: u64,
    }

    impl Node {
        fn start(sessions: u64) -> Self {
            let ledger = Observed {
                sessions,
                ..Observed::of(&Ledger::new())
            };
            Self {
                pause: OutagePause::at_start(ledger),
                ledger,
                boot_ms: 0,
            }
        }

        /// Ticks for `seconds`. Each tick advances the cluster clock by `clock_ms` and session time by `session_ms`.
        /// Returns the remaining seconds of the pause.
        fn tick(&mut self, seconds: u64, (clock_ms, session_ms): (u64, u64)) -> u64 {
            for _ in 0..2 * seconds {
                self.boot_ms += 500;
                self.ledger.at = self.ledger.at.after(Span::from_ms(clock_ms));
                self.ledger.session_time = self.ledger.session_time.after(Span::from_ms(session_ms));
                self.pause.observe(self.ledger, self.boot_ms);
            }
            self.pause
                .left_at(self.boot_ms)
                .map_or(0, |left| left.ms().div_ceil(1_000))
        }
    }

    const NO_LEADER: (u64, u64) = (0, 0);
    const PAUSED: (u64, u64) = (500, 0);
    const COUNTING: (u64, u64) = (500, 500);

    #[test]
    fn the_first_entry_after_a_start_begins_a_pause_that_grows_with_the_sessions() {
        for (sessions, seconds) in [(50, 0), (100_000, 100), (1_000_000, 300)] {
            let mut node = Node::start(sessions);
            assert_eq!(node.tick(600, NO_LEADER), 0);
            assert_eq!(node.tick(1, PAUSED), seconds, "{sessions} sessions");
            assert_eq!(node.tick(seconds, PAUSED), 0, "the pause does not extend itself");
        }
    }

    #[test]
    fn a_node_that_returns_to_a_working_cluster_keeps_no_pause() {
        let mut node = Node::start(100_000);
        assert_eq!(node.tick(3, COUNTING), 98);
        assert_eq!(node.tick(1, COUNTING), 0);
    }

    #[test]
    fn ten_seconds_without_entries_are_an_outage() {
        for (silent_seconds, pause_seconds) in [(9, 0), (10, 100)] {
            let mut node = Node::start(100_000);
            node.tick(60, COUNTING);
            node.tick(silent_seconds, NO_LEADER);
            assert_eq!(node.tick(1, PAUSED), pause_seconds);
        }
    }

    #[test]
    fn a_step_of_the_clock_is_no_outage() {
        let mut node = Node::start(100_000);
        node.tick(60, COUNTING);
        assert_eq!(node.tick(1, (3_600_000, 500)), 0);
    }
}
