//! The memory that rows use, per license. No rule depends on these numbers; nodes use them to limit their callers.
//!
//! The amounts are estimates that include the indexes. `ledger/tests/weights.rs` compares them with the allocator.

use std::collections::BTreeMap;

use crate::id::LicenseId;

/// The overhead of a string beyond its characters: its reference counts and the allocator's rounding.
const TEXT_BYTES: u64 = 24;

/// The memory of a group of tables in bytes, per license and in total.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Footprint {
    by_license: BTreeMap<LicenseId, u64>,
    total: u64,
}

impl Footprint {
    pub(crate) fn of(&self, license: LicenseId) -> u64 {
        self.by_license.get(&license).copied().unwrap_or(0)
    }

    pub(crate) const fn total(&self) -> u64 {
        self.total
    }

    pub(crate) fn licenses(&self) -> impl Iterator<Item = (LicenseId, u64)> {
        self.by_license.iter().map(|(license, bytes)| (*license, *bytes))
    }

    pub(crate) fn add(&mut self, license: LicenseId, bytes: u64) {
        *self.by_license.entry(license).or_insert(0) += bytes;
        self.total += bytes;
    }

    pub(crate) fn remove(&mut self, license: LicenseId, bytes: u64) {
        self.total -= bytes;
        match self.by_license.get_mut(&license) {
            Some(stored) if *stored > bytes => *stored -= bytes,
            _ => drop(self.by_license.remove(&license)),
        }
    }
}

impl FromIterator<(LicenseId, u64)> for Footprint {
    fn from_iter<I: IntoIterator<Item = (LicenseId, u64)>>(rows: I) -> Self {
        let mut footprint = Self::default();
        rows.into_iter()
            .for_each(|(license, bytes)| footprint.add(license, bytes));
        footprint
    }
}

/// The memory of some texts.
pub(crate) fn text_bytes(texts: impl IntoIterator<Item: AsRef<str>>) -> u64 {
    texts
        .into_iter()
        .map(|text| TEXT_BYTES + text.as_ref().len() as u64)
        .sum()
}
