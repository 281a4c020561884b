//! Warns in the log if the cluster clock and the system clocks are far apart.

use std::time::Duration;

use raft::Cluster;
use tokio::time::{Instant, interval};
use usher_api::http::time::Timestamp;

use crate::cluster::clock;

/// How often to compare the clocks.
const COMPARE_EVERY: Duration = Duration::from_secs(5);

/// How often to repeat the warning.
const WARN_EVERY: Duration = Duration::from_secs(3_600);

/// Compares the clocks while the server runs. Only the leader knows the system clocks of all nodes, so only it warns.
pub(super) async fn run(cluster: Cluster) {
    let mut comparisons = interval(COMPARE_EVERY);
    let mut warned: Option<Instant> = None;
    loop {
        comparisons.tick().await;
        let status = cluster.status();
        let notice = clock::notice(&status).filter(|_| status.leader == Some(status.node));
        let Some((notice, system_time)) = notice.zip(status.system_time) else {
            warned = None;
            continue;
        };
        if warned.is_none_or(|warned| warned.elapsed() >= WARN_EVERY) {
            warned = Some(Instant::now());
            tracing::warn!(cluster_time = %Timestamp(status.at), system_time = %Timestamp(system_time), "{notice}");
        }
    }
}
