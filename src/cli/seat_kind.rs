//! Formats the seats of plans and licenses.

use super::cells::text;
use super::output::Cell;
use super::parse;

/// Whether the member `seat` of a plan or a license says that its seats are activated computers.
pub(super) fn has_activations(seat: &str) -> bool {
    seat == "activation"
}

/// Hides a cell about sessions if the seats are activations. Only plain clients use sessions with such seats, so
/// only the JSON shows these values.
pub(super) fn of_sessions(seat: &str, cell: Cell) -> Cell {
    if has_activations(seat) { Cell::new("") } else { cell }
}

/// The offline grace of a plan. A strict plan has none, but stores a duration in case its mode is changed.
pub(super) fn grace(offline_mode: &str, grace_seconds: Option<u64>) -> String {
    match offline_mode {
        "strict" => "none".to_owned(),
        _ => text(grace_seconds.map(parse::seconds_text)),
    }
}

/// A number of seats, or `unlimited`.
pub(super) fn seats_text(seats: Option<u64>) -> String {
    match seats {
        Some(seats) if seats >= parse::UNLIMITED.into() => "unlimited".to_owned(),
        seats => text(seats),
    }
}
