//! The rows of the cluster: nodes, join tokens, API tokens.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{ApiTokenId, JoinTokenId, NodeId, SecretHash};
use crate::people::Role;
use crate::time::At;
use crate::version::Feature;

/// A node. Its number is never used again, even after its removal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// The node's number: the sequence number of its admission.
    pub id: NodeId,
    /// The node's display name.
    pub name: Arc<str>,
    /// The node's address for peers, `host:port`.
    pub peer_address: Arc<str>,
    pub api_url: Arc<str>,
    /// SHA-256 of the public key (SPKI) in the node's certificate, which peers check.
    pub spki: SecretHash,
    /// When the node was admitted.
    pub admitted_at: At,
    /// The node that this node replaced.
    pub replaces: Option<NodeId>,
    /// When the node was removed. Its certificate is rejected from then on.
    pub removed_at: Option<At>,
}

/// A one-time token that admits one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinToken {
    pub id: JoinTokenId,
    /// The keyed hash of the token's secret.
    pub secret: SecretHash,
    /// When the token was created.
    pub created_at: At,
    /// When the token expires.
    pub expires_at: At,
    /// The node that the token admitted.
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
    /// Only statements about the sales of this shop.
    Sales(Shop),
    /// Only spending from meters for applications.
    Meters,
}

impl Scope {
    pub(crate) const fn needs(self) -> Feature {
        match self {
            Self::Admin | Self::Heartbeats | Self::As(_) => Feature::First,
            Self::Sales(_) => Feature::SoldElsewhere,
            Self::Meters => Feature::Meters,
        }
    }
}

/// The vendor's name for another shop that sells its licenses, padded with zeros.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Shop([u8; 16]);

impl Shop {
    /// What [`Self::named`] accepts.
    pub const EXPECTED: &str = "expected 1 to 16 of a-z 0-9 and -, such as paddle";

    pub fn named(name: &str) -> Option<Self> {
        let mut bytes = [0; 16];
        bytes.get_mut(..name.len())?.copy_from_slice(name.as_bytes());
        let is_plain = name
            .bytes()
            .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
        (is_plain && !name.is_empty()).then_some(Self(bytes))
    }
}

impl fmt::Display for Shop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(String::from_utf8_lossy(&self.0).trim_end_matches('\0'))
    }
}

/// An API token for a program or an operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiToken {
    pub id: ApiTokenId,
    /// The token's display name.
    pub name: Arc<str>,
    /// The keyed hash of the token's secret; unique.
    pub secret: SecretHash,
    /// The token's permissions.
    pub scope: Scope,
    /// When the token was created.
    pub created_at: At,
    /// When the token expires; `None`: never.
    pub expires_at: Option<At>,
    /// When the token was revoked.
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
    /// The node's display name.
    pub name: Arc<str>,
    /// The node's address for peers, `host:port`.
    pub peer_address: Arc<str>,
    pub api_url: Arc<str>,
    /// SHA-256 of the public key in the node's certificate.
    pub spki: SecretHash,
}
