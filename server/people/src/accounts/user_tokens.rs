//! User tokens. Applications send them to acquire a seat for a person.
//!
//! Tokens are signed by the cluster and not stored. The audit log records who created one, and from which address.
//! `usher login` gets a token in exchange for a code, which the console sends to the program after the person has
//! allowed it. The code is encrypted and bound to a PKCE challenge (RFC 7636), so an intercepted code is useless
//! without the program's verifier. Any node can redeem a code from another node.

use axum::extract::State;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::PersonId;
use ledger::outcome::{Outcome, Rejection};
use ledger::people::{AllowUserToken, Person, UserTokenStep};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use usher_api::Api;
use usher_api::auth::caller::OwnCall;
use usher_api::http::code::Code;
use usher_api::http::extract::{Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::text::Challenge;
use usher_api::http::time::Timestamp;
use usher_node::cipher::Cipher;
use utoipa::ToSchema;

use super::logins::Visitor;
use super::me::find;
use super::secret_text::{LoginCode, Verifier};
use crate::identity::resets::Resets;
use crate::state::PeopleApi;

/// The default lifetime of a user token.
const LIFE: Span = Span::from_secs(30 * 86_400);

/// The allowed lifetimes.
const LIFE_SECONDS: std::ops::RangeInclusive<u64> = 60..=90 * 86_400;

/// The lifetime of a code. It is short because the waiting program redeems the code immediately.
const CODE_LIFE: Span = Span::from_secs(120);

/// A request for a user token.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewUserToken {
    /// The lifetime in seconds. Default: 30 days.
    #[schema(minimum = 60, maximum = 7_776_000)]
    expires_seconds: Option<u64>,
}

/// A new user token.
#[derive(Serialize, ToSchema)]
pub(crate) struct MadeUserToken {
    /// The token. Applications send it as `jwt_token`. It is not stored.
    token: String,
    /// The e-mail address of the token's person.
    email: String,
    /// When the token expires. It becomes invalid earlier if the person is disabled or removed, or their access is reset.
    expires_at: Timestamp,
}

/// A request for a login code.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewLoginCode {
    /// The PKCE code challenge of the program.
    challenge: Challenge,
}

/// A login code, for a program on the person's machine.
#[derive(Serialize, ToSchema)]
pub(crate) struct MadeLoginCode {
    /// The code. The program exchanges it, with its code verifier, for a user token.
    code: String,
    /// When the code expires.
    expires_at: Timestamp,
}

/// A login code with its PKCE code verifier.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RedeemedCode {
    code: LoginCode,
    verifier: Verifier,
}

/// The encrypted content of a code. The person's [`Resets`] count is appended to it.
#[derive(Serialize, Deserialize)]
struct CodeContent {
    person: [u8; PersonId::BYTES],
    expires_at_ms: u64,
}

fn cipher(api: &Api) -> Cipher {
    Cipher::new(api.lookup(), b"login code")
}

