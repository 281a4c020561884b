//! A customer's account at Stripe. It is linked by id, never by e-mail address.

use std::sync::Arc;

use axum::extract::State;
use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{self, DocumentId};
use ledger::outcome::Kind;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::{Caller, Who};
use usher_api::http::extract::MaybeJson;
use usher_api::http::id::{CustomerId, Id, LicenseId};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::Resource;
use usher_node::documents::{self, Document, Stored, Transaction, id_of};
use usher_people::sign_up::unopened::claimed_from;
use utoipa::ToSchema;

use super::connection::conflict;
use super::state::BillingApi;
use crate::one_time::payment::Payment;
use crate::record::Record;
use crate::settings::Settings;
use crate::stripe::client::{Form, Stripe, StripeError};
use crate::stripe::objects::{CUSTOMER, Customer};

/// A customer's account at Stripe. There is one for each customer and Stripe mode (test or live).
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Account {
    /// The id of the customer at Stripe.
    pub(super) payer: String,
    /// The customer's last purchase by invoice.
    pub(super) order: Option<Order>,
    /// The last payment page that was opened to continue an existing license: the license's id and the page's id.
    pub(super) page: Option<(id::LicenseId, String)>,
}

/// A purchase by invoice. It is stored before Stripe is called, so that simultaneous purchases see each other.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Order {
    /// The idempotency key at Stripe.
    pub(super) call: String,
    /// When the purchase began.
    pub(super) at: At,
    /// The subscription, once Stripe has answered.
    pub(super) subscription: Option<String>,
}

impl Document for Account {
    const COLLECTION: Collection = Collection::named("stripe_accounts");
}

impl Account {
    fn id(ledger: &Ledger, customer: id::CustomerId) -> DocumentId {
        id_of(&[Settings::of(ledger).mode(), &customer.to_string()])
    }

    pub(super) fn last_order(ledger: &Ledger, customer: id::CustomerId) -> Option<Order> {
        documents::get::<Self>(ledger, Self::id(ledger, customer))?.value.order
    }

    /// Returns a customer's account. Creates it at the first use, and again if Stripe has lost or deleted it.
    pub(super) async fn open(
        api: &BillingApi,
        caller: &Caller,
        stripe: &Stripe,
        customer: id::CustomerId,
    ) -> Result<Stored<Self>, ApiError> {
        let id = api.cluster().ledger(|ledger| Self::id(ledger, customer));
        let stored = || api.cluster().ledger(|ledger| documents::get(ledger, id));
        let old: Option<Stored<Self>> = stored();
        let read = old.as_ref().map(|old| old.revision);
        if let Some(account) = old
            && exists(stripe, &account.value.payer).await?
        {
            return Ok(account);
        }
        let payer = match api.cluster().ledger(|ledger| earlier_payer(ledger, customer)) {
            Some(payer) if exists(stripe, &payer).await? => payer,
            _ => create_payer(api, caller, stripe, customer).await?,
        };
        let mut transaction = Transaction::default();
        transaction.put(
            id,
            read,
            &Self {
                payer,
                order: None,
                page: None,
            },
        );
        let committed = api.billing().commit(transaction).await;
        // If a simultaneous call stored an account first, that account is used.
        stored()
            .filter(|account| Some(account.revision) != read)
            .ok_or_else(|| committed.map_or_else(Into::into, |()| conflict("The account was changed. Try again.")))
    }
}

async fn exists(stripe: &Stripe, payer: &str) -> Result<bool, StripeError> {
    match stripe.get::<Customer>("customers", payer).await {
        Err(StripeError::Missing(_)) => Ok(false),
        other => Ok(!other?.deleted),
    }
}

/// Finds the customer's id at Stripe in the sales of its licenses. Such a sale was made in Stripe's dashboard, or was
/// found after a restore.
fn earlier_payer(ledger: &Ledger, customer: id::CustomerId) -> Option<String> {
    let live = Settings::of(ledger).live;
    ledger.license_ids_of(customer).find_map(|license| {
        let (is_live, buyer, payer) = if let Some(record) = Record::of_license(ledger, license) {
            (record.live, record.customer?, record.payer)
        } else {
            let payment = Payment::of_license(ledger, license)?;
            (payment.live, payment.order.customer, payment.payer?)
        };
        // If the license was moved to this customer or claimed by it, another customer at Stripe paid for it.
        let is_own = buyer == customer && claimed_from(ledger, ledger.license(license)?).is_none();
        (is_live == live && is_own).then_some(payer)
    })
}

