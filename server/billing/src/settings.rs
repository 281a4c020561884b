//! The vendor's Stripe credentials and billing policies.

use std::ops::Not;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{ClusterId, Seq};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, ONLY};
use usher_node::encrypted::Encrypted;
use usher_node::keyed_hash::LookupKey;
use utoipa::ToSchema;
use zeroize::Zeroizing;

/// What a full refund or a lost dispute does to a license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnRefund {
    /// The license expires, and can be bought again.
    End,
    /// The license is revoked permanently.
    Revoke,
    /// A refund counts as goodwill: the license and the subscription continue. A lost dispute ends them.
    Keep,
}

/// What an open dispute does to a license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnDispute {
    /// The license keeps working, and its subscription is flagged.
    Flag,
    /// The license is suspended until the dispute is won.
    Suspend,
}

/// How licenses follow payments.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// How long a license works after the paid period, while a payment is still expected.
    pub grace_days: u32,
    /// The effect of a full refund or a lost dispute.
    pub on_refund: OnRefund,
    /// The effect of an open dispute.
    pub on_dispute: OnDispute,
}

impl Default for Policy {
    fn default() -> Self {
        // Stripe retries a failed payment for two weeks.
        Self {
            grace_days: 15,
            on_refund: OnRefund::End,
            on_dispute: OnDispute::Flag,
        }
    }
}

/// An encrypted API key or webhook secret.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Secret {
    #[serde(rename = "sealed")]
    encrypted: Encrypted,
    /// The secret's last four characters.
    pub(crate) hint: String,
}

impl Secret {
    pub(crate) fn encrypt(lookup: &LookupKey, text: &str) -> Self {
        Self {
            encrypted: Encrypted::new(lookup, text),
            hint: text.chars().skip(text.len().saturating_sub(4)).collect(),
        }
    }

    pub(crate) fn decrypt(&self, lookup: &LookupKey) -> Option<Zeroizing<String>> {
        self.encrypted.decrypt(lookup)
    }
}

/// The settings of billing.
#[derive(Clone, Default, Serialize, Deserialize)]
#[allow(clippy::struct_excessive_bools, reason = "the members are independent")]
pub(crate) struct Settings {
    /// The cluster for which the credentials were entered.
    cluster: Option<ClusterId>,
    /// The key for calls to Stripe.
    pub(crate) api_key: Option<Secret>,
    /// Whether the API key is for live mode.
    pub(crate) live: bool,
    /// The secrets with which a webhook may be signed.
    pub(crate) webhook_secrets: Vec<Secret>,
    /// The address at which buyers reach usher.
    pub(crate) return_url: Option<String>,
    /// How licenses follow payments.
    pub(crate) policy: Policy,
    /// Whether Stripe Tax is used.
    pub(crate) automatic_tax: bool,
    /// Whether buyers can enter promotion codes.
    pub(crate) promotion_codes: bool,
    /// Whether Stripe is the seller on its payment page. This field and the following ones exist since cluster version
    /// 3.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(crate) managed_payments: bool,
    /// Whether buyers must accept the vendor's terms.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(crate) require_terms: bool,
    /// Whether buyers must give an address, and are asked for a tax id.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(crate) require_address: bool,
}

impl Document for Settings {
    const COLLECTION: Collection = Collection::named("billing");
}

impl Settings {
    /// The settings of this cluster. A copy of a cluster does not get the credentials of the original.
    pub(crate) fn of(ledger: &Ledger) -> Self {
        Self::with_revision(ledger).0
    }

    pub(crate) fn with_revision(ledger: &Ledger) -> (Self, Option<Seq>) {
        let stored = documents::get::<Self>(ledger, ONLY);
        let (mut settings, revision) = stored.map_or_default(|stored| (stored.value, Some(stored.revision)));
        if settings.cluster != ledger.cluster_id() {
            settings.disconnect();
            settings.cluster = ledger.cluster_id();
        }
        (settings, revision)
    }

    pub(crate) const fn mode(&self) -> &'static str {
        if self.live { "live" } else { "test" }
    }

    pub(crate) fn disconnect(&mut self) {
        self.api_key = None;
        self.webhook_secrets.clear();
    }
}
