//! Open usage hours: at most one for each license.
//!
//! A license with seats in use always has an open hour. After its end the hour is closed by the next command that
//! counts the license's seats, or by a tick. If seats are still in use, the next hours are opened with them up to the
//! current one, so that an hour without events still includes the seats held in it.

use std::collections::{BTreeMap, BTreeSet};

use crate::digest::Sum;
use crate::history::{Refusal, UsageHour};
use crate::id::LicenseId;
use crate::row::rows::Rows;
use crate::row::{LoadError, Table};
use crate::time::Hour;

/// The maximum number of hours without events that are filled in. After a longer outage of the cluster, only the latest
/// are.
pub(crate) const CARRIED_HOURS_MAX: u32 = 24;

/// An event to count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Counted {
    /// A session was granted.
    Allowance,
    /// A session was renewed.
    Renewal,
    /// A session was released.
    Release,
    /// A session expired.
    Expiry,
    /// A session was ended by an operator or by its license.
    Revocation,
    /// An acquire was refused.
    Refusal(Refusal),
}

/// Open usage hours.
#[derive(Debug, Default)]
pub(crate) struct Hours {
    pub(crate) rows: Rows<UsageHour>,
    /// The same, ordered by hour.
    by_hour: BTreeSet<(Hour, LicenseId)>,
    /// Closed hours that were not taken yet.
    closed: Vec<UsageHour>,
    units: LastUnits,
}

/// The last unit of each counter. Under load, many commands in a row count for the same license, and need no hash.
#[derive(Debug, Default)]
struct LastUnits(BTreeMap<u8, ((LicenseId, Hour), Sum)>);

impl LastUnits {
    fn get(&mut self, license: LicenseId, hour: Hour, name: u8) -> Sum {
        match self.0.get(&name) {
            Some((of, unit)) if *of == (license, hour) => *unit,
            _ => {
                let unit = unit(license, hour, name);
                self.0.insert(name, ((license, hour), unit));
                unit
            }
        }
    }
}

impl Hours {
    pub(crate) fn open_of(&self, license: LicenseId) -> Option<&UsageHour> {
        self.rows
            .range((license, Hour::default())..)
            .next()
            .filter(|row| row.license == license)
    }

    /// Advances a license to the hour `now` and closes earlier hours. `held` is its number of seats in use, which did
    /// not change in between.
    pub(crate) fn settle(&mut self, license: LicenseId, now: Hour, held: u32) {
        if self.rows.contains((license, now)) {
            return;
        }
        while let Some(hour) = self.open_of(license).map(|row| row.hour).filter(|hour| *hour < now) {
            self.close((license, hour), now, held);
        }
        if self.open_of(license).is_none() {
            self.open(UsageHour::new(license, now, held));
        }
    }

    /// Counts an event in the hour `now` of a license. Returns whether that hour is open.
    pub(crate) fn count(&mut self, license: LicenseId, now: Hour, what: Counted) -> bool {
        // Readers follow only refusals and peaks. Heartbeats would push all else out of the recent changes.
        if matches!(what, Counted::Refusal(_)) {
            self.rows.touch((license, now));
        }
        let counted = self.rows.edit((license, now), |row| {
            *row.counter(what) += 1;
            self.units.get(license, now, name(what))
        });
        counted.is_some()
    }

    /// Updates the peak of the open hour `now` with this many seats in use.
    pub(crate) fn raise_peak(&mut self, license: LicenseId, now: Hour, held: u32) {
        if self.rows.get((license, now)).is_some_and(|row| row.peak < held) {
            self.rows.touch((license, now));
            self.rows.edit((license, now), |row| {
                let more = held - row.peak;
                row.peak = held;
                times(self.units.get(license, now, PEAK), u64::from(more))
            });
        }
    }

    /// Closes the oldest past hour. `held` returns a license's seats in use.
    pub(crate) fn close_one(&mut self, now: Hour, held: impl Fn(LicenseId) -> u32) {
        if let Some((hour, license)) = self.over(now) {
            self.close((license, hour), now, held(license));
        }
    }

    /// The oldest past hour that is not closed.
    pub(crate) fn over(&self, now: Hour) -> Option<(Hour, LicenseId)> {
        self.by_hour.first().filter(|(hour, _)| *hour < now).copied()
    }

