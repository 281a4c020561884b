//! The dates of a license beside its start and end.

use serde::{Deserialize, Serialize};

use crate::time::{At, Span};

/// A license's dates other than its start and end. By default, none is set.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dates {
    /// Builds that were released later are refused.
    pub updates_until: Option<At>,
    /// How long the license can still be used after its end.
    pub late: Span,
    /// A term from first use. It is removed when an operator sets the license's end.
    pub term: Option<Term>,
}

/// A term from first use: it starts with the license's first token or permit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Term {
    pub length: Span,
    /// When the term started. Until then, the license has no end.
    pub started_at: Option<At>,
}

/// The first token or permit of a license that records it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FirstUse {
    /// There was none yet.
    Waiting {
        /// How long the updates last from the first use, unless they have an end by then.
        updates: Option<Span>,
    },
    At(At),
}

impl Dates {
    /// The length of a term that has not started.
    pub fn waiting_term(&self) -> Option<Span> {
        self.term
            .filter(|term| term.started_at.is_none())
            .map(|term| term.length)
    }
}
