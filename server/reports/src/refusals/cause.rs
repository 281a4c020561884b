//! Why an acquire was refused, worded for the kind of license. The lists, the page for users and the portal's help
//! share this wording.

use ledger::Ledger;
use ledger::history::Refusal as Reason;
use ledger::id::LicenseId;
use ledger::outcome::Rejection;
use ledger::sharing::Counter;
use usher_api::counting::LicenseKind;
use usher_api::http::code::Code;

/// The cause of a refusal. A unit is named if that is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cause<'a> {
    NoSeats,
    SeatsInUse,
    /// Free seats were reserved, or set aside for the queue.
    SeatsKept,
    ComputersActivated,
    TrialsFull,
    OfflineApps,
    Copies,
    /// A system user ran on as many computers as the plan allows.
    Computers,
    NotAssigned,
    /// The user's token had no verified address, to which a seat could be assigned.
    NoAddress,
    NotSignedIn,
    UnitsInUse(&'a str),
    RuleLimit(&'a str),
    Denied(&'a str),
    TooLarge(&'a str),
    UseRequired,
    QueueFull,
    Expired,
    TrialEnded,
    NotStarted,
    Suspended,
    Revoked,
    UpdatesEnded,
    NoHardware,
    MovesUsedUp,
    Deactivated,
    SessionRevoked,
    /// The request repeated an earlier request whose session had ended, or it arrived too late. The application sends a
    /// new request.
    Outdated,
    /// The request itself was wrong, or its key was replaced meanwhile.
    Invalid,
}

/// The kind of a license's seats.
pub(crate) fn kind_of(ledger: &Ledger, license: LicenseId) -> LicenseKind {
    let license = ledger.license(license);
    license.map_or(LicenseKind::Floating, |license| {
        LicenseKind::of_seats(ledger, license.plan)
    })
}

impl<'a> Cause<'a> {
    /// Every seat was taken.
    const fn full(kind: LicenseKind, limit: u32) -> Self {
        match kind {
            _ if limit == 0 => Self::NoSeats,
            LicenseKind::Floating | LicenseKind::Named | LicenseKind::Units => Self::SeatsInUse,
            LicenseKind::Activation => Self::ComputersActivated,
            LicenseKind::Trial => Self::TrialsFull,
        }
    }

    pub(crate) fn of(kind: LicenseKind, rejection: &'a Rejection) -> Self {
        match rejection {
            Rejection::SeatLimitReached { limit, .. } => Self::full(kind, *limit),
            Rejection::GhostLimitReached { .. } => Self::OfflineApps,
            Rejection::HolderLimitReached { .. } => Self::Copies,
            Rejection::ComputerLimitReached { .. } => Self::Computers,
            Rejection::SeatNotAssigned { email: Some(_), .. } => Self::NotAssigned,
            Rejection::SeatNotAssigned { email: None, .. } => Self::NoAddress,
            Rejection::UserRequired => Self::NotSignedIn,
            Rejection::UnitLimitReached { counter, .. } => match counter {
                Counter::Seats => Self::SeatsKept,
                Counter::Unit(unit) | Counter::Limit(unit) => Self::UnitsInUse(unit),
            },
            Rejection::RuleLimitReached { counter, .. } => Self::RuleLimit(counter.name()),
            Rejection::DeniedByRule { counter, .. } => Self::Denied(counter.name()),
            Rejection::UseTooLarge { counter, .. } => Self::TooLarge(counter.name()),
            Rejection::UseRequired => Self::UseRequired,
            Rejection::QueueFull { .. } => Self::QueueFull,
            Rejection::LicenseExpired { .. } if kind == LicenseKind::Trial => Self::TrialEnded,
            Rejection::LicenseExpired { .. } => Self::Expired,
            Rejection::LicenseNotStarted { .. } => Self::NotStarted,
            Rejection::LicenseSuspended { .. } => Self::Suspended,
            Rejection::LicenseRevoked { .. } => Self::Revoked,
            Rejection::UpdatesEnded { .. } => Self::UpdatesEnded,
            Rejection::FingerprintNotAllowed => Self::NoHardware,
            Rejection::MovesUsedUp { .. } => Self::MovesUsedUp,
            Rejection::ActivationEnded => Self::Deactivated,
            Rejection::SessionRevoked { .. } => Self::SessionRevoked,
            Rejection::SessionNotFound
            | Rejection::SessionExpired
            | Rejection::SessionReleased
            | Rejection::RequestTooLate => Self::Outdated,
            Rejection::RequestIdReused
            | Rejection::NotFound { .. }
            | Rejection::NotAllowed { .. }
            | Rejection::InvalidField { .. }
            | Rejection::AlreadyExists { .. }
            | Rejection::VersionConflict { .. }
            | Rejection::DocumentChanged
            | Rejection::JoinTokenInvalid
            | Rejection::InvitationInvalid
            | Rejection::SignInRefused
            | Rejection::EmailNotVerified
            | Rejection::AccountUnknown
            | Rejection::AccountMoved
            | Rejection::MeterLimitReached { .. }
            | Rejection::SeatsAllAssigned { .. } => Self::Invalid,
        }
    }

    /// Derives the cause from the data in a link. Used if this node does not have the audit record.
    pub(super) const fn of_reason(kind: LicenseKind, reason: Reason, (limit, in_use): (u32, u32)) -> Self {
        match reason {
            Reason::SeatLimit if in_use < limit => Self::SeatsKept,
            Reason::SeatLimit => Self::full(kind, limit),
            Reason::GhostLimit => Self::OfflineApps,
            Reason::HolderLimit => Self::Copies,
            Reason::LicenseExpired => Self::Expired,
            Reason::LicenseNotStarted => Self::NotStarted,
            Reason::LicenseSuspended => Self::Suspended,
            Reason::LicenseRevoked => Self::Revoked,
            Reason::NotAssigned => Self::NotAssigned,
            Reason::UnitLimit => Self::UnitsInUse("units"),
            Reason::RuleLimit => Self::RuleLimit("seats or units"),
            Reason::DeniedByRule => Self::Denied("seats"),
            Reason::Other => Self::Invalid,
        }
    }

    /// What happened, as a heading.
    pub(crate) fn title(self) -> String {
        match self {
            Self::NoSeats => "The license had no seats",
            Self::SeatsInUse => "Every seat was in use",
            Self::SeatsKept => "The free seats were kept for others",
            Self::ComputersActivated => "Every computer was activated",
            Self::TrialsFull => "The trial had no room for another computer",
            Self::OfflineApps => "Too many devices were offline",
            Self::Copies => "Too many copies at once",
            Self::Computers => "The user ran it on too many computers",
            Self::NotAssigned => "No seat was assigned to this person",
            Self::NoAddress => "The user had no confirmed e-mail address",
            Self::NotSignedIn => "No user was signed in",
            Self::UnitsInUse(unit) => return format!("Too few {unit} were free"),
            Self::RuleLimit(unit) => return format!("A rule's maximum of {unit} was reached"),
            Self::Denied("seats") => "A rule denied it",
            Self::Denied(unit) => return format!("A rule denied {unit}"),
            Self::TooLarge(unit) => return format!("More {unit} than the license or a rule allows"),
            Self::UseRequired => "The request named no units",
            Self::QueueFull => "The queue was full",
            Self::Expired => "The license had expired",
            Self::TrialEnded => "The trial had ended",
            Self::NotStarted => "The license had not started",
            Self::Suspended => "The license was suspended",
            Self::Revoked => "The license was revoked",
            Self::UpdatesEnded => "The version was released after the updates ended",
            Self::NoHardware => "The computer could not be identified",
            Self::MovesUsedUp => "No moves were left",
            Self::Deactivated => "The computer had been deactivated",
            Self::SessionRevoked => "The session had been ended by a person",
            Self::Outdated => "The request was outdated",
            Self::Invalid => "The request was invalid",
        }
        .to_owned()
    }

    /// The code in the application's error.
    pub(super) const fn code(self) -> Code {
        match self {
            Self::NoSeats | Self::SeatsInUse | Self::SeatsKept | Self::ComputersActivated | Self::TrialsFull => {
                Code::SeatLimitReached
            }
            Self::OfflineApps => Code::GhostLimitReached,
            Self::Copies | Self::Computers => Code::HolderLimitReached,
            Self::NotAssigned | Self::NoAddress => Code::SeatNotAssigned,
            Self::NotSignedIn => Code::UserRequired,
            Self::UnitsInUse(_) => Code::UnitLimitReached,
            Self::RuleLimit(_) => Code::RuleLimitReached,
            Self::Denied(_) => Code::DeniedByRule,
            Self::TooLarge(_) => Code::UseTooLarge,
            Self::UseRequired => Code::UseRequired,
            Self::QueueFull => Code::QueueFull,
            Self::Expired | Self::TrialEnded => Code::LicenseExpired,
            Self::NotStarted => Code::LicenseNotStarted,
            Self::Suspended => Code::LicenseSuspended,
            Self::Revoked => Code::LicenseRevoked,
            Self::UpdatesEnded => Code::UpdatesEnded,
            Self::NoHardware => Code::FingerprintNotAllowed,
            Self::MovesUsedUp => Code::MovesUsedUp,
            Self::Deactivated => Code::ActivationEnded,
            Self::SessionRevoked => Code::SessionRevoked,
            Self::Outdated => Code::SessionExpired,
            Self::Invalid => Code::InvalidRequest,
        }
    }

    /// Whether other sessions caused the refusal, so that it resolves without anyone's help when they end.
    pub(super) const fn is_of_sessions(self) -> bool {
        matches!(
            self,
            Self::SeatsInUse | Self::SeatsKept | Self::OfflineApps | Self::UnitsInUse(_)
        )
    }
}
