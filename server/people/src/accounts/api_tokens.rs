//! API tokens.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::cluster::{ApiToken, Shop};
use ledger::command::Command;
use ledger::id::{ApiTokenId, CustomerId};
use ledger::outcome::Kind;
use ledger::people::Role;
use pasted::name;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::api_token::{creator, has_ended, is_stopped, stops_with};
use usher_api::auth::caller::{Caller, actor_text};
use usher_api::auth::role::RoleName;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page, list};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_api::http::text::{Handle, Name};
use usher_api::http::time::{Timestamp, end};
use usher_licenses::catalogue::customers::customer_id;
use usher_node::keyed_hash::token_text;
use utoipa::{IntoParams, ToSchema};

use super::person;
use crate::state::PeopleApi;

/// The permissions of an API token: everything, heartbeat batches only, the sales of one shop, spending from meters, or those of the role with the same name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Scope {
    /// Full access.
    Admin,
    /// Heartbeat batches only.
    Heartbeats,
    /// Full access except for people, API tokens, settings and the cluster.
    Operator,
    /// Reads everything, revokes sessions, rotates license keys.
    Support,
    /// Reads everything.
    Auditor,
    /// Reads the customer's data, frees its seats, rotates its license keys, and manages its members.
    MemberAdmin,
    /// Reads the customer's data.
    Member,
    /// Only states the sales of one other shop.
    Sales,
    /// Only spends from meters for applications, as the vendor's backend does.
    Meters,
}

impl Scope {
    pub(crate) fn of(scope: ledger::cluster::Scope) -> Self {
        match scope {
            ledger::cluster::Scope::Admin | ledger::cluster::Scope::As(Role::Owner) => Self::Admin,
            ledger::cluster::Scope::Heartbeats => Self::Heartbeats,
            ledger::cluster::Scope::As(Role::Operator) => Self::Operator,
            ledger::cluster::Scope::As(Role::Support) => Self::Support,
            ledger::cluster::Scope::As(Role::Auditor) => Self::Auditor,
            ledger::cluster::Scope::As(Role::MemberAdmin(_)) => Self::MemberAdmin,
            ledger::cluster::Scope::As(Role::Member(_)) => Self::Member,
            ledger::cluster::Scope::Sales(_) => Self::Sales,
            ledger::cluster::Scope::Meters => Self::Meters,
        }
    }

    /// The ledger's scope, with its customer. Fails if the scope requires a customer and there is none, or the reverse.
    fn at(self, customer: Option<CustomerId>, shop: Option<&str>) -> Result<ledger::cluster::Scope, ApiError> {
        if shop.is_some() && self != Self::Sales {
            return Err(ApiError::field("shop", "only for the scope sales; leave it out"));
        }
        let role = match self {
            Self::Admin | Self::Heartbeats | Self::Sales | Self::Meters if customer.is_some() => {
                return Err(ApiError::field(
                    "customer",
                    "only member-admin and member belong to a customer; leave it out for this scope",
                ));
            }
            Self::Admin => return Ok(ledger::cluster::Scope::Admin),
            Self::Heartbeats => return Ok(ledger::cluster::Scope::Heartbeats),
            Self::Meters => return Ok(ledger::cluster::Scope::Meters),
            Self::Sales => {
                let shop = shop
                    .and_then(Shop::named)
                    .ok_or_else(|| ApiError::field("shop", Shop::EXPECTED));
                return shop.map(ledger::cluster::Scope::Sales);
            }
            Self::Operator => RoleName::Operator,
            Self::Support => RoleName::Support,
            Self::Auditor => RoleName::Auditor,
            Self::MemberAdmin => RoleName::MemberAdmin,
            Self::Member => RoleName::Member,
        };
        role.at(customer).map(ledger::cluster::Scope::As)
    }
}

