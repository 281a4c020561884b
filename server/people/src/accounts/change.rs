//! Changes a person. If an account may pass to another human, the earlier holder's credentials must stop working. So a
//! new e-mail address replaces an unused invitation link, and a move to another customer, or to or from the staff,
//! [resets the access](super::reset).

use axum::extract::State;
use ledger::command::Command;
use ledger::outcome::{Kind, Rejection};
use ledger::people::{Person as Row, Role, UpdatePerson};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::auth::role::RoleName;
use usher_api::auth::steps::Steps;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion, given};
use usher_api::http::text::{Handle, Name};
use utoipa::ToSchema;

use super::invitations::{Link, version_after};
use super::person::{as_seen, customer, named, role};
use super::person_view::{Person, view};
use super::{reset, team};
use crate::sign_up::unopened::record_leaving;
use crate::state::PeopleApi;

const REPLACE_LINK: &str = "replace link";

/// Changes to a person. Omitted fields are not changed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PersonChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    email: Option<Email>,
    name: Option<Name>,
    role: Option<RoleName>,
    /// The id or reference of a member's customer.
    customer: Option<Handle>,
    /// `true` ends all logins and links of the person and prevents new ones, and stops the API tokens that they
    /// created. `false` allows the person to sign in again, and those tokens work again.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    disabled: Option<bool>,
    /// `false` removes a lost second factor. Only the person can set up a new one, so `true` is rejected.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    totp: Option<bool>,
    /// `true` removes the person's logins, links, password, second factor, provider accounts and user tokens, revokes the
    /// API tokens that they created, and returns a new link. Use it if another person may have used the account. A move to
    /// another customer, or between a customer and the staff, always does this.
    #[serde(default)]
    reset_access: bool,
}

/// A changed person.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ChangedPerson {
    /// A new link for choosing a password. Present after a reset of the access, or if a new address made an unused link
    /// invalid. Send it only to this person. It cannot be shown again, except when this same call is repeated.
    #[serde(skip_serializing_if = "Option::is_none")]
    link: Option<String>,
    /// Whether the new link is also sent to the person by mail.
    #[serde(skip_serializing_if = "Option::is_none")]
    mailed: Option<bool>,
    #[serde(flatten)]
    person: Person,
}

/// Change a person. The last owner who can sign in cannot be demoted or disabled. A new address replaces an unused
/// invitation link. A move to another customer, or between a customer and the staff, resets the person's access. A
/// lower role stops those of their API tokens that may do more.
#[utoipa::path(
    patch, path = "/people/{id}", tag = "people", request_body = PersonChange,
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 200, description = "The updated person.", body = ChangedPerson)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_person(
    State(api): State<PeopleApi>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<PersonChange>,
) -> Result<Resource<ChangedPerson>, ApiError> {
    let person = named(&api, &caller, &text).await?;
    let reset_access = request.value.reset_access;
    let update = update(&api, &caller, &person, seen, request.value)?;
    let steps = Steps {
        api: &api,
        caller: &caller,
        content: &request.bytes,
    };
    let is_move = update.role.is_some_and(|new| new.customer() != person.role.customer());
    if is_move {
        record_leaving(&api, &person).await?;
    }
    let link = if reset_access || is_move || reset::has_begun(&steps) {
        reset::run(&steps, &person, update).await?
    } else if outdates_link(&api, &person, &update) || steps.has_run(REPLACE_LINK) {
        Some(replace_link(&steps, update).await?)
    } else {
        let command = Command::UpdatePerson(update);
        caller.change(&api, &request.bytes, command).await?;
        None
    };
    let sent = match link {
        Some(link) => link.send(&api, &caller, person.id).await,
        None => None,
    };
    let ((link, mailed), person) = (sent.unzip(), view(&api, person.id)?);
    let version = person.version;
    Ok(Resource::at_version(ChangedPerson { link, mailed, person }, version))
}

/// The change, if the caller may make it.
fn update(
    api: &Api,
    caller: &Caller,
    person: &Row,
    seen: SeenVersion,
    change: PersonChange,
) -> Result<UpdatePerson, ApiError> {
    if change.totp == Some(true) {
        return Err(ApiError::field(
            "totp",
            "only the person themselves can set up a second factor",
        ));
    }
    let role = new_role(api, caller, person, change.role, change.customer.as_ref())?;
    // These changes revoke credentials. Which ones was decided from this version of the person, so the update applies
    // only to this version.
    let is_pinned = role.is_some() || change.email.is_some() || change.reset_access;
    let checked = is_pinned.then_some(person.version).or_else(|| as_seen(caller, person));
    let expected = seen.or(change.if_version);
    if expected > Some(person.version) {
        let (kind, version) = (Kind::Person, person.version);
        return Err(Rejection::VersionConflict { kind, version }.into());
    }
    let update = UpdatePerson {
        id: person.id,
        if_version: expected.or(checked),
        email: change.email.map(Into::into),
        name: change.name.map(Into::into),
        role,
        disabled: change.disabled,
        forget_totp: change.totp == Some(false),
    };
    if let Some(email) = &update.email {
        team::check_address(api, caller, person.id, email)?;
    }
    if update.disabled == Some(true) || role.is_some_and(|new| new != person.role) {
        team::check_admin_stays(api, caller, person)?;
    }
    Ok(update)
}

fn new_role(
    api: &Api,
    caller: &Caller,
    person: &Row,
    name: Option<RoleName>,
    text: Option<&Handle>,
) -> Result<Option<Role>, ApiError> {
    if name.is_none() && text.is_none() {
        return Ok(None);
    }
    let name = name.unwrap_or_else(|| person.role.into());
    let is_member = matches!(name, RoleName::Member | RoleName::MemberAdmin);
    let named = text
        .map(|text| customer(api, caller, Some(text)))
        .transpose()?
        .flatten();
    // A member keeps their customer unless the request names another one.
    let customer = named.or(person.role.customer().filter(|_| is_member));
    role(caller, name, customer).map(Some)
}

/// Whether the person's unused link must be replaced, because it went to the old address. That is unnecessary if the
/// update disables the person, which ends the link anyway.
fn outdates_link(api: &Api, person: &Row, update: &UpdatePerson) -> bool {
    update.email.as_ref().is_some_and(|new| *new != person.email)
        && update.disabled != Some(true)
        && api.cluster().ledger(|ledger| ledger.invited_until(person.id).is_some())
}

/// Replaces the link and then applies the update. In this order, the old link never works for the changed person.
async fn replace_link(steps: &Steps<'_>, update: UpdatePerson) -> Result<Link, ApiError> {
    let replace = Link::command(steps.api, steps.caller, update.id, update.if_version.unwrap_or(0));
    let version = version_after(&steps.begin(REPLACE_LINK, replace).await?)?;
    let link = Link::new(steps.api, steps.caller, update.id, version);
    let if_version = Some(version);
    let update = Command::UpdatePerson(UpdatePerson { if_version, ..update });
    steps.run("update", update).await??;
    Ok(link)
}
