//! Making and restoring backups of a cluster. The crate `backup` has the file format and the destinations.
//!
//! The first part of a backup is the key file of the node that made it; the other parts come from `storage::archive`.
//! The ledger stores nothing about backups: only the destination records which backups exist.
//!
//! Reading order: `schedule` decides when to make a backup, `create` writes it, and `report` has the status. `load`
//! reads a backup, and `restore` creates a node from it.

mod checklist;
pub mod create;
pub mod load;
mod lost_changes;
pub mod report;
pub mod restore;
pub mod schedule;
mod settings;
pub mod survivors;
pub(crate) mod time;

pub use report::Backups;
pub use settings::BackupSettings;
