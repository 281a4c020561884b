//! The rows of the cluster: nodes, join tokens, API tokens.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{ApiTokenId, JoinTokenId, NodeId, SecretHash};
use crate::people::Role;
use crate::time::At;

/// A node. Its number is never used again, even after its removal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Its number: the sequence number of its admission.
    pub id: NodeId,
    /// Its display name.
    pub name: Arc<str>,
    /// Its address for peers, `host:port`.
    pub peer_address: Arc<str>,
    pub api_url: Arc<str>,
    /// SHA-256 of its certificate's public key (SPKI), which peers check.
    pub spki: SecretHash,
    /// When it was admitted.
    pub admitted_at: At,
    /// The node that it replaced.
    pub replaces: Option<NodeId>,
    /// When it was removed; since then its certificate is rejected.
    pub removed_at: Option<At>,
}

/// A one-time token that admits one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinToken {
    pub id: JoinTokenId,
    /// The keyed hash of its secret.
    pub secret: SecretHash,
    /// When it was created.
    pub created_at: At,
    /// When it expires.
    pub expires_at: At,
    /// The node that it admitted.
    pub used_by: Option<NodeId>,
}

/// The permissions of an API token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Scope {
    /// Everything.
    Admin,
    /// Batch heartbeats only.
    Heartbeats,
    /// The permissions of this role.
    As(Role),
}

/// An API token for a program or an operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiToken {
    pub id: ApiTokenId,
    /// Its display name.
    pub name: Arc<str>,
    /// The keyed hash of its secret; unique.
    pub secret: SecretHash,
    /// Its permissions.
    pub scope: Scope,
    /// When it was created.
    pub created_at: At,
    /// When it expires; `None`: never.
    pub expires_at: Option<At>,
    /// When it was revoked.
    pub revoked_at: Option<At>,
}

impl ApiToken {
    /// Whether the token currently has all permissions.
    pub(crate) fn administers(&self, at: At) -> bool {
        let ended = self.expires_at.is_some_and(|end| end <= at);
        self.scope == Scope::Admin && self.revoked_at.is_none() && !ended
    }
}

/// The data of a new node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewNode {
    /// Its display name.
    pub name: Arc<str>,
    /// Its address for peers, `host:port`.
    pub peer_address: Arc<str>,
    pub api_url: Arc<str>,
    /// SHA-256 of its certificate's public key.
    pub spki: SecretHash,
}
