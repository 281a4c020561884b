//! The errors that a client receives if its command could not be proposed to the cluster.

use ledger::time::Span;
use raft::ProposeError;

use super::code::Code;
use super::problem::ApiError;

/// `Retry-After` when the cluster has no leader or the node is busy.
const SOON: Span = Span::from_secs(1);

impl From<ProposeError> for ApiError {
    fn from(error: ProposeError) -> Self {
        match error {
            ProposeError::NotUpgraded => Self::new(
                Code::Conflict,
                "This is available after the upgrade is finished; see `usher cluster upgrade status`.",
            ),
            ProposeError::NoLeader => Self::new(
                Code::NoLeader,
                "The cluster currently has no leader. Nothing was changed. Retry in a second, on this or another node.",
            )
            .retry_after(SOON),
            ProposeError::OutcomeUnknown => Self::new(
                Code::OutcomeUnknown,
                "The outcome of the request is unknown. Repeat it with the same request_id or Idempotency-Key: this is \
                 safe and returns the outcome.",
            )
            .retry_after(SOON),
            ProposeError::Overloaded => Self::new(
                Code::Overloaded,
                "This node is overloaded. Nothing was changed. Retry in a second, on this or another node.",
            )
            .retry_after(SOON),
            ProposeError::MemoryFull => Self::new(
                Code::MemoryFull,
                "The license server's memory is nearly full, so it stores nothing new. Try again later, or ask its \
                 operator, who finds the cause with `usher status`.",
            )
            .retry_after(Span::from_secs(30)),
            ProposeError::ShuttingDown => Self::new(
                Code::Overloaded,
                "This node is shutting down. Nothing was changed. Send the request to another node.",
            )
            .retry_after(SOON),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_proposal_asks_the_client_to_retry() {
        use ProposeError::{NoLeader, OutcomeUnknown, Overloaded, ShuttingDown};
        for (error, status) in [
            (NoLeader, 503),
            (Overloaded, 503),
            (ShuttingDown, 503),
            (OutcomeUnknown, 504),
        ] {
            let problem = ApiError::from(error).problem("r");
            assert_eq!((problem.status, problem.retry_after), (status, Some(1)), "{error:?}");
        }
    }
}
