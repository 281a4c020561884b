//! Statistics of a license with units, rules or a queue.
//!
//! The license's [`History`](crate::history::History) says when sessions ran. [`Sharing`] adds what they were charged,
//! who waited, and what refused requests lacked. As with seats, only sessions and loans count, because the audit log
//! does not record when an offline app ends.
//!
//! Reading order: this file, [`amounts`], `tally` (the use over time), then one file per statistic.

pub mod amounts;
pub mod chargeback;
mod days;
mod tally;
pub mod units;
pub mod waiting;
pub mod what_if;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::audit::{AuditEvent, LeafV1};
use ledger::command::Command;
use ledger::id::{HolderKey, SessionNo};
use ledger::outcome::Rejection;
use ledger::seat::EndCause;
use ledger::sharing::{Counter, Counting, Counts, Departure, Requester, Ticket, UnitUse};
use ledger::time::{At, Span};

use amounts::Amounts;
use chargeback::By;

/// Estimates of the memory that a small map takes, and that each unit in the map adds.
const MAP_BYTES: usize = 512;
const UNIT_BYTES: usize = 96;

/// What a session costs, and whom it is attributed to.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Charge {
    /// By unit: the count, and whether it adds up over the holder's sessions.
    units: BTreeMap<Arc<str>, (u32, bool)>,
    /// The counted features that the session requested. They are stored only if a chargeback needs them.
    features: Counts,
    /// The verified user, or else the system user.
    user: Option<Arc<str>>,
    project: Option<Arc<str>>,
    group: Option<Arc<str>>,
}

impl Charge {
    fn of(named: &Counts, units: &[UnitUse], requester: &Requester, listed: &[By]) -> Self {
        let kept = |by, name: Option<&Arc<str>>| name.filter(|_| listed.contains(&by)).cloned();
        let cost = |used: &UnitUse| (Arc::clone(&used.unit), (used.count, used.counting == Counting::Sum));
        let mut features = named.clone();
        features.retain(|name, _| !listed.is_empty() && units.iter().all(|used| used.unit != *name));
        Self {
            units: units.iter().map(cost).collect(),
            features,
            user: kept(By::User, requester.user.as_ref().or(requester.system_user.as_ref())),
            project: kept(By::Project, requester.project.as_ref()),
            group: kept(By::Group, requester.group.as_ref()),
        }
    }

    /// Estimates the memory of this charge. For each name, it includes the chargeback row and that row's copies in the
    /// response and in a table.
    fn bytes(&self) -> u64 {
        let names = [&self.user, &self.project, &self.group].into_iter().flatten();
        let counted = self.units.len() + self.features.len();
        let row = |name: &Arc<str>| 1_024 + 200 * counted + 6 * name.len();
        (MAP_BYTES + UNIT_BYTES * counted + names.map(row).sum::<usize>()) as u64
    }
}

/// One request's wait in the queue.
#[derive(Debug, Clone)]
struct Wait {
    holder: HolderKey,
    units: Counts,
    from: At,
    to: At,
    end: WaitEnd,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum WaitEnd {
    Granted,
    Left(Departure),
    /// The request was still waiting at the end of the period.
    Later,
}

/// What a refused request lacked.
#[derive(Debug, Clone)]
struct Shortfall {
    counter: Counter,
    wanted: u32,
    /// The counter's limit, minus the amount that was reserved for others.
    most: u32,
    /// The amount in use, including offline apps; `None` if the refusal does not state it.
    in_use: Option<u32>,
}

impl Shortfall {
    /// Returns what the rejected request lacked; `None` if a higher limit would not have helped.
    fn of(rejection: &Rejection) -> Option<Self> {
        let (counter, wanted, most, in_use) = match rejection {
            Rejection::SeatLimitReached { limit, in_use, .. } => (&Counter::Seats, 1, *limit, Some(*in_use)),
            Rejection::UnitLimitReached {
                counter,
                wanted,
                limit,
                in_use,
                kept,
            } => (counter, *wanted, limit.saturating_sub(*kept), Some(*in_use)),
            Rejection::UseTooLarge {
                counter,
                wanted,
                most,
                rule: None,
            } => (counter, *wanted, *most, None),
            _ => return None,
        };
        Some(Self {
            counter: counter.clone(),
            wanted,
            most,
            in_use,
        })
    }
}

/// What the audit log says about the units and the queue of a license in a period.
#[derive(Debug, Default)]
pub struct Sharing {
    amounts: Amounts,
    charges: BTreeMap<SessionNo, Arc<Charge>>,
    /// The distinct charges. Sessions with equal charges share one allocation.
    known: BTreeSet<Arc<Charge>>,
    /// The last heartbeat of each expired session.
    expired: BTreeMap<SessionNo, At>,
    waits: Vec<Wait>,
    shortfalls: BTreeMap<(At, HolderKey), Shortfall>,
    /// Whether a request was refused although a seat was free, because that seat was reserved for others.
    has_kept_seats: bool,
    /// The kinds of names (project, group, user) to store. Clients choose the names, so each session may add a new one.
    names: Vec<By>,
    bytes: u64,
}

impl Sharing {
    /// `names` lists the groupings for which the caller will request a chargeback. Other names are not stored.
    pub fn new(amounts: Amounts, names: &[By]) -> Self {
        Self {
            amounts,
            names: names.to_vec(),
            ..Self::default()
        }
    }

