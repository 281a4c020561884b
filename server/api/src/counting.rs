//! Decides what a license counts: seats, computers, trials or units. Pages, mails, webhooks and commands only display
//! the result.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::catalogue::{HolderPolicy, License};
use ledger::id::PlanId;
use ledger::sharing::Counter;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The most seats that a license can have. This number is displayed as "unlimited".
pub const UNLIMITED: u32 = 10_000_000;

/// The kind of a plan and of its licenses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum LicenseKind {
    /// Seats are in use while the application runs.
    Floating,
    /// Seats are assigned to people.
    Named,
    /// Seats belong to computers.
    Activation,
    /// Each computer gets one trial.
    Trial,
    /// Sessions take units from a pool.
    Units,
}

impl LicenseKind {
    pub fn of(ledger: &Ledger, plan: PlanId) -> Self {
        ledger
            .unit_terms(plan)
            .map_or_else(|| Self::of_seats(ledger, plan), |_| Self::Units)
    }

    /// Returns the kind of a plan's seats, ignoring its units. For example, a plan with units can have named seats.
    pub fn of_seats(ledger: &Ledger, plan: PlanId) -> Self {
        let is_named = || {
            ledger
                .plan(plan)
                .is_some_and(|plan| plan.terms.holder == HolderPolicy::NamedUser)
        };
        match ledger.activation_terms(plan) {
            Some(terms) if terms.trial.is_some() => Self::Trial,
            Some(_) => Self::Activation,
            None if is_named() => Self::Named,
            None => Self::Floating,
        }
    }

    /// Whether sessions hold the seats. Otherwise activated computers do.
    pub const fn has_sessions(self) -> bool {
        match self {
            Self::Floating | Self::Named | Self::Units => true,
            Self::Activation | Self::Trial => false,
        }
    }

    /// The display name for seats of this kind, in the plural.
    pub const fn seats(self) -> &'static str {
        match self {
            Self::Floating | Self::Units => "seats",
            Self::Named => "named seats",
            Self::Activation => "computers",
            Self::Trial => "running trials",
        }
    }
}

/// What is counted: the seats of a kind, or a unit.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
struct Counted(LicenseKind, Counter);

impl Counted {
    fn plural(&self) -> &str {
        match self {
            Self(kind, Counter::Seats) => kind.seats(),
            Self(_, Counter::Unit(unit) | Counter::Limit(unit)) => unit,
        }
    }

    fn amount(&self, number: u64) -> String {
        match &self.1 {
            Counter::Seats if number == 1 => format!("1 {}", self.plural().trim_end_matches('s')),
            Counter::Seats => format!("{} {}", grouped(number), self.plural()),
            Counter::Unit(unit) | Counter::Limit(unit) => units(number, unit),
        }
    }

    /// Formats usage against a limit, such as `3 of 5 seats`.
    fn share(&self, used: u64, limit: Option<u64>) -> String {
        match limit {
            Some(limit) => format!("{} of {}", grouped(used), self.amount(limit)),
            None if self.0 == LicenseKind::Trial => self.amount(used),
            None => format!("{}, no limit", self.amount(used)),
        }
    }
}

/// Formats an amount, such as `64 cores`. The singular of a vendor's unit name is unknown, so 1 becomes `1 × cores`.
pub fn units(number: u64, unit: &str) -> String {
    let times = if number == 1 && unit.ends_with('s') { " ×" } else { "" };
    format!("{}{times} {unit}", grouped(number))
}

/// Formats a number with thousands separators.
pub fn grouped(number: u64) -> String {
    match number {
        ..1_000 => number.to_string(),
        _ => format!("{},{:03}", grouped(number / 1_000), number % 1_000),
    }
}

/// A license's limit for seats or for one unit, and how much of the limit is in use.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Count {
    #[serde(skip)]
    counted: Counted,
    /// `seats`, `named seats`, `computers`, `running trials`, or the name of a unit.
    unit: String,
    /// The number that is in use, assigned, activated or running.
    pub used: u32,
    /// The license's limit. `null` means unlimited.
    pub limit: Option<u32>,
    /// The count as display text, such as `56 of 64 cores`.
    pub text: String,
}

