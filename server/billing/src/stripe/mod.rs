//! The part of Stripe's API that usher uses.

pub mod client;
pub(crate) mod event;
pub(crate) mod fetch;
pub mod objects;
