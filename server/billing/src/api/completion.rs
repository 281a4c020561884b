//! Completes a purchase when its buyer returns from Stripe.

use axum::extract::State;
use ledger::id;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;

use super::account::audit_request;
use super::purchase_body::Purchase;
use super::state::BillingApi;
use crate::one_time::order::was_placed;
use crate::record::Record;
use crate::stripe::client::StripeError;
use crate::stripe::objects::CheckoutSession;

/// Get the license of a purchase without waiting for Stripe's webhook. Repeat the call while the purchase is `pending`.
#[utoipa::path(
    post, path = "/billing/purchases/{id}/complete", tag = "billing",
    params(("id" = String, Path, description = "The purchase's id.")),
    responses((status = 200, description = "The purchase.", body = Purchase)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn complete_purchase(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(id): InPath,
    _: MaybeJson<Nothing>,
) -> Result<Resource<Purchase>, ApiError> {
    let missing = || {
        ApiError::new(
            Code::NotFound,
            "You have no purchase with this id. Sign in as the buyer.",
        )
    };
    let check = |buyer: Option<id::CustomerId>| buyer.filter(|buyer| caller.sees(*buyer)).ok_or_else(missing);
    if !(id.starts_with("cs_") || id.starts_with("sub_")) {
        return Err(missing());
    }
    let stripe = api.stripe_for_sales(&caller)?;
    let subscription = if let Some(record) = api.cluster().ledger(|ledger| Record::of(ledger, &id)) {
        check(record.value.customer)?;
        record.value.id
    } else {
        let session: CheckoutSession = match stripe.get("checkout/sessions", &id).await {
            Err(StripeError::Missing(_)) => return Err(missing()),
            other => other?,
        };
        check(session.client_reference_id.as_deref().and_then(|id| id.parse().ok()))?;
        if api.cluster().ledger(|ledger| was_placed(ledger, &session)) {
            let payment = api.billing().sync_payment(&stripe, &id).await?;
            check(Some(payment.order.customer))?;
            if let Some(license) = payment.license {
                audit_request(&api, &caller, "show_license_key", &license.to_string(), b"").await?;
            }
            return Ok(Resource::plain(Purchase::of_payment(&api, payment)));
        }
        match session.subscription {
            Some(subscription) => subscription,
            None => return Ok(Resource::plain(Purchase::unpaid(session))),
        }
    };
    let record = api.billing().sync(&stripe, &subscription).await?;
    check(record.customer)?;
    if let Some(license) = record.license {
        audit_request(&api, &caller, "show_license_key", &license.to_string(), b"").await?;
    }
    Ok(Resource::plain(Purchase::of(&api, id, &record)))
}
