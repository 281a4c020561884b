//! Changes the end of a license, and reports what has changed.

use clap::{ArgGroup, Args};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use pasted::{Edge, whole_day};
use serde_json::json;

use super::preview::{Change, Previewed};
use super::{Which, time_zone};
use crate::cli::Answered;
use crate::cli::cells::span;
use crate::cli::output::{Output, remark};
use crate::cli::parse::{self, End, LicenseDate};
use crate::cli::request_body::set;
use crate::client::Client;
use crate::client::api::{self, License, Object, Time};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("end").required(true))]
pub(super) struct Extend {
    #[command(flatten)]
    pub(super) which: Which,

    /// Add this duration to the current end, or to now if the end has passed
    #[arg(long, value_name = "DURATION", value_parser = parse::term, group = "end")]
    by: Option<String>,

    /// The new end: a date, a time, a duration from now, or never
    #[arg(long, value_name = "TIME|never", value_parser = parse::license_end, group = "end")]
    until: Option<End<LicenseDate>>,

    /// Also begin a new day, month and year of the license's meters now
    #[arg(long)]
    new_period: bool,

    #[command(flatten)]
    previewed: Previewed,
}

impl Extend {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let license = &self.which.license;
        let before = client.call(api::get_license(license)).await?;
        let zone = time_zone::get(client).await?;
        let mut body = json!({});
        set(&mut body, "by", self.by);
        set(&mut body, "new_period", self.new_period.then_some(true));
        if let Some(until) = self.until {
            body["expires_at"] = json!(until.at().map(|end| end.read.in_zone(&zone)));
        }
        let report = |after: &License| {
            let ends = [&before, after].map(|it| {
                if it.fell_back().exists() {
                    it.fell_back().at()
                } else {
                    it.expires_at()
                }
            });
            let ends @ [old, new] = ends.each_ref();
            if !old.exists() && before.term().exists() {
                let (term, new) = (span(before.term().seconds()), shown(new.timestamp(), &zone));
                return remark(&format!(
                    "The end of the license was {} after first use, and is now {new}.",
                    term.as_text()
                ));
            }
            report_end("the license", ends, &zone);
            if new.timestamp() < old.timestamp() && matches!(self.until, Some(End::At(end)) if end.is_from_now) {
                remark("A duration in --until counts from now. To add it to the end, use --by.");
            }
        };
        let change = Change::new(license, json!({"extend": body}), api::extend_license(license, &body));
        self.previewed.run(client, output, change, report).await
    }
}

/// Prints the old and the new end of `what`.
pub(super) fn report_end(what: &str, ends: [&Time; 2], zone: &TimeZone) {
    let [old, new] = ends.map(Time::timestamp);
    let [was, is] = [old, new].map(|end| shown(end, zone));
    if old == new {
        remark(&format!("The end of {what} is unchanged: {is}."));
    } else {
        remark(&format!("The end of {what} was {was}, and is now {is}."));
    }
}

/// Formats an end so that the user can pass it to `--until` to restore it.
fn shown(end: Option<Timestamp>, zone: &TimeZone) -> String {
    let Some(at) = end else { return "never".to_owned() };
    whole_day(at, Edge::Ends, zone).map_or_else(|| format!("{at:.0}"), |day| day.to_string())
}
