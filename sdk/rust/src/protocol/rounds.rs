//! Chooses the server to call. A round asks every server once, starting with the seat's current server or the leader
//! that a server named.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::Error;

/// After a failed call to a server, leader hints for that server are ignored for this many grants. A firewall may block
/// it.
const AVOID_GRANTS: u32 = 20;

#[derive(Default)]
pub(super) struct Rounds {
    urls: usize,
    /// The server of the next call.
    pub(super) url: usize,
    /// How many rounds have failed in a row.
    pub(super) failed: u32,
    leader: Option<usize>,
    avoided: BTreeMap<usize, u32>,
    tried: BTreeSet<usize>,
    /// For each server that sent `retry_after`, the time on the boot clock until which it must not be called.
    retry_at: BTreeMap<usize, f64>,
    /// The last error of each server, until one answers.
    errors: BTreeMap<usize, Error>,
}

impl Rounds {
    pub(super) fn new(urls: usize) -> Self {
        Self {
            urls,
            ..Self::default()
        }
    }

    /// Resets the rounds. The first round asks every server, even those that sent `retry_after`.
    pub(super) fn restart(&mut self) {
        self.reached();
        self.retry_at.clear();
    }

    /// A server has answered, so the round has not failed.
    pub(super) fn reached(&mut self) {
        self.tried.clear();
        self.errors.clear();
        self.failed = 0;
    }

    pub(super) fn granted(&mut self, leader: Option<usize>) {
        self.restart();
        self.leader = leader.filter(|leader| !self.avoided.contains_key(leader));
        self.avoided.retain(|_, grants| {
            *grants -= 1;
            *grants > 0
        });
    }

    pub(super) fn missed(&mut self, url: usize, wait_until: Option<f64>) {
        self.tried.insert(url);
        self.avoided.insert(url, AVOID_GRANTS);
        self.retry_at.extend(wait_until.map(|until| (url, until)));
    }

    /// Records a server's error, and returns the most informative error of all servers.
    pub(super) fn report(&mut self, url: usize, error: &Error) -> Error {
        self.errors.insert(url, error.clone());
        error.clone().most_telling(self.errors.values())
    }

    /// Chooses the server for a call. Only a heartbeat tries the leader, because the application waits for the other
    /// calls.
    pub(super) fn choose(&mut self, may_try_leader: bool) -> usize {
        if let Some(leader) = self.leader.take().filter(|_| may_try_leader) {
            self.url = leader;
        }
        self.url
    }

    /// Makes the next call at this server, unless this round has tried it or it has sent `retry_after`.
    pub(super) fn follow(&mut self, url: usize) {
        if !self.tried.contains(&url) && !self.retry_at.contains_key(&url) {
            self.url = url;
        }
    }

    /// The servers that this round has not tried yet and that may be asked at `boot`, in order.
    pub(super) fn askable(&self, boot: f64) -> impl Iterator<Item = usize> {
        let order = (1..=self.urls).map(|step| (self.url + step) % self.urls);
        order.filter(move |url| !self.tried.contains(url) && self.retry_at.get(url).is_none_or(|until| *until <= boot))
    }

    pub(super) fn end(&mut self) {
        self.failed = self.failed.saturating_add(1);
        self.tried.clear();
    }

    /// Plans the next round, at least `wait` seconds after `boot`. Returns the seconds until it begins.
    pub(super) fn plan(&mut self, boot: f64, wait: f64) -> f64 {
        let waits = (0..self.urls).map(|url| self.retry_at.get(&url).copied().unwrap_or(boot));
        let begins = (boot + wait).max(waits.fold(f64::INFINITY, f64::min));
        let first = self.askable(begins).next();
        self.url = first.unwrap_or(self.url);
        begins - boot
    }
}
