//! Formats the members of an answer as table cells.

use std::collections::BTreeMap;
use std::fmt::Display;

use serde_json::Value;

use super::output::{Cell, Style};
use super::parse::seconds_text;
use crate::client::api::{Gap, Time};

/// A member that is printed as the server sent it. A missing member is printed as empty text.
pub(super) trait Member {
    fn into_text(self) -> String;
}

impl Member for String {
    fn into_text(self) -> String {
        self
    }
}

impl Member for Time {
    fn into_text(self) -> String {
        self.to_string()
    }
}

impl<T: Display> Member for Option<T> {
    fn into_text(self) -> String {
        text(self)
    }
}

/// An optional member as text; empty if it is missing or null.
pub(super) fn text(member: Option<impl Display>) -> String {
    member.map_or_default(|value| value.to_string())
}

/// The first text that is not empty.
pub(super) fn first_filled(texts: impl IntoIterator<Item = String>) -> String {
    texts.into_iter().find(|text| !text.is_empty()).unwrap_or_default()
}

pub(super) fn cell(member: impl Member) -> Cell {
    Cell::new(member.into_text())
}

/// A cell that is aligned to the right.
pub(super) fn number(member: impl Member) -> Cell {
    Cell::number(member.into_text())
}

pub(super) fn or_unlimited(amount: Option<u64>) -> Cell {
    Cell::number(amount.map_or_else(|| "unlimited".to_owned(), |it| it.to_string()))
}

/// `yes` for true, and `no` for false or a missing member.
pub(super) fn yes(flag: impl Into<Option<bool>>) -> Cell {
    Cell::new(if flag.into() == Some(true) { "yes" } else { "no" })
}

/// Texts, separated by commas.
pub(super) fn joined(texts: impl IntoIterator<Item = String>) -> Cell {
    Cell::new(texts.into_iter().collect::<Vec<_>>().join(", "))
}

/// A duration in a readable unit.
pub(super) fn span(seconds: Option<u64>) -> Cell {
    cell(seconds.map(seconds_text))
}

/// A time to the minute, in UTC: `2026-11-22 10:05Z`.
pub(super) fn minute(time: Time) -> Cell {
    let text = time.into_text();
    let minute = text.get(..16).map(|minute| minute.replacen('T', " ", 1) + "Z");
    Cell::new(minute.unwrap_or(text))
}

/// An end time to the minute, or `never`.
pub(super) fn end(time: Time) -> Cell {
    match time {
        Time::Null => Cell::new("never"),
        time => minute(time),
    }
}

/// Entitlements in the syntax of `--entitlement`.
pub(super) fn entitlements(entitlements: &BTreeMap<String, Value>) -> Cell {
    joined(entitlements.iter().map(|(name, value)| match value {
        Value::Bool(true) => name.clone(),
        Value::String(text) => format!("{name}={text}"),
        other => format!("{name}={other}"),
    }))
}

/// The status of a license or a session, in the colour for that status.
pub(super) fn state(status: String) -> Cell {
    let style = match status.as_str() {
        "active" | "live" => Style::Good,
        "suspended" | "not_started" | "expired" => Style::Warning,
        "revoked" | "license_ended" => Style::Bad,
        _ => Style::Plain,
    };
    Cell::new(status).styled(style)
}

/// Says which times a report lacks.
pub(super) fn gaps(gaps: &[Gap]) -> String {
    let time = |gap: &Gap| {
        format!(
            "from {} to {}",
            minute(gap.from()).as_text(),
            minute(gap.to()).as_text()
        )
    };
    let times: Vec<_> = gaps.iter().map(time).collect();
    format!("a restore has lost the history {}", times.join(", and "))
}
