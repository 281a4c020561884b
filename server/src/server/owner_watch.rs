//! On the leader, checks for problems, and mails the owners when a problem begins or ends.

use std::time::Duration;

use ledger::time::{At, Span};
use usher_api::Api;
use usher_node::outbox::Worker;
use usher_notices::mail::can_send;
use usher_notices::mail::owners::Watch;

use crate::cluster::problems;

const PAUSE: Duration = Duration::from_secs(1);

/// How often to check. The interval is long, because each check asks every node.
const LOOK_EVERY: Span = Span::from_secs(30);

pub(super) async fn run((api, worker): (Api, Worker)) {
    let (mut watch, mut looked) = (Watch::default(), At::default());
    loop {
        if !worker.leads_after(PAUSE).await || !worker.cluster.ledger(can_send) {
            watch = Watch::default();
        } else if worker.now().since(looked) >= LOOK_EVERY || worker.now() < looked {
            looked = worker.now();
            let problems = problems::current(&api).await;
            let transaction = worker.cluster.ledger(|ledger| watch.see(ledger, &problems));
            if let Err(error) = worker.commit(transaction).await {
                tracing::warn!(%error, "could not queue the mail to the owners");
            }
        }
    }
}
