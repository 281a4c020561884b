//! The queue of changes, and the writer that combines waiting ones into one write.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::runtime::Handle;

use super::files::LogFiles;
use super::stats::Counters;
use super::table::{Change, FILE, LogState};
use crate::disk::{Answer, Disk, Lane, guarded};
use crate::error::Error;

/// The approximate maximum size of a write, so that a vote does not wait long behind many entries.
const BATCH_BYTES_MAX: usize = 8 << 20;

/// How long the log must be idle before a committed position is written alone. That is longer than the time between two
/// ticks, so in a working cluster the position is always a part of the next entry's write.
const COMMITTED_WAIT: Duration = Duration::from_secs(1);

/// Called once, when the change is durable or has failed.
pub type Done = Box<dyn FnOnce(Result<(), Error>) + Send>;

/// A change with its waiting caller.
struct Waiting {
    change: Change,
    done: Done,
}

#[derive(Default)]
struct Queue {
    waiting: VecDeque<Waiting>,
    /// The newest committed position, if it is not written yet.
    committed: Option<Vec<u8>>,
    /// Whether a task is running on the lane. It will process this queue when it is done.
    busy: bool,
    /// Whether a timer is running that will write the committed position if no other write includes it.
    timer: bool,
    /// The number of writes so far.
    writes: u64,
    /// The index that the next entry must have; `None` if any is allowed.
    next: Option<u64>,
    /// The index after the purged entries: the log never ends before it.
    kept_from: Option<u64>,
    failed: Option<Error>,
}

/// The log's queue and files.
pub(super) struct Writer {
    pub(super) disk: Arc<dyn Disk>,
    pub(super) files: LogFiles,
    pub(super) counters: Arc<Counters>,
    queue: Mutex<Queue>,
    runtime: Handle,
}

impl Writer {
    pub(super) fn new(disk: Arc<dyn Disk>, files: LogFiles, state: &LogState, counters: Arc<Counters>) -> Self {
        let kept_from = state.purged.as_ref().map(|(index, _)| index + 1);
        let queue = Queue {
            next: state.next(),
            kept_from,
            ..Queue::default()
        };
        Self {
            disk,
            files,
            counters,
            queue: Mutex::new(queue),
            runtime: Handle::current(),
        }
    }

    /// Adds a change to the queue.
    pub(super) fn submit(self: &Arc<Self>, change: Change, done: Done) {
        let mut queue = self.queue();
        if let Some(error) = &queue.failed {
            let error = error.stopped();
            drop(queue);
            return done(Err(error));
        }
        if let Err(error) = queue.check(&change) {
            queue.failed = Some(error.clone());
            drop(queue);
            done(Err(error));
            return self.tell_the_rest();
        }
        queue.waiting.push_back(Waiting { change, done });
        self.start(queue);
    }

    /// Keeps the newest committed position until it is written.
    pub(super) fn record_committed(self: &Arc<Self>, committed: Vec<u8>) {
        let mut queue = self.queue();
        queue.committed = Some(committed);
        if !queue.busy {
            self.write_later(queue);
        }
    }

    /// Makes sure that the committed position is written eventually. Writing it at once would cost an fsync that the
    /// next entry had to wait for.
    fn write_later(self: &Arc<Self>, mut queue: MutexGuard<'_, Queue>) {
        if std::mem::replace(&mut queue.timer, true) {
            return;
        }
        let (writer, before) = (Arc::downgrade(self), queue.writes);
        self.runtime.spawn(async move {
            tokio::time::sleep(COMMITTED_WAIT).await;
            if let Some(writer) = writer.upgrade() {
                let mut queue = writer.queue();
                queue.timer = false;
                // A task on the lane sets the timer again when it is done.
                if queue.committed.is_none() || queue.failed.is_some() || queue.busy {
                    return;
                }
                if queue.writes == before {
                    writer.start(queue);
                } else {
                    writer.write_later(queue);
                }
            }
        });
    }

