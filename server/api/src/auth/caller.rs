//! Authenticates callers, by API token or login, and proposes changes on their behalf.

use std::sync::Arc;

use axum::extract::{FromRequestParts, MatchedPath};
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::License;
use ledger::cluster::{Scope, Shop};
use ledger::command::{Command, Proposal, Request};
use ledger::id::LicenseId;
use ledger::id::{ApiTokenId, CustomerId, LoginId, PersonId};
use ledger::outcome::{Outcome, Rejection};
use ledger::people::{Person, Role};
use ledger::time::At;
use pasted::Fault;
use raft::ProposeError;
use usher_node::documents::Transaction;
use usher_node::keyed_hash::TOKEN_PREFIX;
use usher_node::limits::turns::Turn;
use zeroize::Zeroizing;

use super::access::{self, Rule};
use super::api_token::{has_ended, is_stopped, works};
use super::cost::Cost;
use super::last_used::Used;
use super::lookup_limit::Source;
use super::same_site;
use crate::http::code::Code;
use crate::http::cookie::Cookie;
use crate::http::extract::only;
use crate::http::problem::ApiError;
use crate::http::trace::{Sender, Trace};
use crate::{Api, ApiState};

/// The header that makes a call idempotent.
pub(crate) const IDEMPOTENCY_KEY: HeaderName = HeaderName::from_static("idempotency-key");

/// The maximum length of an idempotency key.
const IDEMPOTENCY_KEY_MAX: usize = 128;

/// The maximum length of an API token, and of a login's secret.
const SECRET_BYTES_MAX: usize = 128;

/// The identity of the caller.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Who {
    Token(ApiTokenId),
    Person(PersonId, LoginId),
}

impl Who {
    pub const fn actor(self) -> Actor {
        match self {
            Self::Token(id) => Actor::Token(id),
            Self::Person(id, _) => Actor::Person(id),
        }
    }

    fn bytes(&self) -> &[u8] {
        match self {
            Self::Token(id) => id.as_bytes(),
            Self::Person(id, _) => id.as_bytes(),
        }
    }
}

/// The id of an actor as text.
pub fn actor_text(actor: Actor) -> String {
    match actor {
        Actor::System => "system".to_owned(),
        Actor::Client => "client".to_owned(),
        Actor::Token(id) => id.to_string(),
        Actor::Person(id) => id.to_string(),
    }
}

/// An authenticated and permitted call.
#[derive(Debug)]
pub struct Caller {
    who: Who,
    role: Role,
    /// The caller and the route. Idempotency keys are unique within this scope.
    scope: Vec<u8>,
    /// The idempotency key: from the client, or random.
    name: String,
    /// The request's path. It is compared, together with the body, to recognise a repeated call.
    path: String,
    turn: Option<Arc<Turn>>,
}

/// A call of a person that concerns their own account.
#[derive(Debug)]
pub struct OwnCall {
    pub person: PersonId,
    pub login: LoginId,
    pub call: Caller,
}

impl<S: ApiState> FromRequestParts<S> for Caller {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let api = state.api();
        let route = parts.extensions.get::<MatchedPath>().map_or("", MatchedPath::as_str);
        let call = parts
            .extensions
            .get::<Rule>()
            .ok_or_else(|| ApiError::internal(format!("no permission rule for {} {route}", parts.method)))?;
        let (who, role) = authenticated(parts, api, call).await?;
        Trace::record_sender(role.customer().map_or(Sender::Staff, |_| Sender::Customer));
        let cost = call.cost();
        if matches!(cost, Some(Cost::Change | Cost::LargeChange)) {
            api.charge_change(who.actor(), 1)?;
        }
        let turn = match (cost, role.customer()) {
            (Some(Cost::History), customer) => Some(Arc::new(api.read_turn(customer).await?)),
            (Some(Cost::List | Cost::LargeChange), Some(customer)) => Some(Arc::new(api.list_turn(customer).await?)),
            _ => None,
        };
        let mut scope = who.bytes().to_vec();
        scope.extend_from_slice(parts.method.as_str().as_bytes());
        scope.extend_from_slice(route.as_bytes());
        let name = idempotency_key(&parts.headers)?.unwrap_or_else(|| api.draw_name());
        Ok(Self {
            who,
            role,
            scope,
            name,
            path: parts.uri.path().to_owned(),
            turn,
        })
    }
}

impl<S: ApiState> FromRequestParts<S> for OwnCall {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let call = Caller::from_request_parts(parts, state).await?;
        match call.who {
            Who::Person(person, login) => Ok(Self { person, login, call }),
            Who::Token(_) => Err(not_for_tokens()),
        }
    }
}

