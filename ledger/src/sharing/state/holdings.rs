//! What sessions, loans and offline apps hold of shared licenses.

use std::collections::{BTreeMap, BTreeSet};

use crate::footprint::Footprint;
use crate::id::{LicenseId, SessionNo};
use crate::row::rows::Rows;
use crate::sharing::state::tallies::Tallies;
use crate::sharing::{Holding, Tenure};
use crate::time::At;

/// The holdings of all licenses.
#[derive(Debug, Default)]
pub(crate) struct Holdings {
    pub(crate) rows: Rows<Holding>,
    index: Index,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    licenses: BTreeMap<LicenseId, OfLicense>,
    /// All offline apps, ordered by their end.
    offline_apps: BTreeSet<(At, SessionNo)>,
    footprint: Footprint,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct OfLicense {
    sessions: BTreeSet<SessionNo>,
    offline_apps: BTreeSet<(At, SessionNo)>,
    all: Tallies,
    /// The use by loans and offline apps only. Waiting will not free it soon.
    lasting: Tallies,
}

impl Holdings {
    /// The holdings of a license, the oldest first.
    pub(crate) fn of(&self, license: LicenseId) -> impl Iterator<Item = &Holding> {
        let sessions = self
            .index
            .licenses
            .get(&license)
            .into_iter()
            .flat_map(|of| &of.sessions);
        sessions.filter_map(|no| self.rows.get(*no))
    }

    pub(crate) const fn footprint(&self) -> &Footprint {
        &self.index.footprint
    }

    /// The ends of a license's offline apps, earliest first.
    pub(crate) fn offline_app_ends(&self, license: LicenseId) -> impl Iterator<Item = At> {
        let offline_apps = self
            .index
            .licenses
            .get(&license)
            .into_iter()
            .flat_map(|of| &of.offline_apps);
        offline_apps.map(|(until, _)| *until)
    }

    /// The use of a license.
    pub(crate) fn tallies(&self, license: LicenseId) -> &Tallies {
        self.index.licenses.get(&license).map_or(Tallies::NONE, |of| &of.all)
    }

    /// The use of a license by loans and offline apps.
    pub(crate) fn lasting(&self, license: LicenseId) -> &Tallies {
        self.index
            .licenses
            .get(&license)
            .map_or(Tallies::NONE, |of| &of.lasting)
    }

    /// The offline app whose grace period ended first.
    pub(crate) fn over(&self, at: At) -> Option<SessionNo> {
        first_over(&self.index.offline_apps, at)
    }

    /// An offline app of a license whose grace period has ended.
    pub(crate) fn over_of(&self, license: LicenseId, at: At) -> Option<SessionNo> {
        self.over(at)?;
        first_over(&self.index.licenses.get(&license)?.offline_apps, at)
    }

    /// Adds a holding, or replaces that of the same session.
    pub(crate) fn put(&mut self, holding: Holding) {
        self.remove(holding.session);
        self.index.add(&holding);
        self.rows.put(holding);
    }

    pub(crate) fn remove(&mut self, no: SessionNo) -> Option<Holding> {
        self.rows.remove(no).inspect(|holding| self.index.remove(holding))
    }

    pub(crate) fn build_index(&mut self) {
        self.index = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        let mut index = Index::default();
        self.rows.iter().for_each(|holding| index.add(holding));
        index
    }
}

fn first_over(offline_apps: &BTreeSet<(At, SessionNo)>, at: At) -> Option<SessionNo> {
    offline_apps
        .first()
        .filter(|(until, _)| *until <= at)
        .map(|(_, no)| *no)
}

impl Index {
    fn add(&mut self, holding: &Holding) {
        let of = self.licenses.entry(holding.license).or_default();
        of.sessions.insert(holding.session);
        self.footprint.add(holding.license, holding.demand.bytes());
        if let Tenure::OfflineApp { until } = holding.tenure {
            of.offline_apps.insert((until, holding.session));
            self.offline_apps.insert((until, holding.session));
        }
        for charge in &holding.demand.charges {
            of.all.add(holding.holder, charge);
            if holding.tenure != Tenure::Session {
                of.lasting.add(holding.holder, charge);
            }
        }
    }

    fn remove(&mut self, holding: &Holding) {
        let Some(of) = self.licenses.get_mut(&holding.license) else {
            return;
        };
        of.sessions.remove(&holding.session);
        self.footprint.remove(holding.license, holding.demand.bytes());
        if let Tenure::OfflineApp { until } = holding.tenure {
            of.offline_apps.remove(&(until, holding.session));
            self.offline_apps.remove(&(until, holding.session));
        }
        for charge in &holding.demand.charges {
            of.all.remove(holding.holder, charge);
            if holding.tenure != Tenure::Session {
                of.lasting.remove(holding.holder, charge);
            }
        }
        if of.sessions.is_empty() {
            self.licenses.remove(&holding.license);
        }
    }
}
