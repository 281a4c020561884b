//! What `usher import` prints: the licenses, the rows that differ, and the notes.

use jiff::tz::TimeZone;
use pasted::{Edge, whole_day};
use serde_json::Value;

use crate::cli::Answered;
use crate::cli::output::{Cell, Output, Page, Style, remark};
use crate::cli::resource::{cell, end, span, text};
use crate::cli::seat_kind::seats_text;

pub(super) fn write(output: Output, report: &Value, zone: &TimeZone, is_check: bool, updates: bool) -> Answered {
    let new = &report["new"];
    let counts = format!(
        "New customers: {}, licenses: {}, named seats: {}.",
        new["customers"], new["licenses"], new["named_seats"]
    );
    if is_check {
        output.answer(report, |page| {
            format!("{}The table is valid. {counts}\n", preview(*page, report, zone))
        })?;
    } else {
        output.answer(report, |page| keys(*page, report))?;
        remark(&counts);
    }
    for difference in items(report, "differences") {
        let outcome = match difference["obstacle"].as_str() {
            Some(obstacle) => format!("Not applied: {obstacle}"),
            None if !updates => "Not applied without --update".to_owned(),
            None => if is_check { "Will be applied" } else { "Applied" }.to_owned(),
        };
        let [row, field, file, stored] = ["/row", "/field", "/file", "/stored"].map(|member| text(difference, member));
        let owner = difference["license"].as_str().unwrap_or("the customer");
        let field = if field == "customer" {
            "name".to_owned()
        } else {
            field.replace('_', " ")
        };
        remark(&format!(
            "Row {row} differs in {field}: {owner} has {stored}, the table has {file}. {outcome}."
        ));
    }
    for note in items(report, "notes") {
        remark(&text(note, ""));
    }
    Ok(())
}

fn items<'a>(report: &'a Value, list: &str) -> impl Iterator<Item = &'a Value> {
    report[list].as_array().into_iter().flatten()
}

/// A start or an end as the table has it: a date if it is that edge of a day, otherwise a time.
fn date(license: &Value, member: &str, edge: Edge, zone: &TimeZone) -> Cell {
    let day = text(license, member)
        .parse()
        .ok()
        .and_then(|at| whole_day(at, edge, zone));
    day.map_or_else(|| end(license, member), |day| Cell::new(day.to_string()))
}

fn preview(page: Page, report: &Value, zone: &TimeZone) -> String {
    let has_updates = items(report, "licenses").any(|license| license["updates_until"].is_string());
    let row = |license: &Value| {
        let seats = match license["seats"].as_u64() {
            None => "plan".to_owned(),
            Some(_) => seats_text(license, "/seats"),
        };
        let mut cells = vec![
            Cell::number(&license["row"]),
            cell(license, "/state"),
            cell(license, "/reference"),
            cell(license, "/customer"),
            cell(license, "/plan"),
            Cell::number(seats),
            license["starts_at"]
                .as_str()
                .map_or_else(|| Cell::new("now"), |_| date(license, "/starts_at", Edge::Begins, zone)),
            match license["first_use_term_seconds"] {
                Value::Null => date(license, "/expires_at", Edge::Ends, zone),
                _ => Cell::new(format!(
                    "{} after first use",
                    span(license, "/first_use_term_seconds").as_text()
                )),
            },
            Cell::new(format!("…{}", text(license, "/key_hint"))),
            Cell::number(items(license, "users").count()),
        ];
        cells.extend(has_updates.then(|| match license["updates_until"] {
            Value::Null => Cell::new("forever"),
            _ => date(license, "/updates_until", Edge::Ends, &TimeZone::UTC),
        }));
        cells
    };
    let rows: Vec<_> = items(report, "licenses").map(row).collect();
    let mut headings = vec![
        "ROW",
        "LICENSE",
        "REFERENCE",
        "CUSTOMER",
        "PLAN",
        "SEATS",
        "STARTS",
        "ENDS",
        "KEY",
        "USERS",
    ];
    headings.extend(has_updates.then_some("UPDATES UNTIL"));
    if rows.is_empty() {
        String::new()
    } else {
        page.table(&headings, &rows)
    }
}

fn keys(page: Page, report: &Value) -> String {
    let row = |license: &Value| {
        let key = license["license_key"].as_str();
        vec![
            cell(license, "/reference"),
            cell(license, "/customer"),
            cell(license, "/plan"),
            key.map_or_else(|| Cell::new("(unchanged)"), |key| Cell::new(key).styled(Style::Strong)),
        ]
    };
    let rows: Vec<_> = items(report, "licenses").map(row).collect();
    page.table(&["REFERENCE", "CUSTOMER", "PLAN", "LICENSE KEY"], &rows)
}
