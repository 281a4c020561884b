//! How licenses are shown.

use serde_json::Value;

use super::{billing, temporary};
use crate::cli::output::{Cell, Style};
use crate::cli::resource::{Kind, cell, end, entitlements, minute, span, state, text};
use crate::cli::seat_kind::{has_activations, seats_text};
use crate::cli::unit_flags::counts;

pub(super) const KIND: Kind = Kind {
    path: "/licenses",
    columns: &[
        ("LICENSE", |item| cell(item, "/id")),
        ("KEY", |item| Cell::new(format!("…{}", text(item, "/key_hint")))),
        ("CUSTOMER", |item| cell(item, "/customer/name")),
        ("PLAN", |item| Cell::new(plan(item))),
        ("SEATS", |item| Cell::number(seats(item))),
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
        ("seat", kind),
        ("seats in use", |item| Cell::new(seats(item))),
        ("extra seats", |item| cell(item, "/seats/extra/seats")),
        ("extra seats end", |item| minute(item, "/seats/extra/until")),
        ("seats assigned", assigned),
        ("units", |item| counts(&item["units"])),
        ("waiting", |item| cell(item, "/waiting")),
        ("rules", |item| cell(item, "/rules")),
        ("sessions", |item| cell(item, "/seats/sessions")),
        ("offline apps", |item| match item["seats"].get("ended_permits") {
            Some(_) => cell(item, "/seats/ended_permits"),
            None => cell(item, "/seats/ghosts"),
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

/// Shown if the plan counts named users, or if seats are assigned.
fn assigned(item: &Value) -> Cell {
    let assigned = text(item, "/seats/assigned");
    if text(item, "/plan/holder") == "named_user" || assigned != "0" {
        Cell::new(assigned)
    } else {
        Cell::new("")
    }
}

pub(super) fn plan(item: &Value) -> String {
    format!("{}:{}", text(item, "/product/code"), text(item, "/plan/code"))
}

fn seats(item: &Value) -> String {
    format!("{}/{}", text(item, "/seats/in_use"), seats_text(item, "/seats/limit"))
}

/// Shown unless the seats are floating.
fn kind(item: &Value) -> Cell {
    Cell::new(match (has_activations(item), item["trial"] == true) {
        (true, true) => "trial; the key can ship in your application",
        (true, false) => "activation",
        (false, _) => "",
    })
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
