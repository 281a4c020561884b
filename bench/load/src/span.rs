//! The measured period of a closed loop.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::time::Instant;

/// How often a waiting client checks for the end.
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// The start and end of the measured period.
#[derive(Debug)]
pub(crate) struct Span {
    pub(crate) begin: Instant,
    pub(crate) end: Instant,
    pub(crate) calls_left: AtomicU64,
}

impl Span {
    /// Stops all clients.
    pub(crate) fn stop(&self) {
        self.calls_left.store(0, Ordering::Relaxed);
    }

    /// Waits for the end, which may come early.
    pub(crate) async fn over(&self) {
        while Instant::now() < self.end && self.calls_left.load(Ordering::Relaxed) > 0 {
            let soon = Instant::now() + LOOK_EVERY;
            tokio::time::sleep_until(soon.min(self.end)).await;
        }
    }

    /// Whether to make another call.
    pub(crate) fn goes_on(&self) -> bool {
        let now = Instant::now();
        if now < self.begin {
            return true;
        }
        let one_less = |left: u64| left.checked_sub(1);
        now < self.end
            && self
                .calls_left
                .try_update(Ordering::Relaxed, Ordering::Relaxed, one_less)
                .is_ok()
    }
}
