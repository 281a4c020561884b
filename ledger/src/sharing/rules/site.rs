//! Keeps the units of a site's pools within its grant. The granted amounts are those of the allotment's plan, and the
//! pools divide them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::actor::Actor;
use crate::catalogue::{LicenseSetting, LicenseStatus, ResolvedLicense};
use crate::command::{AtSite, Command};
use crate::id::{LicenseId, PlanId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::seat::EndCause;
use crate::sharing::state::tallies::{Bucket, Tallies};
use crate::sharing::{ChangeUnits, Counter, Holding, Tenure, UnitChange};
use crate::site::{Allotment, NOT_GRANTED};
use crate::version::Feature;

impl Ledger {
    /// The amount of a unit that the grant leaves after the current use of the allotment's other pools. Checking each
    /// pool's amount is not enough, because a pool that was reduced or revoked keeps its sessions.
    pub(crate) fn left_by_other_pools(&self, terms: ResolvedLicense<'_>, counter: &Counter) -> Option<u32> {
        let Counter::Unit(unit) = counter else { return None };
        let (own, allotment) = (terms.license.id, self.site()?.allotment_of(terms.license.id)?);
        let others = allotment.sum(|pool| {
            if pool == own {
                0
            } else {
                self.units_in_use(pool, counter)
            }
        });
        Some(self.granted(allotment.plan, unit).saturating_sub(others))
    }

    /// Rejects a change that gives the pools more than the grant.
    pub(crate) fn check_pool_units(&self, allotment: &Allotment, change: &ChangeUnits) -> Result<(), Rejection> {
        let pool = change.license;
        let added = |unit: &Arc<str>| {
            let additions = self.current_units(pool).additions.into_iter();
            additions
                .filter(|it| it.unit == *unit)
                .map(|it| it.count)
                .fold(0, u32::saturating_add)
        };
        match &change.change {
            UnitChange::Own(amounts) => amounts.iter().try_for_each(|(unit, amount)| {
                let own = amount.unwrap_or_else(|| self.granted(allotment.plan, unit));
                self.check_pool_amount(allotment, pool, unit, own.saturating_add(added(unit)))
            }),
            _ if !self.supports(Feature::WholeGrants) => Err(not_allowed(
                "the grant of a site has no additions; change the amount of the pool instead",
            )),
            UnitChange::Add { unit, count, .. } => self.check_pool_amount(
                allotment,
                pool,
                unit,
                self.pooled_units(pool, unit).saturating_add(*count),
            ),
            UnitChange::EndAddition(_) => Ok(()),
            UnitChange::Define(_) => Err(not_allowed(AtSite::SET_BY_GRANT)),
        }
    }

    /// Rejects an amount that exceeds what the other pools leave of the grant. An unknown unit passes here: a later
    /// check rejects it and lists the known units.
    fn check_pool_amount(
        &self,
        allotment: &Allotment,
        pool: LicenseId,
        unit: &Arc<str>,
        amount: u32,
    ) -> Result<(), Rejection> {
        let is_known = self
            .unit_terms(allotment.plan)
            .is_some_and(|it| it.units.contains_key(unit));
        let (granted, others) = (
            self.granted(allotment.plan, unit),
            self.pooled_beside(allotment, pool, unit),
        );
        let most = granted.saturating_sub(others);
        if is_known && amount > most {
            return Err(not_allowed(&format!(
                "the grant allows {granted} {unit} and other pools have {others}, so this pool can have at most \
                 {most}; reduce another pool, or ask the vendor for more"
            )));
        }
        Ok(())
    }

    /// Limits a new pool to the units that the other pools leave.
    pub(crate) fn limit_new_pool(&mut self, pool: LicenseId) {
        let Some(allotment) = self.site().and_then(|site| site.allotment_of(pool)) else {
            return;
        };
        let mut row = self.current_units(pool);
        for (name, unit) in self
            .unit_terms(allotment.plan)
            .into_iter()
            .flat_map(|terms| &terms.units)
        {
            let others = self.pooled_beside(allotment, pool, name);
            row.own
                .extend((others > 0).then(|| (Arc::clone(name), unit.amount.saturating_sub(others))));
        }
        self.put_units(row);
    }

    /// Fits the amounts and the sessions of an allotment's pools into its units.
    pub(crate) fn fit_units(&mut self, allotment: &Allotment) {
        for pool in &allotment.pools {
            let mut row = self.current_units(*pool);
            row.additions.retain(|_| self.supports(Feature::WholeGrants));
            self.put_units(row);
            if !self.own_units(*pool).is_empty() {
                self.change_license_settings(*pool, &[LicenseSetting::OwnUnits(None)]);
            }
        }
        self.shrink_pool_units(allotment);
        self.end_units_beyond(allotment);
    }

    /// Reduces the pools' amounts of each unit until they fit into the grant. Their additions are removed first, and
    /// then all pools are reduced in proportion.
    pub(crate) fn shrink_pool_units(&mut self, allotment: &Allotment) {
        let terms = self.unit_terms(allotment.plan).into_iter();
        for name in terms.flat_map(|terms| terms.units.keys().cloned()).collect::<Vec<_>>() {
            let granted = self.granted(allotment.plan, &name);
            let is_beyond = |ledger: &Self| allotment.sum(|pool| ledger.pooled_units(pool, &name)) > granted;
            if !is_beyond(self) {
                continue;
            }
            let rows = allotment.pools.iter().map(|pool| self.current_units(*pool));
            let mut additions = BTreeSet::new();
            for row in rows {
                let of_unit = row.additions.iter().filter(|it| it.unit == name);
                additions.extend(of_unit.map(|it| (it.until, row.license, it.no)));
            }
            for (_, pool, no) in additions {
                if is_beyond(self) {
                    self.change_units_for_grant(pool, UnitChange::EndAddition(no));
                }
            }
            let pools = allotment
                .pools
                .iter()
                .map(|pool| (*pool, self.pooled_units(*pool, &name)));
            for (pool, share) in Allotment::reduced_shares(pools.collect(), granted) {
                self.change_units_for_grant(pool, UnitChange::Own([(Arc::clone(&name), Some(share))].into()));
            }
        }
    }

    pub(crate) fn change_units_for_grant(&mut self, license: LicenseId, change: UnitChange) {
        self.run_for_grant(&Command::ChangeUnits(Box::new(ChangeUnits {
            license,
            if_version: None,
            change,
        })));
    }

    /// Ends the sessions and offline apps whose units exceed the grant. Loans are kept first, then the sessions
    /// within their pool's amounts, the oldest first. An offline app must fit too, because a new session can take over
    /// its units.
    pub(crate) fn end_units_beyond(&mut self, allotment: &Allotment) {
        let holdings = allotment.pools.iter().flat_map(|pool| self.holdings_of(*pool));
        let mut holdings: Vec<_> = holdings.collect();
        let turn = |it: &Holding| (it.tenure != Tenure::Loan, it.tenure != Tenure::Session);
        holdings.sort_by_key(|it| (turn(it), it.session));
        if self.supports(Feature::WholeSites) {
            let above_share = beyond(&holdings, |pools, pool, counter| {
                used(&pools[&pool], counter) > self.amount(pool, counter).into()
            });
            let above_share = BTreeSet::from_iter(above_share);
            holdings.sort_by_key(|it| (turn(it), above_share.contains(&it.session)));
        }
        let above_grant = beyond(&holdings, |pools, _, counter| {
            pools.values().map(|it| used(it, counter)).sum::<u64>()
                > self.granted(allotment.plan, counter.name()).into()
        });
        for no in above_grant {
            self.end_offline_app_holding(no);
            self.end_session(
                Actor::System,
                no,
                EndCause::Revoked {
                    reason: NOT_GRANTED.into(),
                },
            );
        }
    }

    pub(crate) fn granted(&self, plan: PlanId, unit: &str) -> u32 {
        let unit = self.unit_terms(plan).and_then(|terms| terms.units.get(unit));
        unit.map_or(0, |unit| unit.amount)
    }

    /// The amount of a unit that a pool takes from its allotment.
    pub fn pooled_units(&self, pool: LicenseId, unit: &Arc<str>) -> u32 {
        let standing = self
            .license(pool)
            .filter(|pool| !matches!(pool.status, LicenseStatus::Revoked { .. }));
        standing.map_or(0, |_| self.amount(pool, &Counter::Unit(Arc::clone(unit))))
    }

    fn pooled_beside(&self, allotment: &Allotment, own: LicenseId, unit: &Arc<str>) -> u32 {
        allotment.sum(|pool| if pool == own { 0 } else { self.pooled_units(pool, unit) })
    }
}

fn used(tallies: &Tallies, counter: &Counter) -> u64 {
    tallies.used(&Bucket::Total(counter.clone()))
}

/// Takes the holdings in order, and returns those with which a unit `exceeds` its limit.
fn beyond(
    holdings: &[&Holding],
    exceeds: impl Fn(&BTreeMap<LicenseId, Tallies>, LicenseId, &Counter) -> bool,
) -> Vec<SessionNo> {
    let (mut staying, mut beyond) = (BTreeMap::<LicenseId, Tallies>::new(), Vec::new());
    for holding in holdings {
        let charges = || holding.demand.unit_charges();
        let tallies = staying.entry(holding.license).or_default();
        charges().for_each(|charge| tallies.add(holding.holder, charge));
        if charges().any(|charge| exceeds(&staying, holding.license, &charge.counter)) {
            let tallies = staying.entry(holding.license).or_default();
            charges().for_each(|charge| tallies.remove(holding.holder, charge));
            beyond.push(holding.session);
        }
    }
    beyond
}
