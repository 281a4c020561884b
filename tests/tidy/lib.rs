//! Repository rules that the compiler does not check. Each failure names the file and line.
#![cfg(test)]
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod circles;
mod imports;

use std::path::{Path, PathBuf};

fn root() -> PathBuf {
    let mut folders = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    folders.nth(2).unwrap().to_owned()
}

/// Every source file below `dir` with one of these endings, except for built or installed files and fixtures.
fn sources(dir: &Path, endings: &[&str]) -> Vec<PathBuf> {
    let skipped = [
        "target",
        ".git",
        ".venv",
        "node_modules",
        "fixtures",
        "vectors",
        "frozen",
        "__pycache__",
    ];
    let mut found = Vec::new();
    for entry in std::fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        if path.is_dir() && !skipped.contains(&name.as_str()) {
            found.extend(sources(&path, endings));
        } else if endings.iter().any(|ending| name.ends_with(ending)) {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// The lines for which `bad` returns true, as `file:line: text`.
fn lines(files: &[PathBuf], mut bad: impl FnMut(&str) -> bool) -> Vec<String> {
    let mut found = Vec::new();
    for file in files {
        let text = std::fs::read_to_string(file).unwrap();
        for (number, line) in text.lines().enumerate() {
            if bad(line) {
                let file = file.strip_prefix(root()).unwrap();
                found.push(format!("{}:{}: {}", file.display(), number + 1, line.trim()));
            }
        }
    }
    found
}

fn without(files: Vec<PathBuf>, excepted: &[&str]) -> Vec<PathBuf> {
    files
        .into_iter()
        .filter(|file| !excepted.iter().any(|suffix| file.ends_with(suffix)))
        .collect()
}

/// A line without the text in backticks.
fn outside_backticks(line: &str) -> String {
    line.split('`').step_by(2).collect::<Vec<_>>().join(" ")
}

fn none(found: &[String], rule: &str) {
    assert!(found.is_empty(), "{rule}:\n{}", found.join("\n"));
}

#[test]
fn the_ledger_uses_no_clock_randomness_floats_or_hash_maps() {
    let words = [
        "HashMap",
        "HashSet",
        "f32",
        "f64",
        "SystemTime",
        "Instant",
        "rand::",
        "std::fs",
        "std::net",
        "async ",
    ];
    let found = lines(&sources(&root().join("ledger/src"), &[".rs"]), |line| {
        let code = line.split("//").next().unwrap();
        words.iter().any(|word| code.contains(word))
    });
    none(&found, "the ledger must be pure");
}

#[test]
fn only_one_file_reads_a_clock_and_draws_randomness() {
    let mut files = Vec::new();
    for dir in ["src", "server", "bench/load", "raft/src", "storage/src", "trust/src"] {
        files.extend(sources(&root().join(dir), &[".rs"]));
    }
    let files = without(files, &["raft/src/platform.rs"]);
    let found = lines(&files, |line| {
        let code = line.split("//").next().unwrap();
        [
            "SystemTime::now",
            "Timestamp::now",
            "ZonedDateTime::now",
            "std::time::Instant",
            "getrandom::",
            "OsRng",
            "clock_gettime",
        ]
        .iter()
        .any(|word| code.contains(word))
    });
    none(&found, "clocks and randomness come from raft::platform");
}

#[test]
fn only_the_raft_crate_names_openraft() {
    let mut files = Vec::new();
    for dir in ["src", "server", "storage/src", "trust/src", "ledger/src"] {
        files.extend(sources(&root().join(dir), &[".rs"]));
    }
    none(
        &lines(&files, |line| line.contains("openraft::")),
        "openraft is raft's alone",
    );
}

#[test]
fn code_checks_for_a_named_feature_and_never_compares_cluster_versions() {
    let mut files = Vec::new();
    for dir in ["src", "server", "raft/src", "storage/src", "ledger/src"] {
        files.extend(sources(&root().join(dir), &[".rs"]));
    }
    let compares = |line: &str| {
        let later = |sign| (2..10).any(|number| line.contains(&format!(" {sign} ClusterVersion::V{number}")));
        ["<", "<=", ">", ">=", "=="].into_iter().any(later)
    };
    none(
        &lines(&files, compares),
        "name the reason in ledger/src/base/version.rs, and ask `supports`",
    );
}

#[test]
fn only_the_ledger_asks_for_a_feature_of_a_closed_version() {
    let features = std::fs::read_to_string(root().join("ledger/src/base/version.rs")).unwrap();
    let closed = |line: &str| {
        let (version, name) = line.trim().split_once(':')?.0.split_once(' ')?;
        let is_closed = ["V2", "V3", "V4", "V5"].contains(&version);
        is_closed.then(|| format!("Feature::{name}"))
    };
    let closed: Vec<String> = features.lines().filter_map(closed).collect();
    assert!(closed.len() > 40, "the features are found");
    let files = ["src", "server", "raft/src", "storage/src"].map(|dir| sources(&root().join(dir), &[".rs"]));
    none(
        &lines(&files.concat(), |line| closed.iter().any(|name| line.contains(name))),
        "older data is migrated before it is served, so this feature is always there",
    );
}

#[test]
fn sources_contain_no_leftover_markers_or_debug_code() {
    let files = without(
        sources(&root(), &[".rs", ".py", ".md", ".toml", "Makefile", ".mk"]),
        &["tests/tidy/lib.rs", "tests/tidy.rs"],
    );
    let words = [
        "TODO",
        "FIXME",
        "XXX:",
        "todo!(",
        "unimplemented!(",
        "dbg!(",
        "Placeholder",
        "lorem ipsum",
    ];
    none(
        &lines(&files, |line| {
            let text = outside_backticks(line);
            words.iter().any(|word| text.contains(word))
        }),
        "unfinished work",
    );
}

#[test]
fn words_of_the_glossary_are_not_misused() {
    let files = without(sources(&root(), &[".rs"]), &["tests/tidy/lib.rs", "tests/tidy.rs"]);
    // Terms that other products use for seats and licenses. "Lease" is allowed for Raft's own leases.
    let words = ["licence", "licences", "lease", "leases", "checkout", "checkouts"];
    let found = lines(&files, |line| {
        let line = line.trim_start();
        let comment = line.starts_with("//") && !line.contains("Lease");
        let told = line.to_lowercase();
        comment
            && told
                .split(|c: char| !c.is_alphanumeric())
                .any(|word| words.contains(&word))
    });
    none(&found, "docs/concepts/glossary.md has another word for this");
}

#[test]
fn no_line_has_trailing_white_space() {
    let files = sources(&root(), &[".rs", ".py", ".md", "Makefile", ".mk"]);
    none(
        &lines(&files, |line| line.ends_with([' ', '\t'])),
        "no white space at the end of a line",
    );
}

#[test]
fn plain_cargo_test_tests_every_crate_of_the_product() {
    let workspace = std::fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let (_, rest) = workspace.split_once("default-members = [").unwrap();
    let (listed, _) = rest.split_once(']').unwrap();
    let mut missing = Vec::new();
    for manifest in sources(&root(), &["Cargo.toml"]) {
        let is_member = std::fs::read_to_string(&manifest)
            .unwrap()
            .contains("publish.workspace");
        let folder = manifest
            .parent()
            .unwrap()
            .strip_prefix(root())
            .unwrap()
            .display()
            .to_string();
        let is_listed = folder.is_empty() || folder.starts_with("libs/") || listed.contains(&format!("\"{folder}\""));
        let has_own_workspace = folder.starts_with("sdk/") || folder.starts_with("bench/peers/");
        if is_member && !is_listed && !has_own_workspace && !folder.starts_with("chaos-tests") {
            missing.push(folder);
        }
    }
    none(&missing, "add these to `default-members` in Cargo.toml");
}

/// These programs have `test = false` in their manifests, because an empty test binary costs a build and a link.
#[test]
fn binaries_with_test_false_contain_no_tests() {
    let mut files = sources(&root().join("chaos-tests/src/bin"), &[".rs"]);
    files.push(root().join("src/main.rs"));
    none(
        &lines(&files, |line| line.trim().ends_with("test]")),
        "this test would never run; move it to the library",
    );
}

/// CI runs documentation tests only for the clients: each costs a link of its whole crate.
#[test]
fn doc_comment_examples_are_marked_as_text_because_doctests_do_not_run() {
    let mut is_inside = false;
    let mut files = sources(&root(), &[".rs"]);
    files.retain(|file| !file.starts_with(root().join("sdk")));
    let found = lines(&files, |line| {
        let line = line.trim_start();
        let comment = line.strip_prefix("///").or_else(|| line.strip_prefix("//!"));
        let Some(language) = comment.and_then(|comment| comment.trim_start().strip_prefix("```")) else {
            return false;
        };
        is_inside = !is_inside;
        is_inside && !language.starts_with("text")
    });
    none(&found, "write a unit test instead, or begin the block with ```text");
}

/// Phrases that readers have to decode, with plain ones.
const ODD_PHRASES: &[(&str, &str)] = &[
    ("anew", "again"),
    ("are over", "have ended, have expired"),
    ("but for", "except"),
    ("but on", "except on"),
    ("by itself", "automatically"),
    ("for ever", "forever, permanently"),
    ("for good", "permanently"),
    ("for want of", "because there is no"),
    ("give back", "release, return"),
    ("given back", "released, returned"),
    ("gives back", "releases, returns"),
    ("is over", "has ended, has expired"),
    ("of its own", "separate, its own"),
    ("on record", "recorded, stored"),
    ("reckoned", "calculated"),
    ("somebody", "a person, a user, a client"),
    ("tells", "shows, prints, reports"),
    ("whoever", "the user, the client, anyone who"),
];

/// The words of a line in lower case between single spaces. Text in backticks and single words in quotes are names, which
/// are left out.
fn words(line: &str) -> String {
    let text = outside_backticks(line).to_lowercase();
    let is_name = |part: &str| part.chars().all(|char| char.is_alphanumeric() || "_-".contains(char));
    let parts = text.split(['"', '\'']).enumerate();
    let parts = parts.map(|(at, part)| if at % 2 == 1 && is_name(part) { "" } else { part });
    let text = parts.collect::<Vec<_>>().join(" ");
    let words = text.split(|char: char| !char.is_alphanumeric() && char != '_');
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    format!(" {} ", words.join(" "))
}

/// The odd phrases in a line.
fn odd_phrases(line: &str) -> impl Iterator<Item = &'static (&'static str, &'static str)> {
    let words = words(line);
    ODD_PHRASES
        .iter()
        .filter(move |(odd, _)| words.contains(odd) && words.contains(&format!(" {odd} ")))
}

/// Checks docs, help, messages and comments. `ledger` is exempt, because its texts are hashed into the audit log.
#[test]
fn texts_are_plain_english() {
    let mut files = sources(&root(), &[".md", ".rs", ".py", ".ts", ".tsx", "Makefile", ".mk"]);
    let excepted = ["examples/coditect", "ledger", "tests/tidy"].map(|folder| root().join(folder));
    files.retain(|file| !excepted.iter().any(|folder| file.starts_with(folder)));
    let found = lines(&files, |line| odd_phrases(line).next().is_some());
    let advice = |line: &String| {
        let plain = odd_phrases(line).map(|(odd, plain)| format!("\n    instead of \"{odd}\" write: {plain}"));
        format!("{line}{}", plain.collect::<String>())
    };
    let found: Vec<String> = found.iter().map(advice).collect();
    none(&found, "hard to understand");
}

#[test]
fn odd_phrases_are_found_in_docs_comments_and_messages_but_not_in_names() {
    let found = |line| odd_phrases(line).map(|phrase| phrase.0).collect::<Vec<_>>();
    assert_eq!(
        found("Providers are called over HTTPS only, but on this machine."),
        ["but on"]
    );
    assert_eq!(found("/// Whoever was refused asks anew."), ["anew", "whoever"]);
    assert_eq!(found("    bail!(\"the certificate is over\");"), ["is over"]);
    assert_eq!(found("event(\"anew\", if session.is_over() { `tells` })"), [""; 0]);
    assert_eq!(found("program.do(\"give-back\")"), [""; 0]);
}
