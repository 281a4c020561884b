//! Webhook endpoints.

use std::collections::BTreeSet;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::id::DocumentId;
use ledger::people::Role;
use ledger::time::Span;
use ledger::version::Feature;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::document::{expected, named, unknown};
use usher_api::http::extract::{InPath, Json, MaybeJson, NoQuery};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::{Resource, SeenVersion, given};
use usher_api::http::text::HttpUrl;
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Stored, Transaction};
use usher_node::encrypted::Encrypted;
use utoipa::ToSchema;

use crate::webhooks::endpoint::{DisabledReason, ENDPOINTS_MAX, Endpoint};
use crate::webhooks::{EventType, destination};

/// The default and the maximum time for which requests are also signed with the previous secret.
const OVERLAP_SECONDS: u32 = 86_400;
const OVERLAP_SECONDS_MAX: u32 = 7 * 86_400;

/// An endpoint that receives events.
#[derive(Serialize, ToSchema)]
pub(super) struct Webhook {
    id: id::DocumentId,
    /// The endpoint's URL. Only owners see the path and the query, which may contain a secret.
    url: String,
    /// The event types that the endpoint receives; all if empty.
    events: Vec<EventType>,
    /// Why the endpoint is disabled; `null` if it is enabled.
    disabled: Option<DisabledReason>,
    /// The first failure since the last success.
    failing_since: Option<Timestamp>,
    /// Until when requests are also signed with the previous secret.
    previous_secret_until: Option<Timestamp>,
    /// The signing secret. Only present when it was just created or rotated.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<String>,
    created_at: Timestamp,
    /// Increases with every change. Also sent as `ETag`.
    version: u32,
}

/// All endpoints.
#[derive(Serialize, ToSchema)]
pub(super) struct Webhooks {
    items: Vec<Webhook>,
}

/// An endpoint to add.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewWebhook {
    url: HttpUrl,
    /// The types to receive. Default: all, including those of later releases.
    #[serde(default)]
    events: Vec<EventType>,
}

/// Changes to an endpoint. Omitted fields are not changed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct WebhookChange {
    url: Option<HttpUrl>,
    /// The types to receive; all if empty.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Vec<EventType>, required = false)]
    events: Option<Vec<EventType>>,
    /// Whether the endpoint is called. Events for a disabled endpoint are recorded as failed, and can be replayed.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    enabled: Option<bool>,
}

/// The rotation of a secret.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SecretRotation {
    /// How long requests are also signed with the previous secret. Default: one day.
    #[schema(maximum = 604_800)]
    overlap_seconds: Option<u32>,
}

fn view(
    api: &Api,
    caller: &Caller,
    Stored {
        id, value: endpoint, ..
    }: &Stored<Endpoint>,
) -> Webhook {
    let (cluster, now) = api.cluster().ledger(|ledger| (ledger.cluster_id(), ledger.at()));
    Webhook {
        id: Id(*id),
        url: visible_url(api, caller, endpoint).unwrap_or_default(),
        events: endpoint.events.iter().copied().collect(),
        disabled: endpoint.disabled_in(cluster),
        failing_since: endpoint.failing_since.map(Timestamp),
        previous_secret_until: endpoint.previous_at(now).map(|(_, until)| Timestamp(*until)),
        secret: None,
        created_at: Timestamp(endpoint.created_at),
        version: endpoint.version,
    }
}

pub(super) fn find(api: &Api, id: &str) -> Result<Stored<Endpoint>, ApiError> {
    named(api, id).ok_or_else(|| unknown("webhook endpoint"))
}

fn shown(api: &Api, caller: &Caller, id: &str) -> Result<Resource<Webhook>, ApiError> {
    let endpoint = find(api, id)?;
    Ok(Resource::at_version(
        view(api, caller, &endpoint),
        endpoint.value.version,
    ))
}

/// Returns the endpoint with its secret. The secret is read from the ledger, so that a repeated call returns the stored
/// secret.
fn shown_with_secret(api: &Api, caller: &Caller, id: &str) -> Result<Resource<Webhook>, ApiError> {
    let endpoint = find(api, id)?;
    let mut webhook = view(api, caller, &endpoint);
    webhook.secret = endpoint.value.secret.decrypt(api.lookup()).map(|text| text.to_string());
    Ok(Resource::at_version(webhook, endpoint.value.version))
}

fn checked(api: &Api, url: &HttpUrl) -> Result<Encrypted, ApiError> {
    let url = destination::parse(url).map_err(|problem| ApiError::field("url", problem))?;
    Ok(Encrypted::new(api.lookup(), url.as_str()))
}

fn visible_url(api: &Api, caller: &Caller, endpoint: &Endpoint) -> Option<String> {
    let url = destination::parse(&endpoint.url.decrypt(api.lookup())?).ok()?;
    Some(match caller.role() {
        Role::Owner => url.into(),
        _ => format!("{}/…", url.origin().ascii_serialization()),
    })
}

/// List the webhook endpoints.
#[utoipa::path(
    get, path = "/webhooks", tag = "webhooks",
    responses((status = 200, description = "All endpoints, the oldest first.", body = Webhooks)),
)]
pub(super) async fn list_webhooks(State(api): State<Api>, caller: Caller, _: NoQuery) -> Answer<Webhooks> {
    let endpoints = api.cluster().ledger(documents::all);
    let mut items: Vec<_> = endpoints.map(|endpoint| view(&api, &caller, &endpoint)).collect();
    items.sort_by_key(|webhook| webhook.created_at);
    Answer(Webhooks { items })
}

