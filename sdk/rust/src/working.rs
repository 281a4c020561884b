//! The blocks in which an application works. Between them, the seat can pause. `sdk/spec/idle.md` has the rules.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::error::Error;
use crate::progress::Shared;
use crate::protocol::State;
use crate::seat::Seat;

/// Work that needs the seat, from [`Seat::working`] until this is dropped.
#[must_use = "the work ends when this is dropped"]
pub struct Working {
    shared: Arc<Shared>,
    process: u32,
}

impl Seat {
    /// Marks work until the result is dropped. Between such blocks, the seat is released after the plan's idle time.
    ///
    /// If the seat is paused, this takes one again, or fails before the work begins. Otherwise it makes no call.
    pub fn working(&self) -> Result<Working, Error> {
        self.block(true)
    }

    /// For wrappers: like [`Self::working`], but returns `None` instead of waiting or failing.
    #[doc(hidden)]
    pub fn working_at_once(&self) -> Option<Working> {
        self.open(true).filter(|(_, holds)| *holds).map(|(block, _)| block)
    }

    /// Opens a block. Unless it `marks` the application's work, it only ends a pause and restarts the idle time.
    pub(crate) fn block(&self, marks: bool) -> Result<Working, Error> {
        let (block, holds) = self.open(marks).ok_or_else(Error::no_seat)?;
        if holds {
            return Ok(block);
        }
        let must_ask = self.state() == State::Paused || block.shared.progress().is_untried();
        let refusal = must_ask.then(|| block.shared.ask(Duration::MAX)).flatten();
        match self.state() {
            State::Paused => Err(self.prefix.in_error(refusal.unwrap_or_else(Error::no_seat))),
            State::Idle => Err(Error::no_seat()),
            _ => self.entitled().map(|()| block),
        }
    }

    /// Counts a block, and returns whether a seat is held. Returns `None` in a forked child.
    fn open(&self, marks: bool) -> Option<(Working, bool)> {
        let shared = self.shared()?;
        let (now, mut progress) = (shared.clock.now(), shared.progress());
        progress.work.open += 1;
        progress.work.is_marked |= marks;
        let state = progress.standing.state(&now);
        let holds = progress.release_within.is_none() && state.is_entitled() && state != State::Paused;
        let (shared, process) = (shared.clone(), self.process);
        Some((Working { shared, process }, holds))
    }
}

impl Drop for Working {
    fn drop(&mut self) {
        if self.process == std::process::id() {
            let (now, mut progress) = (self.shared.clock.now(), self.shared.progress());
            progress.work.open -= 1;
            progress.work.ended_at = now.boot;
        }
    }
}

impl fmt::Debug for Working {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Working").finish_non_exhaustive()
    }
}
