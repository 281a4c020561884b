//! Stores the events that Stripe's webhook delivers. Events that arrive together share one commit. No event is
//! acknowledged before it is durable.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ledger::outcome::Rejection;
use raft::ProposeError;
use tokio::sync::oneshot;
use tokio::time::sleep;
use usher_node::documents::{CommitError, Transaction};
use usher_node::workers::Workers;

use crate::queue;
use crate::stripe::event::Event;
use crate::sync::Billing;

/// The pause after each answer. It slows the sender down, so that a burst of events does not delay seat calls.
const PAUSE: Duration = Duration::from_millis(10);

/// The maximum number of events in one commit. Seat calls wait while a commit is applied, so commits must be small.
const GROUP_EVENTS_MAX: usize = 8;

/// The maximum number of waiting events. More could not be answered in time, so they are refused and Stripe resends
/// them.
const WAITING_MAX: usize = 500;

struct Arrival {
    event: Event,
    is_new: oneshot::Sender<Result<bool, CommitError>>,
}

/// The events that wait on this node; `None` while no task stores them.
#[derive(Default)]
pub(crate) struct Intake(Mutex<Option<Vec<Arrival>>>);

impl Intake {
    /// Queues the job for an event. Returns false if the event was stored before.
    pub(crate) async fn store(
        self: &Arc<Self>,
        billing: &Billing,
        workers: &Workers,
        event: Event,
    ) -> Result<bool, CommitError> {
        let (is_new, answer) = oneshot::channel();
        match &mut *self.lock() {
            Some(waiting) if waiting.len() >= WAITING_MAX => return Err(ProposeError::Overloaded.into()),
            Some(waiting) => waiting.push(Arrival { event, is_new }),
            idle @ None => {
                *idle = Some(vec![Arrival { event, is_new }]);
                // The queue is drained in a separate task, so that the other events are stored even if the first sender
                // disconnects.
                let (intake, billing, workers) = (Arc::clone(self), billing.clone(), workers.clone());
                tokio::spawn(async move { workers.supervise("stripe-events", || intake.drain(&billing)).await });
            }
        }
        answer.await.map_err(|_| ProposeError::OutcomeUnknown)?
    }

    fn lock(&self) -> MutexGuard<'_, Option<Vec<Arrival>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn next_group(&self) -> Option<Vec<Arrival>> {
        let mut state = self.lock();
        state.take_if(|waiting| waiting.is_empty());
        let waiting = state.as_mut()?;
        Some(waiting.drain(..waiting.len().min(GROUP_EVENTS_MAX)).collect())
    }

    async fn drain(&self, billing: &Billing) {
        while let Some(group) = self.next_group() {
            let are_new = commit(billing, &group).await;
            for (index, arrival) in group.into_iter().enumerate() {
                let answer = are_new.as_ref().map(|are_new| are_new[index]).map_err(Clone::clone);
                if arrival.is_new.send(answer).is_ok() {
                    sleep(PAUSE).await;
                }
            }
        }
    }
}

/// Returns for each event whether it was new.
async fn commit(billing: &Billing, group: &[Arrival]) -> Result<Vec<bool>, CommitError> {
    // A conflict means that another node has stored one of the events. The next attempt leaves it out.
    for _ in 0..=group.len() {
        let (mut transaction, events) = (Transaction::default(), group.iter().map(|arrival| &arrival.event));
        let are_new = queue::add_events(&billing.cluster, &mut transaction, events, &*billing.entropy);
        match billing.commit(transaction).await {
            Err(CommitError::Rejected(Rejection::DocumentChanged)) => {}
            result => return result.map(|()| are_new),
        }
    }
    Err(Rejection::DocumentChanged.into())
}
