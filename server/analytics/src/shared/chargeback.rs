//! The use of a license by project, group or user.
//!
//! A holder's sessions share its seat, and any unit of which only the largest use counts. The shared use is divided
//! among the sessions in proportion to their counts, so the rows add up to the total use of the license.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::id::{HolderKey, SessionNo};
use ledger::time::At;

use super::Sharing;
use super::tally::{Cost, Tally};
use crate::HOUR_MS;
use crate::history::History;

/// What sessions are grouped by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum By {
    Project,
    Group,
    /// The verified user, or else the system user.
    User,
}

/// The use of one project, group or user.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Account {
    /// The sessions that ran at any time of the period.
    pub sessions: u64,
    /// The hours of use, by counter: seats, and each unit that the sessions used.
    pub hours: BTreeMap<Arc<str>, f64>,
    /// The hours of use of each counted feature that the sessions requested.
    pub feature_hours: BTreeMap<Arc<str>, f64>,
    /// The number of sessions that expired, such as those of killed jobs.
    pub expired: u64,
    /// The part of `hours` that expired sessions spent between their last heartbeat and their expiry.
    pub expired_hours: BTreeMap<Arc<str>, f64>,
}

/// Returns the usage by project, group or user name. Sessions that lack that name are listed under `None`.
pub fn chargeback(history: &History, sharing: &Sharing, by: By) -> BTreeMap<Option<Arc<str>>, Account> {
    let mut books = Books {
        sharing,
        by,
        tally: Tally::opening(history, sharing),
        meters: BTreeMap::new(),
        running: BTreeMap::new(),
        accounts: BTreeMap::new(),
    };
    for held in &history.opening {
        books.start(history.period.from, held.no, held.holder);
    }
    for event in &history.events {
        match books.tally.take(event) {
            Some((no, holder)) if event.granted().is_some() => books.start(event.at, no, holder),
            Some((no, _)) => books.stop(event.at, no),
            None => {}
        }
    }
    while let Some(no) = books.running.keys().next().copied() {
        books.stop(history.period.to, no);
    }
    books.accounts
}

/// Accumulates the time that is charged for one count of a counter, for one holder. A session is charged its count
/// times the difference between the readings at its end and at its start.
#[derive(Debug, Default)]
struct Meter {
    /// The sum of the counts of the holder's sessions.
    counts: u64,
    /// The fraction of each count that is charged. If two sessions share one seat, the rate is 0.5.
    rate: f64,
    /// The sum of `rate` over each millisecond until `at`.
    reading: f64,
    at: At,
}

/// A counter, a holder, and whether the uses add up.
type MeterKey<'a> = (&'a str, HolderKey, bool);

struct Books<'a> {
    sharing: &'a Sharing,
    by: By,
    tally: Tally<'a>,
    meters: BTreeMap<MeterKey<'a>, Meter>,
    /// For each session: its holder, its start, and a reading for each of its costs.
    running: BTreeMap<SessionNo, (HolderKey, At, Vec<f64>)>,
    accounts: BTreeMap<Option<Arc<str>>, Account>,
}

impl<'a> Books<'a> {
    fn start(&mut self, at: At, no: SessionNo, holder: HolderKey) {
        let costs = self.sharing.costs(no);
        let readings = costs
            .map(|cost| self.read(at, holder, cost, cost.count.into()))
            .collect();
        self.running.insert(no, (holder, at, readings));
    }

    fn stop(&mut self, at: At, no: SessionNo) {
        let Some((holder, since, readings)) = self.running.remove(&no) else {
            return;
        };
        let name = self.sharing.charge(no).and_then(|charge| match self.by {
            By::Project => charge.project.clone(),
            By::Group => charge.group.clone(),
            By::User => charge.user.clone(),
        });
        let mut account = self.accounts.remove(&name).unwrap_or_default();
        let ran_ms = at.since(since).ms();
        let last_heartbeat = self.sharing.expired.get(&no).filter(|last| **last < at);
        let silence = last_heartbeat.map(|last| at.since(*last));
        account.sessions += 1;
        account.expired += u64::from(silence.is_some());
        for (feature, count) in self.sharing.charge(no).into_iter().flat_map(|charge| &charge.features) {
            *account.feature_hours.entry(Arc::clone(feature)).or_default() +=
                f64::from(*count) * ran_ms as f64 / HOUR_MS as f64;
        }
        for (cost, first) in self.sharing.costs(no).zip(readings) {
            let ms = self.read(at, holder, cost, -i64::from(cost.count)) - first;
            let hours = f64::from(cost.count) * ms / HOUR_MS as f64;
            *account.hours.entry(cost.counter.into()).or_default() += hours;
            if let Some(silence) = silence {
                let share = silence.ms().min(ran_ms) as f64 / ran_ms.max(1) as f64;
                *account.expired_hours.entry(cost.counter.into()).or_default() += hours * share;
            }
        }
        self.accounts.insert(name, account);
    }

    /// Returns the meter's reading at `at`, and adds `change` to the meter's counts from then on.
    fn read(&mut self, at: At, holder: HolderKey, cost: Cost<'a>, change: i64) -> f64 {
        let key = (cost.counter, holder, cost.adds_up);
        let meter = self.meters.remove(&key).unwrap_or_default();
        let reading = meter.reading + meter.rate * at.since(meter.at).ms() as f64;
        let counts = meter.counts.saturating_add_signed(change);
        if counts > 0 {
            let largest = f64::from(self.tally.largest(cost.counter, holder));
            let rate = if cost.adds_up { 1.0 } else { largest / counts as f64 };
            self.meters.insert(
                key,
                Meter {
                    counts,
                    rate,
                    reading,
                    at,
                },
            );
        }
        reading
    }
}
