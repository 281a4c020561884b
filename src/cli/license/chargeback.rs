//! `usher license chargeback`: the use of a license by project, group or user, as CSV.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use jiff::Timestamp;

use super::Which;
use crate::cli::cells::{gaps, minute, text};
use crate::cli::output::{Output, remark, write_new};
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, ChargebackRow, Object};

#[derive(Debug, Args)]
pub(super) struct Chargeback {
    #[command(flatten)]
    pub(super) which: Which,

    /// What to group the sessions by
    #[arg(long, value_enum, default_value = "project")]
    by: By,

    /// The start of the period: a date, a time, or an age such as 7d [default: 30 days before its end]
    #[arg(long, value_name = "TIME", value_parser = parse::past_begin)]
    from: Option<Timestamp>,

    /// The end of the period [default: now]
    #[arg(long, value_name = "TIME", value_parser = parse::past_end)]
    to: Option<Timestamp>,

    /// Write to this new file instead of standard output
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    out: Option<PathBuf>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(in crate::cli) enum By {
    /// The project that the application named
    Project,
    /// The first group of the license's rules that the request belonged to
    Group,
    /// The user of the token, or else the system user
    User,
}

impl fmt::Display for By {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.to_possible_value().ok_or(fmt::Error)?.get_name())
    }
}

impl Chargeback {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let call = api::get_chargeback(&self.which.license).with("by", Some(self.by));
        let answer = client.call(call.with("from", self.from).with("to", self.to)).await?;
        if answer.at_site() == Some(true) {
            remark("warning: the license is at a site, whose reports have no names; ask its administrator");
        } else if !answer.gaps().is_empty() {
            remark(&format!("warning: {}", gaps(&answer.gaps())));
        } else if answer.complete() == Some(false) {
            let from = minute(answer.from());
            remark(&format!(
                "warning: this node has the history only from {}",
                from.as_text()
            ));
        }
        write(output, self.out.as_ref(), &answer, rows(&answer))
    }
}

/// Writes the rows as CSV, to a new file or to standard output.
pub(in crate::cli) fn write(
    output: Output,
    out: Option<&PathBuf>,
    answer: &impl Object,
    rows: Vec<Vec<String>>,
) -> Answered {
    let table = spreadsheet::write(rows);
    let Some(path) = parse::file_or_stdout(out) else {
        return Ok(output.answer(answer, |_| table)?);
    };
    write_new(path, &table)?;
    Ok(output.answer(answer, |_| format!("Written to {}.\n", path.display()))?)
}

/// Reads a row's hours for each unit or counted feature.
type Hours = fn(&ChargebackRow) -> BTreeMap<String, f64>;

/// The columns that exist once for each unit or counted feature, with the suffix of their headings.
const HOURS: [(Hours, &str); 3] = [
    (ChargebackRow::unit_hours, "hours"),
    (ChargebackRow::feature_hours, "hours"),
    (ChargebackRow::expired_hours, "expired_hours"),
];

/// The headings and the rows, with the same columns as the API's CSV table.
pub(in crate::cli) fn rows(answer: &api::Chargeback) -> Vec<Vec<String>> {
    let items = answer.items();
    let names = HOURS.map(|(read, _)| {
        items
            .iter()
            .flat_map(|item| read(item).into_keys())
            .collect::<BTreeSet<_>>()
    });
    let mut headings = vec![answer.by(), "sessions".to_owned(), "seat_hours".to_owned()];
    for ((_, suffix), names) in HOURS.iter().zip(&names) {
        headings.extend(names.iter().map(|name| format!("{name}_{suffix}")));
    }
    headings.extend(["from", "to", "complete"].map(str::to_owned));
    let row = |item: &ChargebackRow| {
        let name = item.name().unwrap_or_else(|| "unknown".to_owned());
        let mut row = vec![
            name,
            text(item.sessions()),
            item.seat_hours().unwrap_or(0.0).to_string(),
        ];
        for ((read, _), names) in HOURS.iter().zip(&names) {
            let hours = read(item);
            row.extend(names.iter().map(|name| hours.get(name).unwrap_or(&0.0).to_string()));
        }
        row.extend([
            answer.from().to_string(),
            answer.to().to_string(),
            text(answer.complete()),
        ]);
        row
    };
    [headings].into_iter().chain(items.iter().map(row)).collect()
}
