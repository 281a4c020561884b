//! Three real nodes with mTLS on loopback and data on disk.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod elections;
mod members;
mod outage;
#[path = "../../../tests/kit/ports.rs"]
mod ports;
mod snapshots;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, HolderPolicy, OfflineMode, PlanTerms,
};
use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::id::{
    ClusterId, CustomerId, FingerprintHash, HolderKey, JoinTokenId, LicenseId, NodeId, PlanId, ProductId, SecretHash,
    SessionHash,
};
use ledger::outcome::Outcome;
use ledger::seat::Acquire;
use ledger::time::Span;
use raft::platform::{Entropy, Net, Platform, SystemEntropy, Tcp};
use raft::{Authority, Cluster, Identity, JoinToken, Joiner, Node, NodeConfig, Tuning, join, join_secret_hash};
use storage::Directory;

const LICENSE: LicenseId = LicenseId::from_bytes([4; 16]);

fn free_address() -> String {
    format!("127.0.0.1:{}", ports::reserve_ports())
}

fn platform(dir: &Path) -> Platform {
    Platform::system(Arc::new(Directory::open(dir).unwrap()))
}

fn config(identity: Identity, listen: &str, tuning: Tuning) -> NodeConfig {
    let secrets: Arc<[u8]> = Arc::from(&b"the appliance's"[..]);
    NodeConfig {
        identity,
        listen: listen.to_owned(),
        tuning,
        secrets,
        tls: true,
        discovery: raft::Discovery::default(),
    }
}

fn first_node(identity: &Identity, address: &str) -> NewNode {
    NewNode {
        name: "one".into(),
        peer_address: address.into(),
        api_url: "https://one".into(),
        spki: identity.spki().unwrap(),
    }
}

async fn ask(cluster: &Cluster, command: Command) -> Outcome {
    let proposal = Proposal::by_system(command);
    cluster.propose(proposal).await.unwrap().outcome
}

