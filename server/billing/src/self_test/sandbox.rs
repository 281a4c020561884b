//! The objects of the self-test at Stripe.

use std::sync::Arc;
use std::time::Duration;

use ledger::time::At;
use raft::platform::Entropy;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::time::sleep;

use crate::settings::Policy;
use crate::statement::Statement;
use crate::stripe::client::{Form, Stripe, StripeError};
use crate::stripe::objects::{Created, Invoice, Item, Subscription};
use crate::wanted::{Wanted, wanted};

/// The monthly price of a seat, in cents.
pub(super) const SEAT_AMOUNT: i64 = 1_000;
pub(super) const SEAT_AMOUNT_YEARLY: i64 = 10_000;

pub(super) const GOOD_CARD: &str = "pm_card_visa";

const NAME: &str = "usher self-test";
const CLOCKS: &str = "test_helpers/test_clocks";

/// A test clock advances in the background, usually for some seconds.
const POLL_EVERY: Duration = Duration::from_millis(500);
const POLLS_MAX: usize = 600;

/// A Stripe account in test mode. An id is empty until its object exists.
pub struct Sandbox {
    pub(super) stripe: Stripe,
    pub(super) entropy: Arc<dyn Entropy>,
    /// The time of the test clock.
    pub(super) now: At,
    clock: String,
    pub(super) product: String,
    pub(super) price_once: String,
    pub(super) price: String,
    pub(super) price_yearly: String,
    pub(super) payer: String,
    pub(super) subscription: String,
    pub(super) item: String,
    /// A card that works.
    pub(super) card: String,
    /// The sum of the subscription's refunds.
    pub(super) refunded: i64,
}

/// The fetched subscription, and what usher derives from it.
pub(super) struct Seen {
    pub(super) subscription: Subscription,
    pub(super) item: Item,
    pub(super) statement: Statement,
    pub(super) wanted: Wanted,
}

fn unexpected(text: &str) -> StripeError {
    StripeError::Unreadable(serde::de::Error::custom(text))
}

impl Sandbox {
    pub const fn new(stripe: Stripe, entropy: Arc<dyn Entropy>, now: At) -> Self {
        Self {
            stripe,
            entropy,
            now,
            clock: String::new(),
            product: String::new(),
            price_once: String::new(),
            price: String::new(),
            payer: String::new(),
            subscription: String::new(),
            card: String::new(),
            price_yearly: String::new(),
            item: String::new(),
            refunded: 0,
        }
    }

    pub(super) async fn post<T: DeserializeOwned>(&self, path: &str, form: Form) -> Result<T, StripeError> {
        let key = format!("self-test-{:x}", self.entropy.next_u64());
        self.stripe.post(path, form, &key).await
    }

    pub(super) async fn create(&self, path: &str, form: Form) -> Result<String, StripeError> {
        Ok(self.post::<Created>(path, form).await?.id)
    }

    pub(super) async fn update(&self, form: Form) -> Result<Subscription, StripeError> {
        self.post(&format!("subscriptions/{}", self.subscription), form).await
    }

    /// Gives the customer one of Stripe's test cards.
    pub(super) async fn attach(&self, card: &str) -> Result<String, StripeError> {
        let path = format!("payment_methods/{card}/attach");
        self.create(&path, Form::of("customer", &self.payer)).await
    }

    pub(super) async fn set_up(&mut self) -> Result<(), StripeError> {
        let clock = Form::of("name", NAME).with("frozen_time", self.now.ms() / 1_000);
        self.clock = self.create(CLOCKS, clock).await?;
        self.product = self.create("products", Form::of("name", NAME)).await?;
        let price = Form::of("product", &self.product).with("currency", "usd");
        let per = |interval, amount: i64| {
            price
                .clone()
                .with("unit_amount", amount)
                .with("recurring[interval]", interval)
        };
        self.price = self.create("prices", per("month", SEAT_AMOUNT)).await?;
        self.price_yearly = self.create("prices", per("year", SEAT_AMOUNT_YEARLY)).await?;
        let payer = Form::of("name", NAME)
            .with("email", "self-test@example.com")
            .with("test_clock", &self.clock);
        self.payer = self.create("customers", payer).await?;
        self.card = self.attach(GOOD_CARD).await?;
        Ok(())
    }

    /// Removes the test's objects. Deleting the test clock also deletes its customer and subscription. A price and its
    /// product can only be archived.
    pub(super) async fn remove(&self) -> Result<(), StripeError> {
        let mut result = Ok(());
        if !self.clock.is_empty() {
            result = self.stripe.delete(CLOCKS, &self.clock).await;
        }
        for (collection, id) in [
            ("prices", &self.price),
            ("prices", &self.price_yearly),
            ("prices", &self.price_once),
            ("products", &self.product),
        ] {
            if !id.is_empty() {
                let archived = self
                    .create(&format!("{collection}/{id}"), Form::of("active", false))
                    .await;
                result = result.and(archived.map(drop));
            }
        }
        result
    }

    pub(super) async fn advance(&mut self, to: At) -> Result<(), StripeError> {
        let path = format!("{CLOCKS}/{}/advance", self.clock);
        self.create(&path, Form::of("frozen_time", to.ms() / 1_000)).await?;
        self.now = to;
        for _ in 0..POLLS_MAX {
            match self.stripe.get::<Value>(CLOCKS, &self.clock).await?["status"].as_str() {
                Some("ready") => return Ok(()),
                Some("advancing") => sleep(POLL_EVERY).await,
                _ => break,
            }
        }
        Err(StripeError::Unavailable("the test clock did not advance".to_owned()))
    }

    pub(super) async fn latest_invoice(&self) -> Result<Invoice, StripeError> {
        let invoices = self.stripe.invoices(&self.subscription).await?;
        invoices
            .into_iter()
            .next()
            .ok_or_else(|| unexpected("the subscription has no invoice"))
    }

    /// Reads the subscription as a reconciliation does.
    pub(super) async fn look(&self) -> Result<Seen, StripeError> {
        let subscription = self.stripe.subscription(&self.subscription).await?;
        let item = subscription.items.data.first().cloned();
        let item = item.ok_or_else(|| unexpected("the subscription has no item"))?;
        let books = self.stripe.books(&subscription).await?;
        let statement = books.statement(&subscription, &item, |price| {
            price == self.price || price == self.price_yearly
        });
        let wanted = wanted(&subscription, &item, &statement, None, Policy::default());
        Ok(Seen {
            wanted: wanted.ok_or_else(|| unexpected(&format!("unknown status {}", subscription.status)))?,
            subscription,
            item,
            statement,
        })
    }
}
