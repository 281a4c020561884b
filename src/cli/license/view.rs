//! How licenses are shown.

use super::billing;
use crate::cli::cells::{cell, end, entitlements, joined, minute, span, state};
use crate::cli::output::{Cell, Style};
use crate::cli::resource::Kind;
use crate::cli::seat_kind::of_sessions;
use crate::cli::unit_flags::counts;
use crate::client::api::{License, LicenseWithKey, Object, Suspension};

pub(super) const KIND: Kind<License> = Kind {
    columns: &[
        ("LICENSE", |item| cell(item.id())),
        ("KEY", |item| Cell::new(format!("…{}", item.key_hint()))),
        ("CUSTOMER", |item| cell(item.customer().name())),
        ("PLAN", |item| Cell::new(plan(item))),
        ("IN USE", in_use),
        ("EXPIRES", expiry),
        ("STATUS", billing::status),
    ],
    lines: &[
        ("license", |item| cell(item.id())),
        ("pool", |item| cell(item.pool())),
        ("license key", key),
        ("previous key", previous_key),
        ("previous key ends", |item| minute(item.previous_key().until())),
        ("status", |item| state(item.status())),
        ("billing", billing::line),
        ("reason", |item| cell(item.reason())),
        ("suspensions", |item| beyond_reason(&item.suspensions())),
        ("customer", |item| cell(item.customer().name())),
        ("customer id", |item| cell(item.customer().id())),
        ("plan", |item| Cell::new(plan(item))),
        ("free since", |item| {
            let fall = item.fell_back();
            let text = || format!("{}, the end of {}", minute(fall.at()).as_text(), fall.from().name());
            Cell::new(fall.exists().then(text).unwrap_or_default())
        }),
        ("falls back to", |item| cell(item.falls_back_to().name())),
        ("reduction", reduction),
        ("kind", kind),
        ("in use", in_use),
        ("extra seats", |item| cell(item.seats().extra().seats())),
        ("extra seats end", |item| minute(item.seats().extra().until())),
        ("seats assigned", assigned),
        ("units", |item| counts(&item.units())),
        ("meters", |item| joined(item.meters())),
        ("rules", |item| cell(item.rules())),
        ("sessions", |item| {
            of_sessions(&item.seat(), cell(item.seats().sessions()))
        }),
        ("offline apps", |item| {
            of_sessions(&item.seat(), cell(item.seats().ghosts()))
        }),
        ("deactivated, may still run", |item| {
            nonzero(item.seats().ended_permits())
        }),
        ("starts", |item| minute(item.starts_at())),
        ("expires", expiry),
        ("late period", |item| span(item.late_seconds())),
        ("updates until", |item| minute(item.updates_until())),
        ("updates from first use", |item| span(item.updates_seconds())),
        ("sold by", seller),
        ("origin of end", |item| match item.ends_with_grant() {
            Some(true) => Cell::new("the site's grant"),
            _ => cell(item.origins().end().text()),
        }),
        ("origin of plan", |item| cell(item.origins().plan().text())),
        ("origin of seats", |item| cell(item.origins().seats().text())),
        ("origin of updates", |item| cell(item.origins().updates().text())),
        ("redeemable", |item| cell(item.redeemable().map(|_| "yes".to_owned()))),
        ("own entitlements", |item| entitlements(&item.entitlements())),
        ("created", |item| minute(item.created_at())),
        ("version", |item| cell(item.version())),
    ],
    order: |item| item.created_at().to_string(),
    none: "No licenses found; `usher license create` creates one.",
    notices: License::site_notices,
};

/// The complete key in the answer that creates it, and otherwise its last characters.
fn key(item: &License) -> Cell {
    match item.read_as::<LicenseWithKey>().license_key().as_str() {
        "" => Cell::new(format!("…{}", item.key_hint())),
        key => Cell::new(key).styled(Style::Strong),
    }
}

/// The last characters of the previous key; empty unless that key still works.
fn previous_key(item: &License) -> Cell {
    let hint = item.previous_key().key_hint();
    Cell::new(if hint.is_empty() { hint } else { format!("…{hint}") })
}

pub(super) fn suspensions(all: &[Suspension]) -> Cell {
    let sentence = |it: &Suspension| match it.overridden() {
        Some(true) => format!("{} Staff have overridden this.", it.text()),
        _ => it.text(),
    };
    Cell::new(all.iter().map(sentence).collect::<Vec<_>>().join(" "))
}

/// The suspensions without that of a person, whose note is the license's reason.
pub(super) fn beyond_reason(all: &[Suspension]) -> Cell {
    suspensions(&all[usize::from(all.first().is_some_and(|it| it.cause() == "staff"))..])
}

fn reduction(item: &License) -> Cell {
    let next = item.reduction();
    let text = |seats| {
        format!(
            "{}, seats: {seats}, from {}",
            next.plan().name(),
            minute(next.at()).as_text()
        )
    };
    cell(next.seats().map(text))
}

fn seller(item: &License) -> Cell {
    Cell::new(match item.origins().seller().as_str() {
        "subscription" => "a subscription",
        "one_time" => "a one-time payment",
        "shop" => "another shop",
        other => other,
    })
}

fn nonzero(count: Option<u64>) -> Cell {
    cell(count.filter(|count| *count != 0))
}

/// The number of assigned seats. Empty for named seats, because the line `in use` already shows that number.
fn assigned(item: &License) -> Cell {
    match item.count().unit().as_str() {
        "named seats" => Cell::new(""),
        _ => nonzero(item.seats().assigned()),
    }
}

pub(super) fn plan(item: &License) -> String {
    format!("{}:{}", item.product().code(), item.plan().code())
}

/// The license's use, such as `56 of 64 cores, 1 waiting`.
pub(super) fn in_use(item: &License) -> Cell {
    let waiting = item.waiting().map(|waiting| format!(", {waiting} waiting"));
    Cell::new(item.count().text() + &waiting.unwrap_or_default())
}

fn kind(item: &License) -> Cell {
    match item.trial() {
        Some(true) => Cell::new("trial; the key can ship in your application"),
        _ => cell(item.kind()),
    }
}

fn expiry(item: &License) -> Cell {
    if item.term().exists() && !item.term().started_at().exists() {
        return Cell::new(format!("{} after first use", span(item.term().seconds()).as_text()));
    }
    let end = end(item.expires_at());
    if item.overdue() == Some(true) {
        Cell::new(format!("{} (overdue)", end.as_text())).styled(Style::Warning)
    } else {
        end
    }
}
