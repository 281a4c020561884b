//! A site combines all licenses of one plan, and reports their usage under one of them. This module attributes that
//! usage to the licenses.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::LicenseId;
use ledger::time::{At, Span};
use usher_analytics::DAY_MS;
use usher_analytics::history::{Event, History, Period, What};
use usher_analytics::shared::amounts::Amounts;
use usher_analytics::shared::units::UnitDay;
use usher_api::counting::UNLIMITED;

use super::at_site::{alike, site_of};
use super::known;

/// The other licenses with which a license shares its reported usage.
#[derive(Default)]
pub(crate) struct Others {
    /// The license that has the newest report, if that is another one.
    pub(crate) reported_under: Option<LicenseId>,
    /// The other licenses whose usage is included in this license's reports.
    included: Vec<Purchase>,
}

struct Purchase {
    id: LicenseId,
    from: At,
    until: At,
}

/// A license's seat limits, by the time from which each applies.
pub(crate) struct SeatLimits(BTreeMap<At, u32>);

impl SeatLimits {
    pub(crate) fn new<'a>(from: At, first: u32, events: impl Iterator<Item = &'a Event>) -> Self {
        let changes = events.filter_map(|event| match event.what {
            What::Limit(limit) => Some((event.at, limit)),
            _ => None,
        });
        Self([(from, first)].into_iter().chain(changes).collect())
    }

    /// The fewest seats between two times.
    pub(super) fn fewest(&self, from: At, to: At) -> u32 {
        let later = self.0.range(from..to).map(|(_, limit)| *limit);
        later.chain(self.at(from)).min().unwrap_or(0)
    }

    fn at(&self, at: At) -> Option<u32> {
        self.0.range(..=at).next_back().map(|(_, limit)| *limit)
    }
}

/// A license under which a day of a report can be stored.
struct Candidate {
    id: LicenseId,
    /// The periods that the site has reported under this license.
    reported: Vec<(At, At)>,
    /// When the license was created, if it is at the site.
    since: Option<At>,
}

/// Divides the period of a report on `license` among the licenses of its plan, by days in UTC.
///
/// A day stays with the license under which it was first reported. A day before `license` was created goes to a license
/// that existed on that day.
pub(super) fn divide(ledger: &Ledger, site: &str, license: LicenseId, period: Period) -> Vec<(LicenseId, Period)> {
    let candidate = |it: &License| Candidate {
        id: it.id,
        reported: known::of_site(ledger, site, it.id),
        since: site_of(ledger, it.id).filter(|own| own == site).map(|_| it.created_at),
    };
    let licenses = ledger.license(license).into_iter().chain(alike(ledger, license));
    let mut candidates: Vec<_> = licenses.map(candidate).collect();
    // A license that has moved to another plan keeps the days on which its reports included this one.
    let moved = ledger.license(license).into_iter().flat_map(|own| {
        let of_customer = ledger.licenses_of(own.customer);
        of_customer.filter(|it| it.plan != own.plan)
    });
    candidates.extend(moved.filter_map(|it| {
        let (_, until) = known::together(ledger, it.id).into_iter().find(|it| it.0 == license)?;
        let periods = known::of_site(ledger, site, it.id)
            .into_iter()
            .filter(|it| it.0 < until);
        Some(Candidate {
            id: it.id,
            reported: periods.map(|(from, to)| (from, to.min(until))).collect(),
            since: None,
        })
    }));
    divide_among(&candidates, license, period)
}

fn divide_among(candidates: &[Candidate], license: LicenseId, period: Period) -> Vec<(LicenseId, Period)> {
    let owner = |from: At, to: At| {
        // A report that ends at midnight is stored as ending one second later. That second must not count as covering
        // the next day.
        let covers = |it: &(At, At)| it.0 < to && from.after(Span::from_secs(1)) < it.1;
        let reported = candidates.iter().find(|it| it.reported.iter().any(covers));
        let existing = || candidates.iter().find(|it| it.since.is_some_and(|since| since < to));
        reported.or_else(existing).map_or(license, |it| it.id)
    };
    let mut parts: Vec<(LicenseId, Period)> = Vec::new();
    for day in period.from.ms() / DAY_MS..period.to.ms().div_ceil(DAY_MS) {
        let [from, to] = [day, day + 1].map(|day| At::from_ms(day * DAY_MS));
        let (id, from, to) = (owner(from, to), from.max(period.from), to.min(period.to));
        match parts.last_mut() {
            Some((last, part)) if *last == id => part.to = to,
            _ => parts.push((id, Period { from, to })),
        }
    }
    parts
}

impl Others {
    pub(crate) fn of(ledger: &Ledger, license: LicenseId) -> Self {
        let Some(site) = site_of(ledger, license) else {
            return Self::default();
        };
        let end = |id| known::of_site(ledger, &site, id).last().map(|period| period.1);
        let newest = alike(ledger, license).map(|it| it.id).max_by_key(|id| end(*id));
        let purchase = |(id, until): (LicenseId, At)| {
            let other = ledger.license(id)?;
            Some(Purchase {
                id,
                from: other.starts_at.max(other.created_at),
                until: other.expires_at.map_or(until, |end| end.min(until)),
            })
        };
        Self {
            reported_under: newest.filter(|id| end(*id) > end(license)),
            included: known::together(ledger, license)
                .into_iter()
                .filter_map(purchase)
                .collect(),
        }
    }

    pub(crate) fn included(&self) -> impl Iterator<Item = LicenseId> {
        self.included.iter().map(|it| it.id)
    }

    /// The sum of an amount over the included licenses that count at a time.
    fn sum(&self, at: At, amount: impl Fn(&LicenseId) -> Option<u32>) -> u32 {
        let counting = self.included.iter().filter(|it| (it.from..it.until).contains(&at));
        counting.filter_map(|it| amount(&it.id)).fold(0, u32::saturating_add)
    }

