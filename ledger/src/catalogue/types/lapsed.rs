//! The extra seats and additions of a license that have expired.

use serde::{Deserialize, Serialize};

use crate::catalogue::ExtraSeats;
use crate::sharing::Addition;

/// A license's expired extra seats and additions. They are kept because the cluster clock may have been wrong, and are
/// restored if it is set back to before their end.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lapsed {
    /// The extra seats that expired last. They are forgotten when new extra seats are set.
    pub seats: Option<ExtraSeats>,
    /// The expired additions with the latest ends, at most as many as a license can have. One is forgotten when its
    /// unit gets a new addition.
    pub additions: Vec<Addition>,
}
