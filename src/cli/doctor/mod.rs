//! `usher doctor`: checks a machine before and after it is a node.
//!
//! `machine` collects what all checks need, with `server` for the reports of a running node. Each other file has the
//! checks of one subject. No check locks the data directory or leaves a file behind.

mod backups;
mod certificates;
mod clock;
mod disk;
mod finding;
mod machine;
mod memory;
mod network;
mod permissions;
mod process;
mod sealing;
mod server;
mod workers;

use clap::Args;
use serde_json::json;
use usher_node::config::{Address, ConfigErrors};

use super::Answered;
use super::failure::Failure;
use super::node::Settings;
use super::output::Output;
use finding::{Finding, Level, Report};

pub(super) use machine::Machine;

/// Check this machine, and show how to fix each problem
///
/// Checks the configuration, disk, permissions, ports, names, clock, limits, certificates, peers and backups. It works
/// before the machine is a node, and while the server is running or stopped. Run it with the server's configuration, as
/// the server's user or as root. It needs no token.
#[derive(Debug, Args)]
#[command(after_help = "\
Exit codes:
  0   everything is ok
  2   there are warnings
  1   a check failed

Examples:
  usher doctor
  usher doctor --peer usher-1.example:4601      before this machine joins
  usher doctor -o json")]
pub(super) struct Doctor {
    /// The peer address of a node that this machine must reach; can be repeated
    #[arg(long, value_name = "HOST:PORT", value_parser = Address::parse)]
    peer: Vec<Address>,

    #[command(flatten)]
    settings: Settings,
}

impl Doctor {
    pub(super) async fn run(self, output: Output) -> Answered {
        let report = match self.settings.resolve() {
            Ok(resolved) => examine(&Machine::look(resolved.config).await, &self.peer).await,
            Err(errors) => misconfigured(&errors),
        };
        let answer = json!({"result": report.level(), "checks": report.0});
        output.answer(&answer, |page| report.in_words(*page))?;
        match report.level() {
            Level::Ok => Ok(()),
            Level::Warn => Err(Failure::Code(2)),
            Level::Fail => Err(Failure::Code(1)),
        }
    }
}

/// Runs all checks that apply to the machine.
pub(super) async fn examine(machine: &Machine, peers: &[Address]) -> Report {
    let mut report = Report::default();
    report.add("configuration", [Finding::ok("valid")]);
    report.add("server", [process::server(machine)]);
    report.add("server", process::older_data(machine).await);
    report.add("permissions", permissions::check(machine));
    report.add("memory", memory::check(machine));
    report.add("disk-space", [disk::space(machine)]);
    report.add("disk-sync", disk::sync(machine));
    report.add("limits", [process::limits(machine)]);
    report.add("ports", network::ports(machine).await);
    report.add("dns", network::names(machine).await);
    report.add("url", network::advertised_url(machine).await);
    report.add("peers", network::peers(machine, peers).await);
    report.add("clock-sync", [clock::synchronised()]);
    report.add("clock", clock::compared(machine));
    report.add("api-certificate", [certificates::api(machine)]);
    report.add("public-certificate", certificates::public(machine));
    report.add("chain", certificates::chain(machine));
    report.add("ends", certificates::other_ends(machine));
    report.add("sealing", sealing::check(machine));
    report.add("workers", workers::check(machine));
    report.add("backup", [backups::check(machine).await]);
    report
}

/// The report for an invalid configuration. The other checks cannot run without a valid one.
pub(super) fn misconfigured(errors: &ConfigErrors) -> Report {
    let mut report = Report::default();
    let remedy = "Correct the settings, then run `usher doctor` again for the other checks.";
    report.add("configuration", [Finding::fail(errors.to_string(), remedy)]);
    report
}