/// A [`Count`] without its display texts.
#[derive(Debug, Serialize)]
pub struct Amount {
    counted: Counted,
    used: u32,
    limit: Option<u32>,
}

impl Count {
    fn new(counted: Counted, used: u32, limit: Option<u32>) -> Self {
        Self {
            unit: counted.plural().to_owned(),
            text: counted.share(used.into(), limit.map(u64::from)),
            counted,
            used,
            limit,
        }
    }

    /// The seats of a license.
    pub fn of_seats(ledger: &Ledger, license: &License) -> Self {
        let kind = LicenseKind::of_seats(ledger, license.plan);
        let (limit, overage) = ledger
            .seats_of(license)
            .map_or((0, 0), |seats| (seats.limit, seats.overage));
        let limited = |limit: u32| (limit < UNLIMITED).then_some(limit);
        let (used, limit) = match kind {
            LicenseKind::Floating | LicenseKind::Units | LicenseKind::Activation => {
                (ledger.seats_in_use(license.id), limited(limit))
            }
            // Overage cannot be assigned.
            LicenseKind::Named => (ledger.assigned(license.id), limited(limit.saturating_sub(overage))),
            // A trial's seats only cap the number of stored trials, so no limit is shown.
            LicenseKind::Trial => (ledger.running_trials(license.id), None),
        };
        Self::new(Counted(kind, Counter::Seats), used, limit)
    }

    /// Returns a count for each of the license's units, followed by its seats. Unlimited seats are omitted if the
    /// license has units.
    pub fn all(ledger: &Ledger, license: &License) -> Vec<Self> {
        let of_unit = |(unit, amount): (Counter, u32)| {
            let used = ledger.units_in_use(license.id, &unit);
            (used > 0 || amount > 0).then(|| Self::new(Counted(LicenseKind::Units, unit), used, Some(amount)))
        };
        let units = ledger
            .amounts(license.id)
            .filter(|(counter, _)| *counter != Counter::Seats);
        let mut all: Vec<_> = units.filter_map(of_unit).collect();
        all.extend(Some(Self::of_seats(ledger, license)).filter(|seats| seats.limit.is_some() || all.is_empty()));
        all
    }

    /// Returns the unit or seat count that is closest to its limit. If only a site knows the usage, the text says that.
    pub fn scarcest(ledger: &Ledger, license: &License) -> Self {
        let all = Self::all(ledger, license).into_iter();
        let counts_several = all.len() > 1;
        let scarcest = all.min_by(|one, other| scarcer_first(one.numbers(), other.numbers()));
        let mut scarcest = scarcest.expect("a license counts something");
        if ledger.is_at_site(license.id) {
            let Self { counted, limit, .. } = &scarcest;
            let all = match limit {
                _ if counts_several => Self::included(ledger, license),
                Some(limit) => counted.amount((*limit).into()),
                None => counted.plural().to_owned(),
            };
            scarcest.text = format!("{all} at a site, use unknown");
        }
        scarcest
    }

    pub fn amount(&self) -> Amount {
        Amount {
            counted: self.counted.clone(),
            used: self.used,
            limit: self.limit,
        }
    }

    pub fn is_full(&self) -> bool {
        self.limit.is_some_and(|limit| self.used >= limit)
    }

    /// Whether users share this capacity, and so have to wait when it is full. For computers and named seats, being
    /// full is normal.
    pub const fn is_shared(&self) -> bool {
        matches!(self.counted.0, LicenseKind::Floating | LicenseKind::Units)
    }

    fn numbers(&self) -> (u64, Option<u64>) {
        (self.used.into(), self.limit.map(u64::from))
    }

    /// Describes what the buyer gets, such as `3 computers` or `64 cores, 10 seats`. Overage is left out.
    pub fn included(ledger: &Ledger, license: &License) -> String {
        let seats = ledger
            .seat_limit(license)
            .map_or(0, ledger::catalogue::SeatLimit::seats);
        let text = |count: Self| match (&count.counted, count.limit) {
            (Counted(LicenseKind::Trial, _), _) => "a trial on each computer".to_owned(),
            (counted, None) => format!("unlimited {}", counted.plural()),
            (counted @ Counted(_, Counter::Seats), Some(_)) => counted.amount(seats.into()),
            (counted, Some(amount)) => counted.amount(amount.into()),
        };
        let mut all: Vec<_> = Self::all(ledger, license).into_iter().map(text).collect();
        if all.len() > INCLUDED_MAX {
            // Move the seats from the end to the front, so that they stay in the shortened list.
            all.rotate_right(1);
            let more = format!("and {} more units", all.drain(3..).count());
            all.push(more);
        }
        all.join(", ")
    }
}

