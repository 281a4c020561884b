//! The ledger's memory that applications and customers' members can cause.

use crate::footprint::Footprint;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::seat::{Assignment, OfflineApp};

/// The memory of one stored result.
pub const RESULT_BYTES: u64 = 320;

impl Ledger {
    /// The memory of the sessions, offline apps, tickets, activations, holds, named seats and rules of all licenses.
    pub fn stored_bytes(&self) -> u64 {
        let (sharing, activations) = (&self.sharing, &self.activations);
        self.sessions.footprint().total()
            + self.identities.user_bytes.total()
            + sharing.holdings.footprint().total()
            + sharing.queues.footprint().total()
            + sharing.rulebooks.footprint().total()
            + activations.footprint().total()
            + self.meters.footprint().total()
            + self.offline_apps.rows.len() as u64 * OfflineApp::BYTES
            + self.assignments.rows.len() as u64 * Assignment::BYTES
    }

    /// A license's part of [`Self::stored_bytes`].
    pub fn stored_bytes_of(&self, license: LicenseId) -> u64 {
        self.session_bytes_of(license)
            + self.sharing.holdings.footprint().of(license)
            + self.sharing.queues.footprint().of(license)
            + self.sharing.rulebooks.footprint().of(license)
            + self.activations.footprint().of(license)
            + self.meters.footprint().of(license)
            + u64::from(self.offline_apps.count(license)) * OfflineApp::BYTES
            + u64::from(self.assignments.count(license)) * Assignment::BYTES
    }

    /// The memory of a license's live and ended sessions.
    pub fn session_bytes_of(&self, license: LicenseId) -> u64 {
        self.sessions.footprint().of(license) + self.identities.user_bytes.of(license)
    }

    /// The licenses whose sessions, tickets, activations or holds use at least `bytes`. A license may be returned more than
    /// once.
    pub fn licenses_storing(&self, bytes: u64) -> impl Iterator<Item = LicenseId> {
        let tables = [
            self.sessions.footprint(),
            self.sharing.queues.footprint(),
            self.activations.footprint(),
            self.meters.footprint(),
        ];
        let all = tables.into_iter().flat_map(Footprint::licenses);
        all.filter(move |(_, own)| *own >= bytes).map(|(license, _)| license)
    }

    /// The licenses that have rows of trials.
    pub fn trial_licenses(&self) -> impl Iterator<Item = LicenseId> {
        self.activations.trial_licenses()
    }

    /// The number of results that are kept in memory for repeated requests.
    pub fn results_stored(&self) -> u64 {
        self.answers.rows.len() as u64
    }
}
