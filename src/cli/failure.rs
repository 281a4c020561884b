//! The errors of commands, as text and as JSON: what happened, why, and what to do next.

use std::io;

use serde_json::{Value, json};

use super::output::{Format, Style, json_text, remark, wants_colour, write_out};
use crate::client::CallError;

/// The exit code for usage errors, from sysexits.h. Code 2 means "degraded" in `usher status`.
pub(super) const USAGE: u8 = 64;

/// Why a command failed.
#[derive(Debug)]
pub(crate) enum Failure {
    /// A call to the server failed.
    Call(CallError),
    /// `usher run` found the license full. A later attempt can succeed.
    Full(CallError),
    /// Something failed on this machine.
    Here(anyhow::Error),
    /// The arguments are invalid.
    Usage(String),
    /// All messages were printed; only the exit code is left.
    Code(u8),
}

impl std::fmt::Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.in_words())
    }
}

impl<E: Into<anyhow::Error>> From<E> for Failure {
    fn from(error: E) -> Self {
        Self::Here(error.into())
    }
}

impl From<CallError> for Failure {
    fn from(error: CallError) -> Self {
        Self::Call(error)
    }
}

impl Failure {
    /// The exit code for this failure.
    pub(super) const fn exit_code(&self) -> u8 {
        match self {
            Self::Usage(_) => USAGE,
            Self::Full(_) => usher_run::EXIT_TEMPORARY,
            Self::Code(code) => *code,
            Self::Call(_) | Self::Here(_) => 1,
        }
    }

    /// Prints the failure: as text to standard error and, if requested, as JSON to standard output.
    pub(super) fn print(&self, format: Format) -> io::Result<()> {
        if let Self::Code(_) = self {
            return Ok(());
        }
        remark(self.for_people(wants_colour(&io::stderr())).trim_end());
        match format {
            Format::Table => Ok(()),
            Format::Json => write_out(&json_text(&self.for_programs())),
        }
    }

    fn for_people(&self, colour: bool) -> String {
        let help = if let Self::Usage(_) = self {
            "\n\nFor more information, try '--help'."
        } else {
            ""
        };
        format!("{} {}{help}", Style::Bad.paint("error:", colour), self.in_words())
    }

    /// What happened, why, and what to do next.
    fn in_words(&self) -> String {
        match self {
            Self::Call(error) | Self::Full(error) => error.to_string(),
            Self::Here(error) => {
                let mut causes = error.chain().map(ToString::to_string).collect::<Vec<_>>();
                // Errors of libraries often repeat their source in their own text.
                causes.dedup_by(|inner, outer| outer.contains(inner.as_str()));
                causes.join(": ").replace('\n', "\n  ")
            }
            Self::Usage(what) => what.clone(),
            Self::Code(code) => format!("exit code {code}"),
        }
    }

    fn for_programs(&self) -> Value {
        match self {
            Self::Call(error) | Self::Full(error) => error.to_json(),
            Self::Here(error) => {
                json!({"code": "FAILED", "title": "The command failed", "detail": format!("{error:#}")})
            }
            Self::Usage(what) => json!({"code": "USAGE", "title": "Wrong usage", "detail": what}),
            Self::Code(code) => json!({"code": "EXIT", "exit_code": code}),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cause_that_the_error_already_contains_is_not_repeated() {
        let error = anyhow::anyhow!("connection refused")
            .context("127.0.0.1: connection refused")
            .context("no bench");
        let text = Failure::from(error).for_people(false);
        assert_eq!(text, "error: no bench: 127.0.0.1: connection refused");
    }
}
