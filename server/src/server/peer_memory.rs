//! Asks the nodes how much memory and disk space they have left.

use std::time::Duration;

use ledger::Ledger;
use raft::Cluster;
use usher_node::limits::disk::SHORT_BYTES;
use usher_node::limits::memory::{Memory, Others, stored_bytes};

use crate::cluster::about::ask_all;

const ASK_EVERY: Duration = Duration::from_secs(1);

/// While the ledger is not growing, the nodes are asked only once in this many rounds, because asking opens
/// connections.
const QUIET_TIMES: u32 = 15;

/// Runs until the server stops.
pub(super) async fn run((cluster, memory): (Cluster, Memory)) {
    let size_of = |ledger: &Ledger| ledger.row_bytes() as u64 + stored_bytes(ledger);
    let (mut size, mut quiet) = (0, 0);
    loop {
        tokio::time::sleep(ASK_EVERY).await;
        let before = std::mem::replace(&mut size, cluster.ledger(size_of));
        quiet = (quiet + 1) % QUIET_TIMES;
        if memory.others().is_full || size > before || quiet == 0 {
            memory.set_others(ask(&cluster).await);
        }
    }
}

async fn ask(cluster: &Cluster) -> Others {
    let stored = cluster.ledger(stored_bytes);
    let nodes = ask_all(cluster).await;
    let peers = nodes.iter().filter(|node| node.id != cluster.me().get());
    let memories: Vec<_> = peers.filter_map(|node| node.about.as_ref()?.memory).collect();
    Others {
        is_full: memories.iter().any(|memory| memory.is_full),
        spare_at: memories.iter().map(|memory| (memory.spare_bytes(), stored)).min(),
        is_disk_short: nodes
            .iter()
            .any(|node| node.disk_free_bytes.is_some_and(|free| free < SHORT_BYTES)),
    }
}
