//! Reads refusals from the newest one backward, and combines repeated attempts.

use std::collections::BTreeMap;
use std::ops::Range;

use ledger::audit::Topic;
use ledger::history::Refusal as Reason;
use ledger::time::At;
use storage::checkpoint::{Order, StateFile};
use usher_analytics::retries::{RETRY_WITHIN, is_retry};
use usher_api::http::page::contains;
use usher_api::http::problem::ApiError;

use super::{Refused, Who};

/// The maximum number of records that one call reads in each direction.
const LOOKED_MAX: usize = 10_000;

/// The number of records that are read together.
const READ_AT_ONCE: usize = 500;

/// A refusal with all its attempts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Row {
    /// The latest attempt.
    pub(super) last: Refused,
    /// The time of the first attempt.
    pub(super) first_at: At,
    /// The number of attempts.
    pub(super) tries: u64,
}

impl Row {
    fn of(last: Refused) -> Self {
        let first_at = last.at;
        Self {
            last,
            first_at,
            tries: 1,
        }
    }
}

/// Some rows, and the index before which the next page starts.
#[derive(Debug, Default)]
pub(super) struct Found {
    pub(super) rows: Vec<Row>,
    pub(super) next: Option<u64>,
}

/// Selects attempts.
#[derive(Debug, Clone, Copy)]
pub(super) struct Filter<'a> {
    pub(super) reason: Option<Reason>,
    /// A substring of the host name; an empty one selects all attempts.
    pub(super) host: &'a str,
}

impl Filter<'_> {
    fn selects(self, refused: &Refused) -> bool {
        self.reason
            .is_none_or(|reason| Reason::of(&refused.rejection) == reason)
            && contains(refused.host.as_deref().unwrap_or_default(), self.host)
    }
}

/// Combines attempts into rows, from the newest attempt on. The position of a row is that of its latest attempt.
#[derive(Debug)]
struct Folding {
    wanted: usize,
    /// For each holder, the time of the earliest attempt that was read so far.
    later: BTreeMap<Who, At>,
    rows: Vec<Row>,
    /// The positions of the rows that can still get more attempts.
    open: BTreeMap<Who, usize>,
    /// The index of the first refusal that does not fit on the page.
    over: Option<u64>,
}

impl Folding {
    /// Adds the next attempt, which is earlier than all previous ones.
    fn take(&mut self, refused: Refused) {
        let who = refused.who();
        let later = self.later.insert(who.clone(), refused.at);
        if later.is_some_and(|later| is_retry(refused.at, later)) {
            // If a retried attempt has no open row, its row is on the previous page, or this page is full.
            if let Some(place) = self.open.get(&who) {
                let row = &mut self.rows[*place];
                row.first_at = refused.at;
                row.tries += 1;
            }
            return;
        }
        self.open.remove(&who);
        if self.rows.len() < self.wanted {
            self.open.insert(who, self.rows.len());
            self.rows.push(Row::of(refused));
        } else {
            self.over.get_or_insert(refused.index);
        }
    }

    /// Whether the page is full and a refusal at `at` cannot belong to any of its rows.
    fn is_done(&self, at: At) -> bool {
        let is_open = |place: &usize| is_retry(at, self.rows[*place].first_at);
        self.over.is_some() && !self.open.values().any(is_open)
    }
}

/// The rows whose latest attempt is in a range of indexes, latest first, at most `wanted`.
pub(super) async fn rows(
    file: &StateFile,
    topics: Vec<Topic>,
    range: Range<u64>,
    filter: Filter<'_>,
    wanted: usize,
) -> Result<Found, ApiError> {
    let mut folding = Folding {
        wanted,
        later: BTreeMap::new(),
        rows: Vec::new(),
        open: BTreeMap::new(),
        over: None,
    };
    let mut rest = range;
    let (mut looked, mut is_first) = (0, true);
    loop {
        let part = read(file, &topics, rest.clone(), Order::NewestFirst).await?;
        if let (true, Some(newest)) = (is_first, part.first()) {
            folding.later = later(file, &topics, filter, newest).await?;
        }
        is_first = false;
        let is_last = part.len() < READ_AT_ONCE;
        for refused in part {
            (rest.end, looked) = (refused.index, looked + 1);
            if folding.is_done(refused.at) {
                return Ok(folding.found(None));
            }
            if filter.selects(&refused) {
                folding.take(refused);
            }
        }
        if is_last {
            return Ok(folding.found(None));
        }
        if looked >= LOOKED_MAX {
            return Ok(folding.found(Some(rest.end)));
        }
        tokio::task::yield_now().await;
    }
}

impl Folding {
    /// The rows. `stopped` is the position at which reading stopped early.
    fn found(self, stopped: Option<u64>) -> Found {
        // The next page starts with the refusal that did not fit.
        let over = self.over.map(|index| index + 1);
        Found {
            rows: self.rows,
            next: over.or(stopped),
        }
    }
}

/// Returns each holder's first attempt in the ten minutes after `newest`. Such an attempt shows that the holder's
/// earlier attempts belong to a row on the previous page.
async fn later(
    file: &StateFile,
    topics: &[Topic],
    filter: Filter<'_>,
    newest: &Refused,
) -> Result<BTreeMap<Who, At>, ApiError> {
    let mut found = BTreeMap::new();
    let mut rest = newest.index + 1..i64::MAX.unsigned_abs();
    let end = newest.at.after(RETRY_WITHIN);
    for _ in 0..LOOKED_MAX / READ_AT_ONCE {
        let part = read(file, topics, rest.clone(), Order::OldestFirst).await?;
        let is_last = part.len() < READ_AT_ONCE;
        for refused in part {
            if refused.at > end {
                return Ok(found);
            }
            rest.start = refused.index + 1;
            if filter.selects(&refused) {
                found.entry(refused.who()).or_insert(refused.at);
            }
        }
        if is_last {
            break;
        }
    }
    Ok(found)
}

