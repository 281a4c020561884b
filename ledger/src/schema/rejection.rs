//! Why the ledger rejects a command, and what follows from each rejection: its code, and how reports count it.
//!
//! Nodes send rejections to each other and hash them. Variants are only appended, and their fields never change. A
//! `problem` is hashed only up to cluster version 5, so a text that such a ledger can return never changes either.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::history::Refusal;
use crate::meter::Balance;
use crate::sharing::Counter;
use crate::time::{At, Span};

/// A kind of row, in rejections and lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    Product,
    Plan,
    Customer,
    License,
    Session,
    Node,
    JoinToken,
    ApiToken,
    Person,
    Login,
    /// The vendor's branding.
    Branding,
    IdentityProvider,
    /// A named seat.
    Assignment,
    /// The retention settings.
    Retention,
    Activation,
    Ticket,
    /// The rules of a license.
    Rules,
    Meter,
    TopUp,
    Hold,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Product => "product",
            Self::Plan => "plan",
            Self::Customer => "customer",
            Self::License => "license",
            Self::Session => "session",
            Self::Node => "node",
            Self::JoinToken => "join token",
            Self::ApiToken => "API token",
            Self::Person => "person",
            Self::Login => "login",
            Self::Branding => "branding",
            Self::IdentityProvider => "identity provider",
            Self::Assignment => "assignment",
            Self::Retention => "retention",
            Self::Activation => "activation",
            Self::Ticket => "ticket",
            Self::Rules => "list of rules",
            Self::Meter => "meter",
            Self::TopUp => "top-up",
            Self::Hold => "hold",
        })
    }
}

