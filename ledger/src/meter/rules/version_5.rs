//! How cluster version 5 moved the periods of meters. It knew only a license's end, and inferred from it what was paid.
//! Logs of that version are replayed with these rules, so they must not change. No rule of a later version calls them.

use super::period::{Draft, Drafts};
use crate::catalogue::{LicenseSetting, PutLicense};
use crate::id::{LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::meter::{Meter, MeterAccount, Period, PeriodStarts};
use crate::sale::rules::released::{CLOCKS_DIFFER_MAX, short_rest};
use crate::time::{At, Span};
use crate::version::Feature;

/// A license that ends later than this is not paid by the month.
const MONTH_WITH_GRACE_MAX: Span = Span::from_days(62);

/// The shortest time that counts as paid: more than a usual grace time, less than a month.
const PAID_MIN: Span = Span::from_days(27);

/// How far a term in days can reach into a further month: 31 days from 1 February end on 4 March.
const OVERHANG_MAX: Span = Span::from_days(3);

/// How a person has chosen a license's new end.
#[derive(Debug, Clone, Copy)]
pub(crate) enum NewEnd {
    /// By adding time, which replaces no part of a running term.
    Added(At),
    /// As a date, which may mean a term from today.
    Date(At),
}

impl NewEnd {
    const fn at(self) -> At {
        let (Self::Added(end) | Self::Date(end)) = self;
        end
    }
}

/// The last moment before the final `span` of the time until `end`.
const fn before(end: At, span: Span) -> At {
    At::from_ms(end.ms().saturating_sub(span.ms() + 1))
}

impl Ledger {
    /// The time of the latest purchase that has begun new periods.
    pub fn periods_from(&self, license: LicenseId) -> Option<At> {
        let begun = self.next_periods_from(license).filter(|next| *next <= self.meta.at);
        self.catalogue.settings.listed(license).periods_from.max(begun)
    }

    /// The time at which an early renewal begins new periods. It may have passed.
    pub fn next_periods_from(&self, license: LicenseId) -> Option<At> {
        self.catalogue.settings.listed(license).next_periods_from
    }

    /// The starts that only the license's months or years have.
    pub fn period_starts(&self, license: LicenseId) -> PeriodStarts {
        self.catalogue.settings.listed(license).period_starts
    }

    fn next_start(&self, license: LicenseId, period: Period) -> Option<At> {
        self.catalogue.settings.listed(license).next_start(period)
    }

    fn first_period_start(&self, license: LicenseId, period: Period) -> At {
        let mut starts = self.released_starts(self.catalogue.known_terms(license).license, period);
        starts.next().unwrap_or_default()
    }

    fn counts_from_purchase(&self, license: LicenseId, period: Period) -> bool {
        let settings = self.catalogue.settings.listed(license);
        settings.periods_from.max(settings.next_periods_from) > settings.period_starts.of(period)
    }

    pub(super) fn waits_until_at_version_5(&self, license: LicenseId, meter: Meter, reset: At) -> Option<At> {
        let terms = self.catalogue.known_terms(license);
        let end = terms.license.expires_at?;
        let last = end.after(terms.dates.late);
        // The overhang of a purchase is its grace time, in which the buyer must be able to work.
        let is_overhang = !self.counts_from_purchase(license, meter.period) && last <= reset.after(OVERHANG_MAX);
        // With overage, a year does not wait, because days that the renewal pays would be invoiced.
        let is_unpaid = meter.period != Period::Month && meter.overage == 0 && end < reset.after(PAID_MIN);
        (is_overhang || is_unpaid).then_some(last)
    }

    /// The periods that end because a command sets a new start of the periods. They have the terms from before it.
    pub(crate) fn periods_ended_by(&self, put: &PutLicense) -> Vec<Drafts> {
        let license = put.license.id();
        let ends = |setting: &LicenseSetting, open: &MeterAccount| match setting {
            LicenseSetting::PeriodsFrom(from) => *from != self.periods_from(license),
            LicenseSetting::PeriodStarts(starts) => {
                starts.of(open.period) > self.period_starts(license).of(open.period).max(Some(open.from))
            }
            _ => false,
        };
        let mut periods = self.drafts_now(license);
        periods.retain(|(open, _)| put.settings.iter().any(|setting| ends(setting, &open.account)));
        periods
    }

    /// Keeps the start of the periods before a new end replaces the license's term from first use.
    pub(crate) fn keep_first_use(&mut self, license: LicenseId) {
        let term = self.catalogue.known_terms(license).dates.term;
        if let first_use @ Some(_) = term.and_then(|term| term.started_at) {
            self.change_period_starts(license, |starts| starts.first_use = first_use);
        }
    }

    /// Before a person renews a license: its months or years count from the start of the new term, if that term would
    /// otherwise reach into one more of them than a term of its length has.
    pub(crate) fn follow_renewal(&mut self, license: LicenseId, end: NewEnd) {
        let (terms, at) = (self.catalogue.known_terms(license), self.meta.at);
        let Some(old_end) = terms.license.expires_at.filter(|_| !terms.settings.meters.is_empty()) else {
            return;
        };
        let is_in_late_period = at < old_end.after(terms.dates.late);
        let (mut starts, mut begun) = (self.period_starts(license), Vec::new());
        for period in [Period::Month, Period::Year] {
            let is_undone = |next: At| at < next && end.at() <= next.after(OVERHANG_MAX);
            if starts.next_of(period).is_some_and(is_undone) {
                starts.set(period, starts.of(period), None);
            }
            let Some(start) = self.start_of_renewal(license, period, old_end, end) else {
                continue;
            };
            let earlier = self.next_start(license, period);
            if start <= at || self.has_short_rest(license, period, old_end) {
                starts.set(period, Some(start), None);
                begun.push(period);
            } else if earlier.is_none_or(|earlier| earlier <= at) {
                starts.set(period, starts.of(period).max(earlier), Some(start));
            }
        }
        if starts == self.period_starts(license) && begun.is_empty() {
            return;
        }
        self.update_periods(license);
        let mut ended = self.drafts_now(license);
        ended.retain(|(Draft { account, .. }, _)| {
            // A period that began with the term's end, and is not its first, was an advance on the new term.
            let began_late = old_end <= account.from.after(OVERHANG_MAX)
                && account.from > self.first_period_start(license, account.period);
            let is_advance = is_in_late_period && began_late && account.taken() > 0;
            begun.contains(&account.period) && !is_advance
        });
        self.change_period_starts(license, |stored| *stored = starts);
        self.restart_periods(ended);
        self.update_periods(license);
    }

    /// The start from which a new term has no period too many; `None` if the periods can stay.
    fn start_of_renewal(&self, license: LicenseId, period: Period, old_end: At, new: NewEnd) -> Option<At> {
        let (at, end, settings) = (self.meta.at, new.at(), self.catalogue.settings.listed(license));
        let last = before(end, OVERHANG_MAX);
        let is_whole_from = |start: At| period.around(start, last).1.ms().abs_diff(end.ms()) <= OVERHANG_MAX.ms();
        let reset_after = |time: At| self.period_around(license, period, time).1;
        let start = if old_end < at {
            at
        } else if settings.periods_from.or(settings.next_periods_from).is_some() {
            // The end of a purchase can include a grace time.
            return None;
        } else if is_whole_from(old_end) {
            // An end at the last moment of a month moves nothing.
            (reset_after(old_end) > old_end.after(Span::from_days(1))).then_some(old_end)?
        } else {
            // The new term can also replace the rest of the open period.
            let is_rest = matches!(new, NewEnd::Date(_)) && before(old_end, OVERHANG_MAX) < reset_after(at);
            (is_rest && is_whole_from(at) && old_end < end).then_some(at)?
        };
        // Counted from `start`, the first period is whole. So a later last reset means one more period.
        let gives_more = self.period_around(license, period, last).0 > period.around(start, last).0;
        (gives_more && end >= start.after(PAID_MIN)).then_some(start)
    }

    /// Whether a running term pays for only a small part of the open period, as a trial does. Its renewal's first period
    /// then begins at once. Without a meter of that period, only the time that is left counts: a change of the plan can
    /// follow the renewal.
    fn has_short_rest(&self, license: LicenseId, period: Period, end: At) -> bool {
        let is_used = self.meters_of(license).any(|(_, meter)| meter.period == period);
        let begun = is_used.then(|| self.period_around(license, period, self.meta.at).0);
        end <= begun.unwrap_or(At::MAX).min(self.meta.at).after(short_rest(period))
    }

    /// Before a license that is paid by the month gets its first yearly meter: the year counts from the present month, as
    /// the yearly payment does. A license that ends with its year may be paid yearly, and keeps that year.
    pub(crate) fn begin_year(&mut self, license: LicenseId, plan: PlanId) {
        let (terms, at) = (self.catalogue.known_terms(license), self.meta.at);
        let is_yearly = |plan| {
            self.plan_settings(plan)
                .meters
                .values()
                .any(|it| it.period == Period::Year)
        };
        if !is_yearly(plan) || is_yearly(terms.plan.id) {
            return;
        }
        let (_, reset) = self.period_around(license, Period::Year, at);
        let is_monthly = |end: At| end <= at.after(MONTH_WITH_GRACE_MAX) && end.after(CLOCKS_DIFFER_MAX) < reset;
        if terms.license.expires_at.is_some_and(is_monthly) {
            self.update_periods(license);
            let years = Some(self.period_around(license, Period::Month, at).0);
            self.change_period_starts(license, |starts| starts.set(Period::Year, years, None));
        }
    }

    fn change_period_starts(&mut self, license: LicenseId, change: impl FnOnce(&mut PeriodStarts)) {
        let stored = self.period_starts(license);
        let mut starts = stored;
        change(&mut starts);
        if starts != stored && self.supports(Feature::Meters) {
            self.change_license_settings(license, &[LicenseSetting::PeriodStarts(starts)]);
        }
    }
}
