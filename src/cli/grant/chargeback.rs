//! `usher grant chargeback`: the use of all pools in a month, as CSV.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use usher_reports::statistics::with_meters;

use crate::cli::cells::{gaps, text};
use crate::cli::license::chargeback::{By, rows, write};
use crate::cli::output::{Output, remark};
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, Object, SiteChargeback};

/// How long a node may take, because it reads the history of every pool.
const TAKES: Duration = Duration::from_secs(300);

#[derive(Debug, Args)]
pub(super) struct Chargeback {
    /// The month, in the zone of `usher license time-zone` [default: the current one]
    #[arg(long, value_name = "YYYY-MM")]
    month: Option<String>,

    /// What to group the sessions of each pool by
    #[arg(long, value_enum, default_value = "user")]
    by: By,

    /// Write to this new file instead of standard output
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    out: Option<PathBuf>,
}

impl Chargeback {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let call = api::get_site_chargeback().with("by", Some(self.by));
        let answer = client.call(call.with("month", self.month).slow(TAKES)).await?;
        if !answer.gaps().is_empty() {
            remark(&format!("warning: {}", gaps(&answer.gaps())));
        } else if answer.complete() == Some(false) {
            remark(
                "warning: this node lacks a part of the month's sessions or of its meters' use, or sessions were erased",
            );
        }
        write(output, self.out.as_ref(), &answer, table(&answer))
    }
}

/// The table of a license's chargeback, with the month and the pool in front.
fn table(answer: &SiteChargeback) -> Vec<Vec<String>> {
    let headings = ["month", "pool", "plan"].map(str::to_owned);
    let pools = answer
        .items()
        .into_iter()
        .map(|it| [answer.month(), it.pool(), it.plan()]);
    let fronts = [headings].into_iter().chain(pools);
    let join = |(front, rest): ([String; 3], Vec<String>)| front.into_iter().chain(rest).collect();
    let meters = answer.meters().into_iter();
    let meters: Vec<_> = meters
        .map(|it| ([answer.month(), it.pool(), it.plan()], it.used()))
        .collect();
    let period = [
        answer.from().to_string(),
        answer.to().to_string(),
        text(answer.complete()),
    ];
    with_meters(
        fronts.zip(rows(&answer.read_as())).map(join).collect(),
        &meters,
        &period,
    )
}
