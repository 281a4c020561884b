//! What a node knows about backups, for the API, the metrics and its peers.
//!
//! Peers that run other releases read a [`Report`], so its fields must not change.

use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use utoipa::ToSchema;

use super::settings::BackupSettings;

/// The backups of one node. Clones share the state. The default is a node without backup settings.
#[derive(Debug, Clone, Default)]
pub struct Backups(Option<watch::Sender<Report>>);

/// A node's backup settings, and the results of its backups since it started.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Report {
    pub destination: String,
    pub recovery_key: String,
    pub interval: Span,
    /// The newest good backup that the node saw in its destination.
    pub last_good: Option<Good>,
    pub running: Option<BackupProgress>,
    /// When and why the last attempt failed; `None` if it succeeded.
    pub failure: Option<(At, String)>,
    pub failures: u64,
    /// Why the node cannot use its destination.
    pub no_access: Option<String>,
    /// Why old backups could not be deleted after the last backup.
    pub not_deleted: Option<String>,
    /// The number of requested backups. `requests_done` is the number of those that have succeeded or failed.
    pub requests: u64,
    pub requests_done: u64,
    /// Whether the destination is a disk of this machine. This field is not sent to peers.
    #[serde(skip)]
    pub is_on_this_machine: bool,
    /// Peers get this field beside the report.
    #[serde(skip)]
    pub ahead: Option<Ahead>,
}

/// The backups in a destination that have changes which the ledger lacks.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ahead {
    pub count: u64,
    /// The location of the newest one.
    pub newest: String,
}

/// A backup that was verified by reading it back.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Good {
    pub location: String,
    pub at: At,
    pub bytes: u64,
    pub audit_missing: u64,
}

/// The progress of a backup.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
pub struct BackupProgress {
    step: BackupStep,
    /// How much of the step is done, from 0 to 100.
    percent: u64,
}

/// A step of a backup.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BackupStep {
    /// The node writes the backup.
    Writing,
    /// The node compares the stored file with what it wrote.
    ReadingBack,
}

impl Backups {
    pub fn new(settings: &BackupSettings) -> Self {
        Self(Some(watch::Sender::new(Report {
            destination: settings.destination.to_string(),
            recovery_key: settings.recovery_key.to_string(),
            interval: settings.interval,
            ..Report::default()
        })))
    }

    /// Returns the current report; `None` if the node has no backup settings.
    pub fn report(&self) -> Option<Report> {
        self.0.as_ref().map(|report| report.borrow().clone())
    }

    /// Requests a backup that begins after this call. Returns the number of the request; `None` without backup settings.
    pub fn request(&self) -> Option<u64> {
        let mut number = None;
        self.update(|report| {
            report.requests += 1;
            number = Some(report.requests);
        });
        number
    }

    /// Waits until a request is pending, and returns the number of the latest request.
    pub(super) async fn requested(&self) -> Option<u64> {
        let mut reports = self.0.as_ref()?.subscribe();
        let report = reports.wait_for(|report| report.requests > report.requests_done).await;
        Some(report.ok()?.requests)
    }

    pub fn update(&self, change: impl FnOnce(&mut Report)) {
        if let Some(report) = &self.0 {
            report.send_modify(change);
        }
    }

    pub fn progress(&self, step: BackupStep, done: u64, total: u64) {
        let percent = percent(done, total);
        self.update(|report| report.running = Some(BackupProgress { step, percent }));
    }
}

pub(super) fn percent(done: u64, total: u64) -> u64 {
    (done.saturating_mul(100) / total.max(1)).min(100)
}
