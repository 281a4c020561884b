//! Sealing: the cluster's private keys are stored encrypted, with a seal key that is not in the data directory.
//!
//! Each node seals its own key file. Nothing about it is replicated, so a rotation involves no other node and no request.
//!
//! Reading order: `seal_key` (the setting), `envelope` (what is stored), `sealer` and `kms` (from a seal key to a data
//! key), `keeper` (unseals and rotates in a server), `control` (commands to that server).

pub mod control;
pub(crate) mod envelope;
mod keeper;
mod kms;
mod problem;
mod seal_key;
mod sealer;

pub use envelope::DataKey;
pub use keeper::{Keeper, SealStatus};
pub use problem::SealProblem;
pub use seal_key::SealKey;
pub use sealer::{Passphrase, Sealer};
