//! A simulated machine: its disk, its clock, and the server that runs on it while it has power.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use ledger::cluster::NewNode;
use ledger::id::SecretHash;
use ledger::version::ClusterVersion;
use raft::platform::Platform;
use raft::{Cluster, Tuning};
use storage::faulty::FaultyDisk;
use storage::{StoreId, identify};
use tokio::sync::Notify;
use usher::recovery;
use usher::server::{Server, ServerConfig};
use usher_node::keys::Keys;

use super::surroundings::{SimulatedClock, SimulatedEntropy, SimulatedNet};
use super::world::World;

/// The peer port of every machine.
pub(super) const PEER_PORT: u16 = 7000;
/// The API port of every machine.
pub(super) const API_PORT: u16 = 8000;

/// The id of the store on every disk. The simulation does not need to distinguish them.
pub(super) const STORE: StoreId = StoreId::from_bytes([7; 16]);

/// The state of a machine.
#[allow(
    clippy::struct_excessive_bools,
    reason = "each is independent, and set and read at different times"
)]
pub(super) struct Machine {
    /// The current disk; replaced after a power failure.
    pub(super) disk: FaultyDisk,
    pub(super) clock: Arc<SimulatedClock>,
    /// The node's keys, once the node was admitted.
    pub(super) keys: Option<Keys>,
    /// The interface to the ledger, while the server runs.
    pub(super) cluster: Option<Cluster>,
    /// Signals the server to shut down gracefully.
    pub(super) stop: Arc<Notify>,
    /// How the server stopped, if it stopped while the machine had power.
    pub(super) ended: Option<Ended>,
    /// Whether the machine has power, and a server that runs or starts.
    pub(super) up: bool,
    /// Whether the disk is new, so that the node must be admitted first.
    pub(super) is_new: bool,
    /// Whether the machine loses power as soon as its node sees a new term.
    pub(super) dies_at_new_term: bool,
    /// Whether a power failure may have lost the end of the log while the checkpoint is complete.
    pub(super) lost_its_tail: bool,
    /// Whether disk calls may fail now.
    pub(super) disk_is_faulty: bool,
    /// Whether disk calls have failed, so that synced data may be lost. Only a new disk repairs this.
    pub(super) disk_is_suspect: bool,
    /// Whether the node refuses to start with this disk.
    pub(super) is_beyond_repair: bool,
    /// The setting `recover.epoch`.
    pub(super) begins_epoch: Option<u64>,
    /// The operation that the operator has requested for this machine.
    pub(super) wish: Option<Wish>,
}

/// How a server stopped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Ended {
    /// The server was told to stop.
    InOrder,
    /// The server could not continue, for this reason.
    Failed(String),
}

/// A manual operation on a machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Wish {
    /// Replaces the disk with an empty one.
    Wipe,
}

impl Machine {
    /// A machine with an empty disk.
    pub(super) fn new(world: &Arc<World>) -> Self {
        Self {
            disk: empty_disk(world),
            clock: Arc::default(),
            keys: None,
            cluster: None,
            stop: Arc::default(),
            ended: None,
            up: true,
            is_new: false,
            dies_at_new_term: false,
            lost_its_tail: false,
            disk_is_faulty: false,
            disk_is_suspect: false,
            is_beyond_repair: false,
            begins_epoch: None,
            wish: None,
        }
    }

    /// The platform (clock, entropy, network, disk) of the machine's node.
    pub(super) fn platform(&self, world: &Arc<World>) -> Platform {
        Platform {
            clock: self.clock.clone(),
            entropy: Arc::new(SimulatedEntropy(Arc::clone(world))),
            net: Arc::new(SimulatedNet(Arc::clone(world))),
            disk: Arc::new(self.disk.clone()),
        }
    }

    /// Replaces its disk with an empty one. The node is lost permanently.
    pub(super) fn wipe(&mut self, world: &Arc<World>) {
        self.disk = empty_disk(world);
        self.keys = None;
        self.is_new = true;
        self.lost_its_tail = false;
        self.disk_is_suspect = false;
        self.is_beyond_repair = false;
    }
}

fn empty_disk(world: &Arc<World>) -> FaultyDisk {
    let world = Arc::clone(world);
    FaultyDisk::new(Arc::new(move || world.draw()))
}

