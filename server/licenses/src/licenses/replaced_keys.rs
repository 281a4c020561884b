//! The last characters of the keys that a license had before, so that staff can trace a key that no longer works.
//!
//! The refusal of such a key is not recorded: anyone who has a leaked key could then fill the audit log.

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::License;
use ledger::command::Proposal;
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::time::At;
use ledger::version::Feature;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Document, Transaction};
use utoipa::ToSchema;

/// Customers can replace their keys too, so the list needs a limit.
const KEPT: usize = 10;

/// The hints of a license's keys with the time of their replacement, the newest first.
#[derive(Default, Serialize, Deserialize)]
struct Hints {
    keys: Vec<(String, At)>,
}

impl Document for Hints {
    const COLLECTION: Collection = Collection::named("replaced_keys");
}

fn document_id(license: LicenseId) -> DocumentId {
    DocumentId::from_bytes(*license.as_bytes())
}

/// A key that a license had before.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ReplacedKey {
    /// The key's last characters.
    pub(super) key_hint: String,
    replaced_at: Timestamp,
}

/// The newest first.
pub(super) fn of(ledger: &Ledger, license: &License) -> Vec<ReplacedKey> {
    let hints = documents::get::<Hints>(ledger, document_id(license.id)).map_or_default(|stored| stored.value);
    let replaced = hints.keys.into_iter().filter(|(hint, _)| **hint != *license.key_hint);
    let shown = |(key_hint, at)| ReplacedKey {
        key_hint,
        replaced_at: Timestamp(at),
    };
    replaced.map(shown).collect()
}

/// Call this before a rotation, so that no failure between the two commits loses the hint. The note counts only once
/// the license has another key. If the ledger rejects it, the rotation still continues.
pub(super) async fn note_present_key(api: &Api, caller: &Caller, id: LicenseId) -> Result<(), ApiError> {
    let note = |ledger: &Ledger| {
        let license = ledger.license(id).filter(|_| ledger.supports(Feature::Past))?;
        let stored = documents::get::<Hints>(ledger, document_id(id));
        let read = stored.as_ref().map(|stored| stored.revision);
        let mut hints = stored.map_or_default(|stored| stored.value);
        hints.keys.retain(|(hint, _)| **hint != *license.key_hint);
        hints.keys.insert(0, (license.key_hint.to_string(), ledger.at()));
        hints.keys.truncate(KEPT);
        let mut transaction = Transaction::default();
        transaction.put(document_id(id), read, &hints);
        Some(transaction.command())
    };
    if let Some(command) = api.cluster().ledger(note) {
        let proposal = Proposal {
            actor: Actor::System,
            ..caller.one_of_many(api, command)
        };
        api.propose(proposal).await?;
    }
    Ok(())
}
