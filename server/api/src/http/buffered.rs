//! Limits the memory of request bodies and responses in transit, so that slow clients cannot exhaust it.

use std::pin::pin;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::Request;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use http_body::Body as _;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use ledger::time::Span;
use tokio::time::timeout;
use usher_node::limits::buffers::Buffer;
use usher_node::listener::head_bytes;

use super::code::Code;
use super::problem::ApiError;
use super::trace::{Sender, Trace};
use crate::Api;
use crate::auth::lookup_limit::Source;

/// A body that arrives within this time is not charged to its address's buffer quota.
const PROMPT: Duration = Duration::from_millis(250);

/// The estimated memory of a call that is waiting for its body, excluding its headers and the body.
const CALL_BYTES: u64 = 16 << 10;

/// Requests up to this size, such as seat calls, may exceed the buffer quota unless memory is low.
const SMALL_REQUEST_BYTES: u64 = 6 << 10;

/// Responses up to this size are not charged, because the kernel's socket buffer takes them at once.
const SMALL_ANSWER_BYTES: u64 = 32 << 10;

/// Reads the body of a request.
pub async fn read_body(request: Request, bytes_max: usize, api: &Api) -> Result<Bytes, ApiError> {
    let too_large = || {
        let problem = format!("larger than the limit of {bytes_max} bytes for this call");
        ApiError::field("body", problem).status(StatusCode::PAYLOAD_TOO_LARGE)
    };
    let head = head_bytes(&request) as u64;
    let (source, body) = (Source::of_extensions(request.extensions()), request.into_body());
    let (size, within) = (body.size_hint(), api.limits().body_within);
    if size.lower() > bytes_max as u64 {
        return Err(too_large());
    }
    let mut reading = pin!(Limited::new(body, bytes_max).collect());
    let mut read = timeout(PROMPT.min(within), &mut reading).await;
    if read.is_err() {
        let bytes = head + size.exact().unwrap_or(bytes_max as u64);
        let _buffer = match buffer(api, (source, Trace::sender()), CALL_BYTES + bytes) {
            // While the node has memory, other clients that use up the quota must not block a heartbeat on a slow link.
            Err(_) if bytes <= SMALL_REQUEST_BYTES && !api.metrics().memory().is_low() => None,
            taken => taken?,
        };
        read = timeout(within.saturating_sub(PROMPT), reading).await;
    }
    match read {
        Ok(Ok(collected)) => Ok(collected.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => Err(too_large()),
        Ok(Err(_)) => Err(ApiError::field("body", "incomplete; send it again")),
        Err(_) => {
            let problem = format!("not received within {} s; send it again", within.as_secs_f32());
            Err(ApiError::field("body", problem).status(StatusCode::REQUEST_TIMEOUT))
        }
    }
}

/// Charges a large response to its address's buffer quota until it is sent. If the quota is used up, returns an
/// error instead of the response.
pub(super) async fn counted(api: &Api, sender: (Source, Sender), response: Response) -> Response {
    let Some(bytes) = response
        .body()
        .size_hint()
        .exact()
        .filter(|bytes| *bytes > SMALL_ANSWER_BYTES)
    else {
        return response;
    };
    let (parts, body) = response.into_parts();
    let counted = async {
        let buffer = buffer(api, sender, bytes)?;
        let bytes = body.collect().await.map_err(ApiError::internal)?.to_bytes();
        let body = Bytes::from_owner(Counted { bytes, _buffer: buffer });
        Ok::<_, ApiError>(Response::from_parts(parts, Body::from(body)))
    };
    counted.await.into_response()
}

struct Counted {
    bytes: Bytes,
    _buffer: Option<Buffer>,
}

impl AsRef<[u8]> for Counted {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

fn buffer(api: &Api, (source, sender): (Source, Sender), bytes: u64) -> Result<Option<Buffer>, ApiError> {
    let buffers = match (sender, &api.0.buffers) {
        (Sender::Staff, _) => return Ok(None),
        (Sender::Anybody, [own, _]) | (Sender::Customer, [_, own]) => own,
    };
    buffers.take(source.widest(), bytes).map(Some).ok_or_else(|| {
        api.metrics().rate_limited();
        let detail = "The server has no memory free for this call, because other calls are still being transferred. \
            Try again in 5 s, or ask for a smaller page.";
        ApiError::new(Code::Overloaded, detail).retry_after(Span::from_secs(5))
    })
}
