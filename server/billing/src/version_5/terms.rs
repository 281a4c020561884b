//! The changes that bring a license to the terms of its subscription or its one-time payments, one value at a time.

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, License, LicenseSetting, LicenseStatus, PutLicense, UpdateLicense};
use ledger::document::{LicenseAction, LicenseChange};
use ledger::id::LicenseId;
use ledger::meter::{Period, PeriodStarts};
use ledger::time::{At, Span};
use ledger::write::Write;
use usher_node::keyed_hash::LookupKey;

use crate::bill::{Bill, Funding, Payment};
use crate::one_time::order::{Buys, Order};
use crate::record::{Record, Sale};
use crate::terms::{ENDLESS, LICENSE_SEATS_MAX, PaidTerms, dates_with, own_seats, seats_of};
use crate::wanted::Block;
use crate::{days, key};

/// The times from which the periods of meters count.
#[derive(Clone, Copy, Default)]
pub(crate) struct Starts {
    /// When the purchase was made. `None` if it only extends or adds to a running license.
    bought_at: Option<At>,
    /// Whether the purchase was made during a term, and `bought_at` is that term's end once it has come.
    is_early: bool,
    /// The end of the term that an early renewal will continue, unless that renewal was cancelled.
    continues_at: Option<At>,
    /// The start and the end of the first period that was paid for after the last trial or pause.
    bought_again: Option<(At, At)>,
}

impl Starts {
    /// `term_end` is the end of the term that the subscription renews early.
    pub(crate) fn of_subscription(record: &Record, bills: &[Bill], term_end: Option<At>, now: At) -> Self {
        Self {
            bought_at: term_end.map_or(Some(record.created), |end| {
                (record.has_paid || (end <= now && !record.is_final())).then_some(end)
            }),
            is_early: term_end.is_some(),
            continues_at: term_end.filter(|_| !record.is_final()),
            bought_again: bought_again(bills).map(|bill| (bill.period_start, bill.period_end)),
        }
    }

    pub(crate) fn of_purchase(bought_at: Option<At>) -> Self {
        Self {
            bought_at,
            ..Self::default()
        }
    }
}

/// The invoice that last began a new billing cycle, after a trial or a pause, and is paid or was sent on credit.
///
/// A cycle that replaces the rest of a paid period does not count if the credit for that rest pays for it, or after a
/// change of the billing interval, which a buyer could repeat at no cost.
fn bought_again(bills: &[Bill]) -> Option<&Bill> {
    let is_bought = |bill: &Bill| {
        let is_on_credit = bill.payment == Payment::Open && bill.due.is_some();
        bill.amount > 0 && (bill.payment >= Payment::Paid || is_on_credit)
    };
    let begins_cycle = |last: &Bill, next: &Bill| {
        let is_cut_short =
            next.period_start < last.period_end && !next.has_other_item(last) && next.funding != Funding::Credit;
        last.period_end != next.period_end && (last.amount == 0 || last.period_end < next.period_start || is_cut_short)
    };
    let mut pairs = bills.iter().zip(bills.iter().skip(1));
    let (_, first) = pairs.rfind(|(last, next)| is_bought(next) && begins_cycle(last, next))?;
    Some(first)
}

/// Copies the values of a license that a one-time payment builds on. `new` is the order that has just joined the sale.
pub(crate) fn copy_license(ledger: &Ledger, sale: &mut Sale, new: Option<&Order>) {
    let (license, updates_until) = (ledger.license(sale.license), ledger.dates(sale.license).updates_until);
    if let Some((license, base)) = license.zip(sale.base.as_mut().filter(|base| base.plan.is_none())) {
        (base.plan, base.seats, base.updates_until) =
            (Some(license.plan), Some(seats_of(ledger, license)), updates_until);
        (sale.plan, sale.seats, sale.end, sale.updates_until) = (base.plan, base.seats, Some(ENDLESS), updates_until);
    }
    let plan = license.map(|license| license.plan);
    match new {
        // The purchase also replaces a date that a person has set.
        Some(order) if order.buys == Buys::License => sale.updates_until = updates_until,
        // An upgrade starts from the plan for which it was ordered, even if a person had set that plan by hand.
        Some(order) if plan.is_some() && plan == order.from_plan => sale.plan = plan,
        _ => {}
    }
}

