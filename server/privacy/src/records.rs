//! Finds the audit records with personal data of a customer or a person. The records of plans, seats and dates have
//! none.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use ledger::actor::Actor;
use ledger::audit::{AuditEvent, LeafV1};
use ledger::catalogue::LicenseSetting;
use ledger::cluster::Scope;
use ledger::command::{About, Command};
use ledger::erasure::{ERASED, ERASED_CUSTOMER, TextHash};
use ledger::id::{ActivationNo, ApiTokenId, CustomerId, HolderKey, LicenseId, ProviderId, SessionNo, SubjectHash};
use ledger::meter::{Balance, MeterChange};
use ledger::seat::EndCause;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::keyed_hash::LookupKey;
use usher_node::personal::Whose;

use crate::rows::names_of;
use crate::scan::scan;

/// Collects the audit records of a customer or a person, and the sessions, tokens and other objects that they refer to.
/// The records must be read in log order.
pub(crate) struct Records<'a> {
    whose: &'a Whose,
    lookup: &'a LookupKey,
    /// The index of the next record to read.
    next: u64,
    pub(crate) indexes: Vec<u64>,
    /// The sessions to erase: those of a person, those on a license that has since moved, and those that were revoked
    /// with a reason.
    pub(crate) sessions: BTreeSet<SessionNo>,
    /// The addresses and reasons in refusals.
    pub(crate) texts: BTreeSet<TextHash>,
    pub(crate) tokens: BTreeSet<ApiTokenId>,
    /// The records that link an address to a person. An erasure needs them until its last step.
    pub(crate) identifying: BTreeSet<u64>,
    /// The licenses whose usage statistics depend on some of the found records.
    pub(crate) thinned: BTreeSet<LicenseId>,
    /// The computers that were activated on the customer's licenses, and the named seats of its people. They are
    /// tracked here because they stay with a license that moves to another customer.
    pub(crate) activations: BTreeSet<(LicenseId, ActivationNo)>,
    pub(crate) seats: BTreeSet<(LicenseId, HolderKey)>,
    /// The closed periods of the customer's meters, each with its record's index. They have no names, and invoices
    /// depend on them, so they are exported but never erased.
    pub(crate) periods: Vec<(u64, LicenseId, Box<Balance>)>,
    /// The licenses that a team of the person has, or had at the time of the record.
    of_teams: BTreeMap<LicenseId, CustomerId>,
    /// The licenses that the customer had at the time of the record.
    licenses: BTreeSet<LicenseId>,
    providers: BTreeSet<ProviderId>,
    accounts: BTreeSet<SubjectHash>,
    /// The holder keys of a person's sessions.
    holders: BTreeSet<HolderKey>,
    /// Caches the holder keys of the person's named seats, for each license that was looked up.
    named: BTreeMap<LicenseId, Vec<HolderKey>>,
    /// The records of the latest grant, while it is not known to be the subject's. A later record of that grant can
    /// still name the subject.
    grant: Option<Grant>,
    /// Whether the previous record linked one of the subject's people to an identity provider.
    is_linked: bool,
}

struct Grant {
    no: SessionNo,
    holder: Option<HolderKey>,
    indexes: Vec<u64>,
}

impl<'a> Records<'a> {
    pub(crate) fn new(api: &'a Api, whose: &'a Whose) -> Self {
        let mut of_teams = BTreeMap::new();
        for team in &whose.teams {
            api.cluster()
                .ledger(|ledger| of_teams.extend(ledger.license_ids_of(*team).map(|id| (id, *team))));
        }
        Self {
            of_teams,
            identifying: BTreeSet::new(),
            activations: BTreeSet::new(),
            seats: BTreeSet::new(),
            periods: Vec::new(),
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
            named: BTreeMap::new(),
            grant: None,
            lookup: api.lookup(),
            thinned: BTreeSet::new(),
            is_linked: false,
        }
    }

