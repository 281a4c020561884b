//! Many sessions that have ended at once, and are removed in steps.

use serde::{Deserialize, Serialize};

use crate::actor::Actor;
use crate::id::{HolderKey, LicenseId, Seq};
use crate::seat::{EndCause, Session};

/// The most sessions and activations that one command ends together. Each takes about 10 µs, and all other commands wait.
pub const ENDED_AT_ONCE_MAX: usize = 200;

/// A command has ended more sessions or activations than it could remove. None of them is renewed again, and ticks remove them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closing {
    pub license: LicenseId,
    /// The command. Only what began before it ends.
    pub by: Seq,
    /// The one holder whose sessions end; `None` for all.
    pub holder: Option<HolderKey>,
    pub actor: Actor,
    pub cause: EndCause,
}

impl Closing {
    /// Whether it ends a session that is no loan.
    pub(crate) fn covers(&self, session: &Session) -> bool {
        session.license == self.license
            && session.no.get() < self.by.get()
            && self.holder.is_none_or(|holder| holder == session.holder)
    }
}
