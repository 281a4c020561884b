//! Measures the disk space of hourly usage: `cargo run -p storage --example usage_size`.

#![allow(clippy::print_stdout, reason = "a measurement prints")]

use std::error::Error;
use std::os::unix::fs::MetadataExt;
use std::sync::Arc;

use ledger::history::UsageHour;
use ledger::id::LicenseId;
use ledger::time::Hour;
use ledger::{Changes, Ledger};
use storage::Directory;
use storage::checkpoint::{Checkpoint, StateFile};

const LICENSES: u8 = 50;
const HOURS: u32 = 365 * 24;
/// In January 2027.
const FIRST_HOUR: u32 = 500_000;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let folder = tempfile::tempdir()?;
    let state = StateFile::open(Arc::new(Directory::open(folder.path())?)).await?;
    for hour in FIRST_HOUR..FIRST_HOUR + HOURS {
        state.write(end_of(hour)).await?;
    }
    let bytes = folder.path().join("state.redb").metadata()?.blocks() * 512 / u64::from(LICENSES);
    println!(
        "usage of a license: {} bytes an hour, {bytes} bytes a year",
        bytes / u64::from(HOURS)
    );
    Ok(())
}

/// The checkpoint at the end of an hour in which every license had 20 seats in use.
fn end_of(hour: u32) -> Checkpoint {
    let usage = |license| UsageHour {
        grants: 5,
        renewals: 240,
        releases: 5,
        ..UsageHour::new(LicenseId::from_bytes([license; 16]), Hour::new(hour), 20)
    };
    Checkpoint {
        changes: Changes {
            usage: (0..LICENSES).map(usage).collect(),
            ..Changes::default()
        },
        applied_index: hour.into(),
        applied: Vec::new(),
        membership: Vec::new(),
        digest: Ledger::new().digest(),
    }
}
