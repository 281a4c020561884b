//! `usher import`: creates customers, licenses and named seats from a spreadsheet.
//!
//! The server reads and checks the table. This command sends it until nothing remains to be created.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::Args;
use serde_json::{Value, json};
use spreadsheet::{BYTES_MAX, Fault};

use super::connection::Connection;
use super::output::{Cell, Output, Page, Style, remark};
use super::resource::{cell, text};
use super::{Answered, Failure, key_mail, parse};
use crate::client::{Call, CallError, Client};

/// Create customers, licenses and named seats from a spreadsheet that was saved as CSV
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher import licenses.csv --check
  usher import licenses.csv
  usher import licenses.csv --mail-keys
  usher import licenses.csv --encoding windows-1252 -o json

The table has a row of headings and one row for each license:

  Reference,Customer,E-mail,Plan,Seats,Ends,User
  CRM-77,Example Ltd,it@example.com,coditect:pro,25,2028-12-31,ann@example.com
  CRM-77,,,coditect:pro,,,ben@example.com

Only the customer's reference is required; without a plan, the row only creates the customer.
Further rows of a license assign seats to more people. If a customer has several licenses of a
plan, a column `License` distinguishes them. Existing customers and licenses are not changed.
A column `Key` takes the license keys that customers have from another system.

The whole table is checked first. If the import is interrupted, run it again: it creates what is
missing and shows the same license keys.")]
pub(super) struct Import {
    /// The CSV file
    #[arg(value_name = "FILE", value_parser = parse::path())]
    file: PathBuf,

    /// Only check the table and show what it would create
    #[arg(long)]
    check: bool,

    /// Mail each key in the table to its customer, unless it was mailed before
    #[arg(long, conflicts_with = "check")]
    mail_keys: bool,

    /// Ignore columns with unknown headings instead of refusing the table
    #[arg(long)]
    ignore_unknown_columns: bool,

    /// The file's encoding, such as windows-1252, if it is neither UTF-8 nor UTF-16
    #[arg(long, value_name = "NAME")]
    encoding: Option<String>,

    #[command(flatten)]
    connection: Connection,
}

impl Import {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        if self.mail_keys {
            key_mail::require_server(&client, "--mail-keys").await?;
        }
        let body = json!({
            "file": STANDARD.encode(read(&self.file)?),
            "encoding": self.encoding,
            "check": self.check,
            "ignore_unknown_columns": self.ignore_unknown_columns,
        });
        let mut report = self.send(&client, &body).await?;
        let new = report["new"].take();
        while !self.check && report["remaining"].as_u64() > Some(0) {
            remark(&format!("Still to create: {}", report["remaining"]));
            report = self.send(&client, &body).await?;
        }
        let counts = format!(
            "New customers: {}, licenses: {}, named seats: {}.",
            new["customers"], new["licenses"], new["named_seats"]
        );
        report["new"] = new;
        if self.check {
            output.answer(&report, |_| format!("The table is valid. {counts}\n"))?;
        } else {
            output.answer(&report, |page| keys(*page, &report))?;
            remark(&counts);
        }
        for note in report["notes"].as_array().into_iter().flatten() {
            remark(&text(note, ""));
        }
        if self.mail_keys {
            key_mail::all(&client, &report).await?;
        }
        Ok(())
    }

    async fn send(&self, client: &Client, body: &Value) -> Result<Value, Failure> {
        client.call(Call::post("/imports", body)).await.map_err(|error| {
            let invalid = match &error {
                CallError::Answered(problem) => &problem.as_sent["errors"][0],
                _ => &Value::Null,
            };
            match invalid["field"].as_str() {
                Some("file") => anyhow!("{}: {}", self.file.display(), text(invalid, "/problem")).into(),
                Some("ignore_unknown_columns") => anyhow!(
                    "{}: {}. Rename those that you need (`usher import --help` shows the headings), and remove the others \
                     or add --ignore-unknown-columns",
                    self.file.display(),
                    text(invalid, "/problem")
                )
                .into(),
                Some("path") => anyhow!("this node is too old to import tables; upgrade it first").into(),
                _ => {
                    if !self.check
                        && matches!(
                            error.code(),
                            None | Some("NO_LEADER" | "OVERLOADED" | "OUTCOME_UNKNOWN" | "CONFLICT")
                        )
                    {
                        remark("The import is incomplete. When it is repeated, it creates only what is missing.");
                    }
                    error.into()
                }
            }
        })
    }
}

fn read(path: &Path) -> anyhow::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(BYTES_MAX as u64 + 1).read_to_end(&mut bytes));
    if read.with_context(|| format!("{} cannot be read", path.display()))? > BYTES_MAX {
        return Err(anyhow!("{}: {}", path.display(), Fault::TooLarge));
    }
    Ok(bytes)
}

fn keys(page: Page, report: &Value) -> String {
    let row = |license: &Value| {
        let key = license["license_key"].as_str();
        vec![
            cell(license, "/reference"),
            cell(license, "/customer"),
            cell(license, "/plan"),
            key.map_or_else(|| Cell::new("(unchanged)"), |key| Cell::new(key).styled(Style::Strong)),
        ]
    };
    let rows: Vec<_> = report["licenses"].as_array().into_iter().flatten().map(row).collect();
    page.table(&["REFERENCE", "CUSTOMER", "PLAN", "LICENSE KEY"], &rows)
}
