//! When the changed rows are written to disk.
//!
//! The log makes a change durable, so a checkpoint can wait. The longer it waits, the more heartbeats share a page. It
//! comes sooner if a reader waits for it, or after many calls.

use std::io;
use std::time::Duration;

use storage::checkpoint::Checkpoint;
use tokio::time::{Instant, timeout_at};

use super::Machine;
use super::state::State;
use crate::holds::Holder;
use crate::stored::encode;

/// The longest interval between checkpoints.
const CHECKPOINT_EVERY: Duration = Duration::from_secs(30);

/// The interval while a checkpoint is wanted soon.
const WANTED_EVERY: Duration = Duration::from_secs(1);

/// A checkpoint is wanted after this many calls. A restart replays them, and each can change another page. A larger
/// checkpoint is synced in large pieces, for which the log waits.
const UNWRITTEN_CALLS_MAX: usize = 3_000;

/// This many changed rows cause an earlier checkpoint. Nothing is applied while the changes are copied, which takes
/// about 0.3 µs per row: 6 ms for this many, while the disk keeps up.
const CHECKPOINT_ROWS_MAX: usize = 20_000;

/// The limit of changed rows while ticks are ending a backlog. These ticks wait for the checkpoints, so smaller
/// checkpoints delay only them.
const BACKLOG_ROWS_MAX: usize = 5_000;

impl Machine {
    /// Waits until [`history`](Self::history) includes everything that was applied before this call. The node writes a
    /// checkpoint immediately; concurrent calls share it.
    pub(crate) async fn catch_up_history(&self) -> Result<(), storage::Error> {
        let applied = self.state().index();
        if applied <= self.shared.file.applied_index() {
            return Ok(());
        }
        self.checkpoint_to(applied).await
    }

    /// Writes checkpoints while the node runs.
    pub(crate) async fn write_checkpoints(self) {
        let mut applied = self.shared.applied.subscribe();
        loop {
            if applied.changed().await.is_err() {
                return;
            }
            let first_change = Instant::now();
            while let Some(wait) = self.checkpoint_wait()
                && timeout_at(first_change + wait, applied.changed()).await.is_ok()
            {}
            if let Err(error) = self.checkpoint().await {
                tracing::error!(%error, "the ledger cannot be written; this node stops");
                self.shared.failed.send_replace(Some(error.to_string()));
                return;
            }
        }
    }

    /// Waits while so many rows have changed that a checkpoint is due. Changing more rows would make the checkpoint
    /// lock the ledger for longer while it copies them.
    pub(crate) async fn wait_for_checkpoint(&self) {
        let mut taken = self.shared.taken.subscribe();
        while self.has_many_changes() && taken.changed().await.is_ok() {}
    }

    fn has_many_changes(&self) -> bool {
        has_many_changes(&self.state())
    }

    /// How long the next checkpoint may wait after its first change; `None` if it is due.
    fn checkpoint_wait(&self) -> Option<Duration> {
        let is_needed_here = self.shared.feed.has_subscribers() || self.shared.file.is_dropping() || self.is_erasing();
        let state = self.state();
        let is_wanted = is_needed_here || state.ledger.has_news() || state.unwritten_calls >= UNWRITTEN_CALLS_MAX;
        (!has_many_changes(&state)).then_some(if is_wanted { WANTED_EVERY } else { CHECKPOINT_EVERY })
    }

    /// Writes a last checkpoint, so that the next start has little to replay.
    pub(crate) async fn close(&self) {
        if let Err(error) = self.checkpoint().await {
            tracing::warn!(%error, "the last checkpoint was not written; the next start replays the log instead");
        }
    }

    pub(super) async fn checkpoint(&self) -> Result<(), storage::Error> {
        self.checkpoint_to(u64::MAX).await
    }

