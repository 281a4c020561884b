//! Durable storage: the Raft log, checkpoints of the ledger, snapshots, and the disk that they are on.
//!
//! This crate guarantees that acknowledged data survives a power failure at any moment, and that damaged data is
//! reported and never used. It must never decide about seats or depend on Raft: log entries, votes, log ids and
//! memberships are opaque bytes here.
//!
//! Reading order: [`disk`] (files), `codec` (the envelope of all stored values), [`log`], [`checkpoint`], [`snapshot`].
//! `DESIGN.md` explains the design.
//!
//! Every 1 to 30 seconds, a checkpoint writes the changed rows, the audit records, the applied position and the
//! membership to `state.redb` in one durable transaction. After a restart, the node loads this file and replays the
//! log. Writing rows inside `apply` would rewrite a page for each row, and block the cluster during each flush.

pub mod archive;
pub mod checkpoint;
mod codec;
pub mod copy;
mod directory;
pub mod disk;
mod error;
#[cfg(any(test, feature = "sim"))]
pub mod faulty;
mod format_file;
mod freeing;
#[cfg(feature = "fuzzing")]
#[doc(hidden)]
pub mod fuzzing;
mod gathered;
mod identity;
mod io_threads;
pub mod log;
pub mod lost_sync;
pub mod marker_files;
mod memory;
mod overlay;
pub mod snapshot;

pub use directory::Directory;
pub use error::Error;
pub use format_file::StoreId;
pub use identity::{Contents, contents, erase, identify};
pub use memory::MemoryDisk;
pub use overlay::Overlay;
