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

/// Starts the log. Does nothing if the log is already started, as in tests that start many servers.
///
/// # Errors
///
/// `USHER_LOG` is set and is not a valid filter.
pub fn start(level: LogLevel, format: LogFormat) -> Result<(), ParseError> {
    let filter = match std::env::var(FILTER_VARIABLE) {
        // Show only openraft's errors. Its other messages are for debugging, and the `raft` crate logs what operators
        // need.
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
