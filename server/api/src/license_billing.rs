//! How a license is paid for. Only the crate `billing` knows this, but crates that cannot depend on it must display it.
//! They get a [`BillingLookup`] from the [`Api`].

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::document::DocumentKey;
use ledger::id::LicenseId;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::Api;
use crate::http::time::Timestamp;

/// Reads the subscriptions of licenses. Each function reads at most two documents, by their keys.
#[derive(Clone, Copy)]
pub struct BillingLookup {
    /// Returns the license's subscription, if it has one.
    pub of: fn(&Ledger, &License) -> Option<BillingSummary>,
    /// Returns the next time at which the result of `of` may change without any command.
    pub changes_at: fn(&Ledger, &License) -> Option<At>,
    /// Returns the licenses whose subscription may be affected by a change of this document.
    pub concerned: fn(&Ledger, DocumentKey) -> Concerned,
}

/// All lookups are equal, because a program has only one.
impl PartialEq for BillingLookup {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl BillingLookup {
    /// Whether a license has a subscription that [renews](BillingSummary::renews) it.
    pub fn renews(self, ledger: &Ledger, license: &License) -> bool {
        (self.of)(ledger, license).is_some_and(BillingSummary::renews)
    }
}

/// The licenses that a document is about.
pub enum Concerned {
    None,
    One(LicenseId),
    /// Any license, because the document was deleted and its license is no longer known.
    Any,
}

/// The state of a subscription, in terms of whether its license will be extended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BillingState {
    /// The next payment extends the license.
    Renews,
    /// An invoice was sent, and is not due yet.
    InvoiceOpen,
    /// A payment failed or is overdue.
    PaymentFailed,
    /// The subscription was canceled, but has not ended yet.
    Canceling,
    /// The subscription has ended. Stripe no longer extends the license.
    Ended,
    /// Anything else, such as a pause or a dispute. The license's billing has the details.
    Other,
}

impl BillingState {
    /// The states in which the license is expected to be extended before its end.
    pub const RENEWING: [Self; 2] = [Self::Renews, Self::InvoiceOpen];
}

/// The subscription that pays for a license.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
pub struct BillingSummary {
    pub state: BillingState,
    /// When the next payment is due, if the state is `renews`. The license expires one grace period after this time.
    pub renews_at: Option<Timestamp>,
}

impl BillingSummary {
    /// Whether the subscription is expected to extend the license in time. Such a license does not count as expiring.
    pub fn renews(self) -> bool {
        BillingState::RENEWING.contains(&self.state)
    }
}

impl Api {
    pub fn billing(&self) -> BillingLookup {
        self.0.billing
    }

    /// Returns the subscription that pays for a license, if there is one.
    pub fn billing_of(&self, ledger: &Ledger, license: &License) -> Option<BillingSummary> {
        (self.0.billing.of)(ledger, license)
    }

    /// Whether a license has a subscription that [renews](BillingSummary::renews) it.
    pub fn renews(&self, ledger: &Ledger, license: &License) -> bool {
        self.0.billing.renews(ledger, license)
    }
}
