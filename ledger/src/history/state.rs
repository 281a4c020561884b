//! Open usage hours: at most one for each license.
//!
//! A license with seats in use always has an open hour. After the hour has ended, it is closed by a tick or by the next
//! command that counts the license's seats. If seats are still in use, each following hour up to the current one is
//! opened with that number. An hour without events thus still shows the seats that were held in it.

use std::collections::{BTreeMap, BTreeSet};

use crate::digest::Sum;
use crate::history::{Refusal, UsageHour};
use crate::id::LicenseId;
use crate::row::rows::Rows;
use crate::row::{LoadError, Table};
use crate::time::Hour;

/// The maximum number of hours without events that are filled in. After a longer outage of the cluster, only the latest
/// hours are filled in.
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
    /// The keys of the open hours, ordered by hour.
    by_hour: BTreeSet<(Hour, LicenseId)>,
    /// Closed hours that `take_closed` has not returned yet.
    closed: Vec<UsageHour>,
    units: LastUnits,
}

/// Caches the last result of [`unit()`] for each counter. Under load, many consecutive commands count for the same
/// license and hour, and then need no hashing.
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

    /// Advances a license to the hour `now` and closes earlier hours. `held` is the license's number of seats in use,
    /// which has not changed since its open hour.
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
        // Only refusals and peaks are reported as recent changes, because readers need nothing else. Reporting each
        // heartbeat would push all other changes out of the buffer.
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

    /// Moves the open hours that are later than `now` back to `now`, and keeps their counts.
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

/// The tags in the digest for the row's existence and for its peak.
const ROW: u8 = 0;
const PEAK: u8 = 6;

/// The tag of a counter in the digest.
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

/// The amount that one event adds to the digest: a hash of the license, the hour and the counter's tag. A counter
/// contributes its value times this amount, so counting an event needs at most one short hash.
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

/// An hour's part of the digest. Each counter is hashed separately, so that counting an event does not hash the whole
/// row again.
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
