//! Logins with a password, and a code if the person has a second factor. A login is a cookie.

use std::net::IpAddr;
use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::{FromRequestParts, State};
use axum::http::header::{LOCATION, SET_COOKIE, USER_AGENT};
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{AppendHeaders, IntoResponse, Response};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{LoginId, encode_base32};
use ledger::outcome::{Kind, Outcome};
use ledger::people::{Login as Row, Person, SignIn};
use ledger::time::Span;
use pasted::name;
use raft::ProposeError;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::OwnCall;
use usher_api::auth::lookup_limit::Source;
use usher_api::auth::same_site;
use usher_api::http::code::Code;
use usher_api::http::cookie::Cookie;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json, MaybeJson, NoQuery};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::time::Timestamp;
use usher_api::{Api, BASE};
use utoipa::ToSchema;
use zeroize::Zeroizing;

use super::me::Me;
use super::secret_text::{Code6, PasswordText};
use crate::identity::password::{Failed, Typed};
use crate::identity::totp::Secret;
use crate::state::PeopleApi;

/// The lifetime of a login.
pub(crate) const LIFE: Span = Span::from_secs(7 * 86_400);

/// How many characters of the `User-Agent` header are stored.
const AGENT_CHARS_MAX: usize = 200;

/// The credentials.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewLogin {
    email: Email,
    password: PasswordText,
    /// The code from the authenticator app, if the account has a second factor.
    totp: Option<Code6>,
}

/// A login, without its secret.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Login {
    id: id::LoginId,
    created_at: Timestamp,
    /// When the login expires.
    expires_at: Timestamp,
    /// When the login was last used, accurate to a few minutes.
    used_at: Timestamp,
    /// The browser's `User-Agent`.
    agent: Option<String>,
    /// The IP address.
    address: Option<String>,
    /// Whether this call was made with this login.
    current: bool,
}

/// All logins of a person.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Logins {
    items: Vec<Login>,
}

impl Login {
    fn of(login: &Row, current: LoginId) -> Self {
        Self {
            id: Id(login.id),
            created_at: Timestamp(login.created_at),
            expires_at: Timestamp(login.expires_at),
            used_at: Timestamp(login.used_at),
            agent: login.agent.as_deref().map(str::to_owned),
            address: login.address.as_deref().map(str::to_owned),
            current: login.id == current,
        }
    }
}

/// A user who is not signed in yet.
#[derive(Debug)]
pub(crate) struct Visitor {
    source: Source,
    agent: Option<Arc<str>>,
}

impl Visitor {
    /// Creates a visitor without the same-site check, for redirects from identity providers.
    pub(crate) fn of(parts: &Parts) -> Self {
        let agent = parts.headers.get(USER_AGENT).and_then(|value| value.to_str().ok());
        let agent: Option<String> = agent.map(|text| text.chars().take(AGENT_CHARS_MAX).collect());
        Self {
            source: Source::of(parts),
            agent: agent
                .filter(|text| !text.is_empty() && !text.chars().any(char::is_control))
                .map(Into::into),
        }
    }

    /// The source address.
    pub(crate) const fn source(&self) -> Source {
        self.source
    }

    /// The source address as text, for the audit log.
    pub(crate) fn address(&self) -> Arc<str> {
        self.source.0.to_string().into()
    }

    /// The browser's `User-Agent`.
    pub(crate) fn agent(&self) -> Option<Arc<str>> {
        self.agent.clone()
    }
}

impl FromRequestParts<PeopleApi> for Visitor {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &PeopleApi) -> Result<Self, ApiError> {
        same_site::check_stranger(parts)?;
        Ok(Self::of(parts))
    }
}

/// An attempt to sign in or to redeem a code. It counts as failed until [`succeeded`](Self::succeeded) is called.
#[must_use]
pub struct Attempt {
    source: IpAddr,
    at: Guessed,
}

/// The kind of secret that the attempt could be guessing.
enum Guessed {
    /// A password or an identity, with the account if it is known in advance.
    Login(Option<[u8; 32]>),
    /// A code for a user token.
    Code,
}

impl Attempt {
    /// Removes the attempt from the failure counters.
    pub(crate) fn succeeded(self, api: &PeopleApi) {
        match self.at {
            Guessed::Code => api.failed.codes.give_back(self.source),
            Guessed::Login(account) => {
                api.failed.by_source.give_back(self.source);
                if let Some(account) = account {
                    api.failed.by_account.give_back(account);
                }
            }
        }
    }

    /// Returns the result of a cluster operation during the attempt. If the operation failed, the attempt does not
    /// count as a failed sign-in.
    pub(crate) fn unless_unanswered<T>(
        self,
        api: &PeopleApi,
        answer: Result<T, ApiError>,
    ) -> Result<(Self, T), ApiError> {
        match answer {
            Ok(answer) => Ok((self, answer)),
            Err(error) => {
                self.succeeded(api);
                Err(error)
            }
        }
    }
}

