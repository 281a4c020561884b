//! Making and restoring backups of a cluster. The crate `backup` has the file format and the destinations.
//!
//! The first part of a backup is the key file of the node that made it; the others come from `storage::archive`. Nothing
//! about backups is in the ledger: the destination is the record of which ones exist.
//!
//! Reading order: `schedule` decides when, `create` writes, `report` is what others see of it; `load` reads, and `restore`
//! makes a node of the result.

pub mod create;
pub mod load;
pub mod report;
pub mod restore;
pub mod schedule;
mod settings;
pub mod survivors;
pub(crate) mod time;

pub use report::Backups;
pub use settings::BackupSettings;
