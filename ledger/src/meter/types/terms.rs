//! The meters of a plan.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::PlanId;
use crate::meter::Period;

/// The largest amount. JavaScript holds every whole number up to it exactly.
pub const AMOUNT_MAX: u64 = (1 << 53) - 1;

/// The most meters of a plan. Their names must fit into a token beside the largest entitlements.
pub const METERS_MAX: usize = 12;

/// What [`is_simple_name`](crate::sharing::is_simple_name) accepts.
pub const METER_NAME_FORM: &str =
    "a meter's name has 1 to 32 of a-z 0-9 _ and -, begins with a letter and is not `seats`, such as pages";

/// A plan's meters by name.
pub type Meters = BTreeMap<Arc<str>, Meter>;

/// The terms of a meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Meter {
    /// The amount for each period; `None` is unlimited.
    pub allowance: Option<u64>,
    /// Whether the allowance is for each seat. All seats then share the sum.
    pub per_seat: bool,
    pub period: Period,
    /// How much may be used beyond the allowance and the top-ups in a period; [`AMOUNT_MAX`] is unlimited.
    pub overage: u64,
    /// How much one computer may hold for offline use.
    pub offline: u64,
}

impl Meter {
    pub const fn unlimited(period: Period) -> Self {
        Self {
            allowance: None,
            per_seat: false,
            period,
            overage: 0,
            offline: 0,
        }
    }

    /// The allowance of a license with these seats.
    pub fn allowance_for(&self, seats: u32) -> Option<u64> {
        let times = if self.per_seat { seats.into() } else { 1 };
        self.allowance.map(|each| each.saturating_mul(times).min(AMOUNT_MAX))
    }
}

/// The allowance that a license has instead of its plan's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OwnAllowance {
    Amount(u64),
    Unlimited,
}

/// A license's own allowance, with the plan and the seats for which it was set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Agreement {
    pub allowance: OwnAllowance,
    pub plan: PlanId,
    pub seats: u32,
}

impl Agreement {
    /// The allowance with these seats. Each seat that was added or removed since counts as the plan's meter says, so a
    /// buyer gets what the shop shows. Example: 800 for one seat, with 500 for each seat, are 1,300 for two. A removed
    /// seat takes at most its share: 600 for three seats are 400 for two.
    pub fn allowance_for(&self, meter: &Meter, seats: u32) -> Option<u64> {
        let OwnAllowance::Amount(amount) = self.allowance else {
            return None;
        };
        let of_plan = |seats| meter.allowance_for(seats).unwrap_or(0);
        let followed = (amount + of_plan(seats)).saturating_sub(of_plan(self.seats));
        let removed = (amount / u64::from(self.seats.max(1))) * u64::from(self.seats.saturating_sub(seats));
        Some(followed.max(amount - removed).min(AMOUNT_MAX))
    }
}
