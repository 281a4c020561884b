//! Live and ended sessions, and the number of seats in use.

use std::sync::Arc;

use crate::digest::Sum;
use crate::encoding::encode;
use crate::footprint::Footprint;
use crate::id::{HolderKey, LicenseId, SessionHash, SessionName, SessionNo};
use crate::join::{InTurn, Join};
use crate::loan::state::Loans;
use crate::row::rows::Rows;
use crate::row::{LoadError, Table};
use crate::seat::state::holder::HolderSessions;
use crate::seat::state::session_index::{Held, Index};
use crate::seat::{Closing, EndedSession, Session, SessionClient, SessionState, Until};
use crate::time::{At, SessionTime};

impl SessionState<'_> {
    /// The session's number.
    pub const fn no(self) -> SessionNo {
        match self {
            Self::Live(session) => session.no,
            Self::Ended(session) => session.no,
        }
    }
}

/// Live and ended sessions.
#[derive(Debug, Default)]
pub(crate) struct Sessions {
    pub(crate) live: Rows<Session>,
    pub(crate) ended: Rows<EndedSession>,
    pub(crate) loans: Loans,
    pub(crate) closings: Rows<Closing>,
    /// The licenses of the sessions that the current entry has started or ended.
    pub(crate) touched: Vec<LicenseId>,
    index: Index,
}

impl Sessions {
    /// The totals of a license.
    pub(crate) fn held(&self, license: LicenseId) -> Option<Held> {
        self.index.held.get(&license).copied()
    }

    /// The memory of live and ended sessions.
    pub(crate) const fn footprint(&self) -> &Footprint {
        &self.index.footprint
    }

    /// The seats in use of a license.
    pub(crate) fn seats(&self, license: LicenseId) -> u32 {
        self.held(license).map_or(0, |held| held.seats)
    }

    /// The live sessions of a holder, in number order.
    pub(crate) fn of_holder(&self, license: LicenseId, holder: HolderKey) -> &[SessionNo] {
        self.index
            .by_holder
            .get((license, holder))
            .map_or(&[], HolderSessions::as_slice)
    }

    /// The live sessions of a license in holder order, after the holder and number `after`.
    pub(crate) fn of_license(
        &self,
        license: LicenseId,
        after: Option<(HolderKey, SessionNo)>,
    ) -> impl Iterator<Item = &Session> {
        self.numbers_of(license, after).filter_map(|(_, no)| self.live.get(no))
    }

    /// Like [`Self::of_license`], but returns only the holders and session numbers.
    pub(crate) fn numbers_of(
        &self,
        license: LicenseId,
        after: Option<(HolderKey, SessionNo)>,
    ) -> impl Iterator<Item = (HolderKey, SessionNo)> {
        let first = after.map_or(HolderKey::from_bytes([0; 16]), |(holder, _)| holder);
        self.index
            .by_holder
            .range((license, first)..)
            .take_while(move |((of, _), _)| *of == license)
            .flat_map(|((_, holder), sessions)| sessions.as_slice().iter().map(|no| (*holder, *no)))
            .filter(move |place| after.is_none_or(|after| *place > after))
    }

    /// The live sessions of a license, ordered by deadline.
    pub(crate) fn by_deadline(&self, license: LicenseId) -> impl Iterator<Item = &Session> {
        let first = (license, SessionTime::default(), SessionNo::default());
        self.index
            .by_deadline
            .range(first..)
            .take_while(move |((of, ..), ())| *of == license)
            .filter_map(|((.., no), ())| self.live.get(*no))
    }

    /// The deadlines of a license's live sessions, earliest first.
    pub(crate) fn deadlines(&self, license: LicenseId) -> impl Iterator<Item = SessionTime> {
        let first = (license, SessionTime::default(), SessionNo::default());
        let own = self.index.by_deadline.range(first..);
        own.take_while(move |((of, ..), ())| *of == license)
            .map(|((_, deadline, _), ())| *deadline)
    }

