//! The times of audit records after the cluster clock was set back.

use crate::audit::LeafV1;
use crate::cluster::Epoch;
use crate::time::At;

/// The times to which the cluster clock was set back, each with its epoch.
/// Audit records are hashed, so they keep the wrong time that the clock showed. Searches and statistics need ascending
/// times, so they treat a record with a wrong future time as written at the time of the correction.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClockCorrections(Vec<(u16, At)>);

impl ClockCorrections {
    /// The corrections among these epochs.
    pub fn of<'a>(epochs: impl IntoIterator<Item = &'a Epoch>) -> Self {
        let correction = |epoch: &Epoch| Some((epoch.number, epoch.cause.set_back_to()?));
        Self(epochs.into_iter().filter_map(correction).collect())
    }

    /// The corrected time of a record. It is never later than that of the next record.
    pub fn time_of(&self, leaf: &LeafV1) -> At {
        let later = self.0.iter().filter(|(epoch, _)| *epoch > leaf.seq.epoch());
        later.map(|(_, to)| *to).fold(leaf.at, At::min)
    }
}
