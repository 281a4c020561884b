//! The configuration of a node and of its consensus engine.

use std::sync::Arc;
use std::time::Duration;

use openraft::{Config, SnapshotPolicy};

use crate::discovery::Discovery;
use crate::identity::Identity;

/// Election timeouts and log retention. The defaults suit nodes that are at most 10 ms apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tuning {
    /// The interval of the leader's heartbeats.
    pub heartbeat: Duration,
    /// The minimum time without a leader before a node starts an election.
    pub election_min: Duration,
    /// The maximum of that time, and how long a follower keeps following a silent leader.
    pub election_max: Duration,
    /// A snapshot is created after this many entries.
    pub snapshot_entries: u64,
    /// A snapshot is also created after this many bytes of entries. At most a quarter of this size stays in the log
    /// before the snapshot.
    pub snapshot_bytes: u64,
    /// This many entries before a snapshot stay in the log, for followers that are slightly behind.
    pub log_entries_kept: u64,
}

impl Default for Tuning {
    fn default() -> Self {
        Self {
            // An election starts `election_max` plus at least `election_min` after the leader's last heartbeat, so
            // eight heartbeats must be missed. On two cores with sixteen busy loops, a thousand clients and constant
            // syncs, there was no unnecessary election, because heartbeats do not wait for a disk.
            heartbeat: Duration::from_millis(50),
            election_min: Duration::from_millis(160),
            election_max: Duration::from_millis(240),
            snapshot_entries: 200_000,
            snapshot_bytes: 128 << 20,
            log_entries_kept: 50_000,
        }
    }
}

/// The configuration of a node.
#[derive(Debug)]
pub struct NodeConfig {
    pub identity: Identity,
    /// The address of the node's peer port, `host:port`.
    pub listen: String,
    /// The node's timing.
    pub tuning: Tuning,
    /// The secrets that the node gives to nodes that join.
    pub secrets: Arc<[u8]>,
    /// Whether peers use TLS. Only simulations turn it off.
    pub tls: bool,
    /// The configured addresses.
    pub discovery: Discovery,
}

pub(super) fn engine(tuning: &Tuning) -> Result<Arc<Config>, String> {
    let ms = |span: Duration| u64::try_from(span.as_millis()).unwrap_or(u64::MAX);
    let config = Config {
        cluster_name: "usher".to_owned(),
        heartbeat_interval: ms(tuning.heartbeat),
        election_timeout_min: ms(tuning.election_min),
        election_timeout_max: ms(tuning.election_max),
        install_snapshot_timeout: 10_000,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(tuning.snapshot_entries),
        // Disable openraft's own purging. The module `purge` removes old entries instead.
        max_in_snapshot_log_to_keep: u64::MAX,
        // By default, the pause after a failed request doubles up to a second, and a restarted node waits that long for
        // its entries. Three equal values keep it constant.
        backoff: Some("200ms 200ms 200ms".to_owned()),
        enable_pre_vote: Some(true),
        // By default, a restarted leader campaigns at once. It waits like a follower instead, because the other nodes have
        // usually elected a successor.
        enable_leader_restore: Some(false),
        ..Config::default()
    };
    config.validate().map(Arc::new).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_retry_backoff_for_an_unreachable_node_stays_constant() {
        let config = engine(&Tuning::default()).expect("the defaults are valid");
        let pauses: Vec<Duration> = config.build_backoff().take(100).collect();
        assert_eq!(pauses, [Duration::from_millis(200); 100]);
    }
}
