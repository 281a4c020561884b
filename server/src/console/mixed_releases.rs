//! Makes the console load through a load balancer while nodes run different releases. Each node has only the files of
//! its own release.
//!
//! The page has a script that retries requests until they reach a node that has the file.

use std::sync::LazyLock;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

/// The retry script. It is inlined in the page, because a separate file could itself fail to load.
static SCRIPT: LazyLock<String> = LazyLock::new(|| {
    let files: Vec<&str> = web_ui::paths()
        .filter_map(|path| path.strip_prefix("assets/"))
        .collect();
    include_str!("mixed_releases.js").replace("__FILES__", &files.join(" "))
});

/// The hash that allows the inline script in a content security policy.
pub(super) static SCRIPT_SOURCE: LazyLock<String> =
    LazyLock::new(|| format!("'sha256-{}'", STANDARD.encode(Sha256::digest(&*SCRIPT))));

/// Adds the script to the page, before the elements that load files.
pub(super) fn with_script(html: &str) -> String {
    html.replacen("</title>", &format!("</title><script>{}</script>", *SCRIPT), 1)
}
