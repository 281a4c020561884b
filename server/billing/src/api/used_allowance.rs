//! What a change of seats or plan does to allowances. A buyer must not get a period's allowance for the price of a few
//! days: by a change late in the period, or by a credit for the seats or the plan whose allowance is spent.

use std::collections::BTreeSet;
use std::sync::Arc;

use ledger::Ledger;
use ledger::id::{LicenseId, PlanId};
use ledger::meter::{AMOUNT_MAX, Meter};
use ledger::time::At;
use serde::Serialize;
use usher_api::counting::units;
use usher_api::time_zone;
use usher_licenses::catalogue::plan_meters::MeterPeriod;
use usher_notices::mail::date_text;
use utoipa::ToSchema;

use crate::days;

/// The allowance of a meter after a change; `None` is unlimited. `seats` is `None` for the plan's seats.
fn allowance_after(ledger: &Ledger, license: LicenseId, name: &str, plan: PlanId, seats: Option<u32>) -> Option<u64> {
    let limit = ledger.license(license).and_then(|license| ledger.seat_limit(license));
    let seats = seats.or_else(|| Some(ledger.plan(plan)?.terms.seats)).unwrap_or(0);
    let seats = seats.saturating_add(limit.map_or(0, |limit| limit.extra));
    let Some(meter) = ledger.plan_settings(plan).meters.get(name) else {
        return Some(0);
    };
    match ledger.agreement(license, name, plan) {
        Some(agreement) => agreement.allowance_for(meter, seats),
        None => meter.allowance_for(seats),
    }
}

/// What a change does to one meter.
#[derive(Serialize, ToSchema)]
pub(crate) struct AllowanceChange {
    meter: String,
    /// `null` if the license lacks the meter now.
    before: Option<AllowanceTerms>,
    /// `null` if the change removes the meter.
    after: Option<AllowanceTerms>,
    /// The overage of the open period so far. It stays overage.
    overage_used: u64,
}

/// A meter as it applies to a whole license.
#[derive(Serialize, ToSchema)]
pub(crate) struct AllowanceTerms {
    /// The amount for each period; `null` is unlimited.
    allowance: Option<u64>,
    period: MeterPeriod,
    /// How much more a period may use; `null` is unlimited.
    overage: Option<u64>,
}

impl From<Meter> for AllowanceTerms {
    fn from(meter: Meter) -> Self {
        let overage = if meter.allowance.is_some() { meter.overage } else { 0 };
        Self {
            allowance: meter.allowance,
            period: meter.period.into(),
            overage: (overage < AMOUNT_MAX).then_some(overage),
        }
    }
}

/// One item for each meter that the license has before or after a change.
pub(super) fn changes(ledger: &Ledger, license: LicenseId, plan: PlanId, seats: Option<u32>) -> Vec<AllowanceChange> {
    let planned = &ledger.plan_settings(plan).meters;
    let present = ledger.meters_of(license).map(|(name, _)| name);
    let names: BTreeSet<_> = present.chain(planned.keys()).collect();
    let change = |name: &Arc<str>| {
        let allowance = allowance_after(ledger, license, name, plan, seats);
        AllowanceChange {
            meter: name.to_string(),
            before: ledger.meter(license, name).map(Into::into),
            after: planned.get(name).map(|meter| Meter { allowance, ..*meter }.into()),
            overage_used: ledger.balance(license, name).map_or(0, |it| it.overage),
        }
    };
    names.into_iter().map(change).collect()
}

/// The start of the earliest open period whose allowance a change raises, or first gives.
pub(super) fn raised_from(ledger: &Ledger, license: LicenseId, plan: PlanId, seats: Option<u32>) -> Option<At> {
    ledger.license(license)?;
    let raised = ledger.plan_settings(plan).meters.iter().filter_map(|(name, meter)| {
        let after = allowance_after(ledger, license, name, plan, seats);
        let (from, _) = ledger.period_around(license, meter.period, ledger.at());
        let Some(balance) = ledger.balance(license, name) else {
            return (after? > 0).then_some(from);
        };
        let before = balance.allowance?;
        after
            .is_none_or(|after| after > before)
            .then_some(balance.from.min(from))
    });
    raised.min()
}

/// If a change lowers an allowance below what its period has used: sentences that say so. `paid_until` is the end of
/// the subscription's period.
pub(super) fn exceeded(
    ledger: &Ledger,
    license: LicenseId,
    (plan, seats): (PlanId, Option<u32>),
    paid_until: At,
) -> Option<String> {
    let exceeded = ledger.meters_of(license).filter_map(|(name, present)| {
        let after = allowance_after(ledger, license, name, plan, seats)?;
        let taken = ledger.taken_of_period(license, name);
        let reset = ledger.balance(license, name)?.until.unwrap_or(At::MAX);
        let is_lower = present.allowance.is_none_or(|before| after < before);
        (is_lower && after < taken).then_some((reset, name, taken, after))
    });
    let (reset, name, taken, after) = exceeded.max()?;
    let sooner = if reset.after(days(1)) < paid_until {
        let date = date_text(reset, &time_zone::of(ledger));
        format!(" If you make the change right after the allowance is renewed on {date}, it applies at once.")
    } else {
        String::new()
    };
    let (after, taken) = (units(after, name), units(taken, name));
    Some(format!(
        "This change leaves an allowance of {after}, and {taken} are already used or held in this period.{sooner}"
    ))
}
