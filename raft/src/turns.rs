//! Wakes the callers that wait for a ticket's turn, and no others: a long queue must not slow down each entry.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use ledger::Ledger;
use ledger::id::TicketNo;
use tokio::sync::watch;

/// The tickets that callers on this node wait for. Dropping a ticket's sender wakes them.
#[derive(Debug, Default)]
pub(crate) struct Turns(Mutex<BTreeMap<TicketNo, watch::Sender<()>>>);

impl Turns {
    /// A receiver whose channel closes when the ticket is ready or has ended. `None` if that has already happened.
    pub(crate) fn watch(&self, ledger: &Ledger, no: TicketNo) -> Option<watch::Receiver<()>> {
        waits(ledger, no).then(|| self.watched().entry(no).or_default().subscribe())
    }

    /// Wakes the callers whose ticket is ready or has ended.
    pub(crate) fn call(&self, ledger: &Ledger) {
        self.watched()
            .retain(|no, sender| !sender.is_closed() && waits(ledger, *no));
    }

    fn watched(&self) -> MutexGuard<'_, BTreeMap<TicketNo, watch::Sender<()>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn waits(ledger: &Ledger, no: TicketNo) -> bool {
    ledger.ticket(no).is_some_and(|ticket| !ticket.is_ready())
}
