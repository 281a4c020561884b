//! Indexes of sessions: by secret, by holder, by license, by deadline.

use std::collections::{BTreeMap, BTreeSet};

use crate::bulk::bulk;
use crate::by_hash::ByHash;
use crate::footprint::Footprint;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::join::Join;
use crate::packed::Packed;
use crate::row::rows::Rows;
use crate::seat::state::holder::HolderSessions;
use crate::seat::{EndedSession, Session};
use crate::time::{At, SessionTime};

/// The indexes of sessions.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Index {
    /// Live and ended sessions by the hash of their secret. A public name is the start of a hash.
    pub(crate) by_hash: ByHash<SessionNo>,
    /// Live sessions by license and holder.
    pub(crate) by_holder: Packed<(LicenseId, HolderKey), HolderSessions>,
    /// Live sessions by license, ordered by deadline.
    pub(crate) by_deadline: Packed<(LicenseId, SessionTime, SessionNo)>,
    /// Licenses with live sessions.
    pub(crate) held: BTreeMap<LicenseId, Held>,
    /// The licenses with live sessions, ordered by their earliest session deadline.
    pub(crate) due: BTreeSet<(SessionTime, LicenseId)>,
    /// The licenses that have live sessions and an end date, ordered by that date.
    pub(crate) ending: BTreeSet<(At, LicenseId)>,
    /// Ended sessions, ordered by their deletion time.
    pub(crate) forget: BTreeSet<(SessionTime, SessionNo)>,
    /// The memory of live and ended sessions.
    pub(crate) footprint: Footprint,
}

/// The totals of a license with live sessions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Held {
    /// Seats: holders with a live session.
    pub(crate) seats: u32,
    /// Live sessions.
    pub(crate) sessions: u32,
    /// The earliest deadline of the license's sessions.
    pub(crate) due: SessionTime,
    /// The license's end.
    pub(crate) ends_at: Option<At>,
}

impl Index {
    /// Builds the index of these rows in bulk, which is much faster than adding them one by one. The invariants compare
    /// the result with the incrementally updated index.
    pub(crate) fn of(
        live: &Rows<Session>,
        ended: &Rows<EndedSession>,
        ends_at: impl Fn(LicenseId) -> Option<At>,
        threads: impl Join,
    ) -> Self {
        let ((by_holder, totals), (by_hash, by_deadline, footprint)) = threads.join(
            || by_holder(live),
            || (by_hash(live, ended), by_deadline(live), footprint(live, ended)),
        );
        let held: BTreeMap<_, _> = totals
            .into_iter()
            .filter_map(|totals| {
                let held = Held {
                    seats: totals.seats,
                    sessions: totals.sessions,
                    due: first_deadline(&by_deadline, totals.license)?,
                    ends_at: ends_at(totals.license),
                };
                Some((totals.license, held))
            })
            .collect();
        Self {
            footprint,
            by_hash,
            by_holder,
            by_deadline,
            due: held.iter().map(|(license, held)| (held.due, *license)).collect(),
            ending: held
                .iter()
                .filter_map(|(license, held)| Some((held.ends_at?, *license)))
                .collect(),
            held,
            forget: bulk(ended.iter().map(|session| (session.forget_at, session.no))),
        }
    }

    pub(crate) fn add_live(&mut self, session: &Session, ends_at: Option<At>) {
        let Session {
            license,
            holder,
            deadline,
            no,
            ..
        } = *session;
        self.footprint.add(license, session.bytes());
        self.by_hash.insert(session.hash.as_bytes(), no);
        self.by_deadline.insert((license, deadline, no), ());
        let held = self.held.entry(license).or_insert_with(|| {
            self.due.insert((deadline, license));
            self.ending.extend(ends_at.map(|at| (at, license)));
            Held {
                seats: 0,
                sessions: 0,
                due: deadline,
                ends_at,
            }
        });
        held.sessions += 1;
        if let Some(sessions) = self.by_holder.get_mut((license, holder)) {
            sessions.add(no);
        } else {
            self.by_holder.insert((license, holder), HolderSessions::One(no));
            held.seats += 1;
        }
        if deadline < held.due {
            self.due.remove(&(held.due, license));
            self.due.insert((deadline, license));
            held.due = deadline;
        }
    }

