//! Retention of history, and the ticks that delete expired history.
//!
//! The ledger does not contain the history. It only stores the time from which history is kept, which is the same on
//! every node at the same entry. Each node then deletes older history from its disk in batches. See
//! docs/decisions/0009-deleting-history.md.

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::history::{CLOCK_STEP_MAX, DROPS_AFTER, History, Retention, SetRetention, days_before};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::check_version;
use crate::time::Span;
use crate::validate;

impl Ledger {
    pub(crate) fn set_retention(&mut self, set: &SetRetention) -> Result<Outcome, Rejection> {
        let SetRetention {
            if_version,
            session_days,
            usage_days,
        } = *set;
        validate::days_kept(History::Sessions, session_days)?;
        validate::days_kept(History::Usage, usage_days)?;
        let before = self.retention();
        check_version(Kind::Retention, if_version, before.version)?;
        // Setting the same values repeatedly must not postpone the deletion.
        if before.version > 0 && (session_days, usage_days) == (before.session_days, before.usage_days) {
            return Ok(Outcome::Changed {
                version: before.version,
            });
        }
        let version = before.version.saturating_add(1);
        self.retention.put(Retention {
            session_days,
            usage_days,
            drops_from: self.meta.at.after(DROPS_AFTER),
            version,
            ..before
        });
        Ok(Outcome::Changed { version })
    }

    /// Deletes history that is older than the retention time.
    pub(crate) fn drop_history(&mut self) {
        let Some(mut retention) = self.retention.get(()).cloned() else {
            return;
        };
        if self.meta.at < retention.drops_from {
            return;
        }
        for history in History::ALL {
            let Some(days) = retention.days(history) else { continue };
            let before = days_before(self.meta.at, days);
            if before > retention.kept_from.of(history) {
                retention.kept_from.set(history, before);
                self.retention.put(retention.clone());
                self.record(Actor::System, AuditEvent::Dropped { history, before });
            }
        }
    }

    /// Postpones deletions after a large step of the clock. A clock that is wrong by years could otherwise delete years
    /// of history.
    pub(crate) fn record_step(&mut self, step: Span) {
        if step <= CLOCK_STEP_MAX {
            return;
        }
        if let Some(mut retention) = self.retention.get(()).cloned() {
            retention.drops_from = self.meta.at.after(DROPS_AFTER);
            self.retention.put(retention);
        }
    }
}
