//! Reading loans.

use crate::id::{LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::loan::{Loan, days_max};
use crate::time::Span;

/// The most loans that one call scans, so that it does not block the ledger for long.
const LOANS_READ_MAX: usize = 10_000;

impl Ledger {
    /// The loan of a live session, if it is borrowed.
    pub fn loan(&self, session: SessionNo) -> Option<&Loan> {
        self.sessions.loans.rows.get(session)
    }

    /// The loans of a license, the oldest first, after `after`.
    pub fn loans_of(&self, license: LicenseId, after: Option<SessionNo>) -> impl Iterator<Item = &Loan> {
        self.sessions.loans.of(license, after)
    }

    /// The loans whose end date passed more than `span` ago. Only the oldest `LOANS_READ_MAX` loans of all licenses are
    /// scanned.
    pub fn loans_ended_for(&self, span: Span) -> impl Iterator<Item = &Loan> {
        self.sessions
            .loans
            .rows
            .iter()
            .take(LOANS_READ_MAX)
            .filter(move |loan| {
                let session = self.session(loan.session);
                session.is_some_and(|session| session.grace_until.after(span) < self.meta.at)
            })
    }

    /// The number of loans of a license.
    pub fn loan_count(&self, license: LicenseId) -> usize {
        self.sessions.loans.count(license)
    }

    /// The longest loan of a license in days; 0 if its seats cannot be borrowed.
    pub fn borrow_days(&self, license: LicenseId) -> u64 {
        let terms = self.catalogue.terms(license).filter(|terms| terms.activation.is_none());
        terms.map_or(0, |terms| days_max(terms.entitlements))
    }
}
