//! Repeats a redemption that a restore has lost. Nothing can be bought for a license before it is redeemed and used, so
//! a purchase that names a redeemable license proves both.

use ledger::Ledger;
use ledger::catalogue::{FirstUse, LicenseSetting, PutLicense, UpdateLicense};
use ledger::command::{Command, Proposal};
use ledger::id::{CustomerId, LicenseId};
use ledger::write::Write;
use usher_node::documents::CommitError;
use usher_people::sign_up::unopened::present_customer;

use crate::stripe::objects::{LICENSE, Metadata, named};
use crate::sync::Billing;

/// Two commands are needed. An application's first use can make one of them fail.
const STEPS_MAX: usize = 4;

/// The license that a purchase names, if its redemption was lost.
pub(crate) fn license(ledger: &Ledger, metadata: &Metadata) -> Option<LicenseId> {
    named(metadata, LICENSE).filter(|id| ledger.epoch().is_some() && ledger.is_redeemable(*id))
}

fn next(ledger: &Ledger, id: LicenseId, buyer: CustomerId) -> Option<Command> {
    let license = ledger.license(id).filter(|_| ledger.is_redeemable(id))?;
    // The updates start now. Otherwise the next use would set an end of updates, whatever the purchase includes.
    if let Some(length) = ledger.waiting_updates(id) {
        let mut dates = ledger.dates(id);
        dates.updates_until = Some(ledger.at().after(length));
        let started = LicenseSetting::FirstUse(Some(FirstUse::Waiting { updates: None }));
        let put = PutLicense {
            license: Write::Update(UpdateLicense::unchanged(id, Some(license.version))),
            settings: vec![LicenseSetting::Dates(dates), started],
        };
        return Some(put.into());
    }
    Some(Command::MoveLicense {
        license: id,
        if_version: license.version,
        customer: present_customer(ledger, buyer),
    })
}

pub(crate) async fn repeat(billing: &Billing, license: LicenseId, buyer: CustomerId) -> Result<(), CommitError> {
    for _ in 0..STEPS_MAX {
        let Some(command) = billing.cluster.ledger(|ledger| next(ledger, license, buyer)) else {
            billing.seat_buyer(license).await;
            break;
        };
        billing.cluster.propose(Proposal::by_system(command)).await?;
        billing.cluster.barrier().await?;
    }
    Ok(())
}
