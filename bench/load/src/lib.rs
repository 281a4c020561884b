//! `usher bench`: virtual clients that acquire, renew and release seats.
//!
//! In a closed loop (`closed_loop`), each client sends its next call when the last one is answered. In an open loop
//! (`open_loop`, and `live` for many sessions with regular heartbeats), calls follow a `schedule`, and latency counts
//! from when a call was due. `nodes` says where and how clients connect, `connection` is a client's connection and
//! `client` its behavior. `measure` records the results,
//! `timeline` periods without answers, `series` values over time, and `resource_usage` the CPU time and memory
//! of the nodes. `report` contains the results, and `plot` and `document` draw them. `sessions`, `batch`, `load` and
//! `failover` are other kinds of measurements.

mod batch;
mod call;
mod client;
mod closed_loop;
mod connection;
mod document;
mod failover;
mod json_numbers;
mod live;
mod load;
mod machine;
mod measure;
mod nodes;
mod offered;
mod open_loop;
mod plot;
mod remembered;
mod report;
mod resource_usage;
mod schedule;
mod series;
mod session_ids;
mod sessions;
mod span;
pub mod splitmix;
mod timeline;

use ledger::id::encode_base32;
use raft::platform::{Entropy, SystemEntropy};

pub use batch::Batch;
pub use call::Kind;
pub use closed_loop::Seats;
pub use document::Document;
pub use failover::FailoverLoad;
pub use failover::is_ready;
pub use failover::{FailoverReport, Kill};
pub use json_numbers::timestamp;
pub use live::{Live, LiveReport};
pub use load::Load;
pub use machine::Machine;
pub use nodes::{AfterCall, Nodes, NodesError};
pub use offered::Offered;
pub use open_loop::OpenLoop;
pub use report::{CallReport, NodeReport, Report};
pub use resource_usage::{NodeUse, Used};
pub use schedule::{Arrivals, Rate};
pub use series::{History, Moment};
pub use session_ids::SessionIds;
pub use sessions::Sessions;
pub use timeline::Gap;

/// The maximum number of heartbeats between an acquire and its release.
const HEARTBEATS_MAX: u32 = 1_000_000;

/// The calls that each client repeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mix {
    /// Acquire a seat, send this many heartbeats, release it.
    Cycle {
        /// Heartbeats between acquire and release.
        heartbeats: u32,
    },
    /// Acquire one seat before the measurement and send heartbeats until the end.
    Heartbeats,
    /// Acquire a seat of a full license and be refused.
    Refused,
}

/// The error for an invalid mix.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected heartbeats:acquires:releases such as 10:1:1 (the last two are 1), `acquire`, `heartbeat` or `refused`"
)]
pub struct ParseMixError;

impl std::fmt::Display for Mix {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Cycle { heartbeats: 0 } => f.write_str("acquire"),
            Self::Cycle { heartbeats } => write!(f, "{heartbeats}:1:1"),
            Self::Heartbeats => f.write_str("heartbeat"),
            Self::Refused => f.write_str("refused"),
        }
    }
}

impl std::str::FromStr for Mix {
    type Err = ParseMixError;

    fn from_str(text: &str) -> Result<Self, ParseMixError> {
        match text {
            "acquire" => return Ok(Self::Cycle { heartbeats: 0 }),
            "heartbeat" => return Ok(Self::Heartbeats),
            "refused" => return Ok(Self::Refused),
            _ => {}
        }
        let heartbeats = text
            .strip_suffix(":1:1")
            .and_then(|number| number.parse().ok())
            .filter(|heartbeats| *heartbeats <= HEARTBEATS_MAX)
            .ok_or(ParseMixError)?;
        Ok(Self::Cycle { heartbeats })
    }
}

/// A unique name for this run, so that its fingerprints differ from those of earlier runs.
fn run_name() -> String {
    let mut bytes = [0; 5];
    SystemEntropy.fill(&mut bytes);
    encode_base32(&bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mix_is_parsed_as_heartbeats_per_acquire() {
        assert_eq!("10:1:1".parse(), Ok(Mix::Cycle { heartbeats: 10 }));
        assert_eq!("acquire".parse(), Ok(Mix::Cycle { heartbeats: 0 }));
        assert_eq!("heartbeat".parse(), Ok(Mix::Heartbeats));
        assert_eq!("refused".parse(), Ok(Mix::Refused));
        for text in ["10:1:1", "acquire", "heartbeat", "refused"] {
            assert_eq!(text.parse::<Mix>().map(|mix| mix.to_string()).as_deref(), Ok(text));
        }
        for text in ["4294967295:1:1", "", "10", "10:1", "10:2:1", "-1:1:1", "release"] {
            assert_eq!(text.parse::<Mix>(), Err(ParseMixError), "{text}");
        }
    }
}
