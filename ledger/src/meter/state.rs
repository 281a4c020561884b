//! The tables of meters, with their indexes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use crate::footprint::Footprint;
use crate::id::{HoldId, HolderKey, LicenseId, MeterId, TopUpId};
use crate::meter::{Hold, MeterAccount, PeriodUse, Source, TopUp};
use crate::row::rows::Rows;
use crate::time::{At, SessionTime};

const LAST: [u8; 16] = [u8::MAX; 16];

/// The accounts, top-ups and holds of all licenses.
#[derive(Debug, Default)]
pub(crate) struct MeterTables {
    pub(crate) accounts: Rows<MeterAccount>,
    pub(crate) top_ups: Rows<TopUp>,
    pub(crate) holds: Rows<Hold>,
    index: Index,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    /// The accounts whose open period has use, by the period's end.
    closing: BTreeSet<(At, LicenseId, MeterId)>,
    /// The top-ups with a rest, in the order in which they are spent.
    unspent: BTreeSet<Unspent>,
    deadlines: BTreeSet<(SessionTime, HoldId)>,
    holds: BTreeSet<(LicenseId, HoldId)>,
    /// The holds that have a part of an allowance, by meter and period.
    with_allowance: BTreeSet<(LicenseId, MeterId, u64, HoldId)>,
    computers: BTreeMap<(LicenseId, MeterId, HolderKey), OfComputer>,
    footprint: Footprint,
}

/// A top-up's license, meter, end, start and id.
type Unspent = (LicenseId, MeterId, At, At, TopUpId);

/// The holds of one computer for one meter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct OfComputer {
    pub(crate) holds: usize,
    pub(crate) offline: u64,
}

fn closing(account: &MeterAccount) -> Option<(At, LicenseId, MeterId)> {
    (account.used != PeriodUse::default()).then_some((account.until, account.license, account.id))
}

fn unspent(row: &TopUp) -> Option<Unspent> {
    let until = row.until.unwrap_or(At::MAX);
    (row.has_rest()).then(|| (row.license, MeterId::of(&row.meter), until, row.added_at, row.id))
}

fn computer(hold: &Hold) -> (LicenseId, MeterId, HolderKey) {
    (hold.license, MeterId::of(&hold.meter), hold.computer)
}

/// The periods of whose allowance a hold has a part.
fn periods(hold: &Hold) -> impl Iterator<Item = u64> {
    hold.portions.iter().filter_map(|portion| match portion.source {
        Source::Allowance(period_no) => Some(period_no),
        _ => None,
    })
}

fn with_allowance(hold: &Hold) -> impl Iterator<Item = (LicenseId, MeterId, u64, HoldId)> {
    periods(hold).map(|period_no| (hold.license, MeterId::of(&hold.meter), period_no, hold.id))
}

fn replace<K: Ord>(set: &mut BTreeSet<K>, old: Option<K>, new: Option<K>) {
    if old != new {
        if let Some(old) = old {
            set.remove(&old);
        }
        set.extend(new);
    }
}

impl Index {
    fn add_hold(&mut self, hold: &Hold) {
        self.deadlines.insert((hold.deadline, hold.id));
        self.holds.insert((hold.license, hold.id));
        self.with_allowance.extend(with_allowance(hold));
        self.footprint.add(hold.license, Hold::BYTES);
        let sum = self.computers.entry(computer(hold)).or_default();
        sum.holds += 1;
        sum.offline += hold.offline;
    }

    /// Most reports change only the deadline in the indexes.
    fn change_hold(&mut self, old: &Hold, new: &Hold) {
        let is_same_computer = (old.license, &old.meter, old.computer) == (new.license, &new.meter, new.computer);
        if is_same_computer && old.offline == new.offline && periods(old).eq(periods(new)) {
            let deadline = |hold: &Hold| Some((hold.deadline, hold.id));
            replace(&mut self.deadlines, deadline(old), deadline(new));
        } else {
            self.remove_hold(old);
            self.add_hold(new);
        }
    }

    fn remove_hold(&mut self, hold: &Hold) {
        self.deadlines.remove(&(hold.deadline, hold.id));
        self.holds.remove(&(hold.license, hold.id));
        for key in with_allowance(hold) {
            self.with_allowance.remove(&key);
        }
        self.footprint.remove(hold.license, Hold::BYTES);
        let key = computer(hold);
        let sum = self.computers.entry(key).or_default();
        sum.holds -= 1;
        sum.offline -= hold.offline;
        if sum.holds == 0 {
            self.computers.remove(&key);
        }
    }
}

