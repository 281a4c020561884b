//! The times of audit records after the cluster clock was set back.

use crate::audit::LeafV1;
use crate::cluster::Epoch;
use crate::time::At;

/// The moments at which the cluster clock was set back. Audit records are hashed and keep the time that the clock showed.
/// Searches and figures need times in order, so they count a record from the wrong future as written at the correction.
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
