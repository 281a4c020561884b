//! A background worker that panics is counted, reported by every node, and works again.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, ThreadId};

use backup::PrivateKey;
use ledger::time::Span;
use raft::platform::{Entropy, SystemEntropy};
use serde_json::{Value, json};
use usher_node::backups::BackupSettings;

use crate::support::{Options, TestServer, free_address, until};

/// An entropy source that, while broken, panics on every thread except the test's own. The backup thread is the only
/// other thread that uses it.
struct Breakable {
    is_broken: AtomicBool,
    test: ThreadId,
}

impl Entropy for Breakable {
    fn fill(&self, bytes: &mut [u8]) {
        let is_spared = thread::current().id() == self.test || !self.is_broken.load(Ordering::Relaxed);
        assert!(is_spared, "no random numbers");
        SystemEntropy.fill(bytes);
    }
}

/// Requests a backup, waits until the node has handled the request, and returns its backup status.
async fn back_up(server: &TestServer) -> Value {
    let request = server.post("/cluster/backups", json!({})).await.expect(202)["request"].clone();
    until("the end of the backup", async || {
        let backups = server.get("/cluster/backups").await.expect(200);
        (backups["nodes"][0]["requests_done"] == request).then_some(backups)
    })
    .await
}

#[tokio::test]
async fn backup_that_panics_is_reported_and_the_next_one_succeeds() {
    let directory = tempfile::tempdir().unwrap();
    let entropy = Arc::new(Breakable {
        is_broken: AtomicBool::new(false),
        test: thread::current().id(),
    });
    let server = TestServer::with(Options {
        entropy: entropy.clone(),
        backup: Some(BackupSettings {
            destination: directory.path().to_str().unwrap().parse().unwrap(),
            recovery_key: PrivateKey::from_seed([1; 32].into()).public(),
            interval: Span::from_secs(3_600),
            retention: None,
        }),
        ..Options::default()
    })
    .await;
    let of_worker = async |name: &str| server.metric(&format!("{name}{{worker=\"backups\"}}")).await;
    assert_eq!(back_up(&server).await["warnings"], json!([]));
    assert_eq!(of_worker("usher_worker_panics_total").await, Some(0.0));

    entropy.is_broken.store(true, Ordering::Relaxed);
    let backups = back_up(&server).await;
    assert_eq!(
        backups["warnings"],
        json!(["Node 1 (test) could not make a backup: internal error: no random numbers"])
    );
    assert_eq!(backups["nodes"][0]["running"], Value::Null);
    assert_eq!(server.metric("usher_backup_failing").await, Some(1.0));
    assert_eq!(of_worker("usher_worker_panics_total").await, Some(1.0));
    assert_eq!(of_worker("usher_worker_failing").await, Some(1.0));

    entropy.is_broken.store(false, Ordering::Relaxed);
    assert_eq!(back_up(&server).await["warnings"], json!([]));
}

#[tokio::test]
async fn every_node_reports_a_failing_worker_on_another_node() {
    let first = TestServer::with(Options {
        peer_address: free_address(),
        ..Options::default()
    })
    .await;
    let second = first.join().await;
    let is_first_run = AtomicBool::new(true);
    let worker = second.server.workers().supervise("mail", || async {
        assert!(!is_first_run.swap(false, Ordering::Relaxed), "a bug");
        pending::<()>().await;
    });
    let reported = async {
        for asked in [&first, &second] {
            let notice = until("the notice", async || {
                let cluster = asked.get("/cluster").await.body;
                cluster["notices"][0].as_str().map(str::to_owned)
            })
            .await;
            let expected = "(another), the worker `mail` has failed once with an internal error: a bug.";
            assert!(notice.contains(expected), "{notice}");
        }
    };
    tokio::select! {
        () = worker => unreachable!("the worker never ends"),
        () = reported => {}
    }
}

#[tokio::test]
async fn the_workers_of_a_server_are_supervised() {
    let server = TestServer::start().await;
    for worker in [
        "mail",
        "license-full-mail",
        "meter-mail",
        "ending-mail",
        "webhooks",
        "sign-up-cleanup",
        "clocks",
    ] {
        let failing = server
            .metric(&format!("usher_worker_failing{{worker=\"{worker}\"}}"))
            .await;
        assert_eq!(failing, Some(0.0), "{worker}");
    }
}
