//! Measures failovers: kills a demo's leader repeatedly under load, and restarts it.
//!
//! Some clients renew a seat each, others acquire seats for new holders. After each kill, every confirmed acquire and
//! release is verified on the new leader.

use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context, bail};
use hyper::Method;
use raft::seams::{Clock, SystemClock};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::client::VirtualClient;
use super::connection::{Nodes, Wire};
use super::json_figures::ms;
use super::measure::Measure;
use super::report::Report;
use super::span::Span;
use super::{Mix, run_name};
use crate::client::{Call, Client};
use crate::demo::Demo;
use crate::splitmix::Chance;

/// The maximum duration of a failover measurement.
const LASTS: Duration = Duration::from_secs(2 * 3_600);

/// The minimum pause before a kill. Up to a second is added, so that kills happen at different points between two
/// ticks.
const CALM: Duration = Duration::from_millis(1_500);

/// How long clients must be answered again before the killed node is restarted.
const ANSWERED_FOR: Duration = Duration::from_millis(500);

/// The timeout for an election, a start, and the like.
const WITHIN: Duration = Duration::from_secs(60);

/// The interval between checks.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// The number of clients that acquire seats for new holders and release every second one.
const TAKERS: usize = 4;

/// The pause of each of these clients between two holders.
const TAKE_EVERY: Duration = Duration::from_millis(50);

/// The number of clients that verify the seats.
const CHECKERS: usize = 8;

/// The settings of a failover measurement.
#[derive(Debug, Clone, Copy)]
pub struct Failover {
    /// The number of kills.
    pub kills: u32,
    /// The number of clients that send heartbeats.
    pub clients: usize,
    /// The random seed for the times of the kills.
    pub seed: u64,
}

/// One kill.
#[derive(Debug, Clone)]
pub struct Kill {
    /// The name of the killed leader.
    pub node: String,
    /// The time of the kill.
    pub at_unix_ms: u64,
    /// The time without an answer to any client: from the last answer before the kill to the next one.
    pub silent: Duration,
    /// The time from the restart of the node until it was ready.
    pub ready: Duration,
    /// The time from the kill until the cluster could lose a node again.
    pub whole: Duration,
    /// Confirmed acquires, whose seats must exist.
    pub acquires: Checked,
    /// Confirmed releases, whose seats must be free.
    pub releases: Checked,
}

/// Confirmed calls that were verified after the failover.
#[derive(Debug, Clone, Copy, Default)]
pub struct Checked {
    /// The number of verified calls.
    pub asked: u64,
    /// The number of lost ones.
    pub lost: u64,
}

impl std::ops::AddAssign for Checked {
    fn add_assign(&mut self, other: Self) {
        self.asked += other.asked;
        self.lost += other.lost;
    }
}

/// The results.
#[derive(Debug, Clone)]
pub struct FailoverReport {
    /// The kills, in order.
    pub kills: Vec<Kill>,
    /// The load during the whole measurement.
    pub load: Report,
    /// Sessions that ended despite regular heartbeats.
    pub sessions_lost: u64,
}

impl FailoverReport {
    /// The percentile of the times without an answer, as a measured value.
    pub fn silent(&self, share: f64) -> Duration {
        let mut all: Vec<Duration> = self.kills.iter().map(|kill| kill.silent).collect();
        all.sort_unstable();
        nearest_rank(&all, share)
    }

    /// Confirmed calls that were lost; there must be none.
    pub fn lost(&self) -> u64 {
        self.sessions_lost + self.acquires().lost + self.releases().lost
    }

    /// Confirmed acquires of all kills.
    pub fn acquires(&self) -> Checked {
        self.all(|kill| kill.acquires)
    }

    /// Confirmed releases of all kills.
    pub fn releases(&self) -> Checked {
        self.all(|kill| kill.releases)
    }

    fn all(&self, of: impl Fn(&Kill) -> Checked) -> Checked {
        let mut sum = Checked::default();
        for kill in &self.kills {
            sum += of(kill);
        }
        sum
    }

    /// The report as JSON.
    pub fn to_json(&self) -> Value {
        let kill = |kill: &Kill| {
            json!({
                "node": kill.node,
                "at": super::timestamp(kill.at_unix_ms),
                "silent_ms": ms(kill.silent),
                "ready_ms": ms(kill.ready),
                "whole_ms": ms(kill.whole),
                "acquires_checked": kill.acquires.asked,
                "acquires_lost": kill.acquires.lost,
                "releases_checked": kill.releases.asked,
                "releases_lost": kill.releases.lost,
            })
        };
        json!({
            "kills": self.kills.iter().map(kill).collect::<Vec<_>>(),
            "silent_ms": {
                "p50": ms(self.silent(0.50)),
                "p99": ms(self.silent(0.99)),
                "max": ms(self.silent(1.0)),
            },
            "sessions_lost": self.sessions_lost,
            "acquires_checked": self.acquires().asked,
            "acquires_lost": self.acquires().lost,
            "releases_checked": self.releases().asked,
            "releases_lost": self.releases().lost,
            "load": self.load.to_json(),
        })
    }
}

