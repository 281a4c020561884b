//! Moves a redeemable license to its buyer: the key and an address give a mailed link, and the link gives the license to
//! a new customer with that address. The same link then signs in, or adds the license to the address's account.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{CreateCustomer, License, LicenseStatus};
use ledger::command::Command;
use ledger::id::SecretHash;
use ledger::outcome::Rejection;
use serde::{Deserialize, Serialize};
use usher_api::counting::LicenseKind;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::Json;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::KeyText;
use usher_licenses::catalogue::customers::name_from_address;
use usher_licenses::licenses::unused::is_unused;
use usher_node::documents::{CommitError, Transaction};
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::{Kind, can_send};
use utoipa::ToSchema;

use super::finish::run_steps;
use super::request::{LinkRequested, mail_later};
use crate::accounts::logins::Visitor;
use crate::accounts::secret_text::InvitationText;
use crate::sign_up::registered::{is_guest, mark_guest};
use crate::sign_up::sign_in_link::{Redeems, SignInLink};
use crate::sign_up::unopened::present_customer;
use crate::state::PeopleApi;

/// A key to redeem.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewRedemption {
    license_key: KeyText,
    email: Email,
}

/// A link that redeems a key.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RedemptionLink {
    /// The part of the link after the `#`.
    secret: InvitationText,
    /// Whether to report the result without redeeming the key.
    #[serde(default)]
    check: bool,
}

/// A license that was redeemed.
#[derive(Serialize, ToSchema)]
pub(super) struct Redemption {
    /// The new customer that has the license.
    customer_id: id::CustomerId,
    /// Whether the same link works for `/sign-in/link/preview`. It does not for the vendor's staff, for disabled
    /// people, and if the person has changed since the link was sent.
    signs_in: bool,
    /// The address that has the license.
    email: String,
    /// The name of a team that has added this address without confirmation. To open the license, the buyer leaves it.
    leaves_team: Option<String>,
}

/// A replaced key may still get seats, but not the license. A key that has expired after its use can be redeemed,
/// because its buyer needs the portal to renew it.
fn can_be_redeemed(ledger: &Ledger, license: &License, key: SecretHash) -> bool {
    let has_lapsed = is_unused(ledger, license.id) && license.expires_at.is_some_and(|end| end <= ledger.at());
    license.key == key && ledger.is_redeemable(license.id) && license.status == LicenseStatus::Active && !has_lapsed
}

/// Mail the link that redeems a key. A key that is unknown and one that is not redeemable get the same error.
#[utoipa::path(
    post, path = "/redeem", tag = "people", request_body = NewRedemption,
    responses((status = 202, description = "The same response for every address.", body = LinkRequested)),
    extensions(("x-errors" = json!(["FORBIDDEN", "RATE_LIMITED"]))),
)]
pub(super) async fn start_redemption(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewRedemption>,
) -> Result<(StatusCode, Answer<LinkRequested>), ApiError> {
    if !api.cluster().ledger(can_send) {
        let detail = "This server sends no mail, so keys cannot be redeemed. Your key works in the application anyway.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    let NewRedemption { license_key, email } = request.value;
    let key = api.lookup().license_key(license_key.0.reveal());
    let find = |ledger: &Ledger| {
        Some(
            ledger
                .license_by_key(&key)
                .filter(|it| can_be_redeemed(ledger, it, key))?
                .id,
        )
    };
    let license = visitor.source().find_standing(&api, find).await?;
    let problem = "this key cannot be redeemed; it is mistyped, withdrawn or expired, or belongs to an account already";
    let license = license.ok_or_else(|| ApiError::field("license_key", problem))?;
    api.limit_links(visitor.source().0, Kind::Redeem, &email)?;
    Ok(mail_later(
        &api,
        "redeem",
        email,
        None,
        move |ledger, request, customers| SignInLink::send_to_redeem(ledger, request, customers, (license, key)),
    ))
}

/// Redeem a key with the mailed link. Only one link can get a license. Repeating the call changes nothing.
#[utoipa::path(
    post, path = "/redeem/finish", tag = "people", request_body = RedemptionLink,
    responses((status = 200, description = "The license has moved.", body = Redemption)),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "CONFLICT", "ALREADY_EXISTS", "FORBIDDEN", "REQUEST_TOO_LATE", "RATE_LIMITED"]))),
)]
pub(super) async fn finish_redemption(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<RedemptionLink>,
) -> Result<Answer<Redemption>, ApiError> {
    let (secret, lookup) = (&request.value.secret.0, api.lookup());
    let find = |ledger: &Ledger| {
        let link = SignInLink::find(ledger, lookup, secret)?.value;
        Some((link.redeems?, link))
    };
    let found = visitor.source().find_standing(&api, find).await?;
    let (redeems, link) = found.ok_or(Rejection::InvitationInvalid)?;
    if !request.value.check {
        run_steps(&api, Actor::System, |ledger| next(ledger, lookup, secret)).await?;
    }
    Ok(Answer(api.cluster().ledger(|ledger| {
        let access = link.access(ledger);
        Redemption {
            customer_id: Id(redeems.customer),
            signs_in: access.is_some(),
            email: link.email.to_string(),
            leaves_team: access.and_then(|access| access.left_team(ledger)),
        }
    })))
}

/// Returns the next command. The move names the license's version and makes it unredeemable, so it succeeds once.
fn next(ledger: &Ledger, lookup: &LookupKey, secret: &str) -> Result<Option<Command>, CommitError> {
    let mut link = SignInLink::find(ledger, lookup, secret).ok_or(Rejection::InvitationInvalid)?;
    let redeems = link.value.redeems.ok_or(Rejection::InvitationInvalid)?;
    let (id, customer, email) = (redeems.license, redeems.customer, Arc::clone(&link.value.email));
    let license = ledger.license(id).ok_or(Rejection::InvitationInvalid)?;
    Ok(if license.customer == present_customer(ledger, customer) {
        if LicenseKind::of_seats(ledger, license.plan) == LicenseKind::Named && ledger.assigned(id) == 0 {
            let holder = lookup.address_holder(id, &email);
            return Ok(Some(Command::AssignSeat {
                license: id,
                holder,
                email,
            }));
        }
        link.value.redeems = Some(Redeems {
            is_done: true,
            ..redeems
        });
        let mut transaction = Transaction::default();
        transaction.update(&link);
        (!redeems.is_done).then(|| transaction.command())
    } else if redeems.is_done || !can_be_redeemed(ledger, license, redeems.key) {
        let problem = "this key can no longer be redeemed; if you have bought it, ask the vendor".into();
        return Err(Rejection::NotAllowed { problem }.into());
    } else if !is_guest(ledger, customer) {
        Some(mark_guest(ledger, customer).command())
    } else if ledger.customer(customer).is_none() {
        Some(Command::CreateCustomer(CreateCustomer {
            id: customer,
            name: name_from_address(&email),
            email: Some(email),
            reference: None,
        }))
    } else {
        Some(Command::MoveLicense {
            license: id,
            if_version: license.version,
            customer,
        })
    })
}
