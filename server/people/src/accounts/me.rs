//! The caller's own account: profile, password and second factor.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{ApiTokenId, PersonId};
use ledger::outcome::Kind as RowKind;
use ledger::people::{Person, UpdatePerson};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::{Caller, OwnCall, Who};
use usher_api::auth::lookup_limit::Source;
use usher_api::auth::role::RoleName;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::text::Name;
use utoipa::ToSchema;
use zeroize::Zeroizing;

use super::api_tokens::Scope;
use super::secret_text::{Code6, NewPassword, PasswordText, TotpSecret};
use crate::identity::password::Typed;
use crate::identity::totp::Secret;
use crate::sign_up::opening::UNCHOSEN_PASSWORD;
use crate::state::PeopleApi;

/// The caller.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Me {
    kind: Kind,
    /// The person's id, or the token's.
    id: String,
    /// The person's name, or the token's.
    name: String,
    /// The person's e-mail address.
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<String>,
    /// The caller's role.
    role: RoleName,
    /// The caller's customer.
    #[serde(skip_serializing_if = "Option::is_none")]
    customer: Option<id::CustomerId>,
    /// The scopes of a token.
    #[serde(skip_serializing_if = "Option::is_none")]
    scopes: Option<Vec<Scope>>,
    /// Whether the person has a second factor.
    #[serde(skip_serializing_if = "Option::is_none")]
    totp: Option<bool>,
    /// `true` for a person who signs in by mailed link and has never chosen a password. Otherwise it is missing.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    by_link_only: bool,
}

/// The kind of caller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    /// A person of the vendor.
    Operator,
    /// A member of a customer.
    Member,
    /// An API token.
    Token,
}

impl Me {
    pub(crate) fn person(person: &Person) -> Self {
        let customer = person.role.customer();
        Self {
            kind: if customer.is_some() {
                Kind::Member
            } else {
                Kind::Operator
            },
            id: person.id.to_string(),
            name: person.name.to_string(),
            email: Some(person.email.to_string()),
            role: person.role.into(),
            customer: customer.map(Id),
            scopes: None,
            totp: Some(person.totp.is_some()),
            by_link_only: person.password.as_deref() == Some(UNCHOSEN_PASSWORD),
        }
    }

    fn token(ledger: &Ledger, caller: &Caller, id: ApiTokenId) -> Option<Self> {
        let token = ledger.api_token(id)?;
        Some(Self {
            kind: Kind::Token,
            id: id.to_string(),
            name: token.name.to_string(),
            email: None,
            role: caller.role().into(),
            customer: caller.customer().map(Id),
            scopes: Some(vec![Scope::of(token.scope)]),
            totp: None,
            by_link_only: false,
        })
    }
}

/// Changes to your own account.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MyChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    name: Option<Name>,
}

/// A change of the password.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PasswordChange {
    /// The current password.
    old: PasswordText,
    new: NewPassword,
}

/// The set-up of a second factor, in two calls. The first, with only the password, returns a secret for the
/// authenticator app. The second, with that secret and a code from the app, enables it.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TotpChange {
    password: PasswordText,
    /// The secret from the first call.
    secret: Option<TotpSecret>,
    /// A code from the authenticator app.
    code: Option<Code6>,
}

/// The state of the set-up of a second factor.
#[derive(Serialize, ToSchema)]
pub(crate) struct TotpSetup {
    /// Whether the second factor is enabled.
    enabled: bool,
    /// The secret for the authenticator app. It is only stored after a code has confirmed it, and cannot be read again.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<String>,
    /// The secret as an `otpauth://` URI, for a QR code.
    #[serde(skip_serializing_if = "Option::is_none")]
    uri: Option<String>,
}

/// The password, as confirmation.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PasswordProof {
    password: PasswordText,
}

/// Finds a person in this node's ledger.
pub(crate) fn find(api: &Api, id: PersonId) -> Result<Person, ApiError> {
    let person = api.cluster().ledger(|ledger| ledger.person(id).cloned());
    person.ok_or_else(|| not_found(RowKind::Person))
}

/// Get the caller: the signed-in person, or the API token.
#[utoipa::path(
    get, path = "/me", tag = "people",
    responses((status = 200, description = "The caller.", body = Me)),
)]
pub(crate) async fn get_me(State(api): State<PeopleApi>, caller: Caller, _: NoQuery) -> Result<Resource<Me>, ApiError> {
    let me = api.cluster().ledger(|ledger| match caller.who() {
        Who::Person(id, _) => ledger
            .person(id)
            .map(|person| (Me::person(person), Some(person.version))),
        Who::Token(id) => Me::token(ledger, &caller, id).map(|me| (me, None)),
    });
    let (me, version) = me.ok_or_else(|| not_found(RowKind::Person))?;
    Ok(match version {
        Some(version) => Resource::at_version(me, version),
        None => Resource::plain(me),
    })
}

