//! The commands that ask for the same thing in different shapes.

use crate::administration;
use crate::command::Command;
use crate::seat::{AcquireWith, Acquirer, Asked, Detail};

impl Command {
    /// The requested seat, if the command is an acquire.
    pub(crate) fn acquire(&self) -> Option<Asked<'_>> {
        match self {
            Self::Acquire(ask) => Some(ask.into()),
            Self::AcquireByUser(by_user) => Some(by_user.into()),
            Self::AcquireByAddress(by_address) => Some(by_address.into()),
            Self::AcquireWith(with) => Some(with.as_ref().into()),
            Self::Tick
            | Self::Heartbeat { .. }
            | Self::Release { .. }
            | Self::RevokeSession { .. }
            | Self::CreateProduct(_)
            | Self::UpdateProduct(_)
            | Self::CreatePlan(_)
            | Self::UpdatePlan(_)
            | Self::CreateLicense(_)
            | Self::UpdateLicense(_)
            | Self::SuspendLicense { .. }
            | Self::ReinstateLicense { .. }
            | Self::RevokeLicense { .. }
            | Self::ExtendLicense { .. }
            | Self::AssignSeat { .. }
            | Self::UnassignSeat { .. }
            | Self::SetExtraSeats { .. }
            | Self::EndExtraSeats { .. }
            | Self::ReplaceKey(_)
            | Self::EndPreviousKey { .. }
            | Self::WriteDocuments(_)
            | Self::InstallGrant(_)
            | Self::Borrow(_)
            | Self::EndLoan { .. }
            | Self::SetPlan(_)
            | Self::SetLicense(_)
            | Self::CheckPermit(_)
            | Self::EndActivation(_)
            | Self::ExtendTrial { .. }
            | Self::RenewLicense { .. }
            | Self::MoveLicense { .. }
            | Self::SetPlanUnits(_)
            | Self::ChangeUnits(_)
            | Self::SetRules { .. }
            | Self::KeepTicket { .. }
            | Self::LeaveQueue { .. }
            | Self::RestartTurns
            | Self::BorrowWith(_)
            | Self::InstallGrantWithUnits(_)
            | Self::InstallGrantWith(_)
            | administration!() => None,
        }
    }
}

impl Acquirer {
    /// The command for this acquire. Without details, it is one that every cluster version knows.
    pub fn with(self, details: Vec<Detail>) -> Command {
        match self {
            who if !details.is_empty() => Command::AcquireWith(Box::new(AcquireWith { who, details })),
            Self::Machine(ask) => Command::Acquire(ask),
            Self::User(by_user) => Command::AcquireByUser(by_user),
            Self::Address(by_address) => Command::AcquireByAddress(by_address),
        }
    }
}