/// Returns the next change that brings a license closer to `terms`, and records the new values in `sale`.
pub(crate) fn next_change(
    ledger: &Ledger,
    lookup: &LookupKey,
    sale: &mut Sale,
    terms: PaidTerms,
    starts: Starts,
) -> Option<LicenseChange> {
    let plan_before = sale.plan.replace(terms.plan);
    let seats_before = sale.seats.replace(terms.seats);
    let Some(license) = ledger.license(sale.license) else {
        (sale.end, sale.updates_until) = (Some(terms.end), terms.updates_until);
        return Some(creation(ledger, lookup, sale.license, terms, starts));
    };
    if license.is_revoked() {
        return None;
    }
    // If a person has changed the plan meanwhile, neither an upgrade nor its refund overrides that choice.
    let was_moved = sale.is_owned() && plan_before.is_some_and(|before| before != license.plan);
    let plan = (plan_before != Some(terms.plan) && !was_moved).then_some(terms.plan);
    let seats = match seats_before {
        // If the plan changes and the license takes its seats from the plan, it keeps the old plan's seat count.
        Some(before) if before == terms.seats => {
            (plan.is_some() && sale.is_owned() && license.seats.is_none()).then(|| seats_of(ledger, license))
        }
        // Seats that are bought later are added on top of seats that a person has added by hand.
        Some(before) if sale.is_owned() => {
            let sum = (seats_of(ledger, license) + terms.seats).saturating_sub(before);
            Some(sum.clamp(1, LICENSE_SEATS_MAX))
        }
        _ => Some(terms.seats),
    };
    let update = UpdateLicense {
        id: license.id,
        if_version: Some(license.version),
        plan,
        seats: seats.map(own_seats),
        entitlements: None,
        key: None,
    };
    let mut settings = Vec::new();
    if sale.updates_until != terms.updates_until {
        let mut dates = ledger.dates(license.id);
        dates.updates_until = move_updates(dates.updates_until, sale, terms.updates_until);
        settings.push(LicenseSetting::Dates(dates));
    }
    let has_begun = starts.is_early && ledger.periods_from(license.id) < starts.bought_at;
    settings.extend(periods_from(ledger, terms, starts).filter(|_| plan_before.is_none() || has_begun));
    if settings.is_empty() {
        settings = next_periods(ledger, license.id, terms, starts);
        settings.extend(period_starts(ledger, license.id, starts).filter(|_| plan.is_none()));
    }
    if plan.is_some() || seats.is_some() || !settings.is_empty() {
        let license = Write::Update(update);
        return Some(PutLicense { license, settings }.into());
    }
    let action =
        move_end(license, sale, terms.end, ledger.at()).or_else(|| change_block(license, sale, terms.block))?;
    Some(LicenseChange::Act {
        license: license.id,
        if_version: license.version,
        action,
    })
}

fn creation(ledger: &Ledger, lookup: &LookupKey, id: LicenseId, terms: PaidTerms, starts: Starts) -> LicenseChange {
    let license = CreateLicense {
        seats: own_seats(terms.seats),
        starts_at: Some(ledger.at()),
        expires_at: Some(terms.end).filter(|end| *end != ENDLESS),
        ..key::new_license(lookup, ledger, id, terms.plan, terms.customer)
    };
    let settings = dates_with(terms.updates_until)
        .into_iter()
        .chain(periods_from(ledger, terms, starts));
    PutLicense {
        license: Write::Create(license),
        settings: settings.collect(),
    }
    .into()
}

/// The periods of meters count from the purchase, as those of billing do, even if the license is older or comes later.
fn periods_from(ledger: &Ledger, terms: PaidTerms, starts: Starts) -> Option<LicenseSetting> {
    let has_meters = !ledger.plan_settings(terms.plan).meters.is_empty();
    (has_meters && starts.bought_at.is_some()).then_some(LicenseSetting::PeriodsFrom(starts.bought_at))
}

