//! The cookies of this server: their names, and where browsers send them.

use axum::http::header::COOKIE;
use axum::http::{HeaderMap, HeaderValue};
use ledger::time::Span;

use super::problem::ApiError;
use crate::Api;

/// A kind of cookie.
#[derive(Debug, Clone, Copy)]
pub struct Cookie {
    name: &'static str,
    same_site: &'static str,
}

impl Cookie {
    /// The secret of a login.
    pub const LOGIN: Self = Self {
        name: "usher_login",
        same_site: "Strict",
    };

    /// The state of a sign-in with a provider. It must be sent with the provider's redirect, so it is `Lax`.
    pub const SIGN_IN: Self = Self {
        name: "usher_sign_in",
        same_site: "Lax",
    };

    /// The secret of the browser that began a purchase without an account. It is `Lax`, because the buyer returns from Stripe.
    pub const PURCHASE: Self = Self {
        name: "usher_purchase",
        same_site: "Lax",
    };

    /// Returns the cookie's value from a request's headers.
    pub fn read<'a>(self, api: &Api, headers: &'a HeaderMap) -> Option<&'a str> {
        let (prefix, _) = scope(api);
        let lines = headers.get_all(COOKIE).into_iter();
        // Split the header as bytes, because other applications on this host can set cookies that are not ASCII.
        let pairs = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
        pairs
            .filter_map(|pair| str::from_utf8(pair).ok()?.trim().split_once('='))
            .find_map(|(name, value)| (name.strip_prefix(prefix) == Some(self.name)).then_some(value))
    }

    /// The `Set-Cookie` header that stores `value`.
    pub fn set(self, api: &Api, value: &str, max_age: Span) -> Result<HeaderValue, ApiError> {
        let Self { name, same_site } = self;
        let (prefix, path) = scope(api);
        // Behind a TLS proxy, the cookie is `Secure` even if its name has no prefix. The name must stay without a
        // prefix there, because the manual shows it and nodes of release 0.5.0 look for it.
        let is_over_tls = !prefix.is_empty() || api.own_url().starts_with("https:");
        let secure = if is_over_tls { "; Secure" } else { "" };
        let age = max_age.secs_ceil();
        let text =
            format!("{prefix}{name}={value}; Path={path}; HttpOnly; SameSite={same_site}; Max-Age={age}{secure}");
        HeaderValue::try_from(text).map_err(ApiError::internal)
    }
}

/// Returns the prefix of a cookie's name, and the cookie's path.
///
/// Browsers accept the prefixes `__Host-` and `__Secure-` only over TLS. `__Host-` also binds the cookie to this host,
/// but requires the path `/`. Under a base path, that would send the cookie to other applications behind the proxy.
fn scope(api: &Api) -> (&'static str, String) {
    let base = api.base_path();
    if base.is_empty() {
        return (if api.0.config.tls { "__Host-" } else { "" }, "/".to_owned());
    }
    (
        if api.own_url().starts_with("https:") {
            "__Secure-"
        } else {
            ""
        },
        base,
    )
}
