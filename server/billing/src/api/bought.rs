//! What a license would be after a purchase.

use ledger::Ledger;
use ledger::id::{LicenseId, PlanId};
use ledger::sale::{Statement, Statements};

use crate::released;

/// The plan and the own seats that a license would have after a purchase, with what staff have given. `bought` makes
/// the purchase's statements from the present ones.
pub(super) fn preview(
    ledger: &Ledger,
    license: LicenseId,
    bought: impl FnOnce(&Statements) -> Vec<Statement>,
) -> Option<(PlanId, Option<u32>)> {
    let mut statements = Vec::from_iter(released::adoption(ledger, license));
    statements.extend(bought(&ledger.statements_after(license, &statements).ok()?));
    let terms = ledger.statements_after(license, &statements).ok()?.terms();
    Some((terms.plan, terms.seats))
}