impl MeterTables {
    pub(crate) fn account(&self, license: LicenseId, meter: &str) -> Option<&MeterAccount> {
        // A license has few accounts, so comparing their names is cheaper than hashing this one.
        self.accounts_of(license).find(|account| *account.name == *meter)
    }

    pub(crate) fn accounts_of(&self, license: LicenseId) -> impl Iterator<Item = &MeterAccount> {
        let key = |bytes| Bound::Included((license, MeterId::from_bytes(bytes)));
        self.accounts.range((key([0; 16]), key(LAST)))
    }

    pub(crate) fn put_account(&mut self, account: MeterAccount) {
        let old = self.accounts.get((account.license, account.id)).and_then(closing);
        replace(&mut self.index.closing, old, closing(&account));
        self.accounts.put(account);
    }

    /// An account whose period has use and has ended.
    pub(crate) fn ended_period(&self, at: At) -> Option<(LicenseId, MeterId)> {
        let (until, license, meter) = self.index.closing.first()?;
        (*until <= at).then_some((*license, *meter))
    }

    pub(crate) fn put_top_up(&mut self, row: TopUp) {
        let old = self.top_ups.get((row.license, row.id)).and_then(unspent);
        replace(&mut self.index.unspent, old, unspent(&row));
        self.top_ups.put(row);
    }

    pub(crate) fn change_top_up(&mut self, license: LicenseId, id: TopUpId, change: impl FnOnce(&mut TopUp)) {
        let row = self.top_ups.get((license, id));
        let mut row = row.expect("top-ups are never removed").clone();
        change(&mut row);
        self.put_top_up(row);
    }

    /// The top-ups of a meter that have a rest and have not ended. The one that ends first comes first.
    pub(crate) fn unspent(&self, license: LicenseId, meter: MeterId, at: At) -> impl Iterator<Item = &TopUp> {
        let last_of = |until| (license, meter, until, At::MAX, TopUpId::from_bytes(LAST));
        let range = (Bound::Excluded(last_of(at)), Bound::Included(last_of(At::MAX)));
        let keys = self.index.unspent.range(range);
        keys.filter_map(move |(.., id)| self.top_ups.get((license, *id)))
    }

    pub(crate) fn remove_hold(&mut self, id: HoldId) -> Option<Hold> {
        self.holds.remove(id).inspect(|hold| self.index.remove_hold(hold))
    }

    pub(crate) fn put_hold(&mut self, hold: Hold) {
        match self.holds.get(hold.id) {
            Some(old) => self.index.change_hold(old, &hold),
            None => self.index.add_hold(&hold),
        }
        self.holds.put(hold);
    }

    /// The holds of a license in id order, after `after`.
    pub(crate) fn holds_of(&self, license: LicenseId, after: Option<HoldId>) -> impl Iterator<Item = &Hold> {
        let first = Bound::Included((license, HoldId::from_bytes([0; 16])));
        let from = after.map_or(first, |id| Bound::Excluded((license, id)));
        let keys = self
            .index
            .holds
            .range((from, Bound::Included((license, HoldId::from_bytes(LAST)))));
        keys.filter_map(|(_, id)| self.holds.get(*id))
    }

    /// A hold of a license that has a part of the allowance of an account's open period.
    pub(crate) fn hold_with_allowance(&self, license: LicenseId, account: &MeterAccount) -> Option<&Hold> {
        let key = |bytes| (license, account.id, account.period_no, HoldId::from_bytes(bytes));
        let (.., id) = self.index.with_allowance.range(key([0; 16])..=key(LAST)).next()?;
        self.holds.get(*id)
    }

    pub(crate) fn of_computer(&self, license: LicenseId, meter: MeterId, computer: HolderKey) -> OfComputer {
        let sum = self.index.computers.get(&(license, meter, computer));
        sum.copied().unwrap_or_default()
    }

    pub(crate) fn overdue_hold(&self, now: SessionTime) -> Option<HoldId> {
        let (deadline, id) = self.index.deadlines.first()?;
        (*deadline <= now).then_some(*id)
    }

    pub(crate) const fn footprint(&self) -> &Footprint {
        &self.index.footprint
    }

    pub(crate) fn build_index(&mut self) {
        self.index = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        let mut index = Index {
            closing: self.accounts.iter().filter_map(closing).collect(),
            unspent: self.top_ups.iter().filter_map(unspent).collect(),
            ..Index::default()
        };
        self.holds.iter().for_each(|hold| index.add_hold(hold));
        index
    }
}
