//! The commands that have nothing to do with licenses.

/// A pattern for the commands about customers, people, tokens, settings and the cluster. None of them touches a product,
/// a plan, a license or a seat.
///
/// A `match` about licenses uses it instead of a wildcard, so that it does not compile until it decides for a new command.
#[macro_export]
macro_rules! administration {
    () => {
        $crate::command::Command::CreateCustomer(_)
            | $crate::command::Command::UpdateCustomer(_)
            | $crate::command::Command::FoundCluster { .. }
            | $crate::command::Command::CreateJoinToken { .. }
            | $crate::command::Command::AdmitNode { .. }
            | $crate::command::Command::UpdateNode { .. }
            | $crate::command::Command::RemoveNode { .. }
            | $crate::command::Command::CreateApiToken { .. }
            | $crate::command::Command::RevokeApiToken { .. }
            | $crate::command::Command::StepClock { .. }
            | $crate::command::Command::RaiseClusterVersion { .. }
            | $crate::command::Command::BeginEpoch { .. }
            | $crate::command::Command::CreatePerson(_)
            | $crate::command::Command::UpdatePerson(_)
            | $crate::command::Command::RemovePerson { .. }
            | $crate::command::Command::CreateInvitation { .. }
            | $crate::command::Command::AcceptInvitation(_)
            | $crate::command::Command::SetPassword { .. }
            | $crate::command::Command::SetTotp { .. }
            | $crate::command::Command::SignIn(_)
            | $crate::command::Command::SignOut { .. }
            | $crate::command::Command::SignOutEverywhere { .. }
            | $crate::command::Command::NoteUse { .. }
            | $crate::command::Command::IssueApiToken { .. }
            | $crate::command::Command::SetBranding(_)
            | $crate::command::Command::CreateIdentityProvider(_)
            | $crate::command::Command::UpdateIdentityProvider(_)
            | $crate::command::Command::UpdateProviderTrust { .. }
            | $crate::command::Command::SetProvider(_)
            | $crate::command::Command::RemoveIdentityProvider { .. }
            | $crate::command::Command::SignInByProvider(_)
            | $crate::command::Command::UnlinkIdentities { .. }
            | $crate::command::Command::SetRetention(_)
            | $crate::command::Command::AllowUserToken(_)
            | $crate::command::Command::BeginEpochFrom(_)
    };
}
