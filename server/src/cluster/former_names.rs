//! Removes a node's former host name from the API's certificates.

use axum::extract::State;
use axum::http::StatusCode;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_node::former_names;

/// Remove a former host name from the API's certificates. Within 10 seconds, applications that use this name can no
/// longer connect.
#[utoipa::path(
    delete, path = "/cluster/former-names/{name}", tag = "cluster",
    params(("name" = String, Path, description = "One of the cluster's `former_names`.")),
    responses((status = 204, description = "The name was removed.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn forget_former_name(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    body: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    api.cluster().barrier().await?;
    let mut names = api.cluster().ledger(former_names::all).into_iter();
    let name = names.find(|name| name.eq_ignore_ascii_case(pasted::name(&text)));
    let name =
        name.ok_or_else(|| ApiError::new(Code::NotFound, "This is not a former name; `usher status` lists them."))?;
    let transaction = api.cluster().ledger(|ledger| former_names::forget(ledger, &name));
    caller.commit(&api, &body.bytes, transaction).await?;
    Ok(StatusCode::NO_CONTENT)
}
