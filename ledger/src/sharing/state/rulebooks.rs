//! The rules of licenses, with their counts by key.

use std::collections::BTreeMap;

use crate::footprint::Footprint;
use crate::id::LicenseId;
use crate::row::rows::Rows;
use crate::sharing::{Counter, Effect, LicenseRules, RuleKey, Rules};

/// The count of a reservation or a maximum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Limit {
    pub(crate) count: u32,
    /// The rule's position, from 1.
    pub(crate) position: u32,
}

/// The reservations and maxima of a license.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Rulebook {
    pub(crate) limits: BTreeMap<RuleKey, Limit>,
    pub(crate) reservations: BTreeMap<Counter, Vec<RuleKey>>,
    /// The estimated work of matching a request against the rules.
    pub(crate) work: u32,
}

impl Rulebook {
    const NONE: &Self = &Self {
        limits: BTreeMap::new(),
        reservations: BTreeMap::new(),
        work: 0,
    };

    pub(crate) fn of(rules: &Rules) -> Self {
        let mut book = Self {
            work: u32::try_from(rules.bytes() / 100).unwrap_or(u32::MAX),
            ..Self::default()
        };
        for (position, rule) in (1..).zip(&rules.rules) {
            let Some(count) = rule.effect.count() else { continue };
            let key = rule.key();
            book.limits.insert(key, Limit { count, position });
            if let Effect::Reserve(_) = rule.effect {
                book.reservations.entry(rule.counter.clone()).or_default().push(key);
            }
        }
        book
    }
}

/// The rules of all licenses.
#[derive(Debug, Default)]
pub(crate) struct Rulebooks {
    pub(crate) rows: Rows<LicenseRules>,
    books: BTreeMap<LicenseId, Rulebook>,
    footprint: Footprint,
}

impl Rulebooks {
    pub(crate) fn of(&self, license: LicenseId) -> &Rulebook {
        self.books.get(&license).unwrap_or(Rulebook::NONE)
    }

    pub(crate) const fn footprint(&self) -> &Footprint {
        &self.footprint
    }

    pub(crate) fn put(&mut self, row: LicenseRules) {
        self.footprint.remove(row.license, self.footprint.of(row.license));
        self.footprint.add(row.license, row.rules.bytes());
        self.books.insert(row.license, Rulebook::of(&row.rules));
        self.rows.put(row);
    }

    pub(crate) fn build_index(&mut self) {
        (self.books, self.footprint) = (self.index_of_rows(), self.footprint_of_rows());
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.books == self.index_of_rows() && self.footprint == self.footprint_of_rows()
    }

    fn footprint_of_rows(&self) -> Footprint {
        self.rows.iter().map(|row| (row.license, row.rules.bytes())).collect()
    }

    fn index_of_rows(&self) -> BTreeMap<LicenseId, Rulebook> {
        self.rows
            .iter()
            .map(|row| (row.license, Rulebook::of(&row.rules)))
            .collect()
    }
}
