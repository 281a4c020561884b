//! Deliveries: their attempts, test events and replays.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::DocumentId;
use serde::{Deserialize, Serialize};
use serde_json::json;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::document::{Filtered, named, newest_first, unknown};
use usher_api::http::extract::{InPath, Json, MaybeJson, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_api::http::sort_key::SortKey;
use usher_api::http::time::Timestamp;
use usher_node::documents::{Stored, Transaction};
use usher_node::outbox::rows;
use utoipa::{IntoParams, ToSchema};

use super::endpoints;
use crate::webhooks::delivery::{Delivery, DeliveryState};
use crate::webhooks::{Event, EventType};

/// One event for one endpoint.
#[derive(Serialize, ToSchema)]
pub(super) struct WebhookDelivery {
    id: id::DocumentId,
    webhook: id::DocumentId,
    /// The header `webhook-id`.
    event_id: String,
    event: EventType,
    /// The body of the request.
    payload: String,
    state: DeliveryState,
    next_attempt_at: Option<Timestamp>,
    /// The last ten attempts, the newest first.
    attempts: Vec<WebhookAttempt>,
    /// When the event happened.
    created_at: Timestamp,
}

/// One call of an endpoint.
#[derive(Serialize, ToSchema)]
struct WebhookAttempt {
    at: Timestamp,
    /// The HTTP status; `null` if there was no response.
    status: Option<u16>,
    /// The first 300 characters of the response, or why there was none.
    detail: String,
}

/// Filters for the list of deliveries.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct DeliveryQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^[0-9]{1,19}\\.doc_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
    /// Only deliveries to this endpoint.
    webhook: Option<id::DocumentId>,
    /// Only deliveries in this state.
    state: Option<DeliveryState>,
}

/// The events to send again.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct WebhookReplay {
    /// The time of the first event.
    since: Timestamp,
    /// Whether events that were delivered are sent again too. Default: false.
    #[serde(default)]
    include_delivered: bool,
}

/// The result of a replay.
#[derive(Serialize, ToSchema)]
pub(super) struct WebhookReplayed {
    /// The number of deliveries that were queued.
    queued: usize,
}

fn view(
    Stored {
        id, value: delivery, ..
    }: Stored<Delivery>,
) -> WebhookDelivery {
    let attempts = delivery.attempts.into_iter().map(|attempt| WebhookAttempt {
        at: Timestamp(attempt.at),
        status: attempt.status,
        detail: attempt.detail,
    });
    WebhookDelivery {
        id: Id(id),
        webhook: Id(delivery.endpoint),
        event_id: delivery.event_id,
        event: delivery.kind,
        payload: delivery.payload,
        state: delivery.state,
        next_attempt_at: (delivery.state == DeliveryState::Pending).then_some(Timestamp(delivery.attempt_at)),
        attempts: attempts.collect(),
        created_at: Timestamp(delivery.created_at),
    }
}

fn find(api: &Api, id: &str) -> Result<Stored<Delivery>, ApiError> {
    named(api, id).ok_or_else(|| unknown("webhook delivery"))
}

fn enabled_endpoint(api: &Api, id: &str) -> Result<DocumentId, ApiError> {
    let endpoint = endpoints::find(api, id)?;
    match endpoint.value.disabled_in(api.cluster().ledger(Ledger::cluster_id)) {
        None => Ok(endpoint.id),
        Some(_) => Err(ApiError::new(
            Code::Conflict,
            "The endpoint is disabled. Enable it first.",
        )),
    }
}

/// The order and the filters of the list of deliveries.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum DeliveryField {
    Created,
    Endpoint,
    State,
}

impl Filtered for Delivery {
    type Field = DeliveryField;

    fn value(&self, field: DeliveryField) -> Option<SortKey> {
        Some(match field {
            DeliveryField::Created => SortKey::number(self.created_at.ms()),
            DeliveryField::Endpoint => SortKey::of(self.endpoint.as_bytes()),
            DeliveryField::State => SortKey::number(self.state as u8),
        })
    }
}

/// List the webhook deliveries of the last 14 days, the newest first.
#[utoipa::path(
    get, path = "/webhook-deliveries", tag = "webhooks", params(DeliveryQuery),
    responses((status = 200, description = "A page of deliveries.", body = Page<WebhookDelivery>)),
)]
pub(super) async fn list_webhook_deliveries(
    State(api): State<Api>,
    _: Caller,
    Query(query): Query<DeliveryQuery>,
) -> Result<Answer<Page<WebhookDelivery>>, ApiError> {
    let wanted = [
        (
            DeliveryField::Endpoint,
            query.webhook.map(|Id(id)| SortKey::of(id.as_bytes())),
        ),
        (
            DeliveryField::State,
            query.state.map(|state| SortKey::number(state as u8)),
        ),
    ];
    newest_first(
        &api,
        query.limit,
        query.cursor.as_deref(),
        DeliveryField::Created,
        &wanted,
        view,
    )
    .await
    .map(Answer)
}

