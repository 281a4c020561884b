//! The dates of a license beside its start and end.

use serde::{Deserialize, Serialize};

use crate::catalogue::{CreateLicense, UpdateLicense};
use crate::id::LicenseId;
use crate::time::{At, Span};
use crate::write::Write;

/// The further dates of a license. The default is none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dates {
    /// Builds that were released later are refused.
    pub updates_until: Option<At>,
    /// How long the license can still be used after its end.
    pub late: Span,
    /// A term from first use. It is removed when an operator sets the license's end.
    pub term: Option<Term>,
}

/// A term that starts with the license's first grant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Term {
    pub length: Span,
    /// Until it starts, the license has no end.
    pub started_at: Option<At>,
}

impl Dates {
    /// The length of a term that has not started.
    pub fn waiting_term(&self) -> Option<Span> {
        self.term
            .filter(|term| term.started_at.is_none())
            .map(|term| term.length)
    }
}

/// The row of a license whose dates are not the default.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenseDates {
    pub license: LicenseId,
    pub dates: Dates,
}

/// Create or change a license, together with its dates. Only a new license gets a term; a change keeps the one it has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetLicense {
    pub license: Write<CreateLicense, UpdateLicense>,
    pub dates: Dates,
}

impl SetLicense {
    pub const fn id(&self) -> LicenseId {
        match &self.license {
            Write::Create(create) => create.id,
            Write::Update(update) => update.id,
        }
    }
}
