//! Adopts the licenses that were sold before cluster version 6.
//!
//! Their documents have copies of the values that billing or a shop last wrote. One transaction states these values as
//! the license's sale, and removes the copies. The license stays as it is. A writer adopts its license before it states
//! anything else, and a worker adopts all others.

mod adoption;
mod worker;

pub(crate) use adoption::adoption;
pub use adoption::{of_shop, transaction};
pub use worker::run;
