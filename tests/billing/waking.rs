//! The leader's workers wake when their work is committed through another node. Here they never poll.
//!
//! No account, mail server or endpoint is set up, so they call nothing.

use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::document::{Collection, DocumentKey, DocumentWrite, WriteDocuments};
use ledger::id::{ClusterId, JoinTokenId};
use ledger::outcome::Outcome;
use raft::platform::{Platform, Tcp};
use raft::{Cluster, Identity, JoinToken, Joiner, Node, NodeConfig, Tuning};
use storage::MemoryDisk;
use tokio::time::{sleep, timeout};
use usher_billing::{Billing, days};
use usher_node::documents::ONLY;
use usher_node::keyed_hash::LookupKey;
use usher_node::metrics::Metrics;
use usher_node::networks::Networks;
use usher_node::outbox::Worker;
use usher_notices::{mail, webhooks};

use crate::ports::reserve_ports;

const NEVER: Duration = Duration::from_hours(24);

/// The timeout of every wait. It is much longer than anything takes, so that only a hang fails a test.
const TIMEOUT: Duration = Duration::from_secs(90);

#[tokio::test]
async fn billing_worker_wakes_when_another_node_commits_a_job() {
    let nodes = TwoNodes::start().await;
    let worker = nodes.worker();
    let billing = Billing {
        cluster: worker.cluster,
        lookup: worker.lookup,
        entropy: worker.platform.entropy,
        stripe_url: None,
        http: Arc::default(),
    };
    tokio::spawn(usher_billing::worker::run_polling(billing, worker.metrics, NEVER));
    let job = r#"{"task": {"follow": "sub_1"}, "failures": 0}"#;
    nodes.expect_each_is_taken("billing_jobs", job).await;
}

#[tokio::test]
async fn mail_worker_wakes_when_another_node_changes_its_outbox() {
    let nodes = TwoNodes::start().await;
    tokio::spawn(mail::sender::run_polling(nodes.worker(), NEVER));
    nodes.expect_each_is_taken("mail_journal", "[]").await;
}

#[tokio::test]
async fn webhook_worker_wakes_when_another_node_changes_its_outbox() {
    let nodes = TwoNodes::start().await;
    let allowed = Networks::default();
    tokio::spawn(webhooks::sender::run_polling(nodes.worker(), allowed, None, NEVER));
    nodes.expect_each_is_taken("webhook_journal", "[]").await;
}

struct TwoNodes {
    leader: Node,
    other: Node,
}

impl TwoNodes {
    async fn start() -> Self {
        let port = reserve_ports();
        let [first, second] = [port, port + 1].map(|port| format!("127.0.0.1:{port}"));
        let identity = Identity::found(ClusterId::from_bytes([9; 16])).unwrap();
        let token = JoinToken {
            cluster: identity.cluster,
            id: JoinTokenId::from_bytes([1; 10]),
            secret: [2; 16],
            ca_hash: identity.authority.hash(),
        };
        let founder = NewNode {
            name: "leader".into(),
            peer_address: first.as_str().into(),
            api_url: "https://leader.example".into(),
            spki: identity.spki().unwrap(),
        };
        let leader = start_node(identity, &first).await;
        leader.found(founder).await.unwrap();
        let create_token = Command::CreateJoinToken {
            id: token.id,
            secret: raft::join_secret_hash(&token.secret),
            expires_at: leader.cluster().ledger(Ledger::at).after(days(1)),
        };
        commit(leader.cluster(), create_token).await;
        let joiner = Joiner {
            name: "other".to_owned(),
            peer_address: second.clone(),
            api_url: "https://other.example".to_owned(),
            replaces: None,
        };
        let (identity, _) = raft::join(&Tcp, &first, &token, joiner).await.unwrap();
        let other = start_node(identity, &second).await;
        until("the other node is admitted", async || {
            other.cluster().barrier().await.is_ok()
        })
        .await;
        Self { leader, other }
    }

    fn worker(&self) -> Worker {
        let lookup = LookupKey::from_bytes([7; 32]);
        Worker::new(self.leader.cluster(), &lookup, &platform(), &Metrics::new())
    }

    /// Repeatedly commits a document and waits until the worker has deleted it. Once is not enough: the worker's
    /// initial pass could have found the first document without a wake-up.
    async fn expect_each_is_taken(&self, collection: &'static str, body: &str) {
        let key = DocumentKey {
            collection: Collection::named(collection),
            id: ONLY,
        };
        let documents = WriteDocuments {
            writes: vec![DocumentWrite {
                key,
                if_revision: None,
                body: Some(body.into()),
            }],
            ..WriteDocuments::default()
        };
        let is_taken = async || self.leader.cluster().ledger(|ledger| ledger.document(key).is_none());
        for _ in 0..3 {
            let write = Command::WriteDocuments(Box::new(documents.clone()));
            assert_eq!(commit(self.other.cluster(), write).await, Outcome::Done);
            until("the worker takes the document", is_taken).await;
        }
    }
}

fn platform() -> Platform {
    Platform::system(Arc::new(MemoryDisk::new().unwrap()))
}

async fn start_node(identity: Identity, listen: &str) -> Node {
    let config = NodeConfig {
        identity,
        listen: listen.to_owned(),
        tuning: Tuning::default(),
        secrets: Arc::from(&b"secrets"[..]),
        tls: true,
        discovery: raft::Discovery::default(),
    };
    Node::start(config, platform()).await.unwrap()
}

async fn commit(cluster: &Cluster, command: Command) -> Outcome {
    cluster.propose(Proposal::by_system(command)).await.unwrap().outcome
}

async fn until(what: &str, holds: impl AsyncFn() -> bool) {
    let wait = async {
        while !holds().await {
            sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(TIMEOUT, wait).await.expect(what);
}
