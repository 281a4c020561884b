//! What a license counts: its seats, or one of its units.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// Counts by the name of a unit or of a counted feature.
pub type Counts = BTreeMap<Arc<str>, u32>;

/// What is counted: a license's seats, or one of its units.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Counter {
    Seats,
    Unit(Arc<str>),
    /// A pseudo-counter for a charge that counts only under rules, and not against any amount of the license. It is
    /// used for a counted feature, and for each further rule on the seats or the unit with this name. It is stored
    /// since cluster version 4.
    Limit(Arc<str>),
}

impl Counter {
    /// The name of [`Self::Seats`], which no unit can have.
    pub const SEATS: &str = "seats";

    pub fn named(name: &str) -> Self {
        match name {
            Self::SEATS => Self::Seats,
            unit => Self::Unit(unit.into()),
        }
    }

    pub fn name(&self) -> &str {
        match self {
            Self::Seats => Self::SEATS,
            Self::Unit(name) | Self::Limit(name) => name,
        }
    }

    /// The counter as rules and refusals name it.
    pub(crate) fn in_rules(&self) -> Self {
        match self {
            Self::Limit(name) => Self::named(name),
            other => other.clone(),
        }
    }
}

impl fmt::Display for Counter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
