//! Moves the terms and trials that began while the cluster clock lagged, when it catches up.
//!
//! If the clock lags by 20 days, a trial of 14 days that starts today would otherwise end with the step.

use crate::cluster::ClockLag;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::time::{At, Span};

/// The leader reports a lag within this time.
const REPORTED_WITHIN: Span = Span::from_secs(60);

impl Ledger {
    /// The lag that the leader has reported, if any.
    pub fn clock_lag(&self) -> Option<ClockLag> {
        self.clock_lag.get(()).copied()
    }

    pub(crate) fn note_clock_lag(&mut self, lags: bool) -> Outcome {
        if !lags {
            self.clock_lag.remove(());
        } else if self.clock_lag().is_none() {
            let since = At::from_ms(self.meta.at.ms().saturating_sub(REPORTED_WITHIN.ms()));
            self.clock_lag.put(ClockLag { since, moved_to: since });
        }
        Outcome::Done
    }

    /// The entry's time has already changed the clock.
    pub(crate) fn follow_step(&mut self, from: At, to: At) -> Outcome {
        let Some(lag) = self.clock_lag().filter(|lag| lag.moved_to < to) else {
            return Outcome::Done;
        };
        let step = to.since(from.max(lag.moved_to));
        self.clock_lag.put(ClockLag { moved_to: to, ..lag });
        let later = |at: At| if at < lag.since { None } else { Some(at.after(step)) };
        let rows = self.activations.rows.iter();
        let trials = rows.filter_map(|row| Some((later(row.activated_at)?, row.trial_ends_at?, row.clone())));
        for (activated_at, end, mut row) in trials.collect::<Vec<_>>() {
            (row.activated_at, row.trial_ends_at) = (activated_at, Some(end.after(step)));
            self.activations.put(row);
        }
        for (license, started_at) in self.started_terms() {
            if let Some(started_at) = later(started_at) {
                self.move_term(license, started_at, |end| end.after(step));
            }
        }
        Outcome::Done
    }
}
