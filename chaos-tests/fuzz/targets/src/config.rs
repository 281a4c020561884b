//! A server's configuration: a TOML file, then after a line `---` environment variables, then after another one flags,
//! each as `NAME=VALUE`.
//!
//! Property: an accepted configuration, printed as by `usher config show` and read from the environment alone, is the
//! same configuration. Every error has a message.

use std::fs;

use usher_node::config::{FileSource, Flag, Resolved, Sources};

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let path = directory.path().join("usher.toml");
    let text = String::from_utf8_lossy(bytes);
    let mut parts = text.split("\n---\n");
    let file = parts.next().unwrap_or_default();
    // If the input is only a file, pass its raw bytes, which may be invalid UTF-8.
    let file = if file.len() == text.len() {
        bytes
    } else {
        file.as_bytes()
    };
    fs::write(&path, file).expect("the directory can be written");
    let pairs = |part: Option<&str>| -> Vec<(String, String)> {
        let pairs = part.unwrap_or_default().lines().filter_map(|line| line.split_once('='));
        pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    };
    let environment = pairs(parts.next());
    let flags = pairs(parts.next()).into_iter().map(|(key, value)| Flag {
        flag: format!("--{}", key.replace('.', "-")),
        key,
        value,
    });
    let sources = Sources {
        file: FileSource::Named(path),
        environment,
        flags: flags.collect(),
    };
    match sources.resolve() {
        Ok(resolved) => stays(&resolved),
        Err(errors) => assert_ne!(errors.to_string().trim(), ""),
    }
}

fn stays(resolved: &Resolved) {
    let shown = resolved.shown.iter().filter(|shown| !shown.value.is_empty());
    let environment = shown.map(|shown| {
        let name = format!("USHER_{}", shown.key.replace('.', "__")).to_ascii_uppercase();
        (name, shown.value.clone())
    });
    let sources = Sources {
        file: FileSource::None,
        environment: environment.collect(),
        flags: Vec::new(),
    };
    let again = sources.resolve().expect("a shown configuration can be read");
    assert_eq!(again.config, resolved.config);
    let values =
        |resolved: &Resolved| -> Vec<String> { resolved.shown.iter().map(|shown| shown.value.clone()).collect() };
    assert_eq!(values(&again), values(resolved));
}
