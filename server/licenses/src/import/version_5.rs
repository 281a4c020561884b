//! The commands for an imported row while the cluster version is 5, where each kind of change needs its own.

use ledger::Ledger;
use ledger::catalogue::{LicenseStatus, PutLicense, UpdateLicense};
use ledger::command::Command;
use ledger::sale::Statement;
use ledger::write::Write;

/// Returns the commands that have the effects of the update and the statements. They do not depend on each other.
pub(super) fn commands(ledger: &Ledger, update: UpdateLicense, statements: &[Statement]) -> Vec<Command> {
    let (license, mut dates, mut commands) = (update.id, ledger.dates(update.id), Vec::new());
    for statement in statements {
        match *statement {
            Statement::Late(late) => dates.late = late,
            Statement::UpdatesUntil(until) => dates.updates_until = until,
            Statement::End(expires_at) => commands.push(Command::ExtendLicense { license, expires_at }),
            Statement::Suspended(cause, true) => {
                let reason = cause.reason().into();
                commands.push(Command::SuspendLicense { license, reason });
            }
            Statement::Suspended(_, false) => commands.push(Command::ReinstateLicense { license }),
            _ => {}
        }
    }
    if dates != ledger.dates(license) {
        commands.insert(0, PutLicense::with_dates(Write::Update(update), dates).into());
    } else if update != UpdateLicense::unchanged(license, None) {
        commands.insert(0, Command::UpdateLicense(update));
    }
    commands
}

/// Whether the command suspends a license that is not active any more. The ledger refuses to repeat that.
pub(super) fn is_suspended_already(ledger: &Ledger, command: &Command) -> bool {
    let Command::SuspendLicense { license, .. } = command else {
        return false;
    };
    (ledger.license(*license)).is_some_and(|stored| stored.status != LicenseStatus::Active)
}
