//! Archived plans. Existing licenses of an archived plan work as before, but no new licenses can be created.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, PlanId};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::documents::{self, Document, Transaction};

/// A marker document that exists while a plan is archived.
#[derive(Serialize, Deserialize)]
struct Archived {}

impl Document for Archived {
    const COLLECTION: Collection = Collection::named("archived_plans");
}

const fn id(plan: PlanId) -> DocumentId {
    DocumentId::from_bytes(*plan.as_bytes())
}

pub fn is_archived(ledger: &Ledger, plan: PlanId) -> bool {
    documents::exists::<Archived>(ledger, id(plan))
}

/// Fails if the plan is archived and therefore cannot get another license. `field` is the request field to name in the
/// error.
pub fn require_current(ledger: &Ledger, field: &str, plan: PlanId) -> Result<(), ApiError> {
    if is_archived(ledger, plan) {
        return Err(ApiError::field(
            field,
            "this plan is archived and gets no new licenses; choose another one",
        ));
    }
    Ok(())
}

/// The transaction that applies a request. It is empty if nothing changes.
pub(super) fn edit(api: &Api, plan: PlanId, archived: Option<bool>) -> Transaction {
    let stored = api
        .cluster()
        .ledger(|ledger| documents::get::<Archived>(ledger, id(plan)));
    let (mut transaction, subject) = (Transaction::default(), plan.to_string());
    match (archived, stored) {
        (Some(true), None) => {
            transaction
                .put(id(plan), None, &Archived {})
                .audit("archive_plan", Some(&subject));
        }
        (Some(false), Some(stored)) => {
            transaction.delete(&stored).audit("unarchive_plan", Some(&subject));
        }
        _ => {}
    }
    transaction
}
