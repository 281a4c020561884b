//! Judges what clients saw.

use anyhow::{Result, bail, ensure};

use super::load::{SEATS, TTL_SECONDS};
use crate::checks::{self, Guarantees};
use crate::client::Recorder;
use crate::history::Told;

pub(super) fn judge(recorder: &Recorder, terms: &Guarantees) -> Result<()> {
    let broken = checks::all(&recorder.history(), terms);
    ensure!(
        broken.is_empty(),
        "{} guarantees violated: {}",
        broken.len(),
        broken.join("; ")
    );
    Ok(())
}

/// Judges the history of the usual load, and checks that the load was large enough.
pub(super) fn judge_load(recorder: &Recorder) -> Result<()> {
    let history = recorder.history();
    let held = history
        .calls
        .iter()
        .filter(|call| matches!(call.told, Told::Held { .. }))
        .count();
    if held < 100 {
        bail!("only {held} calls were answered, too few for a result");
    }
    judge(
        recorder,
        &Guarantees {
            seats: SEATS as usize,
            ttl: TTL_SECONDS * 1_000_000,
        },
    )
}
