//! Connecting Stripe, and the state of that connection.

use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::{Edit, Resource, given};
use usher_api::http::time::Timestamp;
use usher_node::config::ApiUrl;
use usher_node::documents::{self, ONLY, Transaction};
use usher_people::accounts::secret_text::ClientSecretText;
use utoipa::ToSchema;

use super::state::BillingApi;
use crate::offer::Offer;
use crate::queue::{Job, Progress, Task};
use crate::refusal::Refusal;
use crate::settings::{OnDispute, OnRefund, Secret, Settings};
use crate::stripe::client::{API_VERSION, is_live_key};
use crate::stripe::event;

pub(super) const WEBHOOK_SECRETS_MAX: usize = 5;
const GRACE_DAYS_MAX: u32 = 90;

/// The settings of billing and the state of its worker. Secrets are never returned.
#[derive(Serialize, ToSchema)]
#[allow(clippy::struct_excessive_bools, reason = "the members are independent")]
pub(crate) struct BillingSettings {
    /// Whether this cluster has an API key for Stripe. A copy of a cluster has none.
    connected: bool,
    /// `test` or `live`.
    mode: Option<&'static str>,
    /// The last characters of the API key.
    api_key_hint: Option<String>,
    /// The last characters of each webhook secret.
    webhook_secret_hints: Vec<String>,
    /// The address for the webhook endpoint at Stripe.
    webhook_url: String,
    /// The events to select for the webhook endpoint.
    webhook_events: Vec<&'static str>,
    /// The version of Stripe's API that usher calls.
    api_version: &'static str,
    return_url: Option<String>,
    grace_days: u32,
    on_refund: OnRefund,
    on_dispute: OnDispute,
    automatic_tax: bool,
    promotion_codes: bool,
    managed_payments: bool,
    require_terms: bool,
    require_address: bool,
    /// The last purchase or change that Stripe refused. It is shown for a week, or until a connection test passes.
    last_refusal: Option<StripeRefusal>,
    /// When Stripe's list of events was last read.
    events_read_at: Option<Timestamp>,
    /// When all subscriptions were last compared with Stripe.
    compared_at: Option<Timestamp>,
    /// Whether a comparison is running.
    comparing: bool,
    /// The error of a job that is waiting for a retry.
    last_error: Option<String>,
    /// The number of queued jobs.
    pending: usize,
}

/// A refusal that only the vendor can resolve.
#[derive(Serialize, ToSchema)]
pub(crate) struct StripeRefusal {
    at: Timestamp,
    /// Stripe's error message.
    reason: String,
}

pub(super) fn view(api: &BillingApi) -> Resource<BillingSettings> {
    let (settings, progress) = api
        .cluster()
        .ledger(|ledger| (Settings::of(ledger), Progress::of(ledger)));
    let jobs: Vec<Job> = api.cluster().ledger(documents::all).map(|job| job.value).collect();
    Resource::plain(BillingSettings {
        connected: settings.api_key.is_some(),
        mode: settings.api_key.is_some().then_some(settings.mode()),
        api_key_hint: settings.api_key.map(|key| key.hint),
        webhook_secret_hints: settings.webhook_secrets.into_iter().map(|secret| secret.hint).collect(),
        webhook_url: api.webhook_url(),
        webhook_events: event::TYPES.into(),
        api_version: API_VERSION,
        return_url: settings.return_url,
        grace_days: settings.policy.grace_days,
        on_refund: settings.policy.on_refund,
        on_dispute: settings.policy.on_dispute,
        automatic_tax: settings.automatic_tax,
        promotion_codes: settings.promotion_codes,
        managed_payments: settings.managed_payments,
        require_terms: settings.require_terms,
        require_address: settings.require_address,
        last_refusal: api.cluster().ledger(Refusal::recent).map(|refusal| StripeRefusal {
            at: Timestamp(refusal.at),
            reason: refusal.reason,
        }),
        events_read_at: progress.events_read_at.map(Timestamp),
        compared_at: progress.compared_at.map(Timestamp),
        comparing: jobs.iter().any(|job| matches!(job.task, Task::Compare { .. })),
        pending: jobs.len(),
        last_error: jobs.into_iter().find_map(|job| job.error),
    })
}

