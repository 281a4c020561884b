//! Turns audit records into events. An event's data lists each field explicitly, so that no key or hash can leak into
//! it.

use std::sync::Arc;

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1, Topic};
use ledger::command::Command;
use ledger::id::{ActivationNo, CustomerId, LicenseId, Seq};
use ledger::meter::{self, MeterEvent};
use ledger::outcome::Rejection;
use ledger::sale::Statement;
use ledger::sharing::Counter;
use ledger::time::Hour;
use serde_json::{Value, json};
use usher_api::Timestamp;
use usher_api::counting::{Count, LicenseKind};
use usher_api::free_plan::{as_sold, free_plan_of};
use usher_api::http::gap::PeriodIdentity;
use usher_api::http::meter::Balance;
use usher_licenses::catalogue::license_status::Status;
use usher_licenses::licenses::unused::is_unused;

use super::event::{Event, EventType};

/// What an event is about.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    License(LicenseId),
    Customer(CustomerId),
    /// A unit of a license.
    Unit(LicenseId, Arc<str>),
    /// The named seat of an address.
    Seat(LicenseId, Arc<str>),
    /// An activation, with the cause of its end if it has ended.
    Activation(LicenseId, ActivationNo, Option<&'static str>),
    /// A meter: the index of its audit record, the recorded balance, and the percentage that it has reached.
    Meter(LicenseId, u64, Box<meter::Balance>, u8),
    /// A closed period: the command that closed it, and its record.
    Period(LicenseId, Seq, Box<meter::Balance>, MeterEvent),
}

/// An event without its data.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Occurrence {
    pub(super) kind: EventType,
    pub(super) subject: Subject,
    /// Distinguishes occurrences of one type about one subject.
    pub(super) number: u64,
}

impl Occurrence {
    /// What an audit record means for webhooks.
    pub(super) fn of(leaf: &LeafV1) -> Option<Self> {
        let seq = leaf.seq.get();
        let (kind, subject, number) = match &leaf.event {
            AuditEvent::Refused {
                license,
                rejection:
                    Rejection::SeatLimitReached { .. }
                    | Rejection::UnitLimitReached {
                        counter: Counter::Seats,
                        ..
                    },
                ..
            } => (
                EventType::LicenseSeatLimitReached,
                Subject::License((*license)?),
                Hour::of(leaf.at).get().into(),
            ),
            AuditEvent::Linked { customer, .. } => (EventType::CustomerCreated, Subject::Customer((*customer)?), seq),
            AuditEvent::Activated {
                license, activation, ..
            } => (
                EventType::ActivationCreated,
                Subject::Activation(*license, *activation, None),
                seq,
            ),
            AuditEvent::Deactivated {
                license,
                activation,
                cause,
                ..
            } => (
                EventType::ActivationEnded,
                Subject::Activation(*license, *activation, Some(cause.name())),
                seq,
            ),
            AuditEvent::Meter {
                license,
                balance,
                event,
            } => match event {
                MeterEvent::Reached { percent } => {
                    let subject = Subject::Meter(*license, leaf.index, balance.clone(), *percent);
                    (EventType::MeterLow, subject, seq)
                }
                // The event's id follows from the period alone, so that it is the same after a restore.
                MeterEvent::PeriodClosed { .. } | MeterEvent::PeriodClosedWith(_) => {
                    let subject = Subject::Period(*license, leaf.seq, balance.clone(), event.clone());
                    (EventType::MeterPeriodClosed, subject, 0)
                }
                MeterEvent::HoldCharged { .. } => return None,
            },
            AuditEvent::Changed { command } => {
                let license = || changed_license(&leaf.event);
                match command {
                    Command::CreateCustomer(new) => (EventType::CustomerCreated, Subject::Customer(new.id), seq),
                    Command::UpdateCustomer(new) => (EventType::CustomerUpdated, Subject::Customer(new.id), seq),
                    Command::CreateLicense(_) => (EventType::LicenseCreated, license()?, seq),
                    Command::SuspendLicense { .. } => (EventType::LicenseSuspended, license()?, seq),
                    Command::ReinstateLicense { .. } => (EventType::LicenseReinstated, license()?, seq),
                    Command::RevokeLicense { .. } => (EventType::LicenseRevoked, license()?, seq),
                    Command::ExtendLicense {
                        expires_at: Some(end), ..
                    } if *end <= leaf.at => (EventType::LicenseExpired, license()?, end.ms()),
                    Command::StateLicense(state) if state.statements.contains(&Statement::FallBack) => {
                        (EventType::LicenseFellBack, license()?, seq)
                    }
                    // These records cause no event. Settings follow the record of a license's creation or change, which
                    // already causes one. Rules and meters are not part of an event's data.
                    Command::SetLicense(_)
                    | Command::PutLicense(_)
                    | Command::ChangeMeter(_)
                    | Command::SetRules { .. }
                    | Command::PutRules(_)
                    | Command::PutSeatRules(_) => return None,
                    _ => (EventType::LicenseUpdated, license()?, seq),
                }
            }
            _ => return None,
        };
        Some(Self { kind, subject, number })
    }

