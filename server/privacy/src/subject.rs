//! Resolves whom a request means. The ledger has only the current state, so removed people and earlier addresses come
//! from the audit log.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1};
use ledger::command::Command;
use ledger::id::{CustomerId, PersonId};
use ledger::outcome::Kind;
use ledger::people::is_email;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_licenses::catalogue::customers::customer_id;
use usher_node::personal::Whose;
use usher_people::sign_up::confirmed::confirmed_email;

use crate::scan::scan;

/// Whose data is requested.
#[derive(Debug, Clone)]
pub(crate) enum Subject {
    Customer(CustomerId),
    Person(PersonId),
    /// An e-mail address. It need not have an account: it can have a named seat, or come from a user token. At a site,
    /// it can also be an account name in the operating system.
    Address(String),
}

/// What the history says about a person.
#[derive(Default)]
struct Account {
    /// The person's addresses, oldest first.
    addresses: Vec<String>,
    /// The person's latest customer.
    customer: Option<CustomerId>,
    /// The person's earlier customers.
    earlier: Vec<CustomerId>,
}

#[derive(Default)]
struct Accounts {
    all: BTreeMap<PersonId, Account>,
    /// The person whom the previous record linked to an identity provider. The next record is their first sign-in, and
    /// has their address.
    linked: Option<PersonId>,
    /// The contact addresses of the subject's customers.
    contacts: BTreeSet<String>,
}

impl Accounts {
    fn record(&mut self, id: PersonId, address: Option<&str>) -> &mut Account {
        let account = self.all.entry(id).or_default();
        account.addresses.extend(address.map(str::to_lowercase));
        account
    }

    fn read(&mut self, leaf: &LeafV1, customers: &BTreeSet<CustomerId>) {
        let linked = self.linked.take();
        match &leaf.event {
            AuditEvent::Linked { person, customer, .. } => {
                let account = self.record(*person, None);
                account.customer = customer.or(account.customer);
                self.linked = Some(*person);
            }
            AuditEvent::Changed { command } => match command {
                Command::CreatePerson(new) => self.record(new.id, Some(&new.email)).customer = new.role.customer(),
                Command::UpdatePerson(new) => {
                    let account = self.record(new.id, new.email.as_deref());
                    if let Some(role) = new.role {
                        account
                            .earlier
                            .extend(std::mem::replace(&mut account.customer, role.customer()));
                    }
                }
                Command::AcceptInvitation(accept) => _ = self.record(accept.person, accept.email.as_deref()),
                Command::SignInByProvider(sign_in) => _ = linked.map(|id| self.record(id, sign_in.email.as_deref())),
                Command::CreateCustomer(new) if customers.contains(&new.id) => {
                    self.contacts.extend(new.email.as_deref().map(str::to_lowercase));
                }
                Command::UpdateCustomer(new) if customers.contains(&new.id) => {
                    self.contacts
                        .extend(new.email.iter().flatten().map(|it| it.to_lowercase()));
                }
                _ => {}
            },
            _ => {}
        }
    }
}

impl Subject {
    pub(crate) fn customer(ledger: &Ledger, text: &str) -> Result<Self, ApiError> {
        customer_id(ledger, text)
            .map(Self::Customer)
            .ok_or_else(|| not_found(Kind::Customer))
    }

    /// An account name identifies a person only at a site. At a vendor, several customers can have the same one.
    pub(crate) fn person(ledger: &Ledger, text: &str) -> Result<Self, ApiError> {
        let is_account_name = ledger.site().is_some() && !text.starts_with("per_") && !text.contains('*');
        match text.parse() {
            Ok(id) => Ok(Self::Person(id)),
            Err(_) if is_email(text) || is_account_name => Ok(Self::Address(text.to_lowercase())),
            Err(_) => Err(ApiError::field(
                "person",
                "expected the id of a person, an e-mail address, or at a site an account name",
            )),
        }
    }

