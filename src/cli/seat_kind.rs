//! How the kind of a plan's seats is shown.

use serde_json::Value;

use super::output::Cell;
use super::parse;
use super::resource::{span, text};

pub(super) fn has_activations(item: &Value) -> bool {
    item["seat"] == "activation"
}

/// A cell about sessions. With activations, only SDKs before 0.3.0 have those, so only JSON shows it.
pub(super) fn of_sessions(item: &Value, cell: Cell) -> Cell {
    if has_activations(item) { Cell::new("") } else { cell }
}

/// A setting of a plan's activations, or `none` if it is null. Empty for floating seats.
pub(super) fn setting(plan: &Value, member: &str, none: &str) -> Cell {
    match plan["activation"].get(member) {
        Some(Value::Null) => Cell::new(none),
        Some(Value::Bool(holds)) => super::resource::yes(*holds),
        _ => span(plan, &format!("/activation/{member}")),
    }
}

pub(super) fn moves(plan: &Value) -> Cell {
    if !has_activations(plan) || !plan["activation"]["trial_seconds"].is_null() {
        return Cell::new("");
    }
    let count = plan["activation"]["moves"]
        .as_u64()
        .map_or_else(|| "5, or the seats if more,".to_owned(), |moves| moves.to_string());
    Cell::new(format!(
        "{count} in {}",
        span(plan, "/activation/moves_period_seconds").as_text()
    ))
}

/// A number of seats.
pub(super) fn seats_text(item: &Value, pointer: &str) -> String {
    match item.pointer(pointer).and_then(Value::as_u64) {
        Some(seats) if seats >= parse::UNLIMITED.into() => "unlimited".to_owned(),
        _ => text(item, pointer),
    }
}
