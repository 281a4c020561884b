//! The reference pages and the OpenAPI document match the code. `make reference` rewrites them.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod commands;
mod settings;

use std::path::Path;

use ledger::version::{ClusterVersion, Feature};
use usher_api::Code;
use usher_api::auth::access::ALL_ROLES;
use usher_api::routes::{Access, Route};

const START: &str = "<!-- Written by `make reference`. -->\n\n";
const END: &str = "\n<!-- End of the generated part. -->";

/// Compares a file with what `generate` makes of it, or rewrites it.
fn check_file(file: &str, generate: impl Fn(&str) -> String) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    let checked_in = std::fs::read_to_string(&path).unwrap();
    let current = generate(&checked_in);
    if std::env::var_os("UPDATE_REFERENCE").is_some() {
        return std::fs::write(path, current).unwrap();
    }
    assert!(current == checked_in, "{file} is out of date: run `make reference`");
}

fn check_page(name: &str, generated: &str) {
    check_part(&format!("docs/reference/{name}.md"), generated);
}

fn check_part(file: &str, generated: &str) {
    check_file(file, |page| {
        let (before, after) = (page.split_once(START).unwrap().0, page.split_once(END).unwrap().1);
        format!("{before}{START}{}\n{END}{after}", generated.trim())
    });
}

fn table<const N: usize>(headings: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let cell = |text: String| {
        text.split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
            .replace('|', "\\|")
    };
    let head = [headings, ["---"; N]].map(|row| row.map(str::to_owned));
    let lines = head
        .into_iter()
        .chain(rows)
        .map(|row| format!("| {} |", row.map(cell).join(" | ")));
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn checked_in_openapi_document_matches_the_code() {
    check_file("docs/openapi.json", |_| usher::routes::document());
}

#[test]
fn reference_page_of_commands_matches_the_code() {
    check_page("commands", &commands::page());
}

#[test]
fn reference_page_of_settings_matches_the_code() {
    check_page("settings", &settings::page());
}

#[test]
fn reference_page_of_error_codes_matches_the_code() {
    let row = |code: &Code| {
        [
            format!("`{}`", code.name()),
            code.status().as_str().to_owned(),
            code.meaning().to_owned(),
        ]
    };
    check_page(
        "errors",
        &table(["code", "status", "meaning"], Code::ALL.iter().map(row)),
    );
}

#[test]
fn reference_page_of_cluster_version_features_matches_the_code() {
    let waiting = Feature::LATER
        .iter()
        .filter(|(it, _)| it.since() > ClusterVersion::OLDEST_SERVED);
    let rows = waiting.map(|(feature, text)| [feature.since().to_string(), (*text).to_owned()]);
    check_part("docs/operate/upgrade.md", &table(["version", "feature"], rows));
}

#[test]
fn reference_page_of_permissions_matches_the_code() {
    let mut routes = usher::routes::table();
    routes.sort_by(|a, b| (&a.path, a.method).cmp(&(&b.path, b.method)));
    let (mut protected, mut public) = (Vec::new(), Vec::new());
    for Route {
        method,
        path,
        summary,
        access,
    } in routes
    {
        let summary = summary.replace('\n', " ");
        let first_sentence = summary.split(". ").next().unwrap().trim_end_matches('.');
        let call = [format!("`{method} {path}`"), first_sentence.to_owned()];
        let Access::Protected(rule) = access else {
            public.push(call);
            continue;
        };
        protected.push(std::array::from_fn(|column| match column {
            0 | 1 => call[column].clone(),
            _ if !rule.allows(ALL_ROLES[column - 2]) => String::new(),
            2..=5 => "yes".to_owned(),
            _ => "own".to_owned(),
        }));
    }
    let headings = [
        "call",
        "purpose",
        "owner",
        "operator",
        "support",
        "auditor",
        "member-admin",
        "member",
    ];
    let (protected, public) = (table(headings, protected), table(["call", "purpose"], public));
    check_page(
        "permissions",
        &format!("## Calls that need a role\n\n{protected}\n\n## Public calls\n\n{public}"),
    );
}
