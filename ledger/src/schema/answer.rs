//! Stored results of requests. They are kept for a while, so that a repeated request gets the same result and changes
//! nothing.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::command::Request;
use crate::id::RequestId;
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

/// The explanation of a stored rejection, for a caller who repeats the request. It is not part of the digest, so nodes
/// of two releases may word it differently.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    pub request: RequestId,
    /// The rejection's `problem`.
    pub problem: Arc<str>,
}
