//! Loans, with an index by license.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use crate::id::{LicenseId, SessionNo};
use crate::loan::Loan;
use crate::row::rows::Rows;

type Index = BTreeMap<LicenseId, BTreeSet<SessionNo>>;

/// The loans of all licenses.
#[derive(Debug, Default)]
pub(crate) struct Loans {
    pub(crate) rows: Rows<Loan>,
    by_license: Index,
}

impl Loans {
    /// The loans of a license in number order, after `after`.
    pub(crate) fn of(&self, license: LicenseId, after: Option<SessionNo>) -> impl Iterator<Item = &Loan> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        let sessions = self.by_license.get(&license).into_iter();
        sessions
            .flat_map(move |sessions| sessions.range(range))
            .filter_map(|no| self.rows.get(*no))
    }

    pub(crate) fn count(&self, license: LicenseId) -> usize {
        self.by_license.get(&license).map_or(0, BTreeSet::len)
    }

    pub(crate) fn add(&mut self, loan: Loan) {
        self.by_license.entry(loan.license).or_default().insert(loan.session);
        self.rows.put(loan);
    }

    pub(crate) fn remove(&mut self, no: SessionNo) {
        let Some(loan) = self.rows.remove(no) else { return };
        let sessions = self.by_license.entry(loan.license).or_default();
        sessions.remove(&no);
        if sessions.is_empty() {
            self.by_license.remove(&loan.license);
        }
    }

    pub(crate) fn build_index(&mut self) {
        self.by_license = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.by_license == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        let mut index = Index::new();
        for loan in self.rows.iter() {
            index.entry(loan.license).or_default().insert(loan.session);
        }
        index
    }
}
