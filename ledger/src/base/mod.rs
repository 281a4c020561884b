//! What all subjects (`seat`, `activation` and so on) use: ids, times, versions, hashes and indexes. Nothing here
//! depends on a subject.

pub mod actor;
pub(crate) mod bulk;
pub(crate) mod by_hash;
pub mod consistency;
pub mod digest;
pub mod encoding;
pub(crate) mod footprint;
pub mod id;
pub mod join;
pub mod merkle;
pub(crate) mod packed;
pub(crate) mod schedule;
pub(crate) mod sha256;
pub(crate) mod tag_table;
pub mod time;
pub mod version;
pub mod write;
