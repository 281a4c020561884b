//! The log on standard error. Standard output is for results.

mod repeats;

use std::io::IsTerminal;

use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::ParseError;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use crate::config::{LogFormat, LogLevel};
use repeats::Repeats;

pub use repeats::suppressed_lines;

/// The variable with a filter that is finer than a level, such as `info,usher_billing=debug`.
pub const FILTER_VARIABLE: &str = "USHER_LOG";

/// Starts the log. Does nothing if it was started before, as in tests that start many servers.
///
/// # Errors
///
/// `USHER_LOG` is set and is not a valid filter.
pub fn start(level: LogLevel, format: LogFormat) -> Result<(), ParseError> {
    let filter = match std::env::var(FILTER_VARIABLE).map(|filter| with_moved_modules(&filter)) {
        // The raft crate logs what operators need to know. The messages of the engine, openraft, are for debugging.
        Ok(filter) if filter.starts_with("info") => EnvFilter::try_new(format!("openraft=error,{filter}"))?,
        Ok(filter) if !filter.is_empty() => EnvFilter::try_new(filter)?,
        _ if matches!(level, LogLevel::Error | LogLevel::Warn | LogLevel::Info) => {
            EnvFilter::try_new(format!("{level},openraft=error"))?
        }
        _ => EnvFilter::try_new(level.as_str())?,
    };
    let colour = std::io::stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
    let log = tracing_subscriber::registry().with(Repeats::default()).with(filter);
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    let started = match format {
        LogFormat::Text => log.with(lines.with_ansi(colour)).try_init(),
        LogFormat::Json => log.with(lines.json().flatten_event(true)).try_init(),
    };
    if started.is_err() {
        tracing::debug!("the log was started before");
    }
    Ok(())
}

/// Up to 0.2.0, every module of the server was below `usher`. Repeats each directive for one of them with its new places.
fn with_moved_modules(filter: &str) -> String {
    let old = filter
        .split(',')
        .filter_map(|directive| directive.trim().strip_prefix("usher::"));
    let moved = old.flat_map(|rest| {
        let new = [
            "usher_",
            "usher_node::",
            "usher_notices::",
            "usher_people::",
            "usher_reports::",
        ];
        new.map(|prefix| format!(",{prefix}{rest}"))
    });
    filter.to_owned() + &moved.collect::<String>()
}

#[cfg(test)]
mod tests {
    use tracing::Level;
    use tracing_subscriber::filter::Targets;

    use super::*;

    #[test]
    fn a_filter_for_a_module_of_an_earlier_release_still_selects_it() {
        let filter = with_moved_modules("info,usher::billing=debug,usher::backups::schedule=debug,usher::mail=debug");
        let targets: Targets = filter.parse().expect("it is valid");
        let is_selected = |target| targets.would_enable(target, &Level::DEBUG);
        let moved = [
            "usher_billing::worker",
            "usher_node::backups::schedule",
            "usher_notices::mail::sender",
        ];
        assert!(moved.into_iter().all(is_selected));
        assert!(!is_selected("usher_node::backups::create") && !is_selected("usher_notices::webhooks"));
    }
}
