//! The cluster itself: its nodes, its tokens, its version and its epochs.

mod types {
    pub(super) mod epoch;
    pub(super) mod lag;
    pub(super) mod rows;
}

pub(crate) mod state;

pub(crate) mod rules {
    pub(crate) mod clock_back;
    pub(crate) mod clock_forward;
    pub(crate) mod epoch;
    pub(crate) mod nodes;
    pub(crate) mod read;
    pub(crate) mod token;
}

pub(crate) mod invariants;

pub use types::epoch::{BeginEpoch, Epoch, EpochCause, FirstNode, UNSETTLED_FOR};
pub use types::lag::ClockLag;
pub use types::rows::{ApiToken, JoinToken, NewNode, Node, Scope, Shop};
