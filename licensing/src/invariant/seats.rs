//! The seats of a license, calculated from its rows.

use crate::id::LicenseId;
use crate::ledger::Ledger;

/// The seats that may be granted or assigned now, without overage. Extra seats count only before their end.
pub(super) fn seats_now(ledger: &Ledger, id: LicenseId) -> u32 {
    let license = ledger.license(id);
    let regular = license.and_then(|license| license.seats.or(Some(ledger.plan(license.plan)?.terms.seats)));
    let extra = ledger.extra_seats(id).filter(|extra| extra.until > ledger.at());
    regular
        .unwrap_or(0)
        .saturating_add(extra.map_or(0, |extra| extra.seats))
}
