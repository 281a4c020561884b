//! What a vendor sells, and who uses it: products, plans, customers, licenses and sessions.
//!
//! Reading order: [`catalogue`], [`licenses`], [`sessions`], [`sharing`], [`preview`], [`import`].
//!
//! The overview and the metrics get their totals from an index, in `licenses::census`. A node with little memory scans
//! the ledger instead (decision 41).

pub mod catalogue;
pub mod import;
pub mod licenses;
pub mod preview;
pub mod refusal_link;
pub mod sessions;
pub mod sharing;
