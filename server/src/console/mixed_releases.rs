//! Loading the console through a load balancer while nodes run different releases. Each node has only its own files.
//!
//! This release's page has a script that repeats requests until they reach a node with the file. The page of release 0.1.0
//! has none, so the nodes that lack its files send the browser back to the balancer.

use std::sync::LazyLock;

use axum::http::header::{CACHE_CONTROL, CONNECTION, LOCATION};
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

/// Browsers follow 20 redirects.
const REDIRECTS_MAX: u8 = 18;

/// The script. It is part of the page, because any other file could be the one that does not load.
static SCRIPT: LazyLock<String> = LazyLock::new(|| {
    let files: Vec<&str> = web_ui::paths()
        .filter_map(|path| path.strip_prefix("assets/"))
        .collect();
    include_str!("mixed_releases.js").replace("__FILES__", &files.join(" "))
});

/// Allows the script in a content security policy.
pub(super) static SCRIPT_SOURCE: LazyLock<String> =
    LazyLock::new(|| format!("'sha256-{}'", STANDARD.encode(Sha256::digest(&*SCRIPT))));

/// Adds the script to the page, before the elements that load files.
pub(super) fn with_script(html: &str) -> String {
    html.replacen("</title>", &format!("</title><script>{}</script>", *SCRIPT), 1)
}

/// Asks the browser to request a missing file again. `None` for other paths, and after the last attempt.
pub(crate) fn ask_again(uri: &Uri) -> Option<Response> {
    let made: u8 = match uri.query() {
        Some(query) => query.strip_prefix("attempt=")?.parse().ok()?,
        None => 0,
    };
    (uri.path().starts_with("/assets/") && made < REDIRECTS_MAX).then(|| {
        // Some balancers choose a node for each connection.
        let headers = [(CACHE_CONTROL, "no-store"), (CONNECTION, "close")];
        (
            StatusCode::TEMPORARY_REDIRECT,
            headers,
            [(LOCATION, format!("?attempt={}", made + 1))],
        )
            .into_response()
    })
}
