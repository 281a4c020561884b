//! Reading the retention, the audit tree and the usage hours.

use crate::history::{KeptFrom, Retention, UsageHour};
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::merkle::{Frontier, TreeHash};
use crate::time::Hour;

impl Ledger {
    /// The retention settings, and the time from which history is still stored.
    pub fn retention(&self) -> Retention {
        self.retention.get(()).cloned().unwrap_or_default()
    }

    /// The start of the retained history.
    pub fn kept_from(&self) -> KeptFrom {
        self.retention.get(()).map_or_default(|row| row.kept_from)
    }

    /// The number of audit leaves.
    pub const fn audit_size(&self) -> u64 {
        self.meta.audit.size()
    }

    /// The audit tree, to which later leaves can be appended.
    pub const fn audit_tree(&self) -> &Frontier {
        &self.meta.audit
    }

    pub fn audit_root(&self) -> TreeHash {
        self.meta.audit.root()
    }

    /// All hours before this one are closed, for every license.
    pub fn hours_closed_to(&self) -> Hour {
        let now = Hour::of(self.meta.at);
        self.hours.over(now).map_or(now, |(hour, _)| hour)
    }

    /// A license's open usage hour: the current hour, or an earlier one that is not closed yet.
    pub fn usage_open(&self, license: LicenseId) -> Option<&UsageHour> {
        self.hours.open_of(license)
    }
}
