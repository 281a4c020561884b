//! How much callers have made the ledger keep in memory.

use crate::id::LicenseId;
use crate::ledger::Ledger;

impl Ledger {
    /// The live and ended sessions in memory. A live session counts once more for each 512 bytes of client texts.
    /// Each ticket and each holding of units counts as one too.
    pub fn sessions_stored(&self) -> u64 {
        let shared = self.sharing.queues.rows.len() + self.sharing.holdings.rows.len();
        self.sessions.footprint().total() + shared as u64
    }

    /// A license's part of [`Self::sessions_stored`].
    pub fn sessions_stored_of(&self, license: LicenseId) -> u64 {
        self.sessions.footprint().of(license)
            + u64::from(self.waiting(license))
            + self.sharing.holdings.count(license) as u64
    }

    /// The results that are kept in memory for repeated requests.
    pub fn results_stored(&self) -> u64 {
        self.answers.rows.len() as u64
    }
}
