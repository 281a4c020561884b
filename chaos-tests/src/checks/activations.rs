//! Checks the guarantees of activations against the answers that the machines of one license received.

use std::collections::{BTreeMap, BTreeSet};

use ledger::cluster::ClockLag;

use crate::history::Us;

/// The terms of the license.
#[derive(Debug, Clone, Copy)]
pub struct PermitTerms {
    pub seats: usize,
    /// How many moves the license allows during the whole run.
    pub moves: usize,
    pub offline_seconds: u64,
    pub late_seconds: u64,
}

/// A permit that a machine got.
#[derive(Debug, Clone)]
pub struct SeenPermit {
    pub machine: u64,
    pub activation: String,
    /// When the call began.
    pub begun: Us,
    pub answered: Us,
    /// The claims `iat`, `exp` and `end`, in seconds of the cluster's clock.
    pub issued_at: u64,
    pub expires_at: u64,
    pub license_ends_at: Option<u64>,
}

/// What the machines of a license saw.
#[derive(Debug, Clone, Default)]
pub struct Permits {
    pub permits: Vec<SeenPermit>,
    /// The start of each call that may have ended an activation. Refused calls are left out.
    pub endings: Vec<(String, Us)>,
    /// When a check was answered with `ACTIVATION_ENDED`.
    pub found_ended: Vec<(String, Us)>,
    /// The activations whose end was confirmed to their machine.
    pub moved: BTreeSet<String>,
    /// Whether a node reported during the run that the cluster clock lags.
    pub clock_lagged: bool,
}

/// The time in which an activation certainly held a seat.
#[derive(Debug, Clone, Copy)]
struct Held {
    machine: u64,
    from: Us,
    until: Us,
}

/// All violations in the history of one license.
pub fn activations(seen: &Permits, terms: &PermitTerms) -> Vec<String> {
    let (held, mut broken) = (held(seen), Vec::new());
    for (name, one) in &held {
        let at_once = || {
            held.values()
                .filter(|other| (other.from..other.until).contains(&one.from))
        };
        if at_once().count() > terms.seats {
            broken.push(format!(
                "NeverOversold: {name} is one of {:?}",
                at_once().collect::<Vec<_>>()
            ));
        }
        if at_once().filter(|other| other.machine == one.machine).count() > 1 {
            broken.push(format!(
                "OneActivationPerMachine: {name} is the second of machine {}",
                one.machine
            ));
        }
    }
    for (name, at) in &seen.found_ended {
        if let Some(one) = held.get(name.as_str()).filter(|one| *at < one.until) {
            broken.push(format!("PermitKeepsItsSeat: {name} had ended at {at}, within {one:?}"));
        }
    }
    for permit in &seen.permits {
        let last = permit.license_ends_at.map_or(u64::MAX, |end| end + terms.late_seconds);
        if permit.expires_at > last.min(permit.issued_at + terms.offline_seconds) + 1 {
            broken.push(format!("SignedWithinTerms: {permit:?}"));
        }
    }
    broken.extend(term_starts_once(seen));
    if seen.moved.len() > terms.moves {
        broken.push(format!("MovesAreBounded: {:?} were ended", seen.moved));
    }
    broken
}

/// Checks that all permits state the same license end. Only a step of a lagging clock may move the end, and by no more
/// than the clock advanced.
fn term_starts_once(seen: &Permits) -> Option<String> {
    let stated = |permit: &SeenPermit| Some((permit.issued_at, permit.license_ends_at?));
    let Some(mut ends) = seen.permits.iter().map(stated).collect::<Option<Vec<_>>>() else {
        return Some("TermStartsOnce: a permit states no end".to_owned());
    };
    ends.sort_unstable();
    let least_step = ClockLag::PAUSE_MAX.ms() / 1_000;
    let mut pairs = ends.iter().zip(ends.iter().skip(1));
    pairs.find_map(|((earlier, old_end), (later, end))| {
        let by_step = old_end + least_step..=old_end + (later - earlier) + 1;
        let holds = end == old_end || (seen.clock_lagged && by_step.contains(end));
        (!holds).then(|| format!("TermStartsOnce: the end was {old_end} at {earlier}, and {end} at {later}"))
    })
}

