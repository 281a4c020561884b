//! The history of one license in a period: the sessions at its beginning, and the events since.

use std::collections::{BTreeMap, BTreeSet};

use ledger::audit::{AuditEvent, LeafV1};
use ledger::catalogue::{PlanTerms, SeatLimit, UpdateLicense};
use ledger::command::Command;
use ledger::history::Refusal;
use ledger::id::{HolderKey, LicenseId, PlanId, SessionNo};
use ledger::time::At;

/// A period of time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Period {
    /// The start, inclusive.
    pub from: At,
    /// The end, exclusive; not before `from`.
    pub to: At,
}

impl Period {
    /// The parts of this period outside `gaps`, which are in order.
    pub fn without(self, gaps: &[Self]) -> impl Iterator<Item = Self> {
        let cut = gaps.iter().filter(move |gap| gap.from < self.to && self.from < gap.to);
        let starts = std::iter::once(self.from).chain(cut.clone().map(|gap| gap.to));
        let ends = cut.map(|gap| gap.from).chain([self.to]);
        starts
            .zip(ends)
            .filter(|(from, to)| from <= to)
            .map(|(from, to)| Self { from, to })
    }
}

/// A session that holds a seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Held {
    /// The session's number.
    pub no: SessionNo,
    /// The holder that the seat is counted for.
    pub holder: HolderKey,
    /// When the session was granted; `None` if that time is no longer known.
    pub since: Option<At>,
}

/// An event in the history of a license.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Event {
    /// When the event happened.
    pub at: At,
    /// What happened.
    pub what: What,
}

impl Event {
    /// The session that this event starts.
    pub const fn granted(&self) -> Option<SessionNo> {
        match self.what {
            What::Granted(no, _) => Some(no),
            _ => None,
        }
    }

    /// The session that this event ends.
    pub const fn ended(&self) -> Option<SessionNo> {
        match self.what {
            What::Ended(no) => Some(no),
            _ => None,
        }
    }
}

/// The kinds of events.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum What {
    /// A session was granted.
    Granted(SessionNo, HolderKey),
    Ended(SessionNo),
    /// The session that was just granted belongs to an application that was paused.
    Resumed(SessionNo),
    /// An acquire was refused.
    Refused(HolderKey, Refusal),
    /// The seat limit changed to this value.
    Limit(u32),
    /// A site reported its usage: `in_use` seats from this time on, and `refused` refused acquires.
    AtSite {
        in_use: u32,
        refused: u32,
    },
}

/// A license's history in a period.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct History {
    pub period: Period,
    /// The seat limit at the start of the period.
    pub limit: u32,
    /// The sessions that held seats at the start of the period, ordered by number.
    pub opening: Vec<Held>,
    /// The events in chronological order.
    pub events: Vec<Event>,
    /// Whether the history is complete. A node that was restored from a snapshot lacks older events, and retention
    /// deletes old ones.
    pub complete: bool,
    /// The times that a restore has lost, in order. They count for no peak and no average.
    pub gaps: Vec<Period>,
    /// The start of the retained history; `None` if none was deleted.
    pub kept_from: Option<At>,
    /// When personal data of the license was erased, if the erasure may have removed events of this period.
    pub erased_at: Option<At>,
    /// The license's own seats [for an invoice](crate::validity); `None` if they are not known for the whole period.
    /// Neither a site's reports nor the licenses that add up with it change them.
    pub seats_while_valid: Option<u32>,
}

impl History {
    /// Converts an audit record to an event. Returns `None` unless the record concerns seats or refusals.
    pub fn event(leaf: &LeafV1) -> Option<Event> {
        let what = match &leaf.event {
            AuditEvent::Granted { no, holder, .. } => What::Granted(*no, *holder),
            AuditEvent::Ended { no, .. } => What::Ended(*no),
            AuditEvent::Resumed { no, .. } => What::Resumed(*no),
            AuditEvent::Refused {
                holder: Some(holder),
                rejection,
                ..
            } => What::Refused(*holder, Refusal::of(rejection)),
            AuditEvent::Refused { holder: None, .. }
            | AuditEvent::Changed { .. }
            | AuditEvent::Identified { .. }
            | AuditEvent::Charged { .. }
            | AuditEvent::LeftQueue { .. }
            | AuditEvent::Unconfirmed { .. }
            | AuditEvent::Meter { .. }
            | AuditEvent::Dropped { .. }
            | AuditEvent::Activated { .. }
            | AuditEvent::Deactivated { .. }
            | AuditEvent::Linked { .. } => return None,
        };
        Some(Event { at: leaf.at, what })
    }

