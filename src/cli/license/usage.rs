//! `usher license usage`: how many seats are used, refusals, the effect of more seats, and when the seats will run out.

use clap::Args;

use super::usage_statistics::{self, FORECAST_DAYS, NOT_REPORTED, Statistics};
use super::{Which, usage_of_units};
use crate::cli::Answered;
use crate::cli::cells::{gaps, minute, text};
use crate::cli::output::{Cell, Output};
use crate::cli::seat_kind::{has_activations, seats_text};
use crate::client::Client;
use crate::client::api::{self, ActivationDay, ActivationsByDay, ForecastBody, Idle, PeakHour, WhatIf};

#[derive(Debug, Args)]
pub(super) struct Usage {
    #[command(flatten)]
    pub(super) which: Which,

    /// Number of days, up to now
    #[arg(long, value_name = "N", default_value_t = 30, value_parser = clap::value_parser!(u16).range(1..=365))]
    days: u16,

    /// Show the effect of up to this many additional seats, and of as many steps of each unit
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..=50))]
    seats: u64,
}

impl Usage {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let license = client.call(api::get_license(&self.which.license)).await?;
        if has_activations(&license.seat()) {
            let answer = usage_statistics::activations(client, &license, self.days).await?;
            let mut lines = activation_lines(&answer, license.trial() == Some(true));
            lines.push((
                "purchases",
                Cell::new(purchases(&answer.together_with(), answer.reported_under())),
            ));
            return Ok(output.answer(&answer, |page| page.details(&lines))?);
        }
        let statistics = Statistics::fetch(client, &license, self.days, self.seats).await?;
        let mut lines = lines(&statistics, license.plan().holder() == "named_user");
        lines.insert(
            1,
            ("now".to_owned(), super::view::in_use(&license).as_text().to_owned()),
        );
        Ok(output.answer(&statistics.to_json(), |page| {
            let lines: Vec<(&str, Cell)> = lines
                .iter()
                .map(|(name, text)| (name.as_str(), Cell::new(text)))
                .collect();
            page.details(&lines)
        })?)
    }
}

fn activation_lines(answer: &ActivationsByDay, is_trial: bool) -> Vec<(&'static str, Cell)> {
    let days = answer.days();
    let counts = |count: fn(&ActivationDay) -> Option<u64>| days.iter().filter_map(count);
    if days.is_empty() && answer.at_site() == Some(true) {
        return vec![("activated computers", Cell::new(NOT_REPORTED))];
    }
    let started = Some(counts(ActivationDay::activated).sum());
    let lines = if is_trial {
        vec![("trials started", started), ("converted", answer.converted())]
    } else {
        vec![
            ("activated computers", counts(ActivationDay::in_use).next_back()),
            ("most in the period", counts(ActivationDay::in_use).max()),
            ("activations", started),
            ("deactivations", Some(counts(ActivationDay::deactivated).sum())),
        ]
    };
    let line = |(name, count): (_, Option<u64>)| (name, Cell::new(count.unwrap_or(0).to_string()));
    lines.into_iter().map(line).collect()
}

/// The lines of the text output. The effect of more seats and the forecast are omitted if the seats are unlimited or
/// named, because their number then does not limit the sessions.
fn lines(all: &Statistics, is_named: bool) -> Vec<(String, String)> {
    let idle = &all.idle;
    let seats = seats_text(idle.capacity());
    let is_judged = !is_named && seats != "unlimited";
    let is_at_site = idle.at_site() == Some(true);
    let time = |time| minute(time).as_text().to_owned();
    let line = |name: &str, text: String| (name.to_owned(), text);
    let mut lines = vec![
        line("license", idle.license()),
        line("from", time(idle.from())),
        line("to", time(idle.to())),
        line("data", coverage(idle)),
        line("purchases", purchases(&idle.together_with(), idle.reported_under())),
        line("seats", seats),
        line("in use", in_use(idle, is_judged)),
        line("refusals", refusals(all, is_judged && !is_at_site)),
    ];
    if let Some(hours) = idle.paused_seat_hours() {
        lines.push(line(
            "came back",
            format!("{hours:.1} seat-hours, from applications that were paused"),
        ));
    }
    if let Some(counted @ 1..) = all.peaks.refusals_counted() {
        let text = format!("{counted} more attempts, beyond the license's budget of recorded refusals");
        lines.push(line("only counted", text));
    }
    if !is_judged {
        return [lines, usage_of_units::lines(all)].concat();
    }
    let with_seats = |seats| format!("with {seats} more {}", if seats == 1 { "seat" } else { "seats" });
    if let Ok(what_if) = &all.what_if {
        lines.extend(usage_of_units::with_more(what_if, with_seats));
    } else {
        let reason = "too many records; use a smaller --seats or --days";
        lines.push(line("with more seats", reason.to_owned()));
    }
    let too_many = |_| format!("too many records in the last {FORECAST_DAYS} days");
    lines.push(line("forecast", all.forecast.as_ref().map_or_else(too_many, forecast)));
    lines.extend(usage_of_units::lines(all));
    lines
}

