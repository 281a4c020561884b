//! The hourly usage of a granted license: how the site adds it up, and how the vendor stores it.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::document::{Collection, DocumentKey};
use ledger::id::{DocumentId, LicenseId};
use ledger::time::{At, Hour, Span};
use ledger::version::Feature;
use raft::Cluster;
use serde::{Deserialize, Serialize};
use trust::UsedHour;
use usher_analytics::history::{Event, History, What};
use usher_node::documents::{self, Document, Stored, Transaction, id_of};

use super::granted_seats::GrantedSeats;

const HOUR_MS: u64 = 3_600_000;

/// The hours in one document.
pub(super) const BLOCK_HOURS: u32 = 30 * 24;

/// The number of documents per license. A new block overwrites the one from about two years before.
const BLOCKS: u32 = 26;

/// The usage of several pools together.
#[derive(Default)]
pub(super) struct Total {
    /// Each change of the seats in use.
    changes: Vec<(At, i64)>,
    hours: BTreeMap<u32, UsedHour>,
    /// The starts of hours, each with the peak of one pool. They stand in for erased sessions.
    pub(super) least: Vec<(At, u32)>,
}

impl Total {
    /// Adds a pool's usage. `activated` has the changes in its number of activations. Both sources are needed, because
    /// the pool may have had either kind of seat.
    pub(super) fn add(&mut self, pool: &History, activated: &[(At, i64)]) {
        let mut in_use = 0;
        let mut counts = [0, 0];
        let of_sessions = pool
            .steps()
            .into_iter()
            .map(|step| (step.at, 0, i64::from(step.in_use)));
        let of_activations = activated.iter().scan(0, |count, (at, change)| {
            *count += change;
            Some((*at, 1, *count))
        });
        let mut steps: Vec<_> = of_sessions.chain(of_activations).collect();
        steps.sort_by_key(|(at, ..)| *at);
        for (at, kind, count) in steps {
            counts[kind] = count;
            // The larger count is used instead of the sum, because a computer with a session has an activation too.
            let now = counts[0].max(counts[1]);
            self.changes.push((at, now - std::mem::replace(&mut in_use, now)));
        }
        for event in &pool.events {
            let hour = Hour::of(event.at).get();
            match event.what {
                What::Granted(..) => self.hour(hour).sessions += 1,
                What::Refused(..) => self.hour(hour).refused += 1,
                _ => {}
            }
        }
    }

    /// Returns the hours with usage up to `end`. A peak is that of all pools combined, which can be less than the sum
    /// of the pools' peaks.
    pub(super) fn hours(mut self, end: At, granted: &GrantedSeats) -> Vec<UsedHour> {
        let mut exceeded = BTreeMap::<u32, u32>::new();
        let least = std::mem::take(&mut self.least).into_iter();
        // The last moment of its hour compares such a peak with the most seats of that hour.
        let least = least.map(|(start, peak)| (start.after(Span::from_ms(HOUR_MS - 1)).min(end), peak));
        for (from, to, seats) in
            levels(std::mem::take(&mut self.changes), end).chain(least.map(|(at, peak)| (at, at, peak)))
        {
            for hour in Hour::of(from).get()..=Hour::of(to).get() {
                let used = self.hour(hour);
                used.peak = used.peak.max(seats);
                let start = start_of(used);
                let over = granted
                    .most(start, from.max(start))
                    .map_or(0, |most| seats.saturating_sub(most));
                let most = exceeded.entry(hour).or_default();
                *most = over.max(*most);
            }
        }
        let with_seats = |used: UsedHour| {
            let (start, over) = (start_of(&used), exceeded.get(&used.hour).filter(|over| **over > 0));
            let most = || granted.most(start, start.after(Span::from_ms(HOUR_MS - 1)));
            let seats = over.map(|over| used.peak - over).or_else(most);
            UsedHour { seats, ..used }
        };
        self.hours.into_values().map(with_seats).collect()
    }

    fn hour(&mut self, hour: u32) -> &mut UsedHour {
        self.hours.entry(hour).or_insert(UsedHour {
            hour,
            peak: 0,
            sessions: 0,
            refused: 0,
            seats: None,
        })
    }
}

/// Adds up `changes` over time, and returns the intervals in which the sum is positive: the first moment, the last
/// moment, and the sum.
pub(super) fn levels(mut changes: Vec<(At, i64)>, end: At) -> impl Iterator<Item = (At, At, u32)> {
    // Within one millisecond, releases count first.
    changes.sort_unstable();
    let (mut changes, mut sum) = (changes.into_iter().peekable(), 0_i64);
    let levels = std::iter::from_fn(move || {
        let (from, change) = changes.next()?;
        sum += change;
        Some((
            from,
            changes.peek().map_or(end, |(at, _)| *at),
            u32::try_from(sum.max(0)).unwrap_or(u32::MAX),
        ))
    });
    levels.filter(|(.., sum)| *sum > 0)
}

/// Imported hours with their peaks, sessions and refusals.
#[derive(Default, Serialize, Deserialize)]
struct Block {
    hours: BTreeMap<u32, [u32; 3]>,
    /// By how many the use exceeded the seats, for the hours in which it did. Stored since cluster version 6.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    exceeded: BTreeMap<u32, u32>,
}

impl Document for Block {
    const COLLECTION: Collection = Collection::named("site_usage");
}

