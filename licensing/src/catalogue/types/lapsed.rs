//! What a license had until a date that the cluster clock has passed.

use serde::{Deserialize, Serialize};

use crate::catalogue::ExtraSeats;
use crate::sharing::Addition;

/// It is kept because the clock may have been wrong, and returns if the clock is set back before its date.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lapsed {
    /// The last extra seats, until others are set.
    pub seats: Option<ExtraSeats>,
    /// The additions with the latest dates, as many as a license can have, until their unit gets another.
    pub additions: Vec<Addition>,
}
