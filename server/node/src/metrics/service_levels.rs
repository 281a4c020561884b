//! Service level indicators for seat calls: counters for Prometheus, and a summary of the last hour for the console.

use std::collections::VecDeque;
use std::sync::atomic::AtomicU64;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use ledger::time::Span;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::encode::whole;

const HOUR: Duration = Duration::from_secs(3_600);
const MINUTE: Duration = Duration::from_secs(60);

/// A call counts as failed if its client disconnects after waiting at least this long.
const ABANDONED_AFTER: Duration = Duration::from_secs(1);

/// The values of the label `call`, in the order of all arrays in this file.
const CALLS: [&str; 3] = ["acquire", "heartbeat", "release"];

/// The kind of a seat call. The variants are in the order of `CALLS`.
#[derive(Debug, Clone, Copy)]
pub enum CallKind {
    Acquire,
    Heartbeat,
    Release,
}

type ByCall<M> = Family<[(&'static str, &'static str); 1], M>;

/// The measurements of one node.
#[derive(Debug)]
pub struct ServiceLevels {
    calls: [Counters; 3],
    silence: Gauge,
    cleanup_delay: Gauge,
    minutes: Mutex<VecDeque<Minute>>,
}

#[derive(Debug)]
struct Counters {
    count: Counter,
    failed: Counter,
    seconds: Counter<f64, AtomicU64>,
}

#[derive(Debug)]
struct Minute {
    began: Instant,
    /// The counters at the start of the minute.
    before: [Calls; 3],
    silence_max: Span,
}

/// Totals for one kind of seat call.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct Calls {
    pub count: u64,
    pub failed: u64,
    pub seconds: f64,
}

/// A node's service levels in the last hour. Peers that run other releases read this type, so its fields must not
/// change.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct LastHour {
    pub acquires: Calls,
    pub heartbeats: Calls,
    pub releases: Calls,
    /// The longest time that a live session had no heartbeat.
    pub silence_max: Span,
}

/// A call in progress. It is counted when it is dropped, which also happens when its client disconnects.
pub struct SeatCall<'a> {
    counters: &'a Counters,
    began: Instant,
    has_failed: Option<bool>,
}

impl SeatCall<'_> {
    pub fn answered(mut self, has_failed: bool) {
        self.has_failed = Some(has_failed);
    }
}

impl Drop for SeatCall<'_> {
    fn drop(&mut self) {
        let took = self.began.elapsed();
        self.counters.count.inc();
        self.counters.seconds.inc_by(took.as_secs_f64());
        if self.has_failed.unwrap_or(took >= ABANDONED_AFTER) {
            self.counters.failed.inc();
        }
    }
}

impl ServiceLevels {
    pub fn new(registry: &mut Registry) -> Self {
        let (count, failed) = (ByCall::<Counter>::default(), ByCall::<Counter>::default());
        let seconds = ByCall::<Counter<f64, AtomicU64>>::default();
        let levels = Self {
            calls: CALLS.map(|call| Counters {
                count: count.get_or_create(&[("call", call)]).clone(),
                failed: failed.get_or_create(&[("call", call)]).clone(),
                seconds: seconds.get_or_create(&[("call", call)]).clone(),
            }),
            silence: Gauge::default(),
            cleanup_delay: Gauge::default(),
            minutes: Mutex::default(),
        };
        registry.register(
            "seat_calls",
            "Calls that acquire, renew or release seats, by call",
            count,
        );
        let help = "Seat calls that got a server error, or whose client gave up waiting";
        registry.register("seat_call_failures", help, failed);
        registry.register("seat_call_seconds", "Time spent on seat calls", seconds);
        let help = "The longest time since the last heartbeat of a live session; sampled every 1 to 30 s";
        registry.register("session_silence_max_seconds", help, levels.silence.clone());
        let help = "How long the oldest expired session has waited to be ended; its seat is already free";
        registry.register("session_cleanup_delay_seconds", help, levels.cleanup_delay.clone());
        levels.sample(Span::default(), Span::default());
        levels
    }

    /// Begins to measure a call.
    pub fn begin(&self, kind: CallKind) -> SeatCall<'_> {
        SeatCall {
            counters: &self.calls[kind as usize],
            began: Instant::now(),
            has_failed: None,
        }
    }

    /// Records the longest time without a heartbeat and the cleanup delay, and drops samples that are older than an
    /// hour.
    pub fn sample(&self, silence: Span, cleanup_delay: Span) {
        self.silence.set(whole(silence.ms() / 1_000));
        self.cleanup_delay.set(whole(cleanup_delay.ms() / 1_000));
        let mut minutes = self.minutes.lock().unwrap_or_else(PoisonError::into_inner);
        minutes.retain(|minute| minute.began.elapsed() <= HOUR);
        match minutes.back_mut().filter(|minute| minute.began.elapsed() < MINUTE) {
            Some(minute) => minute.silence_max = minute.silence_max.max(silence),
            None => minutes.push_back(Minute {
                began: Instant::now(),
                before: self.since([Calls::default(); 3]),
                silence_max: silence,
            }),
        }
    }

    pub fn last_hour(&self) -> LastHour {
        let minutes = self.minutes.lock().unwrap_or_else(PoisonError::into_inner);
        let before = minutes.front().map_or_default(|minute| minute.before);
        let [acquires, heartbeats, releases] = self.since(before);
        let silence_max = minutes.iter().map(|minute| minute.silence_max).max();
        LastHour {
            acquires,
            heartbeats,
            releases,
            silence_max: silence_max.unwrap_or_default(),
        }
    }

    fn since(&self, before: [Calls; 3]) -> [Calls; 3] {
        std::array::from_fn(|call| Calls {
            failed: self.calls[call].failed.get() - before[call].failed,
            count: self.calls[call].count.get() - before[call].count,
            seconds: self.calls[call].seconds.get() - before[call].seconds,
        })
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn errors_and_abandoned_calls_count_as_failed_for_an_hour() {
        let levels = ServiceLevels::new(&mut Registry::default());
        let begin = || levels.begin(CallKind::Acquire);
        begin().answered(false);
        begin().answered(true);
        drop(begin());
        let abandoned = begin();
        advance(ABANDONED_AFTER).await;
        drop(abandoned);
        levels.sample(Span::from_secs(9), Span::default());
        for (minutes, expected) in [(59, (4, 2, 9_000)), (2, (0, 0, 0))] {
            advance(MINUTE * minutes).await;
            levels.sample(Span::default(), Span::default());
            let hour = levels.last_hour();
            assert_eq!(
                (hour.acquires.count, hour.acquires.failed, hour.silence_max.ms()),
                expected
            );
        }
    }
}