/// The percentile of sorted values.
fn nearest_rank(sorted: &[Duration], share: f64) -> Duration {
    #[allow(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "there are few kills"
    )]
    let rank = (sorted.len() as f64 * share).ceil() as usize;
    sorted.get(rank.saturating_sub(1)).copied().unwrap_or_default()
}

impl Failover {
    /// Kills the leaders of a demo. All killed nodes are restarted, even after an error. `progress` receives progress
    /// messages.
    ///
    /// # Errors
    ///
    /// The cluster is not healthy at the start, or does not recover.
    pub async fn run(self, demo: &mut Demo, progress: impl Fn(&str)) -> anyhow::Result<FailoverReport> {
        let client = demo.client()?;
        let nodes = demo.nodes.len();
        if let Some(node) = demo.nodes.iter().find(|node| !node.process.runs()) {
            bail!("{} of the demo is not running; start another demo", node.name);
        }
        demo.wait_for(&client, nodes).await?;
        let load = Running::start(demo, self.clients)?;
        let measured = tokio::select! {
            kills = self.kill_all(demo, &client, &load, &progress) => kills,
            _ = tokio::signal::ctrl_c() => Err(anyhow::anyhow!("interrupted")),
        };
        for at in 0..demo.nodes.len() {
            if !demo.nodes[at].process.runs() {
                demo.restart(at)?;
            }
        }
        let report = load.stop(self.clients).await;
        let (load, sessions_lost) = report;
        Ok(FailoverReport {
            kills: measured?,
            load,
            sessions_lost,
        })
    }

    async fn kill_all(
        self,
        demo: &mut Demo,
        client: &Client,
        load: &Running,
        progress: &impl Fn(&str),
    ) -> anyhow::Result<Vec<Kill>> {
        let (mut kills, mut chance) = (Vec::new(), Chance(self.seed));
        for number in 1..=self.kills {
            sleep(CALM + Duration::from_millis(chance.next() % 1_000)).await;
            let at = leader(demo, client).await?;
            progress(&format!(
                "Killing the leader {}, {number} of {} …",
                demo.nodes[at].name, self.kills
            ));
            kills.push(kill(demo, client, load, at).await?);
        }
        Ok(kills)
    }
}

/// Kills the leader and waits until the cluster is healthy again.
async fn kill(demo: &mut Demo, client: &Client, load: &Running, at: usize) -> anyhow::Result<Kill> {
    let (killed, at_unix_ms) = (Instant::now(), SystemClock.unix_ms());
    demo.nodes[at].process.kill().await?;
    let name = demo.nodes[at].name.clone();
    let dead = demo.nodes[at].id;
    until("there is a new leader", async || {
        let cluster = client.call(Call::get("/cluster").once()).await;
        cluster.is_ok_and(|cluster| cluster["leader"].as_u64().is_some_and(|leader| leader != dead))
    })
    .await?;
    let answers = load.measure.answers();
    let enough = u64::try_from(load.clients).unwrap_or(0);
    until("clients are answered again", async || {
        load.measure.answers() > answers + enough
    })
    .await?;
    sleep(ANSWERED_FOR).await;
    let silent = load.measure.silence_after(killed - load.begin);

    let started = Instant::now();
    demo.restart(at)?;
    let ops = Arc::new(Nodes::new(&[demo.nodes[at].ops.clone()], None)?);
    until("the node is ready again", async || {
        let answer = Wire::new(&ops, 0).send(Method::GET, "/readyz", String::new()).await;
        answer.is_ok_and(|answer| answer.status == 200)
    })
    .await
    .with_context(|| {
        format!(
            "{} was restarted; its log is {}",
            name,
            demo.nodes[at].log_file.display()
        )
    })?;
    let ready = started.elapsed();
    demo.wait_for(client, demo.nodes.len()).await?;
    let whole = killed.elapsed();
    let (acquires, releases) = load.check().await?;
    Ok(Kill {
        node: name,
        at_unix_ms,
        silent,
        ready,
        whole,
        acquires,
        releases,
    })
}