fn block_id(license: LicenseId, block: u32) -> DocumentId {
    id_of(&[&license.to_string(), &(block % BLOCKS).to_string()])
}

/// Stores the hours of one block. No number is lowered, so reports may overlap and be imported in any order.
pub(super) fn import(ledger: &Ledger, license: LicenseId, number: u32, hours: &[UsedHour]) -> Transaction {
    let id = block_id(license, number);
    let (revision, block) = documents::get::<Block>(ledger, id)
        .map(|stored| (stored.revision, stored.value))
        .unzip();
    let mut block = block.unwrap_or_default();
    for used in hours {
        let known = block.hours.entry(used.hour).or_default();
        *known = [
            known[0].max(used.peak),
            known[1].max(used.sessions),
            known[2].max(used.refused),
        ];
        let over = used.seats.map_or(0, |seats| used.peak.saturating_sub(seats));
        if over > 0 && ledger.supports(Feature::Past) {
            let known = block.exceeded.entry(used.hour).or_default();
            *known = over.max(*known);
        }
    }
    let newest = block.hours.keys().next_back().map(|hour| hour / BLOCK_HOURS);
    block.hours.retain(|hour, _| Some(hour / BLOCK_HOURS) == newest);
    block.exceeded.retain(|hour, _| block.hours.contains_key(hour));
    let mut transaction = Transaction::default();
    transaction.put(id, revision, &block);
    transaction
}

/// The imported hours of a license, in no order. An hour has its seats only if its peak exceeded them.
pub(crate) fn imported(cluster: &Cluster, license: LicenseId) -> Vec<UsedHour> {
    let key = |block| DocumentKey {
        collection: Block::COLLECTION,
        id: block_id(license, block),
    };
    let keys: Vec<_> = (0..BLOCKS).map(key).collect();
    let rows: Vec<_> = cluster.ledger(|ledger| keys.iter().filter_map(|key| ledger.document(*key).cloned()).collect());
    let hours = |Block { hours, exceeded }| {
        hours
            .into_iter()
            .map(move |(hour, [peak, sessions, refused])| UsedHour {
                hour,
                peak,
                sessions,
                refused,
                seats: exceeded.get(&hour).map(|over| peak.saturating_sub(*over)),
            })
    };
    let blocks = rows.iter().filter_map(Stored::<Block>::decode);
    blocks.flat_map(|block| hours(block.value)).collect()
}

/// Adds imported hours to a history, as if each peak had lasted the whole hour.
pub(crate) fn add_to(history: &mut History, hours: &[UsedHour]) {
    for used in hours {
        let from = start_of(used).max(history.period.from);
        let to = start_of(used).after(Span::from_ms(HOUR_MS)).min(history.period.to);
        if from < to {
            let event = |at, in_use, refused| Event {
                at,
                what: What::AtSite { in_use, refused },
            };
            history.events.extend([
                event(from, used.peak, used.refused),
                event(At::from_ms(to.ms() - 1), 0, 0),
            ]);
        }
    }
    history.events.sort_by_key(|event| event.at);
}

pub fn start_of(used: &UsedHour) -> At {
    At::from_ms(u64::from(used.hour) * HOUR_MS)
}

#[cfg(test)]
mod tests {
    use ledger::id::{HolderKey, SessionNo};
    use usher_analytics::history::Period;
    use usher_analytics::peaks::peaks;

    use super::*;

    const fn minute(minutes: u64) -> At {
        At::from_ms(minutes * 60_000)
    }

    fn history(events: Vec<Event>) -> History {
        History {
            period: Period {
                from: minute(0),
                to: minute(300),
            },
            limit: 5,
            opening: Vec::new(),
            events,
            complete: true,
            gaps: Vec::new(),
            kept_from: None,
            erased_at: None,
            seats_while_valid: None,
        }
    }

    #[test]
    fn the_vendor_sees_the_peaks_of_all_pools_together() {
        let (no, holder, mut total) = (SessionNo::new(1), HolderKey::from_bytes([1; 16]), Total::default());
        for (from, to) in [(20, 200), (10, 20), (70, 80)] {
            let events = [(from, What::Granted(no, holder)), (to, What::Ended(no))];
            total.add(
                &history(events.map(|(at, what)| Event { at: minute(at), what }).into()),
                &[],
            );
        }
        let mut vendor = history(Vec::new());
        add_to(&mut vendor, &total.hours(minute(300), &GrantedSeats(BTreeMap::new())));
        assert_eq!(
            peaks(&vendor).iter().map(|hour| hour.peak).collect::<Vec<_>>(),
            [1, 2, 1, 1, 0]
        );
    }

    #[test]
    fn use_is_compared_with_the_seats_of_its_time() {
        let used = [(10, 4), (20, -4), (70, 3), (80, -3), (100, 5), (190, -5)];
        let total = Total {
            changes: used.map(|(at, change)| (minute(at), change)).into(),
            ..Total::default()
        };
        let granted = [(0, 2), (90, 6), (130, 4)].map(|(at, seats)| (minute(at), seats));
        let hours = total.hours(minute(300), &GrantedSeats(granted.into()));
        let over = hours.iter().map(|it| it.peak.saturating_sub(it.seats.unwrap()));
        assert_eq!(over.collect::<Vec<_>>(), [2, 1, 0, 1]);
    }
}
