//! The topics of an audit leaf. They are the keys of an index that finds the records about one license or plan without
//! a scan.

use crate::audit::AuditEvent;
use crate::command::About;
use crate::id::{CustomerId, LicenseId, PlanId};
use crate::meter::MeterEvent;

/// A topic to search for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// Rejected acquires of all licenses.
    Refusals,
    /// Rejected acquires of a license.
    RefusalsOf(LicenseId),
    /// Granted and ended sessions of a license.
    Seats(LicenseId),
    /// Changes of a license's own row.
    License(LicenseId),
    /// Changes of a plan.
    Plan(PlanId),
    /// Started and ended activations of a license.
    Activations(LicenseId),
    /// What the sessions of a license were charged, and its tickets that ended without a session.
    Sharing(LicenseId),
    /// Sessions of a license that outlasted an outage without a later heartbeat.
    Unconfirmed(LicenseId),
    /// Closed periods of the meters of all licenses, up to cluster version 5. They do not name their customer.
    OlderPeriods,
    /// Closed periods of the meters of a license.
    PeriodsOf(LicenseId),
    /// Meters of all licenses that have reached 80 or 100 percent.
    LowMeters,
    /// All later closed periods.
    Periods,
    /// Those of them that ended with a customer.
    PeriodsOfCustomer(CustomerId),
}

impl Topic {
    /// The length of a topic's key in bytes.
    pub const BYTES: usize = 17;

    /// The topic as a key: its kind, then the id. Must never change, because stored files contain it.
    pub fn to_bytes(self) -> [u8; Self::BYTES] {
        let (kind, id) = match self {
            Self::Refusals => (1, [0; 16]),
            Self::RefusalsOf(license) => (2, *license.as_bytes()),
            Self::Seats(license) => (3, *license.as_bytes()),
            Self::License(license) => (4, *license.as_bytes()),
            Self::Plan(plan) => (5, *plan.as_bytes()),
            Self::Activations(license) => (6, *license.as_bytes()),
            Self::Sharing(license) => (7, *license.as_bytes()),
            Self::Unconfirmed(license) => (8, *license.as_bytes()),
            Self::OlderPeriods => (9, [0; 16]),
            Self::PeriodsOf(license) => (10, *license.as_bytes()),
            Self::LowMeters => (11, [0; 16]),
            Self::Periods => (12, [0; 16]),
            Self::PeriodsOfCustomer(customer) => (13, *customer.as_bytes()),
        };
        let mut bytes = [0; Self::BYTES];
        bytes[0] = kind;
        bytes[1..].copy_from_slice(&id);
        bytes
    }

    pub fn of(event: &AuditEvent) -> Vec<Self> {
        match event {
            AuditEvent::Granted { license, .. }
            | AuditEvent::Ended { license, .. }
            | AuditEvent::Resumed { license, .. } => vec![Self::Seats(*license)],
            AuditEvent::Activated { license, .. } | AuditEvent::Deactivated { license, .. } => {
                vec![Self::Activations(*license)]
            }
            AuditEvent::Charged { license, .. } | AuditEvent::LeftQueue { license, .. } => {
                vec![Self::Sharing(*license)]
            }
            AuditEvent::Unconfirmed { license, .. } => vec![Self::Unconfirmed(*license)],
            AuditEvent::Meter {
                license,
                event: MeterEvent::PeriodClosed { .. },
                ..
            } => vec![Self::OlderPeriods, Self::PeriodsOf(*license)],
            AuditEvent::Meter {
                license,
                event: MeterEvent::PeriodClosedWith(with),
                ..
            } => vec![
                Self::Periods,
                Self::PeriodsOf(*license),
                Self::PeriodsOfCustomer(with.customer),
            ],
            AuditEvent::Meter {
                event: MeterEvent::Reached { .. },
                ..
            } => vec![Self::LowMeters],
            AuditEvent::Refused {
                license: Some(license), ..
            } => vec![Self::Refusals, Self::RefusalsOf(*license)],
            AuditEvent::Refused { license: None, .. }
            | AuditEvent::Identified { .. }
            | AuditEvent::Dropped { .. }
            | AuditEvent::Meter { .. }
            | AuditEvent::Linked { .. } => Vec::new(),
            AuditEvent::Changed { command } => match command.about() {
                About::License(license) => vec![Self::License(license)],
                About::Plan(plan) => vec![Self::Plan(plan)],
                About::Activation(license) => vec![Self::Activations(license)],
                _ => Vec::new(),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_keys_of_topics_are_frozen() {
        let license = LicenseId::from_bytes([7; 16]);
        let key = |topic: Topic| (topic.to_bytes()[0], topic.to_bytes()[16]);
        assert_eq!(key(Topic::Refusals), (1, 0));
        assert_eq!(key(Topic::RefusalsOf(license)), (2, 7));
        assert_eq!(key(Topic::Seats(license)), (3, 7));
        assert_eq!(key(Topic::License(license)), (4, 7));
        assert_eq!(key(Topic::Plan(PlanId::from_bytes([9; 16]))), (5, 9));
        assert_eq!(key(Topic::Activations(license)), (6, 7));
        assert_eq!(key(Topic::Sharing(license)), (7, 7));
        assert_eq!(key(Topic::Unconfirmed(license)), (8, 7));
        assert_eq!(key(Topic::OlderPeriods), (9, 0));
        assert_eq!(key(Topic::PeriodsOf(license)), (10, 7));
        assert_eq!(key(Topic::LowMeters), (11, 0));
        assert_eq!(key(Topic::Periods), (12, 0));
        assert_eq!(key(Topic::PeriodsOfCustomer(CustomerId::from_bytes([8; 16]))), (13, 8));
    }
}
