//! Commands as stored in the audit log.

use std::sync::Arc;

use crate::command::{AcceptInvitation, Command, CreateIdentityProvider, UpdateIdentityProvider};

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
                totp: Some((sealed, _)),
                ..
            }
            | Self::CreateIdentityProvider(CreateIdentityProvider {
                client_secret: Some(sealed),
                ..
            })
            | Self::UpdateIdentityProvider(UpdateIdentityProvider {
                client_secret: Some(Some(sealed)),
                ..
            }) => *sealed = Arc::default(),
            Self::WriteDocuments(write) => (write.writes, write.license) = (Vec::new(), None),
            _ => {}
        }
        command
    }
}
