//! The vendor's public root keys, for those who set up an application.

use axum::extract::State;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::NoQuery;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use utoipa::ToSchema;

/// The vendor's public root keys as a JSON Web Key Set: the content of `vendor-root.json`.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct RootKeys {
    /// The keys, ordered by id.
    #[schema(value_type = Vec<Object>)]
    keys: Vec<Map<String, Value>>,
    /// The ids of cluster keys that the vendor has withdrawn.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    withdrawn: Vec<String>,
}

impl RootKeys {
    pub(super) fn of(api: &Api) -> Result<Self, ApiError> {
        serde_json::from_str(&api.config().roots.to_json()).map_err(ApiError::internal)
    }
}

/// Get the vendor's public root keys. An application must contain this file, and must not load it from the server that
/// it verifies.
#[utoipa::path(
    get, path = "/root-keys", tag = "meta", security(("api_token" = [])),
    responses((status = 200, description = "The keys.", body = RootKeys)),
)]
pub(crate) async fn get_root_keys(
    State(api): State<Api>,
    _: Caller,
    _: NoQuery,
) -> Result<Resource<RootKeys>, ApiError> {
    RootKeys::of(&api).map(Resource::plain)
}
