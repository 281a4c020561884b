//! All indexes of one list: how they are built, and how they follow the ledger.
//!
//! A call can be cancelled at each `await`. The next one therefore continues an index that is not complete, and the
//! position advances only after its changes are applied. Reading a row twice does no harm.

use licensing::ledger::{ChangePosition, Ledger};
use raft::Cluster;
use tokio::task::yield_now;

use super::column::{Column, Outdated};
use super::groups::Groups;
use super::order::Sorted;
use super::sequence::{Rows, Sequence, Slot};
use super::trigrams::{Filter, Trigrams};
use crate::http::sort_key::SortKey;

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
    orders: Vec<(C, Built<Sorted>)>,
    groups: Vec<(C, Built<Groups>)>,
    trigrams: Option<Built<Trigrams>>,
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
        let due = timers.flat_map(|timer| timer.index.within(0..=now.ms()));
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
            sorted.index.set(&self.ids, slot, key(column).as_ref());
        }
        for (column, groups) in &mut self.groups {
            groups.index.set(slot, key(column).as_ref());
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

    /// The order of a column, with the id of each slot.
    pub(super) async fn sorted(&mut self, cluster: &Cluster, column: C) -> (&Sorted, &[C::Id]) {
        let read = |slots: &[Slot]| values(cluster, &self.ids, slots, |ledger, id| column.key(ledger, id));
        let keep = |sorted: &mut Sorted, slot, key: Option<SortKey>| sorted.set(&self.ids, slot, key.as_ref());
        (
            entry(&mut self.orders, column).complete(&self.rows, read, keep).await,
            &self.ids,
        )
    }

    pub(super) async fn groups(&mut self, cluster: &Cluster, column: C) -> &Groups {
        // The times are read first, so that no change falls between the two scans.
        if let Some(timer) = column.changes_at() {
            self.sorted(cluster, timer).await;
        }
        let read = |slots: &[Slot]| values(cluster, &self.ids, slots, |ledger, id| column.key(ledger, id));
        let keep = |groups: &mut Groups, slot, key: Option<SortKey>| groups.set(slot, key.as_ref());
        entry(&mut self.groups, column).complete(&self.rows, read, keep).await
    }

    pub(super) async fn trigrams(&mut self, cluster: &Cluster) -> &Trigrams {
        let read = |slots: &[Slot]| values(cluster, &self.ids, slots, filter::<C>);
        let keep = |trigrams: &mut Trigrams, slot, filter| trigrams.add(slot, &filter);
        self.trigrams
            .get_or_insert_default()
            .complete(&self.rows, read, keep)
            .await
    }
}

/// An index that may not be complete yet. It follows changes from its start.
#[derive(Default)]
struct Built<T> {
    index: T,
    /// The first slot that was not read.
    next: Slot,
}

impl<T> Built<T> {
    /// Reads the values of the remaining rows, a few at a time, and adds each with `keep`.
    async fn complete<V>(
        &mut self,
        rows: &Rows,
        read: impl Fn(&[Slot]) -> Vec<V>,
        keep: impl Fn(&mut T, Slot, V),
    ) -> &T {
        loop {
            let slots: Vec<Slot> = rows.range(self.next..).take(ROWS_PER_STEP).collect();
            let Some(last) = slots.last() else {
                self.next = Slot::MAX;
                return &self.index;
            };
            for (slot, value) in slots.iter().zip(read(&slots)) {
                keep(&mut self.index, *slot, value);
            }
            self.next = last + 1;
            yield_now().await;
        }
    }
}

fn values<K: Copy, V>(cluster: &Cluster, ids: &[K], slots: &[Slot], read: impl Fn(&Ledger, K) -> V) -> Vec<V> {
    cluster.ledger(|ledger| slots.iter().map(|slot| read(ledger, ids[*slot as usize])).collect())
}

fn entry<C: Column, T: Default>(indexes: &mut Vec<(C, T)>, wanted: C) -> &mut T {
    let at = indexes
        .iter()
        .position(|(column, _)| *column == wanted)
        .unwrap_or_else(|| {
            indexes.push((wanted, T::default()));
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

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;

    #[test]
    fn calls_that_give_up_early_complete_an_index_together() {
        let (rows, mut built) = ((0..1_000).step_by(2).collect::<Rows>(), Built::<Vec<Slot>>::default());
        let is_complete = (0..10).any(|_| {
            let call = pin!(built.complete(&rows, <[Slot]>::to_vec, |index, _, value| index.push(value)));
            call.poll(&mut Context::from_waker(Waker::noop())).is_ready()
        });
        assert!(is_complete && rows.iter().eq(built.index));
    }
}
