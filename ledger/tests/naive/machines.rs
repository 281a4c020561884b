//! Which holder a request belongs to, if machines have hardware hashes.

use ledger::command::Command;
use ledger::id::{HolderKey, LicenseId};
use ledger::seat::{Acquire, Detail, HardwareHash};

use super::{Model, ModelSession};

pub(super) fn hardware_hash_in(command: &Command) -> Option<&HardwareHash> {
    let Command::AcquireWith(with) = command else {
        return None;
    };
    with.details.iter().find_map(|detail| match detail {
        Detail::HardwareHash(hardware_hash) => Some(hardware_hash),
        Detail::Permit(_)
        | Detail::Released(_)
        | Detail::Use(_)
        | Detail::Facts(_)
        | Detail::MayWait
        | Detail::SystemUser(_)
        | Detail::Loan(_)
        | Detail::Resumes
        | Detail::Key(_) => None,
    })
}

impl Model {
    /// The holder that a request is counted for, and the one whose offline app it takes over.
    pub(super) fn place(
        &self,
        ask: &Acquire,
        hardware: HolderKey,
        hardware_hash: Option<HolderKey>,
    ) -> (HolderKey, HolderKey) {
        let (live, offline_apps) = (self.live(ask.license), self.with_offline_apps(ask.license));
        let newest = |among: &[&ModelSession], which: &dyn Fn(&ModelSession) -> bool| {
            among.iter().rev().find(|one| which(one)).map(|one| one.holder)
        };
        let unmarked = |one: &ModelSession| one.hardware_hash.is_none() && one.hardware == hardware;
        if let Some(hardware_hash) = hardware_hash {
            let find =
                |among| newest(among, &|one| one.hardware_hash == Some(hardware_hash)).or(newest(among, &unmarked));
            let holder = find(&live).unwrap_or(hardware_hash);
            return (holder, find(&offline_apps).unwrap_or(holder));
        }
        let find = |among| newest(among, &|one| one.hardware == hardware);
        let by_key = |among| newest(among, &|one| one.holder == hardware);
        let replaced = newest(&live, &|one| one.hardware == hardware && Some(one.no) == ask.replaces);
        match replaced.or(newest(&live, &unmarked)).or(find(&live)).or(by_key(&live)) {
            Some(holder) => (holder, holder),
            None => (
                hardware,
                by_key(&offline_apps).or(find(&offline_apps)).unwrap_or(hardware),
            ),
        }
    }

    /// Gives all live sessions of a holder the hardware hash.
    pub(super) fn give_hardware_hash(
        &mut self,
        license: LicenseId,
        holder: HolderKey,
        hardware_hash: Option<HolderKey>,
    ) {
        for session in &mut self.sessions {
            if (session.license, session.holder) == (license, holder) && session.end.is_none() {
                session.hardware_hash = hardware_hash;
            }
        }
    }

    /// The sessions that have offline apps.
    fn with_offline_apps(&self, license: LicenseId) -> Vec<&ModelSession> {
        let has_offline_app = |session: &&ModelSession| {
            self.offline_apps
                .iter()
                .any(|offline_app| offline_app.session == session.no)
        };
        let sessions = self.sessions.iter().filter(|session| session.license == license);
        sessions.filter(has_offline_app).collect()
    }
}
