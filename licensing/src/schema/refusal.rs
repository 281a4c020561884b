//! Under which reason reports count a rejected acquire.

use crate::history::Refusal;
use crate::outcome::Rejection;
use crate::sharing::Counter;

impl Refusal {
    /// The reason of a rejection.
    pub const fn of(rejection: &Rejection) -> Self {
        match rejection {
            Rejection::SeatLimitReached { .. }
            | Rejection::UnitLimitReached {
                counter: Counter::Seats,
                ..
            } => Self::SeatLimit,
            Rejection::UnitLimitReached { .. } => Self::UnitLimit,
            Rejection::RuleLimitReached { .. } => Self::RuleLimit,
            Rejection::DeniedByRule { .. } => Self::DeniedByRule,
            Rejection::GhostLimitReached { .. } => Self::GhostLimit,
            Rejection::HolderLimitReached { .. } | Rejection::ComputerLimitReached { .. } => Self::HolderLimit,
            Rejection::LicenseExpired { .. } => Self::LicenseExpired,
            Rejection::LicenseNotStarted { .. } => Self::LicenseNotStarted,
            Rejection::LicenseSuspended { .. } => Self::LicenseSuspended,
            Rejection::LicenseRevoked { .. } => Self::LicenseRevoked,
            Rejection::SeatNotAssigned { .. } => Self::NotAssigned,
            Rejection::SessionNotFound
            | Rejection::SessionExpired
            | Rejection::SessionRevoked { .. }
            | Rejection::SessionReleased
            | Rejection::RequestTooLate
            | Rejection::RequestIdReused
            | Rejection::NotFound { .. }
            | Rejection::AlreadyExists { .. }
            | Rejection::VersionConflict { .. }
            | Rejection::NotAllowed { .. }
            | Rejection::InvalidField { .. }
            | Rejection::JoinTokenInvalid
            | Rejection::InvitationInvalid
            | Rejection::SignInRefused
            | Rejection::EmailNotVerified
            | Rejection::AccountUnknown
            | Rejection::AccountMoved
            | Rejection::UserRequired
            | Rejection::SeatsAllAssigned { .. }
            | Rejection::UpdatesEnded { .. }
            | Rejection::FingerprintNotAllowed
            | Rejection::MovesUsedUp { .. }
            | Rejection::ActivationEnded
            | Rejection::UseTooLarge { .. }
            | Rejection::UseRequired
            | Rejection::QueueFull { .. }
            | Rejection::DocumentChanged => Self::Other,
        }
    }
}
