//! Tracks the use of seats and units while the events of a history are applied in order.

use std::collections::BTreeMap;

use ledger::id::{HolderKey, SessionNo};
use ledger::sharing::Counter;

use super::{Charge, Sharing};
use crate::history::{Event, History, What};

/// How much of one counter a session uses.
#[derive(Debug, Clone, Copy)]
pub(super) struct Cost<'a> {
    pub(super) counter: &'a str,
    pub(super) count: u32,
    pub(super) adds_up: bool,
}

impl Sharing {
    pub(super) fn charge(&self, no: SessionNo) -> Option<&Charge> {
        self.charges.get(&no).map(|charge| &**charge)
    }

    /// The costs of a session. All sessions of a holder share one seat.
    pub(super) fn costs(&self, no: SessionNo) -> impl Iterator<Item = Cost<'_>> {
        let units = self.charge(no).into_iter().flat_map(|charge| &charge.units);
        let units = units.map(|(unit, (count, adds_up))| Cost {
            counter: unit,
            count: *count,
            adds_up: *adds_up,
        });
        std::iter::once(Cost {
            counter: Counter::SEATS,
            count: 1,
            adds_up: false,
        })
        .chain(units)
    }
}

/// For a counter of which only a holder's largest use counts: maps each count to the number of sessions with that
/// count.
type Counts = BTreeMap<u32, u32>;

/// The running sessions, and their total use of each counter.
#[derive(Debug)]
pub(super) struct Tally<'a> {
    sharing: &'a Sharing,
    sessions: BTreeMap<SessionNo, HolderKey>,
    shared: BTreeMap<(&'a str, HolderKey), Counts>,
    used: BTreeMap<&'a str, u64>,
}

impl<'a> Tally<'a> {
    /// The tally at the start of a history.
    pub(super) fn opening(history: &History, sharing: &'a Sharing) -> Self {
        let mut tally = Self {
            sharing,
            sessions: BTreeMap::new(),
            shared: BTreeMap::new(),
            used: BTreeMap::new(),
        };
        for held in &history.opening {
            tally.grant(held.no, held.holder);
        }
        tally
    }

    /// Applies an event, and returns the session that it starts or ends.
    pub(super) fn take(&mut self, event: &Event) -> Option<(SessionNo, HolderKey)> {
        match event.what {
            What::Granted(no, holder) => {
                self.grant(no, holder);
                Some((no, holder))
            }
            What::Ended(no) => Some((no, self.end(no)?)),
            What::Refused(..) | What::Resumed(_) | What::Limit(_) | What::AtSite { .. } => None,
        }
    }

    pub(super) fn used(&self, counter: &str) -> u64 {
        self.used.get(counter).copied().unwrap_or(0)
    }

    /// Returns the largest count among the holder's sessions, for a counter whose uses do not add up.
    pub(super) fn largest(&self, counter: &'a str, holder: HolderKey) -> u32 {
        let counts = self.shared.get(&(counter, holder));
        counts.and_then(BTreeMap::last_key_value).map_or(0, |(count, _)| *count)
    }

    /// Returns how much the counter's total use would rise if `holder` added this cost.
    pub(super) fn growth(&self, holder: HolderKey, cost: Cost<'a>) -> u32 {
        if cost.adds_up {
            cost.count
        } else {
            cost.count.saturating_sub(self.largest(cost.counter, holder))
        }
    }

    fn grant(&mut self, no: SessionNo, holder: HolderKey) {
        self.sessions.insert(no, holder);
        for cost in self.sharing.costs(no) {
            let growth = self.growth(holder, cost);
            *self.used.entry(cost.counter).or_default() += u64::from(growth);
            if !cost.adds_up {
                let counts = self.shared.entry((cost.counter, holder)).or_default();
                *counts.entry(cost.count).or_default() += 1;
            }
        }
    }

    fn end(&mut self, no: SessionNo) -> Option<HolderKey> {
        let holder = self.sessions.remove(&no)?;
        for cost in self.sharing.costs(no) {
            let key = (cost.counter, holder);
            if let Some(counts) = self.shared.get_mut(&key).filter(|_| !cost.adds_up) {
                let others = counts.remove(&cost.count).map_or(0, |sessions| sessions - 1);
                counts.extend((others > 0).then_some((cost.count, others)));
                if counts.is_empty() {
                    self.shared.remove(&key);
                }
            }
            let growth = self.growth(holder, cost);
            *self.used.entry(cost.counter).or_default() -= u64::from(growth);
        }
        Some(holder)
    }
}
