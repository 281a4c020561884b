//! The part of Stripe's API that usher uses.

mod card;
pub mod client;
pub(crate) mod event;
pub(crate) mod fetch;
pub mod objects;
