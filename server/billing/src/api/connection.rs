//! How handlers reach Stripe: the rate limit, idempotency keys, return addresses and errors.

use std::net::IpAddr;
use std::sync::Arc;

use ledger::id::{CustomerId, encode_base32};
use ledger::time::Span;
use usher_api::BASE;
use usher_api::auth::caller::Caller;
use usher_api::auth::lookup_limit::Source;
use usher_api::auth::rate_limit::Failures;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_notices::mail;

use super::state::BillingApi;
use crate::refusal::Refusals;
use crate::settings::Settings;
use crate::stripe::client::{Stripe, StripeError};
use crate::sync::BillingError;

/// The rate limits for calls to Stripe. Each node counts separately.
#[derive(Debug)]
pub(crate) struct CallLimit {
    /// Limits each customer's calls. Anyone can sign up, and all customers share the vendor's quota at Stripe.
    calls: Failures<CustomerId>,
    /// Limits each customer's payment attempts. Unlimited attempts would allow testing stolen cards.
    payments: Failures<CustomerId>,
    pub(super) guest_pages: GuestLimit,
    /// Limits how often guests fetch a purchase's result. It is separate from `guest_pages`, so that opening many
    /// payment pages cannot keep a buyer from getting a key.
    pub(super) guest_results: GuestLimit,
    /// Limits the checks of discount codes that are not cached.
    pub(super) guest_codes: GuestLimit,
}

impl Default for CallLimit {
    fn default() -> Self {
        let others = CustomerId::from_bytes([0; CustomerId::BYTES]);
        Self {
            calls: Failures::new(120, 60, others),
            payments: Failures::new(10, 1, others),
            guest_pages: GuestLimit::new(20, 2),
            guest_results: GuestLimit::new(60, 6),
            guest_codes: GuestLimit::new(10, 2),
        }
    }
}

/// Rate limits for guests: one for each network, and one for all guests together. The rest of the vendor's quota at
/// Stripe is left for reconciliation.
#[derive(Debug)]
pub(super) struct GuestLimit {
    each: Failures<IpAddr>,
    all: Failures<()>,
}

impl GuestLimit {
    fn new(burst: u32, per_minute: u32) -> Self {
        Self {
            each: Failures::by_address(burst, per_minute),
            all: Failures::new(burst * 10, 120, ()),
        }
    }
}

impl BillingApi {
    /// Returns the Stripe client, and counts one call against the rate limit of `caller`.
    pub fn stripe(&self, caller: &Caller) -> Result<Stripe, ApiError> {
        let stripe = self.billing().stripe().ok_or_else(not_connected)?;
        self.count_billing_call(&self.call_limit.calls, caller)?;
        Ok(stripe)
    }

    /// Like [`Self::stripe`], for actions of buyers. If Stripe refuses a call, the refusal is reported to the vendor.
    pub(super) fn stripe_for_sales(&self, caller: &Caller) -> Result<Stripe, ApiError> {
        Ok(self.reporting(&self.stripe(caller)?, caller.customer().is_some()))
    }

    /// Like [`Self::stripe_for_sales`], for a buyer without an account.
    pub(super) fn stripe_for_guest(&self, limit: &GuestLimit, Source(source): Source) -> Result<Stripe, ApiError> {
        let (stripe, now) = (self.billing().stripe().ok_or_else(not_connected)?, self.boot_ms());
        let taken = limit.each.take(source, now).and_then(|()| limit.all.take((), now));
        taken.inspect_err(|_| self.metrics().rate_limited()).map_err(too_many)?;
        Ok(self.reporting(&stripe, true))
    }

    fn reporting(&self, stripe: &Stripe, is_for_buyer: bool) -> Stripe {
        stripe.reporting(Some(Refusals {
            cluster: self.cluster().clone(),
            entropy: Arc::clone(&self.billing().entropy),
            metrics: Arc::clone(&self.config().metrics),
            is_for_buyer,
        }))
    }

    pub(super) fn count_payment(&self, caller: &Caller) -> Result<(), ApiError> {
        self.count_billing_call(&self.call_limit.payments, caller)
    }

    fn count_billing_call(&self, limit: &Failures<CustomerId>, caller: &Caller) -> Result<(), ApiError> {
        let now = self.boot_ms();
        let taken = caller.customer().map_or(Ok(()), |customer| limit.take(customer, now));
        taken.map_err(too_many)
    }

    /// Returns the idempotency key for one step of a request, so that Stripe executes a repeated request only once.
    pub(super) fn stripe_key(&self, caller: &Caller, step: &str) -> String {
        encode_base32(&caller.derive_of::<20>(self, "stripe call", step.as_bytes()))
    }

    /// Returns the public URL of a page. The URL is never taken from the request.
    pub fn return_url(&self, path: &str) -> String {
        self.cluster().ledger(|ledger| {
            Settings::of(ledger)
                .return_url
                .unwrap_or_else(|| mail::public_url(ledger))
        }) + path
    }

    pub(super) fn webhook_url(&self) -> String {
        self.return_url(&format!("{BASE}/billing/webhook"))
    }
}

fn too_many(wait: Span) -> ApiError {
    ApiError::new(Code::RateLimited, "Too many billing requests. Wait, and try again.").retry_after(wait)
}

pub(super) fn conflict(detail: &str) -> ApiError {
    ApiError::new(Code::Conflict, detail)
}

pub(super) fn not_connected() -> ApiError {
    conflict("Stripe is not connected. An owner can connect it in the console or with `usher billing set`.")
}

impl From<StripeError> for ApiError {
    fn from(error: StripeError) -> Self {
        match error {
            StripeError::Unavailable(_) => {
                tracing::warn!(%error, "a call to Stripe failed");
                Self::new(Code::StripeUnavailable, "Stripe does not respond. Try again.")
                    .retry_after(Span::from_secs(2))
            }
            StripeError::Unreadable(_) => Self::internal(error),
            _ => Self::new(Code::StripeRefused, error.to_string()),
        }
    }
}

impl From<BillingError> for ApiError {
    fn from(error: BillingError) -> Self {
        match error {
            BillingError::Stripe(error) => error.into(),
            BillingError::Commit(error) => error.into(),
        }
    }
}