    /// Continues reading until the end of the log, or until `is_enough` returns true.
    pub(crate) async fn read(&mut self, api: &Api, is_enough: impl Fn(&[u64]) -> bool) -> Result<(), ApiError> {
        self.next = scan(api, self.next, |record, leaf| {
            if self.is_theirs(leaf) {
                self.indexes.push(record.index);
                self.thinned.extend(counted_for(&leaf.event));
                self.identifying
                    .extend(is_identifying(&leaf.event).then_some(record.index));
            }
            if is_enough(&self.indexes) {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        })
        .await?;
        Ok(())
    }

    fn is_person(&self, address: Option<&str>, license: Option<&LicenseId>) -> bool {
        let team = license.and_then(|license| self.of_teams.get(license)).copied();
        address.is_some_and(|address| self.whose.is_person(address, team))
    }

    fn is_their_seat(&mut self, license: LicenseId, holder: HolderKey) -> bool {
        let (whose, team) = (self.whose, self.of_teams.get(&license).copied());
        let addresses = whose.addresses.iter().filter(|address| whose.is_person(address, team));
        let holders = || {
            addresses
                .map(|address| self.lookup.address_holder(license, address))
                .collect()
        };
        whose.customers.is_empty() && self.named.entry(license).or_insert_with(holders).contains(&holder)
    }

    /// Whether a record of a grant belongs to the subject. A grant has several records, and all of them count if one
    /// names the subject. Erasing only some of them would make the statistics wrong.
    fn is_their_grant(
        &mut self,
        index: u64,
        license: LicenseId,
        no: SessionNo,
        holder: Option<HolderKey>,
        is_named: bool,
    ) -> bool {
        if self.licenses.contains(&license) {
            let has_moved = !self.whose.licenses.contains(&license);
            self.sessions.extend(has_moved.then_some(no));
            return true;
        }
        if self.sessions.contains(&no) {
            return true;
        }
        let mut grant = self.grant.take().filter(|grant| grant.no == no).unwrap_or(Grant {
            no,
            holder,
            indexes: Vec::new(),
        });
        if is_named {
            self.sessions.insert(no);
            self.holders.extend(grant.holder.or(holder));
            for earlier in grant.indexes {
                self.indexes
                    .insert(self.indexes.partition_point(|index| *index < earlier), earlier);
            }
        } else {
            grant.indexes.push(index);
            self.grant = Some(grant);
        }
        is_named
    }

    fn is_theirs(&mut self, leaf: &LeafV1) -> bool {
        let is_linked = std::mem::take(&mut self.is_linked);
        let is_by_them = matches!(leaf.actor, Actor::Person(id) if self.whose.people.contains(&id));
        match &leaf.event {
            AuditEvent::Granted {
                license, no, holder, ..
            } => {
                let is_named = self.is_their_seat(*license, *holder);
                self.is_their_grant(leaf.index, *license, *no, Some(*holder), is_named)
            }
            AuditEvent::Identified { license, no, user, .. } => {
                let is_named = user.person.is_some_and(|person| self.whose.people.contains(&person))
                    || self.is_person(user.email.as_deref(), Some(license));
                self.is_their_grant(leaf.index, *license, *no, None, is_named)
            }
            AuditEvent::Charged {
                license, no, requester, ..
            } => {
                let is_named = names_of(requester).any(|name| self.is_person(Some(name), Some(license)));
                self.is_their_grant(leaf.index, *license, *no, None, is_named)
            }
            AuditEvent::Ended { license, no, cause, .. } => {
                let is_theirs = self.licenses.contains(license) || self.sessions.contains(no);
                if is_theirs && matches!(cause, EndCause::Revoked { .. }) {
                    self.sessions.insert(*no);
                }
                is_theirs
            }
            AuditEvent::Activated {
                license, activation, ..
            } => {
                let is_theirs = self.licenses.contains(license);
                self.activations.extend(is_theirs.then_some((*license, *activation)));
                is_theirs
            }
            AuditEvent::Unconfirmed { license, no, .. } | AuditEvent::Resumed { license, no, .. } => {
                self.licenses.contains(license) || self.sessions.contains(no)
            }
            AuditEvent::Deactivated { license, .. } => self.licenses.contains(license),
            AuditEvent::Meter {
                license,
                balance,
                event,
            } => {
                if event.closes_period() && self.licenses.contains(license) {
                    self.periods.push((leaf.index, *license, balance.clone()));
                }
                false
            }
            AuditEvent::LeftQueue { license, requester, .. } => {
                self.licenses.contains(license)
                    || names_of(requester).any(|name| self.is_person(Some(name), Some(license)))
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
                    || license
                        .zip(*holder)
                        .is_some_and(|(license, holder)| self.is_their_seat(license, holder))
                    || self.is_person(text, license.as_ref());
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
                let has_address = self.is_person(sign_in.email.as_deref(), None);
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
            if whose.teams.contains(customer) {
                self.of_teams.insert(license, *customer);
            } else {
                self.of_teams.remove(&license);
            }
            false
        };
        match command {
            Command::CreateLicense(new) => follow(new.id, &new.customer),
            Command::MoveLicense { license, customer, .. } => follow(*license, customer),
            // The use of a redeemable license is not the reseller's. It belongs to the buyer who redeems the license.
            Command::PutLicense(put) if put.settings.contains(&LicenseSetting::Redeemable(true)) => {
                let license = put.license.id();
                if whose.licenses.contains(&license) {
                    self.licenses.insert(license);
                } else {
                    self.licenses.remove(&license);
                    self.of_teams.remove(&license);
                }
                false
            }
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
            Command::AssignSeat {
                license, holder, email, ..
            }
            | Command::UnassignSeat { license, holder, email } => {
                let is_on_theirs = self.licenses.contains(license);
                self.seats
                    .extend((is_on_theirs && whose.has_address(email)).then_some((*license, *holder)));
                (is_on_theirs || self.is_person(Some(email), Some(license))) && **email != *erased_address(0)
            }
            // Changes by the system are skipped, because usher's own reasons are fixed texts.
            Command::SuspendLicense { license, .. } | Command::RevokeLicense { license, .. } => {
                self.licenses.contains(license) && actor != Actor::System
            }
            Command::ChangeMeter(it) => {
                matches!(it.change, MeterChange::Lower { .. }) && self.licenses.contains(&it.license)
            }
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

const fn counted_for(event: &AuditEvent) -> Option<LicenseId> {
    match event {
        AuditEvent::Granted { license, .. }
        | AuditEvent::Identified { license, .. }
        | AuditEvent::Charged { license, .. }
        | AuditEvent::Activated { license, .. }
        | AuditEvent::LeftQueue { license, .. } => Some(*license),
        AuditEvent::Refused { license, .. } => *license,
        _ => None,
    }
}

fn is_identifying(event: &AuditEvent) -> bool {
    matches!(
        event,
        AuditEvent::Changed {
            command: Command::CreatePerson(_) | Command::UpdatePerson(_) | Command::AcceptInvitation(_)
        }
    )
}

/// Returns the placeholder that replaces an erased address. `number` makes the placeholders in one list distinct.
pub(crate) fn erased_address(number: u64) -> String {
    format!("{ERASED}-{number}@{ERASED}.invalid")
}