/// If a license includes more items than this, its description is shortened.
const INCLUDED_MAX: usize = 6;

/// Orders two `(used, limit)` pairs so that the one closer to its limit comes first. Unlimited comes last.
fn scarcer_first(one: (u64, Option<u64>), other: (u64, Option<u64>)) -> Ordering {
    match (one, other) {
        ((used, Some(limit)), (other_used, Some(other_limit))) => {
            let product = |used: u64, limit: u64| u128::from(used) * u128::from(limit);
            product(other_used, limit).cmp(&product(used, other_limit))
        }
        ((_, limit), (_, other_limit)) => other_limit.is_some().cmp(&limit.is_some()),
    }
}

/// The usage of one kind of seat or one unit, added up over several licenses.
#[derive(Debug, Serialize, ToSchema)]
pub struct Total {
    /// The license kind of the counted seats, or `units` for a unit.
    kind: LicenseKind,
    /// What is counted, with the same names as in a license's `count`.
    unit: String,
    /// The usage of the licenses that have a limit. If none has a limit, the usage of all licenses.
    used: u64,
    /// The sum of the licenses' limits; `null` if no license has a limit.
    limit: Option<u64>,
    /// The usage of licenses without a limit, if `used` does not include it.
    beyond: u64,
    /// The total as display text, such as `7 of 15 seats, and 2 without a limit`.
    text: String,
}

#[derive(Debug, Clone, Copy, Default)]
struct Sum {
    /// The total usage and the total limit of the licenses that have a limit.
    limited: Option<(u64, u64)>,
    unlimited: u64,
}

/// Adds up the counts of licenses. Each kind of seat and each unit has a separate total. Within a total, licenses
/// with and without a limit are summed separately.
#[derive(Debug, Default)]
pub struct Totals(BTreeMap<Counted, Sum>);

impl Totals {
    /// Adds `licenses` licenses that each have this `amount`.
    pub fn add(&mut self, amount: &Amount, licenses: u64) {
        let sum = self.0.entry(amount.counted.clone()).or_default();
        let of_all = |number: u32| u64::from(number) * licenses;
        match (of_all(amount.used), amount.limit.map(of_all)) {
            (used, None) => sum.unlimited += used,
            (used, Some(limit)) => {
                let before = sum.limited.unwrap_or_default();
                sum.limited = Some((before.0 + used, before.1 + limit));
            }
        }
    }

    /// Returns the totals ordered by license kind. Among units, the one closest to its limit comes first.
    pub fn list(&self) -> Vec<Total> {
        let total = |(counted, sum): (&Counted, &Sum)| {
            let (used, limit, beyond) = match sum.limited {
                Some((used, limit)) => (used, Some(limit), sum.unlimited),
                None => (sum.unlimited, None, 0),
            };
            let more = (beyond > 0).then(|| format!(", and {} without a limit", grouped(beyond)));
            Total {
                kind: counted.0,
                unit: counted.plural().to_owned(),
                text: counted.share(used, limit) + &more.unwrap_or_default(),
                used,
                limit,
                beyond,
            }
        };
        let mut totals: Vec<_> = self.0.iter().map(total).collect();
        totals.sort_by(|one, other| {
            let by_share = || scarcer_first((one.used, one.limit), (other.used, other.limit));
            one.kind.cmp(&other.kind).then_with(by_share)
        });
        totals
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_formatted_for_display() {
        let texts = [(1, "cores"), (1, "abaqus-cae"), (1_002_003, "credits")].map(|(number, unit)| units(number, unit));
        assert_eq!(texts, ["1 × cores", "1 abaqus-cae", "1,002,003 credits"]);
    }
}
