//! Offline apps: holders whose session expired while the grace period of its token continues.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use crate::id::{ActivationNo, HolderKey, LicenseId};
use crate::row::rows::Rows;
use crate::seat::OfflineApp;
use crate::time::At;

/// Offline apps, one per license and holder.
#[derive(Debug, Default)]
pub(crate) struct OfflineApps {
    pub(crate) rows: Rows<OfflineApp>,
    index: Index,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    /// Offline apps by license, ordered by their end.
    of_license: BTreeSet<(LicenseId, At, HolderKey)>,
    /// All offline apps, ordered by their end.
    by_end: BTreeSet<(At, LicenseId, HolderKey)>,
    /// The number of offline apps of each license that has any.
    counts: BTreeMap<LicenseId, u32>,
    /// For each license, the number of offline apps that are machines whose activation was lost in a restore.
    displaced: BTreeMap<LicenseId, u64>,
}

impl OfflineApps {
    /// The number of offline apps of a license.
    pub(crate) fn count(&self, license: LicenseId) -> u32 {
        self.index.counts.get(&license).copied().unwrap_or(0)
    }

    pub(crate) fn displaced(&self) -> impl Iterator<Item = (LicenseId, u64)> {
        self.index.displaced.iter().map(|(license, count)| (*license, *count))
    }

    pub(crate) fn get(&self, license: LicenseId, holder: HolderKey) -> Option<&OfflineApp> {
        self.rows.get((license, holder))
    }

    /// The offline apps of a license in holder order.
    pub(crate) fn of(&self, license: LicenseId, after: Option<HolderKey>) -> impl Iterator<Item = &OfflineApp> {
        let all = Bound::Included((license, HolderKey::from_bytes([0; 16])));
        let first = after.map_or(all, |holder| Bound::Excluded((license, holder)));
        self.rows
            .range((first, Bound::Unbounded))
            .take_while(move |offline_app| offline_app.license == license)
    }

    /// The ends of a license's offline apps, earliest first.
    pub(crate) fn ends_of(&self, license: LicenseId) -> impl Iterator<Item = (At, HolderKey)> + '_ {
        let first = (license, At::default(), HolderKey::from_bytes([0; 16]));
        self.index
            .of_license
            .range(first..)
            .take_while(move |(of, ..)| *of == license)
            .map(|(_, at, holder)| (*at, *holder))
    }

    /// Adds an offline app. It replaces an earlier one of the same holder.
    pub(crate) fn add(&mut self, offline_app: OfflineApp) {
        self.remove(offline_app.license, offline_app.holder);
        self.index.add(&offline_app);
        self.rows.put(offline_app);
    }

    /// Ends the offline app of a holder, if there is one.
    pub(crate) fn remove(&mut self, license: LicenseId, holder: HolderKey) -> Option<OfflineApp> {
        let offline_app = self.rows.remove((license, holder))?;
        self.index.remove(&offline_app);
        Some(offline_app)
    }

    /// An offline app of a license whose grace period has ended.
    pub(crate) fn over_of(&self, license: LicenseId, at: At) -> Option<HolderKey> {
        // Usually no grace period has ended at all, and this check avoids a lookup by license.
        self.over(at)?;
        let (end, holder) = self.ends_of(license).next()?;
        (end <= at).then_some(holder)
    }

    /// The offline app whose grace period ended first.
    pub(crate) fn over(&self, at: At) -> Option<(LicenseId, HolderKey)> {
        let first = self.index.by_end.first().filter(|(end, ..)| *end <= at);
        first.map(|(_, license, holder)| (*license, *holder))
    }

    pub(crate) fn build_index(&mut self) {
        self.index = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        let mut index = Index::default();
        self.rows.iter().for_each(|offline_app| index.add(offline_app));
        index
    }
}

/// Whether an offline app is a machine whose activation was lost in a restore. Its `session` is then the number of the
/// check that created it. For an activation that ended normally, `session` is the activation's own number.
fn is_displaced(offline_app: &OfflineApp) -> bool {
    ActivationNo::of_holder(offline_app.holder).is_some_and(|no| no.get() != offline_app.session.get())
}

impl Index {
    fn add(&mut self, offline_app: &OfflineApp) {
        let OfflineApp {
            license,
            holder,
            grace_until,
            ..
        } = *offline_app;
        self.of_license.insert((license, grace_until, holder));
        self.by_end.insert((grace_until, license, holder));
        *self.counts.entry(license).or_insert(0) += 1;
        if is_displaced(offline_app) {
            *self.displaced.entry(license).or_insert(0) += 1;
        }
    }

    fn remove(&mut self, offline_app: &OfflineApp) {
        let OfflineApp {
            license,
            holder,
            grace_until,
            ..
        } = *offline_app;
        self.of_license.remove(&(license, grace_until, holder));
        self.by_end.remove(&(grace_until, license, holder));
        match self.displaced.get_mut(&license).filter(|_| is_displaced(offline_app)) {
            Some(1) => drop(self.displaced.remove(&license)),
            Some(count) => *count -= 1,
            None => {}
        }
        if let Some(count) = self.counts.get_mut(&license) {
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&license);
            }
        }
    }
}
