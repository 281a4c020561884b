//! Decides when a node makes a backup: on request, or on the leader when the last good backup is older than the
//! interval.
//!
//! The last good backup is read from the destination, so restarts and new leaders neither delay nor repeat a backup.
//! Only backups of the node's own epoch count, because after a mistaken recovery another epoch writes to the same
//! destination.

use std::time::Duration;

use anyhow::{Context, Result};
use backup::{Listed, Name, Receipt, Store};
use ledger::Ledger;
use ledger::time::{At, Span};
use tokio::runtime::Handle;
use tokio::sync::oneshot;
use tokio::task::JoinError;
use tokio::time::{Instant, timeout};

use super::create::Source;
use super::lost_changes::LostChanges;
use super::report::{Ahead, Good};
use super::settings::BackupSettings;
use super::time::cluster_time;

/// The name under which panics are reported.
pub const WORKER: &str = "backups";

/// How often to check whether a backup is due.
const TICK: Duration = Duration::from_millis(500);

/// How often every node lists its destination.
const LOOK_EVERY: Duration = Duration::from_secs(60);

/// The backoff after a failure doubles from `RETRY_FIRST` up to `RETRY_MAX`.
const RETRY_FIRST: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(300);

/// A backup that is dated more than this far in the future was made before the cluster clock was set back. It is
/// ignored, so that it does not delay the next backup.
const AHEAD_MAX: Span = Span::from_secs(60);

/// Makes backups on a separate thread until this future is dropped.
pub async fn run((source, settings): (Source, BackupSettings)) {
    let backups = source.backups.clone();
    let (_running, dropped) = oneshot::channel::<()>();
    let schedule = Schedule {
        source,
        settings,
        store: None,
        is_probed: false,
        last_good: None,
        lost_changes: LostChanges::default(),
    };
    let work = async move || {
        tokio::select! {
            biased;
            _ = dropped => {}
            () = schedule.run() => {}
        }
    };
    let ended = tokio::task::spawn_blocking(|| Handle::current().block_on(work())).await;
    if let Err(Ok(panic)) = ended.map_err(JoinError::try_into_panic) {
        // The next check of the destination clears this error.
        backups.update(|report| report.no_access = Some("its worker restarts after an internal error".to_owned()));
        std::panic::resume_unwind(panic);
    }
}

/// Whether a directory is on NFS, SMB, Ceph, AFS or FUSE, by the numbers in `linux/magic.h`.
fn is_on_network(directory: &std::path::Path) -> bool {
    const SYSTEMS: [i128; 8] = [
        0x6969,
        0x517b,
        0xff53_4d42,
        0xfe53_4d42,
        0x00c3_6400,
        0x5346_414f,
        0x6b41_4653,
        0x6573_5546,
    ];
    rustix::fs::statfs(directory).is_ok_and(|system| SYSTEMS.contains(&system.f_type.into()))
}

struct Schedule {
    source: Source,
    settings: BackupSettings,
    /// The open destination; `None` after an error.
    store: Option<Store>,
    /// Whether the last check found that the node has all permissions at the destination.
    is_probed: bool,
    last_good: Option<Receipt>,
    lost_changes: LostChanges,
}

impl Schedule {
    async fn run(mut self) {
        let (backups, workers) = (self.source.backups.clone(), self.source.workers.clone());
        let (mut look_at, mut retry_at, mut pause) = (Instant::now(), Instant::now(), RETRY_FIRST);
        let mut looked = self.now();
        loop {
            // List the destination again after the node has caught up. While it lagged, it ignored newer backups, which
            // seemed to be from the future or from another epoch.
            let has_caught_up = self.now().since(looked) > AHEAD_MAX;
            let request = timeout(TICK, backups.requested()).await.ok().flatten();
            if request.is_some() || (self.is_due() && Instant::now() >= retry_at) {
                // Treat a panic like any other failed attempt: it completes the request, and delays the next attempt.
                let attempt = workers.catch(WORKER, self.attempt(request.is_some())).await;
                let attempt = attempt.unwrap_or_else(|panicked| Err(panicked.into()));
                let failure = attempt.err().map(|error| format!("{error:#}"));
                if let Some(why) = &failure {
                    tracing::error!(why, "the backup failed");
                    (retry_at, pause) = (Instant::now() + pause, (pause * 2).min(RETRY_MAX));
                } else {
                    pause = RETRY_FIRST;
                }
                let failure = failure.map(|why| (self.now(), why));
                backups.update(|report| {
                    report.running = None;
                    report.failures += u64::from(failure.is_some());
                    report.failure = failure;
                    report.requests_done = request.unwrap_or(report.requests_done);
                });
            } else if Instant::now() >= look_at || has_caught_up {
                looked = self.now();
                match workers.catch(WORKER, self.look()).await {
                    Ok(Ok(_)) => {}
                    Ok(Err(error)) => tracing::warn!(%error, "cannot use backup.destination"),
                    Err(panicked) => backups.update(|report| report.no_access = Some(panicked.to_string())),
                }
                look_at = Instant::now() + LOOK_EVERY.min(Duration::from_millis(self.settings.interval.ms()));
            }
        }
    }

    fn now(&self) -> At {
        self.source.cluster.ledger(Ledger::at)
    }

