//! The last good backup in `usher status`.

use std::fmt::Write as _;

use crate::cli::parse::seconds_text;
use crate::client::Client;
use crate::client::api::{self, BackupsView, ClusterView, PublicCertificate};

/// Fetches the state of the backups. The result is empty if the call fails.
pub(super) async fn look(client: &Client) -> BackupsView {
    client.call(api::get_backups().once()).await.unwrap_or_default()
}

/// The lines about backups, which are printed below the table of nodes.
pub(super) fn in_words(backups: &BackupsView) -> String {
    let mut lines = String::new();
    let mut push = |line: String| writeln!(lines, "{line}").expect("a String takes all text");
    if let Some(age) = backups.last_good().age_seconds() {
        push(format!(
            "last good backup: {} ago, {}",
            seconds_text(age),
            backups.last_good().location()
        ));
    }
    for warning in backups.warnings() {
        push(format!("warning: {warning}"));
    }
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}

/// The `to do` lines about private keys and backups that are on a node's machine, and would be lost or stolen with it.
pub(super) fn to_do(cluster: &ClusterView, backups: &BackupsView) -> String {
    let keys = cluster.private_keys().into_iter();
    let keys =
        keys.map(|key| format!("to do: store {key} elsewhere, delete it from the node, and run this command there.\n"));
    let how = match cluster.public_certificates().first().map(PublicCertificate::name) {
        Some(name) => format!("`usher setup --domain {name} --backups LOCATION`"),
        None => "backup.destination".to_owned(),
    };
    let backups = (backups.on_same_machine() == Some(true))
        .then(|| format!("to do: keep backups on another machine. Name a bucket or a network share with {how}.\n"));
    let lines: String = keys.chain(backups).collect();
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}
