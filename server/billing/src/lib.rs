//! Selling: licenses follow subscriptions and [`one_time`] payments at Stripe.
//!
//! An event only says that something has changed; the current objects are always fetched. Billing must never store a
//! license key, and never lift a suspension or revocation that a person made.
//!
//! Reading order:
//!
//! - [`statement`] reduces Stripe's invoices to [`bill`]s, [`wanted`] maps those to the terms of a license, and
//!   [`reconcile`] states them to the ledger, in the form that `sold` gives them. All of these are pure.
//! - `sync` runs these steps against Stripe and the cluster. `worker` calls `sync` for each job in the `queue`, which
//!   `intake` and [`compare`] fill.
//! - [`offer`], [`record`] and [`settings`] define what is stored.
//! - [`statistics`] are calculated from the [`history`].
//! - [`elsewhere`] has the keys that resellers and other shops sell.
//! - [`released`] adopts the sales of earlier releases, and `version_5` writes as 0.5.0 did until an upgrade is finished.
//! - [`self_test`] checks usher's assumptions about Stripe in a sandbox.
//!
//! Any node may apply a difference, on the condition that the subscription's record is unchanged since before the
//! fetch, so older data never replaces newer. A license's id is derived from its subscription, and its key from that
//! id, so a repetition makes the same license, even after a restore. Each one-time payment is one record, and a pure
//! function maps a license's records to its terms. docs/sell/billing.md lists the invariants.
//!
//! A buyer without an account becomes a customer only with the payment, and a mailed link opens that customer later
//! (decision 51).

pub mod api;
pub mod bill;
mod collected;
pub mod compare;
pub mod elsewhere;
mod free;
pub mod history;
mod intake;
pub mod key;
pub mod manual;
pub mod money;
mod notices;
pub mod offer;
pub mod one_time;
pub mod price;
mod queue;
mod received;
pub mod reconcile;
pub mod record;
mod reduction;
pub mod refusal;
pub mod released;
pub mod sample;
pub mod self_test;
pub mod settings;
mod sold;
pub mod statement;
pub mod statistics;
pub mod stopped;
pub mod stripe;
pub mod summary;
mod sync;
mod terms;
mod version_5;
pub mod wanted;
pub mod worker;

use ledger::time::Span;
pub use sync::Billing;

/// A number of days of 24 hours.
pub const fn days(count: u32) -> Span {
    Span::from_secs(count as u64 * 86_400)
}
