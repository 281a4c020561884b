//! Which backups are deleted after a new one was made.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;

use jiff::SignedDuration;

use crate::{Error, Listed, Name, Store};

/// No node is still writing a backup of this age.
const ABANDONED_AFTER: SignedDuration = SignedDuration::from_hours(24);

/// Which backups are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retention {
    /// This many of the newest.
    pub last: NonZeroUsize,
    /// The newest of each of this many days (UTC). Days without a backup do not count, so an outage or a jump of the
    /// clock deletes nothing.
    pub days: usize,
}

impl Retention {
    /// Deletes the backups that have expired now that `new` is good, except those with data that the next one lacks.
    pub async fn apply(self, store: &Store, new: Name) -> Result<(), Error> {
        let listed = store.list().await?;
        // The oldest first: a bucket may still protect the newer ones.
        for old in self.expired(&listed, new).iter().rev() {
            let follows = |next: &&Listed| next.is_good && next.name.cluster == new.cluster && next.name > old.name;
            let next = listed.iter().rfind(follows).map_or(new, |next| next.name);
            if !old.is_good || is_superseded(store, old.name, next).await {
                store.remove(old.name).await?;
            }
        }
        Ok(())
    }

    /// The backups that are too old now that `new` is good. `listed` has the newest first. Only earlier backups of the same cluster
    /// are considered.
    fn expired(self, listed: &[Listed], new: Name) -> Vec<Listed> {
        let day = |name: Name| name.at.as_second().div_euclid(86_400);
        let is_earlier = |name: Name| name.cluster == new.cluster && name.at <= new.at && name != new;
        let earlier = listed.iter().filter(|backup| is_earlier(backup.name));
        let (good, unfinished): (Vec<Listed>, Vec<Listed>) = earlier.partition(|backup| backup.is_good);
        let (mut days, mut oldest_kept, mut expired) = (BTreeSet::from([day(new)]), new.at, Vec::new());
        for (newer, backup) in (1..).zip(good) {
            let is_daily = days.insert(day(backup.name)) && days.len() <= self.days;
            if is_daily || newer < self.last.get() {
                oldest_kept = backup.name.at;
            } else {
                expired.push(backup);
            }
        }
        // A file without a receipt may be a whole backup that a person copied here, so it stays as long as a good one could.
        if days.len() >= self.days {
            let is_abandoned = |backup: &Listed| oldest_kept.duration_since(backup.name.at) > ABANDONED_AFTER;
            expired.extend(unfinished.into_iter().filter(is_abandoned));
        }
        expired
    }
}

/// Whether `next` is known to continue `old`. A restore or recovery between them may have lost changes, and a new node may
/// have lacked audit records.
async fn is_superseded(store: &Store, old: Name, next: Name) -> bool {
    let (Ok(old), Ok(next)) = (store.receipt(old).await, store.receipt(next).await) else {
        return false;
    };
    old.manifest.epoch == next.manifest.epoch && old.manifest.audit_missing >= next.manifest.audit_missing
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use licensing::id::ClusterId;

    use super::*;

    fn backup(hour: i64, cluster: u8, is_good: bool) -> Listed {
        let name = Name {
            at: Timestamp::from_second(hour * 3_600).unwrap(),
            cluster: ClusterId::from_bytes([cluster; 16]),
            random: 0,
        };
        Listed {
            name,
            bytes: 1,
            is_good,
        }
    }

    fn expired_hours(last: usize, days: usize, listed: &[Listed], now: i64) -> Vec<i64> {
        let last = NonZeroUsize::new(last).unwrap();
        let expired = Retention { last, days }.expired(listed, backup(now, 1, true).name);
        expired
            .iter()
            .map(|backup| backup.name.at.as_second() / 3_600)
            .collect()
    }

    #[test]
    fn the_newest_and_one_of_each_day_are_kept_even_after_a_long_gap() {
        let listed = [9_003, 9_002, 9_001, 50, 49, 30, 25, 3].map(|hour| backup(hour, 1, true));
        assert_eq!(expired_hours(2, 3, &listed, 9_003), [9_001, 49, 25, 3]);
    }

    #[test]
    fn foreign_future_and_unfinished_backups_do_not_displace_good_ones() {
        let listed = [
            backup(500, 1, true),
            backup(100, 1, true),
            backup(99, 1, false),
            backup(98, 2, true),
            backup(97, 1, true),
            backup(96, 1, true),
            backup(2, 2, true),
            backup(1, 1, false),
        ];
        assert_eq!(expired_hours(2, 0, &listed, 100), [96, 1]);
        assert_eq!(expired_hours(2, 30, &listed, 100), [96]);
    }
}
