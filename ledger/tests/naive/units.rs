//! A naive model of the units and rules of one license that has enough seats and no queue.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ledger::id::SessionNo;
use ledger::sharing::{Counting, Counts, Effect, Facts, Per, Rule, Rules, Subject, UnitTerms};
use ledger::time::At;

/// A session or its offline app.
#[derive(Debug, Clone)]
pub(crate) struct Job {
    pub(crate) no: SessionNo,
    pub(crate) holder: u8,
    pub(crate) facts: Facts,
    /// Until when the job keeps its units, unless it is released or replaced.
    pub(crate) until: At,
    /// For each counter, the job's cost and the position of its reservation.
    pub(crate) costs: BTreeMap<String, (u32, Option<usize>)>,
    /// The amount that the job takes from each reservation, if it may use several.
    pub(crate) parts: BTreeMap<usize, u32>,
}

pub(crate) struct Pool {
    pub(crate) terms: UnitTerms,
    pub(crate) rules: Rules,
    pub(crate) combine: bool,
    /// Whether a job gets the reservation of its holder without matching it, as in release 0.3.0.
    pub(crate) inherits: bool,
    pub(crate) jobs: Vec<Job>,
}

impl Pool {
    /// Adds a job, or returns the code of its refusal.
    pub(crate) fn acquire(
        &mut self,
        mut job: Job,
        named: &Counts,
        replaces: Option<SessionNo>,
    ) -> Result<(), &'static str> {
        let named = Some(named).filter(|named| !named.is_empty());
        for (name, count) in named.or(self.terms.default_use.as_ref()).ok_or("USE_REQUIRED")? {
            let (unit, cost) = self
                .terms
                .features
                .get(name)
                .map_or((name, 1), |it| (&it.unit, it.cost));
            job.costs.entry(unit.to_string()).or_default().0 += count * cost;
        }
        for unit in job.costs.keys() {
            let access = self.met(unit, &job.facts, |it| matches!(it, Effect::Allow | Effect::Deny));
            if access
                .first()
                .is_some_and(|place| self.rules.rules[*place].effect == Effect::Deny)
            {
                return Err("DENIED_BY_RULE");
            }
        }
        let mut after = self.jobs.clone();
        after.retain(|other| (Some(other.no), other.holder) != (replaces, job.holder));
        let alone = self.refusal(&[], &[self.reserving(job.clone(), &[], &[])]);
        after.push(self.reserving(job, &self.jobs, &after));
        if let Some(code) = self.refusal(&self.jobs, &after) {
            return Err(alone.map_or(code, |_| "USE_TOO_LARGE"));
        }
        self.jobs = after;
        Ok(())
    }

    /// Chooses the job's reservations, given the `others` that keep running. `before` also includes the job that it
    /// replaces.
    fn reserving(&self, mut job: Job, before: &[Job], others: &[Job]) -> Job {
        for (unit, (cost, _)) in &job.costs.clone() {
            let places = self.met(unit, &job.facts, |it| matches!(it, Effect::Reserve(_)));
            let free_under = |place: usize| {
                let reserved = self.rules.rules[place].effect.count().unwrap();
                reserved.saturating_sub(self.under(others, unit, place))
            };
            if places.len() > 1 && !self.is_largest(unit) {
                let mut left = *cost;
                for place in places {
                    job.parts.insert(place, left.min(free_under(place)));
                    left = left.saturating_sub(free_under(place));
                }
                continue;
            }
            let own = before.iter().filter(|other| other.holder == job.holder);
            let earlier: Vec<_> = own.filter_map(|other| other.costs.get(unit).copied()).collect();
            let with = |place: Option<usize>| {
                let mut job = job.clone();
                let counted = self
                    .is_largest(unit)
                    .then(|| self.counted_under(place, *cost, &earlier));
                job.costs.insert(unit.clone(), (*cost, counted.unwrap_or(place)));
                job
            };
            let preference = |place: &usize| {
                let committed = self.committed(&[others, &[with(Some(*place))]].concat(), unit);
                let is_used = earlier.iter().any(|it| it.1 == Some(*place));
                (committed, Reverse((is_used, free_under(*place))))
            };
            job = with(places.into_iter().min_by_key(preference));
        }
        job
    }

    /// The reservation that a cost counts under if only the holder's largest cost counts. `earlier` has the holder's
    /// other costs.
    fn counted_under(&self, place: Option<usize>, cost: u32, earlier: &[(u32, Option<usize>)]) -> Option<usize> {
        if self.inherits {
            return earlier.first().map_or(place, |it| it.1);
        }
        let most = |place| earlier.iter().filter(|it| it.1 == place).map(|it| it.0).max();
        let reserved = place.and_then(|place| self.rules.rules[place].effect.count());
        place.filter(|_| most(None) < Some(reserved.unwrap_or(0).min(cost)) || most(place) >= Some(cost))
    }

    /// The use under a reservation.
    fn under(&self, jobs: &[Job], unit: &str, place: usize) -> u32 {
        let parts: u32 = jobs.iter().filter_map(|job| job.parts.get(&place)).sum();
        parts + self.used(jobs, unit, |job| job.costs[unit].1 == Some(place))
    }

    /// The use of a unit by some jobs.
    pub(crate) fn used(&self, jobs: &[Job], unit: &str, counts: impl Fn(&Job) -> bool) -> u32 {
        let jobs: Vec<_> = jobs
            .iter()
            .filter(|job| job.costs.contains_key(unit) && counts(job))
            .collect();
        let of_holder = |holder: u8| {
            let costs = jobs
                .iter()
                .filter(|job| job.holder == holder)
                .map(|job| job.costs[unit].0);
            if self.is_largest(unit) {
                costs.max().unwrap_or(0)
            } else {
                costs.sum()
            }
        };
        let holders: BTreeSet<_> = jobs.iter().map(|job| job.holder).collect();
        holders.into_iter().map(of_holder).sum()
    }

    /// Why the last job of `after` is refused, if it is.
    fn refusal(&self, before: &[Job], after: &[Job]) -> Option<&'static str> {
        let new = after.last().unwrap();
        let exceeds = |most: u32, count: &dyn Fn(&[Job]) -> u32| count(after) > most.max(count(before));
        for unit in new.costs.keys() {
            let kinds: [fn(Effect) -> bool; 2] = [
                |it| matches!(it, Effect::Maximum(_)),
                |it| matches!(it, Effect::MaximumEach(..)),
            ];
            for (kind, place) in kinds
                .into_iter()
                .flat_map(|kind| self.met(unit, &new.facts, kind).into_iter().map(move |it| (kind, it)))
            {
                let effect = self.rules.rules[place].effect;
                let counts = |job: &Job| {
                    self.met(unit, &job.facts, kind).contains(&place) && each(effect, job) == each(effect, new)
                };
                if exceeds(effect.count().unwrap(), &|jobs| self.used(jobs, unit, counts)) {
                    return Some("RULE_LIMIT_REACHED");
                }
            }
        }
        let is_short = |unit: &String| exceeds(self.terms.units[&**unit].amount, &|jobs| self.committed(jobs, unit));
        new.costs.keys().any(is_short).then_some("UNIT_LIMIT_REACHED")
    }

    /// The committed amount of a unit: its use inside and outside reservations, plus the unused part of each
    /// reservation.
    fn committed(&self, jobs: &[Job], unit: &str) -> u32 {
        let rules = self.rules.rules.iter().enumerate();
        let unused = rules.map(|(place, rule)| match rule.effect {
            Effect::Reserve(count) if rule.counter.name() == unit => {
                count.saturating_sub(self.under(jobs, unit, place))
            }
            _ => 0,
        });
        let places: BTreeSet<_> = jobs.iter().filter_map(|job| Some(job.costs.get(unit)?.1)).collect();
        let used = places
            .into_iter()
            .map(|place| self.used(jobs, unit, |job| job.costs[unit].1 == place));
        used.chain(unused).sum()
    }

    fn is_largest(&self, unit: &str) -> bool {
        self.terms.units[unit].counting == Counting::Largest
    }

    /// The rules of a kind that apply: the first that matches, unless the rules combine.
    fn met(&self, unit: &str, facts: &Facts, is_of_kind: fn(Effect) -> bool) -> Vec<usize> {
        let matches = |rule: &Rule, in_doubt| {
            let subjects = rule.subjects.as_ref();
            subjects.is_none_or(|subjects| self.is_any(subjects, facts, in_doubt))
        };
        let mut met: Vec<(usize, &Rule)> = Vec::new();
        for (place, rule) in self.rules.rules.iter().enumerate() {
            let in_doubt = matches!(rule.effect, Effect::Deny | Effect::Maximum(_) | Effect::MaximumEach(..));
            let hides = |earlier: &Rule| match (earlier.effect, rule.effect) {
                _ if !self.combine => true,
                (Effect::MaximumEach(_, one), Effect::MaximumEach(_, other)) => {
                    one == other && (matches(earlier, false) || !matches(rule, false))
                }
                (Effect::Maximum(_) | Effect::Reserve(_), _) => !matches(earlier, false) && !matches(rule, false),
                _ => true,
            };
            let is_open = !met.iter().any(|(_, earlier)| hides(earlier));
            if rule.counter.name() == unit && is_of_kind(rule.effect) && matches(rule, in_doubt) && is_open {
                met.push((place, rule));
            }
        }
        met.into_iter().map(|(place, _)| place).collect()
    }

    fn is_any(&self, subjects: &[Subject], facts: &Facts, in_doubt: bool) -> bool {
        let is = |fact: Option<&str>, pattern: &str| match (fact, pattern.strip_suffix('*')) {
            (Some(fact), Some(start)) => fact.starts_with(start),
            (Some(fact), None) => fact == pattern,
            (None, _) => in_doubt,
        };
        subjects.iter().any(|subject| match subject {
            Subject::User(user) => is(facts.user.as_deref(), user),
            Subject::SystemUser(user) => is(facts.system_user.as_deref(), user),
            Subject::Host(host) => is(facts.host.as_deref(), host),
            Subject::Project(project) => is(facts.project.as_deref(), project),
            Subject::Network(network) => facts
                .address
                .map_or(in_doubt, |own| (own ^ network.address) >> (128 - network.prefix) == 0),
            Subject::Group(name) => match &self.rules.groups.iter().find(|it| it.name == *name).unwrap().members {
                Some(members) => self.is_any(members, facts, in_doubt),
                None => facts.groups.as_ref().map_or(in_doubt, |claimed| claimed.contains(name)),
            },
        })
    }
}

/// The user, host or project that a `MaximumEach` rule counts a job for.
fn each(effect: Effect, job: &Job) -> Option<&str> {
    match effect {
        Effect::MaximumEach(_, Per::User) => job.facts.user.as_deref(),
        Effect::MaximumEach(_, Per::SystemUser) => job.facts.system_user.as_deref(),
        Effect::MaximumEach(_, Per::Host) => job.facts.host.as_deref(),
        Effect::MaximumEach(_, Per::Project) => job.facts.project.as_deref(),
        _ => None,
    }
}
