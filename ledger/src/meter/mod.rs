//! Meters count what applications consume, such as pages or tokens, against a hard limit (decision 63).
//!
//! A plan has [`Meter`]s. For each, a license has a [`MeterAccount`] with what the open period has used, and any number
//! of [`TopUp`]s. A balance is never stored: it follows from these rows and the current terms.
//!
//! Each process that spends has a [`Hold`]. It reports a running total and the ceiling that it wants, with a sequence
//! number. The ledger books the growth of the total, and pays the ceiling from what is free. So a lost or repeated
//! report counts nothing twice, and a client can spend up to its ceiling without a network.
//!
//! The pools of a [site](crate::site) share the account of their granted license.
//!
//! Reading order: `rules/hold.rs`, then `rules/funds.rs` for what pays, and `rules/period.rs`.

mod types {
    pub(super) mod balance;
    pub(super) mod commands;
    pub(super) mod count;
    pub(super) mod period;
    pub(super) mod rows;
    pub(super) mod terms;
}

pub(crate) mod state;

pub(crate) mod rules {
    mod calendar;
    pub(crate) mod change;
    mod exchange;
    pub(crate) mod funds;
    pub(crate) mod hold;
    mod overage;
    pub(crate) mod period;
    pub(crate) mod read;
    pub(crate) mod restored;
    pub(crate) mod terms;
    pub(crate) mod version_5;
}

pub(crate) mod invariants;

pub use types::balance::{Balance, ClosedWith, MeterEvent};
pub use types::commands::{ChangeMeter, HoldEnd, MeterChange, OpenHold, Report, Spend, Spender};
pub use types::count::PeriodCount;
pub use types::period::{Period, PeriodStarts};
pub use types::rows::{Hold, MeterAccount, PeriodUse, Portion, Source, TopUp};
pub use types::terms::{AMOUNT_MAX, Agreement, METER_NAME_FORM, METERS_MAX, Meter, Meters, OwnAllowance};
