//! How API calls use the disk's read queue, which also serves reads of the Raft log.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures::future::join_all;
use ledger::Ledger;
use serde_json::json;
use storage::MemoryDisk;
use storage::disk::{Disk, File, Lane, Work};
use tokio::time::timeout;

use crate::support::{MovableClock, Options, TestServer, leap, text, until};

/// A disk that counts its reads, and can hold them back.
#[derive(Debug)]
struct Watched {
    disk: MemoryDisk,
    reads: AtomicUsize,
    /// Reads wait while this is locked.
    gate: Arc<tokio::sync::Mutex<()>>,
}

impl Watched {
    fn reads(&self) -> usize {
        self.reads.load(Ordering::Relaxed)
    }
}

impl Disk for Watched {
    fn open(&self, name: &str) -> io::Result<Box<dyn File>> {
        self.disk.open(name)
    }

    fn list(&self) -> io::Result<Vec<String>> {
        self.disk.list()
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.disk.rename(from, to)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.disk.remove(name)
    }

    fn boot_id(&self) -> io::Result<String> {
        self.disk.boot_id()
    }

    fn free_bytes(&self) -> io::Result<u64> {
        self.disk.free_bytes()
    }

    fn perform(&self, lane: Lane, work: Work) {
        if lane != Lane::Read {
            return self.disk.perform(lane, work);
        }
        self.reads.fetch_add(1, Ordering::Relaxed);
        let gate = Arc::clone(&self.gate);
        let held = move || {
            drop(gate.blocking_lock());
            work()
        };
        self.disk.perform(lane, Box::new(held));
    }
}

async fn start() -> (TestServer, Arc<Watched>, Arc<MovableClock>) {
    let disk = Arc::new(Watched {
        disk: MemoryDisk::new().unwrap(),
        reads: AtomicUsize::new(0),
        gate: Arc::default(),
    });
    let clock = Arc::new(MovableClock::default());
    let options = Options {
        disk: disk.clone(),
        clock: clock.clone(),
        ..Options::default()
    };
    (TestServer::with(options).await, disk, clock)
}

#[tokio::test]
async fn overview_reads_the_usage_history_of_many_licenses_in_few_disk_tasks() {
    const LICENSES: usize = 300;
    const HOUR: Duration = Duration::from_secs(3_600);
    let (server, disk, clock) = start().await;
    server.sell(json!({})).await;
    let used = (0..LICENSES).map(async |_| {
        let license = json!({"plan": "pro", "customer": "crm-1"});
        let key = text(&server.post("/licenses", license).await.expect(201)["license_key"]);
        let seat = server.acquire(&key, "laptop-fingerprint").await.expect(200);
        text(&seat["session_id"])
    });
    let sessions = join_all(used).await;
    let cluster = server.server.node().cluster();
    let pass_an_hour = async || {
        let closed_to = cluster.ledger(Ledger::hours_closed_to);
        leap(&server, &clock, HOUR).await;
        until("a closed hour", async || {
            (cluster.ledger(Ledger::hours_closed_to) > closed_to).then_some(())
        })
        .await;
    };
    // Each license gets two hours of usage, so that a read task stops before the last license that it was given.
    pass_an_hour().await;
    for session in sessions {
        server.release(&session).await.expect(200);
    }
    pass_an_hour().await;
    pass_an_hour().await;

    let before = disk.reads();
    let summary = until("the past hours", async || {
        let summary = server.get("/summary").await.expect(200);
        summary["counted_from"].is_string().then_some(summary)
    })
    .await;
    assert!(disk.reads() - before < LICENSES / 10, "{}", disk.reads() - before);
    assert_eq!(summary["all"]["in_use"], 0);
    assert_eq!(summary["all"]["peak_30_days"], LICENSES);
}

#[tokio::test]
async fn an_export_of_personal_data_waits_for_another_long_read() {
    let (server, disk, _) = start().await;
    let sold = server.sell(json!({})).await;
    let peaks = format!("/licenses/{}/analytics/peaks", sold.license);
    // Retry, because a background task may read from the disk at the same time.
    until("an export that reads nothing while it waits", async || {
        let (held, before) = (disk.gate.lock().await, disk.reads());
        let export = async {
            until("the first read", async || (disk.reads() > before).then_some(())).await;
            let mut export = Box::pin(server.post("/personal-data/export", json!({"customer": sold.customer})));
            assert!(timeout(Duration::from_millis(500), &mut export).await.is_err());
            let reads = disk.reads() - before;
            drop(held);
            export.await.expect(200);
            reads
        };
        let (long_read, reads) = tokio::join!(server.get(&peaks), export);
        long_read.expect(200);
        (reads == 1).then_some(())
    })
    .await;
}
