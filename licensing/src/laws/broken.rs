//! The result of a checker.

/// A violated invariant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{law} is broken: {detail}")]
pub struct Broken {
    /// The invariant.
    pub law: &'static str,
    pub detail: String,
}

pub(crate) type Verdict = Result<(), Broken>;

pub(crate) fn require(law: &'static str, holds: bool, detail: impl FnOnce() -> String) -> Verdict {
    if holds {
        Ok(())
    } else {
        Err(Broken { law, detail: detail() })
    }
}
