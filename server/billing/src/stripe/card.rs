//! Makes Stripe charge the card that the buyer saved last.
//!
//! Stripe charges a subscription's own card, and only without one the customer's default. The payment page sets the
//! first, and the customer portal the second. So usher moves the card to the customer, where a new one replaces it
//! without an event.

use raft::platform::Entropy;

use super::client::{Form, Stripe, StripeError};
use super::objects::{Charge, Created, Customer, PaymentMethod, Subscription, is_final};

/// With this setting, a card that pays an invoice on Stripe's page becomes the subscription's own.
const SAVES_CARD: &str = "on_subscription";

impl Subscription {
    pub(crate) fn is_managed(&self) -> bool {
        self.managed_payments["enabled"] == true
    }

    fn saves_card(&self) -> bool {
        self.payment_settings["save_default_payment_method"] == SAVES_CARD
    }

    fn is_charged(&self) -> bool {
        !self.is_by_invoice() && !is_final(&self.status)
    }
}

impl Customer {
    /// The default payment method, or else the legacy source.
    pub(crate) fn default_card(&self) -> Option<&str> {
        let default = self.invoice_settings["default_payment_method"].as_str();
        default.or(self.default_source.as_deref())
    }
}

impl Stripe {
    /// Removes a subscription's own card, after making it the customer's default if it is the later one. With Managed
    /// Payments, only the buyer can change the card. Repeating this is harmless, also after a failure.
    pub(crate) async fn move_card(
        &self,
        subscription: &Subscription,
        entropy: &dyn Entropy,
    ) -> Result<(), StripeError> {
        if !subscription.is_charged() || subscription.is_managed() {
            return Ok(());
        }
        let key = || format!("card-{:x}-{:x}", entropy.next_u64(), entropy.next_u64());
        let is_needless = match &subscription.default_payment_method {
            Some(own) => self.give_to_customer(subscription, own, &key()).await?,
            None => false,
        };
        if is_needless || !subscription.saves_card() {
            let form = Form::of("payment_settings[save_default_payment_method]", SAVES_CARD)
                .maybe("default_payment_method", is_needless.then_some(""));
            let path = format!("subscriptions/{}", subscription.id);
            self.post::<Created>(&path, form, &key()).await?;
        }
        Ok(())
    }

    /// Returns whether the customer's default is now the card to charge.
    async fn give_to_customer(&self, subscription: &Subscription, own: &str, key: &str) -> Result<bool, StripeError> {
        let payer: Customer = self.get("customers", &subscription.customer).await?;
        if let Some(default) = payer.default_card() {
            match self.is_current(default, subscription, own).await? {
                Some(false) if !self.charges_default(&payer.id).await? => {}
                is_current => return Ok(is_current == Some(true)),
            }
        }
        if payer.default_card().is_none() && self.has_other_card(&payer.id, own).await? {
            return Ok(false);
        }
        let form = Form::of("invoice_settings[default_payment_method]", own);
        self.post::<Created>(&format!("customers/{}", payer.id), form, key)
            .await?;
        Ok(true)
    }

    /// Whether a subscription has another own card. It would take a new default for one that the buyer has chosen.
    async fn has_other_card(&self, payer: &str, own: &str) -> Result<bool, StripeError> {
        let all: Vec<Subscription> = self.list("subscriptions", Form::of("customer", payer)).await?;
        let mut cards = all
            .iter()
            .filter(|it| it.is_charged())
            .flat_map(|it| &it.default_payment_method);
        Ok(cards.any(|card| card != own))
    }

    /// Whether a subscription is paid with the customer's default. Replacing that would change its card too.
    async fn charges_default(&self, payer: &str) -> Result<bool, StripeError> {
        let all: Vec<Subscription> = self.list("subscriptions", Form::of("customer", payer)).await?;
        Ok(all
            .iter()
            .any(|it| it.is_charged() && it.default_payment_method.is_none()))
    }

    /// Whether the customer's `default` is the subscription's `own` card, or was saved after it. `None` if the API key
    /// may not read payment methods.
    async fn is_current(
        &self,
        default: &str,
        subscription: &Subscription,
        own: &str,
    ) -> Result<Option<bool>, StripeError> {
        if default == own {
            return Ok(Some(true));
        }
        let both = self.payment_method(default).await?.zip(self.payment_method(own).await?);
        let Some((saved_at, mut own_at)) = both.map(|(default, own)| (default.created.at(), own.created.at())) else {
            return Ok(None);
        };
        // Paying an invoice with an older card saves that card again.
        if own_at <= saved_at && subscription.saves_card() {
            let charges: Vec<Charge> = self
                .list("charges", Form::of("customer", &subscription.customer))
                .await?;
            let has_paid = |it: &&Charge| it.status == "succeeded" && it.payment_method.as_deref() == Some(own);
            own_at = charges.iter().find(has_paid).map_or(own_at, |it| it.created.at());
        }
        Ok(Some(own_at <= saved_at))
    }

    /// The customer's default, if a subscription's own card overrides it and is not known to be the later one.
    pub(crate) async fn newer_card(&self, subscription: &Subscription) -> Result<Option<String>, StripeError> {
        let Some(own) = &subscription.default_payment_method else {
            return Ok(None);
        };
        let payer: Customer = self.get("customers", &subscription.customer).await?;
        let Some(default) = payer.default_card() else {
            return Ok(None);
        };
        Ok((self.is_current(default, subscription, own).await? != Some(false)).then(|| default.to_owned()))
    }

    /// Returns `None` if the API key may not read payment methods. Keys that were created for earlier releases lack
    /// that permission.
    pub(super) async fn payment_method(&self, id: &str) -> Result<Option<PaymentMethod>, StripeError> {
        match self.reporting(None).get("payment_methods", id).await {
            Err(StripeError::Refused(_) | StripeError::Missing(_)) => Ok(None),
            other => other.map(Some),
        }
    }
}
