//! Lets a guest correct the address that they mistyped on Stripe's page. Otherwise they could never open the portal.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{Customer, UpdateCustomer};
use ledger::command::{Command, Proposal};
use ledger::id::LicenseId;
use ledger::outcome::Outcome;
use serde::Deserialize;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_node::documents::{self, Transaction};
use usher_node::encrypted::Encrypted;
use usher_notices::mail::message::Message;
use usher_notices::mail::{self, Mail, Notice};
use usher_people::sign_up::unopened::is_unopened;
use utoipa::ToSchema;

use super::connection::conflict;
use super::guests::{Guest, GuestPurchase, fetch};
use super::state::BillingApi;
use crate::stripe::client::{Form, is_id};
use crate::stripe::objects::Created;

/// Each correction sends a mail to an address that nobody has confirmed, so a customer gets only a few.
const VERSION_MAX: u32 = 3;

/// The right address of a guest.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct GuestAddress {
    email: Email,
}

/// Correct the address of a purchase without an account, and mail the key there. The call needs the purchase's cookie.
/// It works three times, while the key is shown and nobody has signed in.
#[utoipa::path(
    put, path = "/shop/purchases/{id}/email", tag = "billing", request_body = GuestAddress,
    params(("id" = String, Path, description = "The purchase's id.")),
    responses((status = 200, description = "The purchase.", body = GuestPurchase)),
    extensions(("x-errors" = json!([
        "NOT_FOUND", "FORBIDDEN", "CONFLICT", "RATE_LIMITED", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn correct_guest_address(
    State(api): State<BillingApi>,
    guest: Guest,
    InPath(id): InPath,
    request: Json<GuestAddress>,
) -> Result<Answer<GuestPurchase>, ApiError> {
    let (mut purchase, stripe, payer) = fetch(&api, guest, id).await?;
    let (email, closed) = (request.value.email, || {
        conflict("The address can no longer be changed here. Ask the vendor.")
    });
    let (license, key) = purchase
        .license
        .as_ref()
        .map(|it| (it.id.0, &it.key))
        .ok_or_else(closed)?;
    let buyer = |ledger: &Ledger| {
        let customer = ledger.customer(ledger.license(license)?.customer)?;
        is_unopened(ledger, customer.id).then(|| customer.clone())
    };
    let before = api.cluster().ledger(buyer).ok_or_else(closed)?;
    if before.email.as_deref() != Some(&*email) {
        if before.version > VERSION_MAX {
            return Err(closed());
        }
        if let Some(payer) = payer.filter(|payer| is_id(payer)) {
            let (path, form) = (format!("customers/{payer}"), Form::of("email", &*email));
            stripe.post::<Created>(&path, form, &api.draw_name()).await?;
        }
        replace_address(&api, license, &before, &email).await?;
    }
    // A repeated call queues the same mail, which is sent once.
    let mail = Mail {
        customer: before.id,
        license,
        object: mail_object(license, &email),
        attempt: 0,
        notice: Notice::Key {
            key: Some(Encrypted::new(api.lookup(), key)),
            trial_ends_at: None,
        },
    };
    let mut transaction = Transaction::default();
    api.cluster()
        .ledger(|ledger| mail::queue(ledger, &mut transaction, mail));
    api.billing().commit(transaction).await?;
    purchase.mailed = api.cluster().ledger(|ledger| is_mailed_again(ledger, license, &email)) == Some(true);
    purchase.email = Some(email.to_string());
    Ok(Answer(purchase))
}

fn mail_object(license: LicenseId, email: &str) -> String {
    format!("{license} {email}")
}

/// Whether the key is mailed to a corrected address; `None` if no mail was queued for such a correction.
pub(super) fn is_mailed_again(ledger: &Ledger, license: LicenseId, email: &str) -> Option<bool> {
    let id = Message::id(mail::Kind::Key, &mail_object(license, email), 0);
    documents::exists::<Message>(ledger, id).then(|| Message::is_mailed(ledger, id))
}

/// Also replaces the address in the customer's name and on a named seat, where the purchase has put it.
async fn replace_address(api: &BillingApi, license: LicenseId, before: &Customer, email: &str) -> Result<(), ApiError> {
    let change = Command::UpdateCustomer(UpdateCustomer {
        id: before.id,
        if_version: Some(before.version),
        name: (before
            .email
            .as_ref()
            .filter(|old| old.eq_ignore_ascii_case(&before.name)))
        .map(|_| email.into()),
        email: Some(Some(email.into())),
        reference: None,
    });
    if let Outcome::Rejected(why) = api.propose(Proposal::by_system(change)).await?.outcome {
        return Err(why.into());
    }
    api.cluster().barrier().await?;
    move_seat(api, license, before.email.clone()).await
}

/// Moves a named seat from the buyer's former address to the present one.
pub(crate) async fn move_seat(api: &BillingApi, license: LicenseId, from: Option<Arc<str>>) -> Result<(), ApiError> {
    if let Some(email) = from {
        let holder = api.lookup().address_holder(license, &email);
        if api
            .cluster()
            .ledger(|ledger| ledger.assignment(license, holder).is_some())
        {
            let unassign = Command::UnassignSeat { license, holder, email };
            api.propose(Proposal::by_system(unassign)).await?;
            api.billing().seat_buyer(license).await;
        }
    }
    Ok(())
}
