//! Forgotten settings and wrong data directories must not harm a cluster.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use ledger::catalogue::CreateCustomer;
use ledger::command::{Command, Entry, Proposal};
use ledger::id::CustomerId;
use storage::Directory;
use storage::checkpoint::{Checkpoint, StateFile};

use crate::node::{Node, now};
use crate::recovery::{Three, kill, refused, server};
use crate::usher::{usher, wait_for};

/// Starts a node that reaches no other, and returns its epoch.
fn epoch_alone(three: &mut Three, node: usize, settings: &str) -> u64 {
    let line = format!("{} {settings}", server(&three.nodes[node]));
    three.nodes[node].serve(&line);
    let url = format!("{}/api/v1/cluster", three.nodes[node].url("127.0.0.1"));
    let client = three.nodes[node].client().build().unwrap();
    wait_for("the node's own view", || {
        let request = client.get(&url).bearer_auth(&three.token);
        let view: serde_json::Value = now(async { request.send().await?.json().await }).ok()?;
        view["epoch"].as_u64()
    })
}

#[test]
fn refused_recover_setting_is_not_applied_at_a_later_start_and_no_epoch_is_reused() {
    const SETTING: &str = "--name three --set recover.node=three --set recover.epoch=1";
    let mut three = Three::start();
    three.serve(2, SETTING);
    three.nodes.iter_mut().for_each(|node| node.process = None);
    assert_eq!(epoch_alone(&mut three, 2, SETTING), 0);

    assert_eq!(epoch_alone(&mut three, 2, ""), 0);
    assert_eq!(epoch_alone(&mut three, 2, SETTING), 1);
    refused(&server(&three.nodes[0]), 1, "recovered without this node");
    kill(&mut three.nodes[2]);
    let recover = format!(
        "cluster recover --data {} --confirm {} -o json",
        three.nodes[0].data(),
        three.id
    );
    assert_eq!(usher(&recover).expect_code(0).json()["epoch"], 2);
    assert_eq!(epoch_alone(&mut three, 0, ""), 2);
}

#[test]
fn node_with_another_clusters_ledger_cannot_join_start_or_be_recovered() {
    let (three, other) = (Three::start_first(""), Node::new());
    let file = |node: &Node, name: &str| Path::new(&node.data()).join(name);
    usher(&format!("init {}", other.listening())).expect_code(0);
    for name in ["keys.json", "vendor-root.json", "vendor-root.key.json"] {
        fs::remove_file(file(&other, name)).unwrap();
    }
    let token = three.ask(0, "cluster join-token").json();
    let join = format!(
        "join {} --token {}",
        three.nodes[0].peer(),
        token["token"].as_str().unwrap()
    );
    refused(
        &format!("{join} {}", other.listening()),
        1,
        "the ledger of an earlier node",
    );

    let empty = &three.nodes[1];
    usher(&format!("{join} {}", empty.listening())).expect_code(0);
    fs::copy(file(empty, "keys.json"), file(&other, "keys.json")).unwrap();
    for line in [
        server(&other),
        format!("cluster recover --dry-run --data {}", other.data()),
    ] {
        refused(&line, 1, "belongs to another cluster");
    }
}

#[test]
fn status_warns_if_passphrase_sealing_is_configured_but_no_passphrase_was_entered() {
    let mut three = Three::start_first("");
    three.serve(0, "--set seal.key=passphrase");
    wait_for("the warning", || {
        three
            .ask(0, "status")
            .out
            .contains("no passphrase is set")
            .then_some(())
    });
}

/// Adds a row to the ledger of a stopped node, as a bug in a rule could.
fn falsify_ledger(node: &Node) {
    now(async {
        let disk = Directory::open(Path::new(&node.data())).unwrap();
        let file = StateFile::open(Arc::new(disk)).await.unwrap();
        let mut loaded = file.load().await.unwrap().unwrap();
        let create = Command::CreateCustomer(CreateCustomer {
            id: CustomerId::from_bytes([7; CustomerId::BYTES]),
            name: "Only here".into(),
            email: None,
            reference: None,
        });
        let ledger = &mut loaded.ledger;
        let mut entry = Entry::at(ledger.at(), vec![Proposal::by_system(create)]);
        entry.session_time = ledger.session_time();
        ledger.apply(&entry);
        let checkpoint = Checkpoint {
            changes: ledger.take_changes(),
            digest: ledger.digest(),
            applied: loaded.applied,
            applied_index: loaded.applied_index,
            membership: loaded.membership,
        };
        file.write(checkpoint).await.unwrap();
    });
}

#[test]
fn two_nodes_with_diverged_ledgers_are_not_ready_until_a_third_identifies_the_wrong_one() {
    let mut three = Three::start();
    three.nodes[2].process = None;
    falsify_ledger(&three.nodes[2]);
    three.serve(2, "");
    three.nodes[1].process = None;
    // Digests are taken every 64 entries.
    three.use_seats();
    let readiness = |three: &Three, node: usize| usher(&format!("health --ready {}", three.nodes[node].listening()));
    for node in [0, 2] {
        wait_for("a node that is not ready", || {
            readiness(&three, node).out.contains("ledger differs").then_some(())
        });
    }
    let status = three.nodes[0].ask("status", &three.token).expect_code(2);
    assert!(status.out.contains("differs from that of node"), "{status:?}");

    three.serve(1, "");
    let wrong = &mut three.nodes[2].process.as_mut().unwrap().0;
    wait_for("the end of the wrong node", || wrong.try_wait().unwrap());
    refused(&server(&three.nodes[2]), 1, "ledger differs");
    wait_for("a ready node", || (readiness(&three, 0).code == 0).then_some(()));
    let number = three.number(2);
    three.join(2, 0, &format!("--replace {number}"));
    three.whole();
}
