//! Subscriptions that Stripe continues to charge, although staff have revoked or suspended their license.
//!
//! Staff must be able to stop a license at once, and only they know whether the buyer should go on paying. So usher
//! neither refuses that nor cancels the subscription, and alerts them instead.

use std::iter;

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::{DocumentId, LicenseId};
use ledger::sale::Cause;
use raft::Cluster;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_node::documents::Document;

use crate::record::{Record, Sale};
use crate::settings::Settings;
use crate::wanted::State;

const ALERT: &str = "The license is revoked or suspended, but Stripe continues to charge. Cancel or pause the \
                     subscription, or reinstate a suspended license.";

/// Returns the alert for a subscription that charges for a stopped license.
pub(crate) fn alert(ledger: &Ledger, record: &Record) -> Option<&'static str> {
    let license = ledger.license(record.license?)?;
    let is_stopped = license.is_revoked() || ledger.suspended_for(license).into_iter().any(Cause::is_staffs);
    let is_running = matches!(
        record.standing.state,
        State::Trial | State::Active | State::InvoiceOpen | State::PaymentFailed | State::Disputed
    );
    let is_waived = record.waived_until.is_some() && record.waived_until >= record.period_end;
    let charges = is_running && !record.is_final() && record.cancel_at.is_none() && !is_waived;
    (is_stopped && charges && record.live == Settings::of(ledger).live).then_some(ALERT)
}

/// The ids of the subscriptions with that alert. Only the records of licenses that are not active are decoded.
pub(crate) fn all(cluster: &Cluster) -> impl Iterator<Item = String> {
    let next_page = |ledger: &Ledger, after: &mut Option<DocumentId>| {
        let (sales, mut found) = (ledger.documents(Sale::COLLECTION, after.take()), Vec::new());
        for sale in sales.take(ROWS_PER_LOCK) {
            *after = Some(sale.key.id);
            let license = ledger.license(LicenseId::from_bytes(*sale.key.id.as_bytes()));
            let inactive = license.filter(|it| it.status != LicenseStatus::Active);
            let record = inactive.and_then(|it| Record::of_license(ledger, it.id));
            found.extend(record.filter(|it| alert(ledger, it).is_some()).map(|it| it.id));
        }
        after.and(Some(found))
    };
    let mut after = None;
    iter::from_fn(move || cluster.ledger(|ledger| next_page(ledger, &mut after))).flatten()
}

/// Returns the warning for the cluster's status.
pub fn warning(cluster: &Cluster) -> Option<String> {
    let first = all(cluster).next()?;
    Some(format!("The subscription {first} needs attention. {ALERT}"))
}
