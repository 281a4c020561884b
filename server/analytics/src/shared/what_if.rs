//! Estimates how many refusals and waits a shared license would have avoided with more seats, or more of a unit.
//!
//! Recorded sessions stay unchanged. Each request that lacked the counter is retried at its original time, against the
//! amount that was free then plus the additional amount. The request must fit every counter, together with the earlier
//! requests that the simulation has admitted.
//!
//! A refusal records only the counter that it lacked, so its other costs are assumed to be those of the median session.
//! Waiting requests are served first: they reserve their part of the additional amount even if they do not fit yet.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use ledger::id::HolderKey;
use ledger::sharing::Counter;
use ledger::time::{At, Span};

use super::tally::{Cost, Tally};
use super::{Sharing, Shortfall, Wait};
use crate::history::{History, What};
use crate::retries::is_retry;

/// Counts of refused and waiting requests.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Requests {
    /// The number of refused requests, with retries counted once.
    pub refusals: u64,
    /// The number of requests that waited.
    pub waits: u64,
}

impl Requests {
    fn add(&mut self, request: &Request<'_>) {
        *if request.is_wait {
            &mut self.waits
        } else {
            &mut self.refusals
        } += 1;
    }
}

/// A request that was refused or had to wait because too little of the counter was free.
#[derive(Debug)]
struct Request<'a> {
    at: At,
    /// When the request's simulated session ends, or a recorded session replaces it.
    until: At,
    is_wait: bool,
    needs: Vec<Need<'a>>,
}

/// What a request needs of one counter.
#[derive(Debug, Clone, Copy)]
struct Need<'a> {
    counter: &'a str,
    count: i64,
    /// The amount that was free at the time of the request. It is negative if the limit was exceeded.
    free: i64,
}

/// The requests of a period for which too little of one counter was free, in chronological order.
#[derive(Debug)]
pub struct Shortages<'a> {
    counter: &'a str,
    requests: Vec<Request<'a>>,
}

impl<'a> Shortages<'a> {
    /// Collects the requests that lacked `counter`. `hold` is how long a refused request is assumed to run.
    pub fn of(history: &History, sharing: &'a Sharing, counter: &'a Counter, hold: Span) -> Self {
        let (mut moment, name) = (Moment::opening(history, sharing), counter.name());
        let mut waits: Vec<&Wait> = sharing
            .waits
            .iter()
            .filter(|wait| wait.from >= history.period.from)
            .collect();
        waits.sort_by_key(|wait| wait.from);
        let mut waits = waits.into_iter().peekable();
        let mut requests: Vec<Request<'a>> = Vec::new();
        // For each holder: the time of its last refusal, and the indexes of its requests since its last grant.
        let mut refused: BTreeMap<HolderKey, (Option<At>, Vec<usize>)> = BTreeMap::new();
        for event in &history.events {
            while let Some(wait) = waits.next_if(|wait| wait.from < event.at) {
                requests.extend(moment.waiting(wait, name));
            }
            moment.tally.take(event);
            match event.what {
                What::Limit(seats) => moment.seats = seats,
                What::Granted(_, holder) => {
                    for place in refused
                        .get_mut(&holder)
                        .into_iter()
                        .flat_map(|(_, open)| open.drain(..))
                    {
                        requests[place].until = requests[place].until.min(event.at);
                    }
                }
                What::Refused(holder, _) => {
                    let shortfall = sharing.shortfalls.get(&(event.at, holder));
                    let Some(shortfall) = shortfall.filter(|it| it.counter == *counter) else {
                        continue;
                    };
                    let (last, open) = refused.entry(holder).or_default();
                    if last.replace(event.at).is_none_or(|last| !is_retry(last, event.at)) {
                        open.push(requests.len());
                        requests.push(moment.refused(event.at, holder, shortfall, hold));
                    }
                }
                What::Ended(_) | What::Resumed(_) | What::AtSite { .. } => {}
            }
        }
        requests.extend(waits.filter_map(|wait| moment.waiting(wait, name)));
        Self {
            counter: name,
            requests,
        }
    }

    /// Counts all requests that lacked the counter.
    pub fn total(&self) -> Requests {
        let mut total = Requests::default();
        self.requests.iter().for_each(|request| total.add(request));
        total
    }

    /// Returns the median amount of the counter that the requests needed.
    pub fn median_need(&self) -> Option<u32> {
        let needs = self.requests.iter().flat_map(|request| &request.needs);
        let counts = needs.filter(|need| need.counter == self.counter).map(|need| need.count);
        median(counts.collect())?.try_into().ok()
    }

