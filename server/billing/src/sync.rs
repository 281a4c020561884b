//! Runs a reconciliation against Stripe and the cluster. The worker and the API use the same function.

use std::sync::Arc;

use licensing::command::{Command, CreateCustomer, Proposal};
use licensing::ledger::Ledger;
use licensing::outcome::{Outcome, Rejection};
use raft::Cluster;
use raft::seams::Entropy;
use usher_node::documents::{CommitError, Transaction};
use usher_node::http_client::Outgoing;
use usher_node::keyed_hash::LookupKey;

use crate::offer::plan_of;
use crate::price::Price;
use crate::queue::Task;
use crate::reconcile::{Run, Step};
use crate::record::Record;
use crate::settings::Settings;
use crate::stripe::client::{Stripe, StripeError};
use crate::stripe::objects::{CLUSTER, CUSTOMER, Customer, Subscription};

/// How often a reconciliation begins when others overtake it.
const RUNS_MAX: usize = 8;

/// Why billing could not do its work.
#[derive(Debug, thiserror::Error)]
pub enum BillingError {
    #[error(transparent)]
    Stripe(#[from] StripeError),
    #[error(transparent)]
    Commit(#[from] CommitError),
}

/// What billing needs from its node.
#[derive(Clone)]
pub struct Billing {
    pub cluster: Cluster,
    pub lookup: LookupKey,
    pub entropy: Arc<dyn Entropy>,
    pub stripe_url: Option<String>,
    pub http: Arc<Outgoing>,
}

impl Billing {
    /// The vendor's account, if one is connected.
    pub fn stripe(&self) -> Option<Stripe> {
        let key = self.cluster.ledger(Settings::of).api_key?.decrypt(&self.lookup)?;
        Some(Stripe::new(Arc::clone(&self.http), self.stripe_url.clone()?, key))
    }

    /// Adds a job that is due now.
    pub(crate) fn queue(&self, transaction: &mut Transaction, task: Task) {
        task.queue(transaction, self.cluster.ledger(Ledger::at), &*self.entropy);
    }

    pub(crate) async fn commit(&self, transaction: Transaction) -> Result<(), CommitError> {
        if transaction.is_empty() {
            return Ok(());
        }
        transaction.commit(&self.cluster, &*self.entropy).await
    }

    /// Makes a license match the present state of its subscription.
    pub async fn sync(&self, stripe: &Stripe, subscription: &str) -> Result<Record, BillingError> {
        for _ in 0..RUNS_MAX {
            let run = self.fetch(stripe, subscription).await?;
            match self.apply(&run).await? {
                Some(record) if self.cluster.ledger(|ledger| run.must_cancel(ledger, &record)) => {
                    stripe.cancel(subscription).await?;
                }
                Some(record) => return Ok(record),
                None => {}
            }
        }
        Err(CommitError::from(Rejection::DocumentChanged).into())
    }

    async fn fetch(&self, stripe: &Stripe, id: &str) -> Result<Run, BillingError> {
        let began_at = self
            .cluster
            .ledger(|ledger| Record::of(ledger, id))
            .map(|record| record.revision);
        let subscription = stripe.subscription(id).await?;
        let is_mapped = |price: &str| self.cluster.ledger(|ledger| plan_of(ledger, price)).is_some();
        let (mut statement, mut price) = (None, None);
        if let Some(item) = subscription.items.data.iter().find(|item| is_mapped(&item.price.id)) {
            statement = Some(
                stripe
                    .books(&subscription)
                    .await?
                    .statement(&subscription, item, is_mapped),
            );
            if item.price.tiers_mode.is_some() || item.price.currency != subscription.currency {
                price = Price::of(&stripe.price(&item.price.id, Some(&subscription.currency)).await?);
            }
            self.restore_customer(stripe, &subscription).await?;
        }
        Ok(Run {
            id: self.entropy.next_u64(),
            began_at,
            subscription,
            statement,
            price,
            policy: self.cluster.ledger(Settings::of).policy,
        })
    }

    /// `None` if the run was overtaken.
    async fn apply(&self, run: &Run) -> Result<Option<Record>, CommitError> {
        loop {
            let transaction = match self.cluster.ledger(|ledger| run.step(ledger, &self.lookup)) {
                Step::Commit(transaction) => transaction,
                Step::Done(record) => return Ok(Some(*record)),
                Step::Overtaken => return Ok(None),
            };
            match self.commit(*transaction).await {
                Err(CommitError::Rejected(Rejection::DocumentChanged | Rejection::VersionConflict { .. })) => {
                    return Ok(None);
                }
                other => other?,
            }
        }
    }

    /// Creates a buyer again who signed up after the backup from which this cluster was restored.
    async fn restore_customer(&self, stripe: &Stripe, subscription: &Subscription) -> Result<(), BillingError> {
        let lost = |ledger: &Ledger| {
            let sold_here = ledger.epoch().is_some() && subscription.named(CLUSTER) == ledger.cluster_id();
            subscription
                .named(CUSTOMER)
                .filter(|id| sold_here && ledger.customer(*id).is_none())
        };
        let Some(id) = self.cluster.ledger(lost) else {
            return Ok(());
        };
        let payer: Customer = stripe.get("customers", &subscription.customer).await?;
        let command = Command::CreateCustomer(CreateCustomer {
            id,
            name: payer.name.unwrap_or(payer.id).into(),
            email: payer.email.map(Into::into),
            reference: None,
        });
        let applied = self
            .cluster
            .propose(Proposal::by_system(command))
            .await
            .map_err(CommitError::from)?;
        if let Outcome::Rejected(why) = applied.outcome {
            return Err(CommitError::from(why).into());
        }
        tracing::warn!(customer = %id, "restored a customer from Stripe; invite its members again");
        self.cluster.barrier().await.map_err(CommitError::from)?;
        Ok(())
    }
}