    /// Returns the occurrences for a license's units and named seats in an audit record. Granting the last free amount
    /// of a unit counts as reaching its limit, because requests that wait in the queue cause no refusal.
    pub(super) fn of_parts(leaf: &LeafV1) -> Vec<Self> {
        let seat = |kind, license: &LicenseId, email: &Arc<str>| Self {
            kind,
            subject: Subject::Seat(*license, Arc::clone(email)),
            number: leaf.seq.get(),
        };
        let reached = |license: &LicenseId, unit: &Arc<str>| Self {
            kind: EventType::LicenseUnitLimitReached,
            subject: Subject::Unit(*license, Arc::clone(unit)),
            number: Hour::of(leaf.at).get().into(),
        };
        match &leaf.event {
            AuditEvent::Refused {
                license: Some(license),
                rejection:
                    Rejection::UnitLimitReached {
                        counter: Counter::Unit(unit),
                        ..
                    },
                ..
            } => vec![reached(license, unit)],
            AuditEvent::Charged { license, units, .. } => {
                let full = units.iter().filter(|used| used.in_use >= used.amount);
                full.map(|used| reached(license, &used.unit)).collect()
            }
            AuditEvent::Changed {
                command: Command::AssignSeat { license, email, .. },
            } => vec![seat(EventType::SeatAssigned, license, email)],
            AuditEvent::Changed {
                command: Command::UnassignSeat { license, email, .. },
            } => vec![seat(EventType::SeatUnassigned, license, email)],
            _ => Vec::new(),
        }
    }

    /// Whether this gives no event. A license that falls back does not expire.
    pub(super) fn is_left_out(&self, ledger: &Ledger) -> bool {
        let falls_back = |id| ledger.license(id).is_some_and(|it| free_plan_of(ledger, it).is_some());
        self.is_of_unused_key(ledger)
            || (self.kind == EventType::LicenseExpired
                && matches!(self.subject, Subject::License(id) if falls_back(id)))
    }

    /// Whether this can happen to all unused keys of a batch at once. Such events are left out, because those of real
    /// sales would wait behind them.
    fn is_of_unused_key(&self, ledger: &Ledger) -> bool {
        use EventType::{LicenseCreated, LicenseExpired, LicenseExpiringSoon, LicenseReinstated, LicenseSuspended};
        matches!(
            self.kind,
            LicenseCreated | LicenseSuspended | LicenseReinstated | LicenseExpiringSoon | LicenseExpired
        ) && matches!(self.subject, Subject::License(id) if is_unused(ledger, id))
    }

