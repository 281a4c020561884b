//! How rules, and the result of trying a request against them, are shown.

use serde_json::Value;

use super::units_view::items;
use crate::cli::output::{Cell, Page, Style};
use crate::cli::resource::{cell, joined, span, text};
use crate::cli::unit_flags::counts;

/// The lists of a match, with the flag for each.
const LISTS: [(&str, &str); 6] = [
    ("users", "user"),
    ("groups", "group"),
    ("networks", "network"),
    ("system_users", "system-user"),
    ("hosts", "host"),
    ("projects", "project"),
];

fn matched(lists: &Value, all: &str) -> Cell {
    let given = LISTS.iter().filter(|(member, _)| lists[member].is_array());
    let parts: Vec<_> = given
        .map(|(member, flag)| format!("{flag} {}", joined(&lists[member], "", "").as_text()))
        .collect();
    Cell::new(if parts.is_empty() {
        all.to_owned()
    } else {
        parts.join("; ")
    })
}

fn effect(rule: &Value) -> Cell {
    let name = text(rule, "/effect").replace('_', "-");
    Cell::new(match (&rule["count"], &rule["priority"], &rule["days"]) {
        (Value::Number(count), ..) if rule["per"].is_string() => {
            format!("{name} {count} per {}", text(rule, "/per").replace('_', "-"))
        }
        (Value::Number(number), ..) | (_, Value::Number(number), _) => format!("{name} {number}"),
        (.., Value::Number(days)) => format!("{name} {days}d"),
        _ => name,
    })
}

fn row(position: usize, rule: &Value) -> Vec<Cell> {
    vec![
        Cell::number(position),
        effect(rule),
        cell(rule, "/unit"),
        matched(&rule["match"], "everyone"),
    ]
}

/// The lists whose fact a request can lack, and who lacks it. Every request has an address.
const LACKED: [(&str, &str); 5] = [
    (
        "users",
        "a user's token. For names in the operating system, use --system-user",
    ),
    ("groups", "a fact that the group asks for"),
    ("system_users", "a system user, as from SDKs before 0.3.0"),
    ("hosts", "a host name"),
    ("projects", "a project"),
];

/// Whether a rule also hits requests that lack the fact of a list.
fn hits_missing(rule: &Value, list: &str) -> bool {
    rule["match"][list].is_array()
        && rule["match"][list] != serde_json::json!([licensing::sharing::REMOVED_USERS])
        && matches!(rule["effect"].as_str(), Some("deny" | "maximum" | "maximum_each"))
}

pub(super) fn rules_text(page: Page, answer: &Value) -> String {
    let rules: Vec<_> = (1..)
        .zip(items(answer, "rules"))
        .map(|(position, rule)| row(position, rule))
        .collect();
    let group = |group: &Value| {
        vec![
            cell(group, "/name"),
            matched(&group["members"], "from the identity provider"),
        ]
    };
    let groups: Vec<_> = items(answer, "groups").map(group).collect();
    let mut parts = vec![page.table(&["RULE", "EFFECT", "UNIT", "MATCHES"], &rules)];
    parts.extend((!groups.is_empty()).then(|| page.table(&["GROUP", "MEMBERS"], &groups)));
    let switches = [("combine", "combine"), ("show_names", "show names")].into_iter();
    let switches = switches
        .filter(|(member, _)| answer[member] == true)
        .map(|(_, name)| (name, Cell::new("yes")));
    let details: Vec<_> = [("patience", span(answer, "/patience_seconds"))]
        .into_iter()
        .chain(switches)
        .collect();
    parts.push(page.details(&details));
    parts.join("\n")
}

/// A warning about the rules that refuse or limit more requests than they name, or match nobody.
pub(super) fn warning(answer: &Value) -> Option<String> {
    let line = |(list, lacked): &(&str, &str)| {
        let rules = (1_u32..)
            .zip(items(answer, "rules"))
            .filter(|(_, rule)| hits_missing(rule, list));
        let positions: Vec<_> = rules.map(|(position, _)| position.to_string()).collect();
        let subject = match positions.as_slice() {
            [] => return None,
            [one] => format!("Rule {one} also matches"),
            several => format!("Rules {} also match", several.join(", ")),
        };
        Some(format!("{subject} every request without {lacked}."))
    };
    let of_values = items(answer, "warnings").map(|warning| text(warning, "/problem") + ".");
    let lines: Vec<_> = LACKED.iter().filter_map(line).chain(of_values).collect();
    (!lines.is_empty()).then(|| lines.join("\n"))
}

pub(super) fn test_text(page: Page, rules: &Value, result: &Value) -> String {
    let met = |met: &Value| {
        let position = met["rule"]
            .as_u64()
            .and_then(|position| usize::try_from(position).ok())
            .unwrap_or_default();
        let why = Cell::new(if met["by_missing_fact"] == true {
            "a fact is missing"
        } else {
            ""
        });
        row(position, &rules["rules"][position.saturating_sub(1)])
            .into_iter()
            .chain([why])
            .collect()
    };
    let met: Vec<_> = items(result, "met").map(met).collect();
    let verdict = if result["allowed"] == true {
        page.details(&[
            ("result", Cell::new("allowed when enough is free").styled(Style::Good)),
            ("cost", counts(&result["units"])),
            ("priority", cell(result, "/priority")),
        ])
    } else {
        page.details(&[
            ("result", Cell::new("refused").styled(Style::Bad)),
            ("reason", cell(result, "/problem")),
        ])
    };
    match met.as_slice() {
        [] => verdict + "\nThe request meets no rule.\n",
        met => verdict + "\n" + &page.table(&["RULE", "EFFECT", "UNIT", "MATCHES", "NOTE"], met),
    }
}
