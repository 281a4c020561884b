//! The rejections that most rules share.

use crate::outcome::{Kind, Rejection};

/// The rejection for a missing row.
pub(crate) const fn not_found(kind: Kind) -> Rejection {
    Rejection::NotFound { kind }
}

/// The rejection for a value that another row already has.
pub(crate) fn already_exists(kind: Kind, field: &str) -> Rejection {
    Rejection::AlreadyExists {
        kind,
        field: field.into(),
    }
}

/// The rejection for an action that the row's state does not allow.
pub(crate) fn not_allowed(problem: &str) -> Rejection {
    Rejection::NotAllowed {
        problem: problem.into(),
    }
}

/// Rejects a change if the row's version differs from the one that the caller read.
pub(crate) fn check_version(kind: Kind, seen: Option<u32>, version: u32) -> Result<(), Rejection> {
    if seen.is_none_or(|seen| seen == version) {
        Ok(())
    } else {
        Err(Rejection::VersionConflict { kind, version })
    }
}