    /// Ends sessions at the times in `ends`, where they would have ended without an outage.
    pub fn end_unconfirmed(&mut self, ends: &BTreeMap<SessionNo, At>) {
        if ends.is_empty() {
            return;
        }
        let Period { from, to } = self.period;
        self.opening
            .retain(|held| ends.get(&held.no).is_none_or(|end| *end > from));
        self.events
            .retain(|event| event.ended().is_none_or(|no| !ends.contains_key(&no)));
        let opening = self.opening.iter().map(|held| (held.no, from));
        let granted = self
            .events
            .iter()
            .filter_map(|event| Some((event.granted()?, event.at)));
        let end = |(no, start): (SessionNo, At)| {
            let (at, what) = (start.max(*ends.get(&no)?), What::Ended(no));
            (at < to).then_some(Event { at, what })
        };
        let earlier_ends: Vec<Event> = opening.chain(granted).filter_map(end).collect();
        self.events.extend(earlier_ends);
        self.events.sort_by_key(|event| event.at);
    }
}

/// Returns the sessions that held seats before the first of `events`, ordered by number.
///
/// `events` must contain every event since that time, and `live` the sessions that hold seats after the last event. An
/// end event contains only the session's number, so `grant` looks up the session's holder and start.
pub fn open_before(
    events: &[Event],
    live: impl IntoIterator<Item = Held>,
    grant: impl Fn(SessionNo) -> Option<Held>,
) -> Vec<Held> {
    let granted: BTreeSet<SessionNo> = events.iter().filter_map(Event::granted).collect();
    let before = |no: &SessionNo| !granted.contains(no);
    let ended = events.iter().filter_map(Event::ended).filter(before);
    let known = ended.map(|no| grant(no).unwrap_or_else(|| unknown(no)));
    let mut open: Vec<Held> = live.into_iter().filter(|held| before(&held.no)).chain(known).collect();
    open.sort_unstable_by_key(|held| held.no);
    open
}

/// The numbers of sessions that ended in `events` and were granted before them.
pub fn granted_before(events: &[Event]) -> Vec<SessionNo> {
    let granted: BTreeSet<SessionNo> = events.iter().filter_map(Event::granted).collect();
    let ended = events.iter().filter_map(Event::ended);
    ended.filter(|no| !granted.contains(no)).collect()
}

/// A placeholder for a session whose holder is no longer known. Each such session counts as a separate holder.
fn unknown(no: SessionNo) -> Held {
    let mut holder = [0xff; 16];
    holder[8..].copy_from_slice(&no.get().to_be_bytes());
    Held {
        no,
        holder: HolderKey::from_bytes(holder),
        since: None,
    }
}

/// The seat limit of a license, calculated from the changes of the license and its plans.
#[derive(Debug, Default)]
pub struct Limits {
    plans: BTreeMap<PlanId, PlanTerms>,
    plan: Option<PlanId>,
    seats: Option<u32>,
    extra_seats: u32,
}

impl Limits {
    /// Applies a change and returns the new limit, if it is known.
    pub fn take(&mut self, license: LicenseId, command: &Command) -> Option<SeatLimit> {
        match command {
            Command::CreatePlan(create) => {
                self.plans.insert(create.id, create.terms.clone());
            }
            Command::UpdatePlan(update) => {
                if let Some(terms) = &update.terms {
                    self.plans.insert(update.id, terms.clone());
                }
            }
            Command::CreateLicense(create) if create.id == license => {
                (self.plan, self.seats) = (Some(create.plan), create.seats);
            }
            Command::UpdateLicense(update) if update.id == license => self.update(update),
            Command::SetExtraSeats { extra, .. } if extra.license == license => self.extra_seats = extra.seats,
            Command::EndExtraSeats { license: of } if *of == license => self.extra_seats = 0,
            // The audit log records grants, documents and newer command variants as one of the commands above.
            _ => {}
        }
        self.limit()
    }

    fn update(&mut self, update: &UpdateLicense) {
        self.plan = update.plan.or(self.plan);
        self.seats = update.seats.unwrap_or(self.seats);
    }

    fn limit(&self) -> Option<SeatLimit> {
        let plan = self.plans.get(&self.plan?)?;
        Some(SeatLimit::new(plan, self.seats, self.extra_seats))
    }
}
