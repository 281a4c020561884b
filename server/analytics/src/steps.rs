//! Seats held over time, as steps.

use std::collections::{BTreeMap, HashMap};

use ledger::id::{HolderKey, SessionNo};
use ledger::time::At;

use crate::history::{History, Period, What};

/// The state from one moment until the next step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Step {
    /// When the step starts.
    pub at: At,
    /// Seats held.
    pub in_use: u32,
    /// The seat limit.
    pub limit: u32,
}

/// The holders of seats. All sessions of one holder share one seat.
#[derive(Debug, Default)]
pub(crate) struct Holders {
    sessions: HashMap<SessionNo, HolderKey>,
    /// The number of sessions of each holder. A sorted map, so that results do not depend on hash order.
    holders: BTreeMap<HolderKey, u32>,
}

impl Holders {
    /// Adds a granted session.
    pub(crate) fn grant(&mut self, no: SessionNo, holder: HolderKey) {
        if self.sessions.insert(no, holder).is_none() {
            *self.holders.entry(holder).or_insert(0) += 1;
        }
    }

    pub(crate) fn end(&mut self, no: SessionNo) {
        if let Some(holder) = self.sessions.remove(&no)
            && let Some(sessions) = self.holders.get_mut(&holder)
        {
            *sessions -= 1;
            if *sessions == 0 {
                self.holders.remove(&holder);
            }
        }
    }

    pub(crate) fn holder_of(&self, no: SessionNo) -> Option<HolderKey> {
        self.sessions.get(&no).copied()
    }

    pub(crate) fn has_seat(&self, holder: HolderKey) -> bool {
        self.holders.contains_key(&holder)
    }

    /// Seats held.
    pub(crate) fn in_use(&self) -> u32 {
        u32::try_from(self.holders.len()).unwrap_or(u32::MAX)
    }
}

impl History {
    /// Returns the steps of the period. The first step is at the period's start. Steps with the same time are in the
    /// order of their events.
    pub fn steps(&self) -> Vec<Step> {
        let mut holders = Holders::default();
        for held in &self.opening {
            holders.grant(held.no, held.holder);
        }
        let mut now = Step {
            at: self.period.from,
            in_use: holders.in_use(),
            limit: self.limit,
        };
        let (mut steps, mut at_site) = (vec![now], 0);
        for event in &self.events {
            match event.what {
                What::Granted(no, holder) => holders.grant(no, holder),
                What::Ended(no) => holders.end(no),
                What::Limit(limit) => now.limit = limit,
                What::AtSite { in_use, .. } => at_site = in_use,
                What::Refused(..) | What::Resumed(_) => continue,
            }
            let next = Step {
                at: event.at,
                in_use: holders.in_use().saturating_add(at_site),
                limit: now.limit,
            };
            if (next.in_use, next.limit) != (now.in_use, now.limit) || matches!(event.what, What::Limit(_)) {
                steps.push(next);
            }
            now = next;
        }
        steps
    }

    /// Returns the steps as `(from, to, state)` intervals, including intervals of zero length, but no gaps.
    pub(crate) fn stretches(&self) -> impl Iterator<Item = (At, At, Step)> {
        let steps = self.steps();
        let ends: Vec<At> = steps
            .iter()
            .skip(1)
            .map(|step| step.at)
            .chain([self.period.to])
            .collect();
        steps.into_iter().zip(ends).flat_map(|(step, to)| {
            let parts = Period { from: step.at, to }.without(&self.gaps);
            parts.map(move |part| (part.from, part.to, step))
        })
    }
}
