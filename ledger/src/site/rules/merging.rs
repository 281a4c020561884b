//! Pools of different plans that a grant puts under one plan.
//!
//! A pool without its own number has all seats of its plan. If plans of 40 and 2 seats become one of 42, both pools
//! would have 42 and then shrink to 21. So each pool first gets the amounts that it had as its own.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::install::is_revoked;
use crate::catalogue::{License, UpdateLicense};
use crate::command::Command;
use crate::id::{LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::sharing::{Counts, UnitChange};
use crate::site::Allotment;
use crate::version::Feature;

/// The plans of the pools before a grant is installed, with their seats and units.
pub(super) struct FormerPlans {
    of_pool: BTreeMap<LicenseId, PlanId>,
    amounts: BTreeMap<PlanId, (u32, Counts)>,
}

impl FormerPlans {
    pub(super) fn of(ledger: &Ledger) -> Self {
        let may_merge = |pool: &&License| !is_revoked(pool) && ledger.supports(Feature::EarlierGrants);
        let pools = ledger.licenses(None).filter(may_merge);
        let units = |plan| {
            let units = ledger.unit_terms(plan).into_iter().flat_map(|terms| &terms.units);
            units.map(|(name, unit)| (Arc::clone(name), unit.amount)).collect()
        };
        let plans = ledger.plans(None);
        Self {
            of_pool: pools.map(|pool| (pool.id, pool.plan)).collect(),
            amounts: plans.map(|it| (it.id, (it.terms.seats, units(it.id)))).collect(),
        }
    }

    /// The pools of an allotment with the amounts of their former plans; none if all had the same plan.
    fn merged(&self, allotment: &Allotment) -> Vec<(LicenseId, &(u32, Counts))> {
        let plan_of = |pool: &LicenseId| Some((*pool, *self.of_pool.get(pool)?));
        let pools = || allotment.pools.iter().filter_map(plan_of);
        let plans: BTreeSet<_> = pools().map(|(_, plan)| plan).collect();
        let merged = pools().filter(|_| plans.len() > 1);
        merged.map(|(pool, plan)| (pool, &self.amounts[&plan])).collect()
    }
}

impl Ledger {
    pub(super) fn keep_merged_seats(&mut self, allotment: &Allotment, former: &FormerPlans) {
        for (pool, (seats, _)) in former.merged(allotment) {
            // Unlimited seats are not divided.
            if allotment.limit < u32::MAX && self.license(pool).is_some_and(|pool| pool.seats.is_none()) {
                self.run_for_grant(&Command::UpdateLicense(UpdateLicense {
                    seats: Some(Some(allotment.limit.min(*seats))),
                    ..UpdateLicense::unchanged(pool, None)
                }));
            }
        }
    }

    /// The pools whose former plan lacked a unit share what the other pools leave.
    pub(super) fn keep_merged_units(&mut self, allotment: &Allotment, former: &FormerPlans) {
        let pools = former.merged(allotment);
        let own: Vec<_> = pools.iter().map(|(pool, _)| self.current_units(*pool).own).collect();
        let mut kept = vec![BTreeMap::new(); pools.len()];
        for (name, unit) in self.unit_terms(allotment.plan).into_iter().flat_map(|it| &it.units) {
            let had = |at: usize| own[at].get(name).or_else(|| pools[at].1.1.get(name)).copied();
            let taken = (0..pools.len()).filter_map(had).fold(0, u32::saturating_add);
            let lacking = (0..pools.len()).filter(|at| had(*at).is_none()).map(|_| 1).sum();
            let share = unit.amount.saturating_sub(taken).checked_div(lacking);
            for at in (0..pools.len()).filter(|at| !own[*at].contains_key(name)) {
                kept[at].insert(Arc::clone(name), had(at).or(share));
            }
        }
        for ((pool, _), amounts) in pools.iter().zip(kept).filter(|(_, amounts)| !amounts.is_empty()) {
            self.change_units_for_grant(*pool, UnitChange::Own(amounts));
        }
    }
}
