//! The free seats and units that are shown to people and schedulers. They must be what an acquire gets.

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::LicenseId;
use ledger::sharing::{Counter, Level};

/// The levels of a license's seats and units, in this order.
pub(super) fn shown(ledger: &Ledger, license: LicenseId) -> Vec<(Counter, Level)> {
    let mut levels = ledger.levels(license);
    for (counter, level) in &mut levels {
        level.free = obtainable(ledger, license, counter, (*level, 0));
    }
    levels
}

/// How much of a counter a request gets, if `reserved` is the unused amount that is reserved for the request.
pub(super) fn obtainable(ledger: &Ledger, id: LicenseId, counter: &Counter, (level, reserved): (Level, u32)) -> u32 {
    let is_usable = ledger.license(id).is_some_and(|row| {
        let has_ended = ledger.usable_until(row).is_some_and(|end| end <= ledger.at());
        row.status == LicenseStatus::Active && row.starts_at <= ledger.at() && !has_ended
    });
    let free = level.free.saturating_add(reserved);
    match counter {
        _ if !is_usable || ledger.is_at_site(id) => 0,
        Counter::Seats => free.min(ledger.admitted_holders(id).saturating_sub(level.set_aside)),
        _ => free,
    }
}

/// Says why less is free than the license's own use explains.
pub(super) fn notices(ledger: &Ledger, license: LicenseId, levels: &[(Counter, Level)]) -> Vec<String> {
    let allotment = ledger.site().and_then(|site| site.allotment_of(license));
    let in_other_pools = |missing: u32, given: u32, counter: &Counter| {
        (missing > 0 && allotment.is_some()).then(|| {
            format!(
                "Other pools still use {missing} of this pool's {given} {counter}. This pool gets them when the sessions \
            that use them end."
            )
        })
    };
    let mut notices = Vec::new();
    for (counter, level) in levels {
        if let Counter::Unit(unit) = counter {
            let given = ledger.pooled_units(license, unit);
            notices.extend(in_other_pools(given.saturating_sub(level.amount), given, counter));
            continue;
        }
        let unused = level.amount.saturating_sub(level.in_use);
        let of_grant = allotment.map(|it| it.limit.saturating_sub(it.sum(|pool| ledger.seats_in_use(pool))));
        let left = unused.min(of_grant.unwrap_or(unused));
        notices.extend(in_other_pools(unused - left, level.amount, counter));
        let offline = left.saturating_sub(ledger.admitted_holders(license));
        notices.extend((offline > 0).then(|| {
            format!("Offline apps block {offline} of the unused seats, until they return or their grace ends.")
        }));
    }
    notices
}
