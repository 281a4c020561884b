//! A record of the audit log as the API returns it.
//!
//! Verifiers of exports serialise each record again and compare the bytes. What [`Record::decode`] returns for a
//! released kind of record must therefore not change.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ledger::audit::{AuditEvent, AuditLeaf, AuditRecord, LeafError, LeafV1, Topic};
use ledger::catalogue::OldKey;
use ledger::command::{About, Command};
use ledger::history::SetRetention;
use ledger::id::{ActivationNo, LicenseId};
use ledger::meter::MeterEvent;
use ledger::outcome::Rejection;
use ledger::people::{AllowUserToken, UserTokenStep};
use ledger::sharing::Counts;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::actor_text;
use usher_api::http::time::Timestamp;
use usher_licenses::sessions::view::{SessionStatus, SessionUser};
use utoipa::ToSchema;

use super::changes::{self, Change};
use super::sharing::{self, Share};

/// A record of the audit log.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Record {
    /// The record's index in the tree, from 0.
    pub(crate) index: u64,
    /// The sequence number of the record's command.
    pub(super) seq: u64,
    /// When the command was applied, on the cluster clock.
    pub(crate) at: Timestamp,
    /// The actor: `system`, `client`, or the id of a person or an API token.
    pub(super) actor: String,
    /// The actor's current name; `Stripe` for a change that follows from a subscription.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) actor_name: Option<String>,
    event: EventKind,
    /// The name of the command that was executed or refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) command: Option<String>,
    /// The id of the object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) subject: Option<String>,
    /// The license to which the record belongs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) license: Option<String>,
    /// The current name of the license, or of the subject if the record is not about a license.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) about_name: Option<String>,
    /// The fields that the change set.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) changes: Vec<Change>,
    /// The topic under which the old values of `changes` are found.
    #[serde(skip)]
    pub(super) topic: Option<Topic>,
    /// The holder of the seat.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) holder: Option<String>,
    /// The host name that the client reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) host: Option<String>,
    /// The user of the session.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<SessionUser>,
    /// The address to which a seat was assigned, or from which it was unassigned.
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<String>,
    /// Seats in use after the event.
    #[serde(skip_serializing_if = "Option::is_none")]
    in_use: Option<u32>,
    /// How the session ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<SessionStatus>,
    /// The code of the refusal.
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<&'static str>,
    /// For a refused acquire: what happened, as in the list of refusals.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) title: Option<String>,
    /// The license and the rejection from which `title` is built.
    #[serde(skip)]
    pub(super) refused: Option<(LicenseId, Rejection)>,
    /// The reason, as given by the operator or the ledger.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) reason: Option<String>,
    /// The identity provider of the account.
    #[serde(skip_serializing_if = "Option::is_none")]
    provider: Option<String>,
    /// The customer that was created together with the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    customer: Option<String>,
    /// The type of history that was deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    history: Option<&'static str>,
    /// Everything before this time was deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    before: Option<Timestamp>,
    /// When the session would have ended without the outage.
    #[serde(skip_serializing_if = "Option::is_none")]
    counted_until: Option<Timestamp>,
    /// What a session was charged, or what a ticket waited for.
    #[serde(skip_serializing_if = "Option::is_none")]
    share: Option<Share>,
    /// The meter's balance after the event, or at the end of the closed period.
    #[serde(skip_serializing_if = "Option::is_none")]
    meter: Option<usher_api::http::meter::Balance>,
    /// The bytes that the tree hashes, in base64, to verify them offline.
    leaf: String,
}

/// Types of events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum EventKind {
    /// A session was granted.
    Granted,
    /// A session ended.
    Ended,
    /// A product, plan, customer, license, person or setting, or the cluster, was changed.
    Changed,
    /// A request was refused.
    Refused,
    /// The user, as verified by a token, of the session that was granted in the previous record.
    Identified,
    /// History older than the retention period was deleted.
    Dropped,
    /// An account at an identity provider was linked to a person. With self-registration, the person and their customer
    /// were created too.
    Linked,
    /// A machine was activated.
    Activated,
    /// An activation ended; `reason` says why.
    Deactivated,
    /// The units and the requester of the session that was just granted, on a license with units, rules or a queue.
    Charged,
    /// A ticket left the queue without a session; `reason` says why.
    LeftQueue,
    /// The session that just ended kept its seat through an outage without a later heartbeat. Reports count it only
    /// until `counted_until`.
    Unconfirmed,
    /// The session that just started belongs to an application that was paused.
    Resumed,
    /// A meter's period with use has ended; `meter` has its figures.
    PeriodClosed,
    /// A license has used 80 or 100 % of a meter.
    MeterLow,
    /// What an application held of a meter was charged, because it never settled it.
    HoldCharged,
}

impl EventKind {
    pub(super) const fn of_meter(event: &MeterEvent) -> Self {
        match event {
            MeterEvent::PeriodClosed { .. } | MeterEvent::PeriodClosedWith(_) => Self::PeriodClosed,
            MeterEvent::Reached { .. } => Self::MeterLow,
            MeterEvent::HoldCharged { .. } => Self::HoldCharged,
        }
    }
}

