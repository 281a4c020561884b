//! The tables of units, rules and queues.

mod holdings;
mod queues;
mod rulebooks;
mod tallies;

use std::collections::BTreeSet;

pub(crate) use holdings::Holdings;
pub(crate) use queues::Queues;
pub(crate) use rulebooks::{Limit, Rulebook, Rulebooks};
pub(crate) use tallies::{Bucket, Tallies};

use crate::id::LicenseId;
use crate::sharing::units::{LicenseUnits, PlanUnits};
use crate::state::rows::Rows;

/// The tables of units, rules and queues.
#[derive(Debug, Default)]
pub(crate) struct Sharing {
    pub(crate) plans: Rows<PlanUnits>,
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
