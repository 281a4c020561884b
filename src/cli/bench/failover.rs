//! `usher bench failover`: repeatedly kills the leader of a demo.

use std::path::PathBuf;

use clap::Args;
use usher_bench::{Document, FailoverReport, Kill, Machine};
use usher_node::config::{LogFormat, LogLevel};
use usher_node::telemetry;

use super::tables;
use super::target::{Page, with_machine};
use crate::cli::output::{Cell, Output, Page as Paper, Style, remark};
use crate::cli::{Answered, Failure, parse};
use crate::demo::{Demo, Failover as Killing};

/// Repeatedly kill the leader of a demo and measure each failover
///
/// Clients send heartbeats and acquire seats all the time. The leader's process is killed, as in a power failure, and
/// started again. After the cluster has recovered, the command checks every seat whose acquire or release was
/// acknowledged. It exits with 1 if one of them was lost.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher demo --detach -o json > demo.json
  usher bench failover --demo demo.json --kills 20 --report failover.html
  usher demo --stop")]
pub(super) struct Failover {
    /// The output of `usher demo --detach -o json`
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    demo: PathBuf,

    /// Number of kills
    #[arg(long, value_name = "N", default_value_t = 20)]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=1_000))]
    kills: u32,

    /// Number of clients that send heartbeats
    #[arg(long, value_name = "N", default_value_t = 64)]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=10_000))]
    clients: u32,

    /// Seed for the random times of the kills; the same seed gives the same pauses
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    seed: u64,

    #[command(flatten)]
    page: Page,
}

impl Failover {
    pub(super) async fn run(self, output: Output) -> Answered {
        telemetry::start(LogLevel::Warn, LogFormat::Text)?;
        self.page.check()?;
        let mut demo = Demo::described(&self.demo)?;
        let plan = Killing {
            kills: self.kills,
            clients: usize::try_from(self.clients)?,
            seed: self.seed,
        };
        let report = plan.run(&mut demo, remark).await?;
        tables::check_answered(&report.load)?;
        let machine = Machine::this();
        let settings = [
            ("nodes", "three of `usher demo`, on this machine".to_owned()),
            ("kills", self.kills.to_string()),
            ("clients", self.clients.to_string()),
            ("seed", self.seed.to_string()),
        ];
        self.page
            .write(|| Document::new(&machine, &settings).with_failover(&report))?;
        output.answer(&with_machine(&machine, &settings, report.to_json()), |page| {
            table(*page, &report)
        })?;
        if report.lost() > 0 {
            Err(Failure::Code(1))
        } else {
            Ok(())
        }
    }
}

fn table(page: Paper, report: &FailoverReport) -> String {
    let row = |(kill, number): (&Kill, u32)| {
        vec![
            Cell::number(number),
            Cell::new(&kill.node),
            Cell::number(kill.silent.as_millis()),
            Cell::number(kill.ready.as_millis()),
            Cell::number(kill.whole.as_millis()),
            Cell::number(kill.acquires.asked + kill.releases.asked),
            Cell::number(kill.acquires.lost + kill.releases.lost),
        ]
    };
    let rows: Vec<Vec<Cell>> = report.kills.iter().zip(1..).map(row).collect();
    let headings = ["KILL", "NODE", "SILENT MS", "READY MS", "WHOLE MS", "CHECKED", "LOST"];
    let silent = |share| format!("{} ms", report.silent(share).as_millis());
    let bad = |count: u64| {
        let style = if count > 0 { Style::Bad } else { Style::Good };
        Cell::new(count.to_string()).styled(style)
    };
    page.table(&headings, &rows)
        + "\n"
        + &page.details(&[
            ("silent, p50", Cell::new(silent(0.50))),
            ("silent, p99", Cell::new(silent(0.99))),
            ("silent, max", Cell::new(silent(1.0))),
            ("sessions lost", bad(report.sessions_lost)),
            ("acknowledged acquires lost", bad(report.acquires().lost)),
            ("acknowledged releases lost", bad(report.releases().lost)),
        ])
}
