//! Connects a call with its command, so that both have the same id in the logs of all nodes.

use std::cell::Cell;

use ledger::id::{RequestId, Seq};

use crate::Api;

/// What the middleware needs to know about a call: its last command, and who sent it.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Trace {
    /// The command's request id in the replicated log. Heartbeats and releases have none.
    pub(crate) request: Option<RequestId>,
    /// The command's sequence number, once the command was applied.
    pub(crate) seq: Option<Seq>,
    pub(crate) by: Sender,
}

/// The kind of caller, as far as it is known.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Sender {
    /// The caller has no login and no API token.
    #[default]
    Anybody,
    Customer,
    Staff,
}

tokio::task_local! {
    static CURRENT: Cell<Trace>;
}

impl Trace {
    /// Returns the call's request id in the replicated log. For a refused acquire, returns the id of the refusal.
    pub(super) fn id(self, api: &Api, is_refused_acquire: bool) -> Option<RequestId> {
        let id = self.request?;
        let seq = self.seq.filter(|_| is_refused_acquire);
        Some(seq.map_or(id, |seq| api.cluster().ledger(|ledger| ledger.refusal_id(id, seq))))
    }

    /// Runs a call, and returns its result together with the trace that the call recorded.
    pub(super) async fn of<T>(call: impl Future<Output = T>) -> (T, Self) {
        let traced = async { (call.await, CURRENT.with(Cell::get)) };
        CURRENT.scope(Cell::default(), traced).await
    }

    /// Records the command in the current call's trace. Does nothing in a background task.
    pub(crate) fn record(request: Option<RequestId>, seq: Option<Seq>) {
        let _ = CURRENT.try_with(|current| current.update(|trace| Self { request, seq, ..trace }));
    }

    pub(crate) fn sender() -> Sender {
        CURRENT.try_with(|current| current.get().by).unwrap_or_default()
    }

    pub(crate) fn record_sender(by: Sender) {
        let _ = CURRENT.try_with(|current| current.update(|trace| Self { by, ..trace }));
    }
}
