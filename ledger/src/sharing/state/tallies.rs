//! How much of each counter is used: in total, and under each rule.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::id::HolderKey;
use crate::sharing::{Charge, Counter, Counting, RuleKey};

/// One of the sums in which a counter's use is tracked.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Bucket {
    Total(Counter),
    /// The use under a reservation or a maximum.
    Rule(RuleKey),
    /// The use of one user, host or project under an `Effect::MaximumEach`.
    Each(RuleKey, Arc<str>),
}

impl Bucket {
    /// The buckets that count a charge.
    pub(crate) fn of(charge: &Charge) -> impl Iterator<Item = Self> {
        let total = charge.takes_amount().then(|| Self::Total(charge.counter.clone()));
        let reserve = charge.reserve.filter(|_| charge.count > 0).map(Self::Rule);
        total.into_iter().chain(reserve).chain(Self::maxima_of(charge))
    }

    /// The buckets of the maxima that limit a charge.
    pub(crate) fn maxima_of(charge: &Charge) -> impl Iterator<Item = Self> {
        let each = charge.each.clone().map(|(rule, value)| Self::Each(rule, value));
        charge.maximum.map(Self::Rule).into_iter().chain(each)
    }

    pub(crate) fn counts(&self, charge: &Charge) -> bool {
        match self {
            Self::Total(counter) => charge.counter == *counter,
            Self::Rule(rule) => charge.count > 0 && [charge.reserve, charge.maximum].contains(&Some(*rule)),
            Self::Each(rule, value) => charge.each.as_ref().is_some_and(|(own, of)| (own, of) == (rule, value)),
        }
    }

    pub(crate) const fn rule(&self) -> Option<RuleKey> {
        match self {
            Self::Total(_) => None,
            Self::Rule(rule) | Self::Each(rule, _) => Some(*rule),
        }
    }
}

/// One holder's charges with `Counting::Largest`, in ascending order, each with its reservation.
type Share = Vec<(u32, Option<RuleKey>)>;

#[derive(Debug, Default, PartialEq, Eq)]
struct Tally {
    used: u64,
    shares: BTreeMap<HolderKey, Share>,
    /// The holders whose charges use different reservations, each with its largest charge per reservation.
    mixed: BTreeMap<HolderKey, Share>,
}

/// The use of all buckets of a license.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Tallies(BTreeMap<Bucket, Tally>);

impl Tallies {
    pub(crate) const NONE: &Self = &Self(BTreeMap::new());

    pub(crate) fn used(&self, bucket: &Bucket) -> u64 {
        self.0.get(bucket).map_or(0, |tally| tally.used)
    }

    /// A holder's charges with `Counting::Largest` in a bucket.
    pub(crate) fn share(&self, bucket: &Bucket, holder: HolderKey) -> &[(u32, Option<RuleKey>)] {
        let share = self.0.get(bucket).and_then(|tally| tally.shares.get(&holder));
        share.map_or(&[], Vec::as_slice)
    }

    /// For each holder that uses a counter under different reservations: its largest charge per reservation.
    pub(crate) fn mixed(&self, counter: &Counter) -> impl Iterator<Item = &Share> {
        let tally = self.0.get(&Bucket::Total(counter.clone()));
        tally.into_iter().flat_map(|tally| tally.mixed.values())
    }

    pub(crate) fn add(&mut self, holder: HolderKey, charge: &Charge) {
        for bucket in Bucket::of(charge) {
            let tally = self.0.entry(bucket).or_default();
            tally.used += u64::from(match charge.counting {
                Counting::Sum => charge.count,
                Counting::Largest => {
                    let (share, entry) = (tally.shares.entry(holder).or_default(), (charge.count, charge.reserve));
                    let before = largest(share);
                    share.insert(share.partition_point(|other| *other < entry), entry);
                    let growth = largest(share) - before;
                    tally.record_mixed(holder, charge);
                    growth
                }
            });
        }
    }

    /// Removes a charge that was added.
    pub(crate) fn remove(&mut self, holder: HolderKey, charge: &Charge) {
        for bucket in Bucket::of(charge) {
            let Some(tally) = self.0.get_mut(&bucket) else { continue };
            tally.used -= u64::from(match charge.counting {
                Counting::Sum => charge.count,
                Counting::Largest => tally.remove_share(holder, charge),
            });
            if tally.used == 0 {
                self.0.remove(&bucket);
            }
        }
    }
}

impl Tally {
    /// Removes a charge with `Counting::Largest`. Returns by how much the holder's use falls.
    fn remove_share(&mut self, holder: HolderKey, charge: &Charge) -> u32 {
        let Some(share) = self.shares.get_mut(&holder) else {
            return 0;
        };
        let before = largest(share);
        if let Ok(place) = share.binary_search(&(charge.count, charge.reserve)) {
            share.remove(place);
        }
        let after = largest(share);
        if share.is_empty() {
            self.shares.remove(&holder);
        }
        self.record_mixed(holder, charge);
        before - after
    }

    /// Updates `mixed` after a charge was added or removed.
    fn record_mixed(&mut self, holder: HolderKey, charge: &Charge) {
        let share = self.shares.get(&holder).map_or(&[][..], Vec::as_slice);
        // A holder that is not in `mixed` had only one reservation so far. At least one end of its list is an old
        // charge, so comparing both ends shows whether that is still so.
        let is_alike = share
            .first()
            .into_iter()
            .chain(share.last())
            .all(|(_, rule)| *rule == charge.reserve);
        if is_alike && !self.mixed.contains_key(&holder) {
            return;
        }
        match largest_by_reservation(share.iter().copied()) {
            largest if largest.len() > 1 => self.mixed.insert(holder, largest),
            _ => self.mixed.remove(&holder),
        };
    }
}

/// The largest of the charges per reservation. Charges without a reservation form one more group.
pub(crate) fn largest_by_reservation(charges: impl Iterator<Item = (u32, Option<RuleKey>)>) -> Share {
    let mut largest = Share::new();
    for (count, rule) in charges {
        match largest.iter_mut().find(|(_, own)| *own == rule) {
            Some((most, _)) => *most = count.max(*most),
            None => largest.push((count, rule)),
        }
    }
    largest
}

fn largest(share: &Share) -> u32 {
    share.last().map_or(0, |(count, _)| *count)
}
