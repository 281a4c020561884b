//! Figures of a license with units, rules or a queue.
//!
//! Its [`History`](crate::history::History) says when sessions ran, and [`Sharing`] adds what they were charged, who
//! waited, and what refused requests lacked. As with seats, only sessions and loans count: the end of a ghost is not
//! recorded.
//!
//! Reading order: this file, [`amounts`], `tally` (the use over time), then one file per figure.

pub mod amounts;
pub mod chargeback;
mod days;
mod tally;
pub mod units;
pub mod waiting;
pub mod what_if;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use licensing::audit::{AuditEvent, LeafV1};
use licensing::id::{HolderKey, SessionNo};
use licensing::outcome::Rejection;
use licensing::seat::EndCause;
use licensing::sharing::{Counter, Counting, Counts, Departure, Requester, Ticket, UnitUse};
use licensing::time::{At, Span};

use amounts::Amounts;
use chargeback::By;

/// The memory of a small map, and of each unit in it.
const MAP_BYTES: usize = 512;
const UNIT_BYTES: usize = 96;

/// What a session costs, and whom it is attributed to.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Charge {
    /// By unit: the count, and whether it adds up over the holder's sessions.
    units: BTreeMap<Arc<str>, (u32, bool)>,
    /// The counted features that it named. They are kept only for a chargeback.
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

    /// Its memory, and that of a row with its listed in the figure, in the answer and in a table.
    fn bytes(&self) -> u64 {
        let names = [&self.user, &self.project, &self.group].into_iter().flatten();
        let counted = self.units.len() + self.features.len();
        let row = |name: &Arc<str>| 1_024 + 200 * counted + 6 * name.len();
        (MAP_BYTES + UNIT_BYTES * counted + names.map(row).sum::<usize>()) as u64
    }
}

/// The time of a request in the queue.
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
    /// It lasts beyond the period.
    Later,
}

/// What a refused request lacked.
#[derive(Debug, Clone)]
struct Shortfall {
    counter: Counter,
    wanted: u32,
    /// The amount without what was kept for others.
    most: u32,
    /// The use with ghosts, if the refusal states it.
    in_use: Option<u32>,
}

impl Shortfall {
    /// `None` if a larger amount would not have helped.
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
    /// The different charges. Many sessions have the same one.
    known: BTreeSet<Arc<Charge>>,
    /// The sessions that have expired, each with the time for which it was held without a heartbeat.
    expired: BTreeMap<SessionNo, Span>,
    waits: Vec<Wait>,
    shortfalls: BTreeMap<(At, HolderKey), Shortfall>,
    /// Whether a seat was refused that was free, but kept for others.
    has_kept_seats: bool,
    /// The names that are kept. Clients choose them, so there may be one for each session.
    names: Vec<By>,
    bytes: u64,
}

impl Sharing {
    /// `names` are those by which a chargeback will be asked for.
    pub fn new(amounts: Amounts, names: &[By]) -> Self {
        Self {
            amounts,
            names: names.to_vec(),
            ..Self::default()
        }
    }

    /// About how much memory it takes, together with a figure that is made of it.
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    fn add_wait(&mut self, wait: Option<Wait>) {
        self.bytes += wait
            .as_ref()
            .map_or(0, |wait| MAP_BYTES + UNIT_BYTES * wait.units.len()) as u64;
        self.waits.extend(wait);
    }

    /// Adds a record from before the period, of the command that granted one of the sessions at its start.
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

    /// Notes a record of the period if it is the expiry of a session, which has lasted for `silence` after its last heartbeat.
    pub fn take_expiry(&mut self, leaf: &LeafV1, silence: Span) {
        if let AuditEvent::Ended {
            no,
            cause: EndCause::Expired,
            ..
        } = leaf.event
        {
            self.bytes += UNIT_BYTES as u64;
            self.expired.insert(no, silence);
        }
    }

    /// Adds a record from after a period that ends at `to`.
    pub fn take_later(&mut self, leaf: &LeafV1, to: At) {
        let wait = wait_of(leaf).filter(|wait| wait.from < to);
        self.add_wait(wait.map(|wait| Wait {
            to,
            end: WaitEnd::Later,
            ..wait
        }));
    }

    /// Adds a ticket that still waits, after a period that ends at `to`.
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

    /// Whether only the number of seats decided who got one.
    pub fn is_plain(&self) -> bool {
        self.waits.is_empty() && !self.has_kept_seats && self.known.iter().all(|charge| charge.units.is_empty())
    }
}

/// The wait that a record ends.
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
