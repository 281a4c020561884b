//! What a node knows about its peers, and connections to them.
//!
//! A connection carries one request at a time, each with a deadline. It is closed after an error.
//!
//! A peer's address comes from the first of these sources that has one:
//!
//! 1. The address that the peer has announced itself. It comes first because changing the ledger needs a majority.
//! 2. The ledger.
//! 3. The Raft membership, if the ledger does not contain the peer yet, for example after a power failure.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use ledger::Ledger;
use ledger::id::{ClusterId, NodeId};
use ledger::time::At;
use openraft::RaftMetrics;
use openraft::rt::WatchReceiver;
use tokio::time::{Instant, timeout_at};

use crate::appends::Forwarders;
use crate::clock::{STEP_UNPROVEN_MAX, Wall, Walls};
use crate::discovery::Discovery;
use crate::fence::Fence;
use crate::frame;
use crate::machine::Machine;
use crate::platform::{BoxStream, Platform};
use crate::supported_version::SupportedVersion;
use crate::tls::PeerTls;
use crate::types::{LogId, TypeConfig};
use crate::wire::{Answer, Hello, PROTOCOL, Reply, Request};

/// How long connecting may take.
const CONNECT_WITHIN: Duration = Duration::from_secs(1);

/// How long a peer's reported wall clock is used.
pub(crate) const WALL_FRESH_MS: u64 = 10_000;

/// The wall clock in a slower reply is ignored, because it is too uncertain when the peer read it.
const WALL_ROUND_TRIP_MAX_MS: u64 = 500;

/// A node's peers: what it knows about them, and how it reaches them.
pub(crate) struct Peers {
    pub cluster: ClusterId,
    pub me: NodeId,
    /// Which processes belong to the cluster.
    pub fence: Fence,
    /// The configured addresses.
    pub discovery: Discovery,
    pub forwarders: Arc<Forwarders>,
    /// The addresses that peers have announced.
    announced: Mutex<BTreeMap<NodeId, Arc<str>>>,
    platform: Platform,
    /// `None` only in simulations that leave TLS out.
    tls: Option<PeerTls>,
    machine: Machine,
    metrics: OnceLock<Metrics>,
    heard: Mutex<BTreeMap<NodeId, Heard>>,
    /// The newest cluster version that each peer supported when it last connected.
    supported: Mutex<BTreeMap<NodeId, SupportedVersion>>,
    /// The date of this node's certificate, in milliseconds since 1970.
    certified_ms: AtomicU64,
}

/// openraft's metrics, which include the membership.
type Metrics = openraft::alias::WatchReceiverOf<TypeConfig, RaftMetrics<TypeConfig>>;

/// What a peer's replies have shown.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Heard {
    /// The time of the last reply, on our boot clock.
    pub boot_ms: u64,
    wall: Option<HeardWall>,
}

/// A peer's wall clock, as an offset from this node's boot clock. An offset from this node's wall clock would be
/// unsafe: if that clock jumped, all peers' clocks would seem to jump with it, and one wrong clock would look like a
/// majority.
#[derive(Debug, Clone, Copy)]
struct HeardWall {
    less_boot_ms: i64,
    is_synchronised: bool,
    /// When the peer's clock was reported, on this node's boot clock.
    boot_ms: u64,
}

impl Peers {
    /// The peers of node `me`, found in the machine's ledger.
    pub(crate) fn new(
        cluster: ClusterId,
        me: NodeId,
        platform: Platform,
        tls: Option<PeerTls>,
        machine: Machine,
        fence: Fence,
        discovery: Discovery,
    ) -> Arc<Self> {
        Arc::new(Self {
            cluster,
            me,
            fence,
            discovery,
            forwarders: Arc::default(),
            announced: Mutex::default(),
            platform,
            tls,
            machine,
            metrics: OnceLock::new(),
            heard: Mutex::default(),
            supported: Mutex::default(),
            certified_ms: AtomicU64::new(0),
        })
    }

