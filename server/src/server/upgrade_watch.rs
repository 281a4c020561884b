//! Finishes an upgrade when every node has run the new release for long enough, and a current backup exists.

use std::time::Duration;

use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::outcome::Outcome;
use ledger::time::Span;
use ledger::version::ClusterVersion;
use raft::Cluster;
use tokio::time::sleep;

use crate::cluster::upgrade;

/// How often the leader asks the nodes.
const ASK_EVERY: Duration = Duration::from_secs(1);

/// How long the command that finishes the upgrade is valid. If it were delayed longer, a node might have returned to
/// the previous release meanwhile.
const DECISION_VALID: Span = Span::from_secs(5);

/// Runs until the cluster uses the newest version that this node supports. `wait` is this node's
/// `upgrade.wait_seconds`.
pub(super) async fn run((cluster, wait): (Cluster, Span)) {
    let version = ClusterVersion::NEWEST;
    sleep(Duration::from_millis(wait.ms())).await;
    while cluster.ledger(Ledger::cluster_version) < version {
        let not_after = Some(cluster.ledger(Ledger::at).after(DECISION_VALID));
        let leads = cluster.known_leader().leader == Some(cluster.me());
        // Catch up first, because a new leader may not have applied the admission of the newest node yet.
        if leads && cluster.barrier().await.is_ok() && upgrade::view(&cluster).await.is_due() {
            let proposal = Proposal {
                not_after,
                ..Proposal::by_system(Command::RaiseClusterVersion { version })
            };
            match cluster.propose(proposal).await.map(|applied| applied.outcome) {
                Ok(Outcome::Rejected(why)) => tracing::warn!(%why, "could not finish the upgrade"),
                Err(why) => tracing::warn!(%why, "could not finish the upgrade"),
                Ok(_) => tracing::info!(
                    version = version.get(),
                    "finished the upgrade; earlier releases now refuse the data"
                ),
            }
        }
        sleep(ASK_EVERY).await;
    }
}
