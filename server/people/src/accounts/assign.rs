//! Assigns a named seat, and mails the person.

use axum::extract::State;
use ledger::Ledger;
use ledger::id::LicenseId;
use serde::Deserialize;
use usher_api::auth::caller::Caller;
use usher_api::counting::LicenseKind;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_licenses::licenses::assignments::{Assignment, assign};
use usher_licenses::licenses::view::named;
use usher_node::documents::Transaction;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;
use utoipa::ToSchema;

use crate::state::PeopleApi;

/// The user who gets a seat.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewAssignment {
    /// The e-mail address. Case is ignored.
    email: Email,
    /// Also mail the user instructions for getting started, at most once per license in 45 days. The mail counts
    /// towards the limit of invitations, and needs a plan with named seats.
    #[serde(default)]
    mail: bool,
}

/// Assign a seat to an e-mail address. The user does not need to have signed in before. Repeating the call changes
/// nothing.
#[utoipa::path(
    post, path = "/licenses/{id}/assign", tag = "licenses", request_body = NewAssignment,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The assigned seat.", body = Assignment)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "SEATS_ALL_ASSIGNED", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn assign_seat(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<NewAssignment>,
) -> Result<Resource<Assignment>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let NewAssignment { email, mail } = &request.value;
    let assignment = assign(&api, &caller, &request.bytes, license, email).await?;
    if *mail {
        queue_mail(&api, &caller, license, email).await;
    }
    Ok(assignment)
}

/// Queues the mail about an assigned seat. If that fails, the call still succeeds, because the seat is assigned.
async fn queue_mail(api: &PeopleApi, caller: &Caller, id: LicenseId, email: &Email) {
    let mut transaction = Transaction::default();
    let add = |ledger: &Ledger| {
        let license = ledger.license(id)?;
        let message = Message {
            customer: Some(license.customer),
            license: Some(id),
            ..Message::new(
                Kind::SeatAssigned,
                Some(email),
                &format!("/portal/licenses/{id}"),
                ledger.at(),
            )
        };
        let once = Message::id(Kind::SeatAssigned, &format!("{id} {}", &**email), 0);
        let is_named = LicenseKind::of_seats(ledger, license.plan) == LicenseKind::Named;
        Some(is_named && message.queue(ledger, &mut transaction, once))
    };
    if api.cluster().ledger(add) == Some(true)
        && caller.customer().is_none_or(|own| api.may_mail_invitation(own))
        && let Err(error) = api.worker().commit(transaction).await
    {
        tracing::info!(%error, "could not queue the mail for an assigned seat");
    }
}
