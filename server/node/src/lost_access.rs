//! A new admin token for an operator who has lost all tokens and logins, but controls a node's machine.
//!
//! This grants no new power: root and the server's user can read the keys, and could use them to add a token
//! themselves.

use anyhow::{Context, Result, bail};
use ledger::Ledger;
use ledger::cluster::Scope;
use ledger::command::{Command, Proposal};
use ledger::id::ApiTokenId;
use ledger::outcome::Outcome;
use ledger::time::Span;
use raft::Cluster;
use raft::platform::Entropy;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::backups::time::timestamp;
use crate::keyed_hash::{LookupKey, token_text};

/// The token's lifetime. It is long enough to create permanent credentials, and short enough that a forgotten token
/// does no harm.
const LIFE: Span = Span::from_secs(86_400);

/// The new token, with the same fields as in the API.
#[derive(Serialize, Deserialize)]
pub struct RecoveredToken {
    pub id: String,
    /// The token's name, which the audit log shows.
    pub name: String,
    /// The token's secret.
    pub token: String,
    /// When the token expires.
    pub expires_at: String,
}

/// Creates an admin token on behalf of the local Unix user with this id.
pub(crate) async fn recover(
    cluster: &Cluster,
    lookup: &LookupKey,
    entropy: &dyn Entropy,
    uid: u32,
) -> Result<RecoveredToken> {
    let no_majority =
        "no token was created. This needs a majority of the nodes: start them, or see `usher cluster recover --help`";
    cluster.barrier().await.context(no_majority)?;
    let (mut id, mut secret) = ([0; ApiTokenId::BYTES], Zeroizing::new([0; 20]));
    entropy.fill(&mut id);
    entropy.fill(&mut *secret);
    let (id, token) = (ApiTokenId::from_bytes(id), token_text(&secret));
    let name = format!("recovered on node {} by uid {uid}", cluster.me());
    let expires_at = cluster.ledger(Ledger::at).after(LIFE);
    let command = Command::IssueApiToken {
        id,
        name: name.as_str().into(),
        secret: lookup.api_token(&token),
        scope: Scope::Admin,
        expires_at: Some(expires_at),
    };
    if let Outcome::Rejected(rejection) = cluster.propose(Proposal::by_system(command)).await?.outcome {
        bail!("no token was created: {rejection}");
    }
    tracing::warn!(%id, uid, "a user of this machine created an admin token with `usher token recover`");
    Ok(RecoveredToken {
        id: id.to_string(),
        name,
        token: token.to_string(),
        expires_at: format!("{:.3}", timestamp(expires_at)),
    })
}
