//! What a vendor sells, and who uses it: products, plans, customers, licenses and sessions.
//!
//! Reading order: [`catalogue`], [`licenses`], [`sessions`], [`sharing`], [`import`].

pub mod catalogue;
pub mod import;
pub mod licenses;
pub mod refusal_link;
pub mod sessions;
pub mod sharing;
