//! Shows the responding node's public certificates, and retries failed orders on request.

use axum::Json as Answer;
use axum::extract::State;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::MaybeJson;
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::time::Timestamp;
use usher_node::acme::{Cause, PublicCertificates, Standing};
use utoipa::ToSchema;

use super::status::{ClusterView, view};

/// The certificate of a name in `acme.names`.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PublicCertificate {
    name: String,
    /// When the certificate expires; `null` before the first certificate is issued.
    expires_at: Option<Timestamp>,
    /// When the next order begins; `null` while an order is due or in progress.
    order_at: Option<Timestamp>,
    /// Why the name gets no new certificate; `null` if nothing is wrong.
    cause: Option<Cause>,
    /// The `cause` as text, with advice on what to do.
    pub(super) problem: Option<String>,
}

impl PublicCertificate {
    pub(super) fn all(api: &Api) -> Vec<Self> {
        let public = api.config().public_certificates.iter();
        public.flat_map(PublicCertificates::standings).map(Self::of).collect()
    }

    fn of(standing: Standing) -> Self {
        Self {
            problem: problem(&standing),
            cause: standing.problem.map(|problem| problem.cause),
            name: standing.name,
            expires_at: standing.expires_at.map(Timestamp),
            order_at: standing.order_at.map(Timestamp),
        }
    }
}

fn problem(standing: &Standing) -> Option<String> {
    let Standing { name, expires_at, .. } = standing;
    let (cause, detail) = standing.problem.as_ref().map(|it| (it.cause, &it.detail))?;
    let (why, advice) = cause.in_words();
    let what = match expires_at {
        _ if cause == Cause::Listener => format!("This node does not serve {name}"),
        Some(end) if standing.has_expired => format!(
            "Browsers refuse {name}. Its certificate expired at {}, and is not renewed",
            Timestamp(*end)
        ),
        Some(end) => format!(
            "The certificate of {name}, which ends at {}, is not renewed",
            Timestamp(*end)
        ),
        None => format!("{name} has no public certificate"),
    };
    let detail = detail.as_ref().map_or_default(|detail| format!(" ({detail})"));
    let next = match (cause, standing.order_at.map(Timestamp)) {
        (Cause::Listener | Cause::NotOrdered, _) | (_, None) => String::new(),
        (Cause::RateLimit, Some(at)) => format!(" That is at {at}."),
        (_, Some(at)) => format!(" usher tries again at {at}, or after `usher cluster retry-certificates`."),
    };
    Some(format!("{what}: {why}{detail}. {advice}{next}"))
}

/// Retry the failed orders for public certificates now. Orders that are waiting for a rate limit are not retried.
/// `GET /cluster` shows the result.
#[utoipa::path(
    post, path = "/cluster/certificates/retry", tag = "cluster",
    responses((status = 200, description = "The cluster, in which the orders are due.", body = ClusterView)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn retry_certificates(
    State(api): State<Api>,
    caller: Caller,
    request: MaybeJson<Nothing>,
) -> Result<Answer<ClusterView>, ApiError> {
    let unset = || {
        ApiError::new(
            Code::Conflict,
            "This node has no public names. Set acme.names on every node.",
        )
    };
    let mut transaction = api.config().public_certificates.as_ref().ok_or_else(unset)?.retry();
    if !transaction.is_empty() {
        transaction.audit("retry_certificates", None);
        caller.commit(&api, &request.bytes, transaction).await?;
        api.cluster().barrier().await?;
    }
    Ok(Answer(view(&api).await))
}