/// Names the other licenses whose usage the site reports together with this license.
fn purchases(others: &[String], reported_under: Option<String>) -> String {
    let included = (!others.is_empty()).then(|| format!("these statistics include {}", others.join(", ")));
    let newer = reported_under.map(|other| {
        format!("the site now reports this license together with {other}; see `usher license usage {other}`")
    });
    included.into_iter().chain(newer).collect::<Vec<_>>().join("; ")
}

/// Says which data the statistics cover; empty if they cover the whole requested period.
fn coverage(idle: &Idle) -> String {
    if !idle.gaps().is_empty() {
        return gaps(&idle.gaps());
    }
    if idle.at_site() == Some(true) {
        let [from, to] = [idle.from(), idle.to()].map(minute);
        let (from, to) = (from.as_text(), to.as_text());
        let period = if from == to {
            String::new()
        } else {
            format!(", {from} to {to}")
        };
        return format!("from the reports of its site{period}; `usher grant import-usage` adds one");
    }
    if idle.complete() != Some(false) {
        return String::new();
    }
    if idle.erased_at().exists() {
        return format!(
            "without the sessions that were erased on {}",
            minute(idle.erased_at()).as_text()
        );
    }
    if idle.kept_from().exists() {
        format!("since {}", minute(idle.from()).as_text())
    } else {
        "incomplete on this node; another node may have more".to_owned()
    }
}

fn in_use(idle: &Idle, is_judged: bool) -> String {
    let (Some(mean), Some(full)) = (idle.mean(), idle.full_share()) else {
        return if idle.at_site() == Some(true) {
            NOT_REPORTED
        } else {
            "no data for this period"
        }
        .to_owned();
    };
    let full = is_judged.then(|| format!("; every seat {:.1} % of the time", full * 100.0));
    format!(
        "at most {}, 95 % of the time at most {}, {mean:.1} on average{}",
        text(idle.max()),
        text(idle.p95()),
        full.unwrap_or_default()
    )
}

fn refusals(statistics: &Statistics, is_judged: bool) -> String {
    if statistics.idle.mean().is_none() {
        return String::new();
    }
    // A site reports each attempt, and not which of them were retries.
    let is_at_site = statistics.idle.at_site() == Some(true);
    let count = if is_at_site {
        PeakHour::refused
    } else {
        PeakHour::refusals
    };
    let all: u64 = statistics.peaks.items().iter().filter_map(count).sum();
    let for_seats = statistics.what_if.as_ref().ok().and_then(WhatIf::refusals);
    match (all, for_seats.filter(|_| is_judged)) {
        (0, _) => "none".to_owned(),
        (all, _) if is_at_site => format!("{all} attempts, retries included"),
        (all, None) => all.to_string(),
        (all, Some(want)) if all == want => format!("{all}, because no seat was free"),
        (all, Some(want)) => format!("{all}, {want} of them because no seat was free"),
    }
}

