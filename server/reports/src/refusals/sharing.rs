//! Refusals that concern units, rules and the queue: what was lacking.

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::outcome::Rejection;
use serde::Serialize;
use utoipa::ToSchema;

/// The unit and the rule of a refusal. A field is omitted if it does not apply.
#[derive(Debug, Default, Serialize, ToSchema)]
#[schema(as = RefusalLack)]
pub(crate) struct Lack {
    /// The unit that the refusal is about, or `seats`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) unit: Option<String>,
    /// How much of the unit the request needed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) wanted: Option<u32>,
    /// How much of the unit was not in use, but reserved for others or set aside for the queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) kept: Option<u32>,
    /// The position that the refusing rule had at that time, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) rule: Option<u32>,
}

impl Lack {
    pub(super) fn of(rejection: &Rejection) -> Self {
        let (counter, wanted, kept, rule) = match rejection {
            Rejection::UnitLimitReached {
                counter, wanted, kept, ..
            } => (counter, Some(*wanted), *kept, None),
            Rejection::RuleLimitReached {
                rule, counter, wanted, ..
            } => (counter, Some(*wanted), 0, Some(*rule)),
            Rejection::DeniedByRule { rule, counter } => (counter, None, 0, Some(*rule)),
            Rejection::UseTooLarge {
                counter, wanted, rule, ..
            } => (counter, Some(*wanted), 0, *rule),
            _ => return Self::default(),
        };
        Self {
            unit: Some(counter.to_string()),
            wanted,
            kept: Some(kept).filter(|kept| *kept > 0),
            rule,
        }
    }
}

/// The current amounts of the unit, or the seats, that a refusal was about.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
pub(crate) struct UnitNow {
    /// The license's amount.
    limit: u32,
    in_use: u32,
    /// What a request without a reservation can get.
    pub(super) free: u32,
}

impl UnitNow {
    /// Returns `None` unless the refusal was because too little was free, and the license still has the unit.
    pub(super) fn of(ledger: &Ledger, license: LicenseId, rejection: &Rejection) -> Option<Self> {
        let Rejection::UnitLimitReached { counter, .. } = rejection else {
            return None;
        };
        let (_, level) = ledger.levels(license).into_iter().find(|(own, _)| own == counter)?;
        Some(Self {
            limit: level.amount,
            in_use: level.in_use,
            free: level.free,
        })
    }
}
