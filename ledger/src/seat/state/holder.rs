//! The live sessions of one holder. Nearly every holder has exactly one.

use crate::id::SessionNo;

/// One or more sessions, in number order. A single session needs no allocation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum HolderSessions {
    One(SessionNo),
    #[allow(clippy::box_collection, reason = "it saves 8 bytes for each holder with one session")]
    Many(Box<Vec<SessionNo>>),
}

impl HolderSessions {
    pub(crate) fn as_slice(&self) -> &[SessionNo] {
        match self {
            Self::One(no) => std::slice::from_ref(no),
            Self::Many(nos) => nos,
        }
    }

    pub(crate) fn add(&mut self, no: SessionNo) {
        match self {
            Self::One(first) => *self = Self::Many(Box::new(vec![(*first).min(no), (*first).max(no)])),
            Self::Many(nos) => {
                let place = nos.partition_point(|known| *known < no);
                nos.insert(place, no);
            }
        }
    }

    /// Removes a session. Returns whether any remain.
    pub(crate) fn remove(&mut self, no: SessionNo) -> bool {
        match self {
            Self::One(only) => *only != no,
            Self::Many(nos) => {
                nos.retain(|known| *known != no);
                if let [only] = nos.as_slice() {
                    *self = Self::One(*only);
                }
                true
            }
        }
    }
}
