//! A light load that runs until it is stopped.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::client::VirtualClient;
use crate::measure::Measure;
use crate::nodes::Nodes;
use crate::span::Span;
use crate::{Mix, run_name};

/// The maximum duration of a load.
const LASTS: Duration = Duration::from_hours(24);

/// Clients that hold a seat each, with pauses between heartbeats.
#[derive(Debug)]
pub struct Load {
    measure: Arc<Measure>,
    span: Arc<Span>,
    clients: JoinSet<()>,
}

impl Load {
    /// Starts this number of clients.
    pub fn start(nodes: &Arc<Nodes>, license_key: &str, clients: usize, pause: Duration) -> Self {
        let begin = Instant::now();
        let measure = Arc::new(Measure::without_end(begin, Duration::ZERO, nodes.len()));
        let span = Arc::new(Span {
            begin,
            end: begin + LASTS,
            calls_left: AtomicU64::new(u64::MAX),
        });
        let (run, mut running) = (run_name(), JoinSet::new());
        for number in 0..clients {
            let client = VirtualClient::new(nodes, &measure, license_key, &run, number).with_pause(pause);
            running.spawn(client.live(Mix::Heartbeats, Arc::clone(&span)));
        }
        Self {
            measure,
            span,
            clients: running,
        }
    }

    /// The number of successful calls.
    pub fn answers(&self) -> u64 {
        self.measure.answers()
    }

    /// The number of sessions that ended without being released.
    pub fn sessions_lost(&self) -> u64 {
        self.measure.sessions_lost()
    }

    /// Releases the seats and stops. If no node answers in time, it stops without releasing them.
    pub async fn stop(mut self, within: Duration) {
        self.span.stop();
        let given_back = async { while self.clients.join_next().await.is_some() {} };
        if tokio::time::timeout(within, given_back).await.is_err() {
            self.clients.abort_all();
        }
    }
}
