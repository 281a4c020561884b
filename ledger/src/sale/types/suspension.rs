//! Why a license is suspended.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// The cause of a suspension. Each has one source, and only that source states it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Cause {
    /// A person has suspended the license, with a note.
    Staff,
    /// An imported table says that the license is blocked.
    Import,
    /// The license's batch was suspended before the license's first use.
    Batch,
    /// The subscription is paused.
    Paused,
    /// A payment is disputed.
    Disputed,
    /// At a site: the grant does not cover the license.
    NotGranted,
}

impl Cause {
    pub const ALL: [Self; 6] = [
        Self::Staff,
        Self::Import,
        Self::Batch,
        Self::Paused,
        Self::Disputed,
        Self::NotGranted,
    ];

    /// Whether staff have decided it, so that their reinstatement lifts it.
    pub const fn is_staffs(self) -> bool {
        matches!(self, Self::Staff | Self::Import | Self::Batch)
    }

    /// The reason in a license's row, unless the suspension has a note. It is hashed, so it must never change.
    pub const fn reason(self) -> &'static str {
        match self {
            Self::Staff => "",
            Self::Import => "This license was blocked by the vendor",
            Self::Batch => "this key was withdrawn before its first use",
            Self::Paused => "billing: the subscription is paused",
            Self::Disputed => "billing: a payment is disputed",
            Self::NotGranted => "not covered by the vendor's grant",
        }
    }
}

/// One source's statement that a license must not work.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suspension {
    pub cause: Cause,
    /// What the person wrote, for [`Cause::Staff`].
    pub note: Option<Arc<str>>,
    /// Whether staff let the license work anyway. That lasts until the source lifts the suspension.
    pub is_overridden: bool,
}

impl Suspension {
    pub(crate) const fn new(cause: Cause, note: Option<Arc<str>>) -> Self {
        Self {
            cause,
            note,
            is_overridden: false,
        }
    }

    /// The text for the license's row.
    pub fn reason(&self) -> Arc<str> {
        self.note.clone().unwrap_or_else(|| self.cause.reason().into())
    }
}
