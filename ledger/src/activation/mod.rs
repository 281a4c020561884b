//! Activations and trials: a machine holds a seat without a session, and runs on a signed permit.
//!
//! The rules are in four files: `start` takes a seat, `check` renews a permit, `keep` has the logic that these two
//! share, and `end` frees the seat. In addition, `kind` sets the kind of a plan's seats.
//!
//! An acquire creates the activation, and is answered with a permit. A client that cannot use permits gets sessions on
//! top of the activation. The row stores its deadlines in advance, so most checks of a permit change nothing and are
//! answered from a linearizable read. The cluster recognises its permits by a MAC, and recreates an activation that a
//! restore has lost (decision 33).

mod types {
    pub(super) mod commands;
    pub(super) mod hardware;
    pub(super) mod rows;
}

pub(crate) mod state;

pub(crate) mod rules {
    pub(crate) mod check;
    pub(crate) mod end;
    pub(crate) mod keep;
    pub(crate) mod kind;
    pub(crate) mod read;
    pub(crate) mod start;
}

pub(crate) mod invariants;

pub use types::commands::{CheckPermit, EndActivation, ForPermit, Presented};
pub use types::hardware::{Hardware, Part};
pub use types::rows::{
    Activation, ActivationTerms, BEYOND_SEATS, DEACTIVATED, Deactivation, Mover, Moves, OVER_SEATS_FOR, Permit,
    Recreated, ReturnedPermits, Surplus, Turnover,
};
