//! Identity providers, the accounts linked to people, and the users of live sessions.

use std::collections::BTreeSet;

use crate::footprint::Footprint;
use crate::id::{CustomerId, LicenseId, PersonId, ProviderId, SessionNo, SubjectHash};
use crate::people::{Identity, IdentityProvider, ProviderScope, SessionUser};
use crate::row::rows::Rows;

/// Identity providers and their users.
#[derive(Debug, Default)]
pub(crate) struct Identities {
    pub(crate) providers: Rows<IdentityProvider>,
    pub(crate) links: Rows<Identity>,
    pub(crate) users: Rows<SessionUser>,
    pub(crate) user_bytes: Footprint,
    pub(crate) scopes: Rows<ProviderScope>,
    links_of: BTreeSet<(PersonId, SubjectHash)>,
    /// All providers, by the customer that they serve; `None` for providers that serve everybody.
    by_customer: BTreeSet<(Option<CustomerId>, ProviderId)>,
}

impl Identities {
    pub(crate) fn add_user(&mut self, license: LicenseId, row: SessionUser) {
        self.user_bytes.add(license, row.user.bytes());
        self.users.put(row);
    }

    pub(crate) fn remove_user(&mut self, license: LicenseId, session: SessionNo) {
        if let Some(row) = self.users.remove(session) {
            self.user_bytes.remove(license, row.user.bytes());
        }
    }

    /// The provider with this name. There is no index, because only the rare changes of providers look one up by name.
    pub(crate) fn provider_by_name(&self, name: &str) -> Option<&IdentityProvider> {
        self.providers.iter().find(|provider| &*provider.name == name)
    }

    /// The providers of one customer, or those for everybody, in id order.
    pub(crate) fn providers_of(&self, customer: Option<CustomerId>) -> impl Iterator<Item = &IdentityProvider> {
        let range = (customer, ProviderId::from_bytes([0; 16]))..=(customer, ProviderId::from_bytes([u8::MAX; 16]));
        self.by_customer
            .range(range)
            .filter_map(|(_, id)| self.providers.get(*id))
    }

    pub(crate) fn customer_of(&self, provider: ProviderId) -> Option<CustomerId> {
        self.scopes.get(provider)?.customer
    }

    /// Adds a provider for one customer, or for everybody.
    pub(crate) fn add_provider(&mut self, provider: IdentityProvider, customer: Option<CustomerId>) {
        self.by_customer.insert((customer, provider.id));
        self.put_scope(ProviderScope {
            provider: provider.id,
            customer,
            groups_claim: None,
        });
        self.providers.put(provider);
    }

    /// Stores the scope of a provider; its customer stays the same.
    pub(crate) fn put_scope(&mut self, scope: ProviderScope) {
        if scope.customer.is_none() && scope.groups_claim.is_none() {
            self.scopes.remove(scope.provider);
        } else {
            self.scopes.put(scope);
        }
    }

    /// The accounts linked to a person, in the order of their hashes.
    pub(crate) fn links_of(&self, person: PersonId) -> impl Iterator<Item = &Identity> {
        let first = (person, SubjectHash::from_bytes([0; SubjectHash::BYTES]));
        let last = (person, SubjectHash::from_bytes([u8::MAX; SubjectHash::BYTES]));
        let found = self.links_of.range(first..=last);
        found.filter_map(|(_, subject)| self.links.get(*subject))
    }

    /// Links an account to a person.
    pub(crate) fn link(&mut self, identity: Identity) {
        self.links_of.insert((identity.person, identity.subject));
        self.links.put(identity);
    }

    /// Removes all links of a person.
    pub(crate) fn unlink(&mut self, person: PersonId) {
        let subjects: Vec<_> = self.links_of(person).map(|link| link.subject).collect();
        for subject in subjects {
            self.forget(subject);
        }
    }

    /// Removes a provider with all links to its accounts. Returns the linked people.
    pub(crate) fn remove_provider(&mut self, id: ProviderId) -> Vec<PersonId> {
        let of_it = self.links.iter().filter(|link| link.provider == id);
        let of_it: Vec<_> = of_it.map(|link| (link.subject, link.person)).collect();
        for (subject, _) in &of_it {
            self.forget(*subject);
        }
        self.providers.remove(id);
        self.by_customer.remove(&(self.customer_of(id), id));
        self.scopes.remove(id);
        of_it.into_iter().map(|(_, person)| person).collect()
    }

    fn forget(&mut self, subject: SubjectHash) {
        if let Some(link) = self.links.remove(subject) {
            self.links_of.remove(&(link.person, subject));
        }
    }

    pub(crate) fn build_index(&mut self, license_of: impl Fn(SessionNo) -> Option<LicenseId>) {
        self.user_bytes = self.bytes_of_rows(license_of);
        self.links_of = self.index_of_rows();
        self.by_customer = self.customers_of_rows();
    }

    pub(crate) fn index_follows_rows(&self, license_of: impl Fn(SessionNo) -> Option<LicenseId>) -> bool {
        self.links_of == self.index_of_rows()
            && self.by_customer == self.customers_of_rows()
            && self.user_bytes == self.bytes_of_rows(license_of)
    }

    fn bytes_of_rows(&self, license_of: impl Fn(SessionNo) -> Option<LicenseId>) -> Footprint {
        let bytes = |row: &SessionUser| Some((license_of(row.session)?, row.user.bytes()));
        self.users.iter().filter_map(bytes).collect()
    }

    fn customers_of_rows(&self) -> BTreeSet<(Option<CustomerId>, ProviderId)> {
        self.providers
            .iter()
            .map(|provider| (self.customer_of(provider.id), provider.id))
            .collect()
    }

    fn index_of_rows(&self) -> BTreeSet<(PersonId, SubjectHash)> {
        self.links.iter().map(|link| (link.person, link.subject)).collect()
    }
}