/// The row to which a refusal belongs.
pub(super) async fn around(file: &StateFile, refused: &Refused) -> Result<Row, ApiError> {
    let topics = [Topic::RefusalsOf(refused.license)];
    let mut row = Row::of(refused.clone());
    for order in [Order::OldestFirst, Order::NewestFirst] {
        let mut rest = match order {
            Order::OldestFirst => refused.index + 1..i64::MAX.unsigned_abs(),
            Order::NewestFirst => 0..refused.index,
        };
        let mut edge = refused.at;
        'looking: for _ in 0..LOOKED_MAX / READ_AT_ONCE {
            let part = read(file, &topics, rest.clone(), order).await?;
            let is_last = part.len() < READ_AT_ONCE;
            for other in part {
                match order {
                    Order::OldestFirst => rest.start = other.index + 1,
                    Order::NewestFirst => rest.end = other.index,
                }
                if !is_retry(edge.min(other.at), edge.max(other.at)) {
                    break 'looking;
                }
                if other.who() == refused.who() {
                    edge = other.at;
                    row.tries += 1;
                    match order {
                        Order::OldestFirst => row.last = other,
                        Order::NewestFirst => row.first_at = other.at,
                    }
                }
            }
            if is_last {
                break;
            }
        }
    }
    Ok(row)
}

pub(super) async fn read(
    file: &StateFile,
    topics: &[Topic],
    range: Range<u64>,
    order: Order,
) -> Result<Vec<Refused>, ApiError> {
    let found = file.audit_about(topics.to_vec(), range, order, READ_AT_ONCE).await;
    let mut refused = Vec::new();
    for record in found.map_err(ApiError::internal)? {
        // Nothing is dropped here: every record with such a topic is a refusal.
        refused.extend(Refused::of(&record)?);
    }
    Ok(refused)
}

#[cfg(test)]
mod tests {
    use ledger::id::{HolderKey, LicenseId};
    use ledger::outcome::Rejection;
    use ledger::time::Span;
    use proptest::prelude::*;

    use super::*;

    fn refused(index: u64, minute: u64, holder: u8, other_reason: bool) -> Refused {
        let retry_after = Span::from_secs(1);
        let (limit, in_use) = (1, 1);
        Refused {
            index,
            at: At::from_ms(minute * 60_000),
            license: LicenseId::from_bytes([1; 16]),
            holder: HolderKey::from_bytes([holder; 16]),
            host: None,
            rejection: if other_reason {
                Rejection::HolderLimitReached {
                    limit,
                    in_use,
                    retry_after,
                }
            } else {
                Rejection::SeatLimitReached {
                    limit,
                    in_use,
                    retry_after,
                }
            },
        }
    }

    /// Some refusals in order, a few minutes apart.
    fn refusals() -> impl Strategy<Value = Vec<Refused>> {
        prop::collection::vec((0_u64..9, 0_u8..4, prop::bool::weighted(0.2)), 0..60).prop_map(|steps| {
            let mut minute = 100;
            let made = steps.into_iter().zip(0..).map(|((pause, holder, other), index)| {
                minute += pause;
                refused(index, minute, holder, other)
            });
            made.collect()
        })
    }

    /// The reference model: combines all refusals into rows, from the oldest on.
    fn forward(all: &[Refused]) -> Vec<Row> {
        let mut rows: Vec<Row> = Vec::new();
        for refused in all {
            let own = rows.iter_mut().rev().find(|row| row.last.who() == refused.who());
            match own {
                Some(row) if is_retry(row.last.at, refused.at) => {
                    row.last = refused.clone();
                    row.tries += 1;
                }
                _ => rows.push(Row::of(refused.clone())),
            }
        }
        rows.sort_by_key(|row| std::cmp::Reverse(row.last.index));
        rows
    }

    /// A page of the refusals before an index, as [`rows`] finds it.
    fn page(all: &[Refused], before: u64, wanted: usize) -> Found {
        let newest = all.iter().rfind(|refused| refused.index < before);
        let mut later = BTreeMap::new();
        for refused in all.iter().filter(|refused| refused.index >= before) {
            if newest.is_some_and(|newest| is_retry(newest.at, refused.at)) {
                later.entry(refused.who()).or_insert(refused.at);
            }
        }
        let mut folding = Folding {
            wanted,
            later,
            rows: Vec::new(),
            open: BTreeMap::new(),
            over: None,
        };
        for refused in all.iter().rev().filter(|refused| refused.index < before) {
            if folding.is_done(refused.at) {
                break;
            }
            folding.take(refused.clone());
        }
        folding.found(None)
    }

    proptest! {
        #[test]
        fn paging_returns_every_row_complete_and_exactly_once(all in refusals(), wanted in 1_usize..6) {
            let (mut found, mut before) = (Vec::new(), u64::MAX);
            loop {
                let page = page(&all, before, wanted);
                prop_assert!(page.rows.len() <= wanted);
                found.extend(page.rows);
                match page.next {
                    Some(next) => {
                        prop_assert!(next < before);
                        before = next;
                    }
                    None => break,
                }
            }
            prop_assert_eq!(found, forward(&all));
        }
    }
}