async fn create_payer(
    api: &BillingApi,
    caller: &Caller,
    stripe: &Stripe,
    id: id::CustomerId,
) -> Result<String, ApiError> {
    let customer = api
        .cluster()
        .ledger(|ledger| ledger.customer(id).cloned())
        .ok_or_else(|| not_found(Kind::Customer))?;
    let own_email = || {
        api.cluster()
            .ledger(|ledger| Some(Arc::clone(&ledger.person(member(caller)?)?.email)))
    };
    let form = Form::of("name", customer.name)
        .maybe("email", customer.email.or_else(own_email))
        .with(&format!("metadata[{CUSTOMER}]"), id);
    let payer: Customer = stripe
        .post("customers", form, &api.stripe_key(caller, "customer"))
        .await?;
    Ok(payer.id)
}

/// Returns the caller's id if the caller is a member of a customer.
pub(super) fn member(caller: &Caller) -> Option<id::PersonId> {
    match caller.who() {
        Who::Person(person, _) => caller.customer().map(|_| person),
        Who::Token(_) => None,
    }
}

/// The customer for which a call is made.
pub(super) fn buyer(api: &Api, caller: &Caller, named: Option<CustomerId>) -> Result<id::CustomerId, ApiError> {
    let customer = named.map(|Id(id)| id).or(caller.customer());
    let customer =
        customer.ok_or_else(|| ApiError::field("customer_id", "missing; the vendor's staff must name the customer"))?;
    let exists = caller.sees(customer) && api.cluster().ledger(|ledger| ledger.customer(customer).is_some());
    exists.then_some(customer).ok_or_else(|| not_found(Kind::Customer))
}

/// A request to open Stripe's customer portal.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BillingPortalRequest {
    /// The customer whose portal to open. Only for the vendor's staff.
    customer_id: Option<CustomerId>,
    /// A license with a subscription. A license that was bought without an account has a separate card at Stripe.
    license_id: Option<LicenseId>,
}

/// A visit to Stripe's customer portal.
#[derive(Serialize, Deserialize, ToSchema)]
pub(crate) struct BillingPortal {
    /// The portal's address. Open it within five minutes. It needs no sign-in, so do not store or share it.
    url: String,
}

/// Open Stripe's portal for the card, the address and invoices. It works in every state of a subscription.
#[utoipa::path(
    post, path = "/billing/portal", tag = "billing", request_body = BillingPortalRequest,
    responses((status = 200, description = "The portal's address.", body = BillingPortal)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn open_billing_portal(
    State(api): State<BillingApi>,
    caller: Caller,
    request: MaybeJson<BillingPortalRequest>,
) -> Result<Resource<BillingPortal>, ApiError> {
    let customer = buyer(&api, &caller, request.value.customer_id)?;
    let stripe = api.stripe_for_sales(&caller)?;
    let record = |ledger: &Ledger| Record::of_license(ledger, request.value.license_id?.0);
    let payer = match api
        .cluster()
        .ledger(record)
        .filter(|record| record.customer == Some(customer))
    {
        Some(record) if exists(&stripe, &record.payer).await? => record.payer,
        _ => Account::open(&api, &caller, &stripe, customer).await?.value.payer,
    };
    audit_request(
        &api,
        &caller,
        "open_billing_portal",
        &customer.to_string(),
        &request.bytes,
    )
    .await?;
    let form = Form::of("customer", payer).with("return_url", api.return_url("/portal/billing"));
    Ok(Resource::plain(
        stripe.post("billing_portal/sessions", form, &api.draw_name()).await?,
    ))
}

/// Writes a request to the audit log. Call this before calling Stripe, so that every change at Stripe has a record.
pub(super) async fn audit_request(
    api: &Api,
    caller: &Caller,
    action: &'static str,
    subject: &str,
    content: &[u8],
) -> Result<(), ApiError> {
    let mut transaction = Transaction::default();
    transaction.audit(action, Some(subject));
    caller.commit(api, content, transaction).await
}

/// Writes a further step of a request to the audit log. A repeated request writes it again.
pub(super) async fn record_step(
    api: &Api,
    caller: &Caller,
    action: &'static str,
    subject: &str,
) -> Result<(), ApiError> {
    let mut transaction = Transaction::default();
    transaction.audit(action, Some(subject));
    api.propose(caller.one_of_many(api, transaction.command())).await?;
    Ok(())
}
