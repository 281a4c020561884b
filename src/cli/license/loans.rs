//! Borrowed seats: borrow, list, return and write off.

use std::path::PathBuf;

use anyhow::Context;
use clap::{Args, Subcommand};
use jiff::Timestamp;
use serde_json::{Value, json};
use usher_node::private_files::Reserved;

use super::Which;
use crate::cli::cells::{cell, minute};
use crate::cli::listing::Paging;
use crate::cli::output::{Cell, Output, remark};
use crate::cli::request_body::set;
use crate::cli::resource::Kind;
use crate::cli::unit_flags::{self, by_name, counts};
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, Loan, Object, Returned};

/// How loans are shown.
const KIND: Kind<Loan> = Kind {
    columns: &[
        ("SESSION", |item| cell(item.session())),
        ("HOST", |item| cell(item.host())),
        ("USER", |item| cell(item.email().or_else(|| item.system_user()))),
        ("BY", borrowed_by),
        ("UNTIL", |item| minute(item.until())),
    ],
    lines: &[
        ("session", |item| cell(item.session())),
        ("pool", |item| cell(item.pool())),
        ("host", |item| cell(item.host())),
        ("system user", |item| cell(item.system_user())),
        ("email", |item| cell(item.email())),
        ("units", |item| counts(&item.units())),
        ("until", |item| minute(item.until())),
    ],
    order: |item| item.until().to_string(),
    none: "This license has no borrowed seats.",
    ..Kind::DEFAULT
};

fn borrowed_by(item: &Loan) -> Cell {
    cell(item.borrowed_by_name().unwrap_or_else(|| item.borrowed_by()))
}

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Borrow a seat for a machine without a network, and write its token file
    #[command(after_help = "\
Example:
  usher license borrow lic_… --request laptop.request --until 7d --out laptop.loan

`python -m usher_client borrow request` prints the request on the machine. The plan must allow
borrowing: `usher plan update PLAN --borrow-days 14`.")]
    Borrow(Borrow),
    /// List the borrowed seats of a license
    #[command(after_help = "\
Example:
  usher license loans lic_…")]
    Loans {
        #[command(flatten)]
        which: Which,

        #[command(flatten)]
        paging: Paging,
    },
    /// Return a borrowed seat early
    #[command(after_help = "\
Examples:
  usher license return return_…
  usher license return laptop.code")]
    Return {
        /// The codes that `python -m usher_client borrow return` printed on the machine, or files with them
        #[arg(required = true)]
        codes: Vec<String>,
    },
    /// Free the borrowed seat of a lost machine; the machine can still run until the loan's end date
    #[command(after_help = "\
Example:
  usher license write-off ses_… --reason 'the laptop was stolen'")]
    WriteOff {
        /// The loan's session, as `usher license loans` lists it
        session: String,

        /// The reason, for the audit log
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
}

#[derive(Debug, Args)]
pub(super) struct Borrow {
    #[command(flatten)]
    which: Which,

    /// A file with the machine's request
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    request: PathBuf,

    /// When the loan ends: a date, a time, or a duration from now
    #[arg(long, value_name = "TIME", value_parser = parse::license_until_utc)]
    until: Timestamp,

    /// For a license with named seats: the address whose seat is borrowed
    #[arg(long)]
    email: Option<String>,

    /// A unit or a counted feature that the loan covers; can be repeated [default: the plan's default use]
    #[arg(long = "use", value_name = "NAME=N", value_parser = unit_flags::count)]
    named: Vec<(String, Value)>,

    /// The project, for rules and chargeback
    #[arg(long, value_name = "NAME")]
    project: Option<String>,

    /// The user's name in the operating system, for rules and chargeback [default: the account that made the request]
    #[arg(long, value_name = "NAME")]
    system_user: Option<String>,

    /// The token file to write; it must not exist
    #[arg(long, value_name = "FILE", value_parser = parse::new_path())]
    out: PathBuf,
}

