//! Reading nodes, tokens and epochs.

use crate::cluster::{ApiToken, Epoch, JoinToken, Node};
use crate::id::{ApiTokenId, JoinTokenId, NodeId, SecretHash};
use crate::ledger::Ledger;
use crate::people::TokenUse;
use crate::row::rows::rows_after;
use crate::time::At;

/// The cluster.
impl Ledger {
    /// A node, even if it was removed.
    pub fn node(&self, id: NodeId) -> Option<&Node> {
        self.members.nodes.get(id)
    }

    /// All nodes in the order of their numbers, including removed ones.
    pub fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.members.nodes.iter()
    }

    /// A join token, even if it was used or has expired.
    pub fn join_token(&self, id: JoinTokenId) -> Option<&JoinToken> {
        self.members.join_tokens.get(id)
    }

    /// Join tokens in id order, after `after`.
    pub fn join_tokens(&self, after: Option<JoinTokenId>) -> impl Iterator<Item = &JoinToken> {
        rows_after(&self.members.join_tokens, after)
    }

    /// An API token, even if it was revoked or has expired.
    pub fn api_token(&self, id: ApiTokenId) -> Option<&ApiToken> {
        self.members.api_tokens.get(id)
    }

    /// The API token with the hash of this secret, even if it was revoked or has expired.
    pub fn api_token_by_secret(&self, secret: &SecretHash) -> Option<&ApiToken> {
        self.members.api_token_by_secret(secret)
    }

    /// API tokens in id order, after `after`.
    pub fn api_tokens(&self, after: Option<ApiTokenId>) -> impl Iterator<Item = &ApiToken> {
        rows_after(&self.members.api_tokens, after)
    }

    /// Who created an API token and when it was used, if known.
    pub fn token_use(&self, id: ApiTokenId) -> Option<&TokenUse> {
        self.members.token_uses.get(id)
    }
}

impl Ledger {
    /// The current epoch; `None` if the cluster was never restored or recovered, and its clock never set back.
    pub fn epoch(&self) -> Option<&Epoch> {
        self.epochs.iter().last()
    }

    /// All epochs after the first, in order.
    pub fn epochs(&self) -> impl Iterator<Item = &Epoch> {
        self.epochs.iter()
    }

    /// The epochs that began after a gap: what happened between their `continues_from` and `began_at` is not known.
    pub fn gaps(&self) -> impl Iterator<Item = &Epoch> {
        self.epochs.iter().filter(|it| it.cause.set_back_to().is_none())
    }

    /// The date on which the epoch's first day will end if the cluster keeps running; `None` after that day. Operators
    /// have this day to repeat lost changes.
    pub fn unsettled_until(&self) -> Option<At> {
        let (end, now) = (self.epoch()?.settles_at, self.meta.session_time);
        (now < end).then(|| self.meta.at.after(end.since(now)))
    }
}