async fn wait_for(what: &str, mut condition: impl AsyncFnMut() -> bool) {
    for _ in 0..1_800 {
        if condition().await {
            return;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("{what} did not come within 90 s");
}

struct Cluster3 {
    tuning: Tuning,
    dirs: Vec<tempfile::TempDir>,
    addresses: Vec<String>,
    identities: Vec<Identity>,
    nodes: Vec<Option<Node>>,
}

impl Cluster3 {
    async fn start() -> Self {
        // Few entries per snapshot, so that a node that joins late needs one.
        Self::start_tuned(Tuning {
            snapshot_entries: 40,
            log_entries_kept: 10,
            ..Tuning::default()
        })
        .await
    }

    async fn start_tuned(tuning: Tuning) -> Self {
        let mut all = Self {
            tuning,
            dirs: Vec::new(),
            addresses: Vec::new(),
            identities: Vec::new(),
            nodes: Vec::new(),
        };
        let identity = Identity::found(ClusterId::from_bytes([9; 16])).unwrap();
        let node = all.add(identity.clone()).await;
        let first = first_node(&identity, &all.addresses[0]);
        all.nodes[node].as_ref().unwrap().found(first).await.unwrap();
        for _ in 0..2 {
            all.join(None).await;
        }
        let cluster = all.cluster(0);
        // On a busy machine, another node may have become the leader.
        wait_for("three voters of which one may be lost", async || {
            cluster.status_by_leader().await.tolerance() == Some(1)
        })
        .await;
        all
    }

    async fn add(&mut self, identity: Identity) -> usize {
        let (dir, address) = (tempfile::tempdir().unwrap(), free_address());
        self.add_at(identity, dir, address).await
    }

    async fn add_at(&mut self, identity: Identity, dir: tempfile::TempDir, address: String) -> usize {
        let node = Node::start(config(identity.clone(), &address, self.tuning), platform(dir.path()))
            .await
            .unwrap();
        self.dirs.push(dir);
        self.addresses.push(address);
        self.identities.push(identity);
        self.nodes.push(Some(node));
        self.nodes.len() - 1
    }

    async fn join(&mut self, replaces: Option<NodeId>) -> usize {
        let token = self.token().await;
        let address = free_address();
        let joiner = Joiner {
            name: "another".to_owned(),
            peer_address: address.clone(),
            api_url: "https://another".to_owned(),
            replaces,
        };
        let (identity, secrets) = join(&Tcp, &self.addresses[0], &token, joiner).await.unwrap();
        assert_eq!(secrets, b"the appliance's");
        self.add_at(identity, tempfile::tempdir().unwrap(), address).await
    }

    async fn token(&self) -> JoinToken {
        let (mut id, mut secret) = ([0; 10], [0; 16]);
        SystemEntropy.fill(&mut id);
        SystemEntropy.fill(&mut secret);
        let cluster = self.cluster(0);
        let id = JoinTokenId::from_bytes(id);
        let expires_at = cluster.ledger(Ledger::at).after(Span::from_secs(600));
        ask(
            &cluster,
            Command::CreateJoinToken {
                id,
                secret: join_secret_hash(&secret),
                expires_at,
            },
        )
        .await;
        let authority: &Authority = &self.identities[0].authority;
        JoinToken {
            cluster: self.identities[0].cluster,
            id,
            secret,
            ca_hash: authority.hash(),
        }
    }

    fn cluster(&self, node: usize) -> Cluster {
        self.nodes[node].as_ref().unwrap().cluster().clone()
    }

    /// Stops a node at once, like a kill: no transfer, no last checkpoint.
    fn kill(&mut self, node: usize) {
        drop(self.nodes[node].take());
    }

    async fn restart(&mut self, node: usize) {
        self.restart_on(node, Arc::new(Tcp)).await;
    }

    async fn restart_on(&mut self, node: usize, net: Arc<dyn Net>) {
        let dir = self.dirs[node].path().to_owned();
        // Pending writes of the stopped node's threads keep the directory locked for a moment.
        let mut disk = None;
        wait_for("the data directory", async || {
            disk = Directory::open(&dir).ok();
            disk.is_some()
        })
        .await;
        let platform = Platform {
            net,
            ..Platform::system(Arc::new(disk.unwrap()))
        };
        let config = config(self.identities[node].clone(), &self.addresses[node], self.tuning);
        self.nodes[node] = Some(Node::start(config, platform).await.unwrap());
    }

    fn leader(&self) -> Option<usize> {
        let led = |node: &Option<Node>| {
            node.as_ref()
                .is_some_and(|node| node.cluster().status().leader == Some(node.cluster().me()))
        };
        self.nodes.iter().position(led)
    }
}

async fn sell(cluster: &Cluster, seats: u32) {
    let (product, plan, customer) = (
        ProductId::from_bytes([1; 16]),
        PlanId::from_bytes([2; 16]),
        CustomerId::from_bytes([3; 16]),
    );
    let create = CreateProduct {
        id: product,
        code: "app".into(),
        name: "App".into(),
        key_prefix: "APP".into(),
        renewal_url: None,
    };
    assert_eq!(
        ask(cluster, Command::CreateProduct(create)).await,
        Outcome::Changed { version: 1 }
    );
    let terms = PlanTerms {
        seats,
        overage_max: 0,
        ttl: Span::from_secs(360),
        heartbeat: Span::from_secs(300),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(86_400),
        ghosts_max: None,
        sessions_per_holder_max: 4,
        holder: HolderPolicy::Fingerprint,
        entitlements: ledger::catalogue::Entitlements::new(),
    };
    let create = CreatePlan {
        id: plan,
        product,
        code: "pro".into(),
        name: "Pro".into(),
        terms,
    };
    assert_eq!(
        ask(cluster, Command::CreatePlan(create)).await,
        Outcome::Changed { version: 1 }
    );
    let create = CreateCustomer {
        id: customer,
        name: "Acme".into(),
        email: None,
        reference: None,
    };
    assert_eq!(
        ask(cluster, Command::CreateCustomer(create)).await,
        Outcome::Changed { version: 1 }
    );
    let create = CreateLicense {
        id: LICENSE,
        plan,
        customer,
        key: SecretHash::from_bytes([5; 32]),
        key_hint: "ABCDE".into(),
        seats: None,
        starts_at: None,
        expires_at: None,
        entitlements: ledger::catalogue::Entitlements::new(),
    };
    assert_eq!(
        ask(cluster, Command::CreateLicense(create)).await,
        Outcome::Changed { version: 1 }
    );
}

async fn acquire(cluster: &Cluster, holder: u8) -> Outcome {
    let acquire = Acquire {
        license: LICENSE,
        session: SessionHash::from_bytes([holder; 32]),
        by_fingerprint: HolderKey::from_bytes([holder; 16]),
        by_instance: None,
        fingerprint: FingerprintHash::from_bytes([holder; 32]),
        replaces: None,
        client: None,
    };
    ask(cluster, Command::Acquire(acquire)).await
}
