//! Converts between the times of the ledger and those of manifests.

use jiff::Timestamp;
use ledger::time::At;
use raft::platform::{Clock, SystemClock};

pub(super) fn system_time() -> Timestamp {
    timestamp(At::from_ms(SystemClock.unix_ms()))
}

pub(crate) fn timestamp(at: At) -> Timestamp {
    Timestamp::from_millisecond(i64::try_from(at.ms()).unwrap_or(i64::MAX)).unwrap_or(Timestamp::MAX)
}

pub(super) fn cluster_time(timestamp: Timestamp) -> At {
    At::from_ms(u64::try_from(timestamp.as_millisecond()).unwrap_or(0))
}
