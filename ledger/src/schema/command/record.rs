//! Commands as stored in the audit log.

use std::sync::Arc;

use crate::catalogue::{LicenseSetting, PlanSetting, PutLicense, PutPlan};
use crate::command::Command;
use crate::people::{AcceptInvitation, UpdateIdentityProvider};
use crate::sharing::Rules;
use crate::write::Write;

impl Command {
    /// The audit records of a command that is not recorded verbatim. They contain no secrets and no documents.
    /// Each setting is recorded as the oldest command that can express it, so readers of the log need not change when a
    /// command gets a new shape.
    pub(crate) fn audit_records(&self) -> Vec<Self> {
        match self {
            Self::SetPlan(set) => PutPlan::from(&**set).parts(),
            Self::SetPlanUnits(set) => PutPlan::from(&**set).parts(),
            Self::PutPlan(put) => put.parts(),
            Self::SetLicense(set) => PutLicense::from(&**set).parts(),
            Self::PutLicense(put) => put.parts(),
            // The settings are omitted, because the grant's file in the record contains them.
            Self::InstallGrantWith(with) => vec![Self::InstallGrant(with.grant.clone())],
            Self::InstallGrantWithUnits(with) => vec![Self::InstallGrant(with.grant.grant.clone())],
            Self::PutGrant(put) => vec![Self::InstallGrant(put.without_settings())],
            Self::PutGrantPart(put) => vec![Self::InstallGrant(put.grant.without_settings())],
            Self::RenewLicense {
                license, expires_at, ..
            } => vec![Self::ExtendLicense {
                license: *license,
                expires_at: Some(*expires_at),
            }],
            _ => vec![self.clone().redacted()],
        }
    }

    fn redacted(mut self) -> Self {
        let erase = |secret: Option<&mut Arc<[u8]>>| secret.into_iter().for_each(|it| *it = Arc::default());
        let erase_new = |update: &mut UpdateIdentityProvider| erase(update.client_secret.iter_mut().flatten().next());
        match &mut self {
            Self::AcceptInvitation(AcceptInvitation { password, .. }) | Self::SetPassword { password, .. } => {
                *password = Arc::default();
            }
            Self::SetTotp { totp, .. } => erase(totp.as_mut().map(|(encrypted, _)| encrypted)),
            Self::CreateIdentityProvider(create) => erase(create.client_secret.as_mut()),
            Self::UpdateIdentityProvider(update) | Self::UpdateProviderTrust { update, .. } => erase_new(update),
            Self::SetProvider(set) => match &mut set.provider {
                Write::Create(create) => erase(create.client_secret.as_mut()),
                Write::Update(update) => erase_new(update),
            },
            Self::WriteDocuments(write) => (write.writes, write.license) = (Vec::new(), None),
            // The rules are omitted, because they can be large and can name people.
            Self::SetRules { rules, .. } => keep_only_patience(rules),
            Self::PutRules(put) => keep_only_patience(&mut put.rules),
            Self::PutSeatRules(put) => keep_only_patience(&mut put.rules.rules),
            other => debug_assert!(false, "the table declares parts of {}", other.name()),
        }
        self
    }
}

fn keep_only_patience(rules: &mut Arc<Rules>) {
    *rules = Arc::new(Rules {
        patience: rules.patience,
        ..Rules::default()
    });
}

impl PutPlan {
    /// Splits the command into audit records: one for the plan itself, then one for each setting.
    fn parts(&self) -> Vec<Command> {
        let with = |settings: &[PlanSetting]| Self {
            plan: self.plan.clone(),
            settings: settings.to_vec(),
        };
        let parts = std::iter::once(&[][..]).chain(self.settings.chunks(1));
        parts.map(|settings| with(settings).into()).collect()
    }
}

impl PutLicense {
    /// Splits the command into audit records: one for the license itself, then one for each setting.
    fn parts(&self) -> Vec<Command> {
        let with = |settings: &[LicenseSetting]| Self {
            license: self.license.clone(),
            settings: settings.to_vec(),
        };
        let parts = std::iter::once(&[][..]).chain(self.settings.chunks(1));
        parts.map(|settings| with(settings).into()).collect()
    }
}
