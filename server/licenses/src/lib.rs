//! What a vendor sells, and who uses it: products, plans, customers, licenses and sessions.
//!
//! Reading order: [`catalogue`], [`licenses`], [`sessions`], [`import`].
#![allow(missing_docs, reason = "its items are public only to other crates of usher")]

pub mod catalogue;
pub mod import;
pub mod licenses;
pub mod refusal_link;
pub mod sessions;