/// All machines, by name: `n1`, `n2`, `n3`.
pub(super) type Machines = Rc<RefCell<BTreeMap<String, Machine>>>;

/// Calls `change` with mutable access to the named machine.
pub(super) fn change<T>(machines: &Machines, name: &str, change: impl FnOnce(&mut Machine) -> T) -> T {
    let mut machines = machines.borrow_mut();
    change(machines.get_mut(name).expect("a machine is never removed"))
}

/// The machine whose node considers itself the leader.
pub(super) fn leader(machines: &Machines) -> Option<String> {
    let machines = machines.borrow();
    let leads = |machine: &Machine| {
        let cluster = machine.cluster.as_ref();
        cluster.is_some_and(|cluster| cluster.known_leader().leader == Some(cluster.me()))
    };
    let found = machines.iter().find(|(_, machine)| leads(machine));
    found.map(|(name, _)| name.clone())
}

/// The settings that are the same on all machines.
#[derive(Clone)]
pub(super) struct Setting {
    /// The simulated world.
    pub(super) world: Arc<World>,
    /// The nodes' timing.
    pub(super) tuning: Tuning,
    /// The version with which the cluster is created.
    pub(super) version: ClusterVersion,
}

/// Describes a new node. The simulation does not use TLS, so the public key is just a unique number.
pub(super) fn new_node(name: &str, key: u64) -> NewNode {
    let mut spki = [0; 32];
    spki[..8].copy_from_slice(&key.to_le_bytes());
    NewNode {
        name: name.into(),
        peer_address: format!("{name}:{PEER_PORT}").into(),
        api_url: format!("http://{name}:{API_PORT}").into(),
        spki: SecretHash::from_bytes(spki),
    }
}

/// Runs a machine from power-on to power-off.
pub(super) async fn power_on(name: String, machines: Machines, setting: Setting) -> turmoil::Result {
    let keys = loop {
        if let Some(keys) = machines.borrow()[&name].keys.clone() {
            break keys;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    };
    let (disk, platform, stop) = change(&machines, &name, |machine| {
        (
            machine.disk.clone(),
            machine.platform(&setting.world),
            Arc::clone(&machine.stop),
        )
    });
    // The operator may change this between two starts: frequent snapshots, or hardly any.
    let snapshot_entries_max = *setting.world.one_of(&[200, 5_000]);
    let mut tuning = Tuning {
        snapshot_entries: 20 + setting.world.below(snapshot_entries_max),
        // Small enough that some joining nodes trigger a new snapshot.
        snapshot_bytes: 256 << 10,
        ..setting.tuning
    };
    // A later snapshot would hide whether the node can pass on the entries that its log has lost.
    if machines.borrow()[&name].lost_its_tail {
        (tuning.snapshot_entries, tuning.snapshot_bytes) = (1 << 20, 1 << 30);
    }
    let setting = Setting { tuning, ..setting };
    let ended = Box::pin(serve(&name, &machines, keys, platform, &setting, &stop)).await;
    // A disk without power fails every call; this is not an error of the server.
    if !disk.lost_power() {
        let ended = match ended {
            Ok(()) => Ended::InOrder,
            Err(error) => Ended::Failed(format!("{error:#}")),
        };
        change(&machines, &name, |machine| machine.ended = Some(ended));
    }
    std::future::pending().await
}

async fn serve(
    name: &str,
    machines: &Machines,
    keys: Keys,
    platform: Platform,
    setting: &Setting,
    stop: &Notify,
) -> Result<()> {
    let founds = keys.identity.node.get() == 1;
    identify(&*platform.disk, STORE)?;
    let epoch = change(machines, name, |machine| machine.begins_epoch);
    let (peers, api) = (format!("0.0.0.0:{PEER_PORT}"), format!("0.0.0.0:{API_PORT}"));
    let config = ServerConfig::simulated(peers, api, setting.tuning);
    recovery::follow_setting(epoch, &keys.identity, &platform, &config).await?;
    let server = Server::start(config, &keys, platform).await?;
    if founds {
        server.node().found_at(new_node(name, 1), setting.version).await?;
    }
    let cluster = server.node().cluster().clone();
    change(machines, name, |machine| machine.cluster = Some(cluster));
    server.run_until(stop.notified()).await
}
