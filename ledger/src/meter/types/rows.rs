//! What the ledger stores about the use of meters.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{HoldId, HolderKey, LicenseId, MeterId, TopUpId};
use crate::meter::{AMOUNT_MAX, Agreement, Period, Spender};
use crate::sha256::sha256;
use crate::time::{At, SessionTime};

/// One meter of one license. The row is created by the first use or change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MeterAccount {
    pub license: LicenseId,
    pub id: MeterId,
    pub name: Arc<str>,
    /// The license's own allowance. It applies only while the license has the agreement's plan.
    pub agreement: Option<Agreement>,
    /// The meter's period, as last seen in the plan.
    pub period: Period,
    /// The license's allowance, as last seen. `u64::MAX` is unlimited.
    pub allowance: u64,
    /// The number of the open period. It never falls.
    pub period_no: u64,
    /// The start of the open period.
    pub from: At,
    /// The end of the open period; [`At::MAX`] if it has none.
    pub until: At,
    /// When the row was last changed. If the plan gets another period, the open period is the one around this time.
    pub changed_at: At,
    pub used: PeriodUse,
    /// What all holds hold.
    pub held: u64,
    /// The part of `held` that the open period's allowance and overage pay.
    pub held_of_period: u64,
    /// The share of the allowance and the top-ups that was last announced as used: 0, 80 or 100 percent.
    pub announced: u8,
    /// The use of all periods together.
    pub total: u64,
    /// The use on each of the last [`Self::DAYS_KEPT`] days, which count from 1970. Days without use are left out.
    pub days: BTreeMap<u64, u64>,
}

impl MeterAccount {
    pub const DAYS_KEPT: u64 = 31;

    /// What the open period's allowance and overage have paid or hold, without the final overage.
    pub(crate) const fn taken(&self) -> u64 {
        self.used.of_period + self.used.charged_of_period + self.held_of_period
    }

    /// The overage of the open period.
    pub(crate) fn overage(&self) -> u64 {
        (self.open_overage() + self.used.final_overage + self.used.late_overage).min(AMOUNT_MAX)
    }

    /// What was booked as overage, as far as the allowance has no room for it. A released hold can make room.
    pub(crate) fn open_overage(&self) -> u64 {
        let beyond = self.used.of_period.saturating_sub(self.allowance);
        self.used.of_overage.min(beyond)
    }
}

/// What a period has used.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeriodUse {
    /// What clients have reported, whatever has paid for it.
    pub reported: u64,
    /// The part of `reported` that neither a top-up nor an earlier period has paid, without `final_overage`.
    pub of_period: u64,
    /// The part of `of_period` that was booked as overage.
    pub of_overage: u64,
    /// The part of `reported` that was overage when the allowance changed, or when the backup was made.
    pub final_overage: u64,
    /// The part of `reported` that was held as the overage of an earlier period.
    pub late_overage: u64,
    /// The part of the use that top-ups have paid.
    pub of_top_ups: u64,
    /// What was held and never settled, or reported again after a restore. It is never overage.
    pub charged: u64,
    /// The part of `charged` that this period has paid.
    pub charged_of_period: u64,
    /// Costs beyond twice their reservation. They are only shown.
    pub not_counted: u64,
}

/// Adds to a counter, which stops at the largest amount.
pub(crate) fn add(counter: &mut u64, amount: u64) {
    *counter = counter.saturating_add(amount).min(AMOUNT_MAX);
}

/// An amount that a license has in addition to its allowance. The row is never removed, so its reference works only
/// once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopUp {
    pub license: LicenseId,
    pub id: TopUpId,
    pub meter: Arc<str>,
    /// The vendor's reference, such as an order number.
    pub reference: Arc<str>,
    pub amount: u64,
    pub added_at: At,
    /// When the rest lapses; `None`: never.
    pub until: Option<At>,
    /// Whether staff or a refund has removed the rest.
    pub is_removed: bool,
    pub used: u64,
    pub held: u64,
}

impl TopUp {
    /// Whether anything can still be spent of the top-up, or is held of it, apart from its end.
    pub(crate) const fn has_rest(&self) -> bool {
        !self.is_removed && self.used < self.amount
    }

    /// What is free at a time.
    pub fn left(&self, at: At) -> u64 {
        if self.is_removed || self.until.is_some_and(|until| until <= at) {
            return 0;
        }
        self.amount - self.used - self.held
    }
}

/// One process that spends from one meter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    pub id: HoldId,
    pub license: LicenseId,
    pub meter: Arc<str>,
    /// The seat that opened the hold. Its audit record has the computer's name.
    pub opened_by: Spender,
    /// That seat's holder. The ceiling rises only while this holder has a seat.
    pub holder: HolderKey,
    /// The computer, whose holds share the meter's offline amount.
    pub computer: HolderKey,
    /// The sequence number of the newest report.
    pub sequence: u64,
    /// The client's running total.
    pub total: u64,
    /// The client's running total of what is only shown.
    pub not_counted: u64,
    /// What lies between the total and the ceiling, in the order in which it is spent.
    pub portions: Vec<Portion>,
    /// How much of the offline amount the hold may keep.
    pub offline: u64,
    /// How much use above the ceiling is still booked.
    pub leeway: u64,
    /// The cluster's epoch at the newest report.
    pub epoch: u16,
    pub reported_at: At,
    /// When what is held is charged, unless the client reports again.
    pub deadline: SessionTime,
}

impl Hold {
    /// The memory of a hold with its index entries.
    pub(crate) const BYTES: u64 = 640;

    pub fn held(&self) -> u64 {
        self.portions.iter().map(|portion| portion.amount).sum()
    }

    pub fn ceiling(&self) -> u64 {
        self.total + self.held()
    }
}

/// An amount, and what pays for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portion {
    pub source: Source,
    pub amount: u64,
}

/// What pays for an amount.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// The allowance of the period with this number.
    Allowance(u64),
    TopUp(TopUpId),
    /// The overage of the period with this number.
    Overage(u64),
    /// Nothing, because the meter was unlimited.
    Unlimited,
}

fn short_hash(parts: &[&[u8]]) -> [u8; 16] {
    let hash = sha256(parts);
    std::array::from_fn(|at| hash[at])
}

impl MeterId {
    pub fn of(name: &str) -> Self {
        Self::from_bytes(short_hash(&[name.as_bytes()]))
    }
}

impl TopUpId {
    pub fn of(meter: &str, reference: &str) -> Self {
        Self::from_bytes(short_hash(&[meter.as_bytes(), b" ", reference.as_bytes()]))
    }
}

impl HoldId {
    pub fn of(secret: &[u8]) -> Self {
        Self::from_bytes(short_hash(&[secret]))
    }
}