/// A rejection with its reason. A rejection is a normal result, and is replicated like a success.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    /// Every seat is in use by another holder.
    #[error("all {limit} seats are in use")]
    SeatLimitReached {
        /// The seat limit, including overage.
        limit: u32,
        /// Seats in use.
        in_use: u32,
        /// When the next seat is freed if no client sends a heartbeat. A release can free one earlier.
        retry_after: Span,
    },
    /// Seats are free, but the plan limits the number of clients that may still be running in offline grace.
    #[error("{in_use} seats in use and {offline_apps} clients in offline grace reach the limit of {limit}")]
    GhostLimitReached {
        /// The seats plus the plan's limit on offline apps.
        limit: u32,
        /// Seats in use.
        in_use: u32,
        /// The number of offline apps: applications without a seat that may still run on their offline grace.
        offline_apps: u32,
        /// When the next grace period ends.
        retry_after: Span,
    },
    /// This holder has the maximum number of live sessions that its plan allows.
    #[error("this holder has {in_use} of {limit} sessions")]
    HolderLimitReached {
        /// The maximum number of sessions per holder.
        limit: u32,
        /// The holder's current number of sessions.
        in_use: u32,
        /// When the holder's next session ends if no client sends a heartbeat.
        retry_after: Span,
    },
    /// The license has expired.
    #[error("the license ended")]
    LicenseExpired {
        /// When the license expired.
        expired_at: At,
        /// The URL to renew.
        renewal_url: Option<Arc<str>>,
    },
    /// The license has not started yet.
    #[error("the license has not started")]
    LicenseNotStarted {
        /// When the license starts.
        starts_at: At,
        /// The URL to contact the vendor.
        renewal_url: Option<Arc<str>>,
    },
    /// The license is suspended.
    #[error("the license is suspended: {reason}")]
    LicenseSuspended {
        /// The operator's reason.
        reason: Arc<str>,
        /// The URL to contact the vendor.
        renewal_url: Option<Arc<str>>,
    },
    /// The license was revoked.
    #[error("the license was revoked: {reason}")]
    LicenseRevoked {
        /// The operator's reason.
        reason: Arc<str>,
        /// The URL to contact the vendor.
        renewal_url: Option<Arc<str>>,
    },
    /// The session is unknown; it may have ended long ago.
    #[error("no such session")]
    SessionNotFound,
    /// The session received no heartbeat within its ttl.
    #[error("the session expired")]
    SessionExpired,
    /// An operator ended the session, or a change of its license did.
    #[error("the session was revoked: {reason}")]
    SessionRevoked { reason: Arc<str> },
    /// The session was released.
    #[error("the session was released")]
    SessionReleased,
    /// The command arrived after its `not_after`.
    #[error("the request arrived too late")]
    RequestTooLate,
    /// The request's id was already used for a different request.
    #[error("the request id was used before for another request")]
    RequestIdReused,
    /// The row does not exist.
    #[error("no such {kind}")]
    NotFound {
        /// The kind of row.
        kind: Kind,
    },
    /// Another row already has this value, which must be unique.
    #[error("another {kind} has this {field}")]
    AlreadyExists {
        /// The kind of row.
        kind: Kind,
        /// The field, as the API names it.
        field: Arc<str>,
    },
    /// The row has changed since the caller read it.
    #[error("the {kind} has version {version} by now")]
    VersionConflict {
        /// The kind of row.
        kind: Kind,
        /// The row's current version.
        version: u32,
    },
    /// The row's state does not allow the command.
    #[error("{problem}")]
    NotAllowed {
        /// The explanation.
        problem: Arc<str>,
    },
    /// A value is not within its limits.
    #[error("{field}: {problem}")]
    InvalidField {
        /// The field, as the API names it.
        field: Arc<str>,
        /// What is wrong and what is allowed.
        problem: Arc<str>,
    },
    /// A join token is unknown, used, expired or has a wrong secret. The rejection is the same for all, so that it
    /// reveals nothing.
    #[error("the join token is not known, was used or has expired; make another")]
    JoinTokenInvalid,
    /// An invitation or set-up link is unknown, used or expired. The rejection is the same for all, so that it reveals
    /// nothing.
    #[error("the link is not known, was used or has expired; ask for another")]
    InvitationInvalid,
    /// The person cannot currently sign in: they are disabled, have no password, or the code was used before.
    #[error("the e-mail address, the password or the code is not right")]
    SignInRefused,
    /// No person is linked to the account, and the provider has not verified its address.
    #[error("the identity provider has not verified the account's e-mail address")]
    EmailNotVerified,
    /// Nobody has the address of the account, and its provider does not allow self-registration.
    #[error("nobody here has the e-mail address of this account")]
    AccountUnknown,
    /// The person with the account's address is linked to another account of the same provider.
    #[error("the e-mail address belongs to somebody who signs in by another account of this identity provider")]
    AccountMoved,
    /// The plan counts seats by user, and the request has no verified token.
    #[error("the license counts its seats by user, and nobody said who asks")]
    UserRequired,
    /// The license has named seats, and none is assigned to this user.
    #[error("the license's seats are assigned by name, and none to {}", whom(email.as_deref()))]
    SeatNotAssigned {
        /// The address in the verified token, if there is one.
        email: Option<Arc<str>>,
        /// Seats of the license.
        seats: u32,
        /// The number of assigned seats.
        assigned: u32,
    },
    /// All seats of the license are assigned.
    #[error("{assigned} of the license's {seats} seats are assigned")]
    SeatsAllAssigned {
        /// Seats of the license.
        seats: u32,
        /// The number of assigned seats; it can exceed the seats if those were reduced.
        assigned: u32,
    },
    /// The document has changed since the caller read it.
    #[error("it was changed at the same time; try again")]
    DocumentChanged,
    /// The application's build was released after the license's updates ended.
    #[error("the license's updates ended before this build was released")]
    UpdatesEnded {
        updates_until: At,
        /// The URL to renew.
        renewal_url: Option<Arc<str>>,
    },
    /// The plan needs measured hardware, and the client chose its fingerprint.
    #[error("the license cannot be activated with a chosen fingerprint")]
    FingerprintNotAllowed,
    /// The customer has ended as many activations as the plan allows.
    #[error("all {limit} moves are used")]
    MovesUsedUp {
        /// The number of moves that the plan allows per period.
        limit: u32,
        period: Span,
        /// When the next move becomes available; `None` if the plan allows none.
        retry_after: Option<Span>,
    },
    /// The presented permit belongs to an activation that has ended.
    #[error("the computer was deactivated")]
    ActivationEnded,
    /// Not enough of a unit is free, or the free seats are kept for others.
    #[error("{wanted} {counter} do not fit: of {limit}, {in_use} are in use and {kept} are kept for others")]
    UnitLimitReached {
        counter: Counter,
        wanted: u32,
        /// The license's amount.
        limit: u32,
        in_use: u32,
        /// The amount that is not in use, but reserved for others or set aside for tickets.
        kept: u32,
    },
    /// A maximum of the license's rules is reached.
    #[error("{wanted} {counter} do not fit: rule {rule} allows {limit}, and {in_use} are in use")]
    RuleLimitReached {
        /// The rule's position, from 1.
        rule: u32,
        counter: Counter,
        wanted: u32,
        limit: u32,
        /// The amount in use under the rule, including the amount that is set aside for tickets.
        in_use: u32,
    },
    /// A rule of the license denies the request.
    #[error("rule {rule} denies {counter}")]
    DeniedByRule {
        /// The rule's position, from 1.
        rule: u32,
        counter: Counter,
    },
    /// The request does not fit even if nobody else uses the license.
    #[error("{wanted} {counter} can never fit: the most is {most}")]
    UseTooLarge {
        counter: Counter,
        wanted: u32,
        /// The most that the request could get: a rule's maximum, or the license's amount minus the reservations for
        /// others.
        most: u32,
        /// The position of the rule that sets the maximum, counted from 1.
        rule: Option<u32>,
    },
    /// The plan has units and no default use, and the request names none.
    #[error("the request names no units, and the plan has no default use")]
    UseRequired,
    /// The request would wait, but its holder or its license has the maximum number of tickets.
    #[error("the queue has reached its limit of {limit} tickets")]
    QueueFull { limit: u32, is_of_holder: bool },
    /// The system user has sessions on as many other computers as the plan allows.
    #[error("the user runs it on {limit} other computers")]
    ComputerLimitReached { limit: u32 },
    /// Too little of a meter is left.
    #[error("{wanted} more of the meter {} do not fit", balance.meter)]
    MeterLimitReached { wanted: u64, balance: Box<Balance> },
}

