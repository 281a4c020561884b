//! The cluster version that each command needs.

use crate::command::Command;
use crate::document::LicenseChange;
use crate::people::ProviderKind;
use crate::version::ClusterVersion;

impl Command {
    /// The first cluster version whose nodes can all decode the command. It is not proposed before.
    pub const fn since(&self) -> ClusterVersion {
        match self {
            Self::Tick
            | Self::Acquire(_)
            | Self::Heartbeat { .. }
            | Self::Release { .. }
            | Self::RevokeSession { .. }
            | Self::CreateProduct(_)
            | Self::UpdateProduct(_)
            | Self::CreatePlan(_)
            | Self::UpdatePlan(_)
            | Self::CreateCustomer(_)
            | Self::UpdateCustomer(_)
            | Self::CreateLicense(_)
            | Self::UpdateLicense(_)
            | Self::SuspendLicense { .. }
            | Self::ReinstateLicense { .. }
            | Self::RevokeLicense { .. }
            | Self::ExtendLicense { .. }
            | Self::FoundCluster { .. }
            | Self::CreateJoinToken { .. }
            | Self::AdmitNode { .. }
            | Self::UpdateNode { .. }
            | Self::RemoveNode { .. }
            | Self::CreateApiToken { .. }
            | Self::RevokeApiToken { .. }
            | Self::StepClock { .. }
            | Self::RaiseClusterVersion { .. }
            | Self::BeginEpoch { .. }
            | Self::CreatePerson(_)
            | Self::UpdatePerson(_)
            | Self::RemovePerson { .. }
            | Self::CreateInvitation { .. }
            | Self::AcceptInvitation(_)
            | Self::SetPassword { .. }
            | Self::SetTotp { .. }
            | Self::SignIn(_)
            | Self::SignOut { .. }
            | Self::SignOutEverywhere { .. }
            | Self::NoteUse { .. }
            | Self::IssueApiToken { .. }
            | Self::SetBranding(_)
            | Self::UpdateIdentityProvider(_)
            | Self::RemoveIdentityProvider { .. }
            | Self::SignInByProvider(_)
            | Self::UnlinkIdentities { .. }
            | Self::AcquireByUser(_)
            | Self::AcquireByAddress(_)
            | Self::AssignSeat { .. }
            | Self::UnassignSeat { .. }
            | Self::SetRetention(_)
            | Self::AllowUserToken(_) => ClusterVersion::V1,
            Self::CreateIdentityProvider(create) => match create.kind {
                ProviderKind::Oidc | ProviderKind::Google | ProviderKind::GitHub => ClusterVersion::V1,
                ProviderKind::OidcWithTrustedEmail => ClusterVersion::V2,
            },
            Self::WriteDocuments(write) if matches!(write.license, Some(LicenseChange::Set(_))) => ClusterVersion::V3,
            Self::BeginEpochFrom(_)
            | Self::SetExtraSeats { .. }
            | Self::EndExtraSeats { .. }
            | Self::ReplaceKey(_)
            | Self::EndPreviousKey { .. }
            | Self::WriteDocuments(_)
            | Self::InstallGrant(_)
            | Self::Borrow(_)
            | Self::EndLoan { .. } => ClusterVersion::V2,
            Self::UpdateProviderTrust { .. }
            | Self::AcquireWith(_)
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
            | Self::SetProvider(_)
            | Self::InstallGrantWith(_) => ClusterVersion::V3,
        }
    }
}
