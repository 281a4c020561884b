//! Mail to customers, from an outbox in the ledger.
//!
//! A mail is queued in the transaction that causes it, and handed to the SMTP server at most once for its kind, object
//! and attempt. Keys and links are stored encrypted, and only until they are sent.
//!
//! Reading order: `kind` and `template` (the wording), `message` (the stored mail), `notice` (queueing), `render`,
//! `sender` and `smtp`.

mod kind;
pub(crate) mod license_full;
pub(crate) mod message;
mod notice;
pub(crate) mod render;
pub(crate) mod sender;
pub(crate) mod settings;
pub(crate) mod smtp;
pub(crate) mod template;

pub use kind::Kind;
pub use message::is_queued;
pub use notice::{Mail, Notice, queue};
pub use settings::{can_send, public_url};
