//! The cluster version, which selects the commands, tables and rules in use.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A cluster version. It is raised only when every member supports the new one, and is also the format of the data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterVersion(u32);

impl ClusterVersion {
    /// Release 0.1.0. Every ledger starts with it; a new cluster raises it with its first entry.
    pub const V1: Self = Self(1);

    /// Release 0.2.0.
    pub const V2: Self = Self(2);

    /// Release 0.3.0.
    pub const V3: Self = Self(3);

    /// The newest version that this release supports. A node stops if its ledger has a newer one.
    pub const NEWEST: Self = Self::V3;

    /// The version's number.
    pub const fn get(self) -> u32 {
        self.0
    }
}

/// Every number is a version, because a later release can name one that this release does not support.
impl From<u32> for ClusterVersion {
    fn from(number: u32) -> Self {
        Self(number)
    }
}

impl fmt::Display for ClusterVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
