//! The cluster version of real nodes with data on disk: which version a cluster starts with, and which nodes stop.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::id::ClusterId;
use ledger::outcome::Outcome;
use ledger::version::ClusterVersion;
use raft::platform::Platform;
use raft::{Identity, Node, NodeConfig, Tuning};
use storage::{Directory, Error};

/// Starts a node on a directory, once the threads of the previous one have released it.
async fn start(identity: &Identity, dir: &Path) -> Result<Node, raft::StartError> {
    let opened = async {
        loop {
            match Directory::open(dir) {
                Err(Error::Locked { .. }) => tokio::task::yield_now().await,
                opened => return opened.unwrap(),
            }
        }
    };
    let disk = tokio::time::timeout(Duration::from_secs(10), opened).await.unwrap();
    let config = NodeConfig {
        identity: identity.clone(),
        listen: "127.0.0.1:0".to_owned(),
        tuning: Tuning::default(),
        secrets: Arc::from(&b"secrets"[..]),
        tls: true,
        discovery: raft::Discovery::default(),
    };
    Node::start(config, Platform::system(Arc::new(disk))).await
}

fn first(identity: &Identity) -> NewNode {
    NewNode {
        name: "one".into(),
        peer_address: "127.0.0.1:1".into(),
        api_url: "https://one".into(),
        spki: identity.spki().unwrap(),
    }
}

fn identity() -> Identity {
    Identity::found(ClusterId::from_bytes([9; 16])).unwrap()
}

/// The line of `FORMAT` by which other releases decide whether they can use the directory.
fn format(dir: &Path) -> String {
    let text = std::fs::read_to_string(dir.join("FORMAT")).unwrap();
    text.lines().nth(1).unwrap().to_owned()
}

async fn raise(node: &Node, version: u32) -> Result<Outcome, raft::ProposeError> {
    let proposal = Proposal::by_system(Command::RaiseClusterVersion {
        version: version.into(),
    });
    node.cluster().propose(proposal).await.map(|applied| applied.outcome)
}

#[tokio::test]
async fn a_new_cluster_starts_at_the_newest_version() {
    let (dir, identity) = (tempfile::tempdir().unwrap(), identity());
    let node = start(&identity, dir.path()).await.unwrap();
    assert_eq!(format(dir.path()), "format 1");
    node.found(first(&identity)).await.unwrap();
    assert_eq!(node.cluster().ledger(Ledger::cluster_version), ClusterVersion::V6);
    assert_eq!(format(dir.path()), "format 6");
    let history = node.cluster().latest_history().await.unwrap();
    let audit = history.audit(0..2, 2).await.unwrap();
    let told: Vec<String> = audit
        .iter()
        .map(|record| {
            format!(
                "{:?}",
                ledger::audit::AuditLeaf::decode(&record.leaf).unwrap().content()
            )
        })
        .collect();
    assert!(
        told[0].contains("FoundCluster") && told[1].contains("RaiseClusterVersion"),
        "{told:?}"
    );
}

#[tokio::test]
async fn a_cluster_of_the_first_version_keeps_it_until_it_is_raised() {
    let (dir, identity) = (tempfile::tempdir().unwrap(), identity());
    let node = start(&identity, dir.path()).await.unwrap();
    node.found_at(first(&identity), ClusterVersion::V1).await.unwrap();
    // Killed before its first checkpoint, so all its data is in the log.
    drop(node);
    let node = start(&identity, dir.path()).await.unwrap();
    node.found(first(&identity)).await.unwrap();
    assert_eq!(node.cluster().ledger(Ledger::cluster_version), ClusterVersion::V1);
    assert_eq!(format(dir.path()), "format 1");
    assert_eq!(raise(&node, 2).await, Ok(Outcome::Done));
    assert_eq!(format(dir.path()), "format 2");
    node.shutdown().await;
    let node = start(&identity, dir.path()).await.unwrap();
    assert_eq!(node.cluster().ledger(Ledger::cluster_version), ClusterVersion::V2);
}

#[tokio::test]
async fn a_command_that_is_newer_than_the_cluster_never_enters_the_log() {
    let (dir, identity) = (tempfile::tempdir().unwrap(), identity());
    let node = start(&identity, dir.path()).await.unwrap();
    node.found_at(first(&identity), ClusterVersion::V1).await.unwrap();
    let write = || Proposal::by_system(Command::WriteDocuments(Box::default()));
    let records = node.cluster().ledger(Ledger::audit_size);
    assert_eq!(
        node.cluster().propose(write()).await,
        Err(raft::ProposeError::NotUpgraded)
    );
    assert_eq!(node.cluster().ledger(Ledger::audit_size), records);
    assert_eq!(raise(&node, 2).await, Ok(Outcome::Done));
    assert_eq!(node.cluster().propose(write()).await.unwrap().outcome, Outcome::Done);
}

/// Waits until a node fails, at its start or later, and returns the reason.
async fn ending(started: Result<Node, raft::StartError>) -> String {
    match started {
        Err(error) => error.to_string(),
        Ok(mut node) => tokio::time::timeout(Duration::from_secs(20), node.failed())
            .await
            .expect("it stops"),
    }
}

#[tokio::test]
async fn a_node_stops_at_an_unknown_version_and_names_the_release_to_install() {
    let (dir, identity) = (tempfile::tempdir().unwrap(), identity());
    let node = start(&identity, dir.path()).await.unwrap();
    node.found(first(&identity)).await.unwrap();
    let cluster = node.cluster().clone();
    let raised = tokio::spawn(async move {
        let command = Command::RaiseClusterVersion { version: 99.into() };
        cluster.propose(Proposal::by_system(command)).await
    });
    let why = ending(Ok(node)).await;
    assert!(
        why.contains("version 99") && why.contains("install the newer release"),
        "{why}"
    );
    assert!(
        raised.await.unwrap().is_err(),
        "nobody answers for a version that is not known"
    );
    // The entry that raises the version is in the node's log, so the node stops again.
    let why = ending(start(&identity, dir.path()).await).await;
    assert!(
        why.contains("version 99") && why.contains("install the newer release"),
        "{why}"
    );
    assert_eq!(format(dir.path()), "format 6");
}
