//! Closes the open periods of meters when statements begin new ones.

use super::write::Change;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::meter::rules::period::Drafts;

/// The periods that a change ends, with the terms from before it; `None` if the change leaves all periods alone.
pub(super) type Ended = Option<Vec<Drafts>>;

impl Ledger {
    pub(super) fn periods_before(
        &self,
        Change {
            license, before, after, ..
        }: &Change,
    ) -> Ended {
        let (old, new) = (&before.periods.starts, &after.periods.starts);
        if old == new && before.paid_time() == after.paid_time() {
            return None;
        }
        let mut periods = self.drafts_now(license.id);
        periods.retain(|(open, _)| {
            let mut added = new
                .iter()
                .filter(|start| !old.contains(start) && start.0 != self.origin_of(license));
            added.any(|&(start, of)| of == open.account.period && open.account.from < start && start <= self.meta.at)
        });
        Some(periods)
    }

    /// Closes the ended periods, and stores the new ends of the others.
    pub(super) fn continue_periods(&mut self, license: LicenseId, ended: Ended) {
        if let Some(ended) = ended {
            self.restart_periods(ended);
            self.update_periods(license);
        }
    }
}