/// Get the billing settings.
#[utoipa::path(
    get, path = "/billing/settings", tag = "billing",
    responses((status = 200, description = "The settings.", body = BillingSettings)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn get_billing_settings(
    State(api): State<BillingApi>,
    _: Caller,
    _: NoQuery,
) -> Resource<BillingSettings> {
    view(&api)
}

/// Changes to the billing settings. Omitted fields stay unchanged.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BillingSettingsChange {
    /// A restricted or secret key of the Stripe account.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    api_key: Option<ClientSecretText>,
    /// The signing secrets of up to 5 webhook endpoints. They replace all stored secrets.
    #[schema(max_items = 5)]
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    webhook_secrets: Option<Vec<ClientSecretText>>,
    /// The address at which buyers reach usher. With `null`, the address for links in mails is used.
    #[serde(default)]
    #[schema(value_type = Option<String>, max_length = 200, pattern = "^https?://")]
    return_url: Edit<String>,
    /// How long a license works after the paid period, while a payment is still expected.
    #[schema(minimum = 1, maximum = 90)]
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    grace_days: Option<u32>,
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    on_refund: Option<OnRefund>,
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    on_dispute: Option<OnDispute>,
    /// Whether Stripe Tax calculates taxes for new subscriptions.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    automatic_tax: Option<bool>,
    /// Whether buyers can enter promotion codes.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    promotion_codes: Option<bool>,
    /// Whether Stripe is the merchant of record for new subscriptions from its payment page (Managed Payments).
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    managed_payments: Option<bool>,
    /// Whether buyers must accept your terms.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    require_terms: Option<bool>,
    /// Whether buyers must give a billing address, and are asked for a VAT or other tax id.
    #[serde(default, deserialize_with = "given")]
    #[schema(nullable = false)]
    require_address: Option<bool>,
}

impl BillingSettingsChange {
    fn set_credentials(&self, api: &Api, settings: &mut Settings) -> Result<(), ApiError> {
        let encrypt = |text: &ClientSecretText| Secret::encrypt(api.lookup(), &text.0);
        if let Some(key) = &self.api_key {
            settings.live = is_live_key(&key.0).ok_or_else(|| {
                ApiError::field(
                    "api_key",
                    "expected a restricted key (rk_…) or a secret key (sk_…) of Stripe",
                )
            })?;
            settings.api_key = Some(encrypt(key));
        }
        if let Some(secrets) = &self.webhook_secrets {
            let is_secret =
                |text: &ClientSecretText| text.0.strip_prefix("whsec_").is_some_and(|rest| !rest.is_empty());
            if secrets.len() > WEBHOOK_SECRETS_MAX || !secrets.iter().all(is_secret) {
                let problem = format!("expected at most {WEBHOOK_SECRETS_MAX} signing secrets (whsec_…)");
                return Err(ApiError::field("webhook_secrets", problem));
            }
            settings.webhook_secrets = secrets.iter().map(encrypt).collect();
        }
        Ok(())
    }

    fn set_policies(self, settings: &mut Settings) -> Result<(), ApiError> {
        settings.managed_payments = self.managed_payments.unwrap_or(settings.managed_payments);
        settings.require_terms = self.require_terms.unwrap_or(settings.require_terms);
        settings.require_address = self.require_address.unwrap_or(settings.require_address);
        let url = self.return_url.apply(settings.return_url.take());
        let url = url.map(|url| ApiUrl::parse(&url).map_err(|problem| ApiError::field("return_url", problem)));
        settings.return_url = url.transpose()?.map(|url| url.to_string());
        let policy = &mut settings.policy;
        policy.grace_days = within(
            "grace_days",
            self.grace_days.unwrap_or(policy.grace_days),
            1,
            GRACE_DAYS_MAX,
        )?;
        policy.on_refund = self.on_refund.unwrap_or(policy.on_refund);
        policy.on_dispute = self.on_dispute.unwrap_or(policy.on_dispute);
        settings.automatic_tax = self.automatic_tax.unwrap_or(settings.automatic_tax);
        settings.promotion_codes = self.promotion_codes.unwrap_or(settings.promotion_codes);
        Ok(())
    }
}