fn held(seen: &Permits) -> BTreeMap<&str, Held> {
    let mut held = BTreeMap::new();
    for permit in &seen.permits {
        // Claims are in whole seconds.
        let life = permit.expires_at.saturating_sub(permit.issued_at + 1) * 1_000_000;
        let endings = seen.endings.iter().filter(|(name, _)| *name == permit.activation);
        let until = endings.map(|(_, at)| *at).fold(permit.begun + life, Us::min);
        let (machine, from) = (permit.machine, permit.answered);
        let one = held
            .entry(permit.activation.as_str())
            .or_insert(Held { machine, from, until });
        one.until = one.until.max(until);
    }
    held
}

#[cfg(test)]
mod tests {
    use super::*;

    const TERMS: PermitTerms = PermitTerms {
        seats: 2,
        moves: 0,
        offline_seconds: 5,
        late_seconds: 2,
    };

    fn permit(machine: u64, activation: &str, second: u64) -> SeenPermit {
        SeenPermit {
            machine,
            activation: activation.to_owned(),
            begun: second * 1_000_000,
            answered: second * 1_000_000 + 1,
            issued_at: second,
            expires_at: second + 5,
            license_ends_at: Some(20),
        }
    }

    /// Applies `change` to a valid history in which two machines hold the seats. Returns the violated invariants.
    fn invariants(change: impl FnOnce(&mut Permits)) -> Vec<String> {
        let mut seen = Permits {
            permits: vec![permit(1, "a", 0), permit(2, "b", 1)],
            ..Permits::default()
        };
        change(&mut seen);
        let invariant = |broken: &String| broken.split(':').next().unwrap_or_default().to_owned();
        activations(&seen, &TERMS).iter().map(invariant).collect()
    }

    #[test]
    fn each_invariant_detects_a_history_that_violates_it() {
        assert_eq!(
            invariants(|seen| seen.permits.push(permit(3, "c", 2))),
            ["NeverOversold"]
        );
        assert_eq!(
            invariants(|seen| seen.permits[1].machine = 1),
            ["OneActivationPerMachine"]
        );
        assert_eq!(
            invariants(|seen| seen.found_ended.push(("a".into(), 9))),
            ["PermitKeepsItsSeat"]
        );
        assert_eq!(
            invariants(|seen| seen.permits.push(permit(1, "a", 19))),
            ["SignedWithinTerms"]
        );
        assert_eq!(
            invariants(|seen| seen.permits[1].license_ends_at = Some(21)),
            ["TermStartsOnce"]
        );
        assert_eq!(invariants(|seen| seen.moved.extend(["a".into()])), ["MovesAreBounded"]);
    }

    #[test]
    fn license_end_may_move_only_when_a_lagging_cluster_clock_catches_up() {
        const DAY: u64 = 86_400;
        let a_day_later = |clock_lagged, end| {
            invariants(|seen| {
                seen.clock_lagged = clock_lagged;
                seen.permits.push(SeenPermit {
                    expires_at: 5,
                    license_ends_at: end,
                    ..permit(1, "a", DAY + 2)
                });
            })
        };
        assert_eq!(a_day_later(true, Some(20 + DAY)), [""; 0]);
        assert_eq!(a_day_later(false, Some(20 + DAY)), ["TermStartsOnce"]);
        for end in [None, Some(19), Some(25), Some(20 + 2 * DAY)] {
            assert_eq!(a_day_later(true, end), ["TermStartsOnce"], "{end:?}");
        }
    }

    #[test]
    fn seat_may_be_reused_after_its_permit_expires_or_a_deactivation_was_attempted() {
        assert_eq!(invariants(|seen| seen.permits.push(permit(3, "c", 4))), [""; 0]);
        let replaced = invariants(|seen| {
            seen.endings.push(("a".into(), 2_000_000));
            seen.permits.push(permit(3, "c", 2));
        });
        assert_eq!(replaced, [""; 0]);
    }
}
