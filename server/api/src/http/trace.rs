//! Connects a call with its command, so that both have the same id in the logs of all nodes.

use std::cell::Cell;

use licensing::id::{RequestId, Seq};

/// The last command of a call.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Trace {
    /// Its id in the replicated log. Heartbeats and releases have none.
    pub(crate) request: Option<RequestId>,
    /// Its number, once it was applied.
    pub(crate) seq: Option<Seq>,
}

tokio::task_local! {
    static CURRENT: Cell<Trace>;
}

impl Trace {
    /// Runs a call, and returns its result with the trace that it noted.
    pub(super) async fn of<T>(call: impl Future<Output = T>) -> (T, Self) {
        let traced = async { (call.await, CURRENT.with(Cell::get)) };
        CURRENT.scope(Cell::default(), traced).await
    }

    /// Notes the command for the current call. Does nothing in a background task.
    pub(crate) fn note(self) {
        let _ = CURRENT.try_with(|current| current.set(self));
    }
}
