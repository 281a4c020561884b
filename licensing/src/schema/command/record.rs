//! Commands as stored in the audit log.

use std::sync::Arc;

use crate::command::Command;
use crate::people::{AcceptInvitation, CreateIdentityProvider, UpdateIdentityProvider};
use crate::sharing::Rules;
use crate::write::Write;

impl Command {
    /// The command without documents, hashes of passwords and encrypted secrets of second factors and identity providers,
    /// which readers of the audit log do not need.
    pub(crate) fn for_audit(&self) -> Self {
        let mut command = self.clone();
        match &mut command {
            Self::AcceptInvitation(AcceptInvitation { password, .. }) | Self::SetPassword { password, .. } => {
                *password = Arc::default();
            }
            Self::SetTotp {
                totp: Some((encrypted, _)),
                ..
            }
            | Self::CreateIdentityProvider(CreateIdentityProvider {
                client_secret: Some(encrypted),
                ..
            })
            | Self::UpdateIdentityProvider(UpdateIdentityProvider {
                client_secret: Some(Some(encrypted)),
                ..
            })
            | Self::UpdateProviderTrust {
                update:
                    UpdateIdentityProvider {
                        client_secret: Some(Some(encrypted)),
                        ..
                    },
                ..
            } => *encrypted = Arc::default(),
            Self::WriteDocuments(write) => (write.writes, write.license) = (Vec::new(), None),
            // The grant's file has the rest.
            Self::InstallGrantWith(with) => return Self::InstallGrant(with.grant.clone()),
            Self::InstallGrantWithUnits(with) => return Self::InstallGrant(with.grant.grant.clone()),
            // Rules can be large, and they name people.
            Self::SetRules { rules, .. } => {
                *rules = Arc::new(Rules {
                    patience: rules.patience,
                    ..Rules::default()
                });
            }
            Self::SetProvider(set) => match &mut set.provider {
                Write::Create(create) => create.client_secret.iter_mut().for_each(|it| *it = Arc::default()),
                Write::Update(update) => update
                    .client_secret
                    .iter_mut()
                    .flatten()
                    .for_each(|it| *it = Arc::default()),
            },
            // Readers of the log know one kind of record for a new end.
            Self::RenewLicense {
                license, expires_at, ..
            } => {
                return Self::ExtendLicense {
                    license: *license,
                    expires_at: Some(*expires_at),
                };
            }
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
            | Self::SetTotp { .. }
            | Self::SignIn(_)
            | Self::SignOut { .. }
            | Self::SignOutEverywhere { .. }
            | Self::NoteUse { .. }
            | Self::IssueApiToken { .. }
            | Self::SetBranding(_)
            | Self::CreateIdentityProvider(_)
            | Self::UpdateIdentityProvider(_)
            | Self::UpdateProviderTrust { .. }
            | Self::RemoveIdentityProvider { .. }
            | Self::SignInByProvider(_)
            | Self::UnlinkIdentities { .. }
            | Self::AcquireByUser(_)
            | Self::AcquireByAddress(_)
            | Self::AcquireWith(_)
            | Self::AssignSeat { .. }
            | Self::UnassignSeat { .. }
            | Self::SetRetention(_)
            | Self::AllowUserToken(_)
            | Self::BeginEpochFrom(_)
            | Self::SetExtraSeats { .. }
            | Self::EndExtraSeats { .. }
            | Self::ReplaceKey(_)
            | Self::EndPreviousKey { .. }
            | Self::InstallGrant(_)
            | Self::SetPlan(_)
            | Self::SetLicense(_)
            | Self::CheckPermit(_)
            | Self::EndActivation(_)
            | Self::ExtendTrial { .. }
            | Self::MoveLicense { .. }
            | Self::SetPlanUnits(_)
            | Self::ChangeUnits(_)
            | Self::KeepTicket { .. }
            | Self::LeaveQueue { .. }
            | Self::RestartTurns
            | Self::BorrowWith(_)
            | Self::Borrow(_)
            | Self::EndLoan { .. } => {}
        }
        command
    }
}
