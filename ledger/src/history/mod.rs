//! What the ledger records: audit leaves and usage hours, and how long they are kept.

mod types {
    pub(super) mod retention;
    pub(super) mod usage;
}

pub(crate) mod state;

pub(crate) mod rules {
    pub(crate) mod read;
    pub(crate) mod record;
    pub(crate) mod retention;
}

pub(crate) mod invariants;

pub use types::retention::{
    CLOCK_STEP_MAX, DROPS_AFTER, History, KeptFrom, RETENTION_DAYS_MAX, Retention, SESSION_DAYS_MIN, SetRetention,
    USAGE_DAYS_MIN, days_before,
};
pub use types::usage::{Refusal, UsageHour};
