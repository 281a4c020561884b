//! The machines of sessions, with indexes by hardware and by mark.

use std::collections::BTreeSet;

use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::row::rows::Rows;
use crate::seat::{SessionComputer, SessionMachine};

/// Each row twice: under its hardware and under its mark.
type Index = BTreeSet<(LicenseId, HolderKey, SessionNo)>;

/// The machines of live sessions and of ghosts. Separate indexes keep a search from passing over many of the other kind.
#[derive(Debug, Default)]
pub(crate) struct Machines {
    pub(crate) rows: Rows<SessionMachine>,
    pub(crate) computers: Rows<SessionComputer>,
    live: Index,
    ghosts: Index,
}

impl Machines {
    /// The live sessions with this hardware or mark, the newest first.
    pub(crate) fn live(&self, license: LicenseId, key: HolderKey) -> impl Iterator<Item = SessionNo> {
        find(&self.live, license, key)
    }

    /// The newest session with this hardware or mark that has a ghost.
    pub(crate) fn ghost(&self, license: LicenseId, key: HolderKey) -> Option<SessionNo> {
        find(&self.ghosts, license, key).next()
    }

    /// Adds the machine of a live session.
    pub(crate) fn add(&mut self, machine: SessionMachine) {
        self.live.extend(entries(&machine));
        self.rows.put(machine);
    }

    /// Keeps the machine of an expired session for its ghost.
    pub(crate) fn keep_for_ghost(&mut self, no: SessionNo) {
        for entry in self.rows.get(no).into_iter().flat_map(entries) {
            self.live.remove(&entry);
            self.ghosts.insert(entry);
        }
    }

    pub(crate) fn remove(&mut self, no: SessionNo) {
        for entry in self.rows.remove(no).iter().flat_map(entries) {
            self.live.remove(&entry);
            self.ghosts.remove(&entry);
        }
    }

    pub(crate) fn build_index(&mut self, is_live: impl Fn(SessionNo) -> bool) {
        (self.live, self.ghosts) = self.index_of_rows(is_live);
    }

    pub(crate) fn index_follows_rows(&self, is_live: impl Fn(SessionNo) -> bool) -> bool {
        let (live, ghosts) = self.index_of_rows(is_live);
        self.live == live && self.ghosts == ghosts
    }

    fn index_of_rows(&self, is_live: impl Fn(SessionNo) -> bool) -> (Index, Index) {
        self.rows.iter().flat_map(entries).partition(|(.., no)| is_live(*no))
    }
}

fn entries(machine: &SessionMachine) -> [(LicenseId, HolderKey, SessionNo); 2] {
    [machine.hardware, machine.mark].map(|key| (machine.license, key, machine.session))
}

fn find(index: &Index, license: LicenseId, key: HolderKey) -> impl Iterator<Item = SessionNo> {
    let range = (license, key, SessionNo::default())..=(license, key, SessionNo::new(u64::MAX));
    index.range(range).rev().map(|(.., no)| *no)
}