    /// Adds the `seats` of the included licenses to the history's limit.
    pub(crate) fn add_seats(&self, history: &mut History, seats: &BTreeMap<LicenseId, SeatLimits>) {
        let period = history.period;
        let own = SeatLimits::new(period.from, history.limit, history.events.iter());
        history.events.retain(|event| !matches!(event.what, What::Limit(_)));
        let limit = |at: At| {
            let (own, others) = (own.at(at).unwrap_or(0), self.sum(at, |id| seats.get(id)?.at(at)));
            own.saturating_add(others).min(UNLIMITED.max(own))
        };
        let dates = self.included.iter().flat_map(|it| [it.from, it.until]);
        let changes = dates
            .chain(seats.values().chain([&own]).flat_map(|it| it.0.keys().copied()))
            .filter(|at| period.from < *at && *at < period.to);
        history.events.extend(changes.map(|at| Event {
            at,
            what: What::Limit(limit(at)),
        }));
        history.events.sort_by_key(|event| event.at);
        history.limit = limit(period.from);
    }

    /// Adds the `amounts` of the included licenses to those of each day. `end` is the end of the period.
    pub(crate) fn add_units(
        &self,
        units: &mut BTreeMap<Arc<str>, Vec<UnitDay>>,
        amounts: &BTreeMap<LicenseId, Amounts>,
        end: At,
    ) {
        let unused = |day: &UnitDay| UnitDay {
            day: day.day,
            ms: day.ms,
            ..UnitDay::default()
        };
        let days: Vec<_> = units.values().next().into_iter().flatten().map(unused).collect();
        for name in amounts.values().flat_map(Amounts::units) {
            units.entry(Arc::clone(name)).or_insert_with(|| days.clone());
        }
        for (name, days) in units.iter_mut() {
            for day in days {
                let last = At::from_ms(((day.day + 1) * DAY_MS).min(end.ms()).saturating_sub(1));
                let more = self.sum(last, |id| amounts.get(id)?.at(name, last));
                if more > 0 {
                    day.amount = Some(day.amount.unwrap_or(0).saturating_add(more));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    const HOUR_MS: u64 = DAY_MS / 24;

    /// Licenses that were created on these days.
    fn licenses(days: &[u64]) -> Vec<Candidate> {
        let license = |(day, number): (&u64, u8)| Candidate {
            id: LicenseId::from_bytes([number; 16]),
            reported: Vec::new(),
            since: Some(At::from_ms(day * DAY_MS)),
        };
        days.iter().zip(0..).map(license).collect()
    }

    /// Imports a report on the hours `from` to `to`. Returns the number of each part's license, and its hours.
    fn import(licenses: &mut [Candidate], number: u8, from: u64, to: u64) -> Vec<(u8, u64, u64)> {
        let id = LicenseId::from_bytes([number; 16]);
        licenses.sort_by_key(|it| (it.id != id, it.id));
        let [from, to] = [from * HOUR_MS, to * HOUR_MS + 1_000].map(At::from_ms);
        let parts = divide_among(licenses, id, Period { from, to });
        for (id, part) in &parts {
            let owner = licenses.iter_mut().find(|it| it.id == *id).unwrap();
            owner.reported.push((part.from, part.to));
        }
        let in_hours = |(id, it): (LicenseId, Period)| (id.as_bytes()[0], it.from.ms() / HOUR_MS, it.to.ms() / HOUR_MS);
        parts.into_iter().map(in_hours).collect()
    }

    #[test]
    fn sold_seats_cover_an_hour_only_if_they_lasted_all_of_it() {
        let hour = |number: u64| At::from_ms(number * HOUR_MS);
        let sold = SeatLimits([(hour(0), 3), (At::from_ms(HOUR_MS * 3 / 2), 8)].into());
        assert_eq!([0, 1, 2].map(|it| sold.fewest(hour(it), hour(it + 1))), [3, 3, 8]);
    }

    #[test]
    fn days_stay_with_the_license_that_first_reported_them() {
        let mut both = licenses(&[0, 0]);
        assert_eq!(import(&mut both, 0, 0, 30), [(0, 0, 30)]);
        assert_eq!(import(&mut both, 1, 0, 80), [(0, 0, 48), (1, 48, 80)]);
        assert_eq!(import(&mut both, 0, 0, 130), [(0, 0, 48), (1, 48, 96), (0, 96, 130)]);
    }

    #[test]
    fn days_before_a_purchase_go_to_the_earlier_license_in_any_order_of_imports() {
        let mut both = licenses(&[0, 2]);
        assert_eq!(import(&mut both, 1, 0, 80), [(0, 0, 48), (1, 48, 80)]);
        assert_eq!(import(&mut both, 0, 0, 30), [(0, 0, 30)]);
    }

    proptest! {
        #[test]
        fn each_reported_hour_is_stored_and_each_day_has_one_license(
            created in prop::collection::vec(0..6_u64, 3),
            reports in prop::collection::vec((0..3_u8, 0..150_u64, 1..100_u64), 1..8),
        ) {
            let (mut all, mut owners) = (licenses(&created), BTreeMap::<u64, BTreeSet<u8>>::new());
            for (number, from, hours) in reports {
                let mut next = from;
                for (owner, from, to) in import(&mut all, number, from, from + hours) {
                    prop_assert_eq!(from, next);
                    next = to;
                    for hour in from..to {
                        owners.entry(hour / 24).or_default().insert(owner);
                    }
                }
                prop_assert_eq!(next, from + hours);
            }
            prop_assert!(owners.values().all(|of_day| of_day.len() == 1), "{owners:?}");
        }
    }
}
