//! Floating and named seats: sessions, their holders and their offline apps. Start with `rules/acquire.rs`, the path of every
//! request for a seat.

mod types {
    pub(super) mod assignment;
    pub(super) mod client;
    pub(super) mod closing;
    pub(super) mod commands;
    pub(super) mod deadlines;
    pub(super) mod machine;
    pub(super) mod request;
    pub(super) mod session;
    pub(super) mod terms;
}

pub(crate) mod state {
    pub(crate) mod assignments;
    pub(crate) mod holder;
    pub(crate) mod machines;
    pub(crate) mod offline_apps;
    pub(crate) mod session_index;
    pub(crate) mod sessions;
    pub(crate) mod texts;
}

pub(crate) mod rules {
    pub(crate) mod acquire;
    pub(crate) mod assignment;
    pub(crate) mod budget;
    pub(crate) mod closing;
    pub(crate) mod computers;
    pub(crate) mod end;
    pub(crate) mod heartbeat;
    pub(crate) mod lasting;
    pub(crate) mod machine;
    pub(crate) mod preview;
    pub(crate) mod read;
    pub(crate) mod release;
    pub(crate) mod retry;
    pub(crate) mod start;
    pub(crate) mod terms;
    pub(crate) mod unconfirmed;
}

pub(crate) mod invariants {
    pub(crate) mod assigned;
    pub(crate) mod lasting;
    pub(crate) mod machines;
    pub(crate) mod seats;
    pub(crate) mod sessions;
}

pub use rules::preview::Preview;
pub use types::assignment::{Assignment, UNASSIGNED};
pub use types::client::{ClientInfo, SessionClient};
pub use types::closing::{Closing, ENDED_AT_ONCE_MAX};
pub use types::commands::{Acquire, AcquireByAddress, AcquireByUser, AcquireWith, Acquirer, Detail};
pub use types::machine::{HardwareHash, SessionComputer, SessionMachine, SystemUser};
pub use types::session::{EndCause, EndedSession, OfflineApp, Seats, Session, SessionState};
pub use types::terms::{Pause, SessionMeter, SessionMeters, SessionTerms};

pub(crate) use types::deadlines::Until;
pub use types::deadlines::{heartbeat_max, held_for};
pub(crate) use types::request::SeatRequest;
