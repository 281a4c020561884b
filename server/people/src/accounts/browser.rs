//! The browser during a sign-in with an identity provider: the URL that it used, and its redirects.

use axum::http::header::{HOST, LOCATION, SET_COOKIE};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::response::{AppendHeaders, IntoResponse, Response};
use usher_api::Api;
use usher_api::http::problem::ApiError;

use super::logins::Visitor;
use crate::state::PeopleApi;

pub(super) fn redirect<const N: usize>(location: &str, cookies: [HeaderValue; N]) -> Result<Response, ApiError> {
    let location = HeaderValue::from_bytes(location.as_bytes()).map_err(ApiError::internal)?;
    let cookies = AppendHeaders(cookies.map(|cookie| (SET_COOKIE, cookie)));
    Ok((StatusCode::SEE_OTHER, [(LOCATION, location)], cookies).into_response())
}

/// The browser during a sign-in with a provider.
#[derive(Debug)]
pub(crate) struct Browser {
    pub(super) visitor: Visitor,
    pub(super) headers: HeaderMap,
    /// The server's URL, as used by the browser.
    pub(super) base: String,
}

impl axum::extract::FromRequestParts<PeopleApi> for Browser {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &PeopleApi) -> Result<Self, ApiError> {
        Ok(Self {
            visitor: Visitor::of(parts),
            base: base(parts, api),
            headers: parts.headers.clone(),
        })
    }
}

/// Returns the base URL that the browser used, because the browser's cookies belong to that host. A forged `Host`
/// header is harmless: providers only redirect to registered URIs.
fn base(parts: &Parts, api: &Api) -> String {
    let own = api.own_url();
    // A base path exists only at the proxy, which may have replaced the `Host` header.
    if !api.base_path().is_empty() {
        return own;
    }
    let named = parts.uri.authority().map(axum::http::uri::Authority::as_str);
    let host = named.or_else(|| parts.headers.get(HOST)?.to_str().ok());
    let is_host = |host: &&str| {
        let allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b':' | b'[' | b']');
        !host.is_empty() && host.bytes().all(allowed)
    };
    match host.filter(is_host) {
        Some(host) if own.split_once("://").is_none_or(|(_, authority)| authority != host) => {
            let scheme = if api.config().tls { "https" } else { "http" };
            format!("{scheme}://{host}")
        }
        _ => own,
    }
}
