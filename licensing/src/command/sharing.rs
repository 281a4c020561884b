//! Commands for units and rules. The rules of [`command`](super) apply.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::command::{CreatePlan, UpdatePlan, Write};
use crate::id::{AdditionNo, LicenseId, PlanId};
use crate::loan::Borrow;
use crate::sharing::Counts;
use crate::sharing::facts::Facts;
use crate::sharing::units::UnitTerms;
use crate::time::At;

/// Create or change a plan with floating seats, together with its units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetPlanUnits {
    pub plan: Write<CreatePlan, UpdatePlan>,
    pub units: UnitTerms,
}

impl SetPlanUnits {
    pub const fn id(&self) -> PlanId {
        match &self.plan {
            Write::Create(create) => create.id,
            Write::Update(update) => update.id,
        }
    }
}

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

/// Borrow a seat of a license with units or rules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BorrowWith {
    pub borrow: Borrow,
    /// The units and counted features; empty for the plan's default use.
    pub named: Counts,
    pub facts: Facts,
}

/// The part of an acquire or a loan that concerns units, the queue and rules.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Wants<'a> {
    /// The units and counted features, if it names any.
    pub(crate) named: Option<&'a Counts>,
    pub(crate) facts: Option<&'a Facts>,
    pub(crate) may_wait: bool,
}

impl Wants<'_> {
    /// Whether it names exactly this.
    pub(crate) fn names(&self, named: &Counts) -> bool {
        self.named.map_or(named.is_empty(), |own| own == named)
    }
}

impl<'a> From<&'a BorrowWith> for Wants<'a> {
    fn from(with: &'a BorrowWith) -> Self {
        Self {
            named: Some(&with.named).filter(|named| !named.is_empty()),
            facts: Some(&with.facts),
            may_wait: false,
        }
    }
}
