//! What a request costs of a shared license, and what its session holds.
//!
//! A request on such a license becomes a [`Demand`]: what it costs of each counter, and under which rules. A ticket
//! stores the demand while it waits, and a [`Holding`] while its session runs. All counts follow from these rows.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::footprint::text_bytes;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::sharing::{Counter, Counting, Counts, Facts, NAMES_MAX, RuleKey};
use crate::time::At;

/// What a request costs of one counter, and the rules that count it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Charge {
    pub counter: Counter,
    pub count: u32,
    /// How the charge combines with those of the holder's other sessions. For seats, only the largest counts.
    pub counting: Counting,
    /// The reservation that the charge may use.
    pub reserve: Option<RuleKey>,
    /// The maximum that the charge shares with all other requests that match the rule.
    pub maximum: Option<RuleKey>,
    /// The per-user, per-host or per-project maximum, with the name that the charge is counted for. The name is empty
    /// if it is unknown.
    pub each: Option<(RuleKey, Arc<str>)>,
}

impl Charge {
    pub(crate) const fn new(counter: Counter, count: u32, counting: Counting) -> Self {
        Self {
            counter,
            count,
            counting,
            reserve: None,
            maximum: None,
            each: None,
        }
    }

    /// Whether the charge counts against an amount of the license.
    pub(crate) const fn takes_amount(&self) -> bool {
        !matches!(self.counter, Counter::Limit(_))
    }

    /// Whether the charge is for the seat, and so ends when the seat is freed.
    pub(crate) fn is_of_seat(&self) -> bool {
        self.counter.name() == Counter::SEATS
    }

    /// Whether this charge stands for one of several reservations that `counter` may use. Its count is then the amount
    /// that is taken from that reservation.
    pub(crate) fn is_part_of(&self, counter: &Counter) -> bool {
        self.is_part() && self.counter.name() == counter.name()
    }

    pub(crate) const fn is_part(&self) -> bool {
        !self.takes_amount() && self.reserve.is_some()
    }
}

/// Whom a request is attributed to, in lists and for chargeback.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Requester {
    pub user: Option<Arc<str>>,
    pub system_user: Option<Arc<str>>,
    pub host: Option<Arc<str>>,
    pub project: Option<Arc<str>>,
    /// The first group in the license's rules that the request belongs to.
    pub group: Option<Arc<str>>,
}

impl Requester {
    /// The verified user, or else the system user that the client claims.
    pub fn person(&self) -> Option<&str> {
        self.user.as_deref().or(self.system_user.as_deref())
    }
}

/// A request with its cost. The cost does not change after the grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demand {
    /// The units and counted features that the request named; empty for the plan's default use.
    pub named: Counts,
    /// One charge for each counter, in counter order, followed by the [limits](Counter::Limit).
    pub charges: Vec<Charge>,
    /// The priority in the queue. Higher values are served first.
    pub priority: i8,
    pub requester: Requester,
}

impl Demand {
    /// The maximum number of charges that count only under rules.
    pub(crate) const LIMITS_MAX: usize = 32;

    /// The memory of a holding or a ticket with its indexes, before its charges and texts.
    const ROW_BYTES: u64 = 640;

    /// The memory of a charge with its name and its entries in the tallies.
    const CHARGE_BYTES: u64 = 272;

    /// The memory of a holding or a ticket with this demand.
    pub(crate) fn bytes(&self) -> u64 {
        let Requester {
            user,
            system_user,
            host,
            project,
            ..
        } = &self.requester;
        let texts = [user, system_user, host, project].into_iter().flatten();
        Self::ROW_BYTES + self.charges.len() as u64 * Self::CHARGE_BYTES + text_bytes(texts)
    }

    /// An upper bound of [`Self::bytes`] before the demand is known, for a license with `units` units and `limits`
    /// reservations and maxima.
    pub(crate) fn bytes_at_most(units: usize, limits: usize, facts: Option<&Facts>) -> u64 {
        let charges = 1 + units.min(NAMES_MAX) + limits.min(Self::LIMITS_MAX);
        let texts = facts
            .into_iter()
            .flat_map(|it| [&it.user, &it.system_user, &it.host, &it.project]);
        Self::ROW_BYTES + charges as u64 * Self::CHARGE_BYTES + text_bytes(texts.flatten())
    }

    pub fn charge(&self, counter: &Counter) -> Option<&Charge> {
        self.charges.iter().find(|charge| charge.counter == *counter)
    }

    /// The reservations that the demand may use for a counter.
    pub(crate) fn reservations(&self, counter: &Counter) -> impl Iterator<Item = RuleKey> {
        let parts = self.charges.iter().filter(|charge| charge.is_part_of(counter));
        let own = self.charge(counter).filter(|_| parts.clone().next().is_none());
        own.into_iter().chain(parts).filter_map(|charge| charge.reserve)
    }

    /// Whether the demand may use several reservations for any of its counters.
    pub(crate) fn has_choice(&self) -> bool {
        self.charges.iter().any(Charge::is_part)
    }

    /// A copy of the demand in which no choice among reservations has been made.
    pub(crate) fn unplaced(&self) -> Self {
        let mut unplaced = self.clone();
        for charge in &mut unplaced.charges {
            if charge.is_part() {
                charge.count = 0;
            } else if self.charges.iter().any(|part| part.is_part_of(&charge.counter)) {
                charge.reserve = None;
            }
        }
        unplaced
    }

    /// Whether two demands are equal apart from the reservations that they have chosen.
    pub(crate) fn asks_the_same(&self, other: &Self) -> bool {
        self == other || (self.has_choice() && self.unplaced() == other.unplaced())
    }

    /// The charges of units.
    pub fn unit_charges(&self) -> impl Iterator<Item = &Charge> {
        self.charges
            .iter()
            .filter(|charge| matches!(charge.counter, Counter::Unit(_)))
    }

    /// The cost by unit.
    pub fn units(&self) -> Counts {
        let units = self.unit_charges();
        units
            .map(|charge| (charge.counter.name().into(), charge.count))
            .collect()
    }

    /// Whether any of the demand's units adds up over the holder's sessions.
    pub fn adds_up(&self) -> bool {
        self.charges.iter().any(|charge| charge.counting == Counting::Sum)
    }
}

/// How long a holding lasts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tenure {
    /// The holding lasts as long as its session.
    Session,
    /// The holding lasts as long as its session, which is a loan.
    Loan,
    /// The session has expired, but its client may run until this time. The holding keeps the units, but not the seat.
    OfflineApp { until: At },
}

/// What a session holds of a shared license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holding {
    pub session: SessionNo,
    pub license: LicenseId,
    pub holder: HolderKey,
    pub demand: Demand,
    pub tenure: Tenure,
    /// When the session was granted.
    pub since: At,
}

/// A counter of a license at one moment. `in_use`, `reserved`, `set_aside` and `free` add up to `amount`, unless the
/// amount was reduced, or reservations were added, after the units were granted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Level {
    pub amount: u32,
    /// Held by sessions, loans and offline apps.
    pub in_use: u32,
    /// The unused part of reservations.
    pub reserved: u32,
    /// Set aside for ready tickets, or kept free for the blocking ticket.
    pub set_aside: u32,
    /// What a request without a reservation can get now.
    pub free: u32,
}

/// One unit that a new session uses, for the audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitUse {
    pub unit: Arc<str>,
    /// What the session costs.
    pub count: u32,
    pub counting: Counting,
    /// The license's use after the grant, with offline apps.
    pub in_use: u32,
    /// The license's amount at that time.
    pub amount: u32,
}