impl Record {
    /// Decodes a record from its leaf alone, without current names or old values.
    pub(crate) fn decode(record: &AuditRecord) -> Result<Self, LeafError> {
        let (leaf, host) = AuditLeaf::decode(&record.leaf)?.into_parts();
        Ok(Self::of(record, leaf, host.as_deref()))
    }

    pub(super) fn of(record: &AuditRecord, leaf: LeafV1, host: Option<&str>) -> Self {
        let LeafV1 {
            index,
            seq,
            at,
            actor,
            event,
        } = leaf;
        let actor = actor_text(actor);
        let leaf = STANDARD.encode(&record.leaf);
        let bare = Self {
            index,
            seq: seq.get(),
            at: Timestamp(at),
            actor,
            actor_name: None,
            event: EventKind::Changed,
            command: None,
            subject: None,
            license: None,
            about_name: None,
            changes: Vec::new(),
            topic: changes::topic(&event),
            holder: None,
            host: host.map(str::to_owned),
            user: None,
            email: None,
            in_use: None,
            cause: None,
            code: None,
            title: None,
            refused: None,
            reason: None,
            provider: None,
            customer: None,
            history: None,
            before: None,
            counted_until: None,
            share: None,
            meter: None,
            leaf,
        };
        bare.with_event(event)
    }

    fn of_activation(self, event: EventKind, license: LicenseId, activation: ActivationNo, in_use: u32) -> Self {
        Self {
            event,
            subject: Some(activation.name()),
            license: Some(license.to_string()),
            in_use: Some(in_use),
            ..self
        }
    }

    fn with_event(self, event: AuditEvent) -> Self {
        match event {
            AuditEvent::Granted {
                license,
                session,
                holder,
                in_use,
                ..
            } => Self {
                event: EventKind::Granted,
                subject: Some(session.to_string()),
                license: Some(license.to_string()),
                holder: Some(holder.to_string()),
                in_use: Some(in_use),
                ..self
            },
            AuditEvent::Ended {
                license,
                session,
                cause,
                ..
            } => {
                let (cause, reason) = SessionStatus::of(&cause);
                Self {
                    event: EventKind::Ended,
                    subject: Some(session.to_string()),
                    license: Some(license.to_string()),
                    cause: Some(cause),
                    reason,
                    ..self
                }
            }
            AuditEvent::Changed { command } => Self {
                event: EventKind::Changed,
                command: Some(action(&command).to_owned()),
                subject: subject(&command),
                reason: reason(&command),
                email: assignee(&command),
                changes: changes::of_edit(&command),
                ..self
            },
            AuditEvent::Refused {
                command,
                license,
                holder,
                rejection,
            } => Self {
                event: EventKind::Refused,
                command: Some(command.to_string()),
                license: license.map(|id| id.to_string()),
                holder: holder.map(|id| id.to_string()),
                code: Some(rejection.code()),
                reason: Some(reason_of(&rejection)),
                refused: license.map(|license| (license, rejection)),
                ..self
            },
            AuditEvent::Identified {
                license, session, user, ..
            } => Self {
                event: EventKind::Identified,
                subject: Some(session.to_string()),
                license: Some(license.to_string()),
                user: Some(SessionUser::of(&user)),
                ..self
            },
            AuditEvent::Linked {
                provider,
                person,
                customer,
            } => Self {
                event: EventKind::Linked,
                subject: Some(person.to_string()),
                provider: Some(provider.to_string()),
                customer: customer.map(|id| id.to_string()),
                ..self
            },
            AuditEvent::Activated {
                license,
                activation,
                in_use,
            } => self.of_activation(EventKind::Activated, license, activation, in_use),
            AuditEvent::Deactivated {
                license,
                activation,
                cause,
                in_use,
            } => Self {
                reason: Some(cause.name().to_owned()),
                ..self.of_activation(EventKind::Deactivated, license, activation, in_use)
            },
            AuditEvent::Charged {
                license,
                session,
                holder,
                named,
                units,
                requester,
                waited,
                ..
            } => {
                let units = units.into_iter().map(|used| (used.unit, used.count)).collect();
                Self {
                    event: EventKind::Charged,
                    subject: Some(session.to_string()),
                    license: Some(license.to_string()),
                    holder: Some(holder.to_string()),
                    share: Some(Share::of(&named, &units, &requester, waited)),
                    ..self
                }
            }
            AuditEvent::LeftQueue {
                license,
                holder,
                units,
                requester,
                waited,
                cause,
            } => Self {
                event: EventKind::LeftQueue,
                license: Some(license.to_string()),
                holder: Some(holder.to_string()),
                host: requester.host.as_deref().map(str::to_owned),
                reason: Some(sharing::departure(cause).to_owned()),
                share: Some(Share::of(&Counts::new(), &units, &requester, Some(waited))),
                ..self
            },
            AuditEvent::Resumed { license, session, .. } => Self {
                event: EventKind::Resumed,
                subject: Some(session.to_string()),
                license: Some(license.to_string()),
                ..self
            },
            AuditEvent::Unconfirmed {
                license,
                session,
                until,
                ..
            } => Self {
                event: EventKind::Unconfirmed,
                subject: Some(session.to_string()),
                license: Some(license.to_string()),
                counted_until: Some(Timestamp(until)),
                ..self
            },
            AuditEvent::Meter {
                license,
                balance,
                event,
            } => Self {
                event: EventKind::of_meter(&event),
                subject: Some(license.to_string()),
                license: Some(license.to_string()),
                reason: Some(super::meters::happened(&balance, &event)),
                meter: Some(balance.as_ref().into()),
                ..self
            },
            AuditEvent::Dropped { history, before } => Self {
                event: EventKind::Dropped,
                history: Some(history.name()),
                before: Some(Timestamp(before)),
                ..self
            },
        }
    }
}

