//! Commands for units and rules.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{AdditionNo, LicenseId};
use crate::sharing::{Rules, SeatRules, Unit};
use crate::time::At;
use crate::version::Feature;

/// Replace the rules of a license, with their settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PutRules {
    pub license: LicenseId,
    /// The version of the rules that the caller read; the command is rejected if it has changed.
    pub if_version: Option<u32>,
    pub rules: Arc<Rules>,
    /// Whether every matching maximum and reservation applies.
    pub combine: bool,
    /// Whether anyone with the license key may see who uses the license.
    pub shows_names: bool,
    /// A summary for the audit log, which does not store the rules themselves.
    pub changes: RuleChanges,
}

/// Replace the rules of a license, and change what they say about idle applications and users' loans.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PutSeatRules {
    pub rules: PutRules,
    pub seats: SeatRules,
}

/// How many rules and groups a command changes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleChanges {
    pub added: u32,
    /// The number of rules whose count has changed, or that changed between `allow` and `deny`.
    pub changed: u32,
    pub removed: u32,
    /// The number of groups that were added or removed, or whose members changed.
    pub groups: u32,
}

impl RuleChanges {
    pub fn between(old: &Rules, new: &Rules) -> Self {
        let effects =
            |rules: &Rules| -> BTreeMap<_, _> { rules.rules.iter().map(|it| (it.key(), it.effect)).collect() };
        let (mut before, mut changes) = (effects(old), Self::default());
        for (key, effect) in effects(new) {
            match before.remove(&key) {
                None => changes.added += 1,
                Some(earlier) => changes.changed += u32::from(earlier != effect),
            }
        }
        let mut members: BTreeMap<_, _> = old.groups.iter().map(|it| (&it.name, &it.members)).collect();
        for group in &new.groups {
            changes.groups += u32::from(members.remove(&group.name) != Some(&group.members));
        }
        changes.removed = u32::try_from(before.len()).unwrap_or(u32::MAX);
        changes.groups += u32::try_from(members.len()).unwrap_or(u32::MAX);
        changes
    }
}

/// Change a license's amounts of units.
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
    /// Give the license units that its plan lacks; `None` takes one away.
    Define(BTreeMap<Arc<str>, Option<Unit>>),
}

impl UnitChange {
    pub(crate) const fn needs(&self) -> Feature {
        match self {
            Self::Own(_) | Self::Add { .. } | Self::EndAddition(_) => Feature::Units,
            Self::Define(_) => Feature::OwnUnits,
        }
    }
}
