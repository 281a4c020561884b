//! Commands to the ledger. They are stored in the log, together with the types that they contain. Variants and fields
//! must therefore never be changed or removed, and new variants are added at the end.
//!
//! `table` declares the properties of each command. `shapes` converts the commands that later releases have replaced.

mod entry;
mod record;
mod shapes;
mod table;

pub use entry::{Entry, Proposal, Request};
pub use table::About;
pub(crate) use table::{Adds, AtSite, Audit};

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::activation::{CheckPermit, EndActivation};
use crate::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, ExtraSeats, PutLicense, PutPlan, ReplaceKey, SetBranding,
    SetLicense, SetPlan, SetPlanUnits, UpdateCustomer, UpdateLicense, UpdatePlan, UpdateProduct,
};
use crate::cluster::{BeginEpoch, NewNode, Scope};
use crate::document::WriteDocuments;
use crate::erasure::Erase;
use crate::history::SetRetention;
use crate::id::{
    ActivationNo, ApiTokenId, ClusterId, CustomerId, HolderKey, JoinTokenId, LicenseId, LoginId, NodeId, PersonId,
    ProviderId, SecretHash, SessionNo, TicketNo,
};
use crate::loan::{Borrow, BorrowWith, PutLoan};
use crate::meter::{ChangeMeter, OpenHold, Report, Spend};
use crate::people::{
    AcceptInvitation, AllowUserToken, CreateIdentityProvider, CreatePerson, NewInvitation, SetProvider, SignIn,
    SignInByProvider, UpdateIdentityProvider, UpdatePerson,
};
use crate::sale::StateLicense;
use crate::seat::{Acquire, AcquireByAddress, AcquireByUser, AcquireWith};
use crate::sharing::{ChangeUnits, PutRules, PutSeatRules, Rules};
use crate::site::{InstallGrant, InstallGrantWith, InstallGrantWithUnits, PutGrant, PutGrantPart, SiteUse};
use crate::time::At;
use crate::version::ClusterVersion;

