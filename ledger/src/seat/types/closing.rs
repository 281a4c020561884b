//! A bulk end of sessions, whose rows are removed in batches.

use serde::{Deserialize, Serialize};

use crate::actor::Actor;
use crate::id::{HolderKey, LicenseId, Seq};
use crate::seat::{EndCause, Session};

/// The most sessions and activations that one command ends together. Each takes about 10 µs, and all other commands wait.
pub const ENDED_AT_ONCE_MAX: usize = 200;

/// Records that a command has ended more sessions or activations than it could remove at once. None of them is renewed
/// again, and ticks remove their rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closing {
    pub license: LicenseId,
    /// The sequence number of the command. Only sessions and activations that began before it are ended.
    pub by: Seq,
    /// The one holder whose sessions end; `None` for all.
    pub holder: Option<HolderKey>,
    pub actor: Actor,
    pub cause: EndCause,
}

impl Closing {
    /// Whether this closing ends a session. The caller must exclude loans.
    pub(crate) fn covers(&self, session: &Session) -> bool {
        session.license == self.license
            && session.no.get() < self.by.get()
            && self.holder.is_none_or(|holder| holder == session.holder)
    }
}
