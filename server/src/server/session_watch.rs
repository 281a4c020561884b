//! Measures how long sessions keep their seats without a heartbeat.

use std::sync::Arc;
use std::time::Duration;

use ledger::seat::held_for;
use ledger::time::Span;
use raft::Cluster;
use tokio::time::{Instant, sleep};
use usher_node::metrics::Metrics;

/// The number of sessions that are read per lock of the ledger.
const SESSIONS_PER_LOCK: usize = 1_000;

/// The pause after a scan is this many times the scan's duration, clamped between `PAUSE_MIN` and `PAUSE_MAX`.
const PAUSE_TIMES: u32 = 500;
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(30);

/// Scans all live sessions repeatedly while the server runs.
pub(super) async fn run((cluster, metrics): (Cluster, Arc<Metrics>)) {
    loop {
        let begun = Instant::now();
        let (silence, delay) = longest(&cluster).await;
        metrics.service_levels().sample(silence, delay);
        sleep((begun.elapsed() * PAUSE_TIMES).clamp(PAUSE_MIN, PAUSE_MAX)).await;
    }
}

/// Returns the longest time since a live session's last heartbeat, and the longest time that a session is past its
/// deadline. The first value ignores loans, which need no heartbeats. It ends at the plan's ttl: the seat is then free
/// although the session may wait for the next tick, and time without a leader does not count.
async fn longest(cluster: &Cluster) -> (Span, Span) {
    let (mut silence, mut delay, mut after) = (Span::default(), Span::default(), None);
    loop {
        let mut count = 0;
        cluster.ledger(|ledger| {
            for session in ledger.sessions(after).take(SESSIONS_PER_LOCK) {
                let silent = ledger.at().since(session.beat_at);
                if silent > silence && ledger.loan(session.no).is_none() {
                    let plan = ledger.license(session.license).and_then(|it| ledger.plan(it.plan));
                    silence = silence.max(plan.map_or(silent, |plan| silent.min(held_for(&plan.terms))));
                }
                delay = delay.max(ledger.session_time().since(session.deadline));
                after = Some(session.no);
                count += 1;
            }
        });
        if count < SESSIONS_PER_LOCK {
            return (silence, delay);
        }
        tokio::task::yield_now().await;
    }
}