fn whom(email: Option<&str>) -> &str {
    email.unwrap_or("somebody whose token vouches for no address")
}

/// The kind of state that caused a rejection.
enum DependsOn {
    /// Live sessions: the same command may succeed once one of them has ended.
    Sessions,
    Other,
}

impl Rejection {
    /// The rejection's code, the reason under which reports count it, and what it depends on.
    #[rustfmt::skip]
    #[allow(clippy::match_same_arms, reason = "it is a table")]
    const fn line(&self) -> (&'static str, Refusal, DependsOn) {
        use DependsOn::{Other, Sessions};
        match self {
            Self::SeatLimitReached { .. } => ("SEAT_LIMIT_REACHED", Refusal::SeatLimit, Sessions),
            Self::GhostLimitReached { .. } => ("GHOST_LIMIT_REACHED", Refusal::GhostLimit, Sessions),
            Self::HolderLimitReached { .. } | Self::ComputerLimitReached { .. } => ("HOLDER_LIMIT_REACHED", Refusal::HolderLimit, Sessions),
            Self::UnitLimitReached { counter: Counter::Seats, .. } => ("SEAT_LIMIT_REACHED", Refusal::SeatLimit, Sessions),
            Self::UnitLimitReached { .. } => ("UNIT_LIMIT_REACHED", Refusal::UnitLimit, Sessions),
            Self::RuleLimitReached { .. } => ("RULE_LIMIT_REACHED", Refusal::RuleLimit, Sessions),
            Self::DeniedByRule { .. } => ("DENIED_BY_RULE", Refusal::DeniedByRule, Other),
            Self::UseTooLarge { .. } => ("USE_TOO_LARGE", Refusal::Other, Sessions),
            Self::UseRequired => ("USE_REQUIRED", Refusal::Other, Other),
            Self::QueueFull { .. } => ("QUEUE_FULL", Refusal::Other, Sessions),
            Self::LicenseExpired { .. } => ("LICENSE_EXPIRED", Refusal::LicenseExpired, Other),
            Self::LicenseNotStarted { .. } => ("LICENSE_NOT_STARTED", Refusal::LicenseNotStarted, Other),
            Self::LicenseSuspended { .. } => ("LICENSE_SUSPENDED", Refusal::LicenseSuspended, Other),
            Self::LicenseRevoked { .. } => ("LICENSE_REVOKED", Refusal::LicenseRevoked, Other),
            Self::UpdatesEnded { .. } => ("UPDATES_ENDED", Refusal::Other, Other),
            Self::UserRequired => ("USER_REQUIRED", Refusal::Other, Other),
            Self::SeatNotAssigned { .. } => ("SEAT_NOT_ASSIGNED", Refusal::NotAssigned, Other),
            Self::SeatsAllAssigned { .. } => ("SEATS_ALL_ASSIGNED", Refusal::Other, Other),
            Self::FingerprintNotAllowed => ("FINGERPRINT_NOT_ALLOWED", Refusal::Other, Other),
            Self::MovesUsedUp { .. } => ("MOVES_USED_UP", Refusal::Other, Other),
            Self::ActivationEnded => ("ACTIVATION_ENDED", Refusal::Other, Other),
            Self::SessionNotFound => ("SESSION_NOT_FOUND", Refusal::Other, Other),
            Self::SessionExpired => ("SESSION_EXPIRED", Refusal::Other, Other),
            Self::SessionRevoked { .. } => ("SESSION_REVOKED", Refusal::Other, Other),
            Self::SessionReleased => ("SESSION_RELEASED", Refusal::Other, Other),
            Self::RequestTooLate => ("REQUEST_TOO_LATE", Refusal::Other, Other),
            Self::RequestIdReused => ("REQUEST_ID_REUSED", Refusal::Other, Sessions),
            Self::NotFound { kind: Kind::License } => ("LICENSE_NOT_FOUND", Refusal::Other, Other),
            Self::NotFound { kind: Kind::Meter } => ("METER_NOT_FOUND", Refusal::Other, Other),
            Self::NotFound { kind: Kind::Hold } => ("HOLD_NOT_FOUND", Refusal::Other, Other),
            Self::MeterLimitReached { .. } => ("METER_LIMIT_REACHED", Refusal::Other, Other),
            Self::NotFound { .. } => ("NOT_FOUND", Refusal::Other, Other),
            Self::AlreadyExists { .. } => ("ALREADY_EXISTS", Refusal::Other, Other),
            Self::VersionConflict { .. } | Self::NotAllowed { .. } | Self::DocumentChanged => ("CONFLICT", Refusal::Other, Other),
            Self::InvalidField { .. } => ("INVALID_REQUEST", Refusal::Other, Other),
            Self::JoinTokenInvalid => ("TOKEN_INVALID", Refusal::Other, Other),
            Self::InvitationInvalid => ("INVITATION_INVALID", Refusal::Other, Other),
            Self::SignInRefused | Self::EmailNotVerified => ("SIGN_IN_REFUSED", Refusal::Other, Other),
            Self::AccountUnknown | Self::AccountMoved => ("SIGN_IN_REFUSED", Refusal::Other, Other),
        }
    }

