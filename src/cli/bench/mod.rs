//! `usher bench`: measures the speed of a cluster. `seats` is the measurement without a subcommand; each of the others
//! has its own file. `target` has the options for nodes, license and report, and `tables` prints the results.

mod batch;
mod failover;
mod live;
mod seats;
mod sessions;
mod tables;
mod target;

use clap::{Args, Subcommand};

use super::Answered;
use super::output::Output;

/// Measure the throughput and latency of a cluster
///
/// Virtual clients acquire, renew and release seats. Each has its own connection (see --connection), and moves to the leader (see --spread).
/// By default, a client sends its next call when the previous one is answered. With --rate, calls are sent at that
/// rate, even while earlier ones are unanswered, and latency is measured from the scheduled time. The license needs one
/// seat per client. Without a subcommand, all seats are released at the end. The exit code is 1 if the license had too
/// few seats or too small a budget for the work.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
#[command(after_help = "\
Examples:
  usher bench --license-key CODITECT-… --url http://127.0.0.1:4600
  usher bench --license-key CODITECT-… --url http://a:4600,http://b:4600 --clients 1,64,1000
  usher bench --license-key CODITECT-… --rate 500,1000,2000 --clients 256 --report bench.html
  usher bench --license-key CODITECT-… --mix refused --clients 200        with a license of 100 seats
  usher bench --license-key CODITECT-… --connection close                 a connection for each call
  usher bench --license-key CODITECT-… --duration 60s --failover-gap      then kill the leader
  usher bench live --license-key CODITECT-… --sessions 100000 --interval 300s
  usher bench failover --demo demo.json --kills 20
  usher bench sessions --license-key CODITECT-… --count 100000            the sessions stay live
  usher bench batch --license-key CODITECT-… --token usher_… --sessions 100000")]
pub(super) struct Bench {
    #[command(subcommand)]
    shape: Option<Shape>,

    #[command(flatten)]
    seats: seats::Seats,
}

#[derive(Debug, Subcommand)]
enum Shape {
    Live(live::Live),
    Failover(failover::Failover),
    Sessions(sessions::Sessions),
    Batch(batch::Batch),
}

impl Bench {
    pub(super) async fn run(self, output: Output) -> Answered {
        match self.shape {
            None => self.seats.run(output).await,
            Some(Shape::Live(shape)) => shape.run(output).await,
            Some(Shape::Failover(shape)) => shape.run(output).await,
            Some(Shape::Sessions(shape)) => shape.run(output).await,
            Some(Shape::Batch(shape)) => shape.run(output).await,
        }
    }
}
