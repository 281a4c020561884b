//! Shows who gains and who loses by a grant, as a cluster has computed it.

use serde_json::json;

use crate::cli::consequence::Consequence;
use crate::client::api::{self, InspectedFile};
use crate::client::{CallError, Client};

pub(super) fn consequence(changes: impl IntoIterator<Item = (bool, String)>) -> Consequence {
    let mut consequence = Consequence::default();
    for (is_loss, text) in changes {
        if is_loss {
            consequence.loss(text);
        } else {
            consequence.gain(text);
        }
    }
    consequence
}

/// The consequence in a cluster's answer. A refusal has none, because the command's own call is refused for the same
/// reason.
pub(super) fn of_answer(answer: Result<Vec<api::GrantChange>, CallError>) -> Result<Consequence, CallError> {
    let changes = match answer {
        Err(error) if error.is_refusal() => Vec::new(),
        answer => answer?,
    };
    Ok(consequence(
        changes.iter().map(|it| (it.is_loss() == Some(true), it.text())),
    ))
}

/// Asks a site what it makes of a grant.
pub(super) async fn inspect(client: &Client, file: &str) -> Result<InspectedFile, CallError> {
    client
        .call(api::inspect_site_file(&json!({"file": file})).reading())
        .await
}
