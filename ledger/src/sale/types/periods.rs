//! When the periods of a license's meters begin. docs/sell/meters.md has the four rules, with examples.

use serde::{Deserialize, Serialize};

use crate::meter::Period;
use crate::sale::Sale;
use crate::time::{At, Span};

/// The most starts of one kind of period that can lie in the future. Each spend reads them.
const AHEAD_MAX: usize = 8;

/// What a payment was for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PaidFor {
    /// A trial, which costs nothing.
    Trial,
    /// Whole months.
    Months,
    /// Whole years.
    Years,
    /// Any other time.
    Date,
}

impl PaidFor {
    /// The least time that such a payment covers.
    pub const fn length_min(self) -> Span {
        match self {
            Self::Months => Span::from_days(28),
            Self::Years => Span::from_days(365),
            Self::Trial | Self::Date => Span::from_days(0),
        }
    }

    /// The periods that begin with such a payment, unless it is the first.
    pub(crate) const fn begins(self) -> &'static [Period] {
        match self {
            Self::Months => &[Period::Month],
            Self::Years => &[Period::Month, Period::Year],
            Self::Trial | Self::Date => &[],
        }
    }
}

/// A payment for some time of the base sale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Payment {
    pub paid_for: PaidFor,
    /// The start of the paid time. It identifies the payment.
    pub from: At,
    /// The end of the paid time.
    pub until: At,
}

/// The starts of a license's periods, and what the next payment needs to know of the earlier ones.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Periods {
    /// The times from which periods count, in order. The first start of a kind also covers all earlier times. A kind
    /// without a start counts from the license's start, or from the first use that started its term.
    pub starts: Vec<(At, Period)>,
    /// Whether the license has had its first paid purchase.
    pub is_bought: bool,
    /// The last payment. A refund lowers its end.
    pub last: Option<Payment>,
    /// Whether the last payment, or one that it renews, began in time that was already paid.
    pub is_shifted: bool,
}

impl Periods {
    pub(crate) fn starts_of(&self, period: Period) -> impl Iterator<Item = At> + Clone {
        let own = self.starts.iter().filter(move |(_, of)| *of == period);
        own.map(|(start, _)| *start)
    }

    /// Takes a payment that is not older than the last one. `origin` is the time from which a kind of period without
    /// a start counts; a new license has none.
    pub(crate) fn pay(&mut self, payment: Payment, origin: Option<At>, now: At) {
        let last = self.last.filter(|last| last.from <= payment.from);
        if last != self.last {
            return;
        }
        self.last = Some(payment);
        let paid = last.filter(|last| last.paid_for != PaidFor::Trial);
        if payment.paid_for == PaidFor::Trial || paid.is_some_and(|paid| paid.from == payment.from) {
            return;
        }
        let is_first = !std::mem::replace(&mut self.is_bought, true);
        let overlaps = |paid: Payment| payment.from < paid.until || (payment.from == paid.until && self.is_shifted);
        self.is_shifted = !is_first && paid.is_some_and(overlaps);
        let begun = if is_first {
            &Period::ALL
        } else {
            payment.paid_for.begins()
        };
        if !self.is_shifted {
            self.begin(begun, payment.from, origin, now);
        }
    }

    /// Begins periods of these kinds at `start`, unless that is a reset already, or a later start has passed.
    pub(crate) fn begin(&mut self, periods: &[Period], start: At, origin: Option<At>, now: At) {
        for &period in periods {
            let mut starts: Vec<_> = self.starts_of(period).collect();
            let is_overtaken = starts.iter().any(|other| (start..=now).contains(other));
            starts.extend(origin.filter(|_| starts.is_empty()));
            let is_reset = !starts.is_empty() && around(starts.iter().copied(), period, start).0 == start;
            let passed = starts.partition_point(|other| *other <= now);
            if is_overtaken || is_reset || (start > now && starts.len() - passed >= AHEAD_MAX) {
                continue;
            }
            // The start before the last one stays, because a period that waits for its payment still counts from it.
            starts.drain(..if start <= now { passed } else { passed.saturating_sub(2) });
            starts.push(start);
            self.set(period, starts);
        }
    }

    /// Stores the start of each kind of period that has none, before the license loses its term from first use.
    pub(crate) fn keep_origin(&mut self, origin: At) {
        for period in Period::ALL {
            if self.starts_of(period).next().is_none() {
                self.set(period, [origin]);
            }
        }
    }

    /// Follows a sale that may have become shorter. Future starts and payments after its end are forgotten.
    pub(crate) fn follow(&mut self, sale: Sale, now: At) {
        let is_void = |start: At| start > now && start >= sale.grace_until;
        let firsts = Period::ALL.map(|period| Some((self.starts_of(period).next()?, period)));
        for (_, period) in self
            .starts
            .extract_if(.., |it| is_void(it.0) && !firsts.contains(&Some(*it)))
        {
            self.is_bought &= period != Period::Never;
        }
        // What remains of a forgotten payment is the paid time before it. Earlier payments stay known.
        if self.last.take_if(|last| is_void(last.from)).is_some() && self.is_bought {
            let (paid_for, from, until) = (PaidFor::Date, now.min(sale.paid_until), sale.paid_until);
            self.last = Some(Payment { paid_for, from, until });
        }
        if let Some(last) = &mut self.last {
            last.until = last.until.min(sale.paid_until);
        }
    }

    pub(crate) fn set(&mut self, period: Period, starts: impl IntoIterator<Item = At>) {
        self.starts.retain(|(_, of)| *of != period);
        self.starts.extend(starts.into_iter().map(|start| (start, period)));
        self.starts.sort_unstable();
        self.starts.shrink_to_fit();
    }
}

impl Period {
    /// A further period begins only if more than this much of it is paid. A term of 31 days from 1 February reaches
    /// three days into March, and 27 days are less than any month.
    const fn paid_min(self) -> Span {
        match self {
            Self::Month => Span::from_days(3),
            Self::Year | Self::Never => Span::from_days(27),
            Self::Day => Span::from_days(0),
        }
    }
}

/// The start and the end of the period that contains `at`. The first of `starts` must be the earliest.
pub(crate) fn around(mut starts: impl Iterator<Item = At> + Clone, period: Period, at: At) -> (At, At) {
    let earliest = starts.next().unwrap_or_default();
    let first = starts.clone().filter(|start| *start <= at).max().unwrap_or(earliest);
    let Some(next) = starts.filter(|start| *start > at).min() else {
        return period.around(first, at);
    };
    // The last days before the next start begin no period.
    let last = At::from_ms(next.ms().saturating_sub(period.paid_min().ms() + 1));
    let (from, until) = period.around(first, at.min(last));
    (from, if until > last { next } else { until })
}

/// How long a license is paid, and how long it works.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaidTime {
    pub paid_until: At,
    /// The end of the grace, the given days and the late period.
    pub works_until: At,
    /// Whether a subscription will pay for more.
    pub renews: bool,
}

impl PaidTime {
    /// Whether a further period begins at `reset`. Otherwise the old one continues until the license is renewed.
    pub fn begins(self, period: Period, reset: At) -> bool {
        let least = if self.renews {
            Span::default()
        } else {
            period.paid_min()
        };
        let has_unpaid_time = self.works_until > self.paid_until.max(reset);
        period == Period::Day || self.paid_until > reset.after(least) || (period == Period::Month && has_unpaid_time)
    }
}