impl Caller {
    /// The identity of the caller.
    pub const fn who(&self) -> Who {
        self.who
    }

    pub const fn role(&self) -> Role {
        self.role
    }

    /// The caller's customer. Members only see this customer's data; everything else returns 404. The vendor's staff
    /// have no customer and see everything.
    pub const fn customer(&self) -> Option<CustomerId> {
        self.role.customer()
    }

    /// Returns the concurrency slot that a call with [`Cost::History`] holds. Move the slot into any work on another
    /// thread, because that work continues after the caller disconnects.
    pub fn turn(&self) -> Result<Arc<Turn>, ApiError> {
        let undeclared =
            || ApiError::internal("this call reads a history, which its line in the permission table must say");
        self.turn.clone().ok_or_else(undeclared)
    }

    /// Whether the caller is still authenticated with the same role: the login or token is valid, and the person's role
    /// is unchanged.
    pub fn is_still_in(&self, ledger: &Ledger) -> bool {
        match self.who {
            Who::Token(id) => ledger.api_token(id).is_some_and(|token| works(token, ledger)),
            Who::Person(person, login) => {
                let person = ledger.person(person).filter(|person| person.disabled_at.is_none());
                ledger.login(login).is_some() && person.is_some_and(|person| person.role == self.role)
            }
        }
    }

    /// Rejects a caller who has lost access since the call began. The body of a call can arrive long after its headers.
    pub fn check_still_in(&self, api: &Api) -> Result<(), ApiError> {
        let is_in = api.cluster().ledger(|ledger| self.is_still_in(ledger));
        is_in
            .then_some(())
            .ok_or_else(|| unauthenticated("Your access has changed. Sign in again, or use another token."))
    }

    /// Whether the caller may see this customer's data.
    pub fn sees(&self, customer: CustomerId) -> bool {
        self.customer().is_none_or(|own| own == customer)
    }

    /// Whether the caller may see a license. A redeemable license is its buyer's, so the reseller's people do not see it.
    pub fn sees_license(&self, ledger: &Ledger, license: &License) -> bool {
        self.customer()
            .is_none_or(|own| own == license.customer && !ledger.is_redeemable(license.id))
    }

    /// The time from which the caller may see who has used a license. Earlier users were those of another customer.
    pub fn sees_users_from(&self, ledger: &Ledger, license: LicenseId) -> Option<At> {
        self.customer().and(ledger.moved_at(license))
    }

    /// The only shop for which the caller may state sales, if there is such a limit.
    pub fn shop(&self, ledger: &Ledger) -> Option<Shop> {
        let Who::Token(token) = self.who else { return None };
        match ledger.api_token(token)?.scope {
            Scope::Sales(shop) => Some(shop),
            _ => None,
        }
    }

    /// Whether the caller may see a person.
    pub fn sees_person(&self, person: &Person) -> bool {
        self.customer().is_none() || self.customer() == person.role.customer()
    }

    /// Derives bytes for ids and secrets from the idempotency key, so that a repeated call gets the same bytes.
    ///
    /// Use this only for new resources. An idempotency key can be reused after it expires, and then yields the same
    /// bytes. For a new resource that is harmless, because its id is already taken.
    pub fn derive<const N: usize>(&self, api: &Api, purpose: &str) -> [u8; N] {
        self.derive_of(api, purpose, b"")
    }

    /// Like [`derive`](Self::derive), for calls that change a resource. `of` identifies the resource and its current
    /// state. A later call that reuses an expired idempotency key therefore gets different bytes.
    pub fn derive_of<const N: usize>(&self, api: &Api, purpose: &str, of: &[u8]) -> [u8; N] {
        const { assert!(N <= 32, "a hash has 32 bytes") }
        let scope = [&self.scope[..], of].join(&b'\0');
        let bytes = api.lookup().derive(purpose, &scope, &self.name);
        std::array::from_fn(|at| bytes[at])
    }

    /// Returns this caller with the next idempotency key, for an internal retry. With the old key, the ledger would
    /// repeat its stored rejection. If the client repeats the call, it goes through the same sequence of keys.
    #[must_use]
    pub fn again(mut self) -> Self {
        // Clients cannot send this character in a key.
        self.name.push('\0');
        self
    }