impl PeopleApi {
    /// Starts an attempt with a password, unless this address or account has too many failures.
    pub fn attempt(&self, Source(source): Source, email: &str) -> Result<Attempt, ApiError> {
        let now_ms = self.boot_ms();
        let account = self.lookup().account(email);
        let attempt = self.attempt_from(Source(source))?;
        if let Err(wait) = self.failed.by_account.take(account, now_ms) {
            attempt.succeeded(self);
            return Err(self.too_many_failed(wait));
        }
        Ok(Attempt {
            source,
            at: Guessed::Login(Some(account)),
        })
    }

    /// Starts an attempt whose account is not known yet.
    pub(crate) fn attempt_from(&self, Source(source): Source) -> Result<Attempt, ApiError> {
        let now_ms = self.boot_ms();
        let taken = self.failed.by_source.take(source, now_ms);
        taken.map_err(|wait| self.too_many_failed(wait))?;
        Ok(Attempt {
            source,
            at: Guessed::Login(None),
        })
    }

    /// Starts an attempt with a login code. It has its own limit, so that failed codes do not block sign-ins with a
    /// password, or the reverse.
    pub(crate) fn attempt_at_code(&self, Source(source): Source) -> Result<Attempt, ApiError> {
        let now_ms = self.boot_ms();
        let taken = self.failed.codes.take(source, now_ms);
        taken.map_err(|wait| self.too_many_failed(wait))?;
        Ok(Attempt {
            source,
            at: Guessed::Code,
        })
    }

    fn too_many_failed(&self, wait: Span) -> ApiError {
        self.metrics().rate_limited();
        let detail = format!("Too many failed sign-ins. Try again in {} s.", wait.secs_ceil());
        ApiError::new(Code::RateLimited, detail).retry_after(wait)
    }

    /// Whether a password matches a hash. Without a hash the result is false after the same time, so that the duration
    /// does not reveal whether an account exists.
    pub(crate) async fn password_matches(&self, password: Typed, known: Option<Arc<str>>) -> Result<bool, ApiError> {
        self.passwords.matches(password, known).await.map_err(failed)
    }

    pub(crate) async fn hash_password(&self, password: Typed) -> Result<Arc<str>, ApiError> {
        self.passwords.hash(password, self.draw()).await.map_err(failed)
    }
}

fn failed(failed: Failed) -> ApiError {
    match failed {
        Failed::Busy => ProposeError::Overloaded.into(),
        Failed::Internal(cause) => ApiError::internal(cause),
    }
}

/// Sign in. The response contains the person and sets a cookie for further calls: `__Host-usher_login` over TLS, or
/// `usher_login` over plain HTTP on loopback.
#[utoipa::path(
    post, path = "/logins", tag = "people", request_body = NewLogin,
    responses((status = 201, description = "The signed-in person, with the cookie in `Set-Cookie`.", body = Me)),
    extensions(("x-errors" = json!([
        "SIGN_IN_REFUSED", "TOTP_REQUIRED", "FORBIDDEN", "REQUEST_TOO_LATE", "RATE_LIMITED",
    ]))),
)]
pub(crate) async fn sign_in(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewLogin>,
) -> Result<Response, ApiError> {
    let NewLogin { email, password, totp } = request.value;
    let is_stored = |email: &str| api.cluster().ledger(|ledger| ledger.person_by_email(email).is_some());
    let email = email.stored(is_stored);
    let attempt = api.attempt(visitor.source, email)?;
    // The barrier runs for unknown addresses too, so that the duration does not reveal whether an account exists.
    let barrier = api.cluster().barrier().await.map_err(Into::into);
    let (attempt, ()) = attempt.unless_unanswered(&api, barrier)?;
    let person = api.cluster().ledger(|ledger| ledger.person_by_email(email).cloned());
    let person = person.filter(|person| person.disabled_at.is_none());
    let known = person.as_ref().and_then(|person| person.password.clone());
    let matches = api.password_matches(password.0, known).await?;
    let Some(person) = person.filter(|_| matches) else {
        return Err(refused());
    };
    let (attempt, totp_step) = check_second_factor(&api, attempt, &person, totp)?;
    // Hitting the team's rate limit does not count as a failed sign-in, because the password was correct.
    let (attempt, ()) = attempt.unless_unanswered(&api, api.limit_change(person.id))?;
    let (login, cookie) = begin_login(&api, &visitor, &person, totp_step).await?;
    attempt.succeeded(&api);
    let location = HeaderValue::try_from(format!("{BASE}/logins/{login}")).map_err(ApiError::internal)?;
    let headers = AppendHeaders([(SET_COOKIE, cookie), (LOCATION, location)]);
    Ok((StatusCode::CREATED, headers, Answer(Me::person(&person))).into_response())
}

