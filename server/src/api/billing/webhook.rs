//! Stripe's webhook: verify, queue, answer. The worker does the rest.

use axum::extract::{Request, State};
use axum::http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use super::connection::not_connected;
use crate::api::Api;
use crate::api::http::extract::{NoQuery, read_body};
use crate::api::http::problem::ApiError;
use crate::api::http::resource::Shown;
use crate::billing::settings::Settings;
use crate::billing::stripe::event::{Event, TOLERANCE_SECONDS, signed_at};

const BODY_BYTES_MAX: usize = 1 << 20;
const SIGNATURE: &str = "Stripe-Signature";

/// The label in the metric, and the response.
type Refusal = (&'static str, ApiError);

/// What became of an event.
#[derive(Serialize, ToSchema)]
pub(crate) struct StripeEventReceipt {
    /// `accepted`, `duplicate`, or `ignored` if its type cannot change a license.
    result: &'static str,
}

/// Receive a classic or thin event from Stripe, of up to 1 MiB. Its signature authorises the call.
#[utoipa::path(
    post, path = "/billing/webhook", tag = "billing", request_body = Object,
    params(("Stripe-Signature" = String, Header, pattern = "t=", description = "Stripe's signature of the time and the body.")),
    responses((status = 200, description = "Stripe need not send the event again.", body = StripeEventReceipt)),
)]
pub(crate) async fn receive_stripe_event(
    State(api): State<Api>,
    _: NoQuery,
    request: Request,
) -> Result<Shown<StripeEventReceipt>, ApiError> {
    let result = match verified(&api, request).await {
        Ok(event) => store(&api, event).await,
        Err(refusal) => Err(refusal),
    };
    let (Ok(label) | Err((label, _))) = &result;
    api.metrics().billing().webhook(label);
    result
        .map(|result| Shown::plain(StripeEventReceipt { result }))
        .map_err(|(_, error)| error)
}

async fn verified(api: &Api, request: Request) -> Result<Event, Refusal> {
    let (parts, body) = request.into_parts();
    let body = read_body(body, BODY_BYTES_MAX, api).await.map_err(|error| {
        let is_large = error.problem("").status == StatusCode::PAYLOAD_TOO_LARGE;
        (if is_large { "oversized" } else { "malformed" }, error)
    })?;
    let settings = api.cluster().ledger(Settings::of);
    let secrets: Vec<_> = settings
        .webhook_secrets
        .iter()
        .filter_map(|secret| secret.open(api.lookup()))
        .collect();
    let header = parts.headers.get(SIGNATURE).and_then(|value| value.to_str().ok());
    let Some(time) = header.and_then(|header| signed_at(header, &body, &secrets)) else {
        let problem = format!(
            "matches none of the {} known secrets; add this endpoint's signing secret to the billing settings",
            secrets.len()
        );
        return Err(("forged", ApiError::field(SIGNATURE, problem)));
    };
    if time.abs_diff(api.unix_ms() / 1_000) > TOLERANCE_SECONDS {
        let problem = format!("its time is more than {TOLERANCE_SECONDS} s from this server's clock");
        return Err(("stale", ApiError::field(SIGNATURE, problem)));
    }
    let event: Event = serde_json::from_slice(&body)
        .map_err(|_| ("malformed", ApiError::field("body", "expected an event of Stripe")))?;
    if settings.api_key.is_none() {
        return Err(("unavailable", not_connected()));
    }
    if event.livemode != settings.live {
        let problem = format!(
            "the API key is for {} mode; use an endpoint of the same mode",
            settings.mode()
        );
        return Err(("wrong_mode", ApiError::field("livemode", problem)));
    }
    Ok(event)
}

async fn store(api: &Api, event: Event) -> Result<&'static str, Refusal> {
    if event.object().is_none() {
        return Ok("ignored");
    }
    match api.0.stripe_events.store(api.billing(), event).await {
        Ok(true) => Ok("accepted"),
        // After any status but 2xx, Stripe would send it again for three days.
        Ok(false) => Ok("duplicate"),
        Err(error) => Err(("unavailable", error.into())),
    }
}
