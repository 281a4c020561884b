//! How nodes with an empty disk create or join a cluster without a command. See docs/decisions/0011-bootstrap.md.
//!
//! `channel` is a connection on which both ends have proved the shared secret, and `message` what they say. `empty` is the
//! side of a node without data, `member` that of a node with data. `forming` is the time before a majority votes.

pub(crate) mod channel;
mod empty;
pub mod forming;
pub(crate) mod member;
mod message;

pub use empty::{EmptyNode, has_cluster};
pub use message::Invitation;
