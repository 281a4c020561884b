//! When a lagging cluster clock catches up, the terms, updates and trials that began during the lag move with it.
//!
//! Otherwise, if the clock lags by 20 days, a 14-day trial that starts today would end as soon as the clock steps
//! forward.

use crate::cluster::ClockLag;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::time::{At, Span};

/// The leader reports a lag within this time of its start. A leader that has just caught up with the log may report an
/// earlier start, which is limited to this age.
const REPORTED_WITHIN: Span = Span::from_secs(60);

impl Ledger {
    /// The lag that the leader has reported, if any.
    pub fn clock_lag(&self) -> Option<ClockLag> {
        self.clock_lag.get(()).copied()
    }

    pub(crate) fn record_clock_lag(&mut self, since: Option<At>) -> Outcome {
        let earliest = At::from_ms(self.meta.at.ms().saturating_sub(REPORTED_WITHIN.ms()));
        match since.map(|since| since.max(earliest)) {
            None => _ = self.clock_lag.remove(()),
            Some(since) if self.clock_lag().is_none() => self.clock_lag.put(ClockLag { since }),
            Some(_) => {}
        }
        Outcome::Done
    }

    /// Moves the trials, terms and updates that began during a lag, after the clock has advanced by `step`.
    pub(crate) fn follow_step(&mut self, step: Span) {
        let Some(lag) = self.clock_lag().filter(|_| step > ClockLag::PAUSE_MAX) else {
            return;
        };
        self.sales.forget_last_changes();
        let rows = self.activations.rows.iter();
        let trials = rows.filter(|row| row.activated_at >= lag.since && row.trial_ends_at.is_some());
        for mut row in trials.cloned().collect::<Vec<_>>() {
            row.activated_at = row.activated_at.after(step);
            // A trial that ends later than the plan's length allows was extended by staff. That end does not move.
            let length = self.activation_terms_of(row.license).and_then(|terms| terms.trial);
            let whole = row.activated_at.after(length.unwrap_or_default());
            row.trial_ends_at = row.trial_ends_at.map(|end| end.after(step).min(whole).max(end));
            self.activations.put(row);
        }
        self.move_first_updates(lag.since, step);
        for (license, started_at) in self.started_terms() {
            if started_at >= lag.since {
                self.move_term(license, started_at.after(step), |end| end.after(step));
            }
        }
    }
}