/// Waits until a check succeeds.
async fn until(what: &str, mut look: impl AsyncFnMut() -> bool) -> anyhow::Result<()> {
    let deadline = Instant::now() + WITHIN;
    while !look().await {
        if Instant::now() >= deadline {
            bail!("waited {WITHIN:?} until {what}");
        }
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}

/// The current leader.
async fn leader(demo: &Demo, client: &Client) -> anyhow::Result<usize> {
    let deadline = Instant::now() + WITHIN;
    loop {
        let cluster = client.call(Call::get("/cluster").once()).await;
        let leader = cluster.ok().and_then(|cluster| cluster["leader"].as_u64());
        let at = demo.nodes.iter().position(|node| Some(node.id) == leader);
        if let Some(at) = at.filter(|at| demo.nodes[*at].process.runs()) {
            return Ok(at);
        }
        if Instant::now() >= deadline {
            bail!("the demo had no leader for {WITHIN:?}");
        }
        sleep(LOOK_EVERY).await;
    }
}

/// The last confirmed state of a seat.
enum Acknowledged {
    Acquire(String),
    Release(String),
}

/// The load.
struct Running {
    begin: Instant,
    begun_unix_ms: u64,
    nodes: Arc<Nodes>,
    license_key: String,
    clients: usize,
    measure: Arc<Measure>,
    span: Arc<Span>,
    /// The confirmed calls that are not verified yet.
    acknowledged: Arc<Mutex<Vec<Acknowledged>>>,
    tasks: JoinSet<()>,
}

impl Running {
    fn start(demo: &Demo, clients: usize) -> anyhow::Result<Self> {
        let urls: Vec<String> = demo.nodes.iter().map(|node| node.api.clone()).collect();
        // Forwarded calls must survive a failover too.
        let nodes = Arc::new(Nodes::new(&urls, None)?.spread());
        let license_key = demo.bulk_license_key.clone();
        let begin = Instant::now();
        let measure = Arc::new(Measure::without_end(begin, LASTS, nodes.len()));
        let span = Arc::new(Span {
            begin,
            end: begin + LASTS,
            calls_left: AtomicU64::new(u64::MAX),
        });
        let acknowledged = Arc::new(Mutex::new(Vec::new()));
        let (run, mut tasks) = (run_name(), JoinSet::new());
        for number in 0..clients {
            let client = VirtualClient::new(&nodes, &measure, &license_key, &run, number);
            tasks.spawn(client.live(Mix::Heartbeats, Arc::clone(&span)));
        }
        for number in clients..clients + TAKERS {
            let client = VirtualClient::new(&nodes, &measure, &license_key, &run, number);
            tasks.spawn(take_seats(
                client,
                format!("{run}-{number}"),
                Arc::clone(&span),
                Arc::clone(&acknowledged),
            ));
        }
        Ok(Self {
            begin,
            begun_unix_ms: SystemClock.unix_ms(),
            nodes,
            license_key,
            clients,
            measure,
            span,
            acknowledged,
            tasks,
        })
    }

    /// Verifies every seat with a confirmed call since the last time, and releases it. Returns the results for acquires
    /// and for releases.
    async fn check(&self) -> anyhow::Result<(Checked, Checked)> {
        let mut seats = std::mem::take(&mut *self.acknowledged.lock().unwrap_or_else(PoisonError::into_inner));
        let measure = Arc::new(Measure::without_end(Instant::now(), Duration::ZERO, self.nodes.len()));
        let (run, mut checkers) = (run_name(), JoinSet::new());
        let each = seats.len().div_ceil(CHECKERS).max(1);
        for number in 0..CHECKERS {
            let own = seats.split_off(seats.len().saturating_sub(each));
            let mut client = VirtualClient::new(&self.nodes, &measure, &self.license_key, &run, number);
            checkers.spawn(async move {
                let (mut acquires, mut releases) = (Checked::default(), Checked::default());
                for confirmed in own {
                    let (seat, checked, is_there) = match &confirmed {
                        Acknowledged::Acquire(seat) => (seat, &mut acquires, true),
                        Acknowledged::Release(seat) => (seat, &mut releases, false),
                    };
                    checked.asked += 1;
                    checked.lost += u64::from(client.is_held(seat).await != Some(is_there));
                    let _ = client.release(seat).await;
                }
                (acquires, releases)
            });
        }
        let (mut acquires, mut releases) = (Checked::default(), Checked::default());
        while let Some(of_one) = checkers.join_next().await {
            let (of_acquires, of_releases) = of_one.context("a checker has stopped")?;
            acquires += of_acquires;
            releases += of_releases;
        }
        Ok((acquires, releases))
    }

    /// Stops the load, releases its seats, and returns its report and the number of lost sessions.
    async fn stop(mut self, clients: usize) -> (Report, u64) {
        self.span.stop();
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(WITHIN, ended).await.is_err() {
            self.tasks.abort_all();
        }
        // This releases seats only.
        let _ = self.check().await;
        let report = self.measure.report(&self.nodes, clients, self.begun_unix_ms);
        (report, self.measure.sessions_lost())
    }
}

/// Acquires seats for new holders, releases every second one, and records the confirmed calls.
async fn take_seats(
    mut client: VirtualClient,
    run: String,
    span: Arc<Span>,
    acknowledged: Arc<Mutex<Vec<Acknowledged>>>,
) {
    let mut holder = 0;
    while span.goes_on() {
        client.become_holder(&run, holder);
        holder += 1;
        if let Ok(seat) = client.acquire().await {
            let confirmed = if holder % 2 == 1 {
                Some(Acknowledged::Acquire(seat))
            } else {
                // If a release was not answered, both states are correct.
                let released = client.release(&seat).await;
                released.is_ok().then_some(Acknowledged::Release(seat))
            };
            acknowledged
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .extend(confirmed);
        }
        sleep(TAKE_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_of_few_kills_is_one_that_was_measured() {
        let all: Vec<Duration> = (1..=20).map(Duration::from_millis).collect();
        for (share, ms) in [(0.50, 10), (0.95, 19), (0.99, 20), (1.0, 20)] {
            assert_eq!(nearest_rank(&all, share).as_millis(), ms, "{share}");
        }
        assert_eq!(nearest_rank(&[], 0.5), Duration::ZERO);
    }
}
