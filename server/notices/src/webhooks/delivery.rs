//! A delivery: one event for one endpoint, with its attempts.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::DocumentId;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use serde_json::json;
use usher_api::Timestamp;
use usher_node::documents::{self, Document, Stored, Transaction};
use usher_node::outbox::{Next, Scheduled, Step, pending};
use utoipa::ToSchema;

use super::endpoint::Endpoint;
use super::event::{Event, EventType};

/// The pauses between attempts in seconds, as the Standard Webhooks specification recommends.
const PAUSES: [u64; 9] = [5, 300, 1_800, 7_200, 18_000, 36_000, 50_400, 72_000, 86_400];

/// The longest `Retry-After` that is honoured.
const RETRY_AFTER_MAX: Span = Span::from_secs(86_400);

/// How long a delivery is kept after its last attempt.
const KEPT: Span = Span::from_secs(14 * 86_400);

/// How many finished deliveries are kept.
const FINISHED_MAX: usize = 50_000;

/// With this many pending deliveries, new ones fail at once and can be replayed. Events from the audit log are already
/// held back at a lower limit.
const PENDING_MAX: usize = 100_000;

/// How many attempts are stored.
const ATTEMPTS_KEPT: usize = 10;

/// The state of a delivery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DeliveryState {
    /// The delivery waits for its next attempt.
    Pending,
    /// The endpoint answered with a 2xx status.
    Delivered,
    /// All attempts failed, or the endpoint was disabled.
    Failed,
}

/// One call of an endpoint.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Attempt {
    /// When the call ended.
    pub(crate) at: At,
    /// The HTTP status; `None` if there was no answer.
    pub(crate) status: Option<u16>,
    /// The start of the answer, or why there was none.
    pub(crate) detail: String,
    /// The pause that the endpoint asked for.
    pub(crate) retry_after: Option<Span>,
}

/// A stored delivery.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Delivery {
    pub(crate) endpoint: DocumentId,
    /// The header `webhook-id`.
    pub(crate) event_id: String,
    pub(crate) kind: EventType,
    /// The body, which is the same in every attempt.
    pub(crate) payload: String,
    /// When the event happened.
    pub(crate) created_at: At,
    pub(crate) state: DeliveryState,
    /// The time of the next attempt, or of the last attempt if the delivery is finished.
    pub(crate) attempt_at: At,
    /// The number of retries since the delivery was queued or replayed.
    pub(crate) retries: usize,
    /// The newest attempts, the newest first.
    pub(crate) attempts: Vec<Attempt>,
}

impl Document for Delivery {
    const COLLECTION: Collection = Collection::named("webhook_outbox");
    const JOURNAL: Option<Collection> = Some(Collection::named("webhook_journal"));
}

impl Scheduled for Delivery {
    fn next(&self) -> Next {
        let (step, at) = match self.state {
            DeliveryState::Pending => (Step::Send(self.endpoint), self.attempt_at),
            DeliveryState::Delivered | DeliveryState::Failed => (Step::Delete, self.attempt_at.after(KEPT)),
        };
        Next { step, at }
    }

    fn finished_max(_: u8) -> usize {
        FINISHED_MAX
    }
}

impl Delivery {
    pub(crate) fn new(endpoint: DocumentId, event: &Event, at: At) -> Self {
        Self {
            endpoint,
            event_id: event.id(),
            kind: event.kind,
            payload: json!({"type": event.kind, "timestamp": Timestamp(at), "data": event.data}).to_string(),
            created_at: at,
            state: DeliveryState::Pending,
            attempt_at: at,
            retries: 0,
            attempts: Vec::new(),
        }
    }

    pub(crate) fn id(&self) -> DocumentId {
        documents::id_of(&[&self.endpoint.to_string(), &self.event_id])
    }

    /// Starts the attempts again.
    pub(crate) fn replay(&mut self, now: At) {
        (self.state, self.attempt_at, self.retries) = (DeliveryState::Pending, now, 0);
    }

    /// Records an attempt. `random` lengthens the pause by up to a tenth, so that retries do not arrive together.
    pub(super) fn record(&mut self, attempt: Attempt, random: u64) {
        let is_retried = self.kind != EventType::Ping && attempt.status != Some(410);
        (self.state, self.attempt_at) = match (attempt.status, PAUSES.get(self.retries)) {
            (Some(200..300), _) => (DeliveryState::Delivered, attempt.at),
            (_, Some(seconds)) if is_retried => {
                self.retries += 1;
                let asked = attempt.retry_after.unwrap_or_default().min(RETRY_AFTER_MAX);
                let pause = Span::from_ms(seconds * (1_000 + random % 100)).max(asked);
                (DeliveryState::Pending, attempt.at.after(pause))
            }
            _ => (DeliveryState::Failed, attempt.at),
        };
        self.attempts.insert(0, attempt);
        self.attempts.truncate(ATTEMPTS_KEPT);
    }
}

/// Adds a delivery to a transaction for each endpoint that subscribes to the event and does not have it yet. Returns
/// whether any delivery was added.
#[allow(clippy::needless_pass_by_value, reason = "callers build the event for this call")]
pub fn queue(ledger: &Ledger, transaction: &mut Transaction, event: Event) -> bool {
    let endpoints: Vec<_> = documents::all(ledger).collect();
    queue_for(ledger, transaction, endpoints.iter(), &event, ledger.at())
}

/// Like [`queue`], for the given endpoints and an event that happened earlier.
pub(super) fn queue_for<'a>(
    ledger: &Ledger,
    transaction: &mut Transaction,
    endpoints: impl Iterator<Item = &'a Stored<Endpoint>>,
    event: &Event,
    at: At,
) -> bool {
    let mut is_queued = false;
    for endpoint in endpoints.filter(|endpoint| endpoint.value.wants(event.kind)) {
        let mut delivery = Delivery::new(endpoint.id, event, at);
        if pending::<Delivery>(ledger) >= PENDING_MAX {
            delivery.state = DeliveryState::Failed;
        }
        let id = delivery.id();
        if !transaction.writes::<Delivery>(id) && !documents::exists::<Delivery>(ledger, id) {
            transaction.put(id, None, &delivery);
            is_queued = true;
        }
    }
    is_queued
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delivery_fails_after_ten_attempts_in_75_hours() {
        let event = Event {
            kind: EventType::LicenseCreated,
            object: String::new(),
            attempt: 0,
            data: json!({}),
        };
        let mut delivery = Delivery::new(documents::ONLY, &event, At::from_ms(0));
        while delivery.state == DeliveryState::Pending {
            let attempt = Attempt {
                at: delivery.next().at,
                status: Some(500),
                detail: String::new(),
                retry_after: None,
            };
            delivery.record(attempt, 0);
        }
        assert_eq!((delivery.state, delivery.retries), (DeliveryState::Failed, 9));
        assert_eq!(delivery.attempt_at.ms() / 3_600_000, 75);
    }
}