    pub(crate) fn remove_live(&mut self, session: &Session) {
        let Session {
            license,
            holder,
            deadline,
            no,
            ..
        } = *session;
        self.footprint.remove(license, session.bytes());
        self.by_hash.remove(session.hash.as_bytes(), no);
        self.by_deadline.remove((license, deadline, no));
        let gone = self
            .by_holder
            .get_mut((license, holder))
            .is_some_and(|sessions| !sessions.remove(no));
        if gone {
            self.by_holder.remove((license, holder));
        }
        if let Some(held) = self.held.get_mut(&license) {
            held.sessions -= 1;
            held.seats -= u32::from(gone);
        }
        self.settle_due(license, deadline);
    }

    pub(crate) fn move_deadline(&mut self, session: &Session, deadline: SessionTime) {
        let (license, before) = (session.license, session.deadline);
        if before != deadline {
            self.by_deadline.remove((license, before, session.no));
            self.by_deadline.insert((license, deadline, session.no), ());
            self.settle_due(license, before.min(deadline));
        }
    }

    /// Updates a license's earliest deadline after a deadline at `touched` was added or removed. Most heartbeats do not
    /// affect the earliest deadline, and return early.
    fn settle_due(&mut self, license: LicenseId, touched: SessionTime) {
        let Some(held) = self.held.get_mut(&license).filter(|held| touched <= held.due) else {
            return;
        };
        self.due.remove(&(held.due, license));
        if let Some(due) = first_deadline(&self.by_deadline, license) {
            held.due = due;
            self.due.insert((due, license));
            return;
        }
        if let Some(ends_at) = held.ends_at {
            self.ending.remove(&(ends_at, license));
        }
        self.held.remove(&license);
    }

    pub(crate) fn add_ended(&mut self, ended: &EndedSession) {
        self.footprint.add(ended.license, EndedSession::BYTES);
        self.by_hash.insert(ended.hash.as_bytes(), ended.no);
        self.forget.insert((ended.forget_at, ended.no));
    }

    pub(crate) fn remove_ended(&mut self, ended: &EndedSession) {
        self.footprint.remove(ended.license, EndedSession::BYTES);
        self.by_hash.remove(ended.hash.as_bytes(), ended.no);
        self.forget.remove(&(ended.forget_at, ended.no));
    }
}

fn by_hash(live: &Rows<Session>, ended: &Rows<EndedSession>) -> ByHash<SessionNo> {
    let hashes = live.iter().map(|session| (session.hash.as_bytes(), session.no));
    ByHash::of(hashes.chain(ended.iter().map(|session| (session.hash.as_bytes(), session.no))))
}

fn by_deadline(live: &Rows<Session>) -> Packed<(LicenseId, SessionTime, SessionNo)> {
    live.iter().map(|it| ((it.license, it.deadline, it.no), ())).collect()
}

fn footprint(live: &Rows<Session>, ended: &Rows<EndedSession>) -> Footprint {
    let ended = ended.iter().map(|it| (it.license, EndedSession::BYTES));
    live.iter().map(|it| (it.license, it.bytes())).chain(ended).collect()
}

struct Totals {
    license: LicenseId,
    seats: u32,
    sessions: u32,
}

/// Groups sessions by their license and holder, and counts both for each license.
fn by_holder(live: &Rows<Session>) -> (Packed<(LicenseId, HolderKey), HolderSessions>, Vec<Totals>) {
    let places: Vec<_> = bulk(live.iter().map(|it| ((it.license, it.holder), it.no)));
    let holders = places.chunk_by(|one, next| one.0 == next.0).map(|own| {
        let (holder, first) = own[0];
        let mut sessions = HolderSessions::One(first);
        for (_, no) in &own[1..] {
            sessions.add(*no);
        }
        (holder, sessions)
    });
    let licenses = places.chunk_by(|((one, _), _), ((next, _), _)| one == next);
    let totals = licenses.map(|own| {
        let ((license, _), _) = own[0];
        Totals {
            license,
            seats: count(own.chunk_by(|one, next| one.0 == next.0).count()),
            sessions: count(own.len()),
        }
    });
    (Packed::from_ascending(holders), totals.collect())
}

/// The next deadline of a license.
fn first_deadline(
    by_deadline: &Packed<(LicenseId, SessionTime, SessionNo)>,
    license: LicenseId,
) -> Option<SessionTime> {
    let first = (license, SessionTime::default(), SessionNo::default());
    let ((of, deadline, _), ()) = by_deadline.range(first..).next()?;
    (*of == license).then_some(*deadline)
}

/// Converts a number of sessions. It always fits into a `u32`, because all sessions are in memory.
fn count(sessions: usize) -> u32 {
    u32::try_from(sessions).unwrap_or(u32::MAX)
}
