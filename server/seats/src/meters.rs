//! What a seat's answer and its token say about the license's meters.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::id::LicenseId;
use serde::Serialize;
use utoipa::ToSchema;

/// A meter of the license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SeatMeter {
    /// How much a computer may hold for offline use.
    offline: u64,
}

/// Returns the meters for the answer, and the names of the unlimited ones for the token.
pub(crate) fn of(ledger: &Ledger, license: LicenseId) -> (BTreeMap<String, SeatMeter>, Vec<String>) {
    let (mut all, mut unlimited) = (BTreeMap::new(), Vec::new());
    for (name, meter) in ledger.meters_of(license) {
        all.insert(name.to_string(), SeatMeter { offline: meter.offline });
        unlimited.extend(meter.allowance.is_none().then(|| name.to_string()));
    }
    (all, unlimited)
}
