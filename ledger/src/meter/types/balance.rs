//! What the ledger says about a meter: its balance, and the events for the audit log.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{HoldId, PlanId};
use crate::time::At;

/// One meter of one license at one moment. Answers, refusals, pages and closed periods all show these figures.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Balance {
    pub meter: Arc<str>,
    /// The start of the period.
    pub from: At,
    /// The end of the period; `None` if it has none, or continues until the license is renewed.
    pub until: Option<At>,
    /// The license's allowance; `None` is unlimited.
    pub allowance: Option<u64>,
    /// What was reported or charged in the period.
    pub used: u64,
    /// The part of `used` that was held and never settled.
    pub charged: u64,
    /// The part of `used` that top-ups have paid.
    pub of_top_ups: u64,
    /// The part of `used` that is overage.
    pub overage: u64,
    /// Costs beyond twice their reservation, which are not a part of `used`.
    pub not_counted: u64,
    pub held: u64,
    /// What is free of the allowance and the top-ups; `None` is unlimited.
    pub left: Option<u64>,
    /// What is free of the overage; `None` is unlimited.
    pub overage_left: Option<u64>,
}

/// What the audit log records about a meter. A single use is never recorded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MeterEvent {
    /// A period with use has ended, with this plan. Its figures never change.
    PeriodClosed { plan: PlanId },
    /// This share of the allowance and the top-ups is used: 80 or 100 percent.
    Reached { percent: u8 },
    /// A hold ended without being settled.
    HoldCharged { hold: HoldId, amount: u64 },
}
