//! Which audit records have the personal data of a customer or a person. The records of plans, seats and dates have none.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use licensing::actor::Actor;
use licensing::audit::{AuditEvent, LeafV1};
use licensing::cluster::Scope;
use licensing::command::{About, Command};
use licensing::erasure::{ERASED, ERASED_CUSTOMER, TextHash};
use licensing::id::{ApiTokenId, HolderKey, LicenseId, ProviderId, SessionNo, SubjectHash};
use licensing::people::User;
use licensing::seat::EndCause;
use licensing::sharing::Requester;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::personal::Whose;

use crate::scan::scan;

/// The records of a subject, and what they lead to. They must be read in their order.
pub(crate) struct Records<'a> {
    whose: &'a Whose,
    /// The index of the next record to read.
    next: u64,
    pub(crate) indexes: Vec<u64>,
    /// The sessions of a person, and those whose end has a reason.
    pub(crate) sessions: BTreeSet<SessionNo>,
    /// The addresses and reasons in refusals.
    pub(crate) texts: BTreeSet<TextHash>,
    pub(crate) tokens: BTreeSet<ApiTokenId>,
    /// The licenses that the customer had at the time of the record.
    licenses: BTreeSet<LicenseId>,
    providers: BTreeSet<ProviderId>,
    accounts: BTreeSet<SubjectHash>,
    /// What the seats of a person were counted for.
    holders: BTreeSet<HolderKey>,
    /// The last grant. Only the record after it names its user.
    granted: Option<(u64, HolderKey)>,
    /// Whether the last record has linked one of their people to a provider.
    is_linked: bool,
}

impl<'a> Records<'a> {
    pub(crate) fn new(whose: &'a Whose) -> Self {
        Self {
            whose,
            next: 0,
            indexes: Vec::new(),
            sessions: BTreeSet::new(),
            texts: BTreeSet::new(),
            tokens: BTreeSet::new(),
            licenses: whose.licenses.clone(),
            providers: BTreeSet::new(),
            accounts: BTreeSet::new(),
            holders: BTreeSet::new(),
            granted: None,
            is_linked: false,
        }
    }

