//! The writers of cluster version 5, which overwrite a license's values and keep copies of what they last wrote.
//!
//! A cluster uses them until its upgrade from 0.5.0 is finished, so they must not change. Release 0.7.0 deletes them.

mod shop;
pub(crate) mod terms;

use ledger::catalogue::{License, LicenseStatus};
use ledger::command::Command;
use ledger::document::{LicenseAction, LicenseChange};
use ledger::sale::Cause;
use usher_node::documents::Transaction;

/// The command with which a batch suspends or reinstates a license. A license has only one suspension.
pub(crate) fn withdrawal(license: &License, is_withdrawn: bool) -> Option<Command> {
    let action = match license.status {
        LicenseStatus::Active => LicenseAction::Suspend(Cause::Batch.reason().into()),
        _ if is_withdrawn => return None,
        _ => LicenseAction::Reinstate,
    };
    let mut transaction = Transaction::default();
    transaction.license(LicenseChange::Act {
        license: license.id,
        if_version: license.version,
        action,
    });
    Some(transaction.command())
}
