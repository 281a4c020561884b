//! The tables of sales.

use crate::id::LicenseId;
use crate::meter::Period;
use crate::row::rows::Rows;
use crate::sale::{LastChange, Statements, StatementsOfLicense};
use crate::time::At;

/// The statements of licenses, and the changes that can be undone.
#[derive(Debug, Default)]
pub(crate) struct Sales {
    pub(crate) statements: Rows<StatementsOfLicense>,
    pub(crate) last_changes: Rows<LastChange>,
}

impl Sales {
    pub(crate) fn stored(&self, license: LicenseId) -> Option<&Statements> {
        self.statements.get(license).map(|row| &row.statements)
    }

    /// Call this when licenses change without a new version. An undo would return their outdated values.
    pub(crate) fn forget_last_changes(&mut self) {
        for license in self.last_changes.iter().map(|row| row.license).collect::<Vec<_>>() {
            self.last_changes.remove(license);
        }
    }

    /// Follows a clock that is set back. The first start of a kind of period covers all earlier times, so no period would
    /// end before one that the wrong clock has dated.
    pub(crate) fn set_back(&mut self, from: At, to: At) {
        self.forget_last_changes();
        let is_wrong = |start: &At| to < *start && *start <= from;
        let has_wrong = |row: &&StatementsOfLicense| row.statements.periods.starts.iter().any(|it| is_wrong(&it.0));
        for mut row in self.statements.iter().filter(has_wrong).cloned().collect::<Vec<_>>() {
            let periods = &mut row.statements.periods;
            for period in Period::ALL {
                let mut starts: Vec<_> = periods.starts_of(period).collect();
                starts
                    .iter_mut()
                    .take(1)
                    .filter(|it| is_wrong(it))
                    .for_each(|it| *it = to);
                periods.set(period, starts);
            }
            self.statements.put(row);
        }
    }

    pub(crate) fn put_last_change(&mut self, change: LastChange) {
        self.last_changes.put(change);
        if self.last_changes.len() > LastChange::KEPT
            && let Some(oldest) = self.last_changes.iter().min_by_key(|row| row.by)
        {
            self.last_changes.remove(oldest.license);
        }
    }
}
