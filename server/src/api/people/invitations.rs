//! Adds people, and creates the links with which they choose a password.

use axum::extract::State;
use licensing::command::{Command, CreatePerson, NewInvitation};
use licensing::id::PersonId;
use licensing::ledger::Ledger;
use licensing::outcome::Outcome;
use licensing::time::Span;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use zeroize::Zeroizing;

use super::invitation_mail;
use super::person::{customer, named, role};
use super::person_view::{Person, view};
use crate::api::Api;
use crate::api::auth::caller::Caller;
use crate::api::auth::role::RoleName;
use crate::api::http::code::Code;
use crate::api::http::email_text::Email;
use crate::api::http::extract::{InPath, Json, MaybeJson};
use crate::api::http::problem::ApiError;
use crate::api::http::request_body::Nothing;
use crate::api::http::resource::Shown;
use crate::api::http::text::{Handle, Name};
use crate::keyed_hash::{invitation_text, setup_link};

/// The lifetime of an invitation.
const INVITATION_LIFE: Span = Span::from_secs(7 * 86_400);

/// A person with a link for choosing a password. The link is shown only once.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PersonWithLink {
    /// The complete link. Anyone who has it can sign in as this person, so send it only to them. It works once and
    /// cannot be shown again, except when this same call is repeated.
    link: String,
    /// Whether the link is also sent to the person by mail.
    mailed: bool,
    #[serde(flatten)]
    person: Person,
}

/// A person to add.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPerson {
    email: Email,
    name: Name,
    role: RoleName,
    /// The id or reference of a member's customer.
    customer: Option<Handle>,
}

/// Create a person. Only this response contains the link for choosing a password.
#[utoipa::path(
    post, path = "/people", tag = "people", request_body = NewPerson, security(("api_token" = [])),
    responses((status = 201, description = "The person with the link.", body = PersonWithLink)),
)]
pub(crate) async fn create_person(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewPerson>,
) -> Result<Shown<PersonWithLink>, ApiError> {
    api.cluster().barrier().await?;
    let new = request.value;
    let customer = customer(&api, &caller, new.customer.as_ref())?;
    let id = PersonId::from_bytes(caller.derive(&api, "id"));
    let link = Link::new(&api, &caller, id, 1);
    let command = Command::CreatePerson(CreatePerson {
        id,
        email: new.email.into(),
        name: new.name.into(),
        role: role(&caller, new.role, customer)?,
        invitation: link.invitation(&api),
    });
    caller.change(&api, &request.bytes, command).await?;
    Ok(link.answer(&api, &caller, id).await?.created(&format!("/people/{id}")))
}

/// Create a new link for choosing a password, if the first one has expired or the person forgot their password. Earlier
/// links stop working; the current password remains valid until the link is used.
#[utoipa::path(
    post, path = "/people/{id}/invitation", tag = "people", security(("api_token" = [])),
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 200, description = "The person with the link.", body = PersonWithLink)),
)]
pub(crate) async fn invite_person(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Shown<PersonWithLink>, ApiError> {
    let person = named(&api, &caller, &text).await?;
    let next = person.version.saturating_add(1);
    let command = Command::CreateInvitation {
        person: Some(person.id),
        if_version: Some(person.version),
        invitation: Link::new(&api, &caller, person.id, next).invitation(&api),
    };
    match caller.change(&api, &request.bytes, command).await? {
        // A repeated call gets the outcome of the first one, even if the person has changed since.
        Outcome::Changed { version } => {
            Link::new(&api, &caller, person.id, version)
                .answer(&api, &caller, person.id)
                .await
        }
        other => Err(ApiError::internal(format!(
            "unexpected outcome of an invitation: {other:?}"
        ))),
    }
}

/// The link that a call creates. Repeating the call gives the same link.
struct Link {
    secret: Zeroizing<String>,
}

impl Link {
    /// The link that is set with the person's version `version`. Versions only increase, so a link is never issued
    /// twice.
    fn new(api: &Api, caller: &Caller, person: PersonId, version: u32) -> Self {
        let of = [&person.as_bytes()[..], &version.to_be_bytes()].concat();
        Self {
            secret: invitation_text(&caller.derive_of(api, "invitation", &of)),
        }
    }

    fn invitation(&self, api: &Api) -> NewInvitation {
        NewInvitation {
            secret: api.lookup().invitation(&self.secret),
            expires_at: api.cluster().ledger(Ledger::at).after(INVITATION_LIFE),
        }
    }

    async fn answer(&self, api: &Api, caller: &Caller, person: PersonId) -> Result<Shown<PersonWithLink>, ApiError> {
        let hash = api.lookup().invitation(&self.secret);
        if api.cluster().ledger(|ledger| ledger.invitation(&hash).is_none()) {
            let detail = "The link from this call was used or replaced and is no longer valid. Send a new \
                          Idempotency-Key to create another.";
            return Err(ApiError::new(Code::Conflict, detail));
        }
        let mailed = invitation_mail::queue(api, caller, person, &self.secret).await;
        let person = view(api, person)?;
        let version = person.version;
        let link = setup_link(&api.own_url(), &self.secret).to_string();
        Ok(Shown::at_version(PersonWithLink { link, mailed, person }, version))
    }
}