/// Get a webhook delivery.
#[utoipa::path(
    get, path = "/webhook-deliveries/{id}", tag = "webhooks",
    params(("id" = String, Path, description = "The delivery's id.")),
    responses((status = 200, description = "The delivery.", body = WebhookDelivery)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(super) async fn get_webhook_delivery(
    State(api): State<Api>,
    _: Caller,
    InPath(id): InPath,
) -> Result<Answer<WebhookDelivery>, ApiError> {
    Ok(Answer(view(find(&api, &id)?)))
}

/// Send an event again, with the same `webhook-id` and body.
#[utoipa::path(
    post, path = "/webhook-deliveries/{id}/resend", tag = "webhooks",
    params(("id" = String, Path, description = "The delivery's id.")),
    responses((status = 200, description = "The pending delivery.", body = WebhookDelivery)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn resend_webhook_delivery(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Answer<WebhookDelivery>, ApiError> {
    let mut delivery = find(&api, &id)?;
    enabled_endpoint(&api, &delivery.value.endpoint.to_string())?;
    delivery.value.replay(api.cluster().ledger(Ledger::at));
    let mut transaction = Transaction::default();
    transaction
        .update(&delivery)
        .audit("resend_webhook_delivery", Some(&delivery.id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(Answer(view(find(&api, &id)?)))
}

/// Queue the event `ping` for an endpoint. It is tried once; read the delivery again for the result.
#[utoipa::path(
    post, path = "/webhooks/{id}/test", tag = "webhooks",
    params(("id" = String, Path, description = "The endpoint's id.")),
    responses((status = 201, description = "The pending delivery.", body = WebhookDelivery)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn test_webhook(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<WebhookDelivery>, ApiError> {
    let endpoint = enabled_endpoint(&api, &id)?;
    let ping = Event {
        kind: EventType::Ping,
        object: endpoint.to_string(),
        attempt: u64::from_be_bytes(caller.derive(&api, "id")),
        data: json!({}),
    };
    let delivery = Delivery::new(endpoint, &ping, api.cluster().ledger(Ledger::at));
    let (id, mut transaction) = (delivery.id(), Transaction::default());
    transaction
        .put(id, None, &delivery)
        .audit("test_webhook", Some(&ping.object));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(Resource::plain(view(find(&api, &id.to_string())?)).created(&format!("/webhook-deliveries/{id}")))
}

/// Resend the events since a given time that an endpoint has not accepted. If the call is repeated, an event can be
/// sent once more.
#[utoipa::path(
    post, path = "/webhooks/{id}/replay", tag = "webhooks", request_body = WebhookReplay,
    params(("id" = String, Path, description = "The endpoint's id.")),
    responses((status = 200, description = "The number of queued deliveries.", body = WebhookReplayed)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn replay_webhook(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
    request: Json<WebhookReplay>,
) -> Result<Answer<WebhookReplayed>, ApiError> {
    let (endpoint, replay, worker) = (enabled_endpoint(&api, &id)?, request.value, api.worker());
    let mut audited = Transaction::default();
    audited.audit("replay_webhook", Some(&endpoint.to_string()));
    caller.commit(&api, &request.bytes, audited).await?;
    let now = worker.now();
    let is_wanted = |Stored { value: delivery, .. }: &Stored<Delivery>| {
        let is_open = match delivery.state {
            DeliveryState::Pending => delivery.attempt_at > now,
            DeliveryState::Delivered => replay.include_delivered,
            DeliveryState::Failed => true,
        };
        is_open && delivery.endpoint == endpoint && delivery.created_at >= replay.since.0
    };
    let (mut transaction, mut queued) = (Transaction::default(), 0);
    for row in rows::<Delivery>(api.cluster()).await {
        if let Some(mut delivery) = Stored::decode(&row).filter(is_wanted) {
            delivery.value.replay(now);
            transaction.update(&delivery);
            worker.commit_if_full(&mut transaction).await?;
            queued += 1;
        }
        tokio::task::coop::consume_budget().await;
    }
    worker.commit(transaction).await?;
    Ok(Answer(WebhookReplayed { queued }))
}
