//! Limits orders by invoice: one unpaid order for each customer. The same limit applies to each mailbox, because anyone
//! can sign up as a new customer.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::documents::{self, Document, Transaction};
use usher_people::sign_up;

use super::account::{Account, Order};
use super::connection::conflict;
use super::subscriptions::has_subscription;
use crate::key;
use crate::record::Record;
use crate::settings::Settings;

/// How long an order that Stripe has not answered blocks further orders.
const ORDER_TIMEOUT: Span = Span::from_secs(60);

/// Records that a mailbox has ordered by invoice. The document's id is a keyed hash of the mailbox and the Stripe mode.
#[derive(Debug, Serialize, Deserialize)]
struct Claim {
    /// The customer for which the mailbox ordered last.
    customer: CustomerId,
}

impl Document for Claim {
    const COLLECTION: Collection = Collection::named("invoice_claims");
}

/// Checks that the person with the address `email` may order by invoice for `customer`. `earlier` is the customer's
/// last order from another request. Commit the returned transaction with the new order, so that only one of several
/// simultaneous orders succeeds.
pub(super) async fn claim(
    api: &Api,
    customer: CustomerId,
    earlier: Option<&Order>,
    email: &str,
) -> Result<Transaction, ApiError> {
    if earlier.is_some() && owes(api, customer, earlier).await {
        return Err(conflict(
            "Your last purchase by invoice is not paid yet. Pay it first, or ask the vendor.",
        ));
    }
    let (id, stored) = api.cluster().ledger(|ledger| {
        let name = format!("{} {}", Settings::of(ledger).mode(), sign_up::mailbox(email));
        let id = DocumentId::from_bytes(key::derive(api.lookup(), "invoice claim", &name));
        (id, documents::get::<Claim>(ledger, id))
    });
    let claimed = stored.as_ref().map(|claim| claim.value.customer);
    if let Some(other) = claimed.filter(|other| *other != customer) {
        let order = api.cluster().ledger(|ledger| Account::last_order(ledger, other));
        if owes(api, other, order.as_ref()).await {
            return Err(conflict(
                "A purchase by invoice with your e-mail address is not paid yet. Pay it first, or ask the vendor.",
            ));
        }
    }
    let mut transaction = Transaction::default();
    transaction.put(id, stored.map(|claim| claim.revision), &Claim { customer });
    Ok(transaction)
}

/// Whether the customer has an order in progress, or a subscription by invoice whose first invoice is unpaid.
async fn owes(api: &Api, customer: CustomerId, order: Option<&Order>) -> bool {
    order.is_some_and(|order| api.cluster().ledger(|ledger| is_in_progress(ledger, order)))
        || has_subscription(api, customer, |record| record.on_credit && record.paid_until.is_none()).await
}

fn is_in_progress(ledger: &Ledger, order: &Order) -> bool {
    match &order.subscription {
        Some(id) => Record::of(ledger, id).is_none(),
        None => ledger.at().since(order.at) < ORDER_TIMEOUT,
    }
}