/// An API token, without its secret.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Token {
    id: id::ApiTokenId,
    /// The display name.
    name: String,
    scope: Scope,
    /// The only customer whose data the token can access.
    customer: Option<id::CustomerId>,
    /// The shop of a token with the scope `sales`.
    #[serde(skip_serializing_if = "Option::is_none")]
    shop: Option<String>,
    created_at: Timestamp,
    /// The id of the person or token that created this token, or `system`. `null` for tokens from before this was
    /// recorded.
    created_by: Option<String>,
    /// The e-mail address of the person who created this token, directly or through other tokens. `null` if no person
    /// did, or if the person was removed.
    creator_email: Option<String>,
    /// Whether the token is refused because that person was removed, is disabled, or has a role that may do less than
    /// the token.
    stopped: bool,
    /// When the token expires; `null` means never.
    expires_at: Option<Timestamp>,
    /// When the token was last used, accurate to a few minutes.
    used_at: Option<Timestamp>,
    /// When the token was revoked.
    revoked_at: Option<Timestamp>,
}

impl Token {
    fn of(ledger: &Ledger, token: &ApiToken) -> Self {
        let known = ledger.token_use(token.id);
        let (customer, shop) = match token.scope {
            ledger::cluster::Scope::As(role) => (role.customer(), None),
            ledger::cluster::Scope::Sales(shop) => (None, Some(shop.to_string())),
            _ => (None, None),
        };
        Self {
            id: Id(token.id),
            name: token.name.to_string(),
            scope: Scope::of(token.scope),
            customer: customer.map(Id),
            shop,
            created_at: Timestamp(token.created_at),
            created_by: known.and_then(|known| known.created_by).map(actor_text),
            creator_email: creator(ledger, token.id).and_then(|id| Some(ledger.person(id)?.email.to_string())),
            stopped: is_stopped(token, ledger),
            expires_at: token.expires_at.map(Timestamp),
            used_at: known.and_then(|known| known.used_at).map(Timestamp),
            revoked_at: token.revoked_at.map(Timestamp),
        }
    }
}

/// An API token with its secret. The secret is shown only once.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct TokenWithSecret {
    /// The complete token. Send it as `Authorization: Bearer …`. It is not stored and cannot be shown again, except
    /// when this same call is repeated.
    token: String,
    #[serde(flatten)]
    facts: Token,
}

/// An API token to create.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewToken {
    /// The display name, such as the program that uses the token.
    name: Name,
    scope: Scope,
    /// The id or reference of the customer whose data the token can access. Required for `member-admin` and `member`.
    customer: Option<Handle>,
    /// Your name for the shop whose sales the token can state: 1 to 16 of a-z 0-9 and -. Required for `sales`.
    shop: Option<Handle>,
    /// When the token expires. Default: never. A date without a time means its last moment in UTC.
    #[serde(default, deserialize_with = "end")]
    expires_at: Option<Timestamp>,
}

/// Filters and pagination of the list of API tokens.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct TokenQuery {
    /// Only the working tokens that stop if the person with this id or e-mail address is removed or disabled.
    stops_with: Option<Handle>,
    /// With `stops_with`: only the tokens that stop if that person gets this role instead.
    #[param(inline)]
    new_role: Option<RoleName>,
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::ApiTokenId>)]
    cursor: Option<id::ApiTokenId>,
}

fn view(api: &Api, id: ApiTokenId) -> Result<Token, ApiError> {
    api.cluster()
        .ledger(|ledger| ledger.api_token(id).map(|token| Token::of(ledger, token)))
        .ok_or_else(|| not_found(Kind::ApiToken))
}

async fn named(api: &Api, text: &str) -> Result<ApiTokenId, ApiError> {
    let id = name(text).parse().map_err(|_| not_found(Kind::ApiToken))?;
    api.cluster().barrier().await?;
    Ok(id)
}

