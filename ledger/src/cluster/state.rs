//! The cluster's nodes, join tokens and API tokens.

use std::collections::BTreeMap;

use crate::cluster::{ApiToken, JoinToken, Node};
use crate::id::{ApiTokenId, SecretHash};
use crate::people::TokenUse;
use crate::row::rows::Rows;
use crate::row::{LoadError, Table};

/// Nodes, join tokens and API tokens. There are few of them, so the only index is for finding an API token by its
/// secret, which every API request does.
#[derive(Debug, Default)]
pub(crate) struct Members {
    pub(crate) nodes: Rows<Node>,
    pub(crate) join_tokens: Rows<JoinToken>,
    pub(crate) api_tokens: Rows<ApiToken>,
    pub(crate) token_uses: Rows<TokenUse>,
    by_secret: BTreeMap<SecretHash, ApiTokenId>,
}

impl Members {
    pub(crate) fn api_token_by_secret(&self, secret: &SecretHash) -> Option<&ApiToken> {
        self.api_tokens.get(*self.by_secret.get(secret)?)
    }

    /// Adds or replaces an API token; its secret never changes.
    pub(crate) fn put_api_token(&mut self, token: ApiToken) {
        self.by_secret.insert(token.secret, token.id);
        self.api_tokens.put(token);
    }

    /// The node with this certificate key.
    pub(crate) fn node_by_spki(&self, spki: &SecretHash) -> Option<&Node> {
        self.nodes.iter().find(|node| node.spki == *spki)
    }

    pub(crate) fn build_index(&mut self) -> Result<(), LoadError> {
        self.by_secret = self.index_of_rows();
        if self.by_secret.len() == self.api_tokens.len() {
            Ok(())
        } else {
            Err(LoadError::Clash {
                table: Table::ApiTokens,
                field: "secret",
            })
        }
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.by_secret == self.index_of_rows()
    }

    fn index_of_rows(&self) -> BTreeMap<SecretHash, ApiTokenId> {
        self.api_tokens.iter().map(|token| (token.secret, token.id)).collect()
    }
}
