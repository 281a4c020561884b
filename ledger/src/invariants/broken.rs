//! The result of a checker.

/// A violated invariant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{invariant} is broken: {detail}")]
pub struct Broken {
    /// The invariant.
    pub invariant: &'static str,
    pub detail: String,
}

pub(crate) type Verdict = Result<(), Broken>;

pub(crate) fn require(invariant: &'static str, holds: bool, detail: impl FnOnce() -> String) -> Verdict {
    if holds {
        Ok(())
    } else {
        Err(Broken {
            invariant,
            detail: detail(),
        })
    }
}
