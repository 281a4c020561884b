//! The invariant of the cluster's clocks.

use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::time::SESSION_TIME_STEP_MAX;

/// ClockMonotone: neither the cluster clock nor session time goes backward within an epoch. Session time advances with
/// the cluster clock, but at most by its limit per entry, and never beyond what the leader measured. Sequence numbers
/// only increase.
pub(crate) fn clock_monotone(step: Step<'_>) -> Verdict {
    let Step {
        before,
        after,
        applied,
        at,
        session_time,
        ..
    } = step;
    let passed = at.since(before.at).min(SESSION_TIME_STEP_MAX);
    let measured = session_time.since(before.session_time);
    let expected = before.session_time.after(passed.min(measured));
    let reached = before.at.max(at);
    let times =
        after.at() == step.set_back_to().map_or(reached, |to| to.min(reached)) && after.session_time() == expected;
    require("ClockMonotone", times, || {
        format!(
            "from {:?} and {:?} to {:?} and {:?}",
            before.at,
            before.session_time,
            after.at(),
            after.session_time()
        )
    })?;
    let numbered = applied.seq == after.seq() && applied.at == after.at() && applied.seq > before.seq;
    require("ClockMonotone", numbered, || {
        format!("number {} after {}", applied.seq, before.seq)
    })
}
