//! Warns in the log if the cluster clock and the system clocks are far apart, and before something ends. It also notes
//! in the ledger while the cluster clock lags.

use std::sync::Arc;
use std::time::Duration;

use licensing::command::{Command, Proposal};
use licensing::ledger::Ledger;
use licensing::time::{At, Span};
use licensing::version::Feature;
use raft::{Cluster, ClusterStatus};
use tokio::time::{Instant, interval, sleep};
use usher_api::clocks::{behind, needs_confirmation};
use usher_api::http::time::Timestamp;
use usher_node::signer::Signer;
use usher_node::tls::ApiTls;

use crate::cluster::signers::Certificates;
use crate::cluster::{clock, ends};

const LOOK_EVERY: Duration = Duration::from_secs(5);
const LOOK_AFTER_ELECTION: Duration = Duration::from_millis(200);

/// The cluster clock steps forward if it is further behind, so a lag is not over until then.
const CAUGHT_UP_WITHIN: Span = Span::from_secs(60);

const CLOCKS_REPEATED_AFTER: Duration = Duration::from_secs(3_600);
const ENDS_REPEATED_AFTER: Duration = Duration::from_secs(86_400);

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

/// A lag usually begins with the first election after an outage. Calls are served from then on, so it is noted at once.
async fn watch_lag(cluster: &Cluster) {
    let (mut right_at, mut leader, mut elected) = (cluster.ledger(Ledger::at), None, Instant::now());
    loop {
        let status = cluster.status();
        if status.leader.is_none() || status.leader != leader {
            (leader, elected) = (status.leader, Instant::now());
        }
        let is_settled = elected.elapsed() >= LOOK_EVERY;
        if note_lag(cluster, &status, right_at).await == Some(false) && is_settled {
            right_at = status.at;
        }
        sleep(if is_settled { LOOK_EVERY } else { LOOK_AFTER_ELECTION }).await;
    }
}

/// Whether a lag is seen; `None` while a leader lacks the clocks. `right_at` is the last time at which none was seen.
/// If the proposal fails, the next look repeats it.
async fn note_lag(cluster: &Cluster, status: &ClusterStatus, right_at: At) -> Option<bool> {
    let is_leader = status.leader == Some(status.node);
    if is_leader && status.system_time.is_none() {
        return None;
    }
    let (is_supported, lagged) =
        cluster.ledger(|it| (it.supports(Feature::ClockCorrections), it.clock_lag().is_some()));
    let lags = is_leader && (needs_confirmation(status) || (lagged && behind(status) > CAUGHT_UP_WITHIN));
    if is_leader && is_supported && lags != lagged {
        let since = lags.then_some(right_at);
        _ = cluster
            .propose(Proposal::by_system(Command::NoteClockLag { since }))
            .await;
    }
    Some(lags)
}

/// Only the leader knows the system clocks of all nodes, so only it warns.
fn warn_of_clocks(cluster: &Cluster, status: &ClusterStatus, warned: &mut Option<Instant>) {
    let notice = clock::notice(cluster, status).filter(|_| status.leader == Some(status.node));
    let Some((notice, system_time)) = notice.zip(status.system_time) else {
        *warned = None;
        return;
    };
    if warned.is_none_or(|warned| warned.elapsed() >= CLOCKS_REPEATED_AFTER) {
        *warned = Some(Instant::now());
        tracing::warn!(cluster_time = %Timestamp(status.at), system_time = %Timestamp(system_time), "{notice}");
    }
}
