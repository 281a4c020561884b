//! The table of commands: one line declares everything about a command except its rule.

use crate::catalogue::{CreateLicense, UpdateLicense};
use crate::command::Command;
use crate::document::WriteDocuments;
use crate::id::{
    ApiTokenId, ClusterId, CustomerId, JoinTokenId, LicenseId, LoginId, NodeId, PersonId, PlanId, ProductId, ProviderId,
};
use crate::people::CreatePerson;
use crate::seat::{AcquireWith, Acquirer, Detail};
use crate::sharing::Rules;
use crate::version::{ClusterVersion, Feature};
use crate::write::Write;

/// The object that a command is about. The command's audit record names this object, and is indexed by it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum About {
    Nothing,
    Product(ProductId),
    Plan(PlanId),
    Customer(CustomerId),
    /// A license itself.
    License(LicenseId),
    /// A seat of this license.
    Seat(LicenseId),
    /// An activation of this license.
    Activation(LicenseId),
    /// The grant with this serial.
    Grant(u32),
    Person(PersonId),
    Login(LoginId),
    Provider(ProviderId),
    ApiToken(ApiTokenId),
    Cluster(ClusterId),
    JoinToken(JoinTokenId),
    Node(NodeId),
}

impl About {
    pub const fn license(self) -> Option<LicenseId> {
        match self {
            Self::License(license) | Self::Seat(license) | Self::Activation(license) => Some(license),
            _ => None,
        }
    }
}

/// Whether a site may use a command.
#[derive(Debug, Clone, Copy)]
pub(crate) enum AtSite {
    /// Allowed without a check here. Seats are checked against the grant when they are granted, and a license change
    /// inside `WriteDocuments` is checked when it runs.
    Allowed,
    /// Allowed if `Ledger::check_grant` finds that the command's values stay within the grant.
    WithinGrant,
    /// The command is rejected with this text.
    Refused(&'static str),
}

impl AtSite {
    /// The rejection text for a site that tries to change what its vendor decides.
    pub(crate) const SET_BY_GRANT: &str =
        "the grant sets the products, plans and entitlements of a site; ask the vendor for a new grant";
}

const SET_BY_GRANT: AtSite = AtSite::Refused(AtSite::SET_BY_GRANT);
const NO_MOVE: AtSite = AtSite::Refused("a pool of a site cannot move to another customer; create a new pool instead");

/// What a command may add to the memory of the nodes. `Ledger::weigh` turns it into bytes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Adds<'a> {
    Nothing,
    /// Rows that are accepted even when memory is full: the rows that staff need to sign in and to repair a cluster,
    /// those that a customer has paid for, and those that a revoked session leaves behind.
    Needed,
    /// A session, an activation or a ticket. Only a [preview](crate::ledger::Ledger::preview) shows whether the command
    /// really adds one.
    Seat,
    /// Permanent rows, of which there can be very many. A node without free memory does not propose such a command.
    Rows,
    /// A borrowed session.
    Loan,
    /// These rules, which replace the license's current rules.
    Rules(LicenseId, &'a Rules),
    Documents(&'a WriteDocuments),
}

/// How the audit log shows a command. A refusal is recorded by the command's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audit {
    /// The command is recorded verbatim.
    Whole,
    /// The result of [`Command::audit_records`] is recorded: the command without its secrets, or older commands with
    /// the same effect.
    Parts,
    /// The command itself is not recorded. Its rule records the effects, such as the start of a session.
    Effects,
    /// Like `Effects`, but refusals of the command are not recorded either.
    Quiet,
}

/// A command's line in the table: its name, the feature that it needs, its object, whether a site allows it, what it
/// may add to memory, and how it is audited.
type Line<'a> = (&'static str, Feature, About, AtSite, Adds<'a>, Audit);

impl Command {
    /// The command's permanent name in the audit log and in metrics.
    pub fn name(&self) -> &'static str {
        self.line().0
    }

