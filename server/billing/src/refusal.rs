//! Reports to the vendor when Stripe refuses a buyer's action. Otherwise only the buyer would see the error.

use std::sync::Arc;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::time::{At, Span};
use raft::Cluster;
use raft::platform::Entropy;
use serde::{Deserialize, Serialize};
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Document, ONLY, Transaction};
use usher_node::metrics::Metrics;

use crate::days;

/// How long a refusal is shown, unless a test of the connection passes before.
const SHOWN: Span = days(7);

/// The minimum interval between stored refusals, because any buyer can cause one.
const STORED_EVERY: Span = Span::from_secs(10);

/// The last refusal. It is stored since cluster version 3.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Refusal {
    pub(crate) at: At,
    /// Stripe's error message.
    pub(crate) reason: String,
}

impl Document for Refusal {
    const COLLECTION: Collection = Collection::named("stripe_refusal");
}

impl Refusal {
    /// Returns the last refusal, if it is recent enough to be shown.
    pub(crate) fn recent(ledger: &Ledger) -> Option<Self> {
        let last = documents::get::<Self>(ledger, ONLY)?.value;
        (ledger.at().since(last.at) < SHOWN).then_some(last)
    }

    pub(crate) fn forget(ledger: &Ledger) -> Transaction {
        let mut transaction = Transaction::default();
        if let Some(last) = documents::get::<Self>(ledger, ONLY) {
            transaction.delete(&last);
        }
        transaction
    }

    fn remember(ledger: &Ledger, reason: &str) -> Option<Transaction> {
        let (last, at) = (documents::get::<Self>(ledger, ONLY), ledger.at());
        let is_too_soon = last.as_ref().is_some_and(|last| at.since(last.value.at) < STORED_EVERY);
        (!is_too_soon).then(|| {
            let (mut transaction, reason) = (Transaction::default(), reason.to_owned());
            transaction.put(ONLY, last.map(|last| last.revision), &Self { at, reason });
            transaction
        })
    }
}

/// Returns the warning for the cluster's status after a refusal.
pub fn warning(ledger: &Ledger) -> Option<String> {
    let Refusal { at, reason } = Refusal::recent(ledger)?;
    Some(format!(
        "Stripe refused a buyer at {}: {}. Correct the cause, and run `usher billing test`.",
        Timestamp(at),
        reason.trim_end_matches('.'),
    ))
}

/// Reports the refusals that occur during one request.
#[derive(Clone)]
pub(crate) struct Refusals {
    pub(crate) cluster: Cluster,
    pub(crate) entropy: Arc<dyn Entropy>,
    pub(crate) metrics: Arc<Metrics>,
    /// Whether the caller is a buyer. Buyers must not see Stripe's messages, which are written for the vendor and can
    /// name the vendor's settings.
    pub(crate) is_for_buyer: bool,
}

impl Refusals {
    pub(crate) async fn report(&self, reason: &str) {
        tracing::warn!(reason, "Stripe refused a purchase or a change of a subscription");
        self.metrics.billing().refusal();
        if let Some(transaction) = self.cluster.ledger(|ledger| Refusal::remember(ledger, reason))
            && let Err(error) = transaction.commit(&self.cluster, &*self.entropy).await
        {
            tracing::debug!(%error, "the refusal was not stored");
        }
    }
}
