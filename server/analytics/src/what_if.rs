//! Estimates how many refusals more seats would have avoided, by replaying the history through the ledger's rules.
//!
//! Recorded grants and ends are replayed as they happened. Each request that was refused because the license was full
//! is tried again with the additional seats. If the ledger grants it, the holder keeps the seat for an assumed time, or
//! until the holder's next recorded grant.
//!
//! Retries are not replayed, because their result could depend on seats that other holders would not have taken. This
//! makes the result monotonic for every history: a refusal that n more seats avoid is also avoided with n + 1. Every
//! holder who gets a seat with n also gets one with n + 1, and at any time n + 1 admits at most one holder more.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, HashMap};

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, HolderPolicy, OfflineMode, PlanTerms, UpdateLicense,
};
use ledger::command::{Command, Entry, Proposal};
use ledger::history::Refusal;
use ledger::id::{
    CustomerId, FingerprintHash, HolderKey, LicenseId, PlanId, ProductId, SecretHash, SessionHash, SessionNo,
};
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Acquire;
use ledger::time::{At, Span};

use crate::history::{History, What};
use crate::retries::is_retry;

/// The maximum number of entries in one replay. Each entry moves session time by at most two seconds, so within this
/// many entries no session with the longest ttl expires. In a replay, sessions end only where the history says so.
pub const ENTRIES_MAX: usize = 1_000_000;

/// The replayed ledger's change set is discarded after this many commands, to limit memory.
const DROP_CHANGES_EVERY: u32 = 4_096;

const PRODUCT: ProductId = ProductId::from_bytes([1; 16]);
const PLAN: PlanId = PlanId::from_bytes([1; 16]);
const CUSTOMER: CustomerId = CustomerId::from_bytes([1; 16]);
const LICENSE: LicenseId = LicenseId::from_bytes([1; 16]);

/// The ledger's maximum number of seats per license.
const SEATS_MAX: u32 = 10_000_000;

/// The ledger's maximum ttl of a plan.
const TTL: Span = Span::from_secs(30 * 86_400);

/// The ledger cannot replay the history: it is incomplete, or a rule has changed since.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("the recorded history cannot be replayed: {0}")]
pub struct Unreplayable(String);

/// Refusals because no seat was free, with retries counted once.
pub fn refusals(history: &History) -> u64 {
    let mut firsts = Firsts::default();
    let is_first = |event: &&super::history::Event| match event.what {
        What::Refused(holder, Refusal::SeatLimit) => firsts.take(holder, event.at),
        _ => false,
    };
    history.events.iter().filter(is_first).count() as u64
}

/// Returns how many of the [`refusals`] `more` additional seats would have avoided. Each admitted holder is assumed
/// to keep the seat for `hold`.
pub fn avoided(history: &History, more: u32, hold: Span) -> Result<u64, Unreplayable> {
    let mut replay = Replay::begin(history, more, hold)?;
    for event in &history.events {
        replay.release_until(event.at)?;
        match event.what {
            What::Granted(no, holder) => replay.allowance(event.at, no, holder)?,
            What::Ended(no) => replay.end(event.at, no)?,
            What::Limit(limit) => replay.set_limit(event.at, limit)?,
            What::Refused(holder, Refusal::SeatLimit) => replay.ask_again(event.at, holder)?,
            What::Refused(..) | What::Resumed(_) | What::AtSite { .. } => {}
        }
    }
    Ok(replay.avoided)
}

/// The median duration of the sessions that ended in the period; `None` if none did.
pub fn median_hold(history: &History) -> Option<Span> {
    let mut since: HashMap<SessionNo, At> = history
        .opening
        .iter()
        .filter_map(|held| Some((held.no, held.since?)))
        .collect();
    let mut holds = Vec::new();
    for event in &history.events {
        match event.what {
            What::Granted(no, _) => {
                since.insert(no, event.at);
            }
            What::Ended(no) => holds.extend(since.remove(&no).map(|granted| event.at.since(granted))),
            What::Refused(..) | What::Resumed(_) | What::Limit(_) | What::AtSite { .. } => {}
        }
    }
    holds.sort_unstable();
    holds.get(holds.len().checked_sub(1)? / 2).copied()
}

