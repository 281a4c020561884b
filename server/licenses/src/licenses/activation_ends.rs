//! Finds out why an activation has ended. The ledger does not store the reason, so it is inferred from the permit's
//! dates or read from the history.

use ledger::Ledger;
use ledger::activation::{Deactivation, Presented};
use ledger::audit::{AuditEvent, AuditLeaf, Topic};
use ledger::id::LicenseId;
use storage::checkpoint::{Order, StateFile};
use usher_api::Api;
use usher_api::http::machine::EndReason;

/// How many of the license's latest records about activations and their ends are read.
const RECORDS_MAX: usize = 1_000;

/// Returns the reason why a permit's check was answered with `ACTIVATION_ENDED`; `None` if the reason is unknown.
pub async fn reason(api: &Api, license: LicenseId, permit: Presented) -> Option<EndReason> {
    let evident = |ledger: &Ledger| {
        if ledger.activation_terms_of(license).is_none() {
            Some(EndReason::Floating)
        } else if ledger.activation(license, permit.activation).is_some() {
            Some(EndReason::HardwareChanged)
        } else {
            ledger.is_trial(license).then_some(EndReason::Freed)
        }
    };
    if let Some(reason) = api.cluster().ledger(evident) {
        return Some(reason);
    }
    // An activation is never freed automatically while its permit is valid. So if the permit is still valid, the
    // activation was deactivated.
    let still_runs = permit
        .until
        .is_none_or(|until| until > api.cluster().ledger(Ledger::at));
    let mut cause = recorded(api.cluster().history(), license, permit).await;
    // The history is up to a second behind.
    if cause.is_none()
        && let Ok(history) = api.cluster().latest_history().await
    {
        cause = recorded(history, license, permit).await;
    }
    match cause {
        Some(Deactivation::Unheard | Deactivation::PlanChanged | Deactivation::TrialDropped) => Some(EndReason::Freed),
        Some(Deactivation::Returned | Deactivation::Ended | Deactivation::Replaced | Deactivation::KeyReplaced) => {
            Some(EndReason::Deactivated)
        }
        None => still_runs.then_some(EndReason::Deactivated),
    }
}

async fn recorded(history: &StateFile, license: LicenseId, permit: Presented) -> Option<Deactivation> {
    let topics = vec![Topic::Activations(license)];
    let latest = history.audit_about(topics, 0..u64::MAX, Order::NewestFirst, RECORDS_MAX);
    latest.await.ok()?.iter().find_map(
        |record| match AuditLeaf::decode(&record.leaf).ok()?.into_parts().0.event {
            AuditEvent::Deactivated { activation, cause, .. } if activation == permit.activation => Some(cause),
            _ => None,
        },
    )
}
