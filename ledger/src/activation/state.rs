//! Activations, with indexes by machine and by their ends.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use crate::activation::{Activation, Hardware, Part, Recreated, ReturnedPermits, Turnover};
use crate::footprint::Footprint;
use crate::id::{ActivationNo, HolderKey, LicenseId};
use crate::row::rows::Rows;
use crate::time::{At, SessionTime};

const FIRST: ActivationNo = ActivationNo::new(0);
const LAST: ActivationNo = ActivationNo::new(u64::MAX);

/// Activations by license, the oldest first.
#[derive(Debug, Default)]
pub(crate) struct Activations {
    pub(crate) rows: Rows<Activation>,
    pub(crate) turnover: Rows<Turnover>,
    pub(crate) recreated: Rows<Recreated>,
    pub(crate) returned: Rows<ReturnedPermits>,
    index: Index,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    counts: BTreeMap<LicenseId, u32>,
    /// Each activation is indexed by its fingerprint and by its hardware keys. These hashes include the license, so the
    /// index does not.
    by_key: BTreeSet<(u64, ActivationNo)>,
    /// The activations that are freed automatically, in the order of their deadlines.
    by_end: BTreeSet<(SessionTime, LicenseId, ActivationNo)>,
    trials: BTreeSet<(LicenseId, At, ActivationNo)>,
    footprint: Footprint,
}

impl Activations {
    pub(crate) fn get(&self, license: LicenseId, no: ActivationNo) -> Option<&Activation> {
        self.rows.get((license, no))
    }

    /// The activation that a holder's sessions belong to.
    pub(crate) fn of_holder(&self, license: LicenseId, holder: HolderKey) -> Option<&Activation> {
        self.get(license, ActivationNo::of_holder(holder)?)
    }

    pub(crate) fn count(&self, license: LicenseId) -> u32 {
        self.index.counts.get(&license).copied().unwrap_or(0)
    }

    /// The activations of a license after `after`, the oldest first.
    pub(crate) fn of(
        &self,
        license: LicenseId,
        after: Option<ActivationNo>,
    ) -> impl DoubleEndedIterator<Item = &Activation> {
        let first = after.map_or(Bound::Included((license, FIRST)), |no| Bound::Excluded((license, no)));
        self.rows.range((first, Bound::Included((license, LAST))))
    }

    /// The activations whose hardware matches. The same activation may be returned several times.
    pub(crate) fn with_hardware(&self, license: LicenseId, hardware: Hardware) -> impl Iterator<Item = &Activation> {
        let candidates = hardware.keys().flat_map(move |key| self.with_key(license, key));
        candidates.filter(move |row| row.hardware.is_same(&hardware))
    }

    /// The oldest activation with this fingerprint.
    pub(crate) fn with_fingerprint(&self, license: LicenseId, fingerprint: Part) -> Option<&Activation> {
        self.with_key(license, fingerprint.get())
            .find(|row| row.fingerprint == fingerprint)
    }

    fn with_key(&self, license: LicenseId, key: u64) -> impl Iterator<Item = &Activation> {
        let found = self.index.by_key.range((key, FIRST)..=(key, LAST));
        found.filter_map(move |(_, no)| self.get(license, *no))
    }

    /// The activation with the earliest deadline for being freed, if that deadline has passed.
    pub(crate) fn overdue(&self, now: SessionTime) -> Option<(LicenseId, ActivationNo)> {
        let (frees_at, license, no) = self.index.by_end.first()?;
        (*frees_at <= now).then_some((*license, *no))
    }

    /// The trial of a license that ended first.
    pub(crate) fn ended_trial(&self, license: LicenseId, at: At) -> Option<ActivationNo> {
        let ended = (license, At::default(), FIRST)..=(license, at, LAST);
        self.index.trials.range(ended).next().map(|(.., no)| *no)
    }

    /// The number of a license's trials that end after this time.
    pub(crate) fn running_trials(&self, license: LicenseId, at: At) -> usize {
        let running = (
            Bound::Excluded((license, at, LAST)),
            Bound::Included((license, At::MAX, LAST)),
        );
        self.index.trials.range(running).count()
    }

    pub(crate) const fn footprint(&self) -> &Footprint {
        &self.index.footprint
    }

    pub(crate) fn trial_licenses(&self) -> impl Iterator<Item = LicenseId> {
        let trials = &self.index.trials;
        let next = |(license, ..): &&(LicenseId, At, ActivationNo)| {
            let last = Bound::Excluded((*license, At::MAX, LAST));
            trials.range((last, Bound::Unbounded)).next()
        };
        std::iter::successors(trials.first(), next).map(|(license, ..)| *license)
    }

    pub(crate) fn turnover(&self, license: LicenseId) -> Turnover {
        self.turnover.get(license).copied().unwrap_or(Turnover::new(license))
    }

    /// Adds or replaces an activation.
    pub(crate) fn put(&mut self, row: Activation) {
        if let Some(before) = self.rows.get((row.license, row.no)) {
            self.index.remove(before);
        }
        self.index.add(&row);
        self.rows.put(row);
    }

    pub(crate) fn remove(&mut self, license: LicenseId, no: ActivationNo) -> Option<Activation> {
        self.rows.remove((license, no)).inspect(|row| self.index.remove(row))
    }

    pub(crate) fn build_index(&mut self) {
        self.index = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        let mut counts = BTreeMap::new();
        for row in self.rows.iter() {
            *counts.entry(row.license).or_default() += 1;
        }
        Index {
            counts,
            footprint: self.rows.iter().map(|row| (row.license, row.bytes())).collect(),
            by_key: self.rows.iter().flat_map(keys).collect(),
            by_end: self.rows.iter().filter_map(end).collect(),
            trials: self.rows.iter().filter_map(trial).collect(),
        }
    }
}

impl Index {
    fn add(&mut self, row: &Activation) {
        *self.counts.entry(row.license).or_default() += 1;
        self.footprint.add(row.license, row.bytes());
        self.by_key.extend(keys(row));
        self.by_end.extend(end(row));
        self.trials.extend(trial(row));
    }

    fn remove(&mut self, row: &Activation) {
        match self.counts.get_mut(&row.license) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(self.counts.remove(&row.license)),
        }
        self.footprint.remove(row.license, row.bytes());
        for key in keys(row) {
            self.by_key.remove(&key);
        }
        if let Some(end) = end(row) {
            self.by_end.remove(&end);
        }
        if let Some(trial) = trial(row) {
            self.trials.remove(&trial);
        }
    }
}

fn keys(row: &Activation) -> impl Iterator<Item = (u64, ActivationNo)> {
    let keys = row.hardware.keys().chain([row.fingerprint.get()]);
    keys.map(|key| (key, row.no))
}

fn end(row: &Activation) -> Option<(SessionTime, LicenseId, ActivationNo)> {
    (row.frees_at < SessionTime::MAX).then_some((row.frees_at, row.license, row.no))
}

fn trial(row: &Activation) -> Option<(LicenseId, At, ActivationNo)> {
    Some((row.license, row.trial_ends_at?, row.no))
}
