//! The tables of sales.

use crate::id::LicenseId;
use crate::row::rows::Rows;
use crate::sale::{LastChange, Statements, StatementsOfLicense};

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

    pub(crate) fn put_last_change(&mut self, change: LastChange) {
        self.last_changes.put(change);
        if self.last_changes.len() > LastChange::KEPT
            && let Some(oldest) = self.last_changes.iter().min_by_key(|row| row.by)
        {
            self.last_changes.remove(oldest.license);
        }
    }
}
