//! What was sold (decision 67). Each writer stores its own statement, and a license is computed from them.
//!
//! | statement | written by |
//! |---|---|
//! | the base [`Sale`], and each [`Payment`] for it | staff, a subscription, a one-time payment or another shop |
//! | further [`Purchases`] | billing |
//! | [`Gifts`] | staff |
//! | each [`Suspension`] | its source |
//! | a [`Reduction`] that waits | a subscription |
//!
//! [`Statements::apply`] takes one [`Statement`], and [`Statements::terms`] computes the license. Both are pure. The
//! result is stored in the license's row, so a seat call reads no statement.
//!
//! Two changes follow from the time (decision 69): a reduction applies on its date, and a license that has ended gets
//! the [`Free`] plan that follows its own.
//!
//! Most licenses need no row of [`Statements`]. They read as a sale by staff with their present values.
//!
//! Reading order: `types/statements.rs`, `rules/apply.rs`, `types/periods.rs`, then `rules/write.rs`.

mod types {
    pub(super) mod commands;
    pub(super) mod periods;
    pub(super) mod rows;
    pub(super) mod statements;
    pub(super) mod suspension;
}

pub(crate) mod invariants;
pub(crate) mod state;

pub(crate) mod rules {
    pub(super) mod apply;
    mod free;
    mod periods;
    mod preview;
    mod read;
    pub(crate) mod released;
    mod timed;
    mod undo;
    mod write;
}

pub use rules::apply::Context;
pub use types::commands::{Adoption, STATEMENTS_MAX, StateLicense, Statement};
pub use types::periods::{PaidFor, PaidTime, Payment, Periods};
pub use types::rows::{LastChange, StatementsOfLicense};
pub use types::statements::{Free, Gifts, GivenUpdates, Purchases, Reduction, Sale, Seller, Sold, Statements, Terms};
pub use types::suspension::{Cause, Suspension};

pub(crate) use types::periods::around;