    /// What each peer's last reply showed.
    pub(crate) fn heard(&self) -> BTreeMap<NodeId, Heard> {
        self.heard.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Our wall clock, milliseconds since 1970.
    pub(crate) fn wall_ms(&self) -> u64 {
        self.platform.clock.unix_ms()
    }

    /// Reads our wall clock. Whether it is synchronised is checked only if it is far ahead of `cluster_time`.
    pub(crate) fn wall(&self, cluster_time: Option<At>) -> Wall {
        let ms = self.wall_ms();
        let is_far_ahead = cluster_time.is_some_and(|at| ms > at.after(STEP_UNPROVEN_MAX).ms());
        Wall {
            ms,
            is_synchronised: is_far_ahead && self.platform.clock.is_synchronised(),
        }
    }

    pub(crate) fn set_certified_from(&self, at: At) {
        self.certified_ms.store(at.ms(), Ordering::Relaxed);
    }

    /// The current time on the boot clock, which [`Heard::boot_ms`] also uses.
    pub(crate) fn boot_ms(&self) -> u64 {
        self.platform.clock.boot_ms()
    }

    /// How far a peer's wall clock is ahead of ours, in milliseconds.
    pub(crate) fn clock_offset_ms(&self, heard: &Heard) -> Option<i64> {
        let theirs = self.boot_ms().saturating_add_signed(heard.wall?.less_boot_ms);
        i64::try_from(i128::from(theirs) - i128::from(self.platform.clock.unix_ms())).ok()
    }

    /// The wall clocks of `voters` that were heard recently, including our own. `cluster_time` is the ledger's time.
    pub(crate) fn walls(&self, voters: impl Iterator<Item = NodeId>, cluster_time: At) -> Walls {
        let (wall, boot) = (self.wall(Some(cluster_time)), self.platform.clock.boot_ms());
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        let mut walls = Walls {
            certified: At::from_ms(self.certified_ms.load(Ordering::Relaxed)),
            ..Walls::default()
        };
        for voter in voters {
            walls.voters += 1;
            if voter == self.me {
                walls.heard.push(wall);
            } else if let Some(heard) = heard.get(&voter).and_then(|heard| heard.wall)
                && boot.saturating_sub(heard.boot_ms) <= WALL_FRESH_MS
            {
                walls.heard.push(Wall {
                    ms: boot.saturating_add_signed(heard.less_boot_ms),
                    is_synchronised: heard.is_synchronised,
                });
            }
        }
        walls
    }

    /// Connects to `to` and identifies this node.
    pub(crate) async fn connect(self: &Arc<Self>, to: NodeId) -> io::Result<Connection> {
        let unknown = || {
            io::Error::new(
                io::ErrorKind::NotFound,
                format!("the address of node {to} is not known"),
            )
        };
        let address = self.address(to).ok_or_else(unknown)?;
        let stream = timeout_at(Instant::now() + CONNECT_WITHIN, self.open(to, &address, false)).await??;
        let peers = Arc::clone(self);
        Ok(Connection { peers, to, stream })
    }

    /// Connects to the address of `to`. An inquiry accepts any node there.
    pub(crate) async fn open(&self, to: NodeId, address: &str, inquires: bool) -> io::Result<BoxStream> {
        let stream = self.platform.net.connect(address).await?;
        let mut stream = match &self.tls {
            Some(tls) if inquires => tls.connect_to_any(stream).await?,
            Some(tls) => tls.connect(to, stream).await?,
            None => stream,
        };
        self.record_acknowledged();
        let hello = Hello {
            protocol: PROTOCOL,
            cluster: self.cluster,
            from: self.me,
            to,
            supports: SupportedVersion::OURS,
            greeting: Some(self.fence.greeting(to, inquires)),
            address: self.metrics.get().and(self.discovery.address.clone()),
        };
        frame::write(&mut stream, &hello).await?;
        Ok(stream)
    }

    /// The nodes of the ledger that were not removed.
    pub(crate) fn members(&self) -> Vec<NodeId> {
        self.machine.ledger(|ledger| {
            let present = ledger.nodes().filter(|node| node.removed_at.is_none());
            present.map(|node| node.id).collect()
        })
    }

    /// The last entry that a member has acknowledged to this node. Known only while this node leads.
    pub(crate) fn matched(&self, member: NodeId) -> Option<u64> {
        let metrics = self.metrics.get()?.borrow_watched();
        Some(metrics.replication.as_ref()?.get(&member.get())?.as_ref()?.index())
    }

    /// Records which committed entries the members have acknowledged to this node, if it leads.
    pub(crate) fn record_acknowledged(&self) {
        let Some(metrics) = self.metrics.get() else { return };
        let (replication, committed) = {
            let metrics = metrics.borrow_watched();
            (metrics.replication.clone(), metrics.last_applied)
        };
        let acknowledged =
            |(node, matched): (u64, Option<LogId>)| Some((NodeId::new(node), matched?.index().min(committed?.index())));
        self.fence
            .record_acknowledged(replication.into_iter().flatten().filter_map(acknowledged));
    }

    /// Sends one request to a peer, on a new connection.
    pub(crate) async fn ask(self: &Arc<Self>, to: NodeId, request: &Request, within: Duration) -> io::Result<Answer> {
        let by = Instant::now() + within;
        let mut connection = self.connect(to).await?;
        connection.call(request, by).await
    }

    /// Records the cluster version that a connecting peer supports.
    ///
    /// # Errors
    ///
    /// The peer does not support the cluster's current version.
    pub(crate) fn greeted(&self, peer: NodeId, supports: SupportedVersion) -> Result<(), String> {
        let before = self.supported().insert(peer, supports);
        let checked = self.check_version(peer);
        if let Err(why) = &checked
            && before != Some(supports)
        {
            tracing::warn!(%peer, why, "refused the connection of a node");
        }
        checked
    }

    /// Checks that a peer supports the cluster's version, as far as this node knows. Otherwise it must not get the log,
    /// because it would apply other rules to it.
    ///
    /// # Errors
    ///
    /// The reason. The peer is accepted again once it has connected with a newer release.
    pub(crate) fn check_version(&self, peer: NodeId) -> Result<(), String> {
        let supported = self.supported().get(&peer).copied();
        let version = self.machine.ledger(Ledger::cluster_version);
        let refusal = supported.and_then(|supported| supported.refusal(version));
        refusal.map_or(Ok(()), Err)
    }

    fn supported(&self) -> MutexGuard<'_, BTreeMap<NodeId, SupportedVersion>> {
        self.supported.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lets this node find peers in the Raft membership too.
    pub(crate) fn watch(&self, metrics: Metrics) {
        // Set only once, when the node is assembled.
        let _ = self.metrics.set(metrics);
    }

    fn announced(&self) -> MutexGuard<'_, BTreeMap<NodeId, Arc<str>>> {
        self.announced.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the address that a peer has announced. With `None`, the address in the ledger applies again.
    pub(crate) fn record_address(&self, of: NodeId, address: Option<&str>) {
        match address {
            Some(address) => self.announced().insert(of, address.into()),
            None => self.announced().remove(&of),
        };
    }

    /// A node's address, as far as this node knows.
    pub(crate) fn address(&self, of: NodeId) -> Option<Arc<str>> {
        if let Some(announced) = self.announced().get(&of) {
            return Some(Arc::clone(announced));
        }
        let known = self
            .machine
            .ledger(|ledger| ledger.node(of).map(|node| Arc::clone(&node.peer_address)));
        known.or_else(|| {
            let metrics = self.metrics.get()?.borrow_watched();
            metrics
                .membership_config
                .membership()
                .get_node(&of.get())
                .map(|node| node.addr.as_str().into())
        })
    }

    /// Records a peer's wall clock. `sent_ms` and `received_ms` are times of our boot clock.
    fn record(&self, from: NodeId, wall: Wall, sent_ms: u64, received_ms: u64) {
        let took = received_ms.saturating_sub(sent_ms);
        let wall = (took <= WALL_ROUND_TRIP_MAX_MS).then(|| HeardWall {
            less_boot_ms: i64::try_from(i128::from(wall.ms) - i128::from(sent_ms + took / 2)).unwrap_or(i64::MAX),
            is_synchronised: wall.is_synchronised,
            boot_ms: received_ms,
        });
        let mut heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        let wall = wall.or_else(|| heard.get(&from)?.wall);
        let boot_ms = received_ms;
        heard.insert(from, Heard { boot_ms, wall });
    }
}

/// A connection to one peer.
pub(crate) struct Connection {
    peers: Arc<Peers>,
    to: NodeId,
    stream: BoxStream,
}

impl Connection {
    /// Sends `request` and waits for its answer until `by`. After an error, the connection must not be used again.
    pub(crate) async fn call(&mut self, request: &Request, by: Instant) -> io::Result<Answer> {
        let sent = self.peers.boot_ms();
        let reply: Reply = timeout_at(by, async {
            frame::write(&mut self.stream, request).await?;
            frame::read(&mut self.stream, frame::FRAME_BYTES_MAX).await
        })
        .await??;
        let wall = Wall {
            ms: reply.wall_ms,
            is_synchronised: reply.is_synchronised,
        };
        self.peers.record(self.to, wall, sent, self.peers.boot_ms());
        Ok(reply.into_answer())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::platform::Clock;
    use storage::MemoryDisk;

    const T: u64 = 1_800_000_000_000;

    #[derive(Debug, Default)]
    struct Hands {
        unix_ms: AtomicU64,
        boot_ms: AtomicU64,
    }

    impl Clock for Hands {
        fn unix_ms(&self) -> u64 {
            self.unix_ms.load(Ordering::Relaxed)
        }

        fn boot_ms(&self) -> u64 {
            self.boot_ms.load(Ordering::Relaxed)
        }

        fn is_synchronised(&self) -> bool {
            true
        }
    }

    fn unsynchronised(ms: u64) -> Wall {
        Wall {
            ms,
            is_synchronised: false,
        }
    }

    async fn peers(hands: &Arc<Hands>) -> Arc<Peers> {
        let disk = Arc::new(MemoryDisk::new().unwrap());
        let machine = Machine::open(disk.clone()).await.unwrap();
        let log = crate::log::Log::open(disk.clone()).await.unwrap();
        let platform = Platform {
            clock: Arc::clone(hands) as Arc<dyn Clock>,
            ..Platform::system(disk)
        };
        let me = NodeId::new(1);
        let fence = Fence::open(me, platform.clone(), log, machine.clone()).await.unwrap();
        Peers::new(
            ClusterId::from_bytes([1; 16]),
            me,
            platform,
            None,
            machine,
            fence,
            Discovery::default(),
        )
    }

    fn agreed(peers: &Peers) -> Option<u64> {
        peers.walls((1..=3).map(NodeId::new), At::from_ms(T)).agreed_ms()
    }

    #[tokio::test]
    async fn a_jump_of_our_wall_clock_does_not_move_the_peers_clocks() {
        let hands = Arc::new(Hands::default());
        let peers = peers(&hands).await;
        hands.unix_ms.store(T, Ordering::Relaxed);
        peers.record(NodeId::new(2), unsynchronised(T), 0, 0);
        peers.record(NodeId::new(3), unsynchronised(T), 0, 0);
        hands.boot_ms.store(50, Ordering::Relaxed);
        hands.unix_ms.store(T + 3_600_000, Ordering::Relaxed);
        assert_eq!(agreed(&peers), Some(T + 50));
    }

    #[tokio::test]
    async fn the_wall_clock_in_a_slow_reply_is_ignored() {
        let hands = Arc::new(Hands::default());
        let peers = peers(&hands).await;
        hands.unix_ms.store(T, Ordering::Relaxed);
        peers.record(NodeId::new(2), unsynchronised(T + 60_000), 0, 120_000);
        assert!(peers.heard()[&NodeId::new(2)].wall.is_none());
        assert_eq!(agreed(&peers), None);
    }
}
