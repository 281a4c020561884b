//! How rules, and the result of trying a request against them, are shown.

use crate::cli::cells::{cell, span};
use crate::cli::output::{Cell, Page, Style};
use crate::cli::unit_flags::counts;
use crate::client::api::{LicenseRules, MetRule, Rule, RuleGroup, RuleMatch, RuleTestResult};

/// Reads one list of a match, such as its hosts.
type Names = fn(&RuleMatch) -> Vec<String>;

/// The lists of a match, with the flag for each.
const LISTS: [(Names, &str); 6] = [
    (RuleMatch::users, "user"),
    (RuleMatch::groups, "group"),
    (RuleMatch::networks, "network"),
    (RuleMatch::system_users, "system-user"),
    (RuleMatch::hosts, "host"),
    (RuleMatch::projects, "project"),
];

fn matched(lists: &RuleMatch, all: &str) -> Cell {
    let given = LISTS.iter().filter(|(names, _)| !names(lists).is_empty());
    let parts: Vec<_> = given
        .map(|(names, flag)| format!("{flag} {}", names(lists).join(", ")))
        .collect();
    Cell::new(if parts.is_empty() {
        all.to_owned()
    } else {
        parts.join("; ")
    })
}

fn effect(rule: &Rule) -> Cell {
    let name = rule.effect().replace('_', "-");
    Cell::new(match (rule.count(), rule.per(), rule.priority(), rule.days()) {
        (Some(count), Some(per), ..) => format!("{name} {count} per {}", per.replace('_', "-")),
        (Some(count), ..) => format!("{name} {count}"),
        (.., Some(priority), _) => format!("{name} {priority}"),
        (.., Some(days)) => format!("{name} {days}d"),
        _ => name,
    })
}

fn row(position: usize, rule: &Rule) -> Vec<Cell> {
    vec![
        Cell::number(position),
        effect(rule),
        cell(rule.unit()),
        matched(&rule.r#match(), "everyone"),
    ]
}

/// The lists of a match that test a fact which a request can lack, each with the words for that fact. Networks are not
/// listed, because every request has an address.
const LACKED: [(Names, &str); 5] = [
    (
        RuleMatch::users,
        "a user's token. For names in the operating system, use --system-user",
    ),
    (RuleMatch::groups, "a fact that the group asks for"),
    (RuleMatch::system_users, "a system user, as from plain clients"),
    (RuleMatch::hosts, "a host name"),
    (RuleMatch::projects, "a project"),
];

/// Whether a deny or maximum rule uses this list, and therefore also applies to requests that lack the list's fact.
fn hits_missing(rule: &Rule, list: Names) -> bool {
    let names = list(&rule.r#match());
    !names.is_empty()
        && names != [ledger::sharing::REMOVED_USERS]
        && matches!(rule.effect().as_str(), "deny" | "maximum" | "maximum_each")
}

pub(super) fn rules_text(page: Page, answer: &LicenseRules) -> String {
    let rules: Vec<_> = (1..)
        .zip(answer.rules())
        .map(|(position, rule)| row(position, &rule))
        .collect();
    let group = |group: &RuleGroup| {
        vec![
            cell(group.name()),
            matched(&group.members(), "from the identity provider"),
        ]
    };
    let groups: Vec<_> = answer.groups().iter().map(group).collect();
    let mut parts = vec![page.table(&["RULE", "EFFECT", "UNIT", "MATCHES"], &rules)];
    parts.extend((!groups.is_empty()).then(|| page.table(&["GROUP", "MEMBERS"], &groups)));
    let switches = [(answer.combine(), "combine"), (answer.show_names(), "show names")].into_iter();
    let switches = switches
        .filter(|(is_on, _)| *is_on == Some(true))
        .map(|(_, name)| (name, Cell::new("yes")));
    let details: Vec<_> = [("patience", span(answer.patience_seconds()))]
        .into_iter()
        .chain(switches)
        .chain(
            answer
                .idle_seconds()
                .filter(|it| *it > 0)
                .map(|it| ("idle time", span(Some(it)))),
        )
        .chain((answer.never_pause() == Some(true)).then(|| ("idle time", Cell::new("never"))))
        .chain(answer.self_borrow().map(|seats| ("self-borrow", Cell::number(seats))))
        .collect();
    parts.push(page.details(&details));
    parts.join("\n")
}

/// The warnings about rules that also refuse or limit requests with a missing fact, and about rules that match nobody.
pub(super) fn warning(answer: &LicenseRules) -> Option<String> {
    let line = |(list, lacked): &(Names, &str)| {
        let rules = (1_u32..)
            .zip(answer.rules())
            .filter(|(_, rule)| hits_missing(rule, *list));
        let positions: Vec<_> = rules.map(|(position, _)| position.to_string()).collect();
        let subject = match positions.as_slice() {
            [] => return None,
            [one] => format!("Rule {one} also matches"),
            several => format!("Rules {} also match", several.join(", ")),
        };
        Some(format!("{subject} every request without {lacked}."))
    };
    let of_values = answer.warnings().into_iter().map(|warning| warning.problem() + ".");
    let lines: Vec<_> = LACKED.iter().filter_map(line).chain(of_values).collect();
    (!lines.is_empty()).then(|| lines.join("\n"))
}

pub(super) fn test_text(page: Page, rules: &LicenseRules, result: &RuleTestResult) -> String {
    let rules = rules.rules();
    let met = |met: &MetRule| {
        let position = met
            .rule()
            .and_then(|position| usize::try_from(position).ok())
            .unwrap_or_default();
        let why = Cell::new(if met.by_missing_fact() == Some(true) {
            "a fact is missing"
        } else {
            ""
        });
        let rule = rules.get(position.saturating_sub(1)).cloned().unwrap_or_default();
        row(position, &rule).into_iter().chain([why]).collect()
    };
    let met: Vec<_> = result.met().iter().map(met).collect();
    let verdict = if result.allowed() == Some(true) {
        page.details(&[
            ("result", Cell::new("allowed when enough is free").styled(Style::Good)),
            ("cost", counts(&result.units())),
            ("priority", cell(result.priority())),
        ])
    } else {
        page.details(&[
            ("result", Cell::new("refused").styled(Style::Bad)),
            ("reason", cell(result.problem())),
        ])
    };
    match met.as_slice() {
        [] => verdict + "\nThe request meets no rule.\n",
        met => verdict + "\n" + &page.table(&["RULE", "EFFECT", "UNIT", "MATCHES", "NOTE"], met),
    }
}
