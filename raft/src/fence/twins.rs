//! Detects *twins*: two processes that run as the same node. Each process is called a *run*.
//!
//! A message can arrive long after its sender has exited, so hearing from an old run after a new one proves nothing. A
//! run proves that it was alive at some time only by reacting to a reply that was sent at that time. Two runs overlap
//! if each was alive after the other was first heard.

use std::collections::BTreeMap;

use ledger::id::NodeId;

use super::standing::Run;

/// A run that was silent for this long has ended.
const ALIVE_FOR_MS: u64 = 10_000;

/// How long a run is remembered after it was last heard.
const REMEMBERED_FOR_MS: u64 = 600_000;

/// What this node has heard from a run. Times are milliseconds on this node's boot clock.
#[derive(Debug, Clone, Copy)]
struct Heard {
    started: i128,
    first: u64,
    /// The latest time at which the run was certainly alive.
    alive: u64,
}

impl Heard {
    const fn overlaps(&self, other: &Self) -> bool {
        self.alive > other.first && other.alive > self.first
    }
}

/// The recent runs of all peers.
#[derive(Debug, Default)]
pub(super) struct Runs(BTreeMap<(NodeId, u64), Heard>);

impl Runs {
    /// Records a request from a run. `replied_ms` is when this node sent the reply that the request follows, or 0 for
    /// the run's first request.
    pub(super) fn hear(&mut self, node: NodeId, run: Run, replied_ms: u64, now_ms: u64) {
        self.0
            .retain(|_, heard| now_ms.saturating_sub(heard.alive.max(heard.first)) <= REMEMBERED_FOR_MS);
        let heard = self.0.entry((node, run.id)).or_insert(Heard {
            started: i128::from(now_ms) - i128::from(run.uptime_ms),
            first: now_ms,
            alive: 0,
        });
        heard.alive = heard.alive.max(replied_ms);
    }

    /// Whether an earlier run of the same node is still running alongside this run.
    pub(super) fn is_later_twin(&self, node: NodeId, run: u64, now_ms: u64) -> bool {
        self.twins(node, run)
            .any(|(own, twin)| twin.started < own.started && now_ms.saturating_sub(twin.alive) <= ALIVE_FOR_MS)
    }

    /// The nodes that recently ran twice.
    pub(super) fn doubled(&self) -> Vec<NodeId> {
        let doubled = self
            .0
            .keys()
            .filter(|(node, run)| self.twins(*node, *run).next().is_some());
        let mut nodes: Vec<NodeId> = doubled.map(|(node, _)| *node).collect();
        nodes.dedup();
        nodes
    }

    fn twins(&self, node: NodeId, run: u64) -> impl Iterator<Item = (&Heard, &Heard)> {
        let own = self.0.get(&(node, run));
        let others = self
            .0
            .range((node, 0)..=(node, u64::MAX))
            .filter(move |((_, id), _)| *id != run);
        others.filter_map(move |(_, other)| Some((own.filter(|own| own.overlaps(other))?, other)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: NodeId = NodeId::new(2);
    const OLD: Run = Run {
        id: 1,
        uptime_ms: 60_000,
    };
    const NEW: Run = Run { id: 2, uptime_ms: 0 };

    #[test]
    fn a_late_message_from_an_exited_process_is_not_taken_for_a_twin() {
        let mut runs = Runs::default();
        runs.hear(NODE, OLD, 0, 100);
        runs.hear(NODE, NEW, 0, 200);
        runs.hear(NODE, NEW, 200, 210);
        runs.hear(NODE, OLD, 100, 300);
        assert!(runs.doubled().is_empty() && !runs.is_later_twin(NODE, NEW.id, 300));
    }

    #[test]
    fn of_two_processes_the_later_one_is_refused_even_if_it_was_heard_first() {
        let mut runs = Runs::default();
        runs.hear(NODE, NEW, 0, 100);
        runs.hear(NODE, OLD, 0, 200);
        runs.hear(NODE, NEW, 250, 300);
        runs.hear(NODE, OLD, 200, 400);
        assert_eq!(runs.doubled(), [NODE]);
        assert!(runs.is_later_twin(NODE, NEW.id, 400) && !runs.is_later_twin(NODE, OLD.id, 400));
        assert!(!runs.is_later_twin(NODE, NEW.id, 20_000), "the earlier one has ended");
    }
}
