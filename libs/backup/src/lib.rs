//! Backup files and the places where they are kept.
//!
//! A backup is a readable manifest and a sequence of parts, compressed and encrypted for a recovery key. This crate must
//! never interpret the parts, or call a backup good that it has not read back. Its futures compress, encrypt and sync
//! without yielding, so a server runs them on a separate thread.
//!
//! Reading order: `key` and `format` (the file), `location`, `environment` and `store` (where it is), `writer` and
//! `reader`, `name` and `retention`.

mod environment;
mod error;
mod explain;
mod format;
mod key;
mod location;
mod manifest;
mod name;
mod pace;
mod reader;
mod retention;
mod sink;
mod store;
mod writer;

pub use environment::{Environment, VariableError};
pub use error::Error;
pub use key::{KeyError, PrivateKey, PublicKey};
pub use location::{Location, LocationError};
pub use manifest::{Manifest, Receipt};
pub use name::Name;
pub use pace::Pace;
pub use reader::{Locked, Reader};
pub use retention::Retention;
pub use store::{Listed, Store};
pub use writer::Writer;