    /// Counts the requests that would have been granted at once if the counter's limit had been higher by `more`.
    pub fn avoided(&self, more: u32) -> Requests {
        let mut avoided = Requests::default();
        let mut taken = BTreeMap::<&str, i64>::new();
        let mut ends = BinaryHeap::<Reverse<(At, &str, i64)>>::new();
        for request in &self.requests {
            while let Some(Reverse((_, counter, count))) =
                ends.peek().copied().filter(|Reverse((end, ..))| *end <= request.at)
            {
                ends.pop();
                *taken.entry(counter).or_default() -= count;
            }
            let is_own = |need: &Need<'_>| need.counter == self.counter;
            let fits = |need: &Need<'_>| {
                let available = need.free + if is_own(need) { more.into() } else { 0 };
                need.count == 0 || need.count + taken.get(need.counter).unwrap_or(&0) <= available
            };
            let is_granted = request.needs.iter().all(fits);
            let is_in_line = request.is_wait && request.needs.iter().filter(|need| !is_own(need)).all(fits);
            if is_granted {
                avoided.add(request);
            }
            for need in request
                .needs
                .iter()
                .filter(|need| is_granted || (is_in_line && is_own(need)))
            {
                *taken.entry(need.counter).or_default() += need.count;
                ends.push(Reverse((request.until, need.counter, need.count)));
            }
        }
        avoided
    }
}

/// The recorded state of a license at one time.
struct Moment<'a> {
    sharing: &'a Sharing,
    tally: Tally<'a>,
    seats: u32,
    /// For each counter, the cost of the median session.
    typical: BTreeMap<&'a str, Cost<'a>>,
}

impl<'a> Moment<'a> {
    fn opening(history: &History, sharing: &'a Sharing) -> Self {
        let seat = Cost {
            counter: Counter::SEATS,
            count: 1,
            adds_up: false,
        };
        let typical = |unit: &'a str| {
            let costs = || sharing.charges.values().map(|charge| charge.units.get(unit));
            let count = median(costs().map(|cost| cost.map_or(0, |(count, _)| *count)).collect()).unwrap_or(0);
            let adds_up = costs().flatten().next_back().is_none_or(|(_, adds_up)| *adds_up);
            Cost {
                counter: unit,
                count,
                adds_up,
            }
        };
        let costs = sharing.amounts.units().map(|unit| typical(unit)).chain([seat]);
        Self {
            sharing,
            tally: Tally::opening(history, sharing),
            seats: history.limit,
            typical: costs.map(|cost| (cost.counter, cost)).collect(),
        }
    }

    fn need(&self, at: At, holder: HolderKey, counter: &'a str, count: u32) -> Need<'a> {
        let amount = match counter {
            Counter::SEATS => self.seats,
            unit => self.sharing.amounts.at(unit, at).unwrap_or(0),
        };
        let adds_up = self.typical.get(counter).is_none_or(|cost| cost.adds_up);
        Need {
            counter,
            count: self
                .tally
                .growth(
                    holder,
                    Cost {
                        counter,
                        count,
                        adds_up,
                    },
                )
                .into(),
            free: i64::from(amount).saturating_sub_unsigned(self.tally.used(counter)),
        }
    }

    /// Converts a wait to a request. Returns `None` if the wait was not for `counter`.
    fn waiting(&self, wait: &'a Wait, counter: &str) -> Option<Request<'a>> {
        let units = wait.units.iter().map(|(unit, count)| (&**unit, *count));
        let costs = units.chain([(Counter::SEATS, 1)]);
        let needs: Vec<_> = costs
            .map(|(name, count)| self.need(wait.from, wait.holder, name, count))
            .collect();
        let is_short = needs
            .iter()
            .any(|need| need.counter == counter && need.count > need.free.max(0));
        is_short.then_some(Request {
            at: wait.from,
            until: wait.to,
            is_wait: true,
            needs,
        })
    }

    fn refused(&self, at: At, holder: HolderKey, shortfall: &'a Shortfall, hold: Span) -> Request<'a> {
        let counter = shortfall.counter.name();
        let in_use = shortfall.in_use.map_or_else(|| self.tally.used(counter), u64::from);
        let mut lacking = self.need(at, holder, counter, shortfall.wanted);
        lacking.count = lacking.count.max(1);
        // Prefer the refusal's numbers, which include offline apps and reservations. The request was refused, so less
        // than its count was free.
        lacking.free = i64::from(shortfall.most)
            .saturating_sub_unsigned(in_use)
            .min(lacking.count - 1);
        let others = self
            .typical
            .values()
            .filter(|cost| cost.counter != counter && cost.count > 0);
        let others = others.map(|cost| self.need(at, holder, cost.counter, cost.count));
        Request {
            at,
            until: at.after(hold),
            is_wait: false,
            needs: others.chain([lacking]).collect(),
        }
    }
}

fn median<T: Ord + Copy>(mut values: Vec<T>) -> Option<T> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable(middle).1)
}
