//! `usher license chargeback`: the use of a license by project, group or user, as CSV.

use std::collections::BTreeSet;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use jiff::Timestamp;
use serde_json::{Map, Value};

use super::Which;
use crate::cli::output::{Output, remark, write_new};
use crate::cli::resource::{minute, text};
use crate::cli::{Answered, parse};
use crate::client::{Call, Client};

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
enum By {
    /// The project that the application named
    Project,
    /// The first group of the license's rules that the request belonged to
    Group,
    /// The user of the token, or else the system user
    User,
}

impl Chargeback {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let (path, by) = (self.which.path("analytics/chargeback"), self.by.to_possible_value());
        let call = Call::get(&path).with("by", by.as_ref().map(clap::builder::PossibleValue::get_name));
        let answer = client.call(call.with("from", self.from).with("to", self.to)).await?;
        if answer["at_site"] == true {
            remark("warning: the license is at a site, whose reports have no names; ask its administrator");
        } else if answer["complete"] == false {
            let from = minute(&answer, "/from");
            remark(&format!(
                "warning: this node has the history only from {}",
                from.as_text()
            ));
        }
        let table = spreadsheet::write(rows(&answer));
        let Some(path) = parse::file_or_stdout(self.out.as_ref()) else {
            return Ok(output.answer(&answer, |_| table)?);
        };
        write_new(path, &table)?;
        Ok(output.answer(&answer, |_| format!("Written to {}.\n", path.display()))?)
    }
}

/// The headings and the rows, with the columns of the API's table.
fn rows(answer: &Value) -> Vec<Vec<String>> {
    const PERIOD: [&str; 3] = ["from", "to", "complete"];
    let items = || answer["items"].as_array().into_iter().flatten();
    let columns = |(member, suffix)| {
        let names = items().filter_map(|item| item[member].as_object()).flat_map(Map::keys);
        names
            .collect::<BTreeSet<_>>()
            .into_iter()
            .map(move |name| (member, name, suffix))
    };
    let kinds = [
        ("unit_hours", "hours"),
        ("feature_hours", "hours"),
        ("expired_hours", "expired_hours"),
    ];
    let further: Vec<(&str, _, _)> = kinds.into_iter().flat_map(columns).collect();
    let hours = |hours: &Value| hours.as_f64().unwrap_or(0.0).to_string();
    let mut headings = vec![text(answer, "/by"), "sessions".to_owned(), "seat_hours".to_owned()];
    headings.extend(further.iter().map(|(_, name, suffix)| format!("{name}_{suffix}")));
    headings.extend(PERIOD.map(str::to_owned));
    let row = |item: &Value| {
        let name = item["name"].as_str().unwrap_or("unknown").to_owned();
        let mut row = vec![name, text(item, "/sessions"), hours(&item["seat_hours"])];
        row.extend(further.iter().map(|(member, name, _)| hours(&item[member][name])));
        row.extend(PERIOD.map(|member| text(&answer[member], "")));
        row
    };
    [headings].into_iter().chain(items().map(row)).collect()
}
