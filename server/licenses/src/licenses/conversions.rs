//! Records trial conversions: licenses that were first used on a computer which had a trial. A computer's hashes differ
//! for each license, so a conversion can only be detected during an acquire.

use ledger::Ledger;
use ledger::activation::Hardware;
use ledger::document::Collection;
use ledger::id::{ActivationNo, DocumentId, LicenseId};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Transaction};

/// How long after its creation a license can count as a conversion. Later acquires skip the check.
const WITHIN: Span = Span::from_secs(30 * 86_400);

/// A converted trial, stored under the id of the license that followed it.
#[derive(Debug, Serialize, Deserialize)]
pub struct Conversion {
    /// The license of the trial.
    pub trial: LicenseId,
    pub license: LicenseId,
    pub at: At,
    /// The computer's activation in the trial. Stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub computer: Option<ActivationNo>,
}

impl Document for Conversion {
    const COLLECTION: Collection = Collection::named("conversions");
}

impl Conversion {
    /// Returns the transaction that records a conversion, if the computer that has just got a seat had a trial and no
    /// conversion is recorded yet. `hardware` returns the computer's hashes for a given license.
    pub fn of(ledger: &Ledger, license: LicenseId, hardware: impl Fn(LicenseId) -> Hardware) -> Option<Transaction> {
        let (id, bought) = (DocumentId::from_bytes(*license.as_bytes()), ledger.license(license)?);
        if ledger.at().since(bought.created_at) > WITHIN || ledger.is_trial(license) {
            return None;
        }
        let product = |id| Some(ledger.plan(ledger.license(id)?.plan)?.product);
        let tried = |trial: LicenseId| {
            let row = ledger.activation_for(trial, ActivationNo::new(0), hardware(trial))?;
            (row.activated_at <= bought.created_at).then_some((trial, row.no))
        };
        let trials = ledger
            .trial_licenses()
            .filter(|trial| product(*trial) == product(license));
        let (trial, computer) = trials
            .take_while(|_| !documents::exists::<Self>(ledger, id))
            .find_map(tried)?;
        let (mut transaction, at) = (Transaction::default(), ledger.at());
        transaction.put(
            id,
            None,
            &Self {
                trial,
                license,
                at,
                computer: Some(computer),
            },
        );
        Some(transaction)
    }
}
