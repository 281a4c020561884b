//! All indexes of one list: how they are built, and how they follow the ledger.
//!
//! A call can be cancelled at each `await`. An index is therefore added only when it is complete, and the position
//! advances only after its changes are applied. Reading a row twice does no harm.

use licensing::ledger::{ChangePosition, Ledger};
use raft::Cluster;
use tokio::task::yield_now;

use super::column::{Column, Outdated};
use super::groups::Groups;
use super::order::Sorted;
use super::sequence::{Rows, Sequence, Slot};
use super::trigrams::{Filter, Trigrams};

/// Rows that are indexed before other tasks run. Some must be decoded while the ledger is locked.
const ROWS_PER_STEP: usize = 128;

pub(super) struct Table<C: Column> {
    /// The changes that are applied; `None` until the rows are loaded.
    position: Option<ChangePosition>,
    /// The id of each slot.
    pub(super) ids: Vec<C::Id>,
    by_id: Sequence,
    /// The slots in use.
    pub(super) rows: Rows,
    free: Vec<Slot>,
    orders: Vec<(C, Sorted)>,
    groups: Vec<(C, Groups)>,
    trigrams: Option<Trigrams>,
}

impl<C: Column> Default for Table<C> {
    fn default() -> Self {
        Self {
            position: None,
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
    /// Gives every row a slot, unless that is done.
    pub(super) async fn load(&mut self, cluster: &Cluster) {
        if self.position.is_some() {
            return;
        }
        let mut table = Self {
            position: Some(cluster.ledger(|ledger| ledger.recent_changes().end())),
            ..Self::default()
        };
        loop {
            let after = table.ids.last().copied();
            let ids: Vec<_> = cluster.ledger(|ledger| C::ids(ledger, after).take(ROWS_PER_STEP).collect());
            if ids.is_empty() {
                break;
            }
            for id in ids {
                table.add(id);
            }
            yield_now().await;
        }
        *self = table;
    }

    /// Reads the rows again that commands or time have changed. If the ledger has not kept all changes, everything is
    /// dropped.
    pub(super) async fn follow(&mut self, cluster: &Cluster) {
        let Some(position) = self.position else { return };
        let recent = cluster.ledger(|ledger| {
            let recent = ledger.recent_changes();
            Some((recent.since(position)?.collect::<Vec<_>>(), recent.end(), ledger.at()))
        });
        let Some((changes, end, now)) = recent else {
            *self = Self::default();
            return;
        };
        let timers = self
            .groups
            .iter()
            .filter_map(|(column, _)| find(&self.orders, column.changes_at()?));
        let due = timers.flat_map(|timer| timer.within(0..=now.ms()));
        let mut outdated: Vec<_> = due.map(|slot| self.ids[slot as usize]).collect();
        for changes in changes.chunks(ROWS_PER_STEP) {
            cluster.ledger(|ledger| {
                for change in changes {
                    self.note(C::outdated_by(ledger, *change), &mut outdated);
                }
            });
            yield_now().await;
        }
        outdated.sort_unstable();
        outdated.dedup();
        for ids in outdated.chunks(ROWS_PER_STEP) {
            cluster.ledger(|ledger| ids.iter().for_each(|id| self.refresh(ledger, *id)));
            yield_now().await;
        }
        self.position = Some(end);
    }

    fn note(&mut self, outdated: Outdated<C>, ids: &mut Vec<C::Id>) {
        match outdated {
            Outdated::None => {}
            Outdated::One(id) => ids.push(id),
            Outdated::Many(more) => ids.extend(more),
            Outdated::Columns(columns) => {
                self.orders.retain(|(column, _)| !columns.contains(column));
                self.groups.retain(|(column, _)| !columns.contains(column));
            }
        }
    }

    fn refresh(&mut self, ledger: &Ledger, id: C::Id) {
        let slot = self.slot(id).unwrap_or_else(|| self.add(id));
        let exists = C::exists(ledger, id);
        let key = |column: &C| column.key(ledger, id).filter(|_| exists);
        for (column, sorted) in &mut self.orders {
            sorted.set(&self.ids, slot, key(column).as_ref());
        }
        for (column, groups) in &mut self.groups {
            groups.set(slot, key(column).as_ref());
        }
        if let Some(trigrams) = &mut self.trigrams {
            trigrams.add(slot, &filter::<C>(ledger, id));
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

    /// The order of a column, with the id of each slot.
    pub(super) async fn sorted(&mut self, cluster: &Cluster, column: C) -> (&Sorted, &[C::Id]) {
        if find(&self.orders, column).is_none() {
            let mut sorted = Sorted::default();
            let read = |ledger: &Ledger, id| column.key(ledger, id);
            self.scan(cluster, read, |slot, key| sorted.set(&self.ids, slot, key.as_ref()))
                .await;
            self.orders.push((column, sorted));
        }
        (find(&self.orders, column).expect("it was added above"), &self.ids)
    }

    pub(super) async fn groups(&mut self, cluster: &Cluster, column: C) -> &Groups {
        if find(&self.groups, column).is_none() {
            // The times are read first, so that no change falls between the two scans.
            if let Some(timer) = column.changes_at() {
                self.sorted(cluster, timer).await;
            }
            let mut groups = Groups::default();
            let read = |ledger: &Ledger, id| column.key(ledger, id);
            self.scan(cluster, read, |slot, key| groups.set(slot, key.as_ref()))
                .await;
            self.groups.push((column, groups));
        }
        find(&self.groups, column).expect("it was added above")
    }

    pub(super) async fn trigrams(&mut self, cluster: &Cluster) -> &Trigrams {
        let mut trigrams = Trigrams::default();
        if self.trigrams.is_none() {
            self.scan(cluster, filter::<C>, |slot, filter| trigrams.add(slot, &filter))
                .await;
        }
        self.trigrams.get_or_insert(trigrams)
    }

    /// Reads a value of every row, and passes it to `keep` while the ledger is not locked.
    async fn scan<V>(&self, cluster: &Cluster, read: impl Fn(&Ledger, C::Id) -> V, mut keep: impl FnMut(Slot, V)) {
        for slots in Vec::from_iter(&self.rows).chunks(ROWS_PER_STEP) {
            let ids = slots.iter().map(|slot| self.ids[*slot as usize]);
            let values: Vec<V> = cluster.ledger(|ledger| ids.map(|id| read(ledger, id)).collect());
            for (slot, value) in slots.iter().zip(values) {
                keep(*slot, value);
            }
            yield_now().await;
        }
    }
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
