//! All indexes of one list: how they are built, and how they are kept up to date with the ledger.
//!
//! A call can be cancelled at any `await`. The next call therefore continues an incomplete index, and changes leave the
//! backlog only after they are applied. Reading a row twice does no harm.

use ledger::Ledger;
use ledger::time::At;
use raft::Cluster;

use super::backlog::Backlog;
use super::column::{Column, Outdated};
use super::groups::Groups;
use super::order::{Pause, Sorted};
use super::sequence::{Rows, Sequence, Slot};
use super::trigrams::{Filter, Trigrams};
use crate::http::sort_key::SortKey;

/// How many rows are indexed before the task yields. It is small, because some rows are decoded under the ledger's
/// lock.
const ROWS_PER_STEP: usize = 128;

pub(super) struct Table<C: Column> {
    is_loaded: bool,
    /// While the table is loading: the last id that was read.
    loaded_to: Option<C::Id>,
    backlog: Backlog,
    /// The cluster clock at the last update of the indexes.
    followed_at: At,
    /// The id of each slot.
    pub(super) ids: Vec<C::Id>,
    by_id: Sequence,
    /// The slots in use.
    pub(super) rows: Rows,
    free: Vec<Slot>,
    orders: Vec<(C, Built<Sorted>)>,
    groups: Vec<(C, Built<Groups>)>,
    trigrams: Option<Built<Trigrams>>,
}

impl<C: Column> Default for Table<C> {
    fn default() -> Self {
        Self {
            is_loaded: false,
            loaded_to: None,
            backlog: Backlog::new(None),
            followed_at: At::default(),
            ids: Vec::new(),
            by_id: Sequence::default(),
            rows: Rows::new(),
            free: Vec::new(),
            orders: Vec::new(),
            groups: Vec::new(),
            trigrams: None,
        }
    }
}

impl<C: Column> Table<C> {
    /// Assigns a slot to every row, unless the table is already loaded.
    pub(super) async fn load(&mut self, cluster: &Cluster) {
        if self.loaded_to.is_none() && !self.is_loaded {
            self.backlog = Backlog::new(Some(cluster.ledger(|ledger| ledger.recent_changes().end())));
        }
        while !self.is_loaded {
            let ids: Vec<_> = cluster.ledger(|ledger| C::ids(ledger, self.loaded_to).take(ROWS_PER_STEP).collect());
            (self.is_loaded, self.loaded_to) = (ids.len() < ROWS_PER_STEP, ids.last().copied());
            for id in ids {
                if self.slot(id).is_none() {
                    self.add(id);
                }
            }
            self.backlog.pause(cluster).await;
        }
    }

    /// Re-reads the rows that have changed, through a command or the passage of time. Drops all indexes if some of the
    /// ledger's changes were missed, or if the cluster clock was set back.
    pub(super) async fn follow(&mut self, cluster: &Cluster) {
        let now = cluster.ledger(Ledger::at);
        let Some(changes) = self.backlog.begin(cluster).filter(|_| now >= self.followed_at) else {
            *self = Self::default();
            return;
        };
        self.followed_at = now;
        let columns = self.orders.iter().map(|(column, _)| *column);
        let columns: Vec<C> = columns.chain(self.groups.iter().map(|(column, _)| *column)).collect();
        let timers = self
            .groups
            .iter()
            .filter_map(|(column, _)| find(&self.orders, column.changes_at()?));
        let due = timers.flat_map(|timer| timer.index.within(0..=now.ms()));
        let mut outdated: Vec<_> = due.map(|slot| self.ids[slot as usize]).collect();
        for changes in changes.chunks(ROWS_PER_STEP) {
            cluster.ledger(|ledger| {
                for change in changes {
                    self.add_outdated(C::outdated_by(ledger, *change), &mut outdated);
                    for column in &columns {
                        self.add_outdated(column.also_outdated_by(ledger, *change), &mut outdated);
                    }
                }
            });
            self.backlog.pause(cluster).await;
        }
        outdated.sort_unstable();
        outdated.dedup();
        for ids in outdated.chunks(ROWS_PER_STEP) {
            cluster.ledger(|ledger| ids.iter().for_each(|id| self.refresh(ledger, *id)));
            self.backlog.pause(cluster).await;
        }
        self.backlog.finish();
    }

    fn add_outdated(&mut self, outdated: Outdated<C>, ids: &mut Vec<C::Id>) {
        match outdated {
            Outdated::None => {}
            Outdated::One(id) => ids.push(id),
            Outdated::Many(more) => ids.extend(more),
            Outdated::Columns(is_outdated) => {
                self.orders.retain(|(column, _)| !is_outdated(*column));
                self.groups.retain(|(column, _)| !is_outdated(*column));
            }
        }
    }

    fn refresh(&mut self, ledger: &Ledger, id: C::Id) {
        let slot = self.slot(id).unwrap_or_else(|| self.add(id));
        let exists = C::exists(ledger, id);
        // For a slow column, only remove the old value now, and read the new one when a call needs it. Removing it also
        // keeps an elapsed `changes_at` time from triggering a second refresh.
        let key = |column: &C, unread: &mut Rows| {
            if exists && column.is_slow() {
                unread.insert(slot);
                return None;
            }
            column.key(ledger, id).filter(|_| exists)
        };
        for (column, Built { index, unread }) in &mut self.orders {
            index.set(&self.ids, slot, key(column, unread).as_ref());
        }
        for (column, Built { index, unread }) in &mut self.groups {
            index.set(slot, key(column, unread).as_ref());
        }
        if let Some(trigrams) = &mut self.trigrams {
            trigrams.index.add(slot, &filter::<C>(ledger, id));
        }
        if !exists {
            self.by_id.remove(slot, |other| self.ids[other as usize].cmp(&id));
            self.rows.remove(slot);
            self.free.push(slot);
        }
    }