    /// Writes a checkpoint after the cluster version was raised, before any reply is sent or the next entry is applied.
    /// From then on, a release that does not support the version refuses this node's data. If this release does not
    /// support it, the node stops here.
    pub(super) async fn keep_version(&self) -> io::Result<()> {
        let kept = self.checkpoint().await;
        kept.map_err(|error| {
            self.shared.failed.send_replace(Some(error.to_string()));
            io::Error::other(error)
        })
    }

    /// Writes a checkpoint, unless a concurrent checkpoint has reached entry `wanted` while this call waited for the
    /// lock.
    async fn checkpoint_to(&self, wanted: u64) -> Result<(), storage::Error> {
        let _writing = self.shared.writing.lock().await;
        if wanted <= self.shared.file.applied_index() {
            return Ok(());
        }
        if self.shared.state.is_poisoned() {
            // An entry was applied partially. The previous checkpoint is consistent and must remain the newest.
            return Err(storage::Error::Refused {
                file: "the ledger in memory".to_owned(),
                what: "applying an entry panicked".to_owned(),
            });
        }
        let checkpoint = {
            let mut state = self.state_for(Holder::Checkpoint, "checkpoint");
            let index = state.index();
            // Never skip index 0, because it can mean either that nothing is applied or that the first entry is.
            if index > 0 && index <= self.shared.file.applied_index() {
                return Ok(());
            }
            state.unwritten_calls = 0;
            Checkpoint {
                changes: state.ledger.take_changes(),
                applied: encode(&state.applied),
                applied_index: index,
                membership: encode(&state.membership),
                digest: state.ledger.digest(),
            }
        };
        self.shared.taken.send_replace(());
        self.shared.feed.send_changes(&checkpoint.changes);
        self.shared.file.write(checkpoint).await
    }
}

