//! Granted seats and units that no pool has. A smaller grant shrinks the pools, and a larger one does not grow them again.

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::LicenseId;
use ledger::sharing::listed;
use ledger::site::{Allotment, GrantedAddition};
use usher_api::counting::UNLIMITED;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::pools::overage_notice;

use crate::changes::{is_uncovered, names};

/// If more units than this have unused amounts, a single notice names them all.
const UNIT_NOTICES_MAX: usize = 3;

/// Returns notices about granted seats and units that no pool has, about overage, and about suspended and revoked pools.
pub(crate) fn notices(ledger: &Ledger) -> Vec<String> {
    let of = |allotment| {
        notice(ledger, allotment)
            .into_iter()
            .chain(overage_notice(ledger, allotment))
            .chain(unit_notices(ledger, allotment).unwrap_or_default())
            .chain(revoked_pools(ledger, allotment))
    };
    allotments(ledger).flat_map(of).chain(uncovered(ledger)).collect()
}

/// Returns only the notices about pools that cannot work: those without a granted license, and those without seats
/// while some are unused.
pub fn urgent_notices(ledger: &Ledger) -> Vec<String> {
    let urgent = allotments(ledger).filter(|it| empty_pools(ledger, it).next().is_some());
    urgent
        .filter_map(|it| notice(ledger, it))
        .chain(uncovered(ledger))
        .collect()
}

fn uncovered(ledger: &Ledger) -> Option<String> {
    ledger.site()?;
    let pools: Vec<_> = ledger.licenses(None).filter(|it| is_uncovered(ledger, it)).collect();
    (!pools.is_empty()).then(|| {
        format!(
            "These pools are suspended, because the grant has no license for them: {}. Ask the vendor for a grant that \
             covers them, or remove them with `usher license revoke`.",
            names(ledger, &pools)
        )
    })
}

fn allotments(ledger: &Ledger) -> impl Iterator<Item = &Allotment> {
    ledger.site().into_iter().flat_map(|site| &site.allotments)
}

fn notice(ledger: &Ledger, allotment: &Allotment) -> Option<String> {
    let plan = ledger.plan(allotment.plan)?;
    if allotment.pools.is_empty() {
        // A new site has no pools at all, and is told so elsewhere.
        let plan = format!("{}:{}", ledger.product(plan.product)?.code, plan.code);
        let has_others = allotments(ledger).any(|other| !other.pools.is_empty());
        return has_others.then(|| {
            format!("No pool has the seats of {plan}. Create one with `usher grant pool NAME --plan {plan}`.")
        });
    }
    let granted = plan.terms.seats;
    let pooled = allotment.sum(|pool| ledger.pooled_seats(pool));
    let empty: String = empty_pools(ledger, allotment)
        .map(|name| ["The pool ", name, " has no seats. "].concat())
        .collect();
    let (product, plan) = (&ledger.product(plan.product)?.code, &plan.code);
    (pooled < granted && granted < UNLIMITED).then(|| {
        let dated = first_end(ledger, allotment, |it| it.seats > 0)
            .map_or_default(|end| format!(" Some end at {end}; assign those with `usher license extra-seats`."));
        format!(
            "{empty}The pools of {product}:{plan} have only {pooled} of its {granted} granted seats. Assign the rest with \
             `usher license update POOL --seats N`.{dated}"
        )
    })
}

fn unit_notices(ledger: &Ledger, allotment: &Allotment) -> Option<Vec<String>> {
    let plan = ledger.plan(allotment.plan).filter(|_| !allotment.pools.is_empty())?;
    let pools = format!("The pools of {}:{}", ledger.product(plan.product)?.code, plan.code);
    let units = ledger.unit_terms(plan.id)?.units.iter();
    let amounts = units.map(|(name, unit)| (name, allotment.sum(|pool| ledger.pooled_units(pool, name)), unit.amount));
    let spare: Vec<_> = amounts.filter(|(_, pooled, granted)| pooled < granted).collect();
    if spare.len() > UNIT_NOTICES_MAX {
        let names = listed(spare.iter().map(|(name, ..)| &***name));
        return Some(vec![format!(
            "{pools} do not have all of {names}. Assign the rest with `usher license units`."
        )]);
    }
    let notice = |(name, pooled, granted)| {
        let dated = first_end(ledger, allotment, |it| it.units.contains_key(name))
            .map_or_default(|end| format!(" Some end at {end}; assign those with `usher license add-units`."));
        format!(
            "{pools} have only {pooled} of its {granted} granted {name}. Assign the rest with `usher license units`.{dated}"
        )
    };
    Some(spare.into_iter().map(notice).collect())
}

/// Returns the earliest end among a granted license's current additions that pass `is_meant`.
fn first_end(ledger: &Ledger, allotment: &Allotment, is_meant: impl Fn(&GrantedAddition) -> bool) -> Option<Timestamp> {
    let mut additions = ledger.plan_settings(allotment.plan).additions.iter();
    additions
        .find(|it| !it.has_ended && is_meant(it))
        .map(|it| Timestamp(it.until))
}

/// Returns a notice for each revoked pool that still holds seats. Unlike sessions, its activated computers keep their
/// seats for a long time.
fn revoked_pools<'a>(ledger: &'a Ledger, allotment: &'a Allotment) -> impl Iterator<Item = String> {
    allotment.pools.iter().filter_map(|id| {
        let (pool, held) = (ledger.license(*id)?, ledger.seats_in_use(*id));
        let name = &ledger.customer(pool.customer)?.name;
        let is_revoked = matches!(pool.status, LicenseStatus::Revoked { .. });
        (is_revoked && held > 0 && ledger.activation_terms(pool.plan).is_some()).then(|| {
            format!(
                "The revoked pool {name} still holds {held} of the granted seats. Each computer frees its seat at its next \
                 check, or when its permit ends."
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
