//! What mails and webhooks share: each is a document that the leader sends, keeps for a time, and deletes.

mod index;
mod scan;
mod schedule;
mod worker;

pub use index::Next;
pub use index::Scheduled;
pub use index::Step;
pub use scan::read;
pub use scan::rows;
pub use schedule::ledger_with_pending;
pub use schedule::pending;
pub use schedule::{KEPT_IF_SHORT, Schedule};
pub use worker::Worker;
