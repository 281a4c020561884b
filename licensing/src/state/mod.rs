//! The ledger's tables, one file per kind of row, each with its indexes.
//!
//! Indexes are determined by the rows: they are built from them on a restart and updated with them, and
//! [`invariant`](crate::invariant) compares both.

mod activations;
mod answers;
mod assignments;
mod bulk;
mod by_hash;
mod catalogue;
mod entitlements;
mod footprint;
mod ghosts;
mod holder;
mod hours;
mod identities;
mod load_error;
mod loans;
mod machines;
mod members;
mod people;
mod records;
mod rows;
mod session_index;
mod sessions;
mod sharing;
mod temporary;
mod texts;

pub(crate) use activations::Activations;
pub(crate) use answers::Answers;
pub(crate) use assignments::Assignments;
pub(crate) use catalogue::{Catalogue, Terms};
pub(crate) use entitlements::json_bytes;
pub(crate) use ghosts::Ghosts;
pub(crate) use hours::{Counted, Hours};
pub(crate) use identities::Identities;
pub use load_error::LoadError;
pub(crate) use machines::Machines;
pub(crate) use members::Members;
pub(crate) use people::People;
pub(crate) use rows::{Record, Rows};
pub use sessions::SessionState;
pub(crate) use sessions::Sessions;
pub(crate) use sharing::{Bucket, Limit, Rulebook, Sharing, Tallies};
pub(crate) use texts::Texts;
