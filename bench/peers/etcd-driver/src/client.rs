//! A virtual client that acquires, renews and releases a seat.
//!
//! Each seat is a separate key, which exists while the seat is in use. The alternative is a counter that every acquire
//! and release compares and swaps. It would be slower: of all clients that read the same count, only one can write, and
//! the others have to retry. Here, an acquire succeeds at the first attempt unless another client has this seat, and
//! the seats are counted just as exactly.

use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use tokio::time::{Instant, sleep};

use crate::measure::Measure;
use crate::messages::{Compare, PutRequest, PutResponse, RequestOp, TxnRequest, TxnResponse};
use crate::nodes::Nodes;
use crate::wire::{Failure, Method, Wire};

/// The prefix of all seat keys.
pub(crate) const SEATS: &str = "seats/";

/// The prefix of all session keys.
pub(crate) const SESSIONS: &str = "sessions/";

/// The pause before a repeated attempt, as in `usher bench`.
const TRY_AGAIN_AFTER: Duration = Duration::from_millis(10);

/// After this many attempts without an answer, a call is abandoned.
const TRIES_MAX: u32 = 3_000;

/// A client with its own fingerprint.
pub(crate) struct VirtualClient {
    wire: Wire,
    measure: Measure,
    number: u64,
    seats: u64,
    acquires: u64,
}

/// An acquired seat.
struct Held {
    seat: String,
    session: String,
    key: String,
}

/// The error of a call that failed and is not retried.
struct Over;

impl VirtualClient {
    pub(crate) fn new(nodes: &Arc<Nodes>, measure: Measure, number: usize, seats: u64) -> Self {
        Self {
            wire: Wire::new(nodes, number),
            measure,
            number: number as u64,
            seats,
            acquires: 0,
        }
    }

    /// Runs until the measurement ends, then releases its seat. Returns its results.
    pub(crate) async fn live(mut self, heartbeats: u32) -> Measure {
        while self.measure.goes_on() {
            let Ok(held) = self.acquire().await else { continue };
            let mut beats = 0;
            while beats < heartbeats && self.measure.goes_on() && self.heartbeat(&held, beats + 1).await.is_ok() {
                beats += 1;
            }
            // Failures were counted when they occurred. Remaining keys are noticed after the run.
            let _ = self.release(&held).await;
        }
        self.measure
    }

    /// Acquires the first free seat, starting with the client's own. Each attempt is one round trip.
    async fn acquire(&mut self) -> Result<Held, Over> {
        self.acquires += 1;
        let session = format!("ses_{:06}{:010}", self.number, self.acquires);
        let key = format!("{SESSIONS}{session}");
        let value = session_row(self.number, 0);
        let begun = Instant::now();
        for step in 0..self.seats {
            let seat = format!("{SEATS}{}", (self.number + step) % self.seats);
            let request = TxnRequest {
                compare: vec![Compare::absent(&seat)],
                success: vec![RequestOp::put(&seat, &session), RequestOp::put(&key, &value)],
            };
            let answer: TxnResponse = self.call(Method::Txn, &request).await?;
            if answer.succeeded {
                self.measure.answered("acquire", self.wire.node(), begun);
                return Ok(Held { seat, session, key });
            }
            self.measure.taken(begun);
        }
        self.measure.failed(begun, "SEAT_LIMIT_REACHED");
        sleep(TRY_AGAIN_AFTER).await;
        Err(Over)
    }

    async fn heartbeat(&mut self, held: &Held, beat: u32) -> Result<(), Over> {
        let begun = Instant::now();
        let request = PutRequest {
            key: held.key.as_bytes().to_vec(),
            value: session_row(self.number, beat).into_bytes(),
        };
        let PutResponse {} = self.call(Method::Put, &request).await?;
        self.measure.answered("heartbeat", self.wire.node(), begun);
        Ok(())
    }

    async fn release(&mut self, held: &Held) -> Result<(), Over> {
        let begun = Instant::now();
        let request = TxnRequest {
            compare: vec![Compare::holds(&held.seat, &held.session)],
            success: vec![RequestOp::delete(&held.seat), RequestOp::delete(&held.key)],
        };
        let answer: TxnResponse = self.call(Method::Txn, &request).await?;
        if !answer.succeeded {
            self.measure.failed(begun, "SESSION_NOT_FOUND");
            return Err(Over);
        }
        self.measure.answered("release", self.wire.node(), begun);
        Ok(())
    }

    /// Repeats a call until it is answered. Each failed attempt is counted.
    async fn call<A: Message + Default>(&mut self, method: Method, message: &impl Message) -> Result<A, Over> {
        for _ in 0..TRIES_MAX {
            let begun = Instant::now();
            match self.wire.call(method, message).await {
                Ok(answer) => return Ok(answer),
                Err(failure) => self.fail(begun, &failure).await,
            }
        }
        Err(Over)
    }

    async fn fail(&mut self, begun: Instant, failure: &Failure) {
        self.measure.failed(begun, &failure.name());
        sleep(TRY_AGAIN_AFTER).await;
        self.wire.turn();
    }
}

/// The stored data of a session: about as many bytes as a heartbeat in usher's log.
pub(crate) fn session_row(client: u64, beat: u32) -> String {
    format!(r#"{{"license":"lic_s8wfrxgw9qhqztwn906m9304rr","holder":"bench-{client:06}","beat":{beat:013}}}"#)
}
