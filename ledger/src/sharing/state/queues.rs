//! Tickets, with indexes by secret, by rank and by the time of their next change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::footprint::Footprint;
use crate::id::{HolderKey, LicenseId, SessionHash, TicketNo};
use crate::row::rows::Rows;
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{Rank, Ticket, TicketInstance, Turn};
use crate::time::SessionTime;

/// The queues of all licenses.
#[derive(Debug, Default)]
pub(crate) struct Queues {
    pub(crate) rows: Rows<Ticket>,
    pub(crate) instances: Rows<TicketInstance>,
    index: Index,
    /// How often a ticket has become ready or ended in this process. It is not part of the replicated state.
    calls: u64,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    by_hash: BTreeMap<SessionHash, TicketNo>,
    due: BTreeSet<(SessionTime, TicketNo)>,
    /// The licenses with tickets.
    licenses: BTreeMap<LicenseId, Queue>,
    footprint: Footprint,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Queue {
    /// The tickets in the order of their rank. It is a vector, so that a binary search finds a ticket's position.
    order: Vec<Rank>,
    by_holder: BTreeSet<(HolderKey, TicketNo)>,
    due: BTreeSet<(SessionTime, TicketNo)>,
    ready: BTreeSet<Rank>,
    blocking: BTreeSet<TicketNo>,
    missed: u32,
    /// `sums` is the queue's size as defined by [`Queues::sums`]. `ready_sums` is the part of it for the ready tickets.
    sums: u32,
    ready_sums: u32,
}

impl Queues {
    pub(crate) const fn calls(&self) -> u64 {
        self.calls
    }

    pub(crate) const fn footprint(&self) -> &Footprint {
        &self.index.footprint
    }

    /// The weighted size of a license's queue. Each ticket adds one for each counter and each rule that it is counted
    /// in.
    pub(crate) fn sums(&self, license: LicenseId) -> u32 {
        self.queue(license).map_or(0, |queue| queue.sums)
    }

    /// The estimated work of serving a license's queue. Setting a share aside takes far longer than skipping a ticket
    /// that does not fit.
    pub(crate) fn work(&self, license: LicenseId) -> u32 {
        self.queue(license).map_or(0, |queue| queue.sums + 8 * queue.ready_sums)
    }

    /// The licenses with tickets.
    pub(crate) fn licenses(&self) -> impl Iterator<Item = LicenseId> {
        self.index.licenses.keys().copied()
    }

    /// The number of tickets of a license.
    pub(crate) fn len(&self, license: LicenseId) -> u32 {
        count(self.queue(license).map_or(0, |queue| queue.order.len()))
    }

    /// The tickets of a license in the order in which they are served.
    pub(crate) fn of(&self, license: LicenseId) -> impl Iterator<Item = &Ticket> {
        let ranks = self.queue(license).into_iter().flat_map(|queue| &queue.order);
        ranks.filter_map(|(_, no)| self.rows.get(*no))
    }

    pub(crate) fn of_holder(&self, license: LicenseId, holder: HolderKey) -> impl Iterator<Item = TicketNo> {
        let range = (holder, TicketNo::default())..=(holder, TicketNo::new(u64::MAX));
        let found = self.queue(license).map(|queue| queue.by_holder.range(range));
        found.into_iter().flatten().map(|(_, no)| *no)
    }

    /// The tickets of a license whose share is set aside, in their order.
    pub(crate) fn ready(&self, license: LicenseId) -> impl Iterator<Item = &Ticket> {
        let ready = self.queue(license).into_iter().flat_map(|queue| &queue.ready);
        ready.filter_map(|(_, no)| self.rows.get(*no))
    }

    /// A license's blocking ticket, for which freed units are kept.
    pub(crate) fn blocking_ticket(&self, license: LicenseId) -> Option<&Ticket> {
        self.rows.get(*self.queue(license)?.blocking.first()?)
    }

    pub(crate) fn by_hash(&self, hash: &SessionHash) -> Option<&Ticket> {
        self.rows.get(*self.index.by_hash.get(hash)?)
    }

    /// A ticket's position, from 1.
    pub(crate) fn position(&self, ticket: &Ticket) -> u32 {
        let ahead = |queue: &Queue| queue.order.partition_point(|rank| *rank < ticket.rank());
        count(self.queue(ticket.license).map_or(0, ahead) + 1)
    }

    /// How many tickets of a license get no turn until their clients ask again.
    pub(crate) fn missed(&self, license: LicenseId) -> u32 {
        self.queue(license).map_or(0, |queue| queue.missed)
    }

