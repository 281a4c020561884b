//! `usher import`: creates and updates customers, licenses and named seats from a table.
//!
//! The server reads and checks the table. This command sends the table repeatedly until no change remains.

mod questions;
mod report;

use std::fs::File;
use std::io::{Read, stdin};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, anyhow};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::Args;
use jiff::tz::TimeZone;
use serde_json::{Value, json};
use spreadsheet::{BYTES_MAX, Fault};

use super::connection::Connection;
use super::consequence::{Consent, can_ask};
use super::license::time_zone;
use super::output::{Output, remark};
use super::text_file::TextFile;
use super::{Answered, Failure, key_mail, parse};
use crate::client::api::{self, ImportReport, Object};
use crate::client::{CallError, Client, Field};

/// How long a node can take for one call, which uploads the file and may read all of it.
const TAKES: Duration = Duration::from_secs(90);

/// The meanings that `--column` can give to a column.
const FIELDS: &str = "reference, customer, company, first-name, last-name, email, recipient, order, product, plan, \
                      license, id, key, status, blocked, seats, quantity, own-seats, entitlements, starts, ends, term, \
                      first-use-term, late, updates-until, user, ignore";

/// For each field of the request, the advice to print if the server reports a problem with that field.
const REMEDIES: [(&str, &str); 6] = [
    (
        "columns",
        "Say what a column means with --column THEIRS=OURS, such as --column Company=reference.",
    ),
    (
        "ignore_unknown_columns",
        "Map the columns that you need with --column THEIRS=OURS, and add --ignore-unknown-columns for the others.",
    ),
    (
        "plan",
        "--plan gives the plan for all rows that name no plan of this server. --value COLUMN:THEIRS=OURS maps one name \
         to a plan.",
    ),
    (
        "values",
        "Say what a value means with --value COLUMN:THEIRS=OURS, such as --value Status:open=active.",
    ),
    (
        "dates",
        "Add --dates dmy if the day comes first, --dates mdy if the month does, or --dates ymd.",
    ),
    ("encoding", "--encoding names the encoding."),
];

/// Create customers and licenses from a spreadsheet or another system's export
#[derive(Debug, Args)]
#[allow(clippy::struct_excessive_bools, reason = "each is a flag")]
#[command(after_help = format!("\
Examples:
  usher import licenses.xlsx --check
  usher import shop-export.csv --plan coditect:pro --mail-keys
  usher import kunden.ods --column Ablauf=ends --column Bemerkung=ignore
  usher import orders.csv --value Tier:Gold=coditect:pro --value Tier:Sticker=skip
  usher import corrected.csv --update

The table has a row of headings and one row for each license:

  Reference,Customer,E-mail,Plan,Seats,Ends,User
  CRM-77,Example Ltd,it@example.com,coditect:pro,25,2028-12-31,ann@example.com
  CRM-77,,,coditect:pro,,,ben@example.com

The reference identifies the customer, or else the e-mail address. Further rows of a license assign
seats to more people. A column `Key` takes the keys that customers have from another system. The
usual headings of other systems are recognised. OURS in --column is one of:

{FIELDS}

The whole table is checked first. At a terminal, the command asks about values that can mean two
things, and before keys stop working. A script must decide such values with --value, or accept
their first meaning with --yes. If the import is interrupted, run it again: it creates what is
missing and shows the same license keys."))]
pub(super) struct Import {
    /// The .xlsx, .ods or CSV file, or - for standard input
    #[arg(value_name = "FILE", value_parser = parse::path())]
    file: PathBuf,

    /// Only check the table and show the licenses as they would be
    #[arg(long)]
    check: bool,

    /// Change existing customers and licenses whose rows differ
    #[arg(long)]
    update: bool,

    /// The plan for rows that name no plan of this server
    #[arg(long, value_name = "PLAN")]
    plan: Option<String>,

    /// What a column means, such as Expiry=ends or Notes=ignore; can be repeated
    #[arg(long, value_name = "THEIRS=OURS", value_parser = column)]
    column: Vec<Value>,

    /// What a value in a column means, such as Tier:Gold=pro; skip leaves its rows out; can be repeated
    #[arg(long, value_name = "COLUMN:THEIRS=OURS", value_parser = value)]
    value: Vec<Value>,

    /// The order in dates such as 3/4/2027, for columns whose other dates do not settle it
    #[arg(long, value_name = "ORDER", value_parser = ["dmy", "mdy", "ymd"])]
    dates: Option<String>,

    /// The sheet of a workbook [default: the one with the most known headings]
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,

    /// Mail each key in the table to its customer, unless it was mailed before
    #[arg(long, conflicts_with = "check")]
    mail_keys: bool,

    /// Ignore columns with unknown headings instead of refusing the table
    #[arg(long)]
    ignore_unknown_columns: bool,

    /// Let any holder of a new license's key move that license to their own account, at /redeem
    #[arg(long)]
    redeemable: bool,

    #[command(flatten)]
    text: TextFile,

    #[command(flatten)]
    consent: Consent,

    #[command(flatten)]
    connection: Connection,
}

fn column(text: &str) -> Result<Value, String> {
    let (heading, ours) = text.rsplit_once('=').ok_or("write THEIRS=OURS, such as Expiry=ends")?;
    let field = FIELDS
        .split(", ")
        .find(|field| spreadsheet::letters(field) == spreadsheet::letters(ours));
    let field = field.ok_or_else(|| format!("after the =, write one of {FIELDS}"))?;
    Ok(json!({"heading": pasted::name(heading), "field": field.replace('-', "_")}))
}

