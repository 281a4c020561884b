//! Adds up the pools of a granted license, for the site's report.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::{At, Hour};
use trust::{ActivationDay, UnitDay, UsedDays, UsedHour};
use usher_analytics::DAY_MS;
use usher_analytics::history::History;
use usher_analytics::shared::Sharing;
use usher_analytics::shared::units::{changes, units};
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_node::personal;

use super::granted_seats::GrantedSeats;
use super::hours::{Total, levels};
use super::known::Needs;
use crate::history::license_history::with_sites;
use crate::history::{activations, sharing};
use crate::state::ReportsApi;

#[derive(Default)]
struct Totals {
    seats: Total,
    units: BTreeMap<Arc<str>, UnitTotal>,
    activations: BTreeMap<u32, ActivationDay>,
}

/// One unit of several pools.
#[derive(Default)]
struct UnitTotal {
    changes: Vec<(At, i64)>,
    days: BTreeMap<u32, UnitDay>,
}

/// The usage of some pools together. The end of the period is exclusive.
pub async fn usage_of_pools(
    api: &ReportsApi,
    pools: &[LicenseId],
    (from, to): (At, At),
    granted: &GrantedSeats,
) -> Result<(Vec<UsedHour>, UsedDays), ApiError> {
    let (mut totals, last) = (Totals::default(), At::from_ms(to.ms() - 1));
    for &pool in pools {
        let turn = api.read_turn(None).await?;
        let has_units = api.cluster().ledger(|ledger| ledger.unit_terms_of(pool).is_some());
        let history = with_sites(api, pool, (Some(from), Some(to)), Needs::Seats).await?;
        let activated = totals.add_activations(api, pool, (from, last)).await?;
        totals
            .seats
            .least
            .extend(peaks_with_erased(api, pool, (from, last)).await?);
        // A pool without units may have had units earlier, so its records are read too. If there are too many to read,
        // the report is still made.
        let shared = match sharing::read(api, pool, &history, history.period.to != to, &[]).await {
            Err(error) if !has_units && error.code() == Code::InvalidRequest => None,
            read => Some(read?),
        };
        let added = tokio::task::spawn_blocking(move || {
            totals.seats.add(&history, &activated);
            if let Some(shared) = &shared {
                totals.add_units(&history, shared);
            }
            (totals, turn)
        });
        totals = added.await.map_err(ApiError::internal)?.0;
    }
    let units = totals
        .units
        .into_iter()
        .map(|(name, unit)| (name.to_string(), unit.days(last)));
    let days = UsedDays {
        units: units.filter(|(_, days)| !days.is_empty()).collect(),
        activations: totals.activations.into_values().collect(),
    };
    Ok((totals.seats.hours(last, granted), days))
}

/// The hourly peaks of a pool, up to its last erasure. They still have the sessions whose records were erased.
async fn peaks_with_erased(
    api: &ReportsApi,
    pool: LicenseId,
    (from, last): (At, At),
) -> Result<Vec<(At, u32)>, ApiError> {
    let read = |ledger: &Ledger| Some((personal::erased_at(ledger, pool)?, ledger.usage_open(pool).cloned()));
    let Some((erased_at, open)) = api.cluster().ledger(read) else {
        return Ok(Vec::new());
    };
    let hours = Hour::of(from)..Hour::new(Hour::of(last.min(erased_at)).get() + 1);
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let closed = file.usage(pool, hours.clone(), usize::MAX).await;
    let all = closed.map_err(ApiError::internal)?.into_iter().chain(open);
    // An hour without a call can be one of an outage.
    let used = all.filter(|it| hours.contains(&it.hour) && it.grants + it.renewals > 0);
    Ok(used
        .map(|it| (At::from_ms(u64::from(it.hour.get()) * 3_600_000), it.peak))
        .collect())
}

impl Totals {
    fn add_units(&mut self, history: &History, sharing: &Sharing) {
        for (name, rows) in units(history, sharing, 0) {
            let total = self.units.entry(name).or_default();
            for row in rows.iter().filter(|row| row.peak > 0 || row.refusals > 0) {
                let day = total.day(row.day);
                day.peak = day.peak.max(small(row.peak));
                day.seconds += u64::try_from((row.used_ms + 500) / 1_000).unwrap_or(0);
                day.refused = day.refused.saturating_add(small(row.refusals));
            }
        }
        for (name, changes) in changes(history, sharing) {
            self.units.entry(name).or_default().changes.extend(changes);
        }
    }

    /// Adds a pool's activations to the totals. Returns the changes in the number of activations, in order.
    async fn add_activations(
        &mut self,
        api: &ReportsApi,
        pool: LicenseId,
        (from, last): (At, At),
    ) -> Result<Vec<(At, i64)>, ApiError> {
        let mut changes = vec![(from, 0)];
        let count_change = |at: At, is_new| {
            let change = if is_new { 1 } else { -1 };
            if at <= from {
                changes[0].1 += change;
            } else if at <= last {
                changes.push((at, change));
            }
        };
        let days = activations::days(api, pool, (from, last), count_change).await?;
        if let Some(first) = days.first() {
            changes[0].1 += i64::from(first.in_use) + i64::from(first.deactivated) - i64::from(first.activated);
        }
        for it in days
            .into_iter()
            .filter(|it| it.in_use + it.activated + it.deactivated > 0)
        {
            let sum = self.activations.entry(it.day).or_default();
            *sum = ActivationDay {
                day: it.day,
                activated: sum.activated + it.activated,
                deactivated: sum.deactivated + it.deactivated,
                in_use: sum.in_use + it.in_use,
            };
        }
        Ok(changes)
    }
}

impl UnitTotal {
    fn day(&mut self, day: u64) -> &mut UnitDay {
        let day = small(day);
        self.days.entry(day).or_insert(UnitDay {
            day,
            ..UnitDay::default()
        })
    }

    /// Returns the usage per day. A peak is that of all pools combined, which can be less than the sum of the pools'
    /// peaks.
    fn days(mut self, last: At) -> Vec<UnitDay> {
        for (from, to, used) in levels(std::mem::take(&mut self.changes), last) {
            for number in from.ms() / DAY_MS..=to.ms() / DAY_MS {
                let day = self.day(number);
                day.peak = day.peak.max(used);
            }
        }
        self.days.into_values().collect()
    }
}

fn small(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
