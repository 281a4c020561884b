//! Which backups are deleted after a new one was made.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;
use std::ops::Bound::{Excluded, Unbounded};

use jiff::SignedDuration;

use crate::{Error, Listed, Locked, Manifest, Name, Receipt, Store};

/// A file without a receipt counts as abandoned at this age, because no node takes this long to write a backup.
const ABANDONED_AFTER: SignedDuration = SignedDuration::from_hours(24);

/// Which backups are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retention {
    /// Keep this many of the newest backups.
    pub last: NonZeroUsize,
    /// Keep the newest backup of each day (UTC), for this many days. Days without a backup do not count, so an outage
    /// or a jump of the clock deletes nothing.
    pub days: usize,
}

impl Retention {
    /// Deletes the expired backups after the backup `new` has succeeded. An expired backup stays if it has audit
    /// records that the next backup lacks. Two kinds are neither counted nor deleted: those in `kept`, which may have
    /// changes that the ledger has lost, and those that another epoch made while this one ran.
    pub async fn apply(self, store: &Store, new: Name, kept: &[Name]) -> Result<(), Error> {
        let own = store.receipt(new).await?.manifest;
        let mut listed = store.list().await?;
        listed.retain(|backup| backup.name.cluster == new.cluster && !kept.contains(&backup.name));
        let mut audit_missing = BTreeMap::new();
        for backup in listed.iter().filter(|backup| backup.is_good) {
            if let Ok(Receipt { manifest, .. }) = store.receipt(backup.name).await
                && (manifest.shares_epoch_with(&own) || manifest.precedes_epoch_of(&own))
            {
                audit_missing.insert(backup.name, manifest.audit_missing);
            }
        }
        listed.retain(|backup| !backup.is_good || audit_missing.contains_key(&backup.name));
        let mut unreadable = None;
        // Delete the oldest first. A bucket's retention policy may refuse to delete the newer backups, which ends this
        // loop.
        for old in self.expired(&listed, new).iter().rev() {
            let mut later = audit_missing.range((Excluded(old.name), Unbounded));
            let next_lacks = later.next().map_or(own.audit_missing, |(_, missing)| *missing);
            let may_go = match audit_missing.get(&old.name) {
                Some(lacks) => *lacks >= next_lacks,
                // An unreadable file is kept. Its error is returned at the end, so that the newer backups are still
                // deleted.
                None => is_leftover(store, old.name, &own).await.unwrap_or_else(|error| {
                    unreadable.get_or_insert(error);
                    false
                }),
            };
            if may_go {
                store.remove(old.name).await?;
            }
        }
        unreadable.map_or(Ok(()), Err)
    }

    /// Returns the backups that have expired after the backup `new` has succeeded. `listed` has the newest first. Only
    /// earlier backups of the same cluster are considered.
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
        // A file without a receipt may be a complete backup that a person copied here. It is therefore deleted only
        // when it is older than every good backup that is kept.
        if days.len() >= self.days {
            let is_abandoned = |backup: &Listed| oldest_kept.duration_since(backup.name.at) > ABANDONED_AFTER;
            expired.extend(unfinished.into_iter().filter(is_abandoned));
        }
        expired
    }
}

/// Whether a file without a receipt may be deleted: it has the same epoch as the manifest `own`, or is cut off before
/// its manifest ends.
async fn is_leftover(store: &Store, name: Name, own: &Manifest) -> Result<bool, Error> {
    match Locked::open(store, &name.to_string()).await {
        Ok(file) => Ok(file.manifest().shares_epoch_with(own)),
        Err(Error::NotABackup | Error::Damaged(_)) => Ok(true),
        Err(Error::NewerFormat(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use ledger::id::ClusterId;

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
