//! The steps between the ledger's grant of an acquire and the response.

use ledger::Ledger;
use ledger::activation::{EndActivation, Mover};
use ledger::command::Command;
use ledger::id::{ActivationNo, LicenseId, SecretHash};
use ledger::outcome::{Applied, Kind, Outcome};
use raft::ProposeError;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_licenses::licenses::conversions::Conversion;

use crate::activations::hardware::Parts;
use crate::call::by_client;

/// Counts a trial as converted if its computer now uses a license. If that cannot be recorded, the acquire still succeeds.
pub(crate) async fn record_conversion(api: &Api, license: LicenseId, parts: &Parts) {
    let found = |ledger: &Ledger| Conversion::of(ledger, license, |trial| parts.hashed(api, trial));
    if let Some(transaction) = api.cluster().ledger(found)
        && let Err(error) = Box::pin(api.worker().commit(transaction)).await
    {
        tracing::debug!(%error, "could not record a converted trial");
    }
}

/// Undoes a grant if the license's key was replaced between the lookup and the grant. Before cluster version 4, the
/// command contains only the license's id, so the session or the activation would otherwise outlive the key.
pub(crate) async fn confirm_key(
    api: &Api,
    key: &SecretHash,
    license: LicenseId,
    applied: &Applied,
) -> Result<(), ApiError> {
    let session = match &applied.outcome {
        Outcome::Granted(allowance) => Some(allowance.session),
        _ => None,
    };
    if api.cluster().ledger(|ledger| ledger.license_by_key(key).is_some()) {
        return Ok(());
    }
    let activation = ActivationNo::new(applied.seq.get());
    let is_new = api
        .cluster()
        .ledger(|ledger| ledger.activation(license, activation).is_some());
    let end = EndActivation {
        license,
        activation,
        by: Mover::Staff,
        is_returned: true,
    };
    let command = is_new
        .then_some(Command::EndActivation(end))
        .or(session.map(|session| Command::Release { session }));
    if let Some(command) = command {
        let undo = by_client(api, command);
        api.propose(undo).await.map_err(|_| ProposeError::OutcomeUnknown)?;
    }
    Err(not_found(Kind::License))
}
