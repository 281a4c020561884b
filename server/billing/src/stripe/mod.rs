//! The part of Stripe's API that usher uses.

mod card;
pub mod client;
pub(crate) mod event;
pub(crate) mod fetch;
pub(crate) mod item_change;
pub mod objects;
