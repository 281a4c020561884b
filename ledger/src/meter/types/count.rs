//! The use of one period, in the form in which it travels between a vendor and its site.

use serde::{Deserialize, Serialize};

use crate::meter::{AMOUNT_MAX, MeterAccount, Period, PeriodUse};
use crate::time::At;

/// What one period of a meter has used. Its start identifies it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeriodCount {
    pub period: Period,
    pub from: At,
    /// The end of a closed period. For an open one, the time up to which it is counted.
    pub until: At,
    /// `None` is unlimited.
    pub allowance: Option<u64>,
    pub used: u64,
    /// The parts of `used` that the period's allowance, top-ups and overage have paid.
    pub of_allowance: u64,
    pub of_top_ups: u64,
    pub overage: u64,
    /// The part of `used` that was held and never settled, or reported again after a restore.
    pub charged: u64,
    /// Costs that are only shown.
    pub not_counted: u64,
}

impl PeriodCount {
    /// A period that has just begun.
    pub const fn unused(period: Period, from: At) -> Self {
        Self {
            period,
            from,
            until: from,
            allowance: None,
            used: 0,
            of_allowance: 0,
            of_top_ups: 0,
            overage: 0,
            charged: 0,
            not_counted: 0,
        }
    }

    /// This period with the use of another one added.
    pub(crate) fn plus(&self, other: &Self) -> Self {
        let sum = |of: fn(&Self) -> u64| (of(self) + of(other)).min(AMOUNT_MAX);
        Self {
            used: sum(|it| it.used),
            of_allowance: sum(|it| it.of_allowance),
            of_top_ups: sum(|it| it.of_top_ups),
            overage: sum(|it| it.overage),
            charged: sum(|it| it.charged),
            not_counted: sum(|it| it.not_counted),
            ..*self
        }
    }

    pub(crate) fn largest_amount(&self) -> u64 {
        let parts = [self.of_allowance, self.of_top_ups, self.overage, self.charged];
        let others = [self.allowance.unwrap_or(0), self.used, self.not_counted];
        parts.into_iter().chain(others).fold(0, u64::max)
    }
}

impl MeterAccount {
    /// The open period, counted up to its last change.
    pub(crate) fn count(&self) -> PeriodCount {
        let used = &self.used;
        PeriodCount {
            period: self.period,
            from: self.from,
            until: self.changed_at.max(self.from),
            allowance: Some(self.allowance).filter(|it| *it <= AMOUNT_MAX),
            used: (used.reported + used.charged).min(AMOUNT_MAX),
            of_allowance: (used.of_period - self.open_overage() + used.charged_of_period).min(AMOUNT_MAX),
            of_top_ups: used.of_top_ups,
            overage: self.overage(),
            charged: used.charged,
            not_counted: used.not_counted,
        }
    }

    /// Takes the other side's count of the open period if it is higher. Neither the use nor the overage ever falls, so
    /// files can be repeated, and arrive in any order.
    pub(crate) fn raise_to(&mut self, theirs: &PeriodCount) {
        let own = self.count();
        let is_higher = (theirs.used, theirs.not_counted) > (own.used, own.not_counted);
        if !is_higher && theirs.overage <= own.overage {
            return;
        }
        let higher = if is_higher { theirs } else { &own };
        let overage = own.overage.max(theirs.overage).min(higher.used);
        let [of_allowance, of_top_ups, charged] =
            [higher.of_allowance, higher.of_top_ups, higher.charged].map(|part| part.min(higher.used - overage));
        let charged_of_period = charged.min(of_allowance);
        self.used = PeriodUse {
            reported: higher.used - charged,
            of_period: of_allowance - charged_of_period,
            final_overage: overage,
            of_top_ups,
            charged,
            charged_of_period,
            not_counted: higher.not_counted,
            ..PeriodUse::default()
        };
    }
}