/// Create a webhook endpoint. It receives the events from now on. Only this response contains its secret.
#[utoipa::path(
    post, path = "/webhooks", tag = "webhooks", request_body = NewWebhook,
    responses((status = 201, description = "The endpoint with its secret.", body = Webhook)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn create_webhook(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewWebhook>,
) -> Result<Resource<Webhook>, ApiError> {
    let id = DocumentId::from_bytes(caller.derive(&api, "id"));
    let existing = api.cluster().ledger(documents::all::<Endpoint>);
    if existing.filter(|other| other.id != id).count() >= ENDPOINTS_MAX {
        let detail = format!("There can be at most {ENDPOINTS_MAX} webhook endpoints. Remove one first.");
        return Err(ApiError::new(Code::Conflict, detail));
    }
    let endpoint = Endpoint {
        cluster: api.cluster().ledger(Ledger::cluster_id),
        url: checked(&api, &request.value.url)?,
        events: checked_events(&api, request.value.events)?,
        secret: Endpoint::new_secret(api.lookup(), &api.draw()),
        previous: None,
        disabled: None,
        failing_since: None,
        created_at: api.cluster().ledger(Ledger::at),
        audit_from: api.cluster().ledger(Ledger::audit_size),
        version: 1,
    };
    let mut transaction = Transaction::default();
    transaction
        .put(id, None, &endpoint)
        .audit("create_webhook", Some(&id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(shown_with_secret(&api, &caller, &id.to_string())?.created(&format!("/webhooks/{id}")))
}

/// A node of 0.5.0 cannot read an endpoint with an event that it does not know.
fn checked_events(api: &Api, events: Vec<EventType>) -> Result<BTreeSet<EventType>, ApiError> {
    if events.contains(&EventType::LicenseFellBack) {
        api.require(Feature::Sales, "events")?;
    }
    Ok(events.into_iter().collect())
}

/// Get a webhook endpoint.
#[utoipa::path(
    get, path = "/webhooks/{id}", tag = "webhooks",
    params(("id" = String, Path, description = "The endpoint's id.")),
    responses((status = 200, description = "The endpoint.", body = Webhook)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(super) async fn get_webhook(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
) -> Result<Resource<Webhook>, ApiError> {
    shown(&api, &caller, &id)
}

/// Change, disable or enable a webhook endpoint.
#[utoipa::path(
    patch, path = "/webhooks/{id}", tag = "webhooks", request_body = WebhookChange,
    params(("id" = String, Path, description = "The endpoint's id.")),
    responses((status = 200, description = "The updated endpoint.", body = Webhook)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn change_webhook(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(id): InPath,
    request: Json<WebhookChange>,
) -> Result<Resource<Webhook>, ApiError> {
    let (mut stored, change) = (find(&api, &id)?, request.value);
    let endpoint = &mut stored.value;
    let revision = expected(seen, endpoint.version, Some(stored.revision));
    if let Some(url) = &change.url {
        (endpoint.url, endpoint.failing_since) = (checked(&api, url)?, None);
    }
    if let Some(events) = change.events {
        endpoint.events = checked_events(&api, events)?;
    }
    if let Some(enabled) = change.enabled {
        endpoint.disabled = (!enabled).then_some(DisabledReason::Manual);
        (endpoint.cluster, endpoint.failing_since) = (api.cluster().ledger(Ledger::cluster_id), None);
    }
    endpoint.version += 1;
    let mut transaction = Transaction::default();
    transaction
        .put(stored.id, revision, endpoint)
        .audit("update_webhook", Some(&stored.id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    shown(&api, &caller, &id)
}

/// Delete a webhook endpoint. Its pending deliveries fail.
#[utoipa::path(
    delete, path = "/webhooks/{id}", tag = "webhooks",
    params(("id" = String, Path, description = "The endpoint's id.")),
    responses((status = 204, description = "The endpoint is deleted.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn remove_webhook(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
    request: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let (endpoint, mut transaction) = (find(&api, &id)?, Transaction::default());
    transaction
        .delete(&endpoint)
        .audit("remove_webhook", Some(&endpoint.id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Replace the secret of a webhook endpoint. During the overlap, requests have a signature for each of the two secrets.
#[utoipa::path(
    post, path = "/webhooks/{id}/rotate-secret", tag = "webhooks", request_body = SecretRotation,
    params(("id" = String, Path, description = "The endpoint's id.")),
    responses((status = 200, description = "The endpoint with its new secret.", body = Webhook)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn rotate_webhook_secret(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
    request: MaybeJson<SecretRotation>,
) -> Result<Resource<Webhook>, ApiError> {
    let mut endpoint = find(&api, &id)?;
    let overlap = request.value.overlap_seconds.unwrap_or(OVERLAP_SECONDS);
    if overlap > OVERLAP_SECONDS_MAX {
        return Err(ApiError::field("overlap_seconds", "expected at most 604800 (7 days)"));
    }
    let until = api.cluster().ledger(Ledger::at).after(Span::from_secs(overlap.into()));
    let new = Endpoint::new_secret(api.lookup(), &api.draw());
    endpoint.value.previous = Some((std::mem::replace(&mut endpoint.value.secret, new), until));
    endpoint.value.version += 1;
    let mut transaction = Transaction::default();
    transaction
        .update(&endpoint)
        .audit("rotate_webhook_secret", Some(&endpoint.id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    shown_with_secret(&api, &caller, &id)
}
