//! A hold's first report after a restore is never billed, because the lost cluster may have invoiced that use already.
//!
//! Example: a backup has 120 of 100 pages, and the period is invoiced at 170. After the restore, the 50 lost pages are
//! charged to the next period. They count against its limit, and 100 further pages are still no overage.

use crate::ledger::Ledger;
use crate::meter::rules::period::Draft;
use crate::meter::{AMOUNT_MAX, Hold, Portion};
use crate::time::At;
use crate::version::Feature;

impl Ledger {
    /// Whether a hold has had no report since it was restored, or since it replaced a lost one.
    pub(crate) fn awaits_repair(&self, hold: &Hold) -> bool {
        (hold.sequence, hold.leeway) == (0, AMOUNT_MAX) && self.supports(Feature::Past)
    }

    /// Counts the use of that report: what was `covered` by the hold, and the amount `above` it. It began at `since`,
    /// if that is known. Returns the part that is only shown.
    pub(super) fn book_repair(
        &mut self,
        draft: &mut Draft,
        since: Option<At>,
        covered: Vec<Portion>,
        mut above: u64,
    ) -> u64 {
        for portion in covered {
            above += portion.amount - self.charge_held(draft, portion);
        }
        if !draft.is_unlimited() {
            self.charge(draft, self.payers(draft, above));
            return 0;
        }
        // All use of an unlimited meter may be billed, so it counts only if it cannot belong to an earlier period.
        if since.is_none_or(|since| since < draft.account.from) {
            return above;
        }
        self.book(draft, above);
        0
    }
}
