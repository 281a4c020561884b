//! Erasing personal data. The server finds what belongs to a customer or a person; the ledger blanks those rows, and lists the
//! audit records that each node replaces with their hashes. See docs/decisions/0052-erasure.md.

pub(crate) mod invariants;
pub(crate) mod rules;
mod types;

pub use types::{ERASED, ERASED_CUSTOMER, Erase, Erasure, Personal, RECORDS_MAX, TextHash};
