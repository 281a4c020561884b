//! Session time after an outage.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ledger::Ledger;
use ledger::id::ClusterId;
use raft::platform::{Clock, Platform};
use raft::{Identity, Node, Tuning};

use crate::{acquire, config, first_node, free_address, platform, sell, wait_for};

/// A clock that moves only when the test advances it.
#[derive(Default)]
struct ManualClock(AtomicU64);

impl Clock for ManualClock {
    fn unix_ms(&self) -> u64 {
        1_800_000_000_000 + self.boot_ms()
    }

    fn boot_ms(&self) -> u64 {
        self.0.load(Ordering::SeqCst)
    }

    fn is_synchronised(&self) -> bool {
        true
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_an_outage_session_time_waits_a_millisecond_for_each_session() {
    let (dir, address) = (tempfile::tempdir().unwrap(), free_address());
    let (identity, clock) = (
        Identity::found(ClusterId::from_bytes([9; 16])).unwrap(),
        Arc::new(ManualClock::default()),
    );
    let first = first_node(&identity, &address);
    let platform = Platform {
        clock: clock.clone(),
        ..platform(dir.path())
    };
    let node = Node::start(config(identity, &address, Tuning::default()), platform)
        .await
        .unwrap();
    node.found(first).await.unwrap();
    let cluster = node.cluster();
    sell(cluster, 200).await;
    futures::future::join_all((0..200).map(|holder| acquire(cluster, holder))).await;

    let session_ms_after = async |passed_ms| {
        clock.0.fetch_add(passed_ms, Ordering::SeqCst);
        // Wait for three ticks. The first may have been stamped before the clock moved. The second has the new time,
        // and the third comes after the leader has checked for an outage.
        let three_ticks = cluster.status().applied + 3;
        wait_for("three ticks", async || cluster.status().applied >= three_ticks).await;
        cluster.ledger(Ledger::session_time).ms()
    };
    session_ms_after(0).await;
    let after_outage = session_ms_after(600_000).await;
    assert_eq!(session_ms_after(199).await, after_outage);
    assert_eq!(session_ms_after(100).await, after_outage + 100);
}
