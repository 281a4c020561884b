//! What mails and webhooks share: each is a document that the leader sends, keeps for a time, and deletes.

mod index;
mod scan;
mod schedule;
mod worker;

pub(crate) use index::{Next, Scheduled, Step};
pub(crate) use scan::{read, rows};
pub use schedule::ledger_with_pending;
pub(crate) use schedule::{Schedule, pending};
pub(crate) use worker::Worker;
