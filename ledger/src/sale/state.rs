//! The tables of sales.

use std::collections::BTreeSet;
use std::iter::successors;
use std::ops::Bound::{Excluded, Unbounded};

use crate::id::{CustomerId, LicenseId, PlanId, ProductId};
use crate::meter::Period;
use crate::row::rows::Rows;
use crate::sale::{Free, LastChange, Statements, StatementsOfLicense};
use crate::schedule::Schedule;
use crate::time::At;

type Owner = (CustomerId, ProductId);

/// The paid plan of a license that has fallen back, and that plan's `falls_back_to` as the license has followed it.
pub(crate) type Followed = (PlanId, Option<PlanId>);

/// The statements of licenses, and the changes that can be undone.
#[derive(Debug, Default)]
pub(crate) struct Sales {
    pub(crate) statements: Rows<StatementsOfLicense>,
    pub(crate) last_changes: Rows<LastChange>,
    /// The dates of the reductions that wait.
    pub(crate) reductions: Schedule,
    /// The licenses that have fallen back to a free plan, each with its end.
    pub(crate) free: BTreeSet<(Owner, At, LicenseId)>,
    /// The same licenses, by the setting that they have followed.
    followers: BTreeSet<(Followed, LicenseId)>,
    /// Grows when a license falls back. It differs between nodes, so no rule reads it.
    pub(crate) falls: u64,
}

impl Sales {
    pub(crate) fn stored(&self, license: LicenseId) -> Option<&Statements> {
        self.statements.get(license).map(|row| &row.statements)
    }

    pub(crate) fn put(&mut self, license: LicenseId, statements: Statements) {
        self.remove(license);
        self.reductions.set(license, statements.next.as_ref().map(|it| it.at));
        self.free.extend(free_entry(license, &statements));
        self.followers.extend(follower(license, &statements));
        self.falls += u64::from(statements.free.is_some());
        self.statements.put(StatementsOfLicense { license, statements });
    }

    pub(crate) fn remove(&mut self, license: LicenseId) {
        self.reductions.set(license, None);
        if let Some(StatementsOfLicense { statements, .. }) = self.statements.remove(license)
            && let Some((free, follower)) = free_entry(license, &statements).zip(follower(license, &statements))
        {
            self.free.remove(&free);
            self.followers.remove(&follower);
        }
    }

    pub(crate) fn followed_by(&self, license: LicenseId) -> Option<Followed> {
        // Every seat call asks, and most ledgers have no free plan.
        if self.followers.is_empty() {
            return None;
        }
        follower(license, self.stored(license)?).map(|(followed, _)| followed)
    }

    /// Each setting that licenses have followed, with the first of these licenses.
    pub(crate) fn followed(&self) -> impl Iterator<Item = &(Followed, LicenseId)> {
        successors(self.followers.first(), |(followed, _)| {
            let last = (*followed, LicenseId::from_bytes([u8::MAX; 16]));
            self.followers.range((Excluded(last), Unbounded)).next()
        })
    }

    /// The licenses of a customer and product that have fallen back, the latest end first. Between commands, there is
    /// at most one.
    pub(crate) fn free_of(&self, owner: Owner) -> impl Iterator<Item = (At, LicenseId)> {
        let [first, last] = [0, u8::MAX].map(|byte| LicenseId::from_bytes([byte; 16]));
        let own = self.free.range((owner, At::default(), first)..=(owner, At::MAX, last));
        own.rev().map(|(_, end, license)| (*end, *license))
    }

    /// Changes the free plan of a license that has one.
    pub(crate) fn change_free(&mut self, license: LicenseId, change: impl FnOnce(Free) -> Option<Free>) {
        if let Some(mut statements) = self.stored(license).filter(|it| it.free.is_some()).cloned() {
            statements.free = statements.free.and_then(|free| change(*free)).map(Box::new);
            self.put(license, statements);
        }
    }

    pub(crate) fn build_index(&mut self) {
        self.reductions = self.reductions_of_rows();
        (self.free, self.followers) = (self.of_rows(free_entry), self.of_rows(follower));
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.reductions == self.reductions_of_rows()
            && self.free == self.of_rows(free_entry)
            && self.followers == self.of_rows(follower)
    }

    fn reductions_of_rows(&self) -> Schedule {
        let rows = self.statements.iter();
        Schedule::of(rows.filter_map(|row| Some((row.license, row.statements.next.as_ref()?.at))))
    }

    fn of_rows<T: Ord>(&self, entry: fn(LicenseId, &Statements) -> Option<T>) -> BTreeSet<T> {
        let rows = self.statements.iter();
        rows.filter_map(|row| entry(row.license, &row.statements)).collect()
    }

    /// Call this when licenses change without a new version. An undo would return their outdated values.
    pub(crate) fn forget_last_changes(&mut self) {
        for license in self.last_changes.iter().map(|row| row.license).collect::<Vec<_>>() {
            self.last_changes.remove(license);
        }
    }

    /// Follows a clock that is set back. The first start of a kind of period covers all earlier times, so no period would
    /// end before one that the wrong clock has dated.
    pub(crate) fn set_back(&mut self, from: At, to: At) {
        self.forget_last_changes();
        let is_wrong = |start: &At| to < *start && *start <= from;
        let has_wrong = |row: &&StatementsOfLicense| row.statements.periods.starts.iter().any(|it| is_wrong(&it.0));
        for mut row in self.statements.iter().filter(has_wrong).cloned().collect::<Vec<_>>() {
            let periods = &mut row.statements.periods;
            for period in Period::ALL {
                let mut starts: Vec<_> = periods.starts_of(period).collect();
                starts
                    .iter_mut()
                    .take(1)
                    .filter(|it| is_wrong(it))
                    .for_each(|it| *it = to);
                periods.set(period, starts);
            }
            self.statements.put(row);
        }
    }

    pub(crate) fn put_last_change(&mut self, change: LastChange) {
        self.last_changes.put(change);
        if self.last_changes.len() > LastChange::KEPT
            && let Some(oldest) = self.last_changes.iter().min_by_key(|row| row.by)
        {
            self.last_changes.remove(oldest.license);
        }
    }
}

fn free_entry(license: LicenseId, statements: &Statements) -> Option<(Owner, At, LicenseId)> {
    Some((statements.free.as_ref()?.owner, statements.works_until(), license))
}

fn follower(license: LicenseId, statements: &Statements) -> Option<(Followed, LicenseId)> {
    let setting = statements.free.as_ref()?.setting;
    Some(((statements.paid_terms().plan, setting), license))
}
