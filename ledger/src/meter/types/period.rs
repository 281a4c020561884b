//! The periods of meters, in UTC.

use serde::{Deserialize, Serialize};

use crate::time::At;

const DAY_MS: u64 = 86_400_000;

/// How often a meter's allowance is renewed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Period {
    Day,
    Month,
    Year,
    Never,
}

/// Up to cluster version 5: the starts of a license's periods that no purchase has set. A purchase after a start replaces it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeriodStarts {
    /// The first use of a term that an end has replaced.
    pub first_use: Option<At>,
    /// The start of a term that a person has added, which can lie a few weeks ahead, or of paid time after a pause.
    pub months: Option<At>,
    /// The same, or the start of the month in which a license that is paid by the month got its first yearly meter.
    pub years: Option<At>,
    /// The start of a term that a person has added in advance. Until then, months count as before.
    pub next_months: Option<At>,
    /// The same for years.
    pub next_years: Option<At>,
}

impl PeriodStarts {
    /// The start that only periods of this length have.
    pub const fn of(self, period: Period) -> Option<At> {
        match period {
            Period::Month => self.months,
            Period::Year => self.years,
            Period::Day | Period::Never => None,
        }
    }

    /// The start that follows [`Self::of`]. It may have passed.
    pub(crate) const fn next_of(self, period: Period) -> Option<At> {
        match period {
            Period::Month => self.next_months,
            Period::Year => self.next_years,
            Period::Day | Period::Never => None,
        }
    }

    pub(crate) const fn set(&mut self, period: Period, start: Option<At>, next: Option<At>) {
        match period {
            Period::Month => (self.months, self.next_months) = (start, next),
            Period::Year => (self.years, self.next_years) = (start, next),
            Period::Day | Period::Never => {}
        }
    }
}

impl Period {
    pub const ALL: [Self; 4] = [Self::Day, Self::Month, Self::Year, Self::Never];

    /// The start and the end of the period that contains `at`, if the first period began at `first`. Months that count
    /// from the 31st end on the last day of a shorter month. [`Self::Never`] ends at [`At::MAX`].
    pub fn around(self, first: At, at: At) -> (At, At) {
        let (at, time_of_day) = (at.max(first), first.ms() % DAY_MS);
        let months = match self {
            Self::Day => {
                let start = at.ms() - at.since(first).ms() % DAY_MS;
                return (At::from_ms(start), At::from_ms(start.saturating_add(DAY_MS)));
            }
            Self::Month => 1,
            Self::Year => 12,
            Self::Never => return (first, At::MAX),
        };
        let first_month = month_of(first);
        let day = first.day() - first_day(first_month);
        let start = |periods: u64| {
            let month = first_month + periods * months;
            let day = (first_day(month) + day).min(first_day(month + 1) - 1);
            At::from_ms(day.saturating_mul(DAY_MS).saturating_add(time_of_day))
        };
        let most = (month_of(at) - first_month) / months;
        let periods = if start(most) <= at { most } else { most - 1 };
        (start(periods), start(periods + 1))
    }
}

/// The first day of a month. Days and months count from the start of 1970.
fn first_day(month: u64) -> u64 {
    const DAYS_BEFORE_1970: u64 = 719_468;
    // A year that begins in March has its leap day at the end.
    let from_march = 1970 * 12 + month - 2;
    let (year, month) = (from_march / 12, from_march % 12);
    year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 - DAYS_BEFORE_1970
}

fn month_of(at: At) -> u64 {
    let day = at.day();
    // 400 years have 4,800 months and 146,097 days, so this estimate is at most two months too late.
    let mut month = day * 4_800 / 146_097 + 1;
    while first_day(month) > day {
        month -= 1;
    }
    month
}
