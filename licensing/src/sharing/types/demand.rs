//! What a request costs of a shared license, and what its session holds.
//!
//! A request on such a license becomes a [`Demand`]: what it costs of each counter, and under which rules. A ticket
//! stores the demand while it waits, and a [`Holding`] while its session runs. All counts follow from these rows.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::footprint::text_bytes;
use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::sharing::{Counting, Facts, RuleKey};
use crate::time::At;

// The list of tables names each row by one module.

/// Counts by the name of a unit or of a counted feature.
pub type Counts = BTreeMap<Arc<str>, u32>;

/// What is counted: a license's seats, or one of its units.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Counter {
    Seats,
    Unit(Arc<str>),
}

impl Counter {
    /// The name of [`Self::Seats`], which no unit can have.
    pub const SEATS: &str = "seats";

    pub fn named(name: &str) -> Self {
        match name {
            Self::SEATS => Self::Seats,
            unit => Self::Unit(unit.into()),
        }
    }

    pub fn name(&self) -> &str {
        match self {
            Self::Seats => Self::SEATS,
            Self::Unit(name) => name,
        }
    }
}

impl fmt::Display for Counter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// What a request costs of one counter, and the rules that count it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Charge {
    pub counter: Counter,
    pub count: u32,
    /// How it combines with the holder's other sessions. For seats, only the largest counts.
    pub counting: Counting,
    /// The reservation that it may use.
    pub reserve: Option<RuleKey>,
    /// The maximum that it shares with all others who meet the rule.
    pub maximum: Option<RuleKey>,
    /// The maximum for each, with the user, host or project that it is counted for. That is empty if it is unknown.
    pub each: Option<(RuleKey, Arc<str>)>,
}

/// Whom a request is attributed to, in lists and for chargeback.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Requester {
    pub user: Option<Arc<str>>,
    pub system_user: Option<Arc<str>>,
    pub host: Option<Arc<str>>,
    pub project: Option<Arc<str>>,
    /// The first group of the license's rules that it belongs to.
    pub group: Option<Arc<str>>,
}

/// A request with its cost. It is fixed at the grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demand {
    /// The units and counted features that it named; empty for the plan's default use.
    pub named: Counts,
    /// One for each counter, in their order.
    pub charges: Vec<Charge>,
    /// Higher ones are served first.
    pub priority: i8,
    pub requester: Requester,
}

impl Demand {
    /// The memory of a holding or a ticket with its indexes, before its charges and texts.
    const ROW_BYTES: u64 = 640;

    /// A charge with its name, and its part of the tallies.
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

    /// The same, before the demand is known.
    pub(crate) fn bytes_at_most(units: usize, facts: Option<&Facts>) -> u64 {
        let texts = facts
            .into_iter()
            .flat_map(|it| [&it.user, &it.system_user, &it.host, &it.project]);
        Self::ROW_BYTES + (1 + units as u64) * Self::CHARGE_BYTES + text_bytes(texts.flatten())
    }

    pub fn charge(&self, counter: &Counter) -> Option<&Charge> {
        self.charges.iter().find(|charge| charge.counter == *counter)
    }

    /// The charges without that of the seat.
    pub fn unit_charges(&self) -> impl Iterator<Item = &Charge> {
        self.charges.iter().filter(|charge| charge.counter != Counter::Seats)
    }

    /// The cost by unit.
    pub fn units(&self) -> Counts {
        let units = self.unit_charges();
        units
            .map(|charge| (charge.counter.name().into(), charge.count))
            .collect()
    }

    /// Whether a unit adds up over the holder's sessions.
    pub fn adds_up(&self) -> bool {
        self.charges.iter().any(|charge| charge.counting == Counting::Sum)
    }
}

/// How long a holding lasts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tenure {
    /// As long as its session.
    Session,
    /// As long as its session, which is borrowed.
    Loan,
    /// Its session has expired, but its client may run until this time. It keeps the units, not the seat.
    Ghost { until: At },
}

/// What a session holds of a shared license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holding {
    pub session: SessionNo,
    pub license: LicenseId,
    pub holder: HolderKey,
    pub demand: Demand,
    pub tenure: Tenure,
    /// When it was granted.
    pub since: At,
}

/// A counter of a license at one moment. `in_use`, `reserved`, `set_aside` and `free` add up to `amount`, unless that
/// was reduced or reserved after it was given out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Level {
    pub amount: u32,
    /// Held by sessions, loans and ghosts.
    pub in_use: u32,
    /// The unused part of reservations.
    pub reserved: u32,
    /// Set aside or saved for tickets.
    pub set_aside: u32,
    /// What a request without a reservation can get now.
    pub free: u32,
}

/// A unit of a grant, for the audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitUse {
    pub unit: Arc<str>,
    /// What the session costs.
    pub count: u32,
    pub counting: Counting,
    /// The license's use after the grant, with ghosts.
    pub in_use: u32,
    /// The license's amount at that time.
    pub amount: u32,
}
