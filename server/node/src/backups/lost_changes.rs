//! Finds the backups that have changes which the ledger lacks.
//!
//! A cluster loses changes when it is restored or recovered from an earlier state, or when all nodes are reverted to
//! snapshots of their machines. The backups that were made in between then have the only copy of those changes.

use std::collections::BTreeMap;

use anyhow::Result;
use backup::{Listed, Manifest, Name, Store};
use ledger::cluster::Epoch;
use raft::Cluster;
use storage::checkpoint::StateFile;

use super::time::cluster_time;

/// The hash of the last of the first `records` audit records. `None` if there is none, or if it was deleted together
/// with its neighbours.
pub(super) async fn last_audit_hash(history: &StateFile, records: u64) -> Result<Option<String>, storage::Error> {
    let Some(last) = records.checked_sub(1) else {
        return Ok(None);
    };
    Ok(history.audit_hash(last..records).await?.map(|hash| hash.to_string()))
}

/// The good backups of this cluster that were compared with the ledger, and whether each has lost changes.
#[derive(Default)]
pub(super) struct LostChanges(BTreeMap<Name, bool>);

impl LostChanges {
    /// The backups with lost changes, oldest first.
    pub(super) fn backups(&self) -> Vec<Name> {
        let found = self.0.iter().filter(|(_, has_lost_changes)| **has_lost_changes);
        found.map(|(name, _)| *name).collect()
    }

    /// The backups that retention must keep: those with lost changes, and those that could not be compared.
    pub(super) fn to_keep(&self, listed: &[Listed]) -> Vec<Name> {
        let names = listed.iter().filter(|backup| backup.is_good).map(|backup| backup.name);
        names.filter(|name| self.0.get(name) != Some(&false)).collect()
    }

    /// Compares the backups that are new in `listed` with the ledger, and forgets those that are gone.
    pub(super) async fn update(&mut self, cluster: &Cluster, store: &Store, listed: &[Listed]) -> Result<()> {
        self.0
            .retain(|name, _| listed.iter().any(|backup| backup.name == *name));
        let names = listed.iter().map(|backup| backup.name);
        let new: Vec<Name> = names.filter(|name| !self.0.contains_key(name)).collect();
        if new.is_empty() {
            return Ok(());
        }
        // Otherwise a node that lags would take the leader's newest backup for one with lost changes.
        cluster.barrier().await?;
        for name in new {
            // A damaged receipt must not prevent the comparison of the others.
            let Ok(mut receipt) = store.receipt(name).await else {
                continue;
            };
            let (epoch, id) =
                cluster.ledger(|ledger| (ledger.seq().epoch(), ledger.epoch().map(|it| it.id.to_string())));
            if !receipt.manifest.is_of_epoch(epoch, id.as_deref()) {
                // The receipt stays unchanged, because the backup's own epoch may still run and read it.
                let is_lost = receipt.has_lost_changes || !is_ancestor(cluster, &receipt.manifest).await?;
                self.0.insert(name, is_lost);
                continue;
            }
            if !receipt.has_lost_changes && is_continued(cluster, &receipt.manifest).await? == Some(false) {
                // The receipt keeps the finding, because a comparison is possible only while the records are kept.
                receipt.has_lost_changes = true;
                tracing::warn!(%name, "a backup has changes that the ledger lacks");
                if let Err(error) = store.put_receipt(name, &receipt).await {
                    tracing::warn!(%error, "cannot note the lost changes in the backup's receipt");
                }
            }
            self.0.insert(name, receipt.has_lost_changes);
        }
        Ok(())
    }
}

/// Whether the ledger has everything that a backup of another epoch has.
async fn is_ancestor(cluster: &Cluster, backup: &Manifest) -> Result<bool> {
    let is_earlier = cluster.ledger(|ledger| {
        let is_its = |it: &Epoch| backup.is_of_epoch(it.number, Some(&it.id.to_string()));
        let next = ledger.epochs().find(|it| it.number > backup.epoch);
        // Compare the times too, because changes such as the use of a meter have no audit record.
        (backup.epoch_id.is_none() || ledger.epochs().any(is_its))
            && next.is_some_and(|next| cluster_time(backup.at) <= next.continues_from)
    });
    Ok(is_earlier && is_continued(cluster, backup).await? != Some(false))
}

/// Whether the ledger has the backup's last audit record; `None` if this node cannot compare them.
async fn is_continued(cluster: &Cluster, backup: &Manifest) -> Result<Option<bool>> {
    if backup.audit_records > cluster.ledger(ledger::Ledger::audit_size) {
        return Ok(Some(false));
    }
    let own = last_audit_hash(cluster.latest_history().await?, backup.audit_records).await?;
    Ok(own
        .zip(backup.last_audit_hash.as_ref())
        .map(|(own, other)| own == *other))
}
