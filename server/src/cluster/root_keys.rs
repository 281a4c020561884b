//! The vendor's public root keys: shows them to developers who set up an application, and rotates them to a new root.

use axum::extract::State;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use trust::{KeyId, RootSet, verify_chain_undated, verify_endless_certificate};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_node::endless::Installed;
use usher_node::{roots, signer};
use utoipa::ToSchema;

use super::signers::{Certificates, listed};

/// The maximum number of root keys. It is small, because a site's request lists all keys, and applications embed them.
const KEYS_MAX: usize = 8;
const WITHDRAWN_MAX: usize = 64;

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
        serde_json::from_str(&api.roots().to_json()).map_err(ApiError::internal)
    }
}

/// Get the vendor's public root keys. An application must contain this file, and must not load it from the server that
/// it verifies.
#[utoipa::path(
    get, path = "/root-keys", tag = "meta",
    responses((status = 200, description = "The keys.", body = RootKeys)),
)]
pub(crate) async fn get_root_keys(
    State(api): State<Api>,
    _: Caller,
    _: NoQuery,
) -> Result<Resource<RootKeys>, ApiError> {
    RootKeys::of(&api).map(Resource::plain)
}

/// A root file to add.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewRootKeys {
    /// The text of a `vendor-root.json`.
    #[schema(pattern = r"^[\s\S]*$")]
    file: String,
    /// Whether to also add keys that were earlier removed from this cluster. Otherwise such keys are skipped.
    #[serde(default)]
    again: bool,
}

/// Add the keys of a root file. The cluster then accepts certificates and grants that these keys have signed. Keys that
/// the file withdraws are withdrawn here too, unless the cluster still depends on them.
#[utoipa::path(
    post, path = "/root-keys", tag = "meta", request_body = NewRootKeys,
    responses((status = 200, description = "All keys.", body = RootKeys)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn add_root_keys(
    State(api): State<Api>,
    caller: Caller,
    body: Json<NewRootKeys>,
) -> Result<Resource<RootKeys>, ApiError> {
    let invalid = |why: String| ApiError::field("file", why);
    let added = RootSet::parse(&pasted::document(&body.value.file)).map_err(|error| invalid(error.to_string()))?;
    api.cluster().barrier().await?;
    let (present, nodes) = (api.roots(), Certificates::of_all(&api).await);
    let all = present.clone().with(&added);
    if all.keys().count() > KEYS_MAX || all.withdrawn().count() > WITHDRAWN_MAX {
        let limits = format!("a cluster has at most {KEYS_MAX} root keys and {WITHDRAWN_MAX} withdrawn keys");
        return Err(invalid(limits));
    }
    let is_decidable = |kid: &KeyId| are_all_known(&api, &nodes) || present.get(*kid).is_none();
    let is_unused = |kid: &KeyId| {
        present.is_withdrawn(*kid)
            || is_decidable(kid) && dependent(&api, &nodes, &present.clone().with_withdrawn([*kid])).is_none()
    };
    let withdrawn: Vec<_> = all.withdrawn().filter(is_unused).collect();
    let stays_out = |kid| !body.value.again && api.cluster().ledger(|ledger| roots::was_removed(ledger, kid));
    let keys = all
        .keys()
        .filter(|key| !withdrawn.contains(&key.kid()) && !stays_out(key.kid()));
    let keys = RootSet::new(keys.copied()).map_err(|_| invalid("it withdraws every root key".to_owned()))?;
    let wanted = keys.with_withdrawn(withdrawn);
    let new = wanted
        .keys()
        .map(trust::PublicKey::kid)
        .find(|kid| present.get(*kid).is_none());
    store(&api, caller, &body.bytes, (&present, &wanted), ("add_root_key", new)).await
}

/// Remove a root key. The call is refused while one of the cluster's certificates, or its grant, depends on this key.
#[utoipa::path(
    delete, path = "/root-keys/{kid}", tag = "meta",
    params(("kid" = String, Path, description = "The key's `kid`.")),
    responses((status = 200, description = "The remaining keys.", body = RootKeys)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn remove_root_key(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    body: MaybeJson<Nothing>,
) -> Result<Resource<RootKeys>, ApiError> {
    api.cluster().barrier().await?;
    let present = api.roots();
    let kid = pasted::name(&text)
        .parse()
        .ok()
        .filter(|kid| present.get(*kid).is_some());
    let kid = kid.ok_or_else(|| ApiError::new(Code::NotFound, "No root key has this id."))?;
    let kept = |why: &str| ApiError::new(Code::Conflict, format!("The root key was not removed: {why}."));
    let wanted = present.clone().without(kid).ok_or_else(|| kept("it is the only one"))?;
    let nodes = Certificates::of_all(&api).await;
    if !are_all_known(&api, &nodes) {
        return Err(kept("a node is off or sealed, so its certificate is not known"));
    }
    if let Some(what) = dependent(&api, &nodes, &wanted) {
        return Err(kept(&format!(
            "{what} depends on this key. First install one under another root key"
        )));
    }
    store(
        &api,
        caller,
        &body.bytes,
        (&present, &wanted),
        ("remove_root_key", Some(kid)),
    )
    .await
}

/// Whether the certificates of all nodes are known. At a site they always are, because they come from its grant.
fn are_all_known(api: &Api, nodes: &[Certificates]) -> bool {
    api.cluster().ledger(|ledger| {
        ledger.site().is_some() || ledger.nodes().filter(|node| node.removed_at.is_none()).count() == nodes.len()
    })
}

/// Names something that is valid under the current roots, but would not be under the `wanted` roots.
fn dependent(api: &Api, nodes: &[Certificates], wanted: &RootSet) -> Option<String> {
    let present = api.roots();
    let breaks = |chain: &Vec<String>| {
        verify_chain_undated(chain, &present).is_ok() && verify_chain_undated(chain, wanted).is_err()
    };
    let granted = api.cluster().ledger(|ledger| ledger.site().map(signer::chain_of));
    let nodes: Vec<_> = nodes
        .iter()
        .filter(|it| it.chain.as_ref().is_some_and(breaks))
        .collect();
    let endless = api.cluster().ledger(Installed::of).map(|it| it.value.certificate);
    let is_valid = |roots| {
        endless
            .as_ref()
            .is_some_and(|it| verify_endless_certificate(it, roots).is_ok())
    };
    if granted.as_ref().is_some_and(breaks) {
        Some("the grant".to_owned())
    } else if nodes.is_empty() {
        (is_valid(&present) && !is_valid(wanted)).then(|| "the endless certificate".to_owned())
    } else {
        Some(format!("the certificate of {}", listed(nodes)))
    }
}

async fn store(
    api: &Api,
    caller: Caller,
    body: &[u8],
    (present, wanted): (&RootSet, &RootSet),
    (action, kid): (&'static str, Option<KeyId>),
) -> Result<Resource<RootKeys>, ApiError> {
    if wanted != present {
        let transaction = api.cluster().ledger(|ledger| {
            let is_unchanged = roots::trusted(ledger, &api.config().roots) == *present;
            is_unchanged.then(|| roots::choose(ledger, present, wanted))
        });
        let changed = || {
            ApiError::new(
                Code::Conflict,
                "The root keys were changed at the same time. Try again.",
            )
        };
        let mut transaction = transaction.ok_or_else(changed)?;
        transaction.audit(action, kid.map(|kid| kid.to_string()).as_deref());
        caller.commit(api, body, transaction).await?;
    }
    RootKeys::of(api).map(Resource::plain)
}
