//! Finds the license of an invoice, a payment or a subscription that a buyer or Stripe names.

use axum::extract::State;
use ledger::Ledger;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Query;
use usher_api::http::id::{CustomerId, Id, LicenseId};
use usher_api::http::page::Page;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::text::Handle;
use utoipa::{IntoParams, ToSchema};

use super::state::BillingApi;
use crate::one_time::payment::Payment;
use crate::record::Record;
use crate::stripe::client::{StripeError, is_id};

/// A subscription or a one-time payment.
#[derive(Serialize, ToSchema)]
pub(crate) struct FoundSale {
    /// The id of the subscription or of the payment page at Stripe.
    id: String,
    license_id: Option<LicenseId>,
    customer_id: CustomerId,
    customer_name: Option<String>,
}

impl FoundSale {
    fn of(ledger: &Ledger, id: &str) -> Option<Self> {
        let payment = Payment::of(ledger, id).map(|stored| (stored.value.license, stored.value.order.customer));
        let (license, customer) = payment.or_else(|| {
            let record = Record::of(ledger, id)?.value;
            Some((record.license, record.customer?))
        })?;
        Some(Self {
            id: id.to_owned(),
            license_id: license.map(Id),
            customer_id: Id(customer),
            customer_name: ledger.customer(customer).map(|customer| customer.name.to_string()),
        })
    }
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SaleQuery {
    /// The number of an invoice, or Stripe's id of an invoice, payment, charge, refund, dispute or subscription.
    text: Handle,
}

/// Find the sale to which an invoice or a payment belongs. Stripe finds a new invoice by its number after about a minute.
#[utoipa::path(
    get, path = "/billing/search", tag = "billing", params(SaleQuery),
    responses((status = 200, description = "The sale, or none.", body = Page<FoundSale>)),
    extensions(("x-errors" = json!(["STRIPE_UNAVAILABLE", "STRIPE_REFUSED"]))),
)]
pub(crate) async fn find_sale(
    State(api): State<BillingApi>,
    _: Caller,
    Query(query): Query<SaleQuery>,
) -> Result<Resource<Page<FoundSale>>, ApiError> {
    let stored = |id: &str| api.cluster().ledger(|ledger| FoundSale::of(ledger, id));
    let mut found = stored(&query.text);
    if let Some(stripe) = api.billing().stripe().filter(|_| found.is_none() && is_id(&query.text)) {
        found = match stripe.sale_named(&query.text).await {
            Err(StripeError::Missing(_)) => None,
            other => other?.as_deref().and_then(stored),
        };
    }
    Ok(Resource::plain(Page::whole(Vec::from_iter(found))))
}