    /// Proposes a change and waits until this node has applied it. `content` is the call's body. It distinguishes a
    /// repeated call from a different call with the same idempotency key.
    pub async fn change(&self, api: &Api, content: &[u8], command: Command) -> Result<Outcome, ApiError> {
        self.decide(api, content, command).await?.map_err(Into::into)
    }

    /// Like [`change`](Self::change), for documents.
    pub async fn commit(&self, api: &Api, content: &[u8], transaction: Transaction) -> Result<(), ApiError> {
        self.change(api, content, transaction.command()).await.map(drop)
    }

    /// Like [`change`](Self::change), for callers that handle rejections themselves.
    pub async fn decide(
        &self,
        api: &Api,
        content: &[u8],
        command: Command,
    ) -> Result<Result<Outcome, Rejection>, ApiError> {
        self.check_still_in(api)?;
        let proposal = Proposal {
            actor: self.who.actor(),
            request: Some(self.request(api, content)),
            not_after: Some(api.valid_until()),
            command,
        };
        settle(api, proposal).await
    }

    /// The result of an earlier attempt of this call, if the ledger still has it.
    pub fn stored_outcome(&self, api: &Api, content: &[u8]) -> Option<Outcome> {
        let request = self.request(api, content);
        api.cluster().ledger(|ledger| ledger.stored_outcome(request))
    }

    /// Builds a proposal for a call that makes many changes. The proposal gets a random request id, so the handler
    /// itself must detect which changes an earlier attempt of the call has already made.
    pub fn one_of_many(&self, api: &Api, command: Command) -> Proposal {
        Proposal {
            actor: self.who.actor(),
            request: Some(api.lookup().request(&self.scope, &api.draw_name(), b"")),
            not_after: Some(api.valid_until()),
            command,
        }
    }

    fn request(&self, api: &Api, content: &[u8]) -> Request {
        self.request_of_step(api, "", content)
    }

    /// Returns the idempotent request for one of the call's [steps](super::steps).
    pub(super) fn request_of_step(&self, api: &Api, step: &str, content: &[u8]) -> Request {
        let said = [self.path.as_bytes(), b"\0", content].concat();
        let scope = [&self.scope, step.as_bytes()].concat();
        api.lookup().request(&scope, &self.name, &said)
    }
}

/// Proposes a change and waits until this node has applied it.
pub(super) async fn settle(api: &Api, proposal: Proposal) -> Result<Result<Outcome, Rejection>, ApiError> {
    api.charge_weight(&proposal)?;
    let applied = api.propose(proposal).await?;
    if let Outcome::Rejected(rejection) = applied.outcome {
        return Ok(Err(rejection));
    }
    // The change is committed, so an error must not claim that nothing was changed.
    api.cluster()
        .barrier()
        .await
        .map_err(|_| ProposeError::OutcomeUnknown)?;
    Ok(Ok(applied.outcome))
}

/// Authenticates the caller and checks the permission.
///
/// The check sees every change that was acknowledged before the call, so even a lagging node rejects a revoked login or
/// role. This takes one request to the leader, which concurrent calls share. Later reads in the same call need no
/// further request.
async fn authenticated(parts: &Parts, api: &Api, call: &Rule) -> Result<(Who, Role), ApiError> {
    if only(&parts.headers, &AUTHORIZATION)?.is_some() {
        let (token, scope) = bearer(parts, api, call).await?;
        api.record_use(Used::Token(token));
        let role = call.allows_token(scope);
        return role
            .map(|role| (Who::Token(token), role))
            .ok_or_else(|| match (scope, call.by) {
                (Scope::Heartbeats, _) => {
                    forbidden("This API token can only send heartbeat batches. Use a token with another scope.")
                }
                (_, access::By::People) => not_for_tokens(),
                _ => forbidden("The scope of this API token does not permit this call."),
            });
    }
    let Some(secret) = login_secret(&parts.headers, api) else {
        return Err(unauthenticated(
            "This call requires an API token, `Authorization: Bearer usher_…`, or a login.",
        ));
    };
    same_site::check(parts)?;
    let (person, login, role) = signed_in(parts, api, call, secret).await?;
    api.record_use(Used::Login(login));
    if call.allows(role) {
        Ok((Who::Person(person, login), role))
    } else {
        Err(forbidden("Your role does not permit this call. Ask an owner."))
    }
}

/// The prefix of a scheduler's token. Such a token is not an API token.
pub const FREE_TOKEN_PREFIX: &str = "free_";