    /// The ticket of all licenses that has been due the longest.
    pub(crate) fn due(&self, now: SessionTime) -> Option<TicketNo> {
        first_due(&self.index.due, now)
    }

    /// A ticket of a license that is due.
    pub(crate) fn due_of(&self, license: LicenseId, now: SessionTime) -> Option<TicketNo> {
        self.due(now)?;
        first_due(&self.queue(license)?.due, now)
    }

    /// Adds a ticket, or replaces the one with its number.
    pub(crate) fn put(&mut self, ticket: Ticket) {
        if let Some(before) = self.rows.get(ticket.no) {
            self.index.remove(before);
        }
        self.calls += u64::from(ticket.is_ready());
        self.index.add(&ticket);
        self.rows.put(ticket);
    }

    /// Sets the instance of a ticket, or removes it.
    pub(crate) fn set_instance(&mut self, no: TicketNo, instance: Option<Arc<str>>) {
        let Some(license) = self.rows.get(no).map(|ticket| ticket.license) else {
            return;
        };
        if let Some(before) = self.instances.remove(no) {
            self.index.footprint.remove(license, before.bytes());
        }
        if let Some(row) = instance.map(|instance| TicketInstance { ticket: no, instance }) {
            self.index.footprint.add(license, row.bytes());
            self.instances.put(row);
        }
    }

    /// Changes a ticket, if it exists.
    pub(crate) fn edit(&mut self, no: TicketNo, edit: impl FnOnce(&mut Ticket)) {
        if let Some(mut ticket) = self.rows.get(no).cloned() {
            edit(&mut ticket);
            self.put(ticket);
        }
    }

    pub(crate) fn remove(&mut self, no: TicketNo) -> Option<Ticket> {
        self.set_instance(no, None);
        let ticket = self.rows.remove(no)?;
        self.calls += 1;
        self.index.remove(&ticket);
        Some(ticket)
    }

    pub(crate) fn build_index(&mut self) {
        self.index = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        let mut index = Index::default();
        for ticket in self.rows.iter() {
            index.add(ticket);
            if let Some(row) = self.instances.get(ticket.no) {
                index.footprint.add(ticket.license, row.bytes());
            }
        }
        index
    }

    fn queue(&self, license: LicenseId) -> Option<&Queue> {
        self.index.licenses.get(&license)
    }
}

fn first_due(due: &BTreeSet<(SessionTime, TicketNo)>, now: SessionTime) -> Option<TicketNo> {
    due.first().filter(|(due, _)| *due <= now).map(|(_, no)| *no)
}

fn sums(ticket: &Ticket) -> u32 {
    let charges = ticket.demand.charges.iter();
    count(charges.map(|charge| Bucket::of(charge).count().max(1)).sum())
}

fn count(tickets: usize) -> u32 {
    u32::try_from(tickets).unwrap_or(u32::MAX)
}

impl Index {
    fn add(&mut self, ticket: &Ticket) {
        let (no, rank) = (ticket.no, ticket.rank());
        self.by_hash.insert(ticket.hash, no);
        self.due.insert((ticket.due(), no));
        let queue = self.licenses.entry(ticket.license).or_default();
        queue
            .order
            .insert(queue.order.partition_point(|other| *other < rank), rank);
        queue.missed += u32::from(ticket.turn == Turn::Missed);
        queue.sums += sums(ticket);
        queue.ready_sums += sums(ticket) * u32::from(ticket.is_ready());
        self.footprint.add(ticket.license, ticket.demand.bytes());
        queue.by_holder.insert((ticket.holder, no));
        queue.due.insert((ticket.due(), no));
        queue.ready.extend(ticket.is_ready().then_some(rank));
        queue.blocking.extend((ticket.turn == Turn::Blocking).then_some(no));
    }

    fn remove(&mut self, ticket: &Ticket) {
        let no = ticket.no;
        self.by_hash.remove(&ticket.hash);
        self.due.remove(&(ticket.due(), no));
        let Some(queue) = self.licenses.get_mut(&ticket.license) else {
            return;
        };
        if let Ok(place) = queue.order.binary_search(&ticket.rank()) {
            queue.order.remove(place);
        }
        queue.missed -= u32::from(ticket.turn == Turn::Missed);
        queue.sums -= sums(ticket);
        queue.ready_sums -= sums(ticket) * u32::from(ticket.is_ready());
        self.footprint.remove(ticket.license, ticket.demand.bytes());
        queue.by_holder.remove(&(ticket.holder, no));
        queue.due.remove(&(ticket.due(), no));
        queue.ready.remove(&ticket.rank());
        queue.blocking.remove(&no);
        if queue.order.is_empty() {
            self.licenses.remove(&ticket.license);
        }
    }
}