    pub(crate) fn id(&self, whose: &Whose) -> Option<String> {
        match self {
            Self::Customer(id) => Some(id.to_string()),
            Self::Person(_) | Self::Address(_) => whose.people.first().map(ToString::to_string),
        }
    }

    /// Collects all ids and addresses by which the subject's data is recognised.
    pub(crate) async fn whose(&self, api: &Api) -> Result<Whose, ApiError> {
        let mut whose = Whose::default();
        if let Self::Customer(id) = self {
            whose.customers = usher_people::sign_up::unopened::with_merged(api.cluster(), *id);
        }
        let mut accounts = Accounts::default();
        scan(api, 0, |_, leaf| {
            accounts.read(leaf, &whose.customers);
            ControlFlow::Continue(())
        })
        .await?;
        let is_meant = |id: PersonId, account: &Account| match self {
            Self::Customer(_) => account
                .customer
                .is_some_and(|customer| whose.customers.contains(&customer)),
            Self::Person(wanted) => id == *wanted,
            Self::Address(wanted) => account.addresses.last() == Some(wanted),
        };
        accounts.all.retain(|id, account| is_meant(*id, account));
        api.cluster().ledger(|ledger| self.add_present(ledger, &mut whose));
        if matches!(self, Self::Person(_)) && whose.people.is_empty() && accounts.all.is_empty() {
            return Err(not_found(Kind::Person));
        }
        whose.people.extend(accounts.all.keys());
        // An earlier address of the subject may belong to another person now.
        let is_others = |address: &str| {
            let holder = api.cluster().ledger(|ledger| Some(ledger.person_by_email(address)?.id));
            holder.is_some_and(|holder| !whose.people.contains(&holder))
        };
        let teams = accounts
            .all
            .values()
            .flat_map(|it| it.earlier.iter().chain(&it.customer));
        whose.teams.extend(teams);
        let earlier = accounts.all.into_values().flat_map(|account| account.addresses);
        let earlier: Vec<_> = earlier
            .chain(accounts.contacts)
            .filter(|address| !is_others(address))
            .collect();
        whose.addresses.extend(earlier);
        if whose.customers.is_empty() && !whose.teams.is_empty() {
            whose.unconfirmed = &whose.addresses - &api.cluster().ledger(|ledger| self.proven(ledger, &whose));
        }
        Ok(whose)
    }

    /// Returns the addresses that certainly belong to the subject: the one in the request, and those that the person
    /// has confirmed.
    fn proven(&self, ledger: &Ledger, whose: &Whose) -> BTreeSet<String> {
        let mut proven = BTreeSet::new();
        if let Self::Address(address) = self {
            proven.insert(address.clone());
        }
        for id in &whose.people {
            proven.extend(ledger.identities_of(*id).map(|identity| identity.email.to_lowercase()));
            proven.extend(confirmed_email(ledger, *id).map(|address| address.to_lowercase()));
        }
        proven
    }

    fn add_present(&self, ledger: &Ledger, whose: &mut Whose) {
        let people: Vec<_> = match self {
            Self::Customer(_) => whose.customers.iter().flat_map(|id| ledger.people_of(*id)).collect(),
            Self::Person(id) => ledger.person(*id).into_iter().collect(),
            Self::Address(address) => {
                whose.addresses.insert(address.clone());
                ledger.person_by_email(address).into_iter().collect()
            }
        };
        for person in people {
            whose.people.insert(person.id);
            whose.teams.extend(person.role.customer());
            let verified = ledger.identities_of(person.id).map(|identity| &identity.email);
            whose
                .addresses
                .extend(verified.chain([&person.email]).map(|it| it.to_lowercase()));
        }
        whose.licenses = whose
            .customers
            .iter()
            .flat_map(|id| ledger.license_ids_of(*id))
            // The users of a redeemable license are not the reseller's people.
            .filter(|id| !ledger.is_redeemable(*id))
            .collect();
    }
}
