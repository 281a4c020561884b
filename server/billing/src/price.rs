//! What seats cost.

use std::ops::Not;

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::stripe::objects;

/// The interval of a price that is paid once.
const ONCE: &str = "once";

/// A price at Stripe.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Price {
    /// The price's id at Stripe.
    pub id: String,
    /// The currency's ISO code in lower case.
    pub currency: String,
    /// The amount per seat and period, in the currency's smallest unit. With `tiers`, it is the amount for one seat.
    pub unit_amount: i64,
    /// `day`, `week`, `month`, `year` or `once`. A price that is paid once is for the seats of its plan, not for one seat.
    pub interval: String,
    /// The number of intervals in a period.
    pub interval_count: u32,
    /// How the amount depends on the seats; missing if every seat costs the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub tiers: Option<Tiers>,
    /// `true` if this recurring price is for the whole plan, with its seats and units. Otherwise it is missing.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub whole_plan: bool,
}

/// The amounts of a price that depends on the number of seats. They are stored since cluster version 3.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = PriceTiers)]
pub struct Tiers {
    /// With `true`, each seat costs the amount of the step that it falls in. With `false`, all seats cost the amount of
    /// the step that the last seat falls in.
    graduated: bool,
    /// The steps, fewest seats first.
    steps: Vec<Step>,
}

/// The amounts for a range of seats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = PriceStep)]
pub struct Step {
    /// The last seat of the range; `null` for the last step.
    up_to: Option<u32>,
    /// The amount for each seat.
    unit_amount: i64,
    /// The amount that is charged once for the step.
    flat_amount: i64,
}

impl Step {
    /// Returns `None` if an amount of the tier has a fraction of the smallest unit.
    fn of(tier: &objects::Tier) -> Option<Self> {
        let whole = |amount: Option<i64>, decimal: &Option<String>| amount.or(decimal.is_none().then_some(0));
        Some(Self {
            up_to: tier.up_to,
            unit_amount: whole(tier.unit_amount, &tier.unit_amount_decimal)?,
            flat_amount: whole(tier.flat_amount, &tier.flat_amount_decimal)?,
        })
    }

    fn times(&self, seats: u32) -> i64 {
        let for_seats = self.unit_amount.saturating_mul(seats.into());
        for_seats.saturating_add(self.flat_amount)
    }
}

impl Tiers {
    fn times(&self, seats: u32) -> i64 {
        let (mut sum, mut counted) = (0_i64, 0);
        for step in &self.steps {
            let last = step.up_to.unwrap_or(u32::MAX).min(seats);
            if self.graduated {
                sum = sum.saturating_add(step.times(last.saturating_sub(counted)));
            } else {
                sum = step.times(seats);
            }
            counted = last;
            if last == seats {
                break;
            }
        }
        sum
    }
}

impl AsRef<Self> for Price {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl Price {
    /// The end of a period that begins at `start`; `None` for a price that is paid once.
    pub(crate) fn period_end(&self, start: At) -> Option<At> {
        let length = match &*self.interval {
            "day" => Span::new().try_days(self.interval_count),
            "week" => Span::new().try_weeks(self.interval_count),
            "month" => Span::new().try_months(self.interval_count),
            "year" => Span::new().try_years(self.interval_count),
            _ => return None,
        };
        let start = Timestamp::from_millisecond(start.ms().try_into().ok()?).ok()?;
        let end = start.to_zoned_datetime(TimeZone::UTC).checked_add(length.ok()?).ok()?;
        Some(At::from_ms(end.timestamp().as_millisecond().try_into().ok()?))
    }

    /// `None` for prices that are metered or per package, and if tiers were not fetched.
    pub(crate) fn of(price: &objects::Price) -> Option<Self> {
        let (interval, interval_count) = match &price.recurring {
            _ if price.transform_quantity.is_some() => return None,
            Some(recurring) if recurring.usage_type == "licensed" => (&*recurring.interval, recurring.interval_count),
            None if price.tiers_mode.is_none() => (ONCE, 1),
            _ => return None,
        };
        let tiers = match &price.tiers_mode {
            Some(mode) => Some(Tiers {
                graduated: mode == "graduated",
                steps: price.tiers.as_ref()?.iter().map(Step::of).collect::<Option<_>>()?,
            }),
            None => None,
        };
        Some(Self {
            id: price.id.clone(),
            currency: price.currency.clone(),
            unit_amount: tiers.as_ref().map(|tiers| tiers.times(1)).or(price.unit_amount)?,
            interval: interval.to_owned(),
            interval_count,
            tiers,
            whole_plan: false,
        })
    }

    pub(crate) fn is_once(&self) -> bool {
        self.interval == ONCE
    }

    /// The amount for one period.
    pub(crate) fn times(&self, seats: u32) -> i64 {
        match &self.tiers {
            Some(tiers) => tiers.times(seats),
            None => self.unit_amount.saturating_mul(seats.into()),
        }
    }

    /// The amount for twelve months.
    pub(crate) fn yearly(&self, seats: u32) -> i64 {
        let intervals = match &*self.interval {
            "day" => 365,
            "week" => 52,
            "month" => 12,
            _ => 1,
        };
        self.times(seats).saturating_mul(intervals) / i64::from(self.interval_count.max(1))
    }

    /// Returns the period as it appears in the shop's URLs: `month`, `3-months`.
    pub(crate) fn period(&self) -> String {
        match self.interval_count {
            1 => self.interval.clone(),
            count => format!("{count}-{}s", self.interval),
        }
    }

    /// About how many days a period has.
    pub(crate) fn period_days(&self) -> u32 {
        let days = match &*self.interval {
            "year" => 365,
            "month" => 30,
            "week" => 7,
            _ => 1,
        };
        self.interval_count.saturating_mul(days)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The examples of Stripe's guide to tiered prices.
    #[test]
    fn tiers_cost_what_stripe_documents() {
        let step = |(up_to, unit_amount, flat_amount)| Step {
            up_to,
            unit_amount,
            flat_amount,
        };
        let steps = [(Some(5), 500, 1_000), (Some(10), 400, 2_000), (None, 300, 3_000)].map(step);
        for (graduated, amounts) in [
            (false, [1_500, 3_500, 4_400, 6_600]),
            (true, [1_500, 3_500, 5_900, 11_100]),
        ] {
            let steps = steps.to_vec();
            let tiers = Tiers { graduated, steps };
            assert_eq!([1, 5, 6, 12].map(|seats| tiers.times(seats)), amounts);
        }
    }
}
