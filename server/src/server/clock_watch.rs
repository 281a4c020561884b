//! Logs a warning if the cluster clock and the system clocks are far apart, or if something is about to expire. Also
//! records in the ledger whether the cluster clock lags.

use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::id::NodeId;
use ledger::time::{At, Span};
use raft::{Cluster, ClusterStatus};
use tokio::time::{Instant, interval, sleep};
use usher_api::clocks::{behind, cluster_notice, needs_confirmation};
use usher_api::http::time::Timestamp;
use usher_node::signer::Signer;
use usher_node::tls::ApiTls;

use crate::cluster::ends;
use crate::cluster::signers::Certificates;

const LOOK_EVERY: Duration = Duration::from_secs(5);
const LOOK_AFTER_ELECTION: Duration = Duration::from_millis(200);

/// A lag has ended when the cluster clock is at most this far behind. If it is further behind, it will still step
/// forward.
const CAUGHT_UP_WITHIN: Span = Span::from_secs(60);

const CLOCKS_REPEATED_AFTER: Duration = Duration::from_secs(3_600);
const ENDS_REPEATED_AFTER: Duration = Duration::from_hours(24);

pub(super) async fn run((cluster, signer, api_tls): (Cluster, Arc<Signer>, Option<Arc<ApiTls>>)) {
    tokio::join!(biased; warn(&cluster, &signer, api_tls.as_deref()), watch_lag(&cluster));
}

async fn warn(cluster: &Cluster, signer: &Signer, api_tls: Option<&ApiTls>) {
    let mut looks = interval(LOOK_EVERY);
    let (mut clocks_warned, mut logged, mut logged_at) = (None, Vec::new(), Instant::now());
    loop {
        looks.tick().await;
        let status = cluster.status();
        warn_of_clocks(cluster, &status, &mut clocks_warned);
        if logged_at.elapsed() >= ENDS_REPEATED_AFTER {
            (logged, logged_at) = (Vec::new(), Instant::now());
        }
        let own = [Certificates::own(cluster, signer, api_tls)];
        let ends = cluster.ledger(|ledger| ends::all(ledger, &own, &status));
        let warnings: Vec<_> = ends.into_iter().filter_map(|end| end.warning).collect();
        for warning in warnings.iter().filter(|it| !logged.contains(*it)) {
            tracing::warn!("{warning}");
        }
        logged = warnings;
    }
}

/// The leader that this node saw last, and since when it has been the leader.
struct Election {
    leader: Option<NodeId>,
    at: Instant,
}

impl Election {
    /// Returns the delay before the next check, which is short after an election. A lag usually begins with the first
    /// election after an outage. Calls are served from then on, so the lag must be recorded at once.
    fn pause(&mut self, leader: Option<NodeId>) -> Duration {
        if leader.is_none() || leader != self.leader {
            (self.leader, self.at) = (leader, Instant::now());
        }
        if self.at.elapsed() < LOOK_EVERY {
            LOOK_AFTER_ELECTION
        } else {
            LOOK_EVERY
        }
    }
}

async fn watch_lag(cluster: &Cluster) {
    let mut right_at = cluster.ledger(Ledger::at);
    let mut election = Election {
        leader: None,
        at: Instant::now(),
    };
    loop {
        let status = cluster.status();
        let pause = election.pause(status.leader);
        if record_lag(cluster, &status, right_at).await == Some(false) && pause == LOOK_EVERY {
            right_at = status.at;
        }
        sleep(pause).await;
    }
}

/// On the leader, records in the ledger when a lag begins or ends. If the proposal fails, the next check repeats it.
///
/// Returns whether there is a lag, or `None` if the leader does not know the system clocks yet. `right_at` is the last
/// time at which no lag was seen.
async fn record_lag(cluster: &Cluster, status: &ClusterStatus, right_at: At) -> Option<bool> {
    let is_leader = status.leader == Some(status.node);
    // The cluster clock is 0 until the first node has created the cluster.
    if is_leader && (status.system_time.is_none() || status.at == At::default()) {
        return None;
    }
    let lagged = cluster.ledger(|it| it.clock_lag().is_some());
    let lags = is_leader && (needs_confirmation(status) || (lagged && behind(status) > CAUGHT_UP_WITHIN));
    if is_leader && lags != lagged {
        let since = lags.then_some(right_at);
        _ = cluster
            .propose(Proposal::by_system(Command::NoteClockLag { since }))
            .await;
    }
    Some(lags)
}

/// Logs a warning about the clocks. Only the leader does this, because only the leader knows all nodes' system clocks.
fn warn_of_clocks(cluster: &Cluster, status: &ClusterStatus, warned: &mut Option<Instant>) {
    let notice = cluster_notice(cluster, status).filter(|_| status.leader == Some(status.node));
    let Some((notice, system_time)) = notice.zip(status.system_time) else {
        *warned = None;
        return;
    };
    if warned.is_none_or(|warned| warned.elapsed() >= CLOCKS_REPEATED_AFTER) {
        *warned = Some(Instant::now());
        tracing::warn!(cluster_time = %Timestamp(status.at), system_time = %Timestamp(system_time), "{notice}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn clock_is_checked_more_often_just_after_an_election() {
        let (one, two) = (Some(NodeId::new(1)), Some(NodeId::new(2)));
        let mut election = Election {
            leader: None,
            at: Instant::now(),
        };
        for (leader, is_close) in [
            (None, true),
            (None, true),
            (one, true),
            (one, false),
            (two, true),
            (two, false),
        ] {
            assert_eq!(election.pause(leader) == LOOK_AFTER_ELECTION, is_close, "{leader:?}");
            tokio::time::advance(LOOK_EVERY).await;
        }
    }
}
