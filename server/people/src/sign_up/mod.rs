//! Sign-up with a password, confirmed addresses, forgotten passwords, and links that sign in.
//!
//! Customers' admins can invite any address and receive its link, so an account does not prove that its address is real.
//! Only an identity provider or a link that was sent by mail alone proves that.
//!
//! Reading order: `confirmed`, `registered`, `link` (what a request sends), `account` (the steps after it), `reset`,
//! `unopened`, `sign_in_link`, `opening`, `provider_limit`, `prune`.

pub(crate) mod account;
pub mod api;
pub mod confirmed;
pub(crate) mod link;
pub(crate) mod opening;
pub mod personal;
pub(crate) mod provider_limit;
pub mod prune;
pub mod registered;
pub(crate) mod reset;
pub mod shop;
pub mod sign_in_link;
pub mod unopened;

pub use confirmed::{confirmed_email, mailbox};
