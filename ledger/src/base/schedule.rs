//! An index with one time for each of some licenses.

use std::collections::{BTreeMap, BTreeSet};

use crate::bulk::bulk;
use crate::id::LicenseId;
use crate::time::At;

/// When something is due for a license.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Schedule {
    by_time: BTreeSet<(At, LicenseId)>,
    by_license: BTreeMap<LicenseId, At>,
}

impl Schedule {
    pub(crate) fn of(times: impl Iterator<Item = (LicenseId, At)>) -> Self {
        let by_license: BTreeMap<_, _> = bulk(times);
        let by_time = bulk(by_license.iter().map(|(license, at)| (*at, *license)));
        Self { by_time, by_license }
    }

    pub(crate) fn set(&mut self, license: LicenseId, at: Option<At>) {
        if let Some(before) = self.by_license.remove(&license) {
            self.by_time.remove(&(before, license));
        }
        if let Some(at) = at {
            self.by_license.insert(license, at);
            self.by_time.insert((at, license));
        }
    }

    /// The license whose time has come last.
    pub(crate) fn due(&self, now: At) -> Option<LicenseId> {
        let mut passed = self.by_time.range(..=(now, LicenseId::from_bytes([u8::MAX; 16])));
        passed.next_back().map(|(_, license)| *license)
    }

    pub(crate) fn is_due(&self, license: LicenseId, now: At) -> bool {
        self.by_license.get(&license).is_some_and(|at| *at <= now)
    }
}
