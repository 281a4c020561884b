//! Counts how much of a token's time is used, so that setting a clock back does not extend it.

use crate::clock::Reading;

/// Clocks are often corrected by small steps. Only a larger one counts as setting the clock back or ahead.
const SET_BACK_TOLERANCE_SECONDS: f64 = 120.0;

/// The boot clock of macOS can step back by microseconds.
const BOOT_TOLERANCE_SECONDS: f64 = 1.0;

/// A step of the wall clock that the boot clock did not make. A machine that was off makes such steps too.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Jump {
    /// The time at which it began.
    pub(crate) before: f64,
    /// What is still counted of it.
    pub(crate) seconds: f64,
    pub(crate) is_forgiven: bool,
}

/// The cluster's clock had reached at least `reached` when this machine's clocks showed `at`. From then on, time is added
/// by the clock that moved more. While the wall clock is set back, `at.wall` goes on with the boot clock.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Mark {
    pub(crate) reached: f64,
    pub(crate) at: Reading,
    /// How long the machine may have run after this mark was saved. It is charged after a restart.
    pub(crate) unsaved: f64,
    /// The largest one so far, or the one that was forgiven. Only a permit stores it.
    pub(crate) jump: Option<Jump>,
}

impl Mark {
    pub(crate) fn new(reached: f64, at: &Reading) -> Self {
        Self {
            reached,
            at: at.clone(),
            unsaved: 0.0,
            jump: None,
        }
    }

    /// The time that the cluster's clock has reached at least by `now`.
    pub(crate) fn reached_by(&self, now: &Reading) -> f64 {
        self.reached + (now.wall - self.at.wall).max(self.running(now).1)
    }

    /// The seconds that have certainly passed, and those for which the application may have run.
    fn running(&self, now: &Reading) -> (f64, f64) {
        let moved = now.boot - self.at.boot;
        if now.boot_id == self.at.boot_id && moved >= -BOOT_TOLERANCE_SECONDS {
            (moved.max(0.0), moved.max(0.0))
        } else if moved >= 0.0 {
            // A container gets a new id at each start, while its boot clock is that of the host.
            (moved, moved.max(self.unsaved))
        } else {
            (now.boot, now.boot + self.unsaved)
        }
    }

    /// The same mark, moved to `now`.
    pub(crate) fn advanced(&self, now: &Reading) -> Self {
        let (passed, charged) = self.running(now);
        let step = Jump {
            before: self.at.wall.min(self.reached),
            seconds: now.wall - self.at.wall - charged,
            is_forgiven: false,
        };
        let is_largest = step.seconds > self.jump.map_or(SET_BACK_TOLERANCE_SECONDS, |jump| jump.seconds);
        let mut mark = Self::new(self.reached_by(now), now);
        mark.at.wall = now.wall.max(self.at.wall + passed);
        mark.jump = (is_largest && !self.has_forgiven()).then_some(step).or(self.jump);
        mark
    }

    pub(crate) fn has_forgiven(&self) -> bool {
        self.jump.is_some_and(|jump| jump.is_forgiven)
    }

    /// It grows each time that a part of a jump is taken back.
    pub(crate) fn progress(&self) -> f64 {
        let forgiven = self.jump.filter(|jump| jump.is_forgiven);
        forgiven.map_or(f64::NEG_INFINITY, |jump| -jump.seconds.floor())
    }

    /// The mark at `now` without its jump, as far as the clock has returned from it.
    pub(crate) fn without_jump(&self, now: &Reading) -> Option<Self> {
        let mut mark = self.advanced(now);
        let jump = mark.jump.filter(|jump| jump.seconds > 0.0 && mark.is_set_back(now))?;
        if now.wall < jump.before - SET_BACK_TOLERANCE_SECONDS {
            return None;
        }
        let seconds = (mark.at.wall - now.wall).min(jump.seconds);
        mark.reached -= seconds;
        mark.at.wall -= seconds;
        mark.jump = Some(Jump {
            seconds: jump.seconds - seconds,
            is_forgiven: true,
            ..jump
        });
        Some(mark)
    }

    /// The mark to save when the next save is up to `seconds` away.
    pub(crate) fn covering(self, seconds: f64) -> Self {
        Self {
            unsaved: seconds,
            ..self
        }
    }

    pub(crate) fn is_set_back(&self, now: &Reading) -> bool {
        now.wall < self.at.wall - SET_BACK_TOLERANCE_SECONDS
    }
}
