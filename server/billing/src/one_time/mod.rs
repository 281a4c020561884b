//! Licenses that are paid once, and the seats, updates and top-ups that are bought later.
//!
//! The metadata of Stripe's payment page holds the [`order`]. A [`payment`] is an order plus the state of its money.
//! `owned` maps the payments of a license to its terms, and [`reconcile`] states them to the ledger.

mod alert;
pub mod order;
pub(crate) mod owned;
pub mod payment;
pub mod reconcile;
pub mod top_up;
pub(crate) mod upgrades;