/// A command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Time has passed; ends what has expired.
    Tick,
    /// Take a seat.
    Acquire(Acquire),
    /// Renew sessions. One command contains many sessions, so that they need only one entry.
    Heartbeat {
        /// The sessions, with one result each, in order.
        sessions: Vec<SessionNo>,
    },
    /// Release a seat.
    Release {
        /// The session to end.
        session: SessionNo,
    },
    /// End a session as an operator.
    RevokeSession {
        /// The session to end.
        session: SessionNo,
        /// The operator's reason.
        reason: Arc<str>,
    },
    CreateProduct(CreateProduct),
    /// Change a product.
    UpdateProduct(UpdateProduct),
    CreatePlan(CreatePlan),
    /// Change a plan.
    UpdatePlan(UpdatePlan),
    CreateCustomer(CreateCustomer),
    /// Change a customer.
    UpdateCustomer(UpdateCustomer),
    CreateLicense(CreateLicense),
    /// Change a license's plan, seats, entitlements or key.
    UpdateLicense(UpdateLicense),
    SuspendLicense {
        license: LicenseId,
        /// The operator's reason.
        reason: Arc<str>,
    },
    /// Reinstate a suspended license, whatever has suspended it.
    ReinstateLicense {
        license: LicenseId,
    },
    /// Revoke a license permanently.
    RevokeLicense {
        license: LicenseId,
        /// The operator's reason.
        reason: Arc<str>,
    },
    /// Change a license's end.
    ExtendLicense {
        license: LicenseId,
        /// The new end; `None`: never.
        expires_at: Option<At>,
    },
    /// The first command of a cluster: sets its id and admits its first node.
    FoundCluster {
        /// The cluster's identity.
        cluster: ClusterId,
        /// The first node.
        node: NewNode,
    },
    CreateJoinToken {
        id: JoinTokenId,
        /// The keyed hash of the token's secret.
        secret: SecretHash,
        /// When the token expires.
        expires_at: At,
    },
    /// Admit a node with a join token; the command's sequence number becomes its node id.
    AdmitNode {
        /// The token that admits the node.
        token: JoinTokenId,
        /// The keyed hash of the token's secret.
        secret: SecretHash,
        node: NewNode,
        /// The node that the new node replaces. The old node is removed when the new one becomes a voter.
        replaces: Option<NodeId>,
    },
    /// Change a node's addresses.
    UpdateNode {
        node: NodeId,
        peer_address: Arc<str>,
        api_url: Arc<str>,
    },
    /// Remove a node permanently; its number is not used again.
    RemoveNode {
        node: NodeId,
    },
    CreateApiToken {
        id: ApiTokenId,
        /// The token's display name.
        name: Arc<str>,
        /// The keyed hash of the token's secret.
        secret: SecretHash,
        /// The token's permissions.
        scope: Scope,
        /// When the token expires.
        expires_at: Option<At>,
    },
    RevokeApiToken {
        id: ApiTokenId,
    },
    /// The cluster's clock was moved forward by more than a minute, with the agreement of a majority of voters.
    StepClock {
        /// The clock before.
        from: At,
        /// The clock after.
        to: At,
    },
    /// From now on every member supports the commands of this version.
    RaiseClusterVersion {
        /// The new version, higher than the one before.
        version: ClusterVersion,
    },
    /// The cluster was recovered from one node's copy after it had lost its majority. Sequence numbers contain the new
    /// epoch, starting with this command, so that they cannot repeat numbers from the lost majority.
    BeginEpoch {
        /// The new epoch: one more than the one before.
        epoch: u16,
    },
    /// Add a person, with a link to choose a password.
    CreatePerson(CreatePerson),
    /// Change a person.
    UpdatePerson(UpdatePerson),
    /// Remove a person, with all their logins and links.
    RemovePerson {
        id: PersonId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
    },
    /// Create a link with which a person, or the first owner, chooses a password. It replaces the previous link.
    CreateInvitation {
        /// The person; `None` for the first owner, who does not exist yet.
        person: Option<PersonId>,
        /// The version of the person that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
        /// The link.
        invitation: NewInvitation,
    },
    /// Use a link to choose a password.
    AcceptInvitation(AcceptInvitation),
    /// Change one's own password, which ends all other logins.
    SetPassword {
        person: PersonId,
        /// The person's version at the time when the API checked the password; the command is rejected if it has
        /// changed.
        if_version: u32,
        /// The new password's argon2id hash.
        password: Arc<str>,
        /// The login that remains.
        keep: Option<LoginId>,
    },
    /// Set up or remove one's own second factor.
    SetTotp {
        person: PersonId,
        /// The person's version at the time when the API checked the password; the command is rejected if it has
        /// changed.
        if_version: u32,
        /// The encrypted secret and the time step of the code that confirmed it; `None` removes the second factor.
        totp: Option<(Arc<[u8]>, u64)>,
    },
    SignIn(SignIn),
    /// End a login.
    SignOut {
        login: LoginId,
    },
    /// End all logins of a person.
    SignOutEverywhere {
        person: PersonId,
    },
    /// Record that these logins and API tokens were used recently. This is not written to the audit log.
    NoteUse {
        logins: Vec<LoginId>,
        tokens: Vec<ApiTokenId>,
    },
    /// Create an API token and store who created it and when it is used.
    IssueApiToken {
        id: ApiTokenId,
        /// The token's display name.
        name: Arc<str>,
        /// The keyed hash of the token's secret.
        secret: SecretHash,
        /// The token's permissions.
        scope: Scope,
        /// When the token expires.
        expires_at: Option<At>,
    },
    /// Replace the vendor's branding.
    SetBranding(SetBranding),
    /// Add an identity provider.
    CreateIdentityProvider(CreateIdentityProvider),
    /// Change an identity provider.
    UpdateIdentityProvider(UpdateIdentityProvider),
    /// Remove an identity provider and the links to its accounts.
    RemoveIdentityProvider {
        id: ProviderId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
    },
    /// Sign in with an identity provider.
    SignInByProvider(SignInByProvider),
    /// Remove a person's links to accounts at identity providers.
    UnlinkIdentities {
        person: PersonId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
    },
    /// Take a seat for a user whose token was verified.
    AcquireByUser(AcquireByUser),
    /// Take a seat for a user whose verified token contains an e-mail address too.
    AcquireByAddress(AcquireByAddress),
    /// Assign a seat of a license to an e-mail address. Assigning it again changes nothing.
    AssignSeat {
        license: LicenseId,
        /// The holder for the address.
        holder: HolderKey,
        /// The address, in lower case.
        email: Arc<str>,
    },
    /// Unassign a seat, which ends its sessions.
    UnassignSeat {
        license: LicenseId,
        /// The holder for the address.
        holder: HolderKey,
        /// The address, for the audit log.
        email: Arc<str>,
    },
    /// Replace the retention settings.
    SetRetention(SetRetention),
    /// Allow a user token for a person or their program. It is recorded in the audit log; nothing else is stored.
    AllowUserToken(AllowUserToken),
    /// The cluster continues from a copy of its ledger with one node: restored from a backup, or after the majority was lost.
    BeginEpochFrom(BeginEpoch),
    /// Give a license extra seats until a date, replacing any extra seats that it has.
    SetExtraSeats {
        extra: ExtraSeats,
        /// The license's version that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
    },
    /// End a license's extra seats.
    EndExtraSeats {
        license: LicenseId,
    },
    /// Replace a license's key. The old key either works until a date, or ends at once together with the license's
    /// sessions.
    ReplaceKey(ReplaceKey),
    /// Stop a license's previous key from working.
    EndPreviousKey {
        license: LicenseId,
    },
    /// Write documents, and perhaps change a license with them.
    WriteDocuments(Box<WriteDocuments>),
    /// Install a vendor's grant, which makes the cluster a site.
    InstallGrant(InstallGrant),
    /// Borrow a seat for a machine without a network.
    Borrow(Box<Borrow>),
    /// End a loan early.
    EndLoan {
        /// The borrowed session.
        session: SessionNo,
        /// The operator's reason for writing it off; `None` if the machine returned it.
        written_off: Option<Arc<str>>,
    },
    /// Change an OpenID Connect provider, and whether the addresses of all its accounts count as verified.
    UpdateProviderTrust {
        /// The other changes.
        update: UpdateIdentityProvider,
        /// Whether the addresses count as verified from now on.
        trust_email: bool,
    },
    /// Take a seat, with further details of the request.
    AcquireWith(Box<AcquireWith>),
    /// Create or change a plan, together with the kind of its seats.
    SetPlan(Box<SetPlan>),
    /// Create or change a license, together with its further dates.
    SetLicense(Box<SetLicense>),
    /// Renew the permit of an activated machine.
    CheckPermit(Box<CheckPermit>),
    /// End an activation.
    EndActivation(EndActivation),
    /// Set the end of one machine's trial.
    ExtendTrial {
        license: LicenseId,
        activation: ActivationNo,
        ends_at: At,
    },
    /// Install a grant that has activations or an end of updates.
    InstallGrantWith(Box<InstallGrantWith>),
    /// Set a license's end to a date that the caller calculated from its current end.
    RenewLicense {
        license: LicenseId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: u32,
        expires_at: At,
    },
    /// Give a license to another customer.
    MoveLicense {
        license: LicenseId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: u32,
        customer: CustomerId,
    },
    /// Create or change a plan, together with its units.
    SetPlanUnits(Box<SetPlanUnits>),
    /// Change a license's amounts of units.
    ChangeUnits(Box<ChangeUnits>),
    /// Replace the rules of a license.
    SetRules {
        license: LicenseId,
        /// The version of the rules that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
        rules: Arc<Rules>,
    },
    /// Keep a ticket in the queue, because its client is still waiting.
    KeepTicket {
        ticket: TicketNo,
    },
    /// Remove a ticket from the queue at its client's request.
    LeaveQueue {
        ticket: TicketNo,
    },
    /// Restart the turn of each ticket whose units are set aside, so that its client has the full time to acquire. A
    /// new leader proposes this.
    RestartTurns,
    /// Borrow a seat of a license with units or rules.
    BorrowWith(Box<BorrowWith>),
    /// Install a grant that has units.
    InstallGrantWithUnits(Box<InstallGrantWithUnits>),
    /// Add or change an identity provider, together with its customer and the name of its groups claim.
    SetProvider(Box<SetProvider>),
    /// Create or change a plan, with any of its settings.
    PutPlan(Box<PutPlan>),
    /// Create or change a license, with any of its settings.
    PutLicense(Box<PutLicense>),
    /// Install a grant, with any settings of its licenses.
    PutGrant(Box<PutGrant>),
    /// Borrow a seat, with any details of the request.
    PutLoan(Box<PutLoan>),
    /// End the sessions and tickets of a license, except loans. Its clients acquire again.
    EndSessions {
        license: LicenseId,
    },
    /// Remove personal data from rows and from the history.
    Erase(Box<Erase>),
    /// Replace the rules of a license, with their settings.
    PutRules(Box<PutRules>),
    /// Skip a ticket in the queue because its client has disconnected. The ticket gets no turn until the client repeats
    /// its acquire.
    PassOverTicket {
        ticket: TicketNo,
    },
    /// Record that the cluster clock has started or stopped lagging. It lags while it waits for proof that the system
    /// clocks are right.
    NoteClockLag {
        /// The last time at which the leader saw no lag; `None` if the lag has ended.
        since: Option<At>,
    },
    /// Open a hold of a meter.
    OpenHold(Box<OpenHold>),
    /// Book a hold's running total, and set its ceiling.
    Report(Report),
    /// Spend from a meter without a hold.
    Spend(Box<Spend>),
    /// Change one meter of a license.
    ChangeMeter(Box<ChangeMeter>),
    /// State what was sold or given, or why a license is suspended.
    StateLicense(Box<StateLicense>),
    /// Undo the last change that staff made to a license.
    UndoChange {
        license: LicenseId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: Option<u32>,
    },
    /// Install a part of a grant, with the state of its meters.
    PutGrantPart(Box<PutGrantPart>),
    /// Take what a site has counted of one meter.
    ImportUse(Box<SiteUse>),
    /// Replace the rules of a license, and change what they say about idle applications and users' loans.
    PutSeatRules(Box<PutSeatRules>),
}