    pub(super) fn slot(&self, id: C::Id) -> Option<Slot> {
        self.by_id.find(|slot| self.ids[slot as usize].cmp(&id))
    }

    fn add(&mut self, id: C::Id) -> Slot {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.ids.push(id);
            Slot::try_from(self.ids.len() - 1).expect("all rows are in memory")
        });
        self.ids[slot as usize] = id;
        self.by_id.insert(slot, |other| self.ids[other as usize].cmp(&id));
        self.rows.insert(slot);
        slot
    }

    /// Returns the sort order for a column, building it if necessary, and the id of each slot.
    pub(super) async fn sorted(&mut self, cluster: &Cluster, column: C) -> (&Sorted, &[C::Id]) {
        let read = |slots: &[Slot]| values(cluster, &self.ids, slots, |ledger, id| column.key(ledger, id));
        let keep = |sorted: &mut Sorted, slot, key: Option<SortKey>| sorted.set_unplaced(&self.ids, slot, key.as_ref());
        let sorted = entry(&mut self.orders, column, &self.rows);
        while sorted.step(&self.rows, read, keep) {
            self.backlog.pause(cluster).await;
        }
        sorted.index.place_all(&self.ids, (&mut self.backlog, cluster)).await;
        (&sorted.index, &self.ids)
    }

    pub(super) async fn groups(&mut self, cluster: &Cluster, column: C) -> &Groups {
        // Index the times of the next changes first. Otherwise a value that changes between the two scans would be
        // missed.
        if let Some(timer) = column.changes_at() {
            self.sorted(cluster, timer).await;
        }
        let read = |slots: &[Slot]| values(cluster, &self.ids, slots, |ledger, id| column.key(ledger, id));
        let keep = |groups: &mut Groups, slot, key: Option<SortKey>| groups.set(slot, key.as_ref());
        let groups = entry(&mut self.groups, column, &self.rows);
        while groups.step(&self.rows, read, keep) {
            self.backlog.pause(cluster).await;
        }
        &groups.index
    }

    pub(super) async fn trigrams(&mut self, cluster: &Cluster) -> &Trigrams {
        let read = |slots: &[Slot]| values(cluster, &self.ids, slots, filter::<C>);
        let keep = |trigrams: &mut Trigrams, slot, filter| trigrams.add(slot, &filter);
        let trigrams = self.trigrams.get_or_insert_with(|| Built::new(&self.rows));
        while trigrams.step(&self.rows, read, keep) {
            self.backlog.pause(cluster).await;
        }
        &trigrams.index
    }
}

impl Pause for (&mut Backlog, &Cluster) {
    fn pause(&mut self) -> impl Future<Output = ()> + Send {
        self.0.pause(self.1)
    }
}

/// An index that may still be incomplete. It receives updates from the moment it is created.
struct Built<T> {
    index: T,
    /// The rows whose values are missing or outdated. Some of these rows may no longer exist.
    unread: Rows,
}

impl<T: Default> Built<T> {
    fn new(rows: &Rows) -> Self {
        Self {
            index: T::default(),
            unread: rows.clone(),
        }
    }

    /// Reads the values of some unread rows, and adds each with `keep`. Returns whether any row was unread.
    fn step<V>(&mut self, rows: &Rows, read: impl Fn(&[Slot]) -> Vec<V>, keep: impl Fn(&mut T, Slot, V)) -> bool {
        let mut slots: Vec<Slot> = self.unread.iter().take(ROWS_PER_STEP).collect();
        let Some(&last) = slots.last() else { return false };
        slots.retain(|slot| rows.contains(*slot));
        for (slot, value) in slots.iter().zip(read(&slots)) {
            keep(&mut self.index, *slot, value);
        }
        self.unread.remove_range(..=last);
        true
    }
}

fn values<K: Copy, V>(cluster: &Cluster, ids: &[K], slots: &[Slot], read: impl Fn(&Ledger, K) -> V) -> Vec<V> {
    cluster.ledger(|ledger| slots.iter().map(|slot| read(ledger, ids[*slot as usize])).collect())
}

fn entry<'a, C: Column, T: Default>(indexes: &'a mut Vec<(C, Built<T>)>, wanted: C, rows: &Rows) -> &'a mut Built<T> {
    let at = indexes
        .iter()
        .position(|(column, _)| *column == wanted)
        .unwrap_or_else(|| {
            indexes.push((wanted, Built::new(rows)));
            indexes.len() - 1
        });
    &mut indexes[at].1
}

fn find<C: Column, T>(indexes: &[(C, T)], wanted: C) -> Option<&T> {
    indexes
        .iter()
        .find_map(|(column, index)| (*column == wanted).then_some(index))
}

fn filter<C: Column>(ledger: &Ledger, id: C::Id) -> Filter {
    let mut filter = Filter::default();
    C::texts(ledger, id, |text| filter.add(text));
    filter
}
