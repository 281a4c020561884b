//! The root keys that a cluster trusts. They are the roots in its key file, until an owner adds or removes a root.

use ledger::Ledger;
use ledger::document::Collection;
use serde::{Deserialize, Serialize};
use trust::{KeyId, RootSet};

use crate::documents::{self, Document, ONLY, Transaction};

const REMOVED_MAX: usize = 64;

#[derive(Serialize, Deserialize)]
struct Chosen {
    /// The id of the cluster that chose these roots. A restored copy has another id, so it ignores them and uses its
    /// own root.
    cluster: Option<String>,
    /// The chosen roots, as the text of a root file.
    file: String,
    /// The ids of removed root keys. They are remembered because older root files still contain them.
    removed: Vec<String>,
}

impl Document for Chosen {
    const COLLECTION: Collection = Collection::named("roots");
}

fn cluster(ledger: &Ledger) -> Option<String> {
    ledger.cluster_id().map(|id| id.to_string())
}

/// The roots that an owner has chosen, if any.
pub fn chosen(ledger: &Ledger) -> Option<RootSet> {
    let stored = documents::get::<Chosen>(ledger, ONLY).filter(|it| it.value.cluster == cluster(ledger))?;
    RootSet::parse(&stored.value.file).ok()
}

pub fn trusted(ledger: &Ledger, of_key_file: &RootSet) -> RootSet {
    chosen(ledger).unwrap_or_else(|| of_key_file.clone())
}

pub fn was_removed(ledger: &Ledger, kid: KeyId) -> bool {
    documents::get::<Chosen>(ledger, ONLY).is_some_and(|it| it.value.removed.contains(&kid.to_string()))
}

/// Returns the transaction that replaces the `present` roots with the `wanted` ones.
pub fn choose(ledger: &Ledger, present: &RootSet, wanted: &RootSet) -> Transaction {
    let stored = documents::get::<Chosen>(ledger, ONLY).map(|it| (it.revision, it.value.removed));
    let (revision, removed) = stored.unzip();
    let dropped = present.keys().map(|key| key.kid().to_string());
    let mut removed: Vec<_> = dropped.chain(removed.unwrap_or_default()).collect();
    removed.retain(|kid| wanted.keys().all(|key| key.kid().to_string() != *kid));
    removed.truncate(REMOVED_MAX);
    let (cluster, file, mut transaction) = (cluster(ledger), wanted.to_json(), Transaction::default());
    transaction.put(ONLY, revision, &Chosen { cluster, file, removed });
    transaction
}

/// Returns the roots to store in a key file: the `trusted` roots, plus the file's `former` roots if its certificate
/// chain cannot be verified without them.
pub fn for_key_file(trusted: RootSet, former: &RootSet, chain: &[String]) -> RootSet {
    let serves = |roots: &RootSet| chain.is_empty() || trust::verify_chain_undated(chain, roots).is_ok();
    if serves(&trusted) {
        return trusted;
    }
    let both = trusted.with(former);
    let keys = RootSet::new(both.keys().copied()).map(|keys| keys.with_withdrawn(former.withdrawn()));
    keys.unwrap_or(both)
}
