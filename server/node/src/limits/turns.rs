//! Runs expensive reads one at a time. Customers take turns with each other, and staff have a separate queue.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use ledger::id::CustomerId;
use tokio::sync::{Mutex as Queue, OwnedMutexGuard};
use tokio::time::{Instant, timeout_at};

/// How long a call waits for its turn.
const TURN_WITHIN: Duration = Duration::from_secs(10);

/// The queues for one kind of read.
#[derive(Debug, Default)]
pub struct Turns {
    staff: Arc<Queue<()>>,
    /// The queue that all customers share. It contains at most one call of each customer.
    customers: Arc<Queue<()>>,
    /// A queue for each customer. A call waits here before it joins the shared queue.
    own: Mutex<BTreeMap<CustomerId, Arc<Queue<()>>>>,
}

/// Why a call got no turn in time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoTurn {
    /// The call timed out behind other calls of the same customer.
    Share(CustomerId),
    /// The call timed out in a shared queue.
    Node,
}

/// The right to run an expensive read, until this is dropped. Move it into any work on another thread, because that
/// work continues after the caller disconnects.
#[derive(Debug)]
pub struct Turn {
    _shared: Option<OwnedMutexGuard<()>>,
    _own: Option<OwnedMutexGuard<()>>,
}

impl Turns {
    /// Waits for the turn of a customer, or of staff.
    pub async fn wait(&self, customer: Option<CustomerId>) -> Result<Turn, NoTurn> {
        let by = Instant::now() + TURN_WITHIN;
        let (own, shared) = match customer {
            None => (None, &self.staff),
            Some(customer) => {
                let own = timeout_at(by, self.queue_of(customer).lock_owned()).await;
                (Some(own.map_err(|_| NoTurn::Share(customer))?), &self.customers)
            }
        };
        let shared = timeout_at(by, Arc::clone(shared).lock_owned()).await;
        Ok(Turn {
            _shared: Some(shared.map_err(|_| NoTurn::Node)?),
            _own: own,
        })
    }

    /// Waits only for the other calls of the same customer.
    pub async fn wait_for_own(&self, customer: CustomerId) -> Result<Turn, NoTurn> {
        let own = timeout_at(Instant::now() + TURN_WITHIN, self.queue_of(customer).lock_owned()).await;
        Ok(Turn {
            _shared: None,
            _own: Some(own.map_err(|_| NoTurn::Share(customer))?),
        })
    }

    fn queue_of(&self, customer: CustomerId) -> Arc<Queue<()>> {
        let mut own = self.own.lock().unwrap_or_else(PoisonError::into_inner);
        own.retain(|_, queue| Arc::strong_count(queue) > 1);
        Arc::clone(own.entry(customer).or_default())
    }
}

#[cfg(test)]
mod tests {
    use futures::future::join_all;
    use tokio::time::sleep;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn many_reads_of_one_customer_delay_another_by_one_read_and_staff_not_at_all() {
        let (turns, begun) = (Turns::default(), Instant::now());
        let [busy, other] = [1, 2].map(|number| CustomerId::from_bytes([number; 16]));
        let read = async |customer| {
            let _turn = turns.wait(customer).await?;
            let waited = begun.elapsed().as_secs();
            sleep(Duration::from_secs(3)).await;
            Ok(waited)
        };
        let callers = [Some(busy), Some(busy), Some(busy), Some(busy), Some(other), None];
        let waited = join_all(callers.map(read)).await;
        assert_eq!(waited, [Ok(0), Ok(6), Ok(9), Err(NoTurn::Share(busy)), Ok(3), Ok(0)]);
    }
}
