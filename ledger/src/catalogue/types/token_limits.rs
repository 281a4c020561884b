//! How many entitlements a token can carry.

use crate::catalogue::{Entitlements, json_bytes};

/// The limits of the variable part of a token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TokenLimits {
    /// The size of product code, plan code and entitlements together.
    pub bytes: usize,
    /// The number of entitlements of a plan, and of a license.
    pub entitlements: usize,
}

impl TokenLimits {
    /// The limits for a session token of at most 1 KiB, which every client accepts. All other parts of the token have a
    /// fixed length.
    pub const SMALL: Self = Self {
        bytes: 256,
        entitlements: 64,
    };

    /// The limits for clients that support permits.
    pub const LARGE: Self = Self {
        bytes: 4_096,
        entitlements: 256,
    };

    /// Whether these codes and entitlements are within the limits.
    pub fn holds(self, product: &str, plan: &str, entitlements: &Entitlements) -> bool {
        product.len() + plan.len() + json_bytes(entitlements) <= self.bytes
    }
}
