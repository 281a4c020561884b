//! Limits the computers of a system user. The name is only claimed, so without a limit all computers could share one seat.

use std::collections::BTreeSet;

use crate::catalogue::{HolderPolicy, PlanSettings, Terms};
use crate::id::{FingerprintHash, HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::rules::machine::Claim;
use crate::seat::{SeatRequest, SessionComputer};

/// A fingerprint, and the mark that distinguishes its clones.
type Computer = (FingerprintHash, Option<HolderKey>);

impl Ledger {
    /// Rejects a further computer of a system user who runs on as many as the plan allows.
    pub(super) fn check_computers(
        &self,
        terms: Terms<'_>,
        request: &SeatRequest<'_>,
        claim: Claim,
    ) -> Result<(), Rejection> {
        let limit = terms
            .settings
            .computers_per_user
            .unwrap_or(PlanSettings::COMPUTERS_PER_USER);
        let own = (
            *request.fingerprint,
            request.system_user.and_then(|it| it.by_name_and_machine),
        );
        let sessions = || {
            self.sessions
                .of_holder(request.license, claim.place.holder)
                .iter()
                .rev()
        };
        let computer = |no: &SessionNo| {
            let mark = self.machines.computers.get(*no).map(|it| it.mark);
            Some((self.session(*no)?.fingerprint, mark))
        };
        if sessions().any(|no| computer(no) == Some(own)) {
            return Ok(());
        }
        let staying = sessions().filter(|no| claim.replaced != Some(**no));
        let after = count(staying.filter_map(computer).chain([own]));
        if after <= limit as usize || after <= count(sessions().filter_map(computer)) {
            return Ok(());
        }
        Err(Rejection::ComputerLimitReached { limit })
    }

    /// Stores the mark of a new session that is counted by its system user.
    pub(super) fn keep_computer(&mut self, session: SessionNo, request: &SeatRequest<'_>) {
        let policy = self.catalogue.known_terms(request.license).plan.terms.holder;
        let mark = request.system_user.and_then(|it| it.by_name_and_machine);
        if let Some(mark) = mark.filter(|_| policy == HolderPolicy::SystemUser) {
            self.machines.computers.put(SessionComputer { session, mark });
        }
    }
}

/// Each mark is a computer. So is each fingerprint that has no mark in any session.
fn count(computers: impl Iterator<Item = Computer>) -> usize {
    let (marked, others): (BTreeSet<_>, BTreeSet<_>) = computers.partition(|(_, mark)| mark.is_some());
    let marks: BTreeSet<_> = marked.iter().map(|(_, mark)| mark).collect();
    let is_further = |(own, _): &&Computer| marked.iter().all(|(fingerprint, _)| fingerprint != own);
    marks.len() + others.iter().filter(is_further).count()
}
