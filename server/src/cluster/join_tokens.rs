//! Join tokens. Each admits one node to the cluster.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::JoinTokenId;
use ledger::outcome::Kind;
use ledger::time::Span;
use raft::{JoinToken as TokenText, join_secret_hash};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{MaybeJson, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page, list};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use utoipa::{IntoParams, ToSchema};

/// The default validity of a join token in seconds.
const VALID_DEFAULT: u64 = 3_600;

/// The maximum validity of a join token in seconds. It is limited because a join token gives access to all secrets of
/// the cluster.
const VALID_MAX: u64 = 7 * 86_400;

/// A join token, without its secret.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct JoinToken {
    id: id::JoinTokenId,
    created_at: Timestamp,
    /// When the token expires.
    expires_at: Timestamp,
    /// The node that used the token.
    used_by: Option<u64>,
}

impl JoinToken {
    fn of(token: &ledger::cluster::JoinToken) -> Self {
        Self {
            id: Id(token.id),
            created_at: Timestamp(token.created_at),
            expires_at: Timestamp(token.expires_at),
            used_by: token.used_by.map(ledger::id::NodeId::get),
        }
    }
}

/// A join token with its secret. The secret is shown only once.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct JoinTokenWithSecret {
    /// The complete token, for `usher join` on the new node. It gives access to all secrets of the cluster.
    token: String,
    #[serde(flatten)]
    facts: JoinToken,
}

/// A join token to create.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewJoinToken {
    /// The validity in seconds, 1 to 604800.
    #[schema(minimum = 1, maximum = 604_800, default = 3_600)]
    expires_seconds: Option<u64>,
}

/// Pagination of the list of join tokens.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct JoinTokenQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::JoinTokenId>)]
    cursor: Option<id::JoinTokenId>,
}

/// List join tokens in id order, including used ones.
#[utoipa::path(
    get, path = "/cluster/join-tokens", tag = "cluster", params(JoinTokenQuery),
    responses((status = 200, description = "A page of join tokens.", body = Page<JoinToken>)),
)]
pub(crate) async fn list_join_tokens(
    State(api): State<Api>,
    _: Caller,
    Query(query): Query<JoinTokenQuery>,
) -> Result<Answer<Page<JoinToken>>, ApiError> {
    list(
        &api,
        query.limit,
        query.cursor,
        |_, token: &ledger::cluster::JoinToken| Some(JoinToken::of(token)),
    )
    .await
}

/// Create a join token. Only this response contains its secret.
#[utoipa::path(
    post, path = "/cluster/join-tokens", tag = "cluster", request_body = NewJoinToken,
    responses((status = 201, description = "The join token with its secret.", body = JoinTokenWithSecret)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_join_token(
    State(api): State<Api>,
    caller: Caller,
    request: MaybeJson<NewJoinToken>,
) -> Result<Resource<JoinTokenWithSecret>, ApiError> {
    let valid = request.value.expires_seconds.unwrap_or(VALID_DEFAULT);
    if !(1..=VALID_MAX).contains(&valid) {
        return Err(ApiError::field(
            "expires_seconds",
            format!("expected 1 to {VALID_MAX}, not {valid}"),
        ));
    }
    let token = TokenText {
        cluster: api.config().cluster_id,
        id: JoinTokenId::from_bytes(caller.derive(&api, "id")),
        secret: caller.derive(&api, "join token"),
        ca_hash: api.config().authority.hash(),
    };
    let command = Command::CreateJoinToken {
        id: token.id,
        secret: join_secret_hash(&token.secret),
        expires_at: api.cluster().ledger(Ledger::at).after(Span::from_secs(valid)),
    };
    caller.change(&api, &request.bytes, command).await?;
    let facts = api
        .cluster()
        .ledger(|ledger| ledger.join_token(token.id).map(JoinToken::of));
    let facts = facts.ok_or_else(|| not_found(Kind::JoinToken))?;
    Ok(Resource::plain(JoinTokenWithSecret {
        token: token.to_string(),
        facts,
    })
    .created("/cluster/join-tokens"))
}
