//! The commands that a node without free memory does not propose.

use crate::command::Command;
use crate::write::Write;

impl Command {
    /// Whether it adds a lasting row of which there can be very many. What staff need to sign in and to repair a cluster
    /// is left out, and so is a license that was paid for, which comes with documents. For an acquire, only a
    /// [preview](crate::ledger::Ledger::preview) shows whether it adds a row.
    pub fn adds_rows(&self) -> bool {
        match self {
            Self::CreateCustomer(_)
            | Self::CreateLicense(_)
            | Self::AssignSeat { .. }
            | Self::Borrow(_)
            | Self::BorrowWith(_) => true,
            Self::CreatePerson(create) => create.role.customer().is_some(),
            Self::SetLicense(set) => matches!(set.license, Write::Create(_)),
            _ => false,
        }
    }
}