    /// Whether a change is not durable yet.
    pub(super) fn is_busy(&self) -> Result<bool, Error> {
        let queue = self.queue();
        queue
            .failed
            .as_ref()
            .map_or(Ok(queue.busy), |error| Err(error.stopped()))
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Makes sure that a task is on the lane.
    fn start(self: &Arc<Self>, mut queue: MutexGuard<'_, Queue>) {
        if !std::mem::replace(&mut queue.busy, true) {
            drop(queue);
            let writer = Arc::clone(self);
            self.disk.perform(Lane::Log, Box::new(move || writer.write()));
        }
    }

    /// Writes waiting changes, up to the maximum size. The lane reports the result afterwards.
    fn write(self: Arc<Self>) -> Answer {
        let (changes, dones) = self.queue().take();
        let outcome = self.write_changes(&changes);
        Box::new(move || {
            if let Err(error) = &outcome {
                // Record the failure before the callers are informed, so that no further change is accepted in between.
                self.queue().failed.get_or_insert_with(|| error.clone());
            }
            for done in dones {
                done(outcome.clone());
            }
            self.tell_the_rest();
            self.go_on();
        })
    }

    fn write_changes(&self, changes: &[Change]) -> Result<(), Error> {
        if changes.iter().all(|change| matches!(change, Change::Nothing)) {
            return Ok(());
        }
        guarded(FILE, || self.files.write(changes))?;
        self.counters.count(changes);
        Ok(())
    }

    /// Runs after each write, on the lane's thread, and starts the next write if changes are waiting.
    fn go_on(self: &Arc<Self>) {
        let mut queue = self.queue();
        queue.busy = false;
        if !queue.waiting.is_empty() {
            self.start(queue);
        } else if queue.committed.is_some() && queue.failed.is_none() {
            self.write_later(queue);
        }
    }

    /// Fails all waiting changes. Nothing is acknowledged after a failed write or fsync, because the contents of the
    /// disk are then unknown.
    fn tell_the_rest(&self) {
        let mut queue = self.queue();
        let Some(error) = queue.failed.as_ref().map(Error::stopped) else {
            return;
        };
        let waiting = std::mem::take(&mut queue.waiting);
        drop(queue);
        for Waiting { done, .. } in waiting {
            done(Err(error.clone()));
        }
    }
}

impl Queue {
    /// Tracks the end of the log, and rejects a change that would leave a gap.
    fn check(&mut self, change: &Change) -> Result<(), Error> {
        match change {
            Change::Append(entries) => {
                for (index, _) in entries {
                    if self.next.is_some_and(|next| next != *index) {
                        let next = self.next.unwrap_or_default();
                        let what = format!("entry {index} must not follow: the next one is {next}");
                        return Err(Error::Refused {
                            file: FILE.to_owned(),
                            what,
                        });
                    }
                    self.next = Some(index + 1);
                }
            }
            Change::Truncate(after) => {
                let next = after.map_or(0, |index| index + 1);
                self.next = self.next.map(|end| end.min(next)).max(self.kept_from);
            }
            Change::Purge(index, _) => {
                self.kept_from = self.kept_from.max(Some(index + 1));
                self.next = self.next.max(self.kept_from);
            }
            Change::Vote(_) | Change::Committed(_) | Change::Close | Change::Nothing => {}
        }
        Ok(())
    }

    fn take(&mut self) -> (Vec<Change>, Vec<Done>) {
        let (mut changes, mut dones, mut bytes) = (Vec::new(), Vec::new(), 0);
        while bytes < BATCH_BYTES_MAX
            && let Some(Waiting { change, done }) = self.waiting.pop_front()
        {
            bytes += change.bytes();
            changes.push(change);
            dones.push(done);
        }
        self.writes += 1;
        // Write the committed position only if no entries are waiting. It may refer to them, and must not reach the
        // disk before they do.
        if self.waiting.is_empty() {
            changes.extend(self.committed.take().map(Change::Committed));
        }
        (changes, dones)
    }
}
