//! What one license adds to the totals of the overview and of the metrics.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::history::Refusal;
use ledger::id::{LicenseId, ProductId};
use ledger::sharing::Counter;
use ledger::time::{At, Hour, Span};
use serde::Serialize;
use sha2::{Digest, Sha256};
use usher_api::counting::{Amount, Count};
use usher_api::http::sort_key::SortKey;
use usher_api::license_billing::BillingLookup;

use super::unused::is_unused;
use crate::catalogue::license_status::{Status, expires_by};

/// The periods, in days from now, by which upcoming license ends are counted.
pub const ENDING_DAYS: [u8; 3] = [30, 60, 90];

/// The statistics of one license. They do not include its id, so many licenses have identical statistics.
#[derive(Debug, Serialize)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about one license")]
pub struct LicenseStatistics {
    pub product: ProductId,
    pub is_active: bool,
    pub is_trial: bool,
    /// Whether seats or a unit that users share are all in use, or a trial has reached its limit of machines.
    pub is_full: bool,
    pub limit: u32,
    pub in_use: u32,
    pub sessions: u32,
    pub offline_apps: u32,
    /// The amounts that the license counts. Empty unless it is active.
    pub amounts: Vec<Amount>,
    /// Each unit with its amount and its use.
    pub units: Vec<(Arc<str>, u32, u32)>,
    /// The license's usage hour that is not closed yet, with the peak and the refusals.
    pub hour: Option<(Hour, u32, BTreeMap<Refusal, u64>)>,
    /// The shortest period of [`ENDING_DAYS`] within which the license ends or has ended. Set only if the license is
    /// active and no subscription renews it.
    pub ends_within: Option<u8>,
    /// Like `ends_within`, for the upcoming end of the license's updates.
    pub updates_end_within: Option<u8>,
    /// Whether the license will expire within the shortest period, and no subscription renews it. The license need not
    /// be active.
    pub expires_soon: bool,
}

impl LicenseStatistics {
    pub(super) fn of(ledger: &Ledger, license: &License, billing: BillingLookup) -> Option<Self> {
        let (id, now, seats) = (license.id, ledger.at(), ledger.seats_of(license)?);
        let (is_active, is_trial) = (Status::of(ledger, license) == Status::Active, ledger.is_trial(id));
        // The unused keys of a batch may not be sold yet, so what they include and their ends are not counted.
        let is_counted = !is_unused(ledger, id);
        let counts = if is_active && is_counted {
            Count::all(ledger, license)
        } else {
            Vec::new()
        };
        let within = |end: At| ENDING_DAYS.into_iter().find(|period| end <= now.after(days(*period)));
        let ends_within = license.expires_at.and_then(within);
        let ends_within = ends_within.filter(|_| is_counted && !billing.renews(ledger, license));
        let updates_end = ledger.dates(id).updates_until.filter(|end| is_counted && *end > now);
        let unit = |(counter, amount): (Counter, u32)| match &counter {
            Counter::Unit(name) => Some((Arc::clone(name), amount, ledger.units_in_use(id, &counter))),
            Counter::Seats | Counter::Limit(_) => None,
        };
        Some(Self {
            product: ledger.plan(license.plan)?.product,
            is_active,
            is_trial,
            is_full: ledger.is_full_trial(license) || counts.iter().any(|count| count.is_shared() && count.is_full()),
            limit: if is_counted { seats.limit } else { 0 },
            in_use: seats.in_use,
            sessions: seats.sessions,
            offline_apps: seats.offline_apps,
            amounts: counts.iter().map(Count::amount).collect(),
            units: ledger.amounts(id).filter(|_| is_counted).filter_map(unit).collect(),
            hour: (ledger.usage_open(id)).map(|open| (open.hour, open.peak, open.refusals.clone())),
            ends_within: ends_within.filter(|_| is_active && !is_trial),
            updates_end_within: updates_end.and_then(within).filter(|_| is_active && !is_trial),
            expires_soon: ends_within.is_some() && expires_by(ledger, license, now.after(days(ENDING_DAYS[0]))),
        })
    }

    /// Returns a hash of the statistics, by which the index groups licenses. Returns [`Self::unindexed`] if the index
    /// would miss changes: the statistics can change before [`Self::changes_at`] without a change of the license's
    /// rows.
    pub(super) fn key(&self, ledger: &Ledger, license: LicenseId) -> SortKey {
        let is_in_use = |(_, _, in_use): &(_, _, u32)| *in_use > 0 || self.sessions > 0;
        if self.is_trial || self.units.iter().any(is_in_use) || ledger.has_additions(license) {
            return Self::unindexed();
        }
        SortKey::of(&Sha256::digest(postcard::to_vec(self).expect("figures are plain data")))
    }

    pub(super) fn unindexed() -> SortKey {
        SortKey::of(&[])
    }

    /// Returns the next time at which a license's statistics may change just because time passes.
    pub(super) fn changes_at(ledger: &Ledger, license: &License, billing: BillingLookup) -> Option<At> {
        let now = ledger.at();
        let periods = |end: At| {
            let begin = move |period| At::from_ms(end.ms().saturating_sub(days(period).ms()));
            ENDING_DAYS.into_iter().map(begin).chain([end])
        };
        let ends = [license.expires_at, ledger.dates(license.id).updates_until];
        let is_near = ends[0].is_some_and(|end| end <= now.after(days(ENDING_DAYS[2])));
        let of_billing = is_near.then(|| (billing.changes_at)(ledger, license)).flatten();
        let dates = ends.into_iter().flatten().flat_map(periods).filter(|at| *at > now);
        dates.chain(Status::changes_at(ledger, license)).chain(of_billing).min()
    }
}

fn days(count: u8) -> Span {
    Span::from_secs(u64::from(count) * 86_400)
}
