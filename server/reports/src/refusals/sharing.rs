//! Refusals that concern units, rules and the queue: what was lacking, and what to do.

use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::outcome::Rejection;
use licensing::sharing::Counter;
use serde::Serialize;
use utoipa::ToSchema;

/// The unit and the rule of a refusal. A member is missing if it does not apply.
#[derive(Debug, Default, Serialize, ToSchema)]
#[schema(as = RefusalLack)]
pub(crate) struct Lack {
    /// The unit that the refusal is about, or `seats`.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
    /// How much of it the request needed.
    #[serde(skip_serializing_if = "Option::is_none")]
    wanted: Option<u32>,
    /// How much of it was not in use, but reserved for others or set aside for the queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    kept: Option<u32>,
    /// The position that the refusing rule had at that time, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<u32>,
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

/// The unit of a refusal, or the seats, now.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
pub(crate) struct UnitNow {
    /// The license's amount.
    limit: u32,
    in_use: u32,
    /// What a request without a reservation can get.
    free: u32,
}

impl UnitNow {
    /// `None` unless the refusal is because too little was free, and the license still has the unit.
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

/// What an operator can do; `None` for other refusals.
pub(super) fn next_for_operators(rejection: &Rejection, now: Option<UnitNow>) -> Option<Vec<String>> {
    let change_rule = |rule| format!("Check rule {rule} of the license. Its position may have changed since.");
    Some(match rejection {
        Rejection::UnitLimitReached {
            counter, wanted, kept, ..
        } => {
            let first = match now {
                Some(now) if now.free >= *wanted => {
                    format!("Enough {counter} are free now: the application gets them when it tries again.")
                }
                _ => format!(
                    "End a session that is not used. Its {counter} are free once its application cannot run on offline."
                ),
            };
            let kept = (*kept > 0)
                .then(|| format!("Check the license's reservations and its queue, which kept {kept} for others."));
            let usage =
                format!("Check the license's usage, which shows how many refusals more {counter} would have avoided.");
            [first].into_iter().chain(kept).chain([usage]).collect()
        }
        Rejection::RuleLimitReached { rule, .. } => {
            vec![
                "Ask the user to wait until a session under the same rule has ended.".to_owned(),
                change_rule(rule),
            ]
        }
        Rejection::DeniedByRule { rule, .. } | Rejection::UseTooLarge { rule: Some(rule), .. } => vec![
            change_rule(rule),
            "A rule that denies or limits also matches requests that do not state what it asks for.".to_owned(),
        ],
        Rejection::UseTooLarge { counter, .. } => {
            vec![format!(
                "Give the license more {counter}, reduce its reservations, or ask the user to use fewer."
            )]
        }
        Rejection::UseRequired => {
            vec!["Give the plan a default use, or ask the user to update the application.".to_owned()]
        }
        Rejection::QueueFull { .. } => vec!["Ask the user to start fewer waiting jobs at the same time.".to_owned()],
        _ => return None,
    })
}

/// What the refused user can do; `None` for other refusals.
pub(super) fn next_for_users(rejection: &Rejection, now: Option<UnitNow>) -> Option<Vec<String>> {
    let Rejection::UnitLimitReached { counter, wanted, .. } = rejection else {
        return None;
    };
    let first = match (now, counter) {
        (Some(now), _) if now.free >= *wanted => format!("Enough {counter} are free now: start the application again."),
        (_, Counter::Seats) => "Wait until a seat is free for you, and start the application again.".to_owned(),
        (_, Counter::Unit(_)) => {
            format!("Wait until enough {counter} are free and start the application again, or use fewer.")
        }
    };
    Some(vec![
        first,
        format!("If this happens often, ask your license administrator for more {counter}."),
    ])
}