impl Verb {
    pub(super) const fn which(&mut self) -> Option<&mut Which> {
        match self {
            Self::Borrow(Borrow { which, .. }) | Self::Loans { which, .. } => Some(which),
            Self::Return { .. } | Self::WriteOff { .. } => None,
        }
    }

    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        match self {
            Self::Borrow(borrow) => borrow.run(client, output).await,
            Self::Loans { which, paging } => {
                KIND.list(client, output, &paging, api::list_loans(&which.license))
                    .await
            }
            Self::Return { codes } => {
                let body = json!({"return_code": return_codes(&codes)?});
                let returned = client.call(api::return_seat(&body)).await?;
                Ok(output.answer(&returned, |_| returned_text(&returned))?)
            }
            Self::WriteOff { session, reason } => {
                let body = json!({"reason": reason});
                let ended = client.call(api::write_off_seat(&session, &body)).await?;
                Ok(output.answer(&ended, |_| format!("The loan has ended: {}.\n", ended.session()))?)
            }
        }
    }
}

/// One line for each loan, which says whether this call ended it.
fn returned_text(returned: &Returned) -> String {
    let earlier = returned.already_ended();
    let line = |session: &String| match earlier.iter().find(|loan| loan.session() == *session) {
        None => format!("The loan has ended: {session}.\n"),
        Some(loan) => {
            let how = if loan.returned() == Some(true) {
                "was already returned"
            } else {
                "had already ended"
            };
            format!(
                "The loan {session} {how} at {}. Its code freed no seat.\n",
                loan.ended_at()
            )
        }
    };
    returned.sessions().iter().map(line).collect()
}

/// The codes in the arguments and in the files that they name. A code may be split over several arguments.
pub(super) fn return_codes(arguments: &[String]) -> anyhow::Result<String> {
    let is_code = |text: &String| pasted::name(text).to_lowercase().starts_with("return_");
    let mut codes = String::new();
    for argument in arguments {
        let path = pasted::path(argument);
        if path.is_file() || !arguments.iter().any(is_code) {
            codes +=
                &pasted::read_file(&path).context("expected a code that starts with return_, or a file with one")?;
        } else {
            codes += argument;
        }
    }
    Ok(codes)
}

impl Borrow {
    async fn run(self, client: &Client, output: Output) -> Answered {
        let request = pasted::read_file(&self.request).context("--request")?;
        let cannot_write = || format!("--out: {} cannot be created", self.out.display());
        // The file is created first, so that a wrong path fails before a seat is borrowed.
        let file = Reserved::new(&self.out).with_context(cannot_write)?;
        let mut body = json!({"request": *request, "until": self.until.to_string(), "email": self.email});
        set(
            &mut body,
            "use",
            Some(by_name("--use", self.named)?).filter(|named| !named.is_empty()),
        );
        set(&mut body, "project", self.project);
        set(&mut body, "system_user", self.system_user);
        let loan = client.call(api::borrow_seat(&self.which.license, &body)).await?;
        file.fill(loan.file().as_bytes()).with_context(cannot_write)?;
        if loan.pool().is_some() && loan.system_user().is_none() && loan.email().is_none() {
            remark(
                "warning: the request names no user, so chargeback lists this loan as unknown. Next time, add --system-user.",
            );
        }
        let next = format!(
            "\nCopy {} to the machine, and run `python -m usher_client borrow import FILE` there.\n",
            self.out.display()
        );
        KIND.show_with(output, &loan.read_as(), &next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_return_code_is_given_directly_or_in_a_file() -> anyhow::Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(&file, "return_ab\n")?;
        assert_eq!(return_codes(&[file.path().display().to_string()])?, "return_ab\n");
        assert_eq!(return_codes(&["return_a".into(), "b".into()])?, "return_ab");
        assert!(return_codes(&["missing.code".into()]).is_err_and(|why| format!("{why:#}").contains("cannot be read")));
        Ok(())
    }
}
