//! Granted seats and units that no pool has. A smaller grant shrinks the pools, and a larger one does not grow them again.

use licensing::catalogue::LicenseStatus;
use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::site::Allotment;

/// A notice for each granted license whose pools leave seats unused, and for each such unit.
pub(crate) fn notices(ledger: &Ledger) -> Vec<String> {
    let of = |allotment| {
        notice(ledger, allotment)
            .into_iter()
            .chain(unit_notices(ledger, allotment))
    };
    allotments(ledger).flat_map(of).collect()
}

/// Those of them that are hardly intended, because a pool has no seat at all.
pub fn urgent_notices(ledger: &Ledger) -> Vec<String> {
    let urgent = allotments(ledger).filter(|it| empty_pools(ledger, it).next().is_some());
    urgent.filter_map(|it| notice(ledger, it)).collect()
}

fn allotments(ledger: &Ledger) -> impl Iterator<Item = &Allotment> {
    ledger.site().into_iter().flat_map(|site| &site.allotments)
}

fn notice(ledger: &Ledger, allotment: &Allotment) -> Option<String> {
    let plan = ledger.plan(allotment.plan).filter(|_| !allotment.pools.is_empty())?;
    let granted = plan.terms.seats;
    let pooled = allotment.sum(|pool| ledger.pooled_seats(pool));
    let empty: String = empty_pools(ledger, allotment)
        .map(|name| ["The pool ", name, " has no seats. "].concat())
        .collect();
    let (product, plan) = (&ledger.product(plan.product)?.code, &plan.code);
    (pooled < granted).then(|| {
        format!(
            "{empty}The pools of {product}:{plan} have only {pooled} of its {granted} granted seats. Assign the rest with \
             `usher license update POOL --seats N`."
        )
    })
}

fn unit_notices<'a>(ledger: &'a Ledger, allotment: &'a Allotment) -> impl Iterator<Item = String> {
    let units = ledger
        .unit_terms(allotment.plan)
        .into_iter()
        .flat_map(|terms| &terms.units);
    units.filter_map(|(name, unit)| {
        let plan = ledger.plan(allotment.plan).filter(|_| !allotment.pools.is_empty())?;
        let (product, plan) = (&ledger.product(plan.product)?.code, &plan.code);
        let (pooled, granted) = (allotment.sum(|pool| ledger.pooled_units(pool, name)), unit.amount);
        (pooled < granted).then(|| {
            format!(
                "The pools of {product}:{plan} have only {pooled} of its {granted} granted {name}. Assign the rest with \
                 `usher license units`."
            )
        })
    })
}

/// The names of the active pools without a seat.
fn empty_pools<'a>(ledger: &'a Ledger, allotment: &'a Allotment) -> impl Iterator<Item = &'a str> {
    let name = |id: &LicenseId| {
        let pool = ledger.license(*id)?;
        let is_empty = pool.status == LicenseStatus::Active && ledger.pooled_seats(*id) == 0;
        Some(&*ledger.customer(pool.customer).filter(|_| is_empty)?.name)
    };
    allotment.pools.iter().filter_map(name)
}
