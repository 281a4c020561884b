//! Collects the options for one feature, and puts their rules in order.

use std::collections::{BTreeMap, BTreeSet};

use ledger::loan::DAYS_MAX;
use ledger::sharing::{Counter, Effect, Per, Rule, Subject};

use super::subjects::sorted;

/// The subjects that are excluded, and those that are included. If any are included, all others are refused.
#[derive(Debug, Default)]
pub(super) struct Access {
    pub(super) excluded: Vec<Subject>,
    pub(super) included: Vec<Subject>,
}

impl Access {
    /// Returns the effects in rule order, exclusions first. `also_included` is added only if the feature has its own
    /// list of included subjects.
    fn effects(&self, also_included: &[Subject], refuse: Effect, allow: Effect) -> Vec<(Effect, Option<Vec<Subject>>)> {
        let excluded = sorted(self.excluded.clone());
        let mut effects = Vec::from_iter((!excluded.is_empty()).then(|| (refuse, Some(excluded.clone()))));
        if !self.included.is_empty() {
            let ranges: Vec<_> = excluded.iter().filter(|it| it.is_range()).take(100).collect();
            let mut included = sorted([&self.included[..], also_included].concat());
            included.retain(|it| excluded.binary_search(it).is_err() && !ranges.iter().any(|range| range.covers(it)));
            effects.extend((!included.is_empty()).then_some((allow, Some(included))));
            effects.push((refuse, None));
        }
        effects
    }
}

/// The options of one feature, or those for all features.
#[derive(Debug, Default)]
pub(super) struct Lists {
    pub(super) using: Access,
    pub(super) borrowing: Access,
    pub(super) borrow_days: Option<u32>,
    pub(super) reserved: BTreeMap<Vec<Subject>, u32>,
    pub(super) maxima: BTreeMap<Vec<Subject>, u32>,
    /// The maximum for each user (`ALL_USERS`) or for each host (`ALL_HOSTS`).
    pub(super) each: BTreeMap<Per, u32>,
    /// Whether a line has set a maximum for `ALL_GROUPS`.
    pub(super) limits_all_groups: bool,
}

impl Lists {
    /// Returns the feature's rules in order. `everywhere` has the subjects that the file includes in all features.
    pub(super) fn rules(&self, counter: &Counter, everywhere: &[Subject]) -> impl Iterator<Item = Rule> {
        let mut effects = self.using.effects(everywhere, Effect::Deny, Effect::Allow);
        let listed = |subjects: &Vec<Subject>| Some(subjects.clone());
        effects.extend(
            self.reserved
                .iter()
                .map(|(of, count)| (Effect::Reserve(*count), listed(of))),
        );
        effects.extend(
            self.maxima
                .iter()
                .map(|(of, count)| (self.maximum(of, *count), listed(of))),
        );
        effects.extend(
            self.each
                .iter()
                .map(|(per, count)| (Effect::MaximumEach(*count, *per), None)),
        );
        let days = self.borrow_days.or(u32::try_from(DAYS_MAX).ok()).unwrap_or_default();
        effects.extend(self.borrowing.effects(&[], Effect::Borrow(0), Effect::Borrow(days)));
        let for_everyone = self.borrow_days.filter(|_| self.borrowing.included.is_empty());
        effects.extend(for_everyone.map(|days| (Effect::Borrow(days), None)));
        let counter = counter.clone();
        effects.into_iter().map(move |(effect, subjects)| Rule {
            effect,
            counter: counter.clone(),
            subjects,
        })
    }

    /// Returns the effect for a maximum. If there is also a maximum for all users, a single user's maximum must replace
    /// it instead of applying in addition. The same holds for hosts.
    fn maximum(&self, of: &[Subject], count: u32) -> Effect {
        let excepted = each_of(of).filter(|per| self.each.contains_key(per) && !of.iter().any(Subject::is_range));
        excepted.map_or(Effect::Maximum(count), |per| Effect::MaximumEach(count, per))
    }

    /// Whether an earlier maximum for all users, hosts or groups makes a maximum for these subjects ineffective.
    pub(super) fn hides(&self, of: &[Subject], user_groups: &BTreeSet<Subject>) -> bool {
        each_of(of).is_some_and(|per| self.each.contains_key(&per))
            || (self.limits_all_groups && of.iter().all(|it| user_groups.contains(it)))
    }
}

const fn each_of(subjects: &[Subject]) -> Option<Per> {
    match subjects.first() {
        Some(Subject::SystemUser(_)) => Some(Per::SystemUser),
        Some(Subject::Host(_)) => Some(Per::Host),
        _ => None,
    }
}
