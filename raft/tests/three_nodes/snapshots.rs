//! Snapshots, and the purging of the log.

use ledger::Ledger;
use ledger::catalogue::CreateCustomer;
use ledger::command::Command;
use ledger::id::{CustomerId, LicenseId};
use ledger::outcome::Outcome;
use raft::{Cluster, Tuning};

use crate::{Cluster3, acquire, ask, sell, wait_for};

#[tokio::test]
async fn the_log_is_purged_in_steps_up_to_the_entries_that_are_kept() {
    let tuning = Tuning {
        snapshot_entries: 600,
        log_entries_kept: 50,
        ..Tuning::default()
    };
    let all = Cluster3::start_tuned(tuning).await;
    let cluster = all.cluster(0);
    let mut seen = std::collections::BTreeSet::new();
    while cluster.status().purged < 500 || cluster.status().purged + 50 < cluster.status().snapshot {
        ask(&cluster, Command::Tick).await;
        seen.insert(cluster.status().purged);
        assert!(cluster.status().last_log < 5_000, "purged: {seen:?}");
    }
    assert!(seen.len() > 2, "purged: {seen:?}");
    let status = cluster.status();
    assert!(status.purged + 50 <= status.snapshot);
}

/// Writes `count` entries of 128 KiB each. The ledger rejects their commands.
async fn write_large_entries(cluster: &Cluster, count: usize) {
    for _ in 0..count {
        let (license, reason) = (LicenseId::from_bytes([9; 16]), "x".repeat(128 << 10).into());
        ask(cluster, Command::SuspendLicense { license, reason }).await;
    }
}

#[tokio::test]
async fn a_new_node_gets_a_new_snapshot_instead_of_a_long_log() {
    let mut all = Cluster3::start_tuned(Tuning {
        snapshot_bytes: 4 << 20,
        ..Tuning::default()
    })
    .await;
    let cluster = all.cluster(0);
    write_large_entries(&cluster, 24).await;
    let before = cluster.status();
    assert_eq!(before.snapshot, 0);
    let new = all.join(None).await;
    wait_for("its ledger", async || all.cluster(new).barrier().await.is_ok()).await;
    assert!(all.cluster(new).status().snapshot >= before.last_log);
}

#[tokio::test]
async fn a_growing_ledger_gets_no_snapshot_that_is_larger_than_its_log() {
    let all = Cluster3::start_tuned(Tuning {
        snapshot_bytes: 64 << 10,
        ..Tuning::default()
    })
    .await;
    let cluster = all.cluster(0);
    let create = |number: u128| {
        let customer = CreateCustomer {
            id: CustomerId::from_bytes(number.to_be_bytes()),
            name: "x".repeat(60).into(),
            email: None,
            reference: None,
        };
        ask(&cluster, Command::CreateCustomer(customer))
    };
    // More than 512 KiB of entries.
    for round in 0..35 {
        futures::future::join_all((0..200).map(|number| create(round * 200 + number))).await;
    }
    assert_eq!(cluster.status().snapshot, 0);
    write_large_entries(&cluster, 24).await;
    wait_for("the snapshot", async || cluster.status().snapshot > 0).await;
}

#[tokio::test]
async fn a_few_large_entries_cause_a_snapshot_and_are_purged() {
    let all = Cluster3::start_tuned(Tuning {
        snapshot_bytes: 2 << 20,
        ..Tuning::default()
    })
    .await;
    let cluster = all.cluster(0);
    let first = cluster.status().last_log;
    write_large_entries(&cluster, 24).await;
    for node in 0..3 {
        wait_for("the purge", async || all.cluster(node).status().purged > first + 8).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_memory_for_two_ledgers_drops_its_own_to_load_a_snapshot() {
    let mut all = Cluster3::start().await;
    let cluster = all.cluster(0);
    sell(&cluster, 100).await;
    all.cluster(2).barrier().await.unwrap();
    let behind = all.cluster(2).status().last_log;
    all.kill(2);
    for holder in 1..=80 {
        assert!(matches!(acquire(&cluster, holder).await, Outcome::Granted(_)));
    }
    wait_for("the purge", async || cluster.status().purged > behind + 10).await;
    // Stop the other nodes, so that no snapshot arrives before this node is told that it lacks memory.
    all.kill(0);
    all.kill(1);
    drop(cluster);
    all.restart(2).await;
    all.cluster(2).snapshot_memory().set_needed(true);
    all.restart(0).await;
    all.restart(1).await;
    let has_all = async |all: &Cluster3| {
        wait_for("the sessions", async || {
            all.cluster(2).ledger(Ledger::session_count) == 80
        })
        .await;
    };
    has_all(&all).await;
    wait_for("the second ledger", async || {
        all.cluster(2).snapshot_memory().ledger_no() >= Some(2)
    })
    .await;
    all.kill(2);
    all.restart(2).await;
    has_all(&all).await;
}
