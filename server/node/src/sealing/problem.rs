//! The current problem of a node's sealing, for the API.

use tokio::sync::watch;

/// Why a node's keys are not sealed as configured. The default is a node without sealing.
#[derive(Debug, Clone, Default)]
pub struct SealProblem(pub Option<watch::Receiver<Option<String>>>);

impl SealProblem {
    pub fn current(&self) -> Option<String> {
        self.0.as_ref()?.borrow().clone()
    }
}
