//! The server cannot take back a loan or a permit. If one needs extra seats, additions, or seats that a waiting
//! reduction removes, it must therefore end when these do.

use std::cmp::Reverse;

use crate::activation::{Activation, OVER_SEATS_FOR};
use crate::catalogue::ResolvedLicense;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::rules::machine::Claim;
use crate::sharing::state::tallies::{Bucket, Tallies};
use crate::sharing::{Charge, Counter, Counting, Demand};
use crate::site::Allotment;
use crate::time::{At, Span};
use crate::validate::invalid;
use crate::version::Feature;

/// A date on which a license's amount of a counter falls to `left`.
struct Reduction {
    at: At,
    left: u32,
}

impl Ledger {
    /// When an activated computer will lose its seat, because older activations will then take all of the license's
    /// seats. `None` if it keeps its seat.
    pub(crate) fn seat_ends(&self, terms: ResolvedLicense<'_>, row: &Activation) -> Option<At> {
        if terms.trial().is_some() || !self.supports(Feature::LastingSeats) {
            return None;
        }
        let is_beyond = |seats| (self.first_beyond(row.license, seats)).is_some_and(|first| first <= row.no);
        if let Some(until) = self.over_seats_until(terms).filter(|_| self.is_surplus(terms, row)) {
            return Some(self.meta.at.after(until.since(self.meta.session_time)));
        }
        let reductions = self.reductions(terms, &Counter::Seats);
        // Check the smallest future limit first. Most computers keep their seat even then, and each `is_beyond` call
        // scans the activations.
        reductions
            .iter()
            .map(|it| it.left)
            .min()
            .filter(|left| is_beyond(*left))?;
        let first = reductions.iter().rev().find(|it| is_beyond(it.left))?;
        let over_seats_for = self.site().map_or(OVER_SEATS_FOR, |_| Span::default());
        Some(first.at.after(over_seats_for))
    }

    /// Rejects a loan if, on a day before its end, the loans would hold more than the license then has.
    pub(crate) fn check_loan_lasts(
        &self,
        terms: ResolvedLicense<'_>,
        (claim, until): (Claim, At),
        demand: Option<&Demand>,
    ) -> Result<(), Rejection> {
        if !self.supports(Feature::LastingSeats) {
            return Ok(());
        }
        let seat = Charge::new(Counter::Seats, 1, Counting::Largest);
        let mut first_excess: Option<(At, &Counter)> = None;
        for own in demand.into_iter().flat_map(Demand::unit_charges).chain([&seat]) {
            let mut reductions = self.reductions(terms, &own.counter);
            reductions.retain(|it| it.at < until);
            if reductions.is_empty() {
                continue;
            }
            let loans = (self.loans_of(terms.license.id, None)).filter(|loan| Some(loan.session) != claim.replaced);
            let mut sessions: Vec<_> = loans.filter_map(|loan| self.session(loan.session)).collect();
            sessions.sort_by_key(|session| session.grace_until);
            let mut held = Tallies::default();
            held.add(claim.place.holder, own);
            for Reduction { at, left } in reductions {
                while let Some(session) = sessions.pop_if(|session| session.grace_until > at) {
                    let charge = match own.counter {
                        Counter::Seats => Some(&seat),
                        _ => self.holding(session.no).and_then(|it| it.demand.charge(&own.counter)),
                    };
                    charge.inspect(|charge| held.add(session.holder, charge));
                }
                let is_first = first_excess.is_none_or(|(first, _)| at < first);
                if is_first && held.used(&Bucket::Total(own.counter.clone())) > left.into() {
                    first_excess = Some((at, &own.counter));
                }
            }
        }
        first_excess.map_or(Ok(()), |(at, counter)| {
            let within = match at.since(self.meta.at).ms() / 3_600_000 {
                0 | 1 => "less than 2 hours".to_owned(),
                hours @ 2..48 => format!("{hours} hours"),
                hours => format!("{} days", hours / 24),
            };
            let problem = format!("the added {counter} that the loan needs end in {within}; give an earlier date");
            Err(invalid("until", problem))
        })
    }

    /// The future reductions of a license's amount of a counter, the latest first.
    fn reductions(&self, terms: ResolvedLicense<'_>, counter: &Counter) -> Vec<Reduction> {
        let mut own = self.own_additions(terms.license.id, counter);
        own.sort_unstable();
        let mut reductions = self.reductions_by_grant(terms, counter);
        let mut left = self.amount_of(terms, counter);
        reductions.extend(own.into_iter().map(|(at, count)| {
            left = left.saturating_sub(count);
            Reduction { at, left }
        }));
        reductions.sort_by_key(|it| Reverse(it.at));
        reductions
    }

    fn own_additions(&self, license: LicenseId, counter: &Counter) -> Vec<(At, u32)> {
        if *counter == Counter::Seats {
            let extra = self.extra_seats(license).map(|extra| (extra.until, extra.seats));
            let reduced = self.license(license).and_then(|license| self.seats_lost(license));
            return extra.into_iter().chain(reduced).collect();
        }
        let additions = self.current_units(license).additions.into_iter();
        let of_unit = additions.filter(|it| *it.unit == *counter.name());
        of_unit.map(|it| (it.until, it.count)).collect()
    }

    /// At a site: the amounts that a pool will have left as the additions of its grant end.
    fn reductions_by_grant(&self, terms: ResolvedLicense<'_>, counter: &Counter) -> Vec<Reduction> {
        let Some(allotment) = self.site().and_then(|site| site.allotment_of(terms.license.id)) else {
            return Vec::new();
        };
        let (mut granted, pooled): (_, &dyn Fn(LicenseId) -> u32) = match counter {
            Counter::Unit(name) => (self.granted(allotment.plan, name), &|pool| {
                self.pooled_units(pool, name)
            }),
            _ => (allotment.limit, &|pool| self.pooled_seats(pool)),
        };
        let additions = self.plan_settings(allotment.plan).additions.iter();
        let reductions = additions.filter(|it| !it.has_ended).filter_map(|addition| {
            let count = match counter {
                Counter::Unit(name) => *addition.units.get(name)?,
                _ => Some(addition.seats).filter(|seats| *seats > 0)?,
            };
            granted = granted.saturating_sub(count);
            let pools = allotment.pools.iter().map(|pool| (*pool, pooled(*pool))).collect();
            let mut shares = Allotment::reduced_shares(pools, granted).into_iter();
            let (_, left) = shares.find(|(pool, _)| *pool == terms.license.id)?;
            Some(Reduction {
                at: addition.until,
                left,
            })
        });
        reductions.collect()
    }
}
