//! Borrowed seats: sessions whose token lasts until a date and needs no heartbeats.
//!
//! Suspending or revoking a license leaves its loans in place, because the borrowing machines would not learn of the
//! change. A loan ends early only if it is returned, replaced or written off, or if a site's new grant has no seat for it.

mod types;

pub(crate) mod state;

pub(crate) mod rules {
    pub(crate) mod lend;
    mod own;
    pub(crate) mod read;
}

pub(crate) mod invariants;

pub use types::{Borrow, BorrowWith, DAYS_ENTITLEMENT, DAYS_MAX, Loan, PutLoan, days_max};
