//! How much callers have made the ledger keep in memory.

use crate::id::LicenseId;
use crate::ledger::Ledger;

impl Ledger {
    /// The live and ended sessions in memory. A live session counts once more for each 512 bytes of client texts.
    pub const fn sessions_stored(&self) -> u64 {
        self.sessions.footprint().total()
    }

    /// A license's part of [`Self::sessions_stored`].
    pub fn sessions_stored_of(&self, license: LicenseId) -> u64 {
        self.sessions.footprint().of(license)
    }

    /// The results that are kept in memory for repeated requests.
    pub fn results_stored(&self) -> u64 {
        self.answers.rows.len() as u64
    }
}
