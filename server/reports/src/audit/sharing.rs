//! The parts of audit records that concern units and the queue.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::sharing::{Counting, Counts, Departure, PutRules, PutSeatRules, Requester, Unit, UnitChange, listed};
use ledger::time::Span;
use serde::Serialize;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

/// A request on a license with units, rules or a queue. Empty fields are omitted.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = AuditShare)]
pub(crate) struct Share {
    /// The units and counted features that the request named.
    #[serde(rename = "use", skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(required = false)]
    named: BTreeMap<String, u32>,
    /// The request's cost by unit.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(required = false)]
    units: BTreeMap<String, u32>,
    /// The user in the request's token.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// The system user that the client reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    system_user: Option<String>,
    /// The project that the client reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    project: Option<String>,
    /// The first group of the license's rules that the request belonged to.
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<String>,
    /// How long the request was in the queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    waited_seconds: Option<u64>,
}

impl Share {
    pub(super) fn of(named: &Counts, units: &Counts, requester: &Requester, waited: Option<Span>) -> Self {
        let counts = |counts: &Counts| counts.iter().map(|(name, count)| (name.to_string(), *count)).collect();
        let text = |text: &Option<Arc<str>>| text.as_deref().map(str::to_owned);
        Self {
            named: counts(named),
            units: counts(units),
            user: text(&requester.user),
            system_user: text(&requester.system_user),
            project: text(&requester.project),
            group: text(&requester.group),
            waited_seconds: waited.map(Span::secs_ceil),
        }
    }
}

pub(super) const fn departure(cause: Departure) -> &'static str {
    match cause {
        Departure::GaveUp => "gave_up",
        Departure::Lapsed => "lapsed",
        Departure::Refused => "refused",
        Departure::Ended => "ended",
    }
}

/// How rules were changed, in words.
pub(super) fn changed_rules(put: &PutRules) -> String {
    let changes = put.changes;
    let counts = [
        (changes.added, "rule", "added"),
        (changes.changed, "rule", "changed"),
        (changes.removed, "rule", "removed"),
        (changes.groups, "group", "new, gone or with other members"),
    ];
    let said = |(count, noun, verb): (u32, &str, &str)| match count {
        0 => None,
        1 => Some(format!("1 {noun} {verb}")),
        _ => Some(format!("{count} {noun}s {verb}")),
    };
    let changes: Vec<_> = counts.into_iter().filter_map(said).collect();
    let parts = [
        (!changes.is_empty()).then_some(changes.join(", ")),
        Some(
            if put.combine {
                "the rules combine"
            } else {
                "the first matching rule decides"
            }
            .to_owned(),
        ),
        Some(format!("the patience is {} s", put.rules.patience.secs_ceil())),
        put.shows_names.then(|| "the key shows who uses the license".to_owned()),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

/// Like [`changed_rules`], with what the rules now say about idle applications and loans.
pub(super) fn changed_seat_rules(PutSeatRules { rules, seats }: &PutSeatRules) -> String {
    let idle = match seats.idle.secs_ceil() {
        _ if seats.never_pauses => "applications never pause".to_owned(),
        0 => "the plan sets the idle time".to_owned(),
        seconds => format!("the idle time is at least {seconds} s"),
    };
    let (rules, most) = (changed_rules(rules), seats.self_borrow);
    format!("{rules}; {idle}; users may borrow {most} of the seats themselves")
}

/// A change of units that sets no single field, in words.
pub(super) fn changed_units(change: &UnitChange) -> Option<String> {
    let defined = |(name, unit): (&Arc<str>, &Option<Unit>)| match unit.map(|it| (it.amount, it.counting)) {
        None => format!("{name} removed"),
        Some((amount, Counting::Sum)) => format!("{name}={amount}"),
        Some((amount, Counting::Largest)) => format!("{name}={amount}:largest"),
    };
    match change {
        UnitChange::Own(_) => None,
        UnitChange::Define(units) => {
            let texts: Vec<_> = units.iter().map(defined).collect();
            Some(format!("own units: {}", listed(texts.iter().map(String::as_str))))
        }
        UnitChange::Add { unit, count, until } => Some(format!("{count} more {unit} until {}", Timestamp(*until))),
        UnitChange::EndAddition(no) => Some(format!("addition {} was ended", no.get())),
    }
}
