//! Limits the computers of a system user. The client only claims the account name, so without a limit any number of
//! computers could share one seat.

use std::collections::BTreeSet;

use crate::catalogue::{HolderPolicy, PlanSettings, ResolvedLicense};
use crate::id::{FingerprintHash, HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::rules::machine::Claim;
use crate::seat::{SeatRequest, SessionComputer};

/// A fingerprint, and the hardware hash that distinguishes its clones.
type Computer = (FingerprintHash, Option<HolderKey>);

impl Ledger {
    /// Rejects a new computer if the system user already runs on as many computers as the plan allows.
    pub(super) fn check_computers(
        &self,
        terms: ResolvedLicense<'_>,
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
            let hardware_hash = self.machines.computers.get(*no).map(|it| it.hardware_hash);
            Some((self.session(*no)?.fingerprint, hardware_hash))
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

    /// Stores the hardware hash of a new session that is counted by its system user.
    pub(super) fn keep_computer(&mut self, session: SessionNo, request: &SeatRequest<'_>) {
        let policy = self.catalogue.known_terms(request.license).plan.terms.holder;
        let hardware_hash = request.system_user.and_then(|it| it.by_name_and_machine);
        if let Some(hardware_hash) = hardware_hash.filter(|_| policy == HolderPolicy::SystemUser) {
            self.machines.computers.put(SessionComputer { session, hardware_hash });
        }
    }
}

/// Counts computers: one for each hardware hash, plus one for each fingerprint that has no hardware hash in any
/// session.
fn count(computers: impl Iterator<Item = Computer>) -> usize {
    let (with_hash, others): (BTreeSet<_>, BTreeSet<_>) =
        computers.partition(|(_, hardware_hash)| hardware_hash.is_some());
    let hardware_hashes: BTreeSet<_> = with_hash.iter().map(|(_, hardware_hash)| hardware_hash).collect();
    let is_further = |(own, _): &&Computer| with_hash.iter().all(|(fingerprint, _)| fingerprint != own);
    hardware_hashes.len() + others.iter().filter(is_further).count()
}
