//! Deliberate faults between the real reconciler and the real ledger. They show that each invariant can fail.

use ledger::sale::{Cause, StateLicense, Statement};
use ledger::version::Feature;
use usher_billing::bill::Payment;
use usher_billing::reconcile::{Run, Step};
use usher_billing::record::Record;
use usher_billing::statement::Books;
use usher_node::documents::Transaction;
use usher_node::keyed_hash::LookupKey;

use crate::vendor::Vendor;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fault {
    /// A reconciliation forgets the subscription's license, and uses a random id instead of the derived one.
    ForgetsTheLicense,
    /// A slow reconciliation overwrites the result of a newer one.
    WritesOlderData,
    /// Payments after the first are not seen.
    MissesRenewals,
    /// An open invoice counts as paid.
    TrustsOpenInvoices,
    /// A write also lifts any suspension.
    LiftsEverySuspension,
    /// The quantity is read one too high.
    AddsASeat,
    /// A partial refund is treated as a full refund.
    IgnoresAmounts,
}

impl Fault {
    pub(crate) fn misread(self, books: &mut Books) {
        for payments in books.contested.values_mut() {
            if self == Self::IgnoresAmounts && payments.refunded > 0 {
                payments.refunded = payments.paid;
            }
        }
    }

    pub(crate) fn after_fetch(self, run: &mut Run, vendor: &mut Vendor) {
        let bills = run.statement.iter_mut().flat_map(|statement| &mut statement.bills);
        match self {
            Self::ForgetsTheLicense => {
                if let Some(record) = Record::of(&vendor.ledger, &run.subscription.id) {
                    let mut forget = Transaction::default();
                    forget.delete(&record);
                    vendor.commit(forget).unwrap();
                }
                run.began_at = None;
            }
            Self::MissesRenewals => bills.skip(1).for_each(|bill| bill.payment = Payment::NotCollected),
            Self::TrustsOpenInvoices => bills.for_each(|bill| bill.payment = bill.payment.max(Payment::Paid)),
            Self::AddsASeat => *run.subscription.items.data[0].quantity.as_mut().unwrap() += 1,
            Self::WritesOlderData | Self::LiftsEverySuspension | Self::IgnoresAmounts => {}
        }
    }

    pub(crate) fn step(self, run: &mut Run, vendor: &Vendor) -> Step {
        let ledger = &vendor.ledger;
        match (self, run.step(ledger, &vendor.lookup)) {
            (Self::ForgetsTheLicense, _) => run.step(ledger, &LookupKey::from_bytes([run.id.to_le_bytes()[0]; 32])),
            (Self::WritesOlderData, Step::Overtaken) => {
                run.began_at = Record::of(ledger, &run.subscription.id).map(|record| record.revision);
                run.step(ledger, &vendor.lookup)
            }
            (Self::LiftsEverySuspension, Step::Commit(mut transaction)) if ledger.supports(Feature::Sales) => {
                let license = vendor
                    .license_of(&run.subscription.id)
                    .and_then(|id| ledger.license(id));
                if let Some(license) = license.filter(|it| ledger.suspended_for(it).contains(&Cause::Staff)) {
                    let lift = vec![Statement::Reinstate { all: true }];
                    transaction.license(StateLicense::new(license.id, Some(license.version), lift).into());
                }
                Step::Commit(transaction)
            }
            (_, step) => step,
        }
    }
}
