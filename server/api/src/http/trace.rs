//! Connects a call with its command, so that both have the same id in the logs of all nodes.

use std::cell::Cell;

use licensing::id::{RequestId, Seq};
use usher_node::keyed_hash::LookupKey;

/// The last command of a call.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Trace {
    /// Its id in the replicated log. Heartbeats and releases have none.
    pub(crate) request: Option<RequestId>,
    /// Its number, once it was applied.
    pub(crate) seq: Option<Seq>,
    pub(crate) by: Sender,
}

/// Who made a call, as far as that is known.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Sender {
    /// It has no login and no API token.
    #[default]
    Anybody,
    Customer,
    Staff,
}

tokio::task_local! {
    static CURRENT: Cell<Trace>;
}

/// Where the number of the command begins in the id of a refused acquire.
const SEQ_FROM: usize = RequestId::BYTES - size_of::<u64>();

/// What hides the number of a command in the rest of an id, so that an id of another cluster names no command here.
fn mask(lookup: &LookupKey, id: &[u8; RequestId::BYTES]) -> u64 {
    let hash = lookup.derive("refused request", &id[..SEQ_FROM], "");
    u64::from_be_bytes(std::array::from_fn(|at| hash[at]))
}

/// The command that the id in the error of an acquire names. For any other id, no command has this number.
pub fn refused_command(lookup: &LookupKey, id: RequestId) -> Seq {
    let end = u64::from_be_bytes(std::array::from_fn(|at| id.as_bytes()[SEQ_FROM + at]));
    Seq::new(end ^ mask(lookup, id.as_bytes()))
}

impl Trace {
    /// The id of the call. That of a refused acquire ends with the number of its command, by which support finds the
    /// refusal: the audit log has no request ids.
    pub(super) fn id(self, lookup: &LookupKey, is_refused_acquire: bool) -> Option<RequestId> {
        let mut bytes = *self.request?.as_bytes();
        if let Some(seq) = self.seq.filter(|_| is_refused_acquire) {
            let end = seq.get() ^ mask(lookup, &bytes);
            bytes[SEQ_FROM..].copy_from_slice(&end.to_be_bytes());
        }
        Some(RequestId::from_bytes(bytes))
    }

    /// Runs a call, and returns its result with the trace that it noted.
    pub(super) async fn of<T>(call: impl Future<Output = T>) -> (T, Self) {
        let traced = async { (call.await, CURRENT.with(Cell::get)) };
        CURRENT.scope(Cell::default(), traced).await
    }

    /// Notes the command for the current call. Does nothing in a background task.
    pub(crate) fn note(request: Option<RequestId>, seq: Option<Seq>) {
        let _ = CURRENT.try_with(|current| current.update(|trace| Self { request, seq, ..trace }));
    }

    pub(crate) fn sender() -> Sender {
        CURRENT.try_with(|current| current.get().by).unwrap_or_default()
    }

    pub(crate) fn note_sender(by: Sender) {
        let _ = CURRENT.try_with(|current| current.update(|trace| Self { by, ..trace }));
    }
}
