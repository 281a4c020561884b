//! What a seat's answer and its token say about the license's meters.

use std::collections::BTreeMap;

use ledger::seat::SessionMeters;
use serde::Serialize;
use utoipa::ToSchema;

/// A meter of the license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SeatMeter {
    /// How much a computer may hold for offline use.
    offline: u64,
}

/// The meters for the answer.
pub(crate) fn shown(meters: &SessionMeters) -> BTreeMap<String, SeatMeter> {
    let shown = meters
        .iter()
        .map(|(name, it)| (name.to_string(), SeatMeter { offline: it.offline }));
    shown.collect()
}

/// The names of the unlimited meters, for the token.
pub(crate) fn unlimited(meters: &SessionMeters) -> Vec<String> {
    let unlimited = meters.iter().filter(|(_, meter)| meter.is_unlimited);
    unlimited.map(|(name, _)| name.to_string()).collect()
}
