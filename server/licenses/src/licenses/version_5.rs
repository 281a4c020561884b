//! What differs for staff while the cluster version is 5, where a license has one end and one suspension.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::sale::Cause;
use ledger::time::At;
use ledger::version::Feature;

/// The command that must precede a person's suspension. It lifts that of a batch, so that reinstating the batch does not
/// lift the person's.
pub(crate) fn before_suspension(ledger: &Ledger, license: LicenseId) -> Option<Command> {
    let is_withdrawn = ledger.suspended_for(ledger.license(license)?) == [Cause::Batch];
    (is_withdrawn && !ledger.supports(Feature::Sales)).then_some(Command::ReinstateLicense { license })
}

pub(super) fn reinstatement(ledger: &Ledger, license: LicenseId) -> Option<Command> {
    (!ledger.supports(Feature::Sales)).then_some(Command::ReinstateLicense { license })
}

pub(super) fn renewal(ledger: &Ledger, license: &License, expires_at: At) -> Option<Command> {
    (!ledger.supports(Feature::Sales)).then_some(Command::RenewLicense {
        license: license.id,
        if_version: license.version,
        expires_at,
    })
}

/// Whether a subscription replaces a license's end, however staff have set it.
pub(crate) fn replaces_each_end(ledger: &Ledger) -> bool {
    !ledger.supports(Feature::Sales)
}
