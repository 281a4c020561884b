//! Converts between the old and new shapes of commands. The commands for a plan, a license, a grant, a loan and an
//! acquire each have a current shape with a list of settings or details. Logs still contain their older shapes.
//!
//! Senders build the current shape, and `into` makes it the oldest command that can express it. That is what cluster
//! version 5 logs, and what the audit log shows at every version. From version 6, the log has only current shapes.
//! Rules see only those: `dispatch` converts the others.

use std::collections::BTreeMap;

use crate::catalogue::{
    CreateLicense, CreatePlan, LicenseSetting, PlanSetting, PlanSettings, PutLicense, PutPlan, SetLicense, SetPlan,
    SetPlanUnits, UpdateLicense, UpdatePlan,
};
use crate::command::Command;
use crate::document::{LicenseAction, LicenseChange};
use crate::loan::{BorrowWith, PutLoan};
use crate::sale::StateLicense;
use crate::seat::{AcquireWith, Acquirer, Detail, SeatRequest};
use crate::site::{
    GrantedExtras, GrantedLicense, GrantedTerms, InstallGrant, InstallGrantWith, InstallGrantWithUnits, PutGrant,
};
use crate::version::Feature;
use crate::write::Write;

impl From<PutPlan> for Command {
    fn from(PutPlan { plan, settings }: PutPlan) -> Self {
        match (plan, &settings[..]) {
            (Write::Create(create), []) => Self::CreatePlan(create),
            (Write::Update(update), []) => Self::UpdatePlan(update),
            (plan, &[PlanSetting::Activation(activation)]) => Self::SetPlan(Box::new(SetPlan { plan, activation })),
            (plan, [PlanSetting::Units(units)]) => {
                let units = units.clone().unwrap_or_default();
                Self::SetPlanUnits(Box::new(SetPlanUnits { plan, units }))
            }
            (plan, _) => Self::PutPlan(Box::new(PutPlan { plan, settings })),
        }
    }
}

impl From<Write<CreatePlan, UpdatePlan>> for PutPlan {
    fn from(plan: Write<CreatePlan, UpdatePlan>) -> Self {
        let settings = Vec::new();
        Self { plan, settings }
    }
}

impl From<&SetPlan> for PutPlan {
    fn from(set: &SetPlan) -> Self {
        Self {
            plan: set.plan.clone(),
            settings: vec![PlanSetting::Activation(set.activation)],
        }
    }
}

impl From<&SetPlanUnits> for PutPlan {
    fn from(set: &SetPlanUnits) -> Self {
        Self {
            plan: set.plan.clone(),
            settings: vec![PlanSetting::Units(Some(set.units.clone()))],
        }
    }
}

impl From<PutLicense> for LicenseChange {
    fn from(PutLicense { license, settings }: PutLicense) -> Self {
        match (license, &settings[..]) {
            (Write::Create(create), []) => Self::Create(create),
            (Write::Update(update), []) => Self::Update(update),
            (license, &[LicenseSetting::Dates(dates)]) => Self::Set(Box::new(SetLicense { license, dates })),
            (license, _) => Self::Put(Box::new(PutLicense { license, settings })),
        }
    }
}

impl From<PutLicense> for Command {
    fn from(put: PutLicense) -> Self {
        LicenseChange::from(put).into()
    }
}

impl From<StateLicense> for LicenseChange {
    fn from(state: StateLicense) -> Self {
        Self::State(Box::new(state))
    }
}

impl From<StateLicense> for Command {
    fn from(state: StateLicense) -> Self {
        Self::StateLicense(Box::new(state))
    }
}

/// Converts a change to the command with the same effect. The `if_version` of `Act` is dropped, so the caller must
/// check it.
impl From<LicenseChange> for Command {
    fn from(change: LicenseChange) -> Self {
        match change {
            LicenseChange::Create(create) => Self::CreateLicense(create),
            LicenseChange::Update(update) => Self::UpdateLicense(update),
            LicenseChange::Set(set) => Self::SetLicense(set),
            LicenseChange::Put(put) => Self::PutLicense(put),
            LicenseChange::State(state) => Self::StateLicense(state),
            LicenseChange::Act { license, action, .. } => match action {
                LicenseAction::Suspend(reason) => Self::SuspendLicense { license, reason },
                LicenseAction::Reinstate => Self::ReinstateLicense { license },
                LicenseAction::Revoke(reason) => Self::RevokeLicense { license, reason },
                LicenseAction::Extend(expires_at) => Self::ExtendLicense { license, expires_at },
            },
        }
    }
}