fn has_many_changes(state: &State) -> bool {
    let rows = state.ledger.changed_rows();
    rows >= CHECKPOINT_ROWS_MAX || (state.has_backlog && rows >= BACKLOG_ROWS_MAX)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use futures::FutureExt;
    use ledger::catalogue::{
        CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Entitlements, HolderPolicy, OfflineMode, PlanTerms,
    };
    use ledger::command::{Command, Entry, Proposal};
    use ledger::id::{CustomerId, FingerprintHash, HolderKey, LicenseId, PlanId, ProductId, SecretHash, SessionHash};
    use ledger::seat::Acquire;
    use ledger::time::{At, Span};
    use openraft::EntryPayload;
    use storage::MemoryDisk;

    use super::*;
    use crate::types::{Batch, LogId, TypeConfig};

    const START: At = At::from_ms(1);

    fn apply(machine: &Machine, at: At, commands: impl IntoIterator<Item = Command>) {
        let entry = Entry::at(at, commands.into_iter().map(Proposal::by_system).collect());
        let leader = openraft::alias::CommittedLeaderIdOf::<TypeConfig>::new(1);
        let id = LogId::new(leader, machine.applied() + 1);
        machine.apply_offline(id, EntryPayload::Normal(Batch(Arc::new(entry))));
    }

    async fn with_changed_rows(count: usize) -> Machine {
        let machine = Machine::open(Arc::new(MemoryDisk::new().unwrap())).await.unwrap();
        assert!(machine.wait_for_checkpoint().now_or_never().is_some());
        let create = |number: usize| {
            Command::CreateCustomer(CreateCustomer {
                id: CustomerId::from_bytes((number as u128).to_be_bytes()),
                name: "Acme".into(),
                email: None,
                reference: None,
            })
        };
        apply(&machine, START, (0..count).map(create));
        machine
    }

    #[tokio::test]
    async fn wait_for_checkpoint_blocks_until_many_changed_rows_are_taken() {
        let machine = with_changed_rows(CHECKPOINT_ROWS_MAX).await;
        let mut waiting = Box::pin(machine.wait_for_checkpoint());
        assert!((&mut waiting).now_or_never().is_none());
        machine.checkpoint().await.unwrap();
        assert!(waiting.now_or_never().is_some());
    }

    /// The commands that create a license of the first customer, which ends at `end`.
    fn sell(license: LicenseId, end: At) -> [Command; 3] {
        let (product, plan) = (ProductId::from_bytes([1; 16]), PlanId::from_bytes([2; 16]));
        [
            Command::CreateProduct(CreateProduct {
                id: product,
                code: "app".into(),
                name: "App".into(),
                key_prefix: "APP".into(),
                renewal_url: None,
            }),
            Command::CreatePlan(CreatePlan {
                id: plan,
                product,
                code: "pro".into(),
                name: "Pro".into(),
                terms: PlanTerms {
                    seats: 1_000,
                    overage_max: 0,
                    ttl: Span::from_secs(360),
                    heartbeat: Span::from_secs(300),
                    offline: OfflineMode::Lenient,
                    grace: Span::from_secs(86_400),
                    ghosts_max: None,
                    sessions_per_holder_max: 4,
                    holder: HolderPolicy::Fingerprint,
                    entitlements: Entitlements::new(),
                },
            }),
            Command::CreateLicense(CreateLicense {
                id: license,
                plan,
                customer: CustomerId::from_bytes([0; 16]),
                key: SecretHash::from_bytes([5; 32]),
                key_hint: "ABCDE".into(),
                seats: None,
                starts_at: None,
                expires_at: Some(end),
                entitlements: Entitlements::new(),
            }),
        ]
    }

    fn acquire(license: LicenseId, holder: u8) -> Command {
        Command::Acquire(Acquire {
            license,
            session: SessionHash::from_bytes([holder; 32]),
            by_fingerprint: HolderKey::from_bytes([holder; 16]),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([holder; 32]),
            replaces: None,
            client: None,
        })
    }

    #[tokio::test]
    async fn seat_calls_wait_for_a_checkpoint_unless_they_are_many_or_watched() {
        let (license, machine) = (LicenseId::from_bytes([4; 16]), with_changed_rows(1).await);
        apply(&machine, START, sell(license, At::from_ms(60_000)));
        assert_eq!(machine.checkpoint_wait(), Some(WANTED_EVERY));
        machine.checkpoint().await.unwrap();

        apply(&machine, START, [acquire(license, 1), Command::Tick]);
        assert_eq!(machine.ledger(ledger::Ledger::session_count), 1);
        assert_eq!(machine.checkpoint_wait(), Some(CHECKPOINT_EVERY));
        let console = machine.watch_sessions();
        assert_eq!(machine.checkpoint_wait(), Some(WANTED_EVERY));
        drop(console);

        let sessions = vec![ledger::id::SessionNo::new(5); UNWRITTEN_CALLS_MAX];
        apply(&machine, START, [Command::Heartbeat { sessions }]);
        assert_eq!(machine.checkpoint_wait(), Some(WANTED_EVERY));
        machine.checkpoint().await.unwrap();
        assert_eq!(machine.checkpoint_wait(), Some(CHECKPOINT_EVERY));
    }

    #[tokio::test]
    async fn the_limit_of_changed_rows_is_lower_while_ticks_end_a_backlog() {
        let (license, end) = (LicenseId::from_bytes([4; 16]), At::from_ms(60_000));
        let acquire = |holder| acquire(license, holder);
        let machine = with_changed_rows(BACKLOG_ROWS_MAX).await;
        apply(
            &machine,
            START,
            sell(license, end).into_iter().chain((0..250).map(acquire)),
        );
        let heartbeat = || Command::Heartbeat { sessions: Vec::new() };
        for (command, are_many) in [
            (heartbeat(), false),
            (Command::Tick, true),
            (heartbeat(), true),
            (Command::Tick, false),
        ] {
            apply(&machine, end, [command]);
            assert_eq!(machine.has_many_changes(), are_many);
        }
    }
}
