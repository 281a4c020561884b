//! Adds people, and creates the links with which they choose a password.
//!
//! A link's creator has seen it, so it works only while they may invite that person. Its secret ends with the creator's
//! id. The ledger stores the hash of the whole secret, so that id cannot be changed or left out.

use axum::extract::State;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::Command;
use ledger::id::{PersonId, SecretHash};
use ledger::outcome::Outcome;
use ledger::people::{CreatePerson, Invitation, NewInvitation, Role};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::api_token;
use usher_api::auth::caller::Caller;
use usher_api::auth::role::RoleName;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_api::http::text::{Handle, Name};
use usher_node::keyed_hash::{invitation_text, setup_link};
use utoipa::ToSchema;
use zeroize::Zeroizing;

use super::person::{customer, named, role};
use super::person_view::{Person, view};
use super::{invitation_mail, team};
use crate::identity::resets::Resets;
use crate::state::PeopleApi;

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
    post, path = "/people", tag = "people", request_body = NewPerson,
    responses((status = 201, description = "The person with the link.", body = PersonWithLink)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_person(
    State(api): State<PeopleApi>,
    caller: Caller,
    request: Json<NewPerson>,
) -> Result<Resource<PersonWithLink>, ApiError> {
    api.cluster().barrier().await?;
    let new = request.value;
    let customer = customer(&api, &caller, new.customer.as_ref())?;
    let id = PersonId::from_bytes(caller.derive(&api, "id"));
    let link = Link::new(&api, &caller, id, 1);
    let create = CreatePerson {
        id,
        email: new.email.into(),
        name: new.name.into(),
        role: role(&caller, new.role, customer)?,
        invitation: link.invitation(&api),
    };
    team::check_size(&api, &caller, id)?;
    team::check_address(&api, &caller, id, &create.email)?;
    caller
        .change(&api, &request.bytes, Command::CreatePerson(create))
        .await?;
    Ok(link.answer(&api, &caller, id).await?.created(&format!("/people/{id}")))
}

/// Create a new link for choosing a password, if the first one has expired or the person forgot their password. Earlier
/// links stop working; the current password remains valid until the link is used.
#[utoipa::path(
    post, path = "/people/{id}/invitation", tag = "people",
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 200, description = "The person with the link.", body = PersonWithLink)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn invite_person(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<PersonWithLink>, ApiError> {
    let person = named(&api, &caller, &text).await?;
    let command = Link::command(&api, &caller, person.id, person.version);
    // A repeated call gets the outcome of the first one, even if the person has changed since.
    let version = version_after(&caller.change(&api, &request.bytes, command).await?)?;
    let link = Link::new(&api, &caller, person.id, version);
    link.answer(&api, &caller, person.id).await
}

/// The person's version after a command that changed them.
pub(super) fn version_after(outcome: &Outcome) -> Result<u32, ApiError> {
    match outcome {
        Outcome::Changed { version } => Ok(*version),
        other => Err(ApiError::internal(format!("unexpected outcome of a change: {other:?}"))),
    }
}

/// Returns the invitation with this secret and its hash, if it can be used.
pub(super) fn usable<'a>(ledger: &'a Ledger, secret: &str, hash: &SecretHash) -> Option<&'a Invitation> {
    let invitation = ledger.invitation(hash)?;
    let Some(start) = secret.find("_per_") else {
        return Some(invitation);
    };
    let (id, _) = secret[start + 1..].rsplit_once('_')?;
    let (creator, invited) = (ledger.person(id.parse().ok()?)?, ledger.person(invitation.person?)?);
    let may_invite =
        creator.role == Role::Owner || Some(creator.role) == invited.role.customer().map(Role::MemberAdmin);
    let is_trusted = may_invite && secret[start..] == suffix(ledger, creator.id);
    (creator.disabled_at.is_none() && (is_trusted || creator.id == invited.id)).then_some(invitation)
}

/// The end of a link's secret. It names the creator, and how often their access was reset.
fn suffix(ledger: &Ledger, creator: PersonId) -> String {
    format!("_{creator}_{}", Resets::of(ledger, creator))
}

/// The link that a call creates. Repeating the call gives the same link.
pub(super) struct Link {
    secret: Zeroizing<String>,
}

impl Link {
    /// Derives the link that is created together with version `version` of the person. Versions only increase, so a
    /// link is never issued twice.
    pub(super) fn new(api: &Api, caller: &Caller, person: PersonId, version: u32) -> Self {
        let of = [&person.as_bytes()[..], &version.to_be_bytes()].concat();
        let random = invitation_text(&caller.derive_of(api, "invitation", &of));
        let creator = match caller.who().actor() {
            Actor::Person(person) => Some(person),
            Actor::Token(token) => api.cluster().ledger(|ledger| api_token::creator(ledger, token)),
            Actor::System | Actor::Client => None,
        };
        let creator = creator.map_or_default(|id| api.cluster().ledger(|ledger| suffix(ledger, id)));
        Self {
            secret: Zeroizing::new([random.as_str(), &creator].concat()),
        }
    }

    /// The command that gives a person at this version a new link.
    pub(super) fn command(api: &Api, caller: &Caller, person: PersonId, version: u32) -> Command {
        Command::CreateInvitation {
            person: Some(person),
            if_version: Some(version),
            invitation: Self::new(api, caller, person, version.saturating_add(1)).invitation(api),
        }
    }

    fn invitation(&self, api: &Api) -> NewInvitation {
        NewInvitation {
            secret: api.lookup().invitation(&self.secret),
            expires_at: api.cluster().ledger(Ledger::at).after(INVITATION_LIFE),
        }
    }

    /// Mails the link. Returns its URL and whether the mail will be sent; `None` if the link was used or replaced.
    pub(super) async fn send(&self, api: &PeopleApi, caller: &Caller, person: PersonId) -> Option<(String, bool)> {
        let hash = api.lookup().invitation(&self.secret);
        api.cluster().ledger(|ledger| ledger.invitation(&hash).map(drop))?;
        let mailed = invitation_mail::queue(api, caller, person, &self.secret).await;
        Some((setup_link(&api.own_url(), &self.secret).to_string(), mailed))
    }

    async fn answer(
        &self,
        api: &PeopleApi,
        caller: &Caller,
        person: PersonId,
    ) -> Result<Resource<PersonWithLink>, ApiError> {
        let Some((link, mailed)) = self.send(api, caller, person).await else {
            let detail = "The link from this call was used or replaced and is no longer valid. Send a new \
                          Idempotency-Key to create another.";
            return Err(ApiError::new(Code::Conflict, detail));
        };
        let person = view(api, person)?;
        let version = person.version;
        Ok(Resource::at_version(PersonWithLink { link, mailed, person }, version))
    }
}