impl From<Write<CreateLicense, UpdateLicense>> for PutLicense {
    fn from(license: Write<CreateLicense, UpdateLicense>) -> Self {
        let settings = Vec::new();
        Self { license, settings }
    }
}

impl From<&SetLicense> for PutLicense {
    fn from(set: &SetLicense) -> Self {
        Self::with_dates(set.license.clone(), set.dates)
    }
}

impl From<PutGrant> for Command {
    fn from(put: PutGrant) -> Self {
        let (grant, mut extras, mut units) = (put.without_settings(), Vec::new(), BTreeMap::new());
        for GrantedLicense { terms, settings } in &put.licenses {
            let (id, activation, updates_until) = (terms.id, settings.activation, settings.updates_until);
            if settings.needs().since() > Feature::GrantSettings.since() {
                return Self::PutGrant(Box::new(put));
            }
            let is_set = activation.is_some() || updates_until.is_some();
            extras.extend(is_set.then_some(GrantedExtras {
                id,
                activation,
                updates_until,
            }));
            units.extend(settings.units.clone().map(|terms| (id, terms)));
        }
        let with = InstallGrantWith { grant, extras };
        match (with.extras.is_empty(), units.is_empty()) {
            (true, true) => Self::InstallGrant(with.grant),
            (false, true) => Self::InstallGrantWith(Box::new(with)),
            (_, false) => Self::InstallGrantWithUnits(Box::new(InstallGrantWithUnits { grant: with, units })),
        }
    }
}

impl From<&InstallGrant> for PutGrant {
    fn from(grant: &InstallGrant) -> Self {
        let plain = |terms: &GrantedTerms| GrantedLicense {
            terms: terms.clone(),
            settings: PlanSettings::default(),
        };
        Self {
            serial: grant.serial,
            file: grant.file.clone(),
            licenses: grant.licenses.iter().map(plain).collect(),
        }
    }
}

impl From<&InstallGrantWith> for PutGrant {
    fn from(with: &InstallGrantWith) -> Self {
        let mut put = Self::from(&with.grant);
        for GrantedLicense { terms, settings } in &mut put.licenses {
            if let Some(extras) = with.extras.iter().find(|extras| extras.id == terms.id) {
                (settings.activation, settings.updates_until) = (extras.activation, extras.updates_until);
            }
        }
        put
    }
}

impl From<&InstallGrantWithUnits> for PutGrant {
    fn from(with: &InstallGrantWithUnits) -> Self {
        let mut put = Self::from(&with.grant);
        for GrantedLicense { terms, settings } in &mut put.licenses {
            settings.units = with.units.get(&terms.id).cloned();
        }
        put
    }
}

impl From<PutLoan> for Command {
    fn from(PutLoan { borrow, details }: PutLoan) -> Self {
        match &details[..] {
            [] => Self::Borrow(Box::new(borrow)),
            [Detail::Use(named), Detail::Facts(facts)] => {
                let (named, facts) = (named.clone(), (**facts).clone());
                Self::BorrowWith(Box::new(BorrowWith { borrow, named, facts }))
            }
            _ => Self::PutLoan(Box::new(PutLoan { borrow, details })),
        }
    }
}

impl Acquirer {
    /// Builds the command for this acquire. Without details, the result is a command that every cluster version
    /// supports.
    pub fn with(self, details: Vec<Detail>) -> Command {
        match self {
            who if !details.is_empty() => Command::AcquireWith(Box::new(AcquireWith { who, details })),
            Self::Machine(ask) => Command::Acquire(ask),
            Self::User(by_user) => Command::AcquireByUser(by_user),
            Self::Address(by_address) => Command::AcquireByAddress(by_address),
        }
    }
}

