//! Requests, grants and usage reports as tables.

use serde_json::Value;

use crate::cli::output::{Cell, Page, Style};
use crate::cli::plan::grace;
use crate::cli::resource::{Column, cell, entitlements, minute, number, text};
use crate::cli::seat_kind::seats_text;
use crate::cli::unit_flags::counts;

const LICENSES: &[Column] = &[
    ("PLAN", |item| cell(item, "/plan")),
    ("SEATS", |item| Cell::number(seats_text(item, "/terms/seats"))),
    ("OVERAGE", |item| number(item, "/terms/overage_max")),
    ("EXPIRES", |item| minute(item, "/expires_at")),
    ("OFFLINE", |item| cell(item, "/terms/offline")),
    ("GRACE", |item| Cell::new(grace(&item["terms"]))),
    ("ENTITLEMENTS", |item| entitlements(item, "/terms/entitlements")),
];

const POOLS: &[Column] = &[
    ("POOL", |item| {
        Cell::new(text(item, "/name") + if item["revoked"] == true { " (revoked)" } else { "" })
    }),
    ("PLAN", |item| cell(item, "/plan")),
    ("SEATS", |item| Cell::number(seats_text(item, "/seats"))),
    ("IN USE", |item| number(item, "/in_use")),
    ("ID", |item| cell(item, "/id")),
];

const UNITS: &[Column] = &[
    ("PLAN", |item| cell(item, "/plan")),
    ("UNIT", |item| cell(item, "/unit")),
    ("AMOUNT", |item| number(item, "/amount")),
    ("COUNTING", |item| cell(item, "/counting")),
];

const POOL_UNITS: &[Column] = &[
    ("POOL", |item| cell(item, "/name")),
    ("UNIT", |item| cell(item, "/unit")),
    ("AMOUNT", |item| number(item, "/amount")),
    ("IN USE", |item| number(item, "/in_use")),
];

const TOTALS: &[Column] = &[
    ("LICENSE", |item| cell(item, "/id")),
    ("SEATS", |item| Cell::number(seats_text(item, "/seats"))),
    ("PEAK", |item| number(item, "/peak")),
    ("SEATS OVER", |item| number(item, "/seats_over")),
    ("HOURS OVER", |item| number(item, "/hours_over")),
    ("REFUSED", |item| number(item, "/refused")),
    ("UNITS AT MOST", |item| counts(&item["unit_peaks"])),
];

const ADDITIONS: &[Column] = &[
    ("PLAN", |item| cell(item, "/plan")),
    ("MORE SEATS", |item| number(item, "/seats")),
    ("MORE UNITS", |item| counts(&item["units"])),
    ("UNTIL", |item| minute(item, "/until")),
];

const UNIT_DAYS: &[Column] = &[
    ("LICENSE", |item| cell(item, "/license")),
    ("UNIT", |item| cell(item, "/unit")),
    ("DAY", |item| cell(item, "/day")),
    ("PEAK", |item| number(item, "/peak")),
    ("SECONDS", |item| number(item, "/seconds")),
    ("REFUSALS", |item| number(item, "/refused")),
];

const ACTIVATION_DAYS: &[Column] = &[
    ("LICENSE", |item| cell(item, "/license")),
    ("DAY", |item| cell(item, "/day")),
    ("ACTIVATED", |item| number(item, "/activated")),
    ("DEACTIVATED", |item| number(item, "/deactivated")),
    ("IN USE", |item| number(item, "/in_use")),
];

const HOURS: &[Column] = &[
    ("LICENSE", |item| cell(item, "/license")),
    ("HOUR", |item| minute(item, "/hour")),
    ("PEAK", |item| number(item, "/peak")),
    ("SESSIONS", |item| number(item, "/sessions")),
    ("REFUSED", |item| number(item, "/refused")),
];