    fn is_due(&self) -> bool {
        let cluster = &self.source.cluster;
        let is_current = |Receipt { manifest, .. }: &Receipt| {
            self.now() < cluster_time(manifest.at).after(self.settings.interval)
                && manifest.audit_missing <= cluster.history().audit_missing()
                && manifest.recovery_key == self.settings.recovery_key.to_string()
        };
        cluster.known_leader().leader == Some(cluster.me())
            && cluster.ledger(Ledger::cluster_id).is_some()
            && !cluster.is_forming()
            && !self.last_good.as_ref().is_some_and(is_current)
    }

    async fn attempt(&mut self, is_requested: bool) -> Result<()> {
        let caught_up = self.source.cluster.barrier().await;
        caught_up.context("this node cannot confirm that its data is current")?;
        let store = self.look().await?;
        // The previous leader may have made a backup since the destination was last listed.
        if !is_requested && !self.is_due() {
            return Ok(());
        }
        let begun = Instant::now();
        let (name, receipt) = self.source.create(&store, self.settings.recovery_key).await?;
        tracing::info!(%name, bytes = receipt.bytes, seconds = begun.elapsed().as_secs(), "made a backup");
        self.set_last_good(Some((name, receipt)));
        let not_deleted = self
            .delete_expired(&store, name)
            .await
            .err()
            .map(|error| error.to_string());
        if let Some(why) = &not_deleted {
            tracing::warn!(why, "old backups were not deleted");
        }
        self.source.backups.update(|report| report.not_deleted = not_deleted);
        Ok(())
    }

    async fn delete_expired(&self, store: &Store, new: Name) -> Result<(), backup::Error> {
        if let Some(retention) = self.settings.retention {
            let kept = self.lost_changes.to_keep(&store.list().await?);
            retention.apply(store, new, &kept).await?;
        }
        Ok(())
    }

    /// Finds the last good backup, and reports missing permissions. Only a failure to list is an error.
    async fn look(&mut self) -> Result<Store, backup::Error> {
        let store = self.find_last_good().await;
        let no_access = match &store {
            Ok(store) if !self.is_probed && self.settings.retention.is_some() => {
                let identity = &self.source.keys.identity;
                let file = format!("probe-{}-{}", identity.cluster, identity.node);
                store.probe(&file).await.err().map(|error| error.to_string())
            }
            Ok(_) => None,
            Err(error) => Some(error.to_string()),
        };
        self.is_probed = no_access.is_none();
        self.store = store.as_ref().ok().cloned();
        let is_here = self.settings.destination.local().is_some_and(|it| !is_on_network(it));
        let backups = &self.source.backups;
        backups.update(|report| (report.no_access, report.is_on_this_machine) = (no_access, is_here));
        store
    }

    async fn find_last_good(&mut self) -> Result<Store, backup::Error> {
        let destination = &self.settings.destination;
        // Reuse a bucket's client for its connections and tokens. Reopen a directory, which may have to be created
        // again.
        let store = match self.store.take().filter(|_| destination.local().is_none()) {
            Some(store) => store,
            None => Store::create(destination)?,
        };
        let mut listed = store.list().await?;
        let (cluster, latest) = (self.source.keys.identity.cluster, self.now().after(AHEAD_MAX));
        let (epoch, epoch_id) = self
            .source
            .cluster
            .ledger(|ledger| (ledger.seq().epoch(), ledger.epoch().map(|epoch| epoch.id.to_string())));
        listed.retain(|backup| backup.is_good && backup.name.cluster == cluster);
        let with_lost_changes = self.find_lost_changes(&store, &listed).await;
        let counts =
            |backup: &&Listed| cluster_time(backup.name.at) <= latest && !with_lost_changes.contains(&backup.name);
        let mut found = None;
        for backup in listed.iter().filter(counts) {
            // A damaged receipt must not prevent the next backup.
            if let Ok(receipt) = store.receipt(backup.name).await
                && receipt.manifest.is_of_epoch(epoch, epoch_id.as_deref())
            {
                found = (receipt.bytes == backup.bytes).then_some((backup.name, receipt));
                break;
            }
        }
        self.set_last_good(found);
        Ok(store)
    }

    /// Returns and reports the backups that have changes which the ledger lacks.
    async fn find_lost_changes(&mut self, store: &Store, listed: &[Listed]) -> Vec<Name> {
        if let Err(error) = self.lost_changes.update(&self.source.cluster, store, listed).await {
            tracing::warn!(%error, "cannot compare the backups with the ledger yet; they are kept");
        }
        let names = self.lost_changes.backups();
        let ahead = names.last().map(|newest| Ahead {
            count: names.len() as u64,
            newest: self.settings.destination.join(&newest.to_string()).to_string(),
        });
        self.source.backups.update(|report| report.ahead = ahead);
        names
    }

    fn set_last_good(&mut self, backup: Option<(Name, Receipt)>) {
        let good = backup.as_ref().map(|(name, receipt)| Good {
            location: self.settings.destination.join(&name.to_string()).to_string(),
            at: cluster_time(name.at),
            bytes: receipt.bytes,
            audit_missing: receipt.manifest.audit_missing,
        });
        self.source.backups.update(|report| report.last_good = good);
        self.last_good = backup.map(|(_, receipt)| receipt);
    }
}
