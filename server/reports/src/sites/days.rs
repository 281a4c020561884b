//! The units and activations that a site has reported, with one document for each license and day in UTC.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::time::At;
use raft::Cluster;
use serde::{Deserialize, Serialize};
use trust::UsedDays;
use usher_analytics::DAY_MS;
use usher_analytics::history::Period;
use usher_analytics::shared::units::UnitDay;
use usher_node::documents::{self, Document, Transaction, id_of};

/// How many days are kept. A new day overwrites the one from about two years before.
const DAYS_KEPT: u32 = 780;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Day {
    /// Days since 1970.
    number: u32,
    /// How much of the day the report covers.
    covered_ms: u64,
    /// By unit: the peak, the use in unit-seconds, and the number of refusals.
    units: BTreeMap<Arc<str>, (u32, u64, u32)>,
    /// The activations that began, those that ended, and those in use at the end of the day.
    pub(crate) activations: [u32; 3],
}

impl Document for Day {
    const COLLECTION: Collection = Collection::named("site_days");
}

fn day_id(license: LicenseId, day: u32) -> DocumentId {
    id_of(&[&license.to_string(), &(day % DAYS_KEPT).to_string()])
}

/// Returns the days of a report that have any usage and overlap `period`.
pub(super) fn by_day(used: &UsedDays, period: Period) -> Vec<Day> {
    let mut days = BTreeMap::<u32, Day>::new();
    for (name, it) in used
        .units
        .iter()
        .flat_map(|(name, days)| days.iter().map(move |it| (name, it)))
    {
        days.entry(it.day)
            .or_default()
            .units
            .insert(name.as_str().into(), (it.peak, it.seconds, it.refused));
    }
    for it in &used.activations {
        days.entry(it.day).or_default().activations = [it.activated, it.deactivated, it.in_use];
    }
    let numbered = |(day, used): (u32, Day)| {
        let [from, to] = [0, 1].map(|later| At::from_ms((u64::from(day) + later) * DAY_MS));
        let covered_ms = to.min(period.to).since(from.max(period.from)).ms();
        Day {
            number: day,
            covered_ms,
            ..used
        }
    };
    days.into_iter()
        .map(numbered)
        .filter(|day| day.covered_ms > 0)
        .collect()
}

impl Day {
    /// Stores a day. If two reports cover the same day, the one that covers more of it wins. Peaks and counts of
    /// refusals keep the higher value.
    pub(super) fn import(mut self, ledger: &Ledger, license: LicenseId) -> Transaction {
        let (id, mut transaction) = (day_id(license, self.number), Transaction::default());
        let (revision, known) = documents::get::<Self>(ledger, id)
            .map(|it| (it.revision, it.value))
            .unzip();
        let mut known = known.unwrap_or_default();
        if (known.number, known.covered_ms) > (self.number, self.covered_ms) {
            std::mem::swap(&mut self, &mut known);
        }
        for (name, (peak, _, refused)) in known.units.into_iter().filter(|_| known.number == self.number) {
            let own = self.units.entry(name).or_default();
            (own.0, own.2) = (own.0.max(peak), own.2.max(refused));
        }
        transaction.put(id, revision, &self);
        transaction
    }
}

pub(crate) fn imported(cluster: &Cluster, license: LicenseId, day: u64) -> Option<Day> {
    let day = u32::try_from(day).ok()?;
    let stored = cluster.ledger(|ledger| documents::get::<Day>(ledger, day_id(license, day)))?;
    Some(stored.value).filter(|it| it.number == day)
}

/// Adds the reported use to the days of a license's units.
pub(crate) fn add_to(units: &mut BTreeMap<Arc<str>, Vec<UnitDay>>, cluster: &Cluster, license: LicenseId) {
    let mut days = BTreeMap::new();
    for (name, row) in units
        .iter_mut()
        .flat_map(|(name, rows)| rows.iter_mut().map(move |row| (name, row)))
    {
        let reported = days
            .entry(row.day)
            .or_insert_with(|| imported(cluster, license, row.day));
        let Some(day) = reported else { continue };
        let (peak, seconds, refused) = day.units.get(name).copied().unwrap_or_default();
        row.peak = row.peak.max(peak.into());
        row.refusals += u64::from(refused);
        // The use is capped at the peak times the covered time. A report can begin before its license did, and then
        // includes the use of another license of the plan.
        let used_ms = (u128::from(seconds) * 1_000).min(u128::from(peak) * u128::from(day.covered_ms));
        row.used_ms += used_ms * u128::from(row.ms.min(day.covered_ms)) / u128::from(day.covered_ms.max(1));
    }
}
