//! Calculates `retry_after` for rejected acquires: the time until a seat is freed if all clients stay silent. A release
//! can free one earlier.

use std::collections::BTreeMap;

use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::time::{SessionTime, Span};

/// The maximum number of sessions or offline apps that are examined. Beyond it the result is a lower bound, so that a
/// rejection stays cheap even if the limit was reduced far below the seats in use.
const STEPS_MAX: usize = 1_000;

impl Ledger {
    /// The time until `beyond` + 1 of a license's seats are freed if all its clients stay silent. A seat is freed when
    /// its holder's last session expires.
    pub(crate) fn seat_frees_in(&self, license: LicenseId, beyond: u32) -> Span {
        let mut ended: BTreeMap<HolderKey, usize> = BTreeMap::new();
        let mut lost = 0;
        let mut deadline = self.meta.session_time;
        for session in self.sessions.by_deadline(license).take(STEPS_MAX) {
            deadline = session.deadline;
            let sessions = self.sessions.of_holder(license, session.holder).len();
            let ended = ended.entry(session.holder).or_insert(0);
            *ended += 1;
            lost += u32::from(*ended == sessions);
            if lost > beyond {
                break;
            }
        }
        deadline.since(self.meta.session_time)
    }

    /// The time until `beyond` + 1 of a holder's sessions have expired if all clients stay silent. Loans and the
    /// session that is being replaced are not counted.
    pub(crate) fn holder_frees_in(
        &self,
        license: LicenseId,
        holder: HolderKey,
        replaced: Option<SessionNo>,
        beyond: u32,
    ) -> Span {
        let staying = self
            .sessions
            .of_holder(license, holder)
            .iter()
            .filter(|no| Some(**no) != replaced && self.loan(**no).is_none());
        let mut deadlines: Vec<SessionTime> = staying
            .filter_map(|no| self.sessions.live.get(*no))
            .map(|session| session.deadline)
            .collect();
        deadlines.sort_unstable();
        let end = deadlines
            .get(beyond as usize)
            .copied()
            .unwrap_or(self.meta.session_time);
        end.since(self.meta.session_time)
    }

    /// The time until `beyond` + 1 of a license's offline apps have ended. The offline app of `holder` is not counted.
    pub(crate) fn offline_app_ends_in(&self, license: LicenseId, holder: Option<HolderKey>, beyond: u32) -> Span {
        let ends = self
            .offline_apps
            .ends_of(license)
            .filter(|(_, offline_app)| Some(*offline_app) != holder)
            .map(|(end, _)| end);
        let end = ends
            .take(STEPS_MAX.min(beyond as usize + 1))
            .last()
            .unwrap_or(self.meta.at);
        end.since(self.meta.at)
    }
}
