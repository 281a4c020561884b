//! Named seats in the ledger.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::actor::Actor;
use crate::id::{HolderKey, LicenseId};
use crate::time::At;

/// The reason for ending the sessions of an unassigned seat; clients receive it.
pub const UNASSIGNED: &str = "the seat is no longer assigned to its user";

/// The assignment of a license's seat to an e-mail address. It applies if the license's plan has the policy
/// [`NamedUser`](crate::catalogue::HolderPolicy::NamedUser); otherwise it is kept without effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    pub license: LicenseId,
    /// The holder key that is derived from this address and this license.
    pub holder: HolderKey,
    /// The address, in lower case.
    pub email: Arc<str>,
    /// When the seat was assigned.
    pub assigned_at: At,
    /// Who assigned the seat.
    pub assigned_by: Actor,
}

impl Assignment {
    /// The memory of an assignment with a long address.
    pub(crate) const BYTES: u64 = 400;
}