/// Creates a login for a person whose credentials were checked, and returns it with its cookie.
pub(crate) async fn begin_login(
    api: &Api,
    visitor: &Visitor,
    person: &Person,
    totp_step: Option<u64>,
) -> Result<(LoginId, HeaderValue), ApiError> {
    let login = LoginId::from_bytes(api.draw());
    let secret: Zeroizing<String> = Zeroizing::new(encode_base32(&api.draw::<20>()));
    let command = Command::SignIn(SignIn {
        login,
        secret: api.lookup().login(&secret),
        person: person.id,
        version: person.version,
        totp_step,
        expires_at: api.cluster().ledger(Ledger::at).after(LIFE),
        agent: visitor.agent(),
        address: Some(visitor.address()),
    });
    let proposal = Proposal {
        actor: Actor::Person(person.id),
        request: Some(api.lookup().request(b"sign in", &secret, b"")),
        not_after: Some(api.valid_until()),
        command,
    };
    if let Outcome::Rejected(rejection) = api.cluster().propose(proposal).await?.outcome {
        return Err(rejection.into());
    }
    api.cluster()
        .barrier()
        .await
        .map_err(|_| ProposeError::OutcomeUnknown)?;
    Ok((login, Cookie::LOGIN.set(api, &secret, LIFE)?))
}

/// Returns the time step of the code, if the person has a second factor. A wrong code fails the attempt; a missing one
/// does not.
pub(crate) fn check_second_factor(
    api: &PeopleApi,
    attempt: Attempt,
    person: &Person,
    code: Option<Code6>,
) -> Result<(Attempt, Option<u64>), ApiError> {
    let Some(totp) = &person.totp else {
        return Ok((attempt, None));
    };
    let Some(code) = code else {
        attempt.succeeded(api);
        return Err(ApiError::new(
            Code::TotpRequired,
            "This account has a second factor. Send a code from the authenticator app as totp.",
        ));
    };
    let secret = Secret::decrypt(api.lookup(), person.id, &totp.encrypted)
        .ok_or_else(|| ApiError::internal("could not decrypt the secret of a second factor"))?;
    let step = secret
        .step_of(&code, api.unix_ms())
        .filter(|step| *step > totp.last_step);
    Ok((attempt, Some(step.ok_or_else(refused)?)))
}

/// The same error for an unknown address, a wrong password, a wrong code and a disabled person.
fn refused() -> ApiError {
    ledger::outcome::Rejection::SignInRefused.into()
}

/// List your own logins.
#[utoipa::path(
    get, path = "/logins", tag = "people",
    responses((status = 200, description = "The caller's logins.", body = Logins)),
)]
pub(crate) async fn list_logins(
    State(api): State<PeopleApi>,
    own: OwnCall,
    _: NoQuery,
) -> Result<Answer<Logins>, ApiError> {
    api.cluster().barrier().await?;
    let items = api.cluster().ledger(|ledger| {
        let logins = ledger.logins_of(own.person);
        logins.map(|login| Login::of(login, own.login)).collect()
    });
    Ok(Answer(Logins { items }))
}

/// Sign out. Ends the login with which this call is made.
#[utoipa::path(
    delete, path = "/logins/current", tag = "people",
    responses((status = 204, description = "The login has ended. `Set-Cookie` deletes the cookie.")),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn sign_out(
    State(api): State<PeopleApi>,
    own: OwnCall,
    _: MaybeJson<Nothing>,
) -> Result<Response, ApiError> {
    let command = Command::SignOut { login: own.login };
    own.call.change(&api, own.login.as_bytes(), command).await?;
    signed_out(&api)
}

/// End one of your own logins.
#[utoipa::path(
    delete, path = "/logins/{id}", tag = "people",
    params(("id" = String, Path, description = "The login's id.")),
    responses((status = 204, description = "The login has ended.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn end_login(
    State(api): State<PeopleApi>,
    own: OwnCall,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Response, ApiError> {
    let login: LoginId = name(&text).parse().map_err(|_| not_found(Kind::Login))?;
    api.cluster().barrier().await?;
    let is_own = |ledger: &Ledger| ledger.login(login).is_some_and(|login| login.person == own.person);
    if !api.cluster().ledger(is_own) {
        return Err(not_found(Kind::Login));
    }
    own.call
        .change(&api, &request.bytes, Command::SignOut { login })
        .await?;
    if login == own.login {
        return signed_out(&api);
    }
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Sign out everywhere. Ends all your logins, including the current one.
#[utoipa::path(
    delete, path = "/logins", tag = "people",
    responses((status = 204, description = "All logins have ended. `Set-Cookie` deletes the cookie.")),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn sign_out_everywhere(
    State(api): State<PeopleApi>,
    own: OwnCall,
    _: MaybeJson<Nothing>,
) -> Result<Response, ApiError> {
    let command = Command::SignOutEverywhere { person: own.person };
    own.call.change(&api, own.login.as_bytes(), command).await?;
    signed_out(&api)
}

fn signed_out(api: &Api) -> Result<Response, ApiError> {
    let gone = Cookie::LOGIN.set(api, "", Span::from_ms(0))?;
    Ok((StatusCode::NO_CONTENT, AppendHeaders([(SET_COOKIE, gone)])).into_response())
}