/// Distinguishes a holder's first refusals from retries.
#[derive(Debug, Default)]
struct Firsts(BTreeMap<HolderKey, At>);

impl Firsts {
    fn take(&mut self, holder: HolderKey, at: At) -> bool {
        let before = self.0.insert(holder, at);
        before.is_none_or(|before| !is_retry(before, at))
    }
}

struct Replay {
    ledger: Ledger,
    /// The recorded seat limit.
    limit: u32,
    more: u32,
    hold: Span,
    avoided: u64,
    firsts: Firsts,
    /// Maps each recorded session to its replayed session.
    recorded: HashMap<SessionNo, SessionNo>,
    /// The sessions that exist only in the replay, ordered by their end.
    extra: BinaryHeap<Reverse<(At, SessionNo)>>,
    /// The sessions of `extra`, by holder.
    extra_of: BTreeMap<HolderKey, Vec<SessionNo>>,
    sessions: u64,
    entries: u32,
}

impl Replay {
    /// Creates a ledger with one license, in the state that the license had at the start of the period. The license's
    /// terms make the seat limit the only reason for a refusal.
    fn begin(history: &History, more: u32, hold: Span) -> Result<Self, Unreplayable> {
        let mut replay = Self {
            ledger: Ledger::new(),
            limit: history.limit,
            more,
            hold,
            avoided: 0,
            firsts: Firsts::default(),
            recorded: HashMap::new(),
            extra: BinaryHeap::new(),
            extra_of: BTreeMap::new(),
            sessions: 0,
            entries: 0,
        };
        let at = history.period.from;
        // After a limit was lowered, there can be more sessions than it allows.
        let opening = u32::try_from(history.opening.len()).unwrap_or(u32::MAX);
        for command in catalogue(replay.seats(history.limit).max(opening.min(SEATS_MAX))) {
            replay.apply(at, command)?;
        }
        for held in &history.opening {
            replay.allowance(at, held.no, held.holder)?;
        }
        replay.set_limit(at, history.limit)?;
        Ok(replay)
    }

    fn seats(&self, limit: u32) -> u32 {
        limit.saturating_add(self.more).min(SEATS_MAX)
    }

    fn apply(&mut self, at: At, command: Command) -> Result<Outcome, Unreplayable> {
        let entry = Entry::at(
            at,
            vec![Proposal {
                actor: Actor::System,
                request: None,
                not_after: None,
                command,
            }],
        );
        let applied = self.ledger.apply(&entry).pop();
        self.entries += 1;
        if self.entries.is_multiple_of(DROP_CHANGES_EVERY) {
            drop(self.ledger.take_changes());
        }
        match applied.map(|applied| applied.outcome) {
            Some(Outcome::Rejected(rejection @ Rejection::SeatLimitReached { .. })) => Ok(Outcome::Rejected(rejection)),
            Some(Outcome::Rejected(rejection)) => Err(Unreplayable(rejection.to_string())),
            Some(outcome) => Ok(outcome),
            None => Err(Unreplayable("a command was not answered".to_owned())),
        }
    }

    /// Requests a seat and returns the granted session.
    fn acquire(&mut self, at: At, holder: HolderKey) -> Result<Option<SessionNo>, Unreplayable> {
        self.sessions += 1;
        let mut hash = [0; 32];
        hash[..8].copy_from_slice(&self.sessions.to_be_bytes());
        let command = Command::Acquire(Acquire {
            license: LICENSE,
            session: SessionHash::from_bytes(hash),
            by_fingerprint: holder,
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([0; 32]),
            replaces: None,
            client: None,
        });
        match self.apply(at, command)? {
            Outcome::Granted(allowance) => Ok(Some(allowance.session)),
            _ => Ok(None),
        }
    }