    /// Estimates the memory of this value and of one statistic that is calculated from it.
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    fn add_wait(&mut self, wait: Option<Wait>) {
        self.bytes += wait
            .as_ref()
            .map_or(0, |wait| MAP_BYTES + UNIT_BYTES * wait.units.len()) as u64;
        self.waits.extend(wait);
    }

    /// Adds an audit record from before the period: the charge of a session that was running at the period's start.
    pub fn take_earlier(&mut self, leaf: &LeafV1) {
        if let AuditEvent::Charged {
            no,
            named,
            units,
            requester,
            ..
        } = &leaf.event
        {
            let charge = Charge::of(named, units, requester, &self.names);
            let known = self.known.get(&charge).cloned();
            self.bytes += (UNIT_BYTES * (1 + units.len())) as u64 + known.as_ref().map_or(charge.bytes(), |_| 0);
            let charge = known.unwrap_or_else(|| Arc::new(charge));
            self.known.insert(Arc::clone(&charge));
            self.charges.insert(*no, charge);
            for used in units {
                self.amounts.set(&used.unit, leaf.at, used.amount);
            }
        }
    }

    /// Adds the next record of the period.
    pub fn take(&mut self, leaf: &LeafV1) {
        self.take_earlier(leaf);
        self.add_wait(wait_of(leaf));
        if let AuditEvent::Refused {
            holder: Some(holder),
            rejection,
            ..
        } = &leaf.event
            && let Some(shortfall) = Shortfall::of(rejection)
        {
            let is_full = matches!(rejection, Rejection::SeatLimitReached { .. });
            self.has_kept_seats |= shortfall.counter == Counter::Seats && !is_full;
            self.shortfalls.insert((leaf.at, *holder), shortfall);
        }
    }

    /// Records a session's expiry, and ignores other audit records. `silence` is the time from a session's last
    /// heartbeat to its expiry.
    pub fn take_expiry(&mut self, leaf: &LeafV1, silence: Span) {
        if let AuditEvent::Ended {
            no,
            cause: EndCause::Expired,
            ..
        } = leaf.event
        {
            self.expire(no, leaf.at, silence);
        }
    }

    /// Records that a session counts as expired at `at`. This replaces the time of its audit record.
    pub fn expire(&mut self, no: SessionNo, at: At, silence: Span) {
        self.bytes += UNIT_BYTES as u64;
        self.expired
            .insert(no, At::from_ms(at.ms().saturating_sub(silence.ms())));
    }

    /// The expired sessions. Pass the records of their grants to [`Self::take_loan`].
    pub fn expired_sessions(&self) -> Vec<SessionNo> {
        self.expired.keys().copied().collect()
    }

    /// If the record is that of a loan, its session does not count as expired: a loan has no heartbeats.
    pub fn take_loan(&mut self, leaf: &LeafV1) {
        if let AuditEvent::Changed {
            command: Command::Borrow(_),
        } = leaf.event
        {
            self.expired.remove(&SessionNo::new(leaf.seq.get()));
        }
    }

    /// Adds an audit record from after the period, which ends at `to`. Only a wait that began before `to` is kept.
    pub fn take_later(&mut self, leaf: &LeafV1, to: At) {
        let wait = wait_of(leaf).filter(|wait| wait.from < to);
        self.add_wait(wait.map(|wait| Wait {
            to,
            end: WaitEnd::Later,
            ..wait
        }));
    }

    /// Adds a ticket that is still in the queue, if it joined before `to`, the end of the period.
    pub fn take_ticket(&mut self, ticket: &Ticket, to: At) {
        self.add_wait((ticket.joined_at < to).then(|| Wait {
            holder: ticket.holder,
            units: ticket.demand.units(),
            from: ticket.joined_at,
            to,
            end: WaitEnd::Later,
        }));
    }

    /// Whether the license has had a unit of this name.
    pub fn has_unit(&self, unit: &str) -> bool {
        self.amounts.units().any(|name| &**name == unit)
    }

    /// Whether the seat limit alone decided all requests: no units, waits or reserved seats were involved.
    pub fn is_plain(&self) -> bool {
        self.waits.is_empty() && !self.has_kept_seats && self.known.iter().all(|charge| charge.units.is_empty())
    }
}

/// Returns the wait that ended with this audit record, if any.
fn wait_of(leaf: &LeafV1) -> Option<Wait> {
    let (holder, units, waited, end): (_, _, Span, _) = match &leaf.event {
        AuditEvent::Charged {
            holder,
            units,
            waited: Some(waited),
            ..
        } => {
            let units = units.iter().map(|used| (Arc::clone(&used.unit), used.count));
            (*holder, units.collect(), *waited, WaitEnd::Granted)
        }
        AuditEvent::LeftQueue {
            holder,
            units,
            waited,
            cause,
            ..
        } => (*holder, units.clone(), *waited, WaitEnd::Left(*cause)),
        _ => return None,
    };
    let from = At::from_ms(leaf.at.ms().saturating_sub(waited.ms()));
    Some(Wait {
        holder,
        units,
        from,
        to: leaf.at,
        end,
    })
}
