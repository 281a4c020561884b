//! Adds up the licenses of one plan. A site has one allotment for each plan, so a second purchase makes it larger.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use ledger::sharing::{COUNT_MAX, Counts, Unit};
use ledger::site::{GrantedAddition, GrantedLicense};
use ledger::time::At;
use usher_api::counting::UNLIMITED;
use usher_api::http::time::Timestamp;
use usher_node::signer::{point, seconds};

/// Rejects licenses that give their seats different rights, because a pool could not distinguish those seats. A site of
/// release 0.5.0 gets the grant of that release, which also needs equal ends of updates.
pub(crate) fn check_alike(purchases: &[GrantedLicense], is_whole: bool) -> Result<()> {
    let is_limited = |it: &GrantedLicense| it.settings.meters.values().any(|meter| meter.allowance.is_some());
    for (one, other) in purchases.iter().zip(purchases.iter().skip(1)) {
        let both = format!("{} and {} have the same plan", one.terms.id, other.terms.id);
        ensure!(
            one.plan_terms().entitlements == other.plan_terms().entitlements,
            "{both} but different entitlements; make those equal, or move one to another plan"
        );
        ensure!(
            !is_limited(one) && !is_limited(other),
            "{both} and a limited meter, which does not add up; put all seats on one license, or let one start when the \
             other ends"
        );
        ensure!(
            is_whole || one.settings.updates_until == other.settings.updates_until,
            "{both} but different ends of updates; make those equal, or move one to another plan"
        );
    }
    Ok(())
}

/// Combines the purchases into one license with the id and the terms of `first`. It ends with the last purchase, or at
/// `until` if that is earlier. It has the latest end of updates, so that no paid seat refuses a build.
///
/// Amounts that last until that end become its seats and units, and the rest become additions. With 10 seats until
/// June, 5 until February and a grant until March, it has 10 seats, and 5 more until February.
pub(crate) fn add_up(first: &GrantedLicense, others: &[GrantedLicense], until: At) -> GrantedLicense {
    let purchases = || std::iter::once(first).chain(others);
    let whole_seconds = |at: At| point(seconds(at.min(until)));
    let ends = purchases().map(|it| whole_seconds(it.terms.ends_at));
    let (end, mut sum) = (ends.max().unwrap_or_default(), first.clone());
    // The pools cannot tell the purchases apart, so a meter that one of them lacks is left out.
    let is_in_all = |name: &str| others.iter().all(|it| it.settings.meters.contains_key(name));
    sum.settings.meters.retain(|name, _| is_in_all(name));
    let updates = purchases().map(|it| it.settings.updates_until.unwrap_or(At::MAX));
    sum.settings.updates_until = updates.max().and_then(At::unless_never);
    let mut by_end = BTreeMap::<At, GrantedAddition>::new();
    let mut add = |until: At, seats: u32, units: &Counts| {
        let lot = by_end.entry(until).or_default();
        (lot.until, lot.seats) = (until, lot.seats.saturating_add(seats).min(UNLIMITED));
        for (name, count) in units.iter().filter(|(_, count)| **count > 0) {
            let total = lot.units.entry(name.clone()).or_default();
            *total = total.saturating_add(*count).min(COUNT_MAX);
        }
    };
    let (mut overage, mut units) = (0_u32, BTreeMap::new());
    for purchase in purchases() {
        let (terms, own_end) = (purchase.plan_terms(), whole_seconds(purchase.terms.ends_at));
        let own = || purchase.settings.units.iter().flat_map(|terms| terms.units.clone());
        add(
            own_end,
            terms.seats,
            &own().map(|(name, unit)| (name, unit.amount)).collect(),
        );
        for it in &purchase.settings.additions {
            add(whole_seconds(it.until).min(own_end), it.seats, &it.units);
        }
        overage = overage.saturating_add(if own_end == end { terms.overage_max } else { 0 });
        units.extend(own());
    }
    for purchase in purchases() {
        by_end
            .entry(whole_seconds(purchase.terms.ends_at))
            .or_default()
            .is_purchase = true;
    }
    let lasting = by_end.remove(&end).unwrap_or_default();
    let terms = &mut sum.terms.terms;
    (terms.seats, terms.overage_max, sum.terms.ends_at) = (lasting.seats, overage.min(UNLIMITED), end);
    if let Some(terms) = &mut sum.settings.units {
        let with_amount = |(name, unit): (_, Unit)| {
            let amount = lasting.units.get(&name).copied().unwrap_or(0);
            (name, Unit { amount, ..unit })
        };
        terms.units = units.into_iter().map(with_amount).collect();
    }
    sum.settings.additions = by_end
        .into_values()
        .filter(|it| it.seats > 0 || !it.units.is_empty())
        .collect();
    sum
}

/// A sentence for each purchase whose seats get further updates at the site, because it is added to another.
pub(crate) fn longer_updates(purchases: &[GrantedLicense]) -> Vec<String> {
    let end = |it: &GrantedLicense| it.settings.updates_until.unwrap_or(At::MAX);
    let Some(longest) = purchases.iter().max_by_key(|it| end(it)) else {
        return Vec::new();
    };
    let until =
        (longest.settings.updates_until).map_or_else(|| "forever".to_owned(), |at| format!("until {}", Timestamp(at)));
    let shorter = purchases.iter().filter(|it| end(it) < end(longest));
    shorter
        .map(|it| {
            format!(
                "The updates of {} end at {}. At its site, its seats get updates {until}, because they add up with {}. \
                 To prevent that, move one license to another plan.",
                it.terms.id,
                Timestamp(end(it)),
                longest.terms.id
            )
        })
        .collect()
}