/// Checks the range of a number in a request.
pub(crate) fn within(field: &str, value: u32, min: u32, max: u32) -> Result<u32, ApiError> {
    let problem = || ApiError::field(field, format!("expected {min} to {max}, not {value}"));
    (min..=max).contains(&value).then_some(value).ok_or_else(problem)
}

/// Change the billing settings. A new key or policy is then applied to all subscriptions. Changing to a live key
/// suspends the licenses that were bought in test mode.
#[utoipa::path(
    patch, path = "/billing/settings", tag = "billing",
    request_body = BillingSettingsChange,
    responses((status = 200, description = "The settings.", body = BillingSettings)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn change_billing_settings(
    State(api): State<BillingApi>,
    caller: Caller,
    request: Json<BillingSettingsChange>,
) -> Result<Resource<BillingSettings>, ApiError> {
    let (mut settings, read) = api.cluster().ledger(Settings::with_revision);
    let (policy, has_new_key) = (settings.policy, request.value.api_key.is_some());
    let was_live = settings.live;
    request.value.set_credentials(&api, &mut settings)?;
    request.value.set_policies(&mut settings)?;
    // This comes before the key is stored, so that a repeated call completes it.
    if settings.live && !was_live {
        super::test_licenses::suspend(&api, &caller).await?;
    }
    let mut transaction = Transaction::default();
    transaction
        .put(ONLY, read, &settings)
        .audit("change_billing_settings", None);
    if settings.live != was_live {
        api.cluster()
            .ledger(|ledger| Offer::record_mode(ledger, &mut transaction, was_live));
    }
    if has_new_key || policy != settings.policy {
        queue_sync(&api, &mut transaction, true);
    }
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(view(&api))
}

/// Delete the API key and the webhook secrets. Stripe continues to charge, but licenses are no longer extended.
#[utoipa::path(
    delete, path = "/billing/settings", tag = "billing",
    responses((status = 204, description = "Stripe is disconnected.")),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn disconnect_stripe(
    State(api): State<BillingApi>,
    caller: Caller,
    _: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let (mut settings, read) = api.cluster().ledger(Settings::with_revision);
    settings.disconnect();
    let mut transaction = Transaction::default();
    transaction.put(ONLY, read, &settings).audit("disconnect_stripe", None);
    caller.commit(&api, b"", transaction).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// What to fetch from Stripe.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BillingSync {
    /// Also compare all subscriptions with Stripe.
    #[serde(default)]
    full: bool,
}

fn queue_sync(api: &BillingApi, transaction: &mut Transaction, full: bool) {
    api.billing()
        .queue(transaction, Task::read_events(api.cluster().ledger(Ledger::at)));
    if full {
        api.billing().queue(transaction, Task::compare(true));
    }
}

/// Look for missed events now. The work is done when `pending` is 0.
#[utoipa::path(
    post, path = "/billing/sync", tag = "billing", request_body = BillingSync,
    responses((status = 202, description = "The work is queued.", body = BillingSettings)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn sync_with_stripe(
    State(api): State<BillingApi>,
    caller: Caller,
    request: MaybeJson<BillingSync>,
) -> Result<(StatusCode, Resource<BillingSettings>), ApiError> {
    api.stripe(&caller)?;
    let mut transaction = Transaction::default();
    queue_sync(&api, transaction.audit("sync_with_stripe", None), request.value.full);
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok((StatusCode::ACCEPTED, view(&api)))
}