    /// The permanent code for clients. The meaning of a code never changes.
    pub const fn code(&self) -> &'static str {
        self.line().0
    }

    /// The English explanation, if the rejection has one. It is empty in the audit log from cluster version 6.
    pub const fn problem(&self) -> Option<&Arc<str>> {
        match self {
            Self::NotAllowed { problem } | Self::InvalidField { problem, .. } => Some(problem),
            _ => None,
        }
    }

    /// This rejection with another explanation, if it has one.
    pub(crate) fn with_problem(mut self, text: Arc<str>) -> Self {
        if let Self::NotAllowed { problem } | Self::InvalidField { problem, .. } = &mut self {
            *problem = text;
        }
        self
    }

    /// Whether the end of a session can let the same command succeed.
    pub(crate) const fn depends_on_sessions(&self) -> bool {
        matches!(self.line().2, DependsOn::Sessions)
    }

    /// The limit that was reached, and how much of it was in use. For named seats: the seats, and how many are assigned.
    pub const fn usage(&self) -> Option<(u32, u32)> {
        match *self {
            Self::SeatLimitReached { limit, in_use, .. }
            | Self::HolderLimitReached { limit, in_use, .. }
            | Self::UnitLimitReached { limit, in_use, .. }
            | Self::RuleLimitReached { limit, in_use, .. } => Some((limit, in_use)),
            Self::GhostLimitReached {
                limit,
                in_use,
                offline_apps,
                ..
            } => Some((limit, in_use + offline_apps)),
            Self::SeatNotAssigned { seats, assigned, .. } => Some((seats, assigned)),
            Self::ComputerLimitReached { limit } => Some((limit, limit)),
            _ => None,
        }
    }

    /// How long until a session or an offline grace ends, so that the acquire could succeed.
    pub const fn seat_free_in(&self) -> Option<Span> {
        match *self {
            Self::SeatLimitReached { retry_after, .. }
            | Self::GhostLimitReached { retry_after, .. }
            | Self::HolderLimitReached { retry_after, .. } => Some(retry_after),
            _ => None,
        }
    }
}

impl Refusal {
    /// The reason under which reports count a rejected acquire.
    pub const fn of(rejection: &Rejection) -> Self {
        rejection.line().1
    }
}
