//! Stored results of requests. They are kept for a while, so that a repeated request gets the same result and changes
//! nothing.

use serde::{Deserialize, Serialize};

use crate::command::Request;
use crate::outcome::Outcome;
use crate::time::SessionTime;

/// A stored result. Grants are not stored here, because a repeated request finds its live or ended session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The request's id and the hash of its content.
    pub request: Request,
    /// The result.
    pub outcome: Outcome,
    /// When the result is deleted.
    pub forget_at: SessionTime,
}
