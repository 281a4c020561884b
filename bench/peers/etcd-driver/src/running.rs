//! Running applications, as in `usher bench live`: each has a key, and writes it once in five minutes.

use std::sync::Arc;
use std::time::Duration;

use anyhow::anyhow;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::client::{SESSIONS, session_row};
use crate::measure::{Measure, Span};
use crate::messages::{PutRequest, PutResponse, RequestOp, TxnRequest, TxnResponse};
use crate::nodes::Nodes;
use crate::wire::{Method, Wire};

const INTERVAL: Duration = Duration::from_mins(5);

/// etcd's limit for one transaction.
const PUTS_AT_ONCE: usize = 128;

/// A prime, so that the heartbeats visit all keys in a scattered order.
const STRIDE: u64 = 2_654_435_761;

/// Creates the keys, and sends their heartbeats at a fixed rate.
pub(crate) async fn run(nodes: &Arc<Nodes>, count: u32, clients: u32, duration: Duration) -> anyhow::Result<Measure> {
    let (mut wire, numbers) = (Wire::new(nodes, 0), Vec::from_iter(0..u64::from(count)));
    for numbers in numbers.chunks(PUTS_AT_ONCE) {
        let put = |number: &u64| RequestOp::put(&key(*number), &session_row(*number, 0));
        let request = TxnRequest {
            compare: Vec::new(),
            success: numbers.iter().map(put).collect(),
        };
        let stored = wire.call::<TxnResponse>(Method::Txn, &request).await;
        stored.map_err(|failure| anyhow!("the keys were not created: {}", failure.name()))?;
    }
    eprintln!("{count} sessions are live");
    let begin = Instant::now();
    let span = Span {
        begin,
        end: begin + duration,
    };
    let mut running = JoinSet::new();
    for first in 0..clients {
        let (mut wire, mut measure) = (Wire::new(nodes, 0), Measure::new(span, nodes.addresses.len()));
        let calls = (first..).step_by(usize::try_from(clients)?);
        let calls = calls.map(move |call| (call, begin + INTERVAL * call / count));
        running.spawn(async move {
            for (call, due) in calls.take_while(|(_, due)| *due < span.end) {
                sleep_until(due).await;
                let number = u64::from(call) * STRIDE % u64::from(count);
                let request = PutRequest {
                    key: key(number).into_bytes(),
                    value: session_row(number, 1).into_bytes(),
                };
                match wire.call::<PutResponse>(Method::Put, &request).await {
                    Ok(_) => measure.answered("heartbeat", wire.node(), due),
                    Err(failure) => measure.failed(due, &failure.name()),
                }
            }
            measure
        });
    }
    let mut sum = Measure::new(span, nodes.addresses.len());
    running.join_all().await.iter().for_each(|seen| sum.add(seen));
    Ok(sum)
}

fn key(number: u64) -> String {
    format!("{SESSIONS}ses_{number:016}")
}