    /// The newest feature that the command or its contents require. The command is not proposed until the cluster
    /// supports that feature, because an older node could not decode it.
    pub fn needs(&self) -> Feature {
        self.line().1
    }

    /// The cluster version of [`Self::needs`].
    pub fn since(&self) -> ClusterVersion {
        self.needs().since()
    }

    pub fn about(&self) -> About {
        self.line().2
    }

    pub(crate) fn at_site(&self) -> AtSite {
        self.line().3
    }

    pub(crate) fn adds(&self) -> Adds<'_> {
        self.line().4
    }

    pub(crate) fn audit(&self) -> Audit {
        self.line().5
    }

    #[rustfmt::skip]
    #[allow(clippy::enum_glob_use, clippy::match_same_arms, reason = "it is a table")]
    fn line(&self) -> Line<'_> {
        use {About::*, AtSite::*, Audit::*, Feature::*};
        match self {
            Self::Tick => ("tick", First, Nothing, Allowed, Adds::Nothing, Effects),
            Self::Acquire(it) => ("acquire", First, Seat(it.license), Allowed, Adds::Seat, Effects),
            Self::Heartbeat { .. } => ("heartbeat", First, Nothing, Allowed, Adds::Nothing, Quiet),
            Self::Release { .. } => ("release", First, Nothing, Allowed, Adds::Nothing, Effects),
            Self::RevokeSession { .. } => ("revoke_session", First, Nothing, Allowed, Adds::Needed, Effects),
            Self::CreateProduct(it) => ("create_product", First, Product(it.id), SET_BY_GRANT, Adds::Needed, Whole),
            Self::UpdateProduct(it) => ("update_product", First, Product(it.id), Allowed, Adds::Nothing, Whole),
            Self::CreatePlan(it) => ("create_plan", it.terms.needs(), Plan(it.id), SET_BY_GRANT, Adds::Needed, Whole),
            Self::UpdatePlan(it) => ("update_plan", it.needs(), Plan(it.id), WithinGrant, Adds::Nothing, Whole),
            Self::CreateCustomer(it) => ("create_customer", First, Customer(it.id), Allowed, Adds::Rows, Whole),
            Self::UpdateCustomer(it) => ("update_customer", First, Customer(it.id), Allowed, Adds::Nothing, Whole),
            Self::CreateLicense(it) => ("create_license", First, License(it.id), WithinGrant, Adds::Rows, Whole),
            Self::UpdateLicense(it) => ("update_license", First, License(it.id), WithinGrant, Adds::Nothing, Whole),
            Self::SuspendLicense { license, .. } => ("suspend_license", First, License(*license), Allowed, Adds::Nothing, Whole),
            Self::ReinstateLicense { license } => ("reinstate_license", First, License(*license), WithinGrant, Adds::Nothing, Whole),
            Self::RevokeLicense { license, .. } => ("revoke_license", First, License(*license), Allowed, Adds::Nothing, Whole),
            Self::ExtendLicense { license, .. } => ("extend_license", First, License(*license), WithinGrant, Adds::Nothing, Whole),
            Self::FoundCluster { cluster, .. } => ("found_cluster", First, Cluster(*cluster), Allowed, Adds::Needed, Whole),
            Self::CreateJoinToken { id, .. } => ("create_join_token", First, JoinToken(*id), Allowed, Adds::Needed, Whole),
            Self::AdmitNode { token, .. } => ("admit_node", First, JoinToken(*token), Allowed, Adds::Needed, Whole),
            Self::UpdateNode { node, .. } => ("update_node", First, Node(*node), Allowed, Adds::Nothing, Whole),
            Self::RemoveNode { node } => ("remove_node", First, Node(*node), Allowed, Adds::Nothing, Whole),
            Self::CreateApiToken { id, .. } => ("create_api_token", First, ApiToken(*id), Allowed, Adds::Needed, Whole),
            Self::RevokeApiToken { id } => ("revoke_api_token", First, ApiToken(*id), Allowed, Adds::Nothing, Whole),
            Self::StepClock { .. } => ("step_clock", First, Nothing, Allowed, Adds::Nothing, Whole),
            Self::RaiseClusterVersion { .. } => ("raise_cluster_version", First, Nothing, Allowed, Adds::Nothing, Whole),
            Self::BeginEpoch { .. } => ("begin_epoch", First, Nothing, Allowed, Adds::Nothing, Whole),
            Self::CreatePerson(it) => ("create_person", First, Person(it.id), Allowed, it.adds(), Whole),
            Self::UpdatePerson(it) => ("update_person", First, Person(it.id), Allowed, Adds::Nothing, Whole),
            Self::RemovePerson { id, .. } => ("remove_person", First, Person(*id), Allowed, Adds::Nothing, Whole),
            Self::CreateInvitation { person, .. } => ("create_invitation", First, person.map_or(Nothing, Person), Allowed, Adds::Needed, Whole),
            Self::AcceptInvitation(it) => ("accept_invitation", First, Person(it.person), Allowed, Adds::Needed, Parts),
            Self::SetPassword { person, .. } => ("set_password", First, Person(*person), Allowed, Adds::Nothing, Parts),
            Self::SetTotp { person, .. } => ("set_totp", First, Person(*person), Allowed, Adds::Nothing, Parts),
            Self::SignIn(it) => ("sign_in", First, Login(it.login), Allowed, Adds::Needed, Whole),
            Self::SignOut { login } => ("sign_out", First, Login(*login), Allowed, Adds::Nothing, Whole),
            Self::SignOutEverywhere { person } => ("sign_out_everywhere", First, Person(*person), Allowed, Adds::Nothing, Whole),
            Self::NoteUse { .. } => ("note_use", First, Nothing, Allowed, Adds::Nothing, Effects),
            Self::IssueApiToken { id, scope, .. } => ("issue_api_token", scope.needs(), ApiToken(*id), Allowed, Adds::Needed, Whole),
            Self::SetBranding(_) => ("set_branding", First, Nothing, Allowed, Adds::Nothing, Whole),
            Self::CreateIdentityProvider(it) => ("create_identity_provider", it.kind.needs(), Provider(it.id), Allowed, Adds::Needed, Parts),
            Self::UpdateIdentityProvider(it) => ("update_identity_provider", First, Provider(it.id), Allowed, Adds::Nothing, Parts),
            Self::RemoveIdentityProvider { id, .. } => ("remove_identity_provider", First, Provider(*id), Allowed, Adds::Nothing, Whole),
            Self::SignInByProvider(it) => ("sign_in_by_provider", First, Login(it.login), Allowed, Adds::Needed, Whole),
            Self::UnlinkIdentities { person, .. } => ("unlink_identities", First, Person(*person), Allowed, Adds::Nothing, Whole),
            Self::AcquireByUser(it) => ("acquire_by_user", First, Seat(it.ask.license), Allowed, Adds::Seat, Effects),
            Self::AcquireByAddress(it) => ("acquire_by_address", First, Seat(it.by_user.ask.license), Allowed, Adds::Seat, Effects),
            Self::AssignSeat { license, .. } => ("assign_seat", First, Seat(*license), Allowed, Adds::Rows, Whole),
            Self::UnassignSeat { license, .. } => ("unassign_seat", First, Seat(*license), Allowed, Adds::Nothing, Whole),
            Self::SetRetention(_) => ("set_retention", First, Nothing, Allowed, Adds::Nothing, Whole),
            Self::AllowUserToken(it) => ("allow_user_token", First, Person(it.person), Allowed, Adds::Nothing, Whole),

            Self::BeginEpochFrom(_) => ("begin_epoch_from", Epochs, Nothing, Allowed, Adds::Needed, Whole),
            Self::SetExtraSeats { extra, .. } => ("set_extra_seats", ExtraSeats, License(extra.license), WithinGrant, Adds::Needed, Whole),
            Self::EndExtraSeats { license } => ("end_extra_seats", ExtraSeats, License(*license), Allowed, Adds::Nothing, Whole),
            Self::ReplaceKey(it) => ("replace_key", KeyOverlap, License(it.license), Allowed, Adds::Needed, Whole),
            Self::EndPreviousKey { license } => ("end_previous_key", KeyOverlap, License(*license), Allowed, Adds::Nothing, Whole),
            Self::WriteDocuments(it) => ("write_documents", it.needs(), Nothing, Allowed, Adds::Documents(it), it.audit()),
            Self::InstallGrant(it) => ("install_grant", it.needs(), Grant(it.serial), Allowed, Adds::Needed, Whole),
            Self::Borrow(it) => ("borrow_seat", Borrowing, Seat(it.license), Allowed, Adds::Loan, Effects),
            Self::EndLoan { .. } => ("end_loan", Borrowing, Nothing, Allowed, Adds::Nothing, Effects),

            Self::UpdateProviderTrust { update, .. } => ("update_provider_trust", ProviderSettings, Provider(update.id), Allowed, Adds::Nothing, Parts),
            Self::AcquireWith(it) => (it.name(), it.needs(), Seat(it.who.seat().license), Allowed, Adds::Seat, Effects),
            Self::SetPlan(it) => ("set_kind_of_seat", it.plan.needs().max(Activations), Plan(it.plan.id()), SET_BY_GRANT, Adds::Needed, Parts),
            Self::SetLicense(it) => ("set_license_dates", LicenseDates, License(it.license.id()), SET_BY_GRANT, it.license.adds(), Parts),
            Self::CheckPermit(it) => ("check_permit", Activations, Activation(it.license), Allowed, Adds::Needed, Quiet),
            Self::EndActivation(it) => ("end_activation", Activations, Activation(it.license), Allowed, Adds::Nothing, Effects),
            Self::ExtendTrial { license, .. } => ("extend_trial", Activations, Activation(*license), Allowed, Adds::Nothing, Whole),
            Self::InstallGrantWith(it) => ("install_grant_with", it.grant.needs().max(GrantSettings), Grant(it.grant.serial), Allowed, Adds::Needed, Parts),
            Self::RenewLicense { license, .. } => ("renew_license", Renewals, License(*license), WithinGrant, Adds::Nothing, Parts),
            Self::MoveLicense { license, .. } => ("move_license", LicenseMoves, License(*license), NO_MOVE, Adds::Nothing, Whole),
            Self::SetPlanUnits(it) => ("set_plan_units", it.plan.needs().max(Units), Plan(it.plan.id()), SET_BY_GRANT, Adds::Needed, Parts),
            Self::ChangeUnits(it) => ("change_units", it.change.needs(), License(it.license), WithinGrant, Adds::Needed, Whole),
            Self::SetRules { license, rules, .. } => ("set_rules", Feature::Rules, License(*license), Allowed, Adds::Rules(*license, rules), Parts),
            Self::KeepTicket { .. } => ("keep_ticket", Queue, Nothing, Allowed, Adds::Nothing, Quiet),
            Self::LeaveQueue { .. } => ("leave_queue", Queue, Nothing, Allowed, Adds::Nothing, Effects),
            Self::RestartTurns => ("restart_turns", Queue, Nothing, Allowed, Adds::Nothing, Effects),
            Self::BorrowWith(it) => ("borrow_seat_with", Units, Seat(it.borrow.license), Allowed, Adds::Loan, Effects),
            Self::InstallGrantWithUnits(it) => ("install_grant_with_units", it.grant.grant.needs().max(GrantSettings), Grant(it.grant.grant.serial), Allowed, Adds::Needed, Parts),
            Self::SetProvider(it) => ("set_provider_scope", ProviderSettings, Provider(it.id()), Allowed, Adds::Needed, Parts),

            Self::PutPlan(it) => ("set_plan_settings", it.needs(), Plan(it.plan.id()), SET_BY_GRANT, Adds::Needed, Parts),
            Self::PutLicense(it) => ("set_license_settings", it.needs(), License(it.license.id()), SET_BY_GRANT, it.license.adds(), Parts),
            Self::PutGrant(it) => ("install_grant_with_settings", it.needs(), Grant(it.serial), Allowed, Adds::Needed, Parts),
            Self::PutLoan(it) => ("borrow_seat_with_details", it.needs(), Seat(it.borrow.license), Allowed, Adds::Loan, Effects),
            Self::EndSessions { license } => ("end_sessions", EndsInSteps, License(*license), Allowed, Adds::Nothing, Whole),
            Self::Erase(_) => ("erase", Erasure, Nothing, Allowed, Adds::Needed, Effects),
            Self::PutRules(it) => ("set_rules", RuleSettings, License(it.license), Allowed, Adds::Rules(it.license, &it.rules), Parts),
            Self::PassOverTicket { .. } => ("pass_over_ticket", JobQueue, Nothing, Allowed, Adds::Nothing, Quiet),
            Self::NoteClockLag { .. } => ("note_clock_lag", ClockCorrections, Nothing, Allowed, Adds::Nothing, Quiet),

            Self::OpenHold(it) => ("open_hold", Meters, Seat(it.license), Allowed, Adds::Rows, Quiet),
            Self::Report(_) => ("report_use", Meters, Nothing, Allowed, Adds::Needed, Quiet),
            Self::Spend(it) => ("spend", Meters, Seat(it.license), Allowed, Adds::Nothing, Quiet),
            Self::ChangeMeter(it) => (it.change.name(), Meters, License(it.license), WithinGrant, Adds::Needed, Effects),

            Self::StateLicense(it) => ("state_license", Sales, License(it.license.license.id()), Allowed, it.license.license.adds(), Effects),
            Self::UndoChange { license, .. } => ("undo_change", Sales, License(*license), Allowed, Adds::Nothing, Effects),
            Self::PutGrantPart(it) => ("install_grant_part", WholeSites, Grant(it.grant.serial), Allowed, Adds::Needed, Parts),
            Self::ImportUse(it) => ("import_use", WholeSites, License(it.license), SET_BY_GRANT, Adds::Needed, Effects),
            Self::PutSeatRules(it) => ("set_rules", ReturningSeats, License(it.rules.license), Allowed, Adds::Rules(it.rules.license, &it.rules.rules), Parts),
        }
    }
}

