//! The load during failovers. Some clients renew a seat each, others acquire seats for new holders. After each kill,
//! every confirmed acquire and release is verified on the new leader.

use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::Context;
use hyper::Method;
use raft::platform::{Clock, SystemClock};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::report::Checked;
use crate::client::VirtualClient;
use crate::connection::Wire;
use crate::measure::Measure;
use crate::nodes::Nodes;
use crate::report::Report;
use crate::span::Span;
use crate::{Mix, run_name};

/// The maximum duration of a failover measurement.
const LASTS: Duration = Duration::from_hours(2);

/// How long the clients may take to stop.
const STOP_WITHIN: Duration = Duration::from_secs(60);

/// The number of clients that acquire seats for new holders and release every second one.
const TAKERS: usize = 4;

/// The pause of each of these clients between two holders.
const TAKE_EVERY: Duration = Duration::from_millis(50);

/// The number of clients that verify the seats.
const CHECKERS: usize = 8;

/// The last confirmed state of a seat.
enum Acknowledged {
    Acquire(String),
    Release(String),
}

/// The clients that run during the failovers.
pub struct FailoverLoad {
    begin: Instant,
    begun_unix_ms: u64,
    nodes: Arc<Nodes>,
    license_key: String,
    pub clients: usize,
    measure: Arc<Measure>,
    span: Arc<Span>,
    /// The confirmed calls that are not verified yet.
    acknowledged: Arc<Mutex<Vec<Acknowledged>>>,
    tasks: JoinSet<()>,
}

impl FailoverLoad {
    /// Starts the load, with `clients` that send heartbeats.
    pub fn start(urls: &[String], license_key: String, clients: usize) -> anyhow::Result<Self> {
        // Spread the clients over all nodes, because calls that a follower forwards must survive a failover too.
        let nodes = Arc::new(Nodes::new(urls, None)?.spread());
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

    /// The number of answers so far.
    pub fn answers(&self) -> u64 {
        self.measure.answers()
    }

    /// The time without an answer around `killed`.
    pub fn silence_at(&self, killed: Instant) -> Duration {
        self.measure.silence_after(killed - self.begin)
    }

    /// Verifies every seat with a confirmed call since the last time, and releases it. Returns the results for acquires
    /// and for releases.
    pub async fn check(&self) -> anyhow::Result<(Checked, Checked)> {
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
    pub async fn stop(mut self) -> (Report, u64) {
        self.span.stop();
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(STOP_WITHIN, ended).await.is_err() {
            self.tasks.abort_all();
        }
        // This check only serves to release the seats, so its result is ignored.
        let _ = self.check().await;
        let report = self.measure.report(&self.nodes, self.clients, self.begun_unix_ms);
        (report, self.measure.sessions_lost())
    }
}

/// Whether the node with this operations port is ready.
pub async fn is_ready(ops: &Arc<Nodes>) -> bool {
    let answer = Wire::new(ops, 0).send(Method::GET, "/readyz", String::new()).await;
    answer.is_ok_and(|answer| answer.status == 200)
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
                // If a release was not answered, the seat may be either held or free, so it is not verified.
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
