//! How licenses are shown.

use serde_json::Value;

use super::{billing, temporary};
use crate::cli::output::{Cell, Style};
use crate::cli::resource::{Kind, cell, end, entitlements, minute, span, state, text};
use crate::cli::seat_kind::{of_sessions, seats_text};
use crate::cli::unit_flags::counts;

pub(super) const KIND: Kind = Kind {
    path: "/licenses",
    columns: &[
        ("LICENSE", |item| cell(item, "/id")),
        ("KEY", |item| Cell::new(format!("…{}", text(item, "/key_hint")))),
        ("CUSTOMER", |item| cell(item, "/customer/name")),
        ("PLAN", |item| Cell::new(plan(item))),
        ("IN USE", in_use),
        ("EXPIRES", expiry),
        ("STATUS", billing::status),
    ],
    lines: &[
        ("license", |item| cell(item, "/id")),
        ("license key", |item| match item["license_key"].as_str() {
            Some(key) => Cell::new(key).styled(Style::Strong),
            None => Cell::new(format!("…{}", text(item, "/key_hint"))),
        }),
        ("previous key", temporary::previous_key),
        ("previous key ends", |item| minute(item, "/previous_key/until")),
        ("status", |item| state(item, "/status")),
        ("billing", billing::line),
        ("reason", |item| cell(item, "/reason")),
        ("customer", |item| cell(item, "/customer/name")),
        ("customer id", |item| cell(item, "/customer/id")),
        ("plan", |item| Cell::new(plan(item))),
        ("kind", kind),
        ("in use", in_use),
        ("extra seats", |item| cell(item, "/seats/extra/seats")),
        ("extra seats end", |item| minute(item, "/seats/extra/until")),
        ("seats assigned", assigned),
        ("units", |item| counts(&item["units"])),
        ("rules", |item| cell(item, "/rules")),
        ("sessions", |item| of_sessions(item, cell(item, "/seats/sessions"))),
        ("offline apps", |item| of_sessions(item, cell(item, "/seats/ghosts"))),
        ("deactivated, may still run", |item| {
            nonzero(item, "/seats/ended_permits")
        }),
        ("starts", |item| minute(item, "/starts_at")),
        ("expires", expiry),
        ("late period", |item| span(item, "/late_seconds")),
        ("updates until", |item| minute(item, "/updates_until")),
        ("own entitlements", |item| entitlements(item, "/entitlements")),
        ("created", |item| minute(item, "/created_at")),
        ("version", |item| cell(item, "/version")),
    ],
    order: |item| text(item, "/created_at"),
    none: "No licenses found; `usher license create` creates one.",
};

fn nonzero(item: &Value, pointer: &str) -> Cell {
    Cell::new(
        Some(text(item, pointer))
            .filter(|number| number != "0")
            .unwrap_or_default(),
    )
}

/// Shown unless assignments are what the license counts.
fn assigned(item: &Value) -> Cell {
    match item["count"]["unit"].as_str() {
        Some("named seats") => Cell::new(""),
        _ => nonzero(item, "/seats/assigned"),
    }
}

pub(super) fn plan(item: &Value) -> String {
    format!("{}:{}", text(item, "/product/code"), text(item, "/plan/code"))
}

/// Such as `56 of 64 cores, 1 waiting`. Earlier releases have only the seats.
pub(super) fn in_use(item: &Value) -> Cell {
    let seats = || {
        format!(
            "{} of {}",
            text(item, "/seats/in_use"),
            seats_text(item, "/seats/limit")
        )
    };
    let count = item["count"]["text"].as_str().map_or_else(seats, str::to_owned);
    let waiting = item["waiting"].as_u64().map(|waiting| format!(", {waiting} waiting"));
    Cell::new(count + &waiting.unwrap_or_default())
}

fn kind(item: &Value) -> Cell {
    match item["trial"].as_bool() {
        Some(true) => Cell::new("trial; the key can ship in your application"),
        _ => cell(item, "/kind"),
    }
}

fn expiry(item: &Value) -> Cell {
    if item["term"].is_object() && item["term"]["started_at"].is_null() {
        return Cell::new(format!("{} after first use", span(item, "/term/seconds").as_text()));
    }
    let end = end(item, "/expires_at");
    if item["overdue"] == true {
        Cell::new(format!("{} (overdue)", end.as_text())).styled(Style::Warning)
    } else {
        end
    }
}
