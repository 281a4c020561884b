//! An amount of a meter that is set aside until its cost is known.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::account::{SlotId, Taken};
use super::{Meters, Stage, State, errors};
use crate::error::Error;
use crate::working::Working;

/// An amount that [`Seat::reserve`](crate::Seat::reserve) has set aside. Dropping it counts the last
/// [`so_far`](Self::so_far), and gives the rest back.
#[must_use = "the amount is released when the reservation is dropped"]
pub struct Reservation {
    meters: Arc<Meters>,
    number: u64,
    due: Due,
    /// The highest valid cost that the application has stated.
    stated: Option<u64>,
    _working: Working,
}

/// What a reservation counts if it ends now.
#[derive(Clone)]
pub(super) struct Due {
    meter: String,
    slot: SlotId,
    amount: u64,
    cost: u64,
}

impl Due {
    pub(super) fn settle(&self, state: &mut State, now: f64) -> Option<Taken> {
        (state.accounts.get_mut(&self.meter)?).settle(self.slot, self.amount, self.cost, now)
    }
}

impl Reservation {
    pub(super) fn new(meters: Arc<Meters>, meter: String, slot: SlotId, amount: u64, working: Working) -> Self {
        static LAST: AtomicU64 = AtomicU64::new(0);
        Self {
            meters,
            number: LAST.fetch_add(1, Ordering::Relaxed),
            due: Due {
                meter,
                slot,
                amount,
                cost: 0,
            },
            stated: None,
            _working: working,
        }
    }

    /// Counts the real cost, which may be above the reservation. It fails for a cost of 2⁵³ or more, or one below the
    /// running total, and then counts that total or else the reserved amount. After the seat's release it does nothing,
    /// because the release has counted the reservation.
    pub fn used(mut self, cost: u64) -> Result<(), Error> {
        self.state_cost(cost)
    }

    /// States the running total of a stream, and keeps the reservation open. It counts however the reservation ends.
    /// A total below an earlier one is refused.
    pub fn so_far(&mut self, total: u64) -> Result<(), Error> {
        self.state_cost(total)?;
        if self.meters.process == std::process::id() {
            self.meters.state().streams.insert(self.number, self.due.clone());
        }
        Ok(())
    }

    fn state_cost(&mut self, cost: u64) -> Result<(), Error> {
        self.due.cost = self.stated.unwrap_or(self.due.amount);
        let cost = errors::amount(cost)?;
        if let Some(earlier) = self.stated.filter(|earlier| cost < *earlier) {
            return Err(errors::falling_total(earlier, cost));
        }
        (self.due.cost, self.stated) = (cost, Some(cost));
        Ok(())
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        let meters = &self.meters;
        if meters.process != std::process::id() {
            return;
        }
        let (mut state, now) = (meters.state(), meters.now());
        state.streams.remove(&self.number);
        let is_open = state.stage == Stage::Open;
        let settled = (meters.warnings).collect(|| is_open.then(|| self.due.settle(&mut state, now)).flatten());
        meters.wake_soon(state, now);
        if let Some(taken) = settled.filter(|_| self.due.cost > 0) {
            meters.report_if_needed(&self.due.meter, &taken);
        }
    }
}

impl fmt::Debug for Reservation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Reservation")
            .field("meter", &self.due.meter)
            .field("amount", &self.due.amount)
            .finish_non_exhaustive()
    }
}
