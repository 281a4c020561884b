//! Outgoing webhooks by the Standard Webhooks specification. Each event is delivered at least once, in any order.
//!
//! Reading order: `event`, `endpoint` and `delivery` (what is stored), `feed` and `payload` (where events come from),
//! `sender`, `client` and `destination` (how they are sent, and where they may go).

pub mod api;
mod client;
pub(crate) mod delivery;
pub(crate) mod destination;
pub(crate) mod endpoint;
mod event;
mod feed;
mod payload;
mod plan_change;
pub mod sender;

pub use delivery::queue;
pub use endpoint::warnings;
pub use event::{Event, EventType};
