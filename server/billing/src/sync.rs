//! Runs a reconciliation against Stripe and the cluster. The worker and the API use the same function.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::CreateCustomer;
use ledger::command::{Command, Proposal};
use ledger::id::{CustomerId, LicenseId};
use ledger::outcome::{Outcome, Rejection};
use raft::Cluster;
use raft::platform::Entropy;
use serde::de::Error;
use usher_api::counting::LicenseKind;
use usher_node::documents::{CommitError, Transaction};
use usher_node::http_client::Outgoing;
use usher_node::keyed_hash::LookupKey;
use usher_people::sign_up::registered;

use crate::elsewhere::lost_redemption;
use crate::offer::plan_of;
use crate::one_time;
use crate::one_time::payment::Payment;
use crate::price::Price;
use crate::queue::Task;
use crate::reconcile::{Run, Step};
use crate::record::Record;
use crate::settings::Settings;
use crate::stripe::client::{Stripe, StripeError};
use crate::stripe::objects::{CLUSTER, CUSTOMER, Customer, GUEST, Metadata};

/// How often a reconciliation is attempted if concurrent runs keep writing the record first.
const RUNS_MAX: usize = 8;

/// A run needs a few steps. One that makes more begins again, so that it cannot fill the log.
const STEPS_MAX: usize = 16;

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
    /// Returns the client for the vendor's Stripe account, if an account is connected.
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

    /// Makes a license match the current state of its subscription.
    pub async fn sync(&self, stripe: &Stripe, subscription: &str) -> Result<Record, BillingError> {
        for _ in 0..RUNS_MAX {
            let run = self.fetch(stripe, subscription).await?;
            match self.apply(|ledger| run.step(ledger, &self.lookup)).await? {
                Some(record) if self.cluster.ledger(|ledger| run.must_cancel(ledger, &record)) => {
                    stripe.cancel(subscription).await?;
                }
                Some(record) => {
                    // The license is right even if this fails. The next run tries again, at the latest before a renewal.
                    if record.license.is_some()
                        && let Err(error) = stripe
                            .reporting(None)
                            .move_card(&run.subscription, &*self.entropy)
                            .await
                    {
                        tracing::warn!(%error, subscription, "could not make the last card the customer's default");
                    }
                    return Ok(record);
                }
                None => {}
            }
        }
        Err(CommitError::from(Rejection::DocumentChanged).into())
    }

    /// Makes a license match the current state of a one-time payment whose payment page this cluster opened.
    pub async fn sync_payment(&self, stripe: &Stripe, id: &str) -> Result<Payment, BillingError> {
        for _ in 0..RUNS_MAX {
            let run = self.fetch_payment(stripe, id).await?;
            if let Some(change) = self.cluster.ledger(|ledger| run.meter_change(ledger)) {
                // If the ledger refuses a top-up, the payment gets no license, and so it gets an alert.
                let change = Proposal::by_system(Command::ChangeMeter(Box::new(change)));
                self.cluster.propose(change).await.map_err(CommitError::from)?;
                self.cluster.barrier().await.map_err(CommitError::from)?;
            }
            if let Some(payment) = self.apply(|ledger| run.step(ledger, &self.lookup)).await? {
                return Ok(payment);
            }
        }
        Err(CommitError::from(Rejection::DocumentChanged).into())
    }

    async fn fetch_payment(&self, stripe: &Stripe, id: &str) -> Result<one_time::reconcile::Run, BillingError> {
        let stored = self.cluster.ledger(|ledger| Payment::of(ledger, id));
        let (page, money) = stripe.paid_page(id).await?;
        let edited = || serde_json::Error::custom(format!("the metadata that usher gave {id} were changed"));
        let fetched = Payment::fetched(&page, &money, self.cluster.ledger(Ledger::at));
        let fetched = fetched.ok_or_else(|| StripeError::from(edited()))?;
        if let Some(payer) = &fetched.payer {
            self.restore_buyer(stripe, fetched.order.customer, payer, &page.metadata, stored.is_none())
                .await?;
        }
        Ok(one_time::reconcile::Run {
            id: self.entropy.next_u64(),
            began_at: stored.map(|stored| stored.revision),
            fetched,
            policy: self.cluster.ledger(Settings::of).policy,
        })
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
            let was_sold_here = subscription.named(CLUSTER) == self.cluster.ledger(Ledger::cluster_id);
            if let Some(customer) = subscription.named(CUSTOMER).filter(|_| was_sold_here) {
                let (payer, metadata) = (&subscription.customer, &subscription.metadata);
                self.restore_buyer(stripe, customer, payer, metadata, began_at.is_none())
                    .await?;
            }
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

    /// Commits the steps of a run until it is done. Returns `None` if another run wrote the record first.
    pub(crate) async fn apply<T>(&self, step: impl Fn(&Ledger) -> Step<T>) -> Result<Option<T>, CommitError> {
        for _ in 0..STEPS_MAX {
            let transaction = match self.cluster.ledger(&step) {
                Step::Commit(transaction) => transaction,
                Step::Done(record) => return Ok(Some(*record)),
                Step::Overtaken => return Ok(None),
            };
            let not_yet_named = transaction
                .written_license()
                .filter(|license| !self.cluster.ledger(|ledger| is_named(ledger, *license)));
            match self.commit(*transaction).await {
                Err(CommitError::Rejected(Rejection::DocumentChanged | Rejection::VersionConflict { .. })) => {
                    return Ok(None);
                }
                other => other?,
            }
            if let Some(license) = not_yet_named {
                self.seat_buyer(license).await;
            }
        }
        Ok(None)
    }

    /// Assigns a named seat to the buyer of a new license or plan, if the buyer is the customer's only member. If this
    /// fails, the key mail explains how the buyer assigns the seat.
    pub(crate) async fn seat_buyer(&self, license: LicenseId) {
        let buyer = |ledger: &Ledger| {
            let row = ledger.license(license)?;
            let mut people = ledger
                .people_of(row.customer)
                .filter(|person| person.disabled_at.is_none());
            let email = match (people.next(), people.next()) {
                (Some(only), None) => &only.email,
                (None, _) if registered::is_guest(ledger, row.customer) => {
                    ledger.customer(row.customer)?.email.as_ref()?
                }
                _ => return None,
            };
            is_named(ledger, license).then(|| Arc::clone(email))
        };
        if let Some(email) = self.cluster.ledger(buyer) {
            let holder = self.lookup.address_holder(license, &email);
            let assign = Proposal::by_system(Command::AssignSeat { license, holder, email });
            if let Err(error) = self.cluster.propose(assign).await {
                tracing::info!(%error, %license, "could not assign a seat to the buyer");
            }
        }
    }

    /// Makes sure that the buyer exists. A purchase that `is_new` to this cluster also repeats a lost redemption. A
    /// known one does not, because staff may have undone the redemption since.
    async fn restore_buyer(
        &self,
        stripe: &Stripe,
        id: CustomerId,
        payer: &str,
        metadata: &Metadata,
        is_new: bool,
    ) -> Result<(), BillingError> {
        let redeemed = self.cluster.ledger(|ledger| lost_redemption::license(ledger, metadata));
        let redeemed = redeemed.filter(|_| is_new);
        self.create_buyer(stripe, id, payer, metadata.contains_key(GUEST) || redeemed.is_some())
            .await?;
        if let Some(license) = redeemed {
            lost_redemption::repeat(self, license, id).await?;
        }
        Ok(())
    }

    /// Creates the buyer's customer if it is missing: for a guest, or for a buyer who signed up after the backup from
    /// which this cluster was restored.
    async fn create_buyer(
        &self,
        stripe: &Stripe,
        id: CustomerId,
        payer: &str,
        is_guest: bool,
    ) -> Result<(), BillingError> {
        let exists = || self.cluster.ledger(|ledger| ledger.customer(id).is_some());
        let is_due = |ledger: &Ledger| is_guest || ledger.epoch().is_some();
        if exists() || !self.cluster.ledger(is_due) {
            return Ok(());
        }
        let payer: Customer = stripe.get("customers", payer).await?;
        if is_guest {
            // The webhook and the buyer's browser can run this concurrently, so a conflict is not an error.
            match self
                .commit(self.cluster.ledger(|ledger| registered::mark_guest(ledger, id)))
                .await
            {
                Err(CommitError::Rejected(Rejection::DocumentChanged)) => {}
                other => other?,
            }
        }
        let command = Command::CreateCustomer(CreateCustomer {
            id,
            name: payer.display_name().into(),
            email: payer.valid_email().map(Into::into),
            reference: None,
        });
        let applied = self.cluster.propose(Proposal::by_system(command)).await;
        let outcome = applied.map_err(CommitError::from)?.outcome;
        self.cluster.barrier().await.map_err(CommitError::from)?;
        match outcome {
            Outcome::Rejected(why) if !exists() => return Err(CommitError::from(why).into()),
            _ if is_guest => {}
            _ => tracing::warn!(customer = %id, "restored a customer from Stripe; invite its members again"),
        }
        Ok(())
    }
}

fn is_named(ledger: &Ledger, license: LicenseId) -> bool {
    ledger
        .license(license)
        .is_some_and(|row| LicenseKind::of_seats(ledger, row.plan) == LicenseKind::Named)
}