/// List API tokens in id order, including revoked ones.
#[utoipa::path(
    get, path = "/tokens", tag = "access", params(TokenQuery),
    responses((status = 200, description = "A page of API tokens.", body = Page<Token>)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn list_tokens(
    State(api): State<PeopleApi>,
    caller: Caller,
    Query(query): Query<TokenQuery>,
) -> Result<Answer<Page<Token>>, ApiError> {
    let person = match &query.stops_with {
        Some(text) => Some(person::named(&api, &caller, text).await?.id),
        None if query.new_role.is_some() => return Err(ApiError::field("new_role", "only with stops_with")),
        None => None,
    };
    // A customer's role needs a customer, and covers no token: the same as having no role.
    let left = query.new_role.and_then(|role| role.at(None).ok());
    list(&api, query.limit, query.cursor, |ledger, token| {
        let is_listed = person.is_none_or(|person| stops_with(token, ledger, person, left));
        is_listed.then(|| Token::of(ledger, token))
    })
    .await
}

/// Create an API token. Only this response contains its secret.
#[utoipa::path(
    post, path = "/tokens", tag = "access", request_body = NewToken,
    responses((status = 201, description = "The API token with its secret.", body = TokenWithSecret)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_token(
    State(api): State<PeopleApi>,
    caller: Caller,
    request: Json<NewToken>,
) -> Result<Resource<TokenWithSecret>, ApiError> {
    let id = ApiTokenId::from_bytes(caller.derive(&api, "id"));
    let token = token_text(&caller.derive(&api, "api token"));
    let new = request.value;
    api.cluster().barrier().await?;
    let customer = match &new.customer {
        Some(text) => {
            let found = api.cluster().ledger(|ledger| customer_id(ledger, text));
            Some(found.ok_or_else(|| ApiError::field("customer", "no customer has this id or reference"))?)
        }
        None => None,
    };
    let command = Command::IssueApiToken {
        id,
        name: new.name.into(),
        secret: api.lookup().api_token(&token),
        scope: new.scope.at(customer, new.shop.as_deref())?,
        expires_at: new.expires_at.map(|Timestamp(at)| at),
    };
    caller.change(&api, &request.bytes, command).await?;
    let answer = TokenWithSecret {
        token: token.to_string(),
        facts: view(&api, id)?,
    };
    Ok(Resource::plain(answer).created(&format!("/tokens/{id}")))
}

/// Get an API token, without its secret.
#[utoipa::path(
    get, path = "/tokens/{id}", tag = "access",
    params(("id" = String, Path, description = "The API token's id.")),
    responses((status = 200, description = "The API token.", body = Token)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_token(
    State(api): State<PeopleApi>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Resource<Token>, ApiError> {
    let id = named(&api, &text).await?;
    view(&api, id).map(Resource::plain)
}

/// Whether this is the last admin token that works, beside stopped ones. The ledger keeps one admin token, but counts those
/// too.
fn leaves_only_stopped_admins(ledger: &Ledger, id: ApiTokenId) -> bool {
    let is_admin = |token: &&ApiToken| Scope::of(token.scope) == Scope::Admin && !has_ended(token, ledger);
    let admins = ledger.api_tokens(None).filter(is_admin);
    let (stopped, working): (Vec<_>, Vec<_>) = admins.partition(|token| is_stopped(token, ledger));
    !stopped.is_empty() && matches!(working[..], [last] if last.id == id)
}

/// Revoke an API token. Repeating the call changes nothing.
#[utoipa::path(
    post, path = "/tokens/{id}/revoke", tag = "access",
    params(("id" = String, Path, description = "The API token's id.")),
    responses((status = 200, description = "The updated API token.", body = Token)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn revoke_token(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<Token>, ApiError> {
    let id = named(&api, &text).await?;
    if api.cluster().ledger(|ledger| leaves_only_stopped_admins(ledger, id)) {
        let detail = "The other admin tokens have stopped, so this one cannot be revoked. Create another one first.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    caller
        .change(&api, &request.bytes, Command::RevokeApiToken { id })
        .await?;
    view(&api, id).map(Resource::plain)
}
