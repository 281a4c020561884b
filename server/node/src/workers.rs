//! Supervision of background work: a panic is recorded, and the work starts again.
//!
//! Workers keep their state in the ledger or read it again at their start, so a restart loses nothing. The tasks of Raft
//! and the listeners are not workers: if one of them ends, the node stops.

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::FutureExt;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

/// The backoff before a restart doubles from `PAUSE_FIRST` up to `PAUSE_MAX`.
const PAUSE_FIRST: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(30);

/// How long after its last panic a worker is reported as failing. It exceeds an hour, because some work runs only
/// hourly.
const FAILING_FOR: Duration = Duration::from_mins(90);

/// A panic's message is cut to this length, because it may quote a value of any size.
const MESSAGE_CHARS_MAX: usize = 200;

/// The workers of one node, by name. Clones share the state.
#[derive(Debug, Clone, Default)]
pub struct Workers(Arc<Mutex<BTreeMap<&'static str, Panics>>>);

#[derive(Debug, Default)]
struct Panics {
    count: u64,
    /// The time and the message of the last panic.
    last: Option<(Instant, String)>,
}

/// The state of a worker. Peers that run other releases read this type, so its fields must not change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkerReport {
    pub name: String,
    /// The number of the worker's panics since the node started.
    pub panics: u64,
    /// The message of the last panic, if that panic was recent.
    pub failure: Option<String>,
}

/// Work has panicked, and the panic was recorded.
#[derive(Debug, thiserror::Error)]
#[error("internal error: {0}")]
pub struct Panicked(String);

impl Workers {
    /// Runs the future that `start` returns, and restarts it after each panic, until it ends normally.
    pub async fn supervise<F: Future>(&self, name: &'static str, mut start: impl FnMut() -> F) -> F::Output {
        let mut pause = PAUSE_FIRST;
        loop {
            let begun = Instant::now();
            if let Ok(output) = self.catch(name, async { start().await }).await {
                return output;
            }
            if begun.elapsed() > PAUSE_MAX {
                pause = PAUSE_FIRST;
            }
            sleep(pause).await;
            pause = (pause * 2).min(PAUSE_MAX);
        }
    }

    /// Runs `work` once and records a panic. The caller decides whether to retry.
    pub async fn catch<F: Future>(&self, name: &'static str, work: F) -> Result<F::Output, Panicked> {
        // Register the worker, so that its panic counter starts at zero. Otherwise Prometheus misses the first panic.
        self.lock().entry(name).or_default();
        let caught = AssertUnwindSafe(work).catch_unwind().await;
        caught.map_err(|panic| self.record(name, &*panic))
    }

    /// Runs `work` once in a separate task.
    pub fn spawn_once(&self, name: &'static str, work: impl Future<Output = ()> + Send + 'static) {
        let workers = self.clone();
        tokio::spawn(async move { workers.catch(name, work).await });
    }

    /// Returns a report for every worker that has run.
    pub fn reports(&self) -> Vec<WorkerReport> {
        let report = |(name, panics): (&&str, &Panics)| {
            let recent = panics.last.as_ref().filter(|(at, _)| at.elapsed() < FAILING_FOR);
            WorkerReport {
                name: (*name).to_owned(),
                panics: panics.count,
                failure: recent.map(|(_, message)| message.clone()),
            }
        };
        self.lock().iter().map(report).collect()
    }

    fn record(&self, name: &'static str, panic: &(dyn Any + Send)) -> Panicked {
        let printable = |character: char| if character.is_control() { ' ' } else { character };
        let message: String = message(panic).chars().take(MESSAGE_CHARS_MAX).map(printable).collect();
        tracing::error!(worker = name, why = message, "a worker panicked; please report this");
        let mut workers = self.lock();
        let panics = workers.entry(name).or_default();
        panics.count += 1;
        panics.last = Some((Instant::now(), message.clone()));
        Panicked(message)
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<&'static str, Panics>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The text of a caught panic.
pub fn message(panic: &(dyn Any + Send)) -> &str {
    let formatted = || panic.downcast_ref::<String>().map(String::as_str);
    let text = panic.downcast_ref::<&str>().copied().or_else(formatted);
    text.unwrap_or("no message")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_worker_restarts_after_growing_pauses_until_it_ends_normally() {
        let (workers, begun, mut starts) = (Workers::default(), Instant::now(), Vec::new());
        let start = || {
            starts.push(begun.elapsed().as_secs());
            let run = starts.len();
            async move {
                if run == 8 {
                    sleep(Duration::from_secs(100)).await;
                }
                assert!(run == 9, "run {run}");
                "done"
            }
        };
        assert_eq!(workers.supervise("mail", start).await, "done");
        assert_eq!(starts, [0, 1, 3, 7, 15, 31, 61, 91, 192]);
        assert_eq!(workers.reports()[0].panics, 8);
    }

    #[tokio::test(start_paused = true)]
    async fn panic_is_reported_for_a_while_and_stays_counted() {
        let workers = Workers::default();
        assert!(workers.catch("billing", async {}).await.is_ok());
        let caught = workers.catch("mail", async { panic!("a\nb{}", "c".repeat(9_999)) });
        assert!(caught.await.is_err());
        let seen = || {
            let reports = workers.reports().into_iter();
            reports
                .map(|report| (report.panics, report.failure))
                .collect::<Vec<_>>()
        };
        assert_eq!(seen(), [(0, None), (1, Some(format!("a b{}", "c".repeat(197))))]);
        sleep(FAILING_FOR).await;
        assert_eq!(seen(), [(0, None), (1, None)]);
    }
}
