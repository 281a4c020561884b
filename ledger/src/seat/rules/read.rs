//! Reading seats and sessions. Lists start after a given key, for pagination.

use std::ops::Bound;

use crate::catalogue::License;
use crate::id::{HolderKey, LicenseId, SessionHash, SessionName, SessionNo};
use crate::ledger::Ledger;
use crate::row::rows::rows_after;
use crate::seat::{Assignment, EndedSession, OfflineApp, Seats, Session, SessionState};

impl Ledger {
    /// A license's seats in use, without reading its row: its activations, or else its holders with a session.
    pub fn seats_in_use(&self, license: LicenseId) -> u32 {
        // On a license with activations, every session belongs to an activation, so the number of activations is the
        // larger one.
        self.sessions.seats(license).max(self.activations.count(license))
    }

    /// A license's seats. Expired sessions count until a command or a tick ends them.
    pub fn seats(&self, license: LicenseId) -> Option<Seats> {
        self.seats_of(self.license(license)?)
    }

    /// Like [`Self::seats`], for a row that was already found.
    pub fn seats_of(&self, license: &License) -> Option<Seats> {
        let terms = self.catalogue.terms_of(license)?;
        let held = self.sessions.held(license.id);
        Some(Seats {
            limit: terms.limit(),
            overage: terms.seat_limit.overage,
            in_use: held
                .map_or(0, |held| held.seats)
                .max(self.activations.count(license.id)),
            sessions: held.map_or(0, |held| held.sessions),
            offline_apps: self.offline_apps.count(license.id),
        })
    }

    /// The offline apps of a license in holder order.
    pub fn offline_apps_of(&self, license: LicenseId) -> impl Iterator<Item = &OfflineApp> {
        self.offline_apps_after(license, None)
    }

    /// The offline apps of a license in holder order, after `after`.
    pub fn offline_apps_after(
        &self,
        license: LicenseId,
        after: Option<HolderKey>,
    ) -> impl Iterator<Item = &OfflineApp> {
        self.offline_apps.of(license, after)
    }

    /// The number of a license's named seats that are assigned.
    pub fn assigned(&self, license: LicenseId) -> u32 {
        self.assignments.count(license)
    }

    /// The named seat of a holder.
    pub fn assignment(&self, license: LicenseId, holder: HolderKey) -> Option<&Assignment> {
        self.assignments.get(license, holder)
    }

    /// The assigned seats of a license in holder order, after `after`.
    pub fn assignments_of(&self, license: LicenseId, after: Option<HolderKey>) -> impl Iterator<Item = &Assignment> {
        self.assignments.of(license, after)
    }
}

/// Sessions.
impl Ledger {
    /// A live session.
    pub fn session(&self, no: SessionNo) -> Option<&Session> {
        self.sessions.live.get(no)
    }

    /// The number of live sessions.
    pub fn session_count(&self) -> usize {
        self.sessions.live.len()
    }

    /// An ended session that is still stored.
    pub fn ended_session(&self, no: SessionNo) -> Option<&EndedSession> {
        self.sessions.remembered(no, self.meta.session_time)
    }

    /// The session with the hash of this secret.
    pub fn session_by_hash(&self, hash: &SessionHash) -> Option<SessionState<'_>> {
        self.sessions.by_hash(hash, self.meta.session_time)
    }

    /// The session with this public name.
    pub fn session_by_name(&self, name: &SessionName) -> Option<SessionState<'_>> {
        self.sessions.by_name(name, self.meta.session_time)
    }

    /// Live sessions in the order of their grants, after `after`.
    pub fn sessions(&self, after: Option<SessionNo>) -> impl Iterator<Item = &Session> {
        rows_after(&self.sessions.live, after)
    }

    /// Live sessions granted before `before`, newest first.
    pub fn sessions_newest_first(&self, before: Option<SessionNo>) -> impl Iterator<Item = &Session> {
        let before = before.map_or(Bound::Unbounded, Bound::Excluded);
        self.sessions.live.range((Bound::Unbounded, before)).rev()
    }

    /// Live sessions of a license in the order of their holders and grants, after `after`.
    pub fn sessions_of(
        &self,
        license: LicenseId,
        after: Option<(HolderKey, SessionNo)>,
    ) -> impl Iterator<Item = &Session> {
        self.sessions.of_license(license, after)
    }

    /// The holders and numbers of [`Self::sessions_of`], without reading the rows.
    pub fn session_numbers_of(
        &self,
        license: LicenseId,
        after: Option<(HolderKey, SessionNo)>,
    ) -> impl Iterator<Item = (HolderKey, SessionNo)> {
        self.sessions.numbers_of(license, after)
    }
}