/// The API token of the call, if it is valid.
async fn bearer(parts: &Parts, api: &Api, call: &Rule) -> Result<(ApiTokenId, Scope), ApiError> {
    let text = bearer_text(&parts.headers)?;
    let secret = api.lookup().api_token(&text);
    let find = |ledger: &Ledger| {
        let token = ledger.api_token_by_secret(&secret)?;
        let refusal = if has_ended(token, ledger) {
            Some("This API token has expired or was revoked. Create a new one with `usher token create`.")
        } else {
            is_stopped(token, ledger).then_some(
                "The person who created this API token was removed, is disabled, or has a lower role now. Ask an owner \
                 for a new token.",
            )
        };
        Some((token.id, token.scope, refusal))
    };
    match found(parts, api, call, find).await? {
        Some((id, scope, None)) => Ok((id, scope)),
        Some((_, _, Some(refusal))) => {
            api.metrics().unknown_api_token();
            Err(unauthenticated(refusal))
        }
        None if text.starts_with(FREE_TOKEN_PREFIX) => Err(unauthenticated(
            "A scheduler's token works only with `usher license free`. Create an API token with `usher token create`.",
        )),
        None => {
            api.metrics().unknown_api_token();
            Err(unauthenticated(
                "Unknown API token. Check that it was copied completely, and that this is the right server.",
            ))
        }
    }
}

/// The API token from the `Authorization` header. Pasted quotes and line breaks are ignored.
fn bearer_text(headers: &HeaderMap) -> Result<Zeroizing<String>, ApiError> {
    let missing = || unauthenticated("This call requires an API token: send `Authorization: Bearer usher_…`.");
    let value = only(headers, &AUTHORIZATION)?.ok_or_else(missing)?;
    let text = std::str::from_utf8(value.as_bytes()).map_err(|_| missing())?;
    let is_bearer = text
        .get(..7)
        .is_some_and(|scheme| scheme.eq_ignore_ascii_case("bearer "));
    let token = match pasted::token(text) {
        Ok(token) => token,
        Err(Fault::Empty) => return Err(missing()),
        Err(fault) => return Err(unauthenticated(&format!("The API token {fault}."))),
    };
    if !(is_bearer || token.starts_with(TOKEN_PREFIX)) || token.len() > SECRET_BYTES_MAX {
        return Err(missing());
    }
    Ok(token)
}

/// The secret from the login cookie.
fn login_secret<'a>(headers: &'a HeaderMap, api: &Api) -> Option<&'a str> {
    let secret = Cookie::LOGIN.read(api, headers)?;
    (!secret.is_empty() && secret.len() <= SECRET_BYTES_MAX).then_some(secret)
}

/// Looks up the caller's credentials with `find`. Catches up with the leader first, unless the call is one that must
/// work without a quorum.
async fn found<T>(
    parts: &Parts,
    api: &Api,
    call: &Rule,
    find: impl Fn(&Ledger) -> Option<T>,
) -> Result<Option<T>, ApiError> {
    let source = Source::of(parts);
    if call.is_local {
        source.find(api, find).await
    } else {
        source.find_standing(api, find).await
    }
}

async fn signed_in(parts: &Parts, api: &Api, call: &Rule, secret: &str) -> Result<(PersonId, LoginId, Role), ApiError> {
    let secret = api.lookup().login(secret);
    let find = |ledger: &Ledger| {
        let login = ledger.login_by_secret(&secret)?;
        let person = ledger
            .person(login.person)
            .filter(|person| person.disabled_at.is_none())?;
        Some((person.id, login.id, person.role))
    };
    let found = found(parts, api, call, find).await?;
    found.ok_or_else(|| unauthenticated("You are no longer signed in. Sign in again."))
}

fn forbidden(detail: &str) -> ApiError {
    ApiError::new(Code::Forbidden, detail)
}

fn not_for_tokens() -> ApiError {
    forbidden("This call concerns the signed-in person, so it does not accept API tokens. Sign in instead.")
}

fn unauthenticated(detail: &str) -> ApiError {
    ApiError::new(Code::Unauthenticated, detail)
}

fn idempotency_key(headers: &HeaderMap) -> Result<Option<String>, ApiError> {
    let Some(value) = only(headers, &IDEMPOTENCY_KEY)? else {
        return Ok(None);
    };
    let key = value
        .to_str()
        .ok()
        .filter(|key| (1..=IDEMPOTENCY_KEY_MAX).contains(&key.len()));
    let problem = || format!("expected 1 to {IDEMPOTENCY_KEY_MAX} visible ASCII characters");
    key.map(|key| Some(key.to_owned()))
        .ok_or_else(|| ApiError::field("Idempotency-Key", problem()))
}