    /// Reads on to the end of the log, or until `is_enough`.
    pub(crate) async fn read(&mut self, api: &Api, is_enough: impl Fn(&[u64]) -> bool) -> Result<(), ApiError> {
        self.next = scan(api, self.next, |record, leaf| {
            if self.is_theirs(leaf) {
                self.indexes.push(record.index);
            }
            if is_enough(&self.indexes) {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        })
        .await?;
        Ok(())
    }

    fn is_theirs(&mut self, leaf: &LeafV1) -> bool {
        let (granted, is_linked) = (self.granted.take(), std::mem::take(&mut self.is_linked));
        let is_by_them = matches!(leaf.actor, Actor::Person(id) if self.whose.people.contains(&id));
        match &leaf.event {
            AuditEvent::Granted { license, holder, .. } => {
                self.granted = Some((leaf.index, *holder));
                self.licenses.contains(license)
            }
            AuditEvent::Identified { license, .. } if self.licenses.contains(license) => true,
            AuditEvent::Identified { no, user, .. } => {
                let is_theirs = is_user(self.whose, user);
                if is_theirs {
                    self.sessions.insert(*no);
                    self.indexes.extend(granted.map(|(index, _)| index));
                    self.holders.extend(granted.map(|(_, holder)| holder));
                }
                is_theirs
            }
            AuditEvent::Charged { license, no, .. } => self.licenses.contains(license) || self.sessions.contains(no),
            AuditEvent::Ended { license, no, cause, .. } => {
                let is_theirs = self.licenses.contains(license) || self.sessions.contains(no);
                if is_theirs && matches!(cause, EndCause::Revoked { .. }) {
                    self.sessions.insert(*no);
                }
                is_theirs
            }
            AuditEvent::Activated { license, .. } | AuditEvent::Deactivated { license, .. } => {
                self.licenses.contains(license)
            }
            AuditEvent::LeftQueue { license, requester, .. } => {
                self.licenses.contains(license) || is_requester(self.whose, requester)
            }
            AuditEvent::Refused {
                license,
                holder,
                rejection,
                ..
            } => {
                let text = rejection.personal_text();
                let is_theirs = is_by_them
                    || license.is_some_and(|license| self.licenses.contains(&license))
                    || holder.is_some_and(|holder| self.holders.contains(&holder))
                    || text.is_some_and(|text| is_person(self.whose, text));
                self.texts.extend(text.filter(|_| is_theirs).map(TextHash::of));
                is_theirs
            }
            AuditEvent::Linked { person, .. } => {
                self.is_linked = self.whose.people.contains(person);
                false
            }
            AuditEvent::Changed {
                command: Command::SignInByProvider(sign_in),
            } => {
                let has_address = sign_in.email.as_deref().is_some_and(|it| is_person(self.whose, it));
                if is_linked || is_by_them || has_address {
                    self.accounts.insert(sign_in.subject);
                }
                self.accounts.contains(&sign_in.subject)
            }
            AuditEvent::Changed { command } => self.is_their_change(leaf.actor, command),
            AuditEvent::Dropped { .. } => false,
        }
    }

    fn is_their_change(&mut self, actor: Actor, command: &Command) -> bool {
        let whose = self.whose;
        let mut follow = |license: LicenseId, customer| {
            if whose.customers.contains(customer) {
                self.licenses.insert(license);
            } else {
                self.licenses.remove(&license);
            }
            false
        };
        match command {
            Command::CreateLicense(new) => follow(new.id, &new.customer),
            Command::MoveLicense { license, customer, .. } => follow(*license, customer),
            Command::CreateCustomer(new) => whose.customers.contains(&new.id),
            Command::UpdateCustomer(new) => {
                let is_erasure = new.name.as_deref() == Some(ERASED_CUSTOMER) && new.email == Some(None);
                whose.customers.contains(&new.id) && !is_erasure
            }
            Command::CreatePerson(new) => whose.people.contains(&new.id),
            Command::UpdatePerson(new) => whose.people.contains(&new.id),
            Command::AcceptInvitation(accept) => whose.people.contains(&accept.person),
            Command::SignIn(sign_in) => whose.people.contains(&sign_in.person),
            Command::AllowUserToken(allow) => whose.people.contains(&allow.person),
            Command::AssignSeat { license, email, .. } | Command::UnassignSeat { license, email, .. } => {
                (self.licenses.contains(license) || is_person(whose, email)) && **email != *erased_address(0)
            }
            // usher's own reasons are fixed texts.
            Command::SuspendLicense { license, .. } | Command::RevokeLicense { license, .. } => {
                self.licenses.contains(license) && actor != Actor::System
            }
            Command::Borrow(borrow) => self.licenses.contains(&borrow.license),
            Command::CreateApiToken { id, scope, .. } | Command::IssueApiToken { id, scope, .. } => {
                let is_theirs =
                    matches!(scope, Scope::As(role) if role.customer().is_some_and(|it| whose.customers.contains(&it)));
                self.tokens.extend(is_theirs.then_some(id));
                is_theirs
            }
            Command::SetProvider(set) if set.customer.is_some_and(|it| whose.customers.contains(&it)) => {
                self.providers.insert(set.id());
                true
            }
            Command::RemoveIdentityProvider { .. } => false,
            other => matches!(other.about(), About::Provider(id) if self.providers.contains(&id)),
        }
    }
}

/// Whether an address is that of the one person who is meant. The addresses of a customer's people count only on its licenses,
/// because they can also work for another customer.
pub(crate) fn is_person(whose: &Whose, address: &str) -> bool {
    whose.customers.is_empty() && whose.has_address(address)
}

pub(crate) fn is_user(whose: &Whose, user: &User) -> bool {
    user.person.is_some_and(|person| whose.people.contains(&person))
        || user.email.as_deref().is_some_and(|email| is_person(whose, email))
}

pub(crate) fn is_requester(whose: &Whose, requester: &Requester) -> bool {
    requester.user.as_deref().is_some_and(|user| is_person(whose, user))
}

/// What replaces an address. `number` keeps those in one list apart.
pub(crate) fn erased_address(number: u64) -> String {
    format!("{ERASED}-{number}@{ERASED}.invalid")
}
