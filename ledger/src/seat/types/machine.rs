//! Hardware hashes. They distinguish clones of a disk image, and recognise a machine whose `hardware_id` has changed.
//!
//! - Requests with equal hardware hashes have the same holder. Requests with different hashes have different holders.
//! - A request without a hash joins a holder that has the same `hardware_id`.
//! - A request with a hash joins a holder by `hardware_id` only if that holder has no hash yet. The holder then gets
//!   the request's hash.
//! - A holder keeps its hash as long as it has a session or an offline app.

use serde::{Deserialize, Serialize};

use crate::id::{HolderKey, LicenseId, SessionNo};

/// The holder keys of a request when its hardware hash is used instead of its fingerprint. They are keyed hashes that
/// differ for each license. The raw hardware hash is never stored, because it is the same for all vendors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HardwareHash {
    /// The holder if counted by machine.
    pub by_machine: HolderKey,
    /// The holder if counted by machine and instance.
    pub by_instance: Option<HolderKey>,
    /// The holder if counted by user and machine.
    pub by_user_and_machine: Option<HolderKey>,
}

impl HardwareHash {
    /// Whether `key` is one of these holder keys.
    pub(crate) fn includes(&self, key: HolderKey) -> bool {
        [Some(self.by_machine), self.by_instance, self.by_user_and_machine].contains(&Some(key))
    }
}

/// The holder keys of a request for plans that count by the operating system's account name, which the client claims.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SystemUser {
    pub by_name: HolderKey,
    pub by_name_and_fingerprint: HolderKey,
    /// The holder if counted by account name and hardware hash; `None` without a hardware hash.
    pub by_name_and_machine: Option<HolderKey>,
}

/// The hardware hash of a live session whose holder is a system user, who may have several computers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionComputer {
    pub session: SessionNo,
    pub hardware_hash: HolderKey,
}

/// The machine of a session whose holder has a hardware hash. The row stays while the session is live or has an offline app.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionMachine {
    pub session: SessionNo,
    pub license: LicenseId,
    /// The session's holder.
    pub holder: HolderKey,
    /// The holder that the session's request would be counted for if hardware hashes were ignored.
    pub hardware: HolderKey,
    /// The hardware hash of the session's holder, as the plan counted it.
    pub hardware_hash: HolderKey,
}
