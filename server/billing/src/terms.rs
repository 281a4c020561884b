//! The terms that a license should have according to its payments, and the changes that apply those terms.

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Dates, License, LicenseSetting, LicenseStatus, PutLicense, UpdateLicense};
use ledger::document::{LicenseAction, LicenseChange};
use ledger::id::{CustomerId, LicenseId, PlanId};
use ledger::meter::{Period, PeriodStarts};
use ledger::time::{At, Span};
use ledger::write::Write;
use usher_node::keyed_hash::LookupKey;

use crate::record::Sale;
use crate::wanted::Block;
use crate::{days, key};

/// The end of a license that never ends.
pub(crate) const ENDLESS: At = At::MAX;

/// The most seats that the ledger accepts.
pub(crate) const LICENSE_SEATS_MAX: u32 = 10_000_000;

/// A special seat count: the license has the seats of its plan.
pub(crate) const PLAN_SEATS: u32 = u32::MAX;

fn own_seats(seats: u32) -> Option<u32> {
    (seats != PLAN_SEATS).then_some(seats)
}

/// The terms that a license should have according to its payments.
#[derive(Clone, Copy)]
pub(crate) struct PaidTerms {
    pub(crate) customer: CustomerId,
    pub(crate) plan: PlanId,
    pub(crate) seats: u32,
    /// The license's end. Zero if nothing is paid.
    pub(crate) end: At,
    /// The end of updates; `None` if the license gets all updates.
    pub(crate) updates_until: Option<At>,
    pub(crate) block: Option<Block>,
    /// When the purchase was made. `None` if it only extends or adds to a running license.
    pub(crate) bought_at: Option<At>,
    /// Whether the purchase was made during a term, and `bought_at` is that term's end once it has come.
    pub(crate) is_early: bool,
    /// The end of the term that an early renewal will continue, unless that renewal was cancelled.
    pub(crate) continues_at: Option<At>,
    /// The start and the end of the first period that was paid for after the last trial or pause.
    pub(crate) bought_again: Option<(At, At)>,
}

pub(crate) fn same_product(ledger: &Ledger, one: PlanId, other: PlanId) -> bool {
    let product = |id| ledger.plan(id).map(|plan| plan.product);
    product(one) == product(other)
}

/// Whether a plan exists and can be sold. A trial without an account cannot be sold, because its key is public.
pub(crate) fn is_sellable(ledger: &Ledger, plan: PlanId) -> bool {
    ledger.plan(plan).is_some() && ledger.activation_terms(plan).is_none_or(|terms| terms.trial.is_none())
}

/// Whether billing may move a license between two plans. Only a person may change a license's kind of seat.
pub(crate) fn can_move(ledger: &Ledger, from: PlanId, to: PlanId) -> bool {
    let is_same_kind = ledger.activation_terms(from).is_some() == ledger.activation_terms(to).is_some();
    is_same_kind && same_product(ledger, from, to) && is_sellable(ledger, from) && is_sellable(ledger, to)
}

/// Whether a purchase may continue the license that it names. A missing license is accepted, because a restore may have
/// lost it.
pub(crate) fn can_continue(ledger: &Ledger, license: LicenseId, customer: CustomerId, plan: PlanId) -> bool {
    ledger.license(license).is_none_or(|license| {
        let is_revoked = matches!(license.status, LicenseStatus::Revoked { .. });
        license.customer == customer && can_move(ledger, license.plan, plan) && !is_revoked
    })
}

pub(crate) fn seats_of(ledger: &Ledger, license: &License) -> u32 {
    let of_plan = || Some(ledger.plan(license.plan)?.terms.seats);
    license.seats.or_else(of_plan).unwrap_or_default()
}

/// Returns the next change that brings a license closer to `terms`, and records the new values in `sale`.
pub(crate) fn next_change(
    ledger: &Ledger,
    lookup: &LookupKey,
    sale: &mut Sale,
    terms: PaidTerms,
) -> Option<LicenseChange> {
    let plan_before = sale.plan.replace(terms.plan);
    let seats_before = sale.seats.replace(terms.seats);
    let Some(license) = ledger.license(sale.license) else {
        (sale.end, sale.updates_until) = (Some(terms.end), terms.updates_until);
        return Some(creation(ledger, lookup, sale.license, terms));
    };
    if matches!(license.status, LicenseStatus::Revoked { .. }) {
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
    let has_begun = terms.is_early && ledger.periods_from(license.id) < terms.bought_at;
    settings.extend(periods_from(ledger, terms).filter(|_| plan_before.is_none() || has_begun));
    if settings.is_empty() {
        settings = next_periods(ledger, license.id, terms);
        settings.extend(period_starts(ledger, license.id, terms).filter(|_| plan.is_none()));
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

fn creation(ledger: &Ledger, lookup: &LookupKey, id: LicenseId, terms: PaidTerms) -> LicenseChange {
    let license = CreateLicense {
        seats: own_seats(terms.seats),
        starts_at: Some(ledger.at()),
        expires_at: Some(terms.end).filter(|end| *end != ENDLESS),
        ..key::new_license(lookup, ledger, id, terms.plan, terms.customer)
    };
    let settings = dates_with(terms.updates_until)
        .into_iter()
        .chain(periods_from(ledger, terms));
    PutLicense {
        license: Write::Create(license),
        settings: settings.collect(),
    }
    .into()
}

/// The periods of meters count from the purchase, as those of billing do, even if the license is older or comes later.
fn periods_from(ledger: &Ledger, terms: PaidTerms) -> Option<LicenseSetting> {
    let has_meters = !ledger.plan_settings(terms.plan).meters.is_empty();
    (has_meters && terms.bought_at.is_some()).then_some(LicenseSetting::PeriodsFrom(terms.bought_at))
}

/// After a trial or a pause, the months of meters count from the new billing cycle. Their years do if a year was paid.
fn period_starts(ledger: &Ledger, license: LicenseId, terms: PaidTerms) -> Option<LicenseSetting> {
    let ((from, until), stored) = (terms.bought_again?, ledger.period_starts(license));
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
fn next_periods(ledger: &Ledger, license: LicenseId, terms: PaidTerms) -> Vec<LicenseSetting> {
    let has_meters = !ledger.plan_settings(terms.plan).meters.is_empty();
    let [stored, wanted] = [
        ledger.next_periods_from(license),
        terms.continues_at.filter(|_| has_meters),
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

pub(crate) fn dates_with(updates_until: Option<At>) -> Option<LicenseSetting> {
    let dates = Dates {
        updates_until,
        ..Dates::default()
    };
    updates_until.map(|_| LicenseSetting::Dates(dates))
}

/// The change that creates a license with an end of updates.
pub(crate) fn create(license: CreateLicense, updates_until: Option<At>) -> LicenseChange {
    let (license, settings) = (Write::Create(license), Vec::from_iter(dates_with(updates_until)));
    PutLicense { license, settings }.into()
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
