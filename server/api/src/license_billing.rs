//! How a license is paid for. The crate `billing` knows it, and the crates below it show it, so it hands them a
//! [`BillingLookup`] through the [`Api`].

use licensing::catalogue::License;
use licensing::ledger::Ledger;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::Api;
use crate::http::time::Timestamp;

/// Finds the subscription that a license follows. It reads at most two documents, by their keys.
pub type BillingLookup = fn(&Ledger, &License) -> Option<BillingSummary>;

/// What a subscription means for the end of its license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BillingState {
    /// The next payment extends the license.
    Renews,
    /// An invoice was sent, and is not due yet.
    InvoiceOpen,
    /// A payment failed or is overdue.
    PaymentFailed,
    /// The subscription was canceled and still runs.
    Canceling,
    /// The subscription has ended. Stripe no longer extends the license.
    Ended,
    /// Anything else, such as a pause or a dispute. The license's billing has the details.
    Other,
}

/// The subscription that a license follows.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
pub struct BillingSummary {
    pub state: BillingState,
    /// When the next payment is due, in the state `renews`. The license's end is later by the grace period.
    pub renews_at: Option<Timestamp>,
}

impl BillingSummary {
    /// Whether it is expected to extend the license before its end. Such a license does not count as ending.
    pub const fn renews(self) -> bool {
        matches!(self.state, BillingState::Renews | BillingState::InvoiceOpen)
    }
}

impl Api {
    /// The subscription that a license follows.
    pub fn billing_of(&self, ledger: &Ledger, license: &License) -> Option<BillingSummary> {
        (self.0.billing)(ledger, license)
    }

    /// Whether a license has a subscription that [renews](BillingSummary::renews) it.
    pub fn renews(&self, ledger: &Ledger, license: &License) -> bool {
        self.billing_of(ledger, license).is_some_and(BillingSummary::renews)
    }
}