    /// Replays a recorded grant, even if no seat is free. When a license has more holders than seats, a replaced
    /// session passes its seat to its successor, and the history shows that as an end and a grant.
    fn allowance(&mut self, at: At, no: SessionNo, holder: HolderKey) -> Result<(), Unreplayable> {
        let mut session = self.acquire(at, holder)?;
        if session.is_none() {
            let limit = self.limit;
            self.set_limit(at, SEATS_MAX)?;
            session = self.acquire(at, holder)?;
            self.set_limit(at, limit)?;
        }
        let session = session.ok_or_else(|| Unreplayable("a grant was refused".to_owned()))?;
        self.recorded.insert(no, session);
        for extra in self.extra_of.remove(&holder).unwrap_or_default() {
            self.release(at, extra)?;
        }
        Ok(())
    }

    /// Replays a recorded end.
    fn end(&mut self, at: At, no: SessionNo) -> Result<(), Unreplayable> {
        let session = self.recorded.remove(&no);
        self.release(
            at,
            session.ok_or_else(|| Unreplayable("a session ended that was not granted".to_owned()))?,
        )
    }

    /// Replays a refused request, unless it is a retry.
    fn ask_again(&mut self, at: At, holder: HolderKey) -> Result<(), Unreplayable> {
        if !self.firsts.take(holder, at) {
            return Ok(());
        }
        if let Some(session) = self.acquire(at, holder)? {
            self.avoided += 1;
            self.extra.push(Reverse((at.after(self.hold), session)));
            self.extra_of.entry(holder).or_default().push(session);
        }
        Ok(())
    }

    /// Ends the replay-only sessions whose assumed end is at or before `at`.
    fn release_until(&mut self, at: At) -> Result<(), Unreplayable> {
        while let Some(Reverse((end, session))) = self.extra.peek().copied().filter(|Reverse((end, _))| *end <= at) {
            self.extra.pop();
            let holder = self.ledger.session(session).map(|session| session.holder);
            // A recorded grant may already have ended the session.
            if let Some(holder) = holder {
                if let Some(sessions) = self.extra_of.get_mut(&holder) {
                    sessions.retain(|other| *other != session);
                }
                self.release(end, session)?;
            }
        }
        Ok(())
    }

    fn release(&mut self, at: At, session: SessionNo) -> Result<(), Unreplayable> {
        self.apply(at, Command::Release { session }).map(drop)
    }

    fn set_limit(&mut self, at: At, limit: u32) -> Result<(), Unreplayable> {
        self.limit = limit;
        let command = Command::UpdateLicense(UpdateLicense {
            id: LICENSE,
            if_version: None,
            plan: None,
            seats: Some(Some(self.seats(limit))),
            entitlements: None,
            key: None,
        });
        self.apply(at, command).map(drop)
    }
}

fn catalogue(seats: u32) -> [Command; 4] {
    [
        Command::CreateProduct(CreateProduct {
            id: PRODUCT,
            code: "what-if".into(),
            name: "What if".into(),
            key_prefix: "WHATIF".into(),
            renewal_url: None,
        }),
        Command::CreatePlan(CreatePlan {
            id: PLAN,
            product: PRODUCT,
            code: "what-if".into(),
            name: "What if".into(),
            terms: PlanTerms {
                seats,
                overage_max: 0,
                ttl: TTL,
                heartbeat: Span::from_secs(86_400),
                offline: OfflineMode::Strict,
                grace: Span::from_secs(0),
                ghosts_max: None,
                sessions_per_holder_max: 10_000,
                holder: HolderPolicy::Fingerprint,
                entitlements: BTreeMap::new(),
            },
        }),
        Command::CreateCustomer(CreateCustomer {
            id: CUSTOMER,
            name: "What if".into(),
            email: None,
            reference: None,
        }),
        Command::CreateLicense(CreateLicense {
            id: LICENSE,
            plan: PLAN,
            customer: CUSTOMER,
            key: SecretHash::from_bytes([1; 32]),
            key_hint: "IF".into(),
            seats: Some(seats),
            starts_at: None,
            expires_at: None,
            entitlements: BTreeMap::new(),
        }),
    ]
}
