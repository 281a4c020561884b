//! The console: the web UI's files, served by every node next to the API.
//!
//! The page is an ordinary client of the API without special privileges. It may load scripts and styles only from this
//! server. Its components insert style elements, which carry a nonce that is random for each response.

mod docs;
mod encoding;
mod mixed_releases;

use axum::extract::Request;
use axum::http::header::{
    ACCEPT, ACCEPT_ENCODING, ALLOW, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG,
    HeaderName, IF_NONE_MATCH, VARY,
};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use ledger::id::encode_base32;
use raft::platform::Entropy;
use web_ui::{Asset, INDEX, NONCE};

use encoding::Encoding;

/// Security headers of every response.
const HEADERS: [(HeaderName, HeaderValue); 2] = [
    (
        HeaderName::from_static("cross-origin-opener-policy"),
        HeaderValue::from_static("same-origin"),
    ),
    (
        HeaderName::from_static("permissions-policy"),
        HeaderValue::from_static(
            "camera=(), display-capture=(), geolocation=(), microphone=(), payment=(), serial=(), usb=()",
        ),
    ),
];

/// Why no file is returned.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Miss {
    /// There is no file at this path.
    Path,
    /// There is a file, but not for this method.
    Method,
}

/// Answers a request for a file of the console or for one of its pages. All pages are the same file.
pub(crate) fn answer(entropy: &dyn Entropy, base_path: &str, request: &Request) -> Result<Response, Miss> {
    let of_console = || {
        let asset = wanted(request.uri(), request.headers())?;
        Some(if asset.path == INDEX {
            page(asset, entropy, base_path)
        } else {
            file(asset, request.headers())
        })
    };
    let mut response = docs::answer(request).or_else(of_console).ok_or(Miss::Path)?;
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        return Err(Miss::Method);
    }
    response.headers_mut().extend(HEADERS);
    Ok(response)
}

/// The header that a 405 response must have.
pub(crate) const ALLOWED: (HeaderName, HeaderValue) = (ALLOW, HeaderValue::from_static("GET, HEAD"));

/// The file at a path. Returns the index if a browser requests a page, so that page URLs can be bookmarked and shared.
fn wanted(uri: &Uri, headers: &HeaderMap) -> Option<&'static Asset> {
    let path = uri.path().trim_start_matches('/');
    if path.is_empty() {
        return web_ui::asset(INDEX);
    }
    if let Some(asset) = web_ui::asset(path).filter(|asset| asset.path != INDEX) {
        return Some(asset);
    }
    let first = path.split('/').next().unwrap_or_default();
    let looks_like_file = path.rsplit('/').next().is_some_and(|name| name.contains('.'));
    let is_page = !matches!(first, "api" | "assets") && !looks_like_file && asks_for_page(headers);
    web_ui::asset(INDEX).filter(|_| is_page)
}

/// Whether the request accepts HTML. Browsers do when a user opens a page; programs with a mistyped API path do not.
fn asks_for_page(headers: &HeaderMap) -> bool {
    headers
        .get_all(ACCEPT)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .any(|value| value.contains("text/html"))
}

fn page(index: &Asset, entropy: &dyn Entropy, base_path: &str) -> Response {
    let mut bytes = [0; 16];
    entropy.fill(&mut bytes);
    let nonce = encode_base32(&bytes);
    let html = String::from_utf8_lossy(index.plain).replace(NONCE, &nonce);
    // Make the index's relative file paths absolute, because the index is served for pages at any depth.
    let html = html.replace("=\"./", &format!("=\"{base_path}/"));
    let policy = format!(
        "default-src 'none'; script-src 'self' {}; style-src 'self' 'nonce-{nonce}'; img-src 'self' data:; \
         font-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
        *mixed_releases::SCRIPT_SOURCE
    );
    let policy = HeaderValue::from_str(&policy).expect("a nonce is ASCII");
    let headers = [
        (CONTENT_TYPE, HeaderValue::from_static(index.content_type)),
        (CACHE_CONTROL, HeaderValue::from_static("no-store")),
        (CONTENT_SECURITY_POLICY, policy),
    ];
    (headers, mixed_releases::with_script(&html)).into_response()
}

fn file(asset: &'static Asset, headers: &HeaderMap) -> Response {
    let packed = [(Encoding::Brotli, asset.brotli), (Encoding::Gzip, asset.gzip)];
    let accepted = |encoding: Encoding| encoding.accepted(headers.get_all(ACCEPT_ENCODING).iter());
    let chosen = packed
        .into_iter()
        .find(|(encoding, bytes)| bytes.is_some() && accepted(*encoding));
    let (encoding, bytes) = match chosen {
        Some((encoding, Some(bytes))) => (Some(encoding), bytes),
        _ => (None, asset.plain),
    };
    // A strong ETag identifies exact bytes, so each encoding has a different one.
    let etag = match encoding {
        Some(encoding) => format!("\"{}-{}\"", asset.sha256, encoding.name()),
        None => format!("\"{}\"", asset.sha256),
    };
    let known = headers
        .get_all(IF_NONE_MATCH)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','))
        .any(|tag| tag.trim() == "*" || tag.trim().trim_start_matches("W/") == etag);
    let keep = if asset.hashed_name {
        "public, max-age=31536000, immutable"
    } else {
        "no-cache"
    };
    let always = [
        (ETAG, HeaderValue::from_str(&etag).expect("a hash is ASCII")),
        (CACHE_CONTROL, HeaderValue::from_static(keep)),
        (VARY, HeaderValue::from_static("accept-encoding")),
    ];
    if known {
        return (StatusCode::NOT_MODIFIED, always).into_response();
    }
    let encoded = encoding.map(|encoding| (CONTENT_ENCODING, HeaderValue::from_static(encoding.name())));
    let mut response = (always, bytes).into_response();
    response
        .headers_mut()
        .insert(CONTENT_TYPE, HeaderValue::from_static(asset.content_type));
    response.headers_mut().extend(encoded);
    response
}
