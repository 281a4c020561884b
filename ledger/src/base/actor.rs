//! The senders of commands, as recorded in the audit log.

use serde::{Deserialize, Serialize};

use crate::id::{ApiTokenId, PersonId};

/// The sender of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Actor {
    /// The cluster itself: ticks, admissions.
    System,
    /// A licensed application, by its license key or session id.
    Client,
    /// The bearer of an API token.
    Token(ApiTokenId),
    /// A person who is signed in or signs in.
    Person(PersonId),
}
