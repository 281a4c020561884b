//! What the answer for a seat says beyond its allowance.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::catalogue::Dates;
use crate::sharing::Counts;
use crate::time::Span;

/// The terms of a session that its token and its answer state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionTerms {
    /// The license's end of updates and its late period.
    pub dates: Dates,
    pub is_trial: bool,
    /// Whether the application may start on this token while no server answers.
    pub starts_offline: bool,
    /// The units and counted features that the request named.
    pub named: Counts,
    /// Whether the session's units add up with those of its holder's other sessions.
    pub adds_up: bool,
    /// The units that the session holds.
    pub units: Counts,
    pub meters: SessionMeters,
    pub pause: Option<Pause>,
}

/// When an application that is idle gives its seat back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    pub after: Span,
    /// Whether the application may then continue on its last token while no server answers.
    pub resumes_offline: bool,
}

/// A license's meters by name.
pub type SessionMeters = BTreeMap<Arc<str>, SessionMeter>;

/// What a client must know about a meter before it spends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionMeter {
    /// How much a computer may hold for offline use.
    pub offline: u64,
    pub is_unlimited: bool,
}
