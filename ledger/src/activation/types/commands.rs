//! Commands for activations.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::activation::{Hardware, Mover, Part};
use crate::id::{ActivationNo, LicenseId, Seq};
use crate::seat::ClientInfo;
use crate::time::At;

/// The part of an acquire whose client takes a permit instead of a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForPermit {
    pub hardware: Hardware,
    /// Whether `hardware` is derived from a fingerprint that the client chose, instead of being measured.
    pub is_chosen: bool,
    /// An activation to end if no seat is free.
    pub replaces: Option<ActivationNo>,
    /// The hash of the return code, if the permit is carried to the machine as a file.
    pub return_hash: Option<Part>,
}

/// Renew a permit. The API has verified that this cluster signed it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckPermit {
    pub license: LicenseId,
    pub presented: Presented,
    /// The machine's current hardware.
    pub hardware: Hardware,
    pub fingerprint: Part,
    pub client: Option<Arc<ClientInfo>>,
}

/// The claims of the permit that a machine presents. After a restore, they may be newer than the ledger.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Presented {
    pub activation: ActivationNo,
    /// The last command before the permit was signed.
    pub seq: Seq,
    /// When the machine was activated, in whole seconds.
    pub activated_at: At,
    /// When the permit expires; `None`: never.
    pub until: Option<At>,
    /// The end of the license or of the trial.
    pub ends_at: Option<At>,
}

/// End an activation, with its sessions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndActivation {
    pub license: LicenseId,
    pub activation: ActivationNo,
    pub by: Mover,
    /// Whether the machine gave up its permit, so that it leaves no offline app.
    pub is_returned: bool,
}
