//! Chooses the server with which a round of calls begins. "Rounds and timing" in `sdk/spec/README.md` has the rule.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// All threads of a seat have a clone. It has no lock, so it is safe after a fork. `count` is the number of servers.
#[derive(Clone, Default)]
pub(crate) struct ServerChoice(Arc<AtomicUsize>);

impl ServerChoice {
    pub(crate) fn current(&self, count: usize) -> usize {
        self.0.load(Relaxed) % count
    }

    /// Stays with this server.
    pub(super) fn answered(&self, index: usize) {
        self.0.store(index, Relaxed);
    }

    /// Moves on from this server, unless another call has done so.
    pub(crate) fn missed(&self, index: usize, count: usize) {
        if self.current(count) == index {
            self.0.store(index + 1, Relaxed);
        }
    }
}