/// Returns the name of a change. For a write of documents, the name is in the command's `note`.
pub(super) fn action(command: &Command) -> &str {
    match command {
        Command::WriteDocuments(write) => write.note.as_ref().map_or(command.name(), |note| &note.action),
        _ => command.name(),
    }
}

/// The id of the object that was changed.
pub(super) fn subject(command: &Command) -> Option<String> {
    if let Command::WriteDocuments(write) = command {
        return write.note.as_ref()?.subject.as_deref().map(str::to_owned);
    }
    Some(match command.about() {
        About::Nothing => return None,
        About::Product(id) => id.to_string(),
        About::Plan(id) => id.to_string(),
        About::Customer(id) => id.to_string(),
        About::License(id) | About::Seat(id) | About::Activation(id) => id.to_string(),
        About::Grant(serial) => format!("serial {serial}"),
        About::Person(id) => id.to_string(),
        About::Login(id) => id.to_string(),
        About::Provider(id) => id.to_string(),
        About::ApiToken(id) => id.to_string(),
        About::Cluster(id) => id.to_string(),
        About::JoinToken(id) => id.to_string(),
        About::Node(id) => id.to_string(),
    })
}

fn assignee(command: &Command) -> Option<String> {
    match command {
        Command::AssignSeat { email, .. } | Command::UnassignSeat { email, .. } => Some(email.to_string()),
        _ => None,
    }
}

fn reason(command: &Command) -> Option<String> {
    match command {
        Command::SuspendLicense { reason, .. } | Command::RevokeLicense { reason, .. } => Some(reason.to_string()),
        Command::StateLicense(state) => Some(super::statements::stated(state)),
        Command::AllowUserToken(allow) => Some(user_token(allow)),
        Command::Borrow(borrow) => Some(format!("{} until {}", borrow.session.public(), Timestamp(borrow.until))),
        Command::ExtendTrial {
            activation, ends_at, ..
        } => Some(format!("{} until {}", activation.name(), Timestamp(*ends_at))),
        Command::SetRetention(set) => Some(kept(set)),
        Command::ChangeMeter(change) => Some(super::meters::changed(change)),
        Command::ChangeUnits(change) => sharing::changed_units(&change.change),
        Command::SetRules { rules, .. } => Some(format!(
            "the rules were replaced; the patience is {} s",
            rules.patience.secs_ceil()
        )),
        Command::PutRules(put) => Some(sharing::changed_rules(put)),
        Command::PutSeatRules(put) => Some(sharing::changed_seat_rules(put)),
        Command::UpdateProviderTrust { trust_email, .. } => Some(format!("trust_email is {trust_email}")),
        Command::ReplaceKey(replace) => Some(match replace.old {
            OldKey::WorksUntil(until) => format!("the old key works until {}", Timestamp(until)),
            OldKey::EndsWithSessions => "live sessions were ended too".to_owned(),
        }),
        _ => None,
    }
}

/// The new retention period.
fn kept(set: &SetRetention) -> String {
    let words = |days: Option<u32>| days.map_or_else(|| "forever".to_owned(), |days| format!("for {days} days"));
    format!("sessions {}, usage {}", words(set.session_days), words(set.usage_days))
}

/// How a user token was issued: the method, the program and the address.
fn user_token(allow: &AllowUserToken) -> String {
    let mut text = match allow.step {
        UserTokenStep::Made => "created by the person",
        UserTokenStep::CodeGiven => "code issued for a program",
        UserTokenStep::CodeRedeemed => "exchanged for a code",
    }
    .to_owned();
    for (before, said) in [(": ", &allow.agent), (" from ", &allow.address)] {
        if let Some(said) = said {
            text = text + before + said;
        }
    }
    text
}

/// Why a command was refused. From cluster version 6, the record has no explanation: only the caller got it.
fn reason_of(rejection: &Rejection) -> String {
    match rejection {
        Rejection::InvalidField { field, problem } if problem.is_empty() => {
            format!("{field}: the value is not allowed")
        }
        Rejection::NotAllowed { problem } if problem.is_empty() => "the current state does not allow it".to_owned(),
        other => other.to_string(),
    }
}
