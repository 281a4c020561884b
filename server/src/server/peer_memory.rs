//! Asks the other nodes whether their memory is full.

use std::time::Duration;

use licensing::ledger::Ledger;
use raft::Cluster;
use usher_node::limits::memory::Memory;

use crate::cluster::about::is_any_peer_full;

const ASK_EVERY: Duration = Duration::from_secs(1);

/// Runs as long as the server. Each question opens connections, so none is asked while the ledger does not grow.
pub(super) async fn run((cluster, memory): (Cluster, Memory)) {
    let (mut size, mut is_full) = (0, false);
    loop {
        tokio::time::sleep(ASK_EVERY).await;
        let before = std::mem::replace(&mut size, cluster.ledger(Ledger::row_bytes));
        if is_full || size > before {
            is_full = is_any_peer_full(&cluster).await;
            memory.set_peer_full(is_full);
        }
    }
}