/// Create a user token for yourself. Applications send it as `jwt_token`.
#[utoipa::path(
    post, path = "/me/user-tokens", tag = "people", request_body = NewUserToken,
    responses((status = 200, description = "The token.", body = MadeUserToken)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_user_token(
    State(api): State<PeopleApi>,
    own: OwnCall,
    visitor: Visitor,
    request: MaybeJson<NewUserToken>,
) -> Result<Resource<MadeUserToken>, ApiError> {
    let life = match request.value.expires_seconds {
        None => LIFE,
        Some(seconds) if LIFE_SECONDS.contains(&seconds) => Span::from_secs(seconds),
        Some(_) => {
            let (least, most) = (LIFE_SECONDS.start(), LIFE_SECONDS.end());
            return Err(ApiError::field(
                "expires_seconds",
                format!("expected {least} to {most}"),
            ));
        }
    };
    let (person, resets) = (find(&api, own.person)?, resets_of(&api, &own)?);
    let expires_at = api.cluster().ledger(Ledger::at).after(life);
    let allow = allowed(person.id, UserTokenStep::Made, expires_at, &visitor);
    let at = record(&api, allow).await?.map_err(ApiError::from)?;
    Ok(Resource::plain(made(&api, &person, resets, at, life)))
}

/// Create a login code, with which a program on your machine can get a user token.
#[utoipa::path(
    post, path = "/me/login-codes", tag = "people", request_body = NewLoginCode,
    responses((status = 200, description = "The code.", body = MadeLoginCode)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_login_code(
    State(api): State<PeopleApi>,
    own: OwnCall,
    visitor: Visitor,
    request: Json<NewLoginCode>,
) -> Result<Resource<MadeLoginCode>, ApiError> {
    let expires_at = api.cluster().ledger(Ledger::at).after(CODE_LIFE);
    let content = CodeContent {
        person: *own.person.as_bytes(),
        expires_at_ms: expires_at.ms(),
    };
    let plain = postcard::to_vec(&(content, resets_of(&api, &own)?)).map_err(ApiError::internal)?;
    let allow = allowed(own.person, UserTokenStep::CodeGiven, expires_at, &visitor);
    record(&api, allow).await?.map_err(ApiError::from)?;
    let code = cipher(&api).encrypt(request.value.challenge.as_bytes(), &plain, api.draw());
    Ok(Resource::plain(MadeLoginCode {
        code: URL_SAFE_NO_PAD.encode(code),
        expires_at: Timestamp(expires_at),
    }))
}

/// Exchange a login code and its code verifier for a user token.
#[utoipa::path(
    post, path = "/user-tokens", tag = "people", request_body = RedeemedCode,
    responses((status = 200, description = "The token.", body = MadeUserToken)),
    extensions(("x-errors" = json!(["TOKEN_INVALID", "FORBIDDEN", "RATE_LIMITED"]))),
)]
pub(crate) async fn redeem_login_code(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<RedeemedCode>,
) -> Result<Resource<MadeUserToken>, ApiError> {
    let attempt = api.attempt_at_code(visitor.source())?;
    let RedeemedCode { code, verifier } = request.value;
    let refused = || {
        ApiError::new(
            Code::TokenInvalid,
            "Invalid login code: it has expired, belongs to another login, or is from another server. Run `usher \
             login` again.",
        )
    };
    let (id, resets) = opened(&api, &code, &verifier).ok_or_else(refused)?;
    let person = person_who_may_sign_in(&api, id, resets).await;
    let (attempt, person) = attempt.unless_unanswered(&api, person)?;
    let person = person.ok_or_else(refused)?;
    // The code was valid, so the attempt counts as successful even if a later step fails.
    attempt.succeeded(&api);
    api.limit_change(person.id)?;
    let expires_at = api.cluster().ledger(Ledger::at).after(LIFE);
    let allow = allowed(person.id, UserTokenStep::CodeRedeemed, expires_at, &visitor);
    let at = record(&api, allow).await?.map_err(|_| refused())?;
    Ok(Resource::plain(made(&api, &person, resets, at, LIFE)))
}

/// Returns the person's reset count, to put into a new token or code. The login is checked again after the count is
/// read. A reset ends the login before it raises the count, so a call that began before a reset cannot get the new
/// count.
fn resets_of(api: &Api, own: &OwnCall) -> Result<u32, ApiError> {
    let resets = api.cluster().ledger(|ledger| Resets::of(ledger, own.person));
    own.call.check_still_in(api).map(|()| resets)
}

fn allowed(person: PersonId, step: UserTokenStep, expires_at: At, visitor: &Visitor) -> AllowUserToken {
    AllowUserToken {
        person,
        step,
        expires_at,
        agent: visitor.agent(),
        address: Some(visitor.address()),
    }
}

/// Records in the audit log that a person gets a user token or a login code, before anything is signed. Returns the
/// time of the record.
async fn record(api: &Api, allow: AllowUserToken) -> Result<Result<At, Rejection>, ApiError> {
    let proposal = Proposal {
        actor: Actor::Person(allow.person),
        request: Some(api.lookup().request(b"user token", &api.draw_name(), b"")),
        not_after: Some(api.valid_until()),
        command: Command::AllowUserToken(allow),
    };
    let applied = api.cluster().propose(proposal).await?;
    Ok(match applied.outcome {
        Outcome::Rejected(rejection) => Err(rejection),
        _ => Ok(applied.at),
    })
}

/// Decrypts a code. Returns the person who created it and their reset count, if the verifier matches and the code has
/// not expired.
fn opened(api: &Api, code: &str, verifier: &str) -> Option<(PersonId, u32)> {
    let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(verifier));
    let code = URL_SAFE_NO_PAD.decode(code).ok()?;
    let plain = cipher(api).decrypt(challenge.as_bytes(), &code)?;
    let (content, resets): (CodeContent, u32) = postcard::from_bytes(&plain).ok()?;
    let is_good = At::from_ms(content.expires_at_ms) > api.cluster().ledger(Ledger::at);
    is_good.then(|| (PersonId::from_bytes(content.person), resets))
}

fn made(api: &Api, person: &Person, resets: u32, at: At, life: Span) -> MadeUserToken {
    let (token, expires_at) = api.signer().sign_user(person.id, resets, at, life);
    MadeUserToken {
        token,
        email: person.email.to_string(),
        expires_at: Timestamp(expires_at),
    }
}

/// Finds a person who is allowed to sign in, and whose reset count is still `resets`. Includes everything that was
/// acknowledged before, on any node.
pub async fn person_who_may_sign_in(api: &Api, id: PersonId, resets: u32) -> Result<Option<Person>, ApiError> {
    api.cluster().barrier().await?;
    Ok(api.cluster().ledger(|ledger| {
        let person = ledger.person(id).filter(|person| person.disabled_at.is_none());
        person.filter(|_| Resets::of(ledger, id) == resets).cloned()
    }))
}