impl CreatePerson {
    /// Staff can be added even when memory is full. Members of customers cannot.
    const fn adds(&self) -> Adds<'static> {
        if self.role.customer().is_some() {
            Adds::Rows
        } else {
            Adds::Needed
        }
    }
}

impl Write<CreateLicense, UpdateLicense> {
    const fn adds(&self) -> Adds<'static> {
        match self {
            Self::Create(_) => Adds::Rows,
            Self::Update(_) => Adds::Needed,
        }
    }
}

impl WriteDocuments {
    const fn audit(&self) -> Audit {
        if self.note.is_some() {
            Audit::Parts
        } else {
            Audit::Effects
        }
    }
}

impl AcquireWith {
    /// The command's name in the audit log. The server adds the key as a detail to every acquire, so an acquire with
    /// only that detail keeps the name of the plain command.
    fn name(&self) -> &'static str {
        match (&self.who, &self.details[..]) {
            (Acquirer::Machine(_), [Detail::Key(_)]) => "acquire",
            (Acquirer::User(_), [Detail::Key(_)]) => "acquire_by_user",
            (Acquirer::Address(_), [Detail::Key(_)]) => "acquire_by_address",
            _ if self.details.iter().any(|it| matches!(it, Detail::Loan(_))) => "borrow_own_seat",
            _ => "acquire_with",
        }
    }
}