/// After a trial or a pause, the months of meters count from the new billing cycle. Their years do if a year was paid.
fn period_starts(ledger: &Ledger, license: LicenseId, starts: Starts) -> Option<LicenseSetting> {
    let ((from, until), stored) = (starts.bought_again?, ledger.period_starts(license));
    let start = |period: Period, is_paid: bool| {
        let is_used = ledger.meters_of(license).any(|(_, meter)| meter.period == period);
        let moves = is_used && is_paid && ledger.period_around(license, period, from).0 < from;
        stored.of(period).max(moves.then_some(from))
    };
    let starts = PeriodStarts {
        months: start(Period::Month, true),
        years: start(Period::Year, from.after(days(365)) <= until),
        ..stored
    };
    (starts != stored).then_some(LicenseSetting::PeriodStarts(starts))
}

/// The settings that announce the periods of an early renewal, or withdraw them. Periods that have begun stay.
fn next_periods(ledger: &Ledger, license: LicenseId, terms: PaidTerms, starts: Starts) -> Vec<LicenseSetting> {
    let has_meters = !ledger.plan_settings(terms.plan).meters.is_empty();
    let [stored, wanted] = [
        ledger.next_periods_from(license),
        starts.continues_at.filter(|_| has_meters),
    ]
    .map(|from| from.filter(|from| *from > ledger.at()));
    if stored == wanted {
        return Vec::new();
    }
    vec![
        LicenseSetting::PeriodsFrom(ledger.periods_from(license)),
        LicenseSetting::NextPeriodsFrom(wanted),
    ]
}

/// Returns the new end of updates after the paid end has changed to `paid`. A payment never moves the end earlier, and
/// a refund never takes away time that a person has added by hand.
fn move_updates(current: Option<At>, sale: &mut Sale, paid: Option<At>) -> Option<At> {
    let before = std::mem::replace(&mut sale.updates_until, paid);
    let [current, before, paid] = [current, before, paid].map(|until| until.unwrap_or(ENDLESS));
    if current != before {
        sale.updates_given = Some(current);
    }
    let moved = if paid > before {
        current.max(paid)
    } else {
        current.min(paid.max(sale.updates_given.unwrap_or_default()))
    };
    Some(moved).filter(|until| *until != ENDLESS)
}

fn move_end(license: &License, sale: &mut Sale, end: At, now: At) -> Option<LicenseAction> {
    if sale.end == Some(end) {
        return None;
    }
    sale.end = Some(end);
    if end == ENDLESS {
        return Some(LicenseAction::Extend(None));
    }
    // The end is not backdated, because the license has worked until now.
    let worked_until = license.expires_at.unwrap_or(now).min(now);
    let earliest = worked_until.max(license.starts_at.after(Span::from_ms(1)));
    Some(LicenseAction::Extend(Some(end.max(earliest))))
}

fn change_block(license: &License, sale: &mut Sale, wanted: Option<Block>) -> Option<LicenseAction> {
    if sale.block == wanted {
        return None;
    }
    let own = sale.block.take();
    let is_suspended_by_billing = own.is_some_and(|own| {
        license.status
            == LicenseStatus::Suspended {
                reason: own.reason().into(),
            }
    });
    let action = match (&license.status, wanted) {
        (LicenseStatus::Suspended { .. }, _) if !is_suspended_by_billing => return None,
        (_, Some(Block::Refunded)) => LicenseAction::Revoke(Block::Refunded.reason().into()),
        (LicenseStatus::Suspended { .. }, None) => LicenseAction::Reinstate,
        (LicenseStatus::Suspended { .. }, Some(_)) => {
            // The suspension keeps its first reason. Changing the reason would reinstate the license for a moment.
            sale.block = own;
            return None;
        }
        (_, block) => LicenseAction::Suspend(block?.reason().into()),
    };
    sale.block = wanted;
    Some(action)
}
