//! The parts of a node that a background task of the leader uses.

use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::time::At;
use raft::Cluster;
use raft::platform::Platform;

use crate::documents::{self, CommitError, Transaction};
use crate::keyed_hash::LookupKey;
use crate::metrics::Metrics;

/// The parts of a node that a background task of the leader uses.
#[derive(Clone)]
pub struct Worker {
    pub cluster: Cluster,
    pub lookup: LookupKey,
    pub platform: Platform,
    pub metrics: Arc<Metrics>,
}

impl Worker {
    pub fn new(cluster: &Cluster, lookup: &LookupKey, platform: &Platform, metrics: &Arc<Metrics>) -> Self {
        Self {
            cluster: cluster.clone(),
            lookup: lookup.clone(),
            platform: platform.clone(),
            metrics: Arc::clone(metrics),
        }
    }

    /// Sleeps for `pause`, and then returns whether workers should run on this node.
    pub async fn leads_after(&self, pause: Duration) -> bool {
        tokio::time::sleep(pause).await;
        documents::works_here(&self.cluster)
    }

    /// Whether this node still leads, and has applied everything that an earlier leader recorded.
    pub async fn is_current(&self) -> bool {
        self.cluster.barrier().await.is_ok() && documents::works_here(&self.cluster)
    }

    /// The cluster's time.
    pub fn now(&self) -> At {
        self.cluster.ledger(Ledger::at)
    }

    pub fn random(&self) -> u64 {
        let mut bytes = [0; 8];
        self.platform.entropy.fill(&mut bytes);
        u64::from_be_bytes(bytes)
    }

    /// Commits a transaction, unless it is empty.
    pub async fn commit(&self, transaction: Transaction) -> Result<(), CommitError> {
        if transaction.is_empty() {
            return Ok(());
        }
        transaction.commit(&self.cluster, &*self.platform.entropy).await
    }

    /// Commits and empties the transaction if it is half full. Call this between the changes of a long series.
    pub async fn commit_if_full(&self, transaction: &mut Transaction) -> Result<(), CommitError> {
        if transaction.is_half_full() {
            self.commit(std::mem::take(transaction)).await?;
        }
        Ok(())
    }
}
