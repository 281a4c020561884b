//! The tables of units, rules and queues.

use std::collections::BTreeSet;

use crate::id::LicenseId;
use crate::row::rows::Rows;
use crate::sharing::LicenseUnits;
use crate::sharing::state::holdings::Holdings;
use crate::sharing::state::queues::Queues;
use crate::sharing::state::rulebooks::Rulebooks;

/// The tables of units, rules and queues.
#[derive(Debug, Default)]
pub(crate) struct Sharing {
    pub(crate) licenses: Rows<LicenseUnits>,
    pub(crate) rulebooks: Rulebooks,
    pub(crate) holdings: Holdings,
    pub(crate) queues: Queues,
    /// The licenses whose queue must be served before the current command ends. It is empty between commands.
    pub(crate) unserved: BTreeSet<LicenseId>,
}

impl Sharing {
    pub(crate) fn build_index(&mut self) {
        self.rulebooks.build_index();
        self.holdings.build_index();
        self.queues.build_index();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.rulebooks.index_follows_rows()
            && self.holdings.index_follows_rows()
            && self.queues.index_follows_rows()
            && self.unserved.is_empty()
    }
}