    /// The expired session of a license with the earliest deadline.
    pub(crate) fn overdue_of(&self, license: LicenseId, now: SessionTime) -> Option<SessionNo> {
        let held = self.index.held.get(&license)?;
        (held.due <= now).then(|| self.by_deadline(license).next().map(|session| session.no))?
    }

    /// The expired session with the earliest deadline of all.
    pub(crate) fn overdue(&self, now: SessionTime) -> Option<SessionNo> {
        let (due, license) = self.index.due.first()?;
        (*due <= now).then(|| self.overdue_of(*license, now))?
    }

    /// A live session whose license has expired. Loans are skipped, because the license may be extended again.
    pub(crate) fn outliving(&self, at: At) -> Option<SessionNo> {
        let has_others = |license| {
            self.held(license)
                .is_some_and(|held| held.sessions as usize > self.loans.count(license))
        };
        let mut expired = self.index.ending.iter().take_while(|(ends_at, _)| *ends_at <= at);
        let (_, license) = expired.find(|(_, license)| has_others(*license))?;
        let mut sessions = self.by_deadline(*license).map(|session| session.no);
        sessions.find(|no| !self.loans.rows.contains(*no))
    }

    /// The session with the hash of this secret, live or ended.
    pub(crate) fn by_hash(&self, hash: &SessionHash, now: SessionTime) -> Option<SessionState<'_>> {
        self.state(self.find(hash.as_bytes())?, now)
    }

    /// The session with this public name, live or ended.
    pub(crate) fn by_name(&self, name: &SessionName, now: SessionTime) -> Option<SessionState<'_>> {
        self.state(self.find(name.as_bytes())?, now)
    }

    /// The stored session with the lowest hash that starts with these bytes.
    fn find(&self, start: &[u8]) -> Option<SessionNo> {
        let candidates = self.index.by_hash.candidates(start, SessionNo::ALL);
        let hashes = candidates.filter_map(|no| Some((self.hash(no)?, no)));
        let (_, no) = hashes.filter(|(hash, _)| hash.as_bytes().starts_with(start)).min()?;
        Some(no)
    }

    fn hash(&self, no: SessionNo) -> Option<&SessionHash> {
        let live = self.live.get(no).map(|session| &session.hash);
        live.or_else(|| Some(&self.ended.get(no)?.hash))
    }

    /// The session with this number, live or ended.
    pub(crate) fn state(&self, no: SessionNo, now: SessionTime) -> Option<SessionState<'_>> {
        let live = self.live.get(no).map(SessionState::Live);
        live.or_else(|| self.remembered(no, now).map(SessionState::Ended))
    }

    /// An ended session, as long as it is stored.
    pub(crate) fn remembered(&self, no: SessionNo, now: SessionTime) -> Option<&EndedSession> {
        self.ended.get(no).filter(|session| session.forget_at > now)
    }

    /// Adds a session of a license that ends at `ends_at`.
    pub(crate) fn add(&mut self, session: Session, ends_at: Option<At>) {
        // If an ended session has the same hash, its retention time has passed; otherwise the request would have been
        // answered from it.
        if let Some(before) = self.find(session.hash.as_bytes()) {
            self.forget(before);
        }
        self.index.add_live(&session, ends_at);
        self.touched.push(session.license);
        self.live.put(session);
    }

    /// Updates the fields that change with a heartbeat.
    pub(crate) fn renew(&mut self, no: SessionNo, at: At, until: Until) -> Option<&Session> {
        let index = &mut self.index;
        self.live.edit(no, |session| {
            index.move_deadline(session, until.deadline);
            let before = beat(session);
            session.beat_at = at;
            session.deadline = until.deadline;
            session.grace_until = until.grace;
            let mut more = beat(session);
            more -= before;
            more.times(beat_unit(no))
        })
    }

    /// Replaces what the client of a live session has reported. Its license ends at `ends_at`.
    pub(crate) fn set_client(&mut self, no: SessionNo, client: Option<Arc<SessionClient>>, ends_at: Option<At>) {
        if let Some(old) = self.live.get(no).cloned() {
            self.index.remove_live(&old);
            let session = Session { client, ..old };
            self.index.add_live(&session, ends_at);
            self.touched.push(session.license);
            self.live.put(session);
        }
    }

    /// Removes a session from the live ones.
    pub(crate) fn remove(&mut self, no: SessionNo) -> Option<Session> {
        let session = self.live.remove(no)?;
        self.index.remove_live(&session);
        self.touched.push(session.license);
        self.loans.remove(no);
        Some(session)
    }

    /// Stores an ended session.
    pub(crate) fn remember(&mut self, ended: EndedSession) {
        self.index.add_ended(&ended);
        self.ended.put(ended);
    }

    /// Schedules an ended session for deletion at `forget_at`, unless it is already scheduled for an earlier time.
    pub(crate) fn forget_by(&mut self, no: SessionNo, forget_at: SessionTime) {
        if let Some(ended) = self.ended.get(no).filter(|ended| ended.forget_at > forget_at) {
            let ended = EndedSession {
                forget_at,
                ..ended.clone()
            };
            self.forget(no);
            self.remember(ended);
        }
    }

    /// Deletes one outdated ended session. Returns whether there was one.
    pub(crate) fn forget_one(&mut self, now: SessionTime) -> bool {
        let due = self
            .index
            .forget
            .first()
            .filter(|(at, _)| *at <= now)
            .map(|(_, no)| *no);
        due.is_some_and(|no| self.forget(no))
    }

    fn forget(&mut self, no: SessionNo) -> bool {
        self.ended
            .remove(no)
            .inspect(|ended| self.index.remove_ended(ended))
            .is_some()
    }

    /// Updates the end of a license.
    pub(crate) fn move_license_end(&mut self, license: LicenseId, ends_at: Option<At>) {
        let Index { held, ending, .. } = &mut self.index;
        if let Some(held) = held.get_mut(&license) {
            if let Some(before) = std::mem::replace(&mut held.ends_at, ends_at) {
                ending.remove(&(before, license));
            }
            ending.extend(ends_at.map(|at| (at, license)));
        }
    }

    /// Installs the index that [`Self::index_of_rows`] has built from loaded rows. Fails if two sessions have the same
    /// hash.
    pub(crate) fn set_index(&mut self, index: Index) -> Result<(), LoadError> {
        self.index = index;
        if self.index.by_hash.is_unique(|no| self.hash(no)) {
            Ok(())
        } else {
            Err(LoadError::Clash {
                table: Table::Sessions,
                field: "hash",
            })
        }
    }

    /// Whether the indexes match the rows.
    pub(crate) fn index_follows_rows(&self, ends_at: impl Fn(LicenseId) -> Option<At>) -> bool {
        self.index == self.index_of_rows(ends_at, InTurn) && self.loans.index_follows_rows()
    }

    pub(crate) fn index_of_rows(&self, ends_at: impl Fn(LicenseId) -> Option<At>, threads: impl Join) -> Index {
        Index::of(&self.live, &self.ended, ends_at, threads)
    }
}

/// Packs the fields that change with a heartbeat into one number, for the digest.
const fn beat(session: &Session) -> Sum {
    Sum::of_limbs([session.beat_at.ms(), session.deadline.ms(), session.grace_until.ms(), 0])
}

/// The per-session factor by which the result of [`beat`] is multiplied in the digest.
fn beat_unit(no: SessionNo) -> Sum {
    Sum::of(&[b"beat", &no.get().to_le_bytes()])
}

/// A session's part of the digest: a hash of its constant fields, plus its heartbeat fields times [`beat_unit`].
pub(crate) fn sum(session: &Session) -> Sum {
    let Session {
        no,
        hash,
        license,
        holder,
        fingerprint,
        client,
        granted_at,
        ..
    } = session;
    let is = encode(&(no, hash, license, holder, fingerprint, client, granted_at));
    let mut sum = Sum::of(&[&[Table::Sessions.number()], &is]);
    sum += beat(session).times(beat_unit(*no));
    sum
}
