//! Adopts the licenses whose writers have nothing to state.

use std::time::Duration;

use futures::future::join_all;
use ledger::Ledger;
use ledger::id::CustomerId;
use ledger::outcome::Rejection;
use tokio::task::coop::consume_budget;
use tokio::time::sleep;
use usher_node::documents::{self, CommitError, Transaction, works_here};

use super::adoption::{is_possible, of_shop, transaction};
use crate::elsewhere;
use crate::record::Sale;
use crate::sync::Billing;

/// How many licenses are adopted together. The number is small, to leave space in the queue for seat calls.
const AT_ONCE: usize = 64;

const POLL_EVERY: Duration = Duration::from_secs(1);

/// Runs as long as the server. Once this node leads a cluster of version 6, it adopts every license.
pub async fn run(billing: Billing) {
    loop {
        sleep(POLL_EVERY).await;
        let is_due = works_here(&billing.cluster) && billing.cluster.ledger(is_possible);
        if is_due
            && billing.cluster.barrier().await.is_ok()
            && let Ok(count) = adopt_all(&billing).await
        {
            if count > 0 {
                tracing::info!(count, "adopted the licenses that an earlier release has sold");
            }
            return std::future::pending().await;
        }
    }
}

/// Returns the number of adoptions.
async fn adopt_all(billing: &Billing) -> Result<usize, CommitError> {
    let Billing { cluster, lookup, .. } = billing;
    let sales = documents::each::<Sale>(cluster, None);
    let count = commit_each(billing, sales, |ledger, sale| transaction(ledger, sale.value.license)).await?;
    // A shop's record does not name its license. The reference of the sale's customer names both.
    let has_shops = documents::each::<elsewhere::sale::Record>(cluster, None)
        .next()
        .is_some();
    let next = |after: Option<CustomerId>| cluster.ledger(|ledger| Some(ledger.customers(after).next()?.id));
    let customers = std::iter::successors(next(None).filter(|_| has_shops), |id| next(Some(*id)));
    let of_shops = commit_each(billing, customers, |ledger, id| {
        of_shop(ledger, lookup, ledger.customer(id)?.reference.as_deref()?)
    });
    Ok(count + of_shops.await?)
}

async fn commit_each<T>(
    billing: &Billing,
    items: impl Iterator<Item = T>,
    adopt: impl Fn(&Ledger, T) -> Option<Transaction>,
) -> Result<usize, CommitError> {
    let (mut items, mut due, mut count) = (items.peekable(), Vec::new(), 0);
    while let Some(item) = items.next() {
        due.extend(billing.cluster.ledger(|ledger| adopt(ledger, item)));
        if due.len() == AT_ONCE || items.peek().is_none() {
            for result in join_all(due.drain(..).map(|it| billing.commit(it))).await {
                match result {
                    Ok(()) => count += 1,
                    // The license's writer has adopted it meanwhile.
                    Err(CommitError::Rejected(Rejection::DocumentChanged)) => {}
                    Err(CommitError::Rejected(why)) => tracing::error!(%why, "could not adopt a sold license"),
                    Err(other) => return Err(other),
                }
            }
        }
        consume_budget().await;
    }
    Ok(count)
}