fn forecast(forecast: &ForecastBody) -> String {
    let or_later = |day: Option<String>| day.unwrap_or_else(|| "more than a year ahead".to_owned());
    match forecast.verdict().as_str() {
        "too_little_data" => format!(
            "needs {} complete days of data; there are {}",
            text(forecast.days_needed()),
            text(forecast.days())
        ),
        "reached" => "all seats are already in use on the busiest weekdays".to_owned(),
        "expected" => format!(
            "all seats in use by {} (between {} and {})",
            text(forecast.likely()),
            or_later(forecast.earliest()),
            or_later(forecast.latest())
        ),
        "not_within_a_year" => match forecast.earliest() {
            None => "the seats are sufficient for a year".to_owned(),
            Some(earliest) => format!(
                "the seats are probably sufficient for a year; they could run out on {earliest} at the earliest"
            ),
        },
        other => other.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn or_problem<T: From<Value>>(json: &Value) -> Result<T, Value> {
        json.get("problem")
            .cloned()
            .map_or_else(|| Ok(json.clone().into()), Err)
    }

    fn text(answer: &Value) -> String {
        let statistics = Statistics {
            idle: answer["idle"].clone().into(),
            peaks: answer["peaks"].clone().into(),
            what_if: or_problem(&answer["what_if"]),
            forecast: or_problem(&answer["forecast"]),
            units: None,
            what_if_by_unit: std::collections::BTreeMap::new(),
            waiting: None,
        };
        let lines = lines(&statistics, false);
        let lines: Vec<String> = lines
            .iter()
            .filter(|(_, text)| !text.is_empty())
            .map(|(name, text)| format!("{name}: {text}"))
            .collect();
        lines.join("\n")
    }

    #[test]
    fn statistics_are_printed_in_a_few_lines() {
        let about = json!({"license": "lic_1", "from": "2026-10-28T10:00:00Z", "to": "2026-11-27T10:00:00Z",
            "complete": true, "kept_from": null, "capacity": 10, "max": 10, "p95": 8, "mean": 4.25, "full_share": 0.0123});
        let answer = json!({
            "idle": about,
            "peaks": {"items": [{"refusals": 3}, {"refusals": 2}]},
            "what_if": {"refusals": 4, "items": [
                {"seats": 1, "avoided": 3, "left": 1}, {"seats": 2, "avoided": 4, "left": 0},
                {"seats": 3, "avoided": 4, "left": 0},
            ]},
            "forecast": {"verdict": "expected", "likely": "2027-03-01", "earliest": "2027-01-04", "latest": null},
        });
        assert_eq!(
            text(&answer),
            "license: lic_1\nfrom: 2026-10-28 10:00Z\nto: 2026-11-27 10:00Z\nseats: 10\n\
             in use: at most 10, 95 % of the time at most 8, 4.2 on average; every seat 1.2 % of the time\n\
             refusals: 5, 4 of them because no seat was free\nwith 1 more seat: 3 fewer, 1 left\n\
             with 2 more seats: 4 fewer, 0 left\n\
             forecast: all seats in use by 2027-03-01 (between 2027-01-04 and more than a year ahead)"
        );
    }

    #[test]
    fn a_statistic_with_too_many_records_does_not_hide_the_others() {
        let problem = json!({"problem": {"code": "INVALID_REQUEST"}});
        let answer = json!({
            "idle": {"complete": true, "capacity": 10, "max": 10, "p95": 8, "mean": 4.0, "full_share": 0.5},
            "peaks": {"items": [{"refusals": 3}]}, "what_if": problem, "forecast": problem,
        });
        let shown = text(&answer);
        assert!(
            shown.contains("in use: at most 10") && shown.contains("refusals: 3") && !shown.contains("of them"),
            "{shown}"
        );
        assert!(shown.contains("with more seats: too many records"), "{shown}");
        assert!(
            shown.contains("forecast: too many records in the last 91 days"),
            "{shown}"
        );
    }

    #[test]
    fn missing_data_is_not_shown_as_zero() {
        let answer = json!({
            "idle": {"complete": false, "from": "2026-11-27T00:00:00Z", "kept_from": "2026-11-27T00:00:00Z", "capacity": 10, "mean": null, "full_share": null},
            "peaks": {"items": []}, "what_if": {"refusals": 0, "items": [{"seats": 1, "avoided": 0, "left": 0}]},
            "forecast": {"verdict": "too_little_data", "days": 0, "days_needed": 28},
        });
        let shown = text(&answer);
        assert!(shown.contains("data: since 2026-11-27 00:00Z"), "{shown}");
        assert!(
            shown.contains("in use: no data for this period") && !shown.contains("refusals"),
            "{shown}"
        );
        assert!(!shown.contains("more seat"), "{shown}");
    }
}