fn value(text: &str) -> Result<Value, String> {
    let parts = text
        .rsplit_once('=')
        .and_then(|(cell, ours)| Some((cell.split_once(':')?, ours.trim())));
    let ((heading, value), ours) = parts.ok_or("write COLUMN:THEIRS=OURS, such as Tier:Gold=pro")?;
    Ok(json!({"heading": pasted::name(heading), "value": value, "means": (ours != "skip").then_some(ours)}))
}

impl Import {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        if self.mail_keys {
            key_mail::require_server(&client, "--mail-keys").await?;
        }
        let mut body = self.body()?;
        if !self.consent.yes && (can_ask() || !self.check) {
            self.ask(&client, &mut body).await?;
        }
        let zone = if self.check {
            time_zone::get(&client).await?
        } else {
            TimeZone::UTC
        };
        let mut report = self.send(&client, &body).await?;
        let remaining = |report: &ImportReport| report.remaining().unwrap_or(0);
        let (new, all) = (report.new(), report.done().unwrap_or(0) + remaining(&report));
        let effects = report.json_mut().get("effects").cloned();
        while !self.check && remaining(&report) > 0 {
            remark(&format!(
                "Changes made: {} of {all}",
                all.saturating_sub(remaining(&report))
            ));
            report = self.send(&client, &body).await?;
        }
        // Only the first answer counts everything that the import creates.
        report.json_mut()["new"] = json!(new);
        if let Some(effects) = effects {
            report.json_mut()["effects"] = effects;
        }
        report::write(output, &report, &zone, self.check, self.update)?;
        if self.mail_keys {
            key_mail::all(&client.for_many_changes(), &report).await?;
        }
        Ok(())
    }

    /// Checks the table, adds a person's answers to `body`, and lets the person agree to the losses. Without a person,
    /// an open question stops the import.
    async fn ask(&self, client: &Client, body: &mut Value) -> Answered {
        body["check"] = true.into();
        let mut report = self.send(client, body).await?;
        if !can_ask() {
            body["check"] = false.into();
            return questions::require_none(&report);
        }
        let answers = questions::ask(&report)?;
        if !answers.is_empty() {
            body["values"] = [self.value.clone(), answers].concat().into();
            report = self.send(client, body).await?;
        }
        body["check"] = self.check.into();
        if self.check {
            return Ok(());
        }
        questions::losses(&report).confirm(self.consent)
    }

    fn body(&self) -> Result<Value, Failure> {
        let bytes = self.read()?;
        Ok(json!({
            "file": STANDARD.encode(&bytes),
            "encoding": self.text.encoding(&self.name(), &bytes)?.map(pasted::Encoding::name),
            "check": self.check,
            "ignore_unknown_columns": self.ignore_unknown_columns,
            "redeemable": self.redeemable,
            "update": self.update,
            "plan": self.plan,
            "columns": self.column,
            "values": self.value,
            "dates": self.dates,
            "sheet": self.sheet,
        }))
    }

    fn name(&self) -> String {
        parse::file_or_stdout(Some(&self.file))
            .map_or_else(|| "standard input".to_owned(), |path| path.display().to_string())
    }

    fn read(&self) -> anyhow::Result<Vec<u8>> {
        let (mut bytes, limit) = (Vec::new(), BYTES_MAX as u64 + 1);
        let read = match parse::file_or_stdout(Some(&self.file)) {
            Some(path) => File::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes)),
            None => stdin().take(limit).read_to_end(&mut bytes),
        };
        if read.with_context(|| format!("{} cannot be read", self.name()))? > BYTES_MAX {
            return Err(anyhow!("{}: {}", self.name(), Fault::TooLarge));
        }
        Ok(bytes)
    }

    async fn send(&self, client: &Client, body: &Value) -> Result<ImportReport, Failure> {
        let error = match client.call(api::import_table(body).slow(TAKES)).await {
            Ok(report) => return Ok(report),
            Err(error) => error,
        };
        let problems = match &error {
            CallError::Answered(problem) => problem.fields.as_slice(),
            _ => &[],
        };
        match problems.first().map(|first| first.field.as_str()) {
            Some(field) if field == "file" || REMEDIES.iter().any(|(known, _)| *known == field) => {
                Err(anyhow!("{}", self.refusal(problems)).into())
            }
            _ => {
                let may_have_begun = matches!(
                    error.code(),
                    None | Some("NO_LEADER" | "OVERLOADED" | "OUTCOME_UNKNOWN" | "CONFLICT")
                );
                if may_have_begun && body["check"] == false {
                    remark("The import is incomplete. When it is repeated, it creates only what is missing.");
                }
                Err(error.into())
            }
        }
    }

    /// The error text: one line for each problem, and then the options that solve them.
    fn refusal(&self, problems: &[Field]) -> String {
        let lines = problems.iter().map(|problem| problem.problem.as_str());
        let mut refusal = match &lines.collect::<Vec<_>>()[..] {
            [one] => format!("{}: {one}", self.name()),
            lines => format!("{} cannot be imported:\n  {}", self.name(), lines.join("\n  ")),
        };
        for (field, remedy) in REMEDIES {
            if problems.iter().any(|problem| problem.field == field) {
                refusal = format!("{refusal}\n{remedy}");
            }
        }
        refusal
    }
}
