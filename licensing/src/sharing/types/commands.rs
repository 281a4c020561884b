//! Commands for units and rules.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{AdditionNo, LicenseId};
use crate::time::At;

/// Change what a license has of its units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeUnits {
    pub license: LicenseId,
    /// The license's version that the caller read; the command is rejected if it has changed.
    pub if_version: Option<u32>,
    pub change: UnitChange,
}

/// A change of a license's units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum UnitChange {
    /// Set the license's own amounts of these units; `None` returns to the plan's.
    Own(BTreeMap<Arc<str>, Option<u32>>),
    /// Add to a unit until a date.
    Add { unit: Arc<str>, count: u32, until: At },
    /// End an addition before its date.
    EndAddition(AdditionNo),
}
