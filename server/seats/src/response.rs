//! The response with a seat.

use std::io::{self, Write};
use std::sync::Arc;

use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use serde::{Serialize, Serializer};
use serde_json::ser::Formatter;
use usher_api::Api;

/// The header with the leader's URL. A client that has this URL in its list can call the leader directly and avoid
/// forwarding.
const LEADER: HeaderName = HeaderName::from_static("usher-leader");

/// The initial size of the response buffer. It fits a seat with a few entitlements, so the buffer rarely grows.
const BODY_BYTES_USUAL: usize = 2 << 10;

/// The number of headers to reserve space for, including those that the middleware adds.
const HEADERS_USUAL: usize = 12;

/// A JSON formatter that writes bytes as a string without scanning for characters to escape. Two thirds of a response
/// are base64, which needs no escaping.
struct BytesAsText;

impl Formatter for BytesAsText {
    fn write_byte_array<W: ?Sized + Write>(&mut self, writer: &mut W, text: &[u8]) -> io::Result<()> {
        [b"\"", text, b"\""].iter().try_for_each(|part| writer.write_all(part))
    }
}

/// Serializes a token or a certificate without escaping. This works only with the formatter that [`respond`] uses.
pub(crate) fn base64<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_bytes(text.as_bytes())
}

/// Like [`base64()`], for a list of certificates.
pub(crate) fn each_base64<S: Serializer>(texts: &Arc<[String]>, serializer: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Text<'a>(#[serde(serialize_with = "base64")] &'a str);

    serializer.collect_seq(texts.iter().map(|text| Text(text)))
}

pub(crate) fn respond(api: &Api, seat: &impl Serialize) -> Response {
    let mut body = Vec::with_capacity(BODY_BYTES_USUAL);
    seat.serialize(&mut serde_json::Serializer::with_formatter(&mut body, BytesAsText))
        .expect("a seat has only texts, numbers and maps by name");
    let mut response = Response::new(body.into());
    let headers = response.headers_mut();
    headers.reserve(HEADERS_USUAL);
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    if let Some(url) = leader_url(api) {
        headers.insert(LEADER, url);
    }
    response
}

/// The leader's URL, unless this node has the same URL.
fn leader_url(api: &Api) -> Option<HeaderValue> {
    let cluster = api.cluster();
    let leader = cluster.known_leader().leader.filter(|leader| *leader != cluster.me())?;
    cluster.ledger(|ledger| {
        let url = &ledger.node(leader)?.api_url;
        if *url == ledger.node(cluster.me())?.api_url {
            return None;
        }
        HeaderValue::from_bytes(url.as_bytes()).ok()
    })
}