/// The contents of a file, without the hours of a usage report.
pub(super) fn file(page: Page, contents: &Value) -> String {
    if contents["kind"] == "grant" {
        return grant(page, &contents["grant"]);
    }
    let mut lines = vec![
        ("site", cell(contents, "/site")),
        ("public key", cell(contents, "/public_key")),
        ("installed serial", cell(contents, "/serial")),
    ];
    if contents["kind"] == "usage" {
        return format!("{}\n{}", page.details(&lines), usage(page, &contents["usage"]));
    }
    lines.extend([
        ("requested", minute(contents, "/request/at")),
        ("epoch", cell(contents, "/request/epoch")),
        ("audit records", cell(contents, "/request/audit_size")),
        ("audit root", cell(contents, "/request/audit_root")),
    ]);
    page.details(&lines)
}

pub(super) fn hours(page: Page, contents: &Value) -> String {
    table(page, HOURS, &contents["hours"])
        + &table(page, UNIT_DAYS, &contents["unit_days"])
        + &table(page, ACTIVATION_DAYS, &contents["activation_days"])
}

pub(super) fn usage(page: Page, usage: &Value) -> String {
    page.details(&[("usage from", minute(usage, "/from")), ("to", minute(usage, "/to"))])
        + &table(page, TOTALS, &usage["licenses"])
}

pub(super) fn installed(page: Page, installed: &Value) -> String {
    if installed["grant"].is_null() {
        return "This cluster has no grant. To run it as a site, start with `usher grant request`.\n".to_owned();
    }
    let mut pools =
        table(page, POOLS, &installed["pools"]) + &table(page, POOL_UNITS, &units(&installed["pools"], "name"));
    if pools.is_empty() {
        pools += "\nNo pools yet. `usher grant pool` creates one, with a license key.\n";
    }
    let notices = installed["notices"].as_array().into_iter().flatten();
    let warnings = notices.chain([&installed["warning"]]).filter(|it| it.is_string());
    warnings.fold(grant(page, &installed["grant"]) + &pools, |all, warning| {
        format!("{all}\n{}\n", page.paint(Style::Warning, cell(warning, "").as_text()))
    })
}

fn grant(page: Page, grant: &Value) -> String {
    let lines = [
        ("grant for", cell(grant, "/customer")),
        ("site", cell(grant, "/site")),
        ("serial", cell(grant, "/serial")),
        ("expires", minute(grant, "/expires_at")),
    ];
    page.details(&lines)
        + &table(page, LICENSES, &grant["licenses"])
        + &table(page, UNITS, &units(&grant["licenses"], "plan"))
        + &table(page, ADDITIONS, &additions(&grant["licenses"]))
}

fn additions(licenses: &Value) -> Value {
    let mut rows = Vec::new();
    for license in licenses.as_array().into_iter().flatten() {
        for mut row in license["additions"].as_array().cloned().unwrap_or_default() {
            row["plan"] = license["plan"].clone();
            rows.push(row);
        }
    }
    rows.into()
}

/// A row for each unit of some licenses or pools, with the member that names its owner.
fn units(owners: &Value, member: &str) -> Value {
    let mut rows = Vec::new();
    for owner in owners.as_array().into_iter().flatten() {
        for (name, unit) in owner["units"].as_object().into_iter().flatten() {
            let mut row = unit.clone();
            (row["unit"], row[member]) = (name.as_str().into(), owner[member].clone());
            rows.push(row);
        }
    }
    rows.into()
}

/// A table after an empty line; nothing without items.
fn table(page: Page, columns: &[Column], items: &Value) -> String {
    let Some(items) = items.as_array().filter(|items| !items.is_empty()) else {
        return String::new();
    };
    let headings: Vec<_> = columns.iter().map(|(heading, _)| *heading).collect();
    let row = |item| columns.iter().map(|(_, cell)| cell(item)).collect();
    format!(
        "\n{}",
        page.table(&headings, &items.iter().map(row).collect::<Vec<_>>())
    )
}
