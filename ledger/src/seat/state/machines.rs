//! The machines of sessions, with indexes by hardware and by hardware hash.

use crate::by_hash::ByHash;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::row::rows::Rows;
use crate::seat::{SessionComputer, SessionMachine};

/// Indexes each row twice: by its `hardware` key and by its hardware hash. Both are keyed hashes that include the
/// license.
type Index = ByHash<SessionNo>;

/// The machines of live sessions and of offline apps. Each of the two has its own index, so that a search for one kind
/// does not scan many rows of the other.
#[derive(Debug, Default)]
pub(crate) struct Machines {
    pub(crate) rows: Rows<SessionMachine>,
    pub(crate) computers: Rows<SessionComputer>,
    live: Index,
    offline_apps: Index,
}

impl Machines {
    /// The live sessions with this hardware or hardware hash, the newest first.
    pub(crate) fn live(&self, license: LicenseId, key: HolderKey) -> impl Iterator<Item = SessionNo> {
        self.find(&self.live, license, key)
    }

    /// A lower bound of the number of live sessions with a hardware hash. A row normally has two index entries, but
    /// only one if its two keys start with the same bits.
    pub(crate) const fn hashed_at_least(&self) -> usize {
        self.live.len() / 2
    }

    /// The newest session with this hardware or hardware hash that has an offline app.
    pub(crate) fn offline_app(&self, license: LicenseId, key: HolderKey) -> Option<SessionNo> {
        self.find(&self.offline_apps, license, key).next()
    }

    fn find(&self, index: &Index, license: LicenseId, key: HolderKey) -> impl Iterator<Item = SessionNo> {
        let is_it = move |row: &SessionMachine| row.license == license && keys(row).contains(&key);
        let candidates = index.candidates(key.as_bytes(), SessionNo::ALL).rev();
        candidates.filter(move |no| self.rows.get(*no).is_some_and(is_it))
    }

    /// Adds the machine of a live session.
    pub(crate) fn add(&mut self, machine: SessionMachine) {
        for key in keys(&machine) {
            self.live.insert(key.as_bytes(), machine.session);
        }
        self.rows.put(machine);
    }

    /// Keeps the machine of an expired session for its offline app.
    pub(crate) fn keep_for_offline_app(&mut self, no: SessionNo) {
        for key in self.rows.get(no).into_iter().flat_map(keys) {
            self.live.remove(key.as_bytes(), no);
            self.offline_apps.insert(key.as_bytes(), no);
        }
    }

    pub(crate) fn remove(&mut self, no: SessionNo) {
        for key in self.rows.remove(no).iter().flat_map(keys) {
            self.live.remove(key.as_bytes(), no);
            self.offline_apps.remove(key.as_bytes(), no);
        }
    }

    /// Installs the indexes that [`Self::index_of_rows`] has built.
    pub(crate) fn set_index(&mut self, index: (Index, Index)) {
        (self.live, self.offline_apps) = index;
    }

    pub(crate) fn index_follows_rows(&self, is_live: impl Fn(SessionNo) -> bool) -> bool {
        let (live, offline_apps) = self.index_of_rows(is_live);
        self.live == live && self.offline_apps == offline_apps
    }

    pub(crate) fn index_of_rows(&self, is_live: impl Fn(SessionNo) -> bool) -> (Index, Index) {
        let (live, offline_apps): (Vec<_>, Vec<_>) = self.rows.iter().partition(|row| is_live(row.session));
        let index = |rows: Vec<&SessionMachine>| {
            let entries = rows
                .into_iter()
                .flat_map(|row| [(&row.hardware, row.session), (&row.hardware_hash, row.session)]);
            Index::of(entries.map(|(key, no)| (key.as_bytes(), no)))
        };
        (index(live), index(offline_apps))
    }
}

const fn keys(machine: &SessionMachine) -> [HolderKey; 2] {
    [machine.hardware, machine.hardware_hash]
}