    /// The event, with the current state of its subject.
    pub(super) fn event(self, ledger: &Ledger) -> Option<Event> {
        let (object, data) = match self.subject {
            Subject::License(id) => {
                let mut data = license(ledger, id)?;
                if self.kind == EventType::LicenseFellBack {
                    data["previous_plan"] = json!(ledger.plan(as_sold(ledger, ledger.license(id)?).plan)?.code);
                }
                (id.to_string(), data)
            }
            Subject::Unit(id, unit) => {
                let mut data = license(ledger, id)?;
                data["unit"] = json!(&*unit);
                (format!("{id} {unit}"), data)
            }
            Subject::Seat(id, email) => {
                let mut data = license(ledger, id)?;
                data["email"] = json!(&*email);
                (id.to_string(), data)
            }
            Subject::Meter(id, record, balance, percent) => {
                let mut data = license(ledger, id)?;
                data["meter"] = json!(Balance::from(&*balance));
                data["percent"] = json!(percent);
                (format!("{id} {record}"), data)
            }
            Subject::Period(id, by, balance, event) => {
                let with = ledger.closed_with(id, &balance, &event)?;
                let period = PeriodIdentity::of(ledger, id, with, &balance, by);
                let mut data = license(ledger, id)?;
                data["customer"] = json!(with.customer.to_string());
                data["customer_reference"] = json!(ledger.customer(with.customer)?.reference);
                data["plan"] = json!(ledger.plan(with.plan)?.code);
                data["meter"] = json!(Balance::from(&*balance));
                data["period"] = json!(period);
                (period.id, data)
            }
            Subject::Customer(id) => (id.to_string(), customer(ledger, id)?),
            Subject::Activation(license, no, cause) => (no.name(), activation(ledger, license, no, cause)?),
        };
        Some(Event {
            kind: self.kind,
            object,
            attempt: self.number,
            data,
        })
    }
}

fn changed_license(event: &AuditEvent) -> Option<Subject> {
    Topic::of(event).into_iter().find_map(|topic| match topic {
        Topic::License(id) => Some(Subject::License(id)),
        _ => None,
    })
}

fn license(ledger: &Ledger, id: LicenseId) -> Option<Value> {
    let license = ledger.license(id)?;
    let plan = ledger.plan(license.plan)?;
    let mut data = json!({
        "id": id.to_string(),
        "customer": license.customer.to_string(),
        "customer_reference": ledger.customer(license.customer)?.reference,
        "product": ledger.product(plan.product)?.code,
        "plan": plan.code,
        "kind": LicenseKind::of(ledger, plan.id),
        "includes": Count::included(ledger, license),
        "seats": ledger.seat_limit(license)?.seats(),
        "status": Status::of(ledger, license),
        "starts_at": Timestamp(license.starts_at),
        "expires_at": license.expires_at.map(Timestamp),
        "version": license.version,
    });
    if let Some(until) = ledger.dates(id).updates_until {
        data["updates_until"] = json!(Timestamp(until));
    }
    for unit in ledger
        .unit_terms_of(id)
        .into_iter()
        .flat_map(|terms| terms.units.keys())
    {
        data["units"][&**unit] = json!(ledger.amount(id, &Counter::named(unit)));
    }
    Some(data)
}

fn activation(ledger: &Ledger, license: LicenseId, no: ActivationNo, cause: Option<&str>) -> Option<Value> {
    let row = ledger.activation(license, no);
    Some(json!({
        "id": no.name(),
        "name": row.and_then(|row| row.client.as_ref()?.hostname.as_deref()),
        "trial_ends_at": row.and_then(|row| row.trial_ends_at).map(Timestamp),
        "license": license.to_string(),
        "customer": ledger.license(license)?.customer.to_string(),
        "trial": ledger.is_trial(license),
        "cause": cause,
    }))
}

fn customer(ledger: &Ledger, id: CustomerId) -> Option<Value> {
    let customer = ledger.customer(id)?;
    Some(json!({
        "id": id.to_string(),
        "name": customer.name,
        "email": customer.email,
        "reference": customer.reference,
        "version": customer.version,
    }))
}