/// Change your own name.
#[utoipa::path(
    patch, path = "/me", tag = "people", request_body = MyChange,
    responses((status = 200, description = "The updated caller.", body = Me)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_me(
    State(api): State<PeopleApi>,
    own: OwnCall,
    seen: SeenVersion,
    request: Json<MyChange>,
) -> Result<Resource<Me>, ApiError> {
    let (person, if_version) = (find(&api, own.person)?, seen.or(request.value.if_version));
    let name: Option<Arc<str>> = request.value.name.map(Into::into);
    if name.as_ref().is_none_or(|name| *name == person.name) && if_version.is_none_or(|seen| seen == person.version) {
        return Ok(Resource::at_version(Me::person(&person), person.version));
    }
    let command = Command::UpdatePerson(UpdatePerson {
        id: own.person,
        if_version,
        email: None,
        name,
        role: None,
        disabled: None,
        forget_totp: false,
    });
    own.call.change(&api, &request.bytes, command).await?;
    let person = find(&api, own.person)?;
    Ok(Resource::at_version(Me::person(&person), person.version))
}

/// Change your password. All your other logins end.
#[utoipa::path(
    put, path = "/me/password", tag = "people", request_body = PasswordChange,
    responses((status = 204, description = "The password is changed.")),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_password(
    State(api): State<PeopleApi>,
    own: OwnCall,
    source: Source,
    request: Json<PasswordChange>,
) -> Result<StatusCode, ApiError> {
    let PasswordChange { old, new } = request.value;
    let person = proven(&api, source, &own, "old", old.0).await?;
    let command = Command::SetPassword {
        person: own.person,
        if_version: person.version,
        password: api.hash_password(new.0).await?,
        keep: Some(own.login),
    };
    own.call.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Set up a second factor.
#[utoipa::path(
    post, path = "/me/totp", tag = "people", request_body = TotpChange,
    responses((status = 200, description = "The secret for the authenticator app, or `enabled`.", body = TotpSetup)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn set_up_totp(
    State(api): State<PeopleApi>,
    own: OwnCall,
    source: Source,
    request: Json<TotpChange>,
) -> Result<Resource<TotpSetup>, ApiError> {
    let TotpChange { password, secret, code } = request.value;
    let person = proven(&api, source, &own, "password", password.0).await?;
    let Some(secret) = secret else {
        if code.is_some() {
            return Err(ApiError::field("secret", "missing; send the secret for this code"));
        }
        let secret = Secret::new(api.draw());
        return Ok(Resource::plain(TotpSetup {
            enabled: false,
            uri: Some(uri(&person, &secret)),
            secret: Some(secret.reveal().to_string()),
        }));
    };
    let code = code.ok_or_else(|| ApiError::field("code", "missing; send a code from the authenticator app"))?;
    let step = secret.0.step_of(&code, api.unix_ms());
    let step = step.ok_or_else(|| ApiError::field("code", "wrong code; check the clock of the device"))?;
    let encrypted = secret.0.encrypt(api.lookup(), own.person, api.draw());
    let command = Command::SetTotp {
        person: own.person,
        if_version: person.version,
        totp: Some((encrypted, step)),
    };
    own.call.change(&api, &request.bytes, command).await?;
    Ok(Resource::plain(TotpSetup {
        enabled: true,
        secret: None,
        uri: None,
    }))
}

/// Remove the second factor.
#[utoipa::path(
    delete, path = "/me/totp", tag = "people", request_body = PasswordProof,
    responses((status = 204, description = "The second factor is removed.")),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn remove_totp(
    State(api): State<PeopleApi>,
    own: OwnCall,
    source: Source,
    request: Json<PasswordProof>,
) -> Result<StatusCode, ApiError> {
    let person = proven(&api, source, &own, "password", request.value.password.0).await?;
    let command = Command::SetTotp {
        person: own.person,
        if_version: person.version,
        totp: None,
    };
    own.call.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Verifies the caller's password. Security settings require it, so that someone else at an unlocked browser cannot
/// change them.
async fn proven(
    api: &PeopleApi,
    source: Source,
    own: &OwnCall,
    field: &str,
    password: Typed,
) -> Result<Person, ApiError> {
    let person = find(api, own.person)?;
    let attempt = api.attempt(source, &person.email)?;
    if api.password_matches(password, person.password.clone()).await? {
        attempt.succeeded(api);
        Ok(person)
    } else {
        Err(ApiError::field(field, "wrong password"))
    }
}

/// The `otpauth://` URI for authenticator apps.
fn uri(person: &Person, secret: &Secret) -> String {
    let label = percent_encoding::utf8_percent_encode(&person.email, percent_encoding::NON_ALPHANUMERIC);
    let text: Zeroizing<String> = secret.reveal();
    format!("otpauth://totp/usher:{label}?secret={}&issuer=usher", &**text)
}
