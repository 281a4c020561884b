//! The amounts of a license's units over time.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::audit::{AuditEvent, LeafV1};
use ledger::command::Command;
use ledger::id::{AdditionNo, PlanId};
use ledger::sharing::{Addition, Counts, UnitChange};
use ledger::time::At;

/// For each unit, its amounts, keyed by the time at which each amount takes effect.
#[derive(Debug, Default)]
pub struct Amounts(BTreeMap<Arc<str>, BTreeMap<At, u32>>);

impl Amounts {
    /// Records a unit's amount from `at` on. A site's grant changes amounts without an audit record, so the record of
    /// each session also states the amounts.
    pub fn set(&mut self, unit: &Arc<str>, at: At, amount: u32) {
        if self.at(unit, at) != Some(amount) {
            self.0.entry(Arc::clone(unit)).or_default().insert(at, amount);
        }
    }

    /// Returns a unit's amount at a time; `None` before the first known amount.
    pub fn at(&self, unit: &str, at: At) -> Option<u32> {
        self.0.get(unit)?.range(..=at).next_back().map(|(_, amount)| *amount)
    }

    /// The units that have had an amount.
    pub fn units(&self) -> impl Iterator<Item = &Arc<str>> {
        self.0.keys()
    }
}

/// Calculates the amounts from the changes of a license and of its plans.
#[derive(Debug, Default)]
pub struct AmountChanges {
    plans: BTreeMap<PlanId, Counts>,
    plan: Option<PlanId>,
    own: Counts,
    /// The units that the license defines in addition to its plan's.
    further: Counts,
    additions: Vec<Addition>,
    amounts: Amounts,
}

impl AmountChanges {
    /// Applies the next audit record about the license or one of its plans.
    pub fn take(&mut self, leaf: &LeafV1) {
        let AuditEvent::Changed { command } = &leaf.event else {
            return;
        };
        self.end_additions(leaf.at);
        match command {
            Command::CreateLicense(create) => self.plan = Some(create.plan),
            Command::UpdateLicense(update) => self.plan = update.plan.or(self.plan),
            Command::SetPlanUnits(set) => {
                let amounts = set
                    .units
                    .units
                    .iter()
                    .map(|(name, unit)| (Arc::clone(name), unit.amount));
                self.plans.insert(set.plan.id(), amounts.collect());
            }
            Command::ChangeUnits(change) => self.change(&change.change, AdditionNo::new(leaf.seq.get())),
            _ => return,
        }
        self.record_amounts(leaf.at);
    }

    /// Returns the amounts up to `at`.
    pub fn until(mut self, at: At) -> Amounts {
        self.end_additions(at);
        self.amounts
    }

    fn change(&mut self, change: &UnitChange, no: AdditionNo) {
        match change {
            UnitChange::Own(amounts) => {
                let regular = self.regular();
                self.own
                    .retain(|name, _| !amounts.contains_key(name) && regular.contains_key(name));
                self.own.extend(
                    amounts
                        .iter()
                        .filter_map(|(name, amount)| Some((Arc::clone(name), (*amount)?))),
                );
            }
            UnitChange::Add { unit, count, until } => self.additions.push(Addition {
                no,
                unit: Arc::clone(unit),
                count: *count,
                until: *until,
            }),
            UnitChange::EndAddition(no) => self.additions.retain(|addition| addition.no != *no),
            UnitChange::Define(units) => {
                let known = self.regular();
                for (name, unit) in units {
                    self.own.remove(name);
                    self.further.remove(name);
                    self.further.extend(unit.map(|unit| (Arc::clone(name), unit.amount)));
                    let stays = unit.is_some() && known.contains_key(name);
                    self.additions.retain(|addition| stays || addition.unit != *name);
                }
            }
        }
    }

    /// The amounts of the plan's units, and of those that only the license has.
    fn regular(&self) -> Counts {
        let mut regular = self
            .plan
            .and_then(|plan| self.plans.get(&plan))
            .cloned()
            .unwrap_or_default();
        if !regular.is_empty() {
            regular.extend(self.further.clone());
        }
        regular
    }

    fn end_additions(&mut self, now: At) {
        while let Some(end) = self
            .additions
            .iter()
            .map(|addition| addition.until)
            .min()
            .filter(|end| *end <= now)
        {
            self.additions.retain(|addition| addition.until > end);
            self.record_amounts(end);
        }
    }

    fn record_amounts(&mut self, at: At) {
        let mut now: Counts = self.amounts.units().map(|name| (Arc::clone(name), 0)).collect();
        for (name, amount) in &self.regular() {
            let added = self.additions.iter().filter(|addition| addition.unit == *name);
            let amount = *self.own.get(name).unwrap_or(amount);
            now.insert(
                Arc::clone(name),
                added.map(|addition| addition.count).fold(amount, u32::saturating_add),
            );
        }
        for (name, amount) in &now {
            self.amounts.set(name, at, *amount);
        }
    }
}
