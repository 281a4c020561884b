//! Finds the holder of a request. The rules are described in `seat/types/machine.rs`.
//!
//! The key of a new holder is the request's hardware hash. Without a hardware hash, it is the key that is derived from
//! the `hardware_id`, which this code calls `hardware`. A holder that gets a hardware hash later keeps its key.

use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::seat::SessionMachine;

/// The holder that a request belongs to.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Placement {
    /// The holder that the request is counted for.
    pub(crate) holder: HolderKey,
    /// The holder under which the requesting machine may be stored as an offline app. The new session ends that
    /// offline app.
    pub(crate) offline_app: HolderKey,
    /// The holder that the request would be counted for if hardware hashes were ignored.
    hardware: HolderKey,
    /// The holder's hardware hash after a grant.
    hardware_hash: Option<HolderKey>,
}

/// The holder of a request, and the session that the request replaces.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Claim {
    pub(crate) place: Placement,
    pub(crate) replaced: Option<SessionNo>,
}

impl Placement {
    /// The placement of a holder for which hardware hashes do not matter.
    pub(crate) const fn of(holder: HolderKey) -> Self {
        Self {
            holder,
            offline_app: holder,
            hardware: holder,
            hardware_hash: None,
        }
    }
}

impl Ledger {
    /// Finds the holder of a request that has a hardware hash.
    pub(crate) fn place_with_hardware_hash(
        &self,
        license: LicenseId,
        hardware: HolderKey,
        hardware_hash: HolderKey,
    ) -> Placement {
        let newest = self.machines.live(license, hardware_hash).next();
        let holder = newest.and_then(|no| self.session(no)).map(|session| session.holder);
        let unmarked = || {
            self.is_live_without_hardware_hash(license, hardware)
                .then_some(hardware)
        };
        let holder = holder.or_else(unmarked).unwrap_or(hardware_hash);
        let unmarked_offline_app = || {
            let offline_app = self.offline_apps.get(license, hardware)?;
            (!self.machines.rows.contains(offline_app.session)).then_some(hardware)
        };
        Placement {
            holder,
            offline_app: self
                .offline_app_with(license, hardware_hash)
                .or_else(unmarked_offline_app)
                .unwrap_or(holder),
            hardware,
            hardware_hash: Some(hardware_hash),
        }
    }

    /// Finds the holder of a request that has no hardware hash. If several clones share its `hardware_id`, it is
    /// unknown which of them is asking. The request then joins the holder of the session that it continues. Without
    /// such a session it joins the holder of the newest session, which most likely started the requesting program.
    pub(crate) fn place_without_hardware_hash(
        &self,
        license: LicenseId,
        hardware: HolderKey,
        continues: Option<SessionNo>,
    ) -> Placement {
        let previous = continues
            .and_then(|no| self.machines.rows.get(no))
            .filter(|machine| (machine.license, machine.hardware) == (license, hardware))
            .and_then(|machine| self.session(machine.session));
        let newest = || {
            let no = self.machines.live(license, hardware).next()?;
            self.session(no)
                .filter(|_| !self.is_live_without_hardware_hash(license, hardware))
        };
        let holder = previous.or_else(newest).map_or(hardware, |session| session.holder);
        // Only a request that starts a new holder takes over a clone's offline app. Joining an existing seat does not
        // show that the offline clone has returned.
        let is_new =
            || self.sessions.of_holder(license, holder).is_empty() && self.offline_apps.get(license, holder).is_none();
        Placement {
            holder,
            offline_app: self
                .offline_app_with(license, hardware)
                .filter(|_| is_new())
                .unwrap_or(holder),
            hardware,
            hardware_hash: self.hardware_hash_of(license, holder),
        }
    }

    /// The placement of a request whose holder is already known.
    pub(crate) fn place_of_holder(&self, license: LicenseId, holder: HolderKey) -> Placement {
        Placement {
            offline_app: self.offline_app_with(license, holder).unwrap_or(holder),
            ..Placement::of(holder)
        }
    }

    /// Stores the machine of a new session. If the holder had no hardware hash, its other sessions get this hash too,
    /// so that the holder keeps it after the new session ends.
    pub(crate) fn keep_hardware_hash(&mut self, license: LicenseId, place: Placement) {
        let Some(hardware_hash) = place.hardware_hash else {
            return;
        };
        for &session in self.sessions.of_holder(license, place.holder).iter().rev() {
            if self.machines.rows.contains(session) {
                return;
            }
            self.machines.add(SessionMachine {
                session,
                license,
                holder: place.holder,
                hardware: place.hardware,
                hardware_hash,
            });
        }
    }

    /// The hardware hash of a holder that has a seat. All sessions of a holder have the same hash.
    fn hardware_hash_of(&self, license: LicenseId, holder: HolderKey) -> Option<HolderKey> {
        let no = self.sessions.of_holder(license, holder).first()?;
        self.machines.rows.get(*no).map(|machine| machine.hardware_hash)
    }

    fn is_live_without_hardware_hash(&self, license: LicenseId, holder: HolderKey) -> bool {
        // Fast path: if every live session has a hardware hash, as with all current SDKs, the largest index need not be
        // searched.
        if self.machines.hashed_at_least() == self.sessions.live.len() {
            return false;
        }
        let first = self.sessions.of_holder(license, holder).first();
        first.is_some_and(|no| !self.machines.rows.contains(*no))
    }

    /// The holder of the newest offline app with this hardware or hardware hash.
    fn offline_app_with(&self, license: LicenseId, key: HolderKey) -> Option<HolderKey> {
        let no = self.machines.offline_app(license, key)?;
        self.machines.rows.get(no).map(|machine| machine.holder)
    }
}