impl LicenseChange {
    fn into_current_shape(self) -> Self {
        let put: PutLicense = match self {
            Self::Create(create) => Write::Create(create).into(),
            Self::Update(update) => Write::Update(update).into(),
            Self::Set(set) => (&*set).into(),
            Self::Put(_) | Self::Act { .. } | Self::State(_) => return self,
        };
        Self::Put(Box::new(put))
    }
}

impl Command {
    /// The same operation in the shape that the log has from cluster version 6.
    #[must_use]
    pub fn into_current_shape(self) -> Self {
        let plan = |put: PutPlan| Self::PutPlan(Box::new(put));
        let license = |put: PutLicense| Self::PutLicense(Box::new(put));
        let grant = |put: PutGrant| Self::PutGrant(Box::new(put));
        let loan = |borrow, details| Self::PutLoan(Box::new(PutLoan { borrow, details }));
        let acquire = |who| {
            let details = Vec::new();
            Self::AcquireWith(Box::new(AcquireWith { who, details }))
        };
        match self {
            Self::CreatePlan(create) => plan(Write::Create(create).into()),
            Self::UpdatePlan(update) => plan(Write::Update(update).into()),
            Self::SetPlan(set) => plan((&*set).into()),
            Self::SetPlanUnits(set) => plan((&*set).into()),
            Self::CreateLicense(create) => license(Write::Create(create).into()),
            Self::UpdateLicense(update) => license(Write::Update(update).into()),
            Self::SetLicense(set) => license((&*set).into()),
            Self::InstallGrant(old) => grant((&old).into()),
            Self::InstallGrantWith(old) => grant((&*old).into()),
            Self::InstallGrantWithUnits(old) => grant((&*old).into()),
            Self::Borrow(borrow) => loan(*borrow, Vec::new()),
            Self::BorrowWith(with) => {
                let BorrowWith { borrow, named, facts } = *with;
                loan(borrow, vec![Detail::Use(named), Detail::Facts(Box::new(facts))])
            }
            Self::Acquire(ask) => acquire(Acquirer::Machine(ask)),
            Self::AcquireByUser(by_user) => acquire(Acquirer::User(by_user)),
            Self::AcquireByAddress(by_address) => acquire(Acquirer::Address(by_address)),
            Self::WriteDocuments(mut write) => {
                write.license = write.license.map(LicenseChange::into_current_shape);
                Self::WriteDocuments(write)
            }
            current => current,
        }
    }

    /// The oldest command that can express this one, if this is the current shape of an operation.
    pub(crate) fn oldest_shape(&self) -> Option<Self> {
        match self {
            Self::PutPlan(put) => Some((**put).clone().into()),
            Self::PutLicense(put) => Some((**put).clone().into()),
            Self::PutGrant(put) => Some((**put).clone().into()),
            Self::PutLoan(put) => Some((**put).clone().into()),
            Self::AcquireWith(with) if with.details.is_empty() => Some(with.who.clone().with(Vec::new())),
            _ => None,
        }
    }

    /// The request, if the command is an acquire or a loan.
    pub(crate) fn seat_request(&self) -> Option<SeatRequest<'_>> {
        match self {
            Self::Borrow(borrow) => Some(borrow.as_ref().into()),
            Self::BorrowWith(with) => Some(with.as_ref().into()),
            Self::PutLoan(put) => Some(put.as_ref().into()),
            other => other.acquire(),
        }
    }

    /// The request, if the command is an acquire.
    pub(crate) fn acquire(&self) -> Option<SeatRequest<'_>> {
        match self {
            Self::Acquire(ask) => Some(ask.into()),
            Self::AcquireByUser(by_user) => Some(by_user.into()),
            Self::AcquireByAddress(by_address) => Some(by_address.into()),
            Self::AcquireWith(with) => Some((&**with).into()),
            _ => None,
        }
    }

    /// The license that the command creates or changes, in any of its shapes.
    pub fn license_write(&self) -> Option<PutLicense> {
        match self {
            Self::CreateLicense(create) => Some(Write::Create(create.clone()).into()),
            Self::UpdateLicense(update) => Some(Write::Update(update.clone()).into()),
            Self::SetLicense(set) => Some((&**set).into()),
            Self::PutLicense(put) => Some((**put).clone()),
            Self::StateLicense(state) => Some(state.license.clone()),
            _ => None,
        }
    }
}
