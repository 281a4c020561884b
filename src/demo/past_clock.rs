//! A node in this process whose wall clock is behind, so that everything on it is dated in the past.
//!
//! It is a complete node, on the directory that `usher server` uses later. Its clock is advanced step by step, and the
//! cluster follows as it follows any majority of clocks.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Result, bail};
use jiff::Timestamp;
use ledger::Ledger;
use ledger::command::{Command, Proposal};
use raft::Cluster;
use raft::platform::{Clock, Platform, SystemClock, SystemEntropy};
use storage::Directory;
use tokio::time::{Instant, sleep};
use usher::server::{Server, ServerConfig};
use usher_billing::Billing;
use usher_node::config::{Config, FileSource, Sources};
use usher_node::founding::{self, Founding};
use usher_node::keys::Keys;
use usher_node::private_files;
use zeroize::Zeroizing;

use super::layout::Place;
use crate::client::{Client, Target};

/// How long the cluster may take to follow its clock, and the node to stop.
const WITHIN: Duration = Duration::from_secs(60);

/// The interval between checks.
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// The cluster clock jumps to a majority of clocks that are this far ahead. It catches up with a smaller difference
/// gradually.
const FOLLOWED_MS: u64 = 60_000;

/// A wall clock that is behind. The monotonic clock is the machine's.
#[derive(Debug)]
struct LateClock {
    behind_ms: AtomicU64,
}

impl Clock for LateClock {
    fn unix_ms(&self) -> u64 {
        SystemClock.unix_ms() - self.behind_ms.load(Ordering::Relaxed)
    }

    fn boot_ms(&self) -> u64 {
        SystemClock.boot_ms()
    }

    fn is_synchronised(&self) -> bool {
        true
    }
}

/// A cluster of one node in the past.
pub(super) struct Past {
    clock: Arc<LateClock>,
    server: Server,
    place: Place,
    keys: Keys,
    pub(super) admin_token: Zeroizing<String>,
    client: Client,
}

impl Past {
    /// Creates a cluster this many days ago, in an existing directory with a configuration. The root key is written to
    /// `root_out`.
    pub(super) async fn begin(place: &Place, root_out: &Path, days: u32) -> Result<Self> {
        let clock = Arc::new(LateClock {
            behind_ms: AtomicU64::new(usher_billing::days(days).ms()),
        });
        let config = configured(place)?;
        let data = config.data_dir();
        private_files::make_directory(&data)?;
        let founding = Founding {
            name: config.node_name(),
            peer_address: place.peer_address(),
            api_url: place.api_url(),
            root_key: None,
        };
        let founded = founding::found_in(&data, root_out, &founding, None, platform(&clock, &data)?).await?;
        let admin_token = founded.admin_token.clone();
        founded.save(&data, None)?;
        unlocked(&data).await?;
        let keys = Keys::load(&data)?;
        Ok(Self {
            server: Server::start(ServerConfig::of(&config), &keys, platform(&clock, &data)?).await?,
            place: place.clone(),
            keys,
            client: Client::new(Target::with_token(vec![place.api_url()], &admin_token))?,
            admin_token,
            clock,
        })
    }

    pub(super) fn client(&self) -> &Client {
        &self.client
    }

    fn cluster(&self) -> &Cluster {
        self.server.node().cluster()
    }

    /// Billing without a Stripe account.
    pub(super) fn billing(&self) -> Billing {
        Billing {
            cluster: self.cluster().clone(),
            lookup: self.keys.secrets.lookup.clone(),
            entropy: Arc::new(SystemEntropy),
            stripe_url: None,
            http: Arc::default(),
        }
    }

    /// The time on the node's clock.
    pub(super) fn now(&self) -> Timestamp {
        time_of(&*self.clock)
    }

    /// Advances the clock, at most to the real time, and waits until the cluster has followed. The cluster clock
    /// advances only with log entries.
    pub(super) async fn reach(&self, to: Timestamp) -> Result<()> {
        let to_ms = u64::try_from(to.as_millisecond()).unwrap_or(0);
        let behind_ms = SystemClock.unix_ms().saturating_sub(to_ms);
        self.clock.behind_ms.fetch_min(behind_ms, Ordering::Relaxed);
        let deadline = Instant::now() + WITHIN;
        loop {
            let ticked = self.cluster().propose(Proposal::by_system(Command::Tick)).await;
            if ticked.is_ok() && self.cluster().ledger(Ledger::at).ms() + FOLLOWED_MS > to_ms {
                return Ok(());
            }
            if Instant::now() > deadline {
                bail!("the cluster clock did not reach {to} within {WITHIN:?}");
            }
            sleep(LOOK_EVERY).await;
        }
    }

    /// Stops the node and releases its directory. Returns a new set-up link, because the first one has expired.
    pub(super) async fn end(self) -> Result<Zeroizing<String>> {
        let (lookup, url) = (&self.keys.secrets.lookup, self.place.api_url());
        let link = founding::create_setup_link(self.cluster(), lookup, &SystemEntropy, &url).await?;
        self.server.shutdown().await;
        unlocked(&self.place.data()).await?;
        Ok(link)
    }
}

/// The time on a clock.
pub(super) fn time_of(clock: &dyn Clock) -> Timestamp {
    let ms = i64::try_from(clock.unix_ms()).unwrap_or(i64::MAX);
    Timestamp::from_millisecond(ms).unwrap_or(Timestamp::MAX)
}

fn configured(place: &Place) -> Result<Config> {
    let sources = Sources {
        file: FileSource::Named(place.config_file()),
        environment: Vec::new(),
        flags: Vec::new(),
    };
    Ok(sources.resolve()?.config)
}

fn platform(clock: &Arc<LateClock>, data: &Path) -> Result<Platform> {
    let clock = Arc::clone(clock);
    Ok(Platform {
        clock,
        ..Platform::system(Arc::new(Directory::open(data)?))
    })
}

/// Waits until a stopped node has released its directory, which it holds until its disk threads have ended.
async fn unlocked(data: &Path) -> Result<()> {
    let (lock, deadline) = (std::fs::File::open(data.join("LOCK"))?, Instant::now() + WITHIN);
    while lock.try_lock().is_err() && Instant::now() < deadline {
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}
