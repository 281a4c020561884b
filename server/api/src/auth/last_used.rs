//! Records when logins and API tokens were last used, every few minutes and in the background, so that no call waits
//! for it.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use ledger::command::{Command, Proposal};
use ledger::id::{ApiTokenId, LoginId};
use ledger::time::Span;

use crate::Api;

/// The minimum time between two recorded uses of the same login or token. It is longer than the ledger requires,
/// because each recorded use costs a log entry.
const EVERY: Span = Span::from_secs(300);

/// How many logins and tokens [`Uses`] tracks. At this limit the map is cleared, which costs one extra log entry for
/// each login or token that is used again.
const REMEMBERED_MAX: usize = 10_000;

/// A login or an API token that was used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Used {
    Login(LoginId),
    Token(ApiTokenId),
}

/// When this node last recorded a use of each login or token, by its monotonic clock.
#[derive(Debug, Default)]
pub(crate) struct Uses(Mutex<BTreeMap<Used, u64>>);

impl Uses {
    /// Whether this use must be recorded now. If so, also marks the use as recorded.
    fn is_due(&self, used: Used, now_ms: u64) -> bool {
        let mut recorded = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if recorded
            .get(&used)
            .is_some_and(|at| now_ms.saturating_sub(*at) < EVERY.ms())
        {
            return false;
        }
        if recorded.len() >= REMEMBERED_MAX {
            recorded.clear();
        }
        recorded.insert(used, now_ms);
        true
    }
}

impl Api {
    /// Records a use, unless one was recorded recently. Does not wait for the result: if the write is lost, a later use
    /// is recorded instead.
    pub(crate) fn record_use(&self, used: Used) {
        if !self.0.uses.is_due(used, self.boot_ms()) {
            return;
        }
        let is_news = self.cluster().ledger(|ledger| {
            let recorded = match used {
                Used::Login(id) => ledger.login(id).map(|login| login.used_at),
                Used::Token(id) => ledger.token_use(id).and_then(|token| token.used_at),
            };
            recorded.is_none_or(|at| ledger.at().since(at) >= EVERY)
        });
        if is_news {
            let (logins, tokens) = match used {
                Used::Login(id) => (vec![id], Vec::new()),
                Used::Token(id) => (Vec::new(), vec![id]),
            };
            let cluster = self.cluster().clone();
            self.metrics().workers().spawn_once("last-use", async move {
                let proposal = Proposal::by_system(Command::NoteUse { logins, tokens });
                if let Err(error) = cluster.propose(proposal).await {
                    tracing::debug!(%error, "could not record the last use of a login or token");
                }
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_use_is_recorded_once_per_interval() {
        let uses = Uses::default();
        let (login, token) = (
            Used::Login(LoginId::from_bytes([1; 10])),
            Used::Token(ApiTokenId::from_bytes([1; 10])),
        );
        assert!(uses.is_due(login, 0) && uses.is_due(token, 0));
        assert!(!uses.is_due(login, EVERY.ms() - 1));
        assert!(uses.is_due(login, EVERY.ms()));
    }
}
