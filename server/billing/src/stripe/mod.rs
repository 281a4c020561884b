//! The part of Stripe's API that usher uses.

pub(crate) mod client;
pub(crate) mod event;
pub(crate) mod fetch;
pub mod objects;