    /// Closes an hour. If seats are in use, opens the next hour to be reported.
    fn close(&mut self, (license, hour): (LicenseId, Hour), now: Hour, held: u32) {
        self.by_hour.remove(&(hour, license));
        self.closed.extend(self.rows.remove((license, hour)));
        if held > 0 {
            let next = hour
                .get()
                .saturating_add(1)
                .max(now.get().saturating_sub(CARRIED_HOURS_MAX));
            self.open(UsageHour::new(license, Hour::new(next), held));
        }
    }

    /// Moves open hours that are later than `now` to it, with their counts.
    pub(crate) fn set_back(&mut self, now: Hour) {
        while let Some((hour, license)) = self.by_hour.last().filter(|(hour, _)| *hour > now).copied() {
            self.by_hour.remove(&(hour, license));
            if let Some(row) = self.rows.remove((license, hour)) {
                self.open(UsageHour { hour: now, ..row });
            }
        }
    }

    fn open(&mut self, row: UsageHour) {
        self.by_hour.insert((row.hour, row.license));
        self.rows.put(row);
    }

    /// Returns the hours that were closed since the last call.
    pub(crate) fn take_closed(&mut self) -> Vec<UsageHour> {
        std::mem::take(&mut self.closed)
    }

    pub(crate) fn build_index(&mut self) -> Result<(), LoadError> {
        self.by_hour = self.index_of_rows();
        let twice = self
            .rows
            .iter()
            .zip(self.rows.iter().skip(1))
            .any(|(one, next)| one.license == next.license);
        if twice {
            Err(LoadError::Clash {
                table: Table::UsageHours,
                field: "license",
            })
        } else {
            Ok(())
        }
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.by_hour == self.index_of_rows()
    }

    fn index_of_rows(&self) -> BTreeSet<(Hour, LicenseId)> {
        self.rows.iter().map(|row| (row.hour, row.license)).collect()
    }
}

impl UsageHour {
    fn counter(&mut self, what: Counted) -> &mut u64 {
        match what {
            Counted::Allowance => &mut self.grants,
            Counted::Renewal => &mut self.renewals,
            Counted::Release => &mut self.releases,
            Counted::Expiry => &mut self.expiries,
            Counted::Revocation => &mut self.revocations,
            Counted::Refusal(reason) => self.refusals.entry(reason).or_insert(0),
        }
    }
}

/// The names of the row itself and of its peak in the digest.
const ROW: u8 = 0;
const PEAK: u8 = 6;

/// The name of a counter in the digest.
const fn name(what: Counted) -> u8 {
    match what {
        Counted::Allowance => 1,
        Counted::Renewal => 2,
        Counted::Release => 3,
        Counted::Expiry => 4,
        Counted::Revocation => 5,
        Counted::Refusal(reason) => 16 + reason as u8,
    }
}

/// The amount that one more event adds to the digest: a hash of the counter's name. A counter's summand is its value
/// times this, so that counting needs at most one hash and not the rest of the row.
fn unit(license: LicenseId, hour: Hour, name: u8) -> Sum {
    Sum::of(&[
        &[Table::UsageHours.number(), name],
        license.as_bytes(),
        &hour.get().to_le_bytes(),
    ])
}

fn times(unit: Sum, n: u64) -> Sum {
    unit.times(Sum::of_limbs([n, 0, 0, 0]))
}

/// An hour's part of the digest. Each counter has its own hash, so that counting needs only that one.
pub(crate) fn sum(row: &UsageHour) -> Sum {
    let unit = |name| unit(row.license, row.hour, name);
    let mut sum = unit(ROW);
    sum += times(unit(PEAK), u64::from(row.peak));
    sum += times(unit(name(Counted::Allowance)), row.grants);
    sum += times(unit(name(Counted::Renewal)), row.renewals);
    sum += times(unit(name(Counted::Release)), row.releases);
    sum += times(unit(name(Counted::Expiry)), row.expiries);
    sum += times(unit(name(Counted::Revocation)), row.revocations);
    for (reason, count) in &row.refusals {
        sum += times(unit(name(Counted::Refusal(*reason))), *count);
    }
    sum
}
