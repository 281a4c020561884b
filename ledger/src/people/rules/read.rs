//! Read access to people, their logins and links, and identity providers.

use crate::actor::Actor;
use crate::cluster::Scope;
use crate::id::{CustomerId, LoginId, PersonId, ProviderId, SecretHash, SessionNo, SubjectHash};
use crate::ledger::Ledger;
use crate::people::{Identity, IdentityProvider, Invitation, Login, Person, User};
use crate::row::rows::rows_after;
use crate::time::At;

/// People, their logins and links.
impl Ledger {
    /// A person, even if disabled.
    pub fn person(&self, id: PersonId) -> Option<&Person> {
        self.people.rows.get(id)
    }

    /// Finds a person by e-mail address, which must be in lower case.
    pub fn person_by_email(&self, email: &str) -> Option<&Person> {
        self.people.by_email(email)
    }

    /// People in id order, after `after`.
    pub fn people(&self, after: Option<PersonId>) -> impl Iterator<Item = &Person> {
        rows_after(&self.people.rows, after)
    }

    /// A customer's people in id order.
    pub fn people_of(&self, customer: CustomerId) -> impl Iterator<Item = &Person> {
        self.people.of(customer)
    }

    /// A login that has not expired.
    pub fn login(&self, id: LoginId) -> Option<&Login> {
        self.people
            .logins
            .get(id)
            .filter(|login| login.expires_at > self.meta.at)
    }

    /// The login with the hash of this secret, if it has not expired.
    pub fn login_by_secret(&self, secret: &SecretHash) -> Option<&Login> {
        self.people
            .login_by_secret(secret)
            .filter(|login| login.expires_at > self.meta.at)
    }

    /// The logins of a person that have not expired, in id order.
    pub fn logins_of(&self, person: PersonId) -> impl Iterator<Item = &Login> {
        self.people
            .logins_of(person)
            .filter(|login| login.expires_at > self.meta.at)
    }

    /// The link with the hash of this secret, if it is usable. The first owner's set-up link is unusable once there is
    /// an owner.
    pub fn invitation(&self, secret: &SecretHash) -> Option<&Invitation> {
        let invitation = self.people.invitations.get(*secret)?;
        let is_needed = invitation.person.is_some() || !self.people.rows.iter().any(Person::owns);
        (invitation.expires_at > self.meta.at && is_needed).then_some(invitation)
    }

    /// When a person's link to choose a password expires.
    pub fn invited_until(&self, person: PersonId) -> Option<At> {
        let invitation = self.people.invitation_of(person)?;
        (invitation.expires_at > self.meta.at).then_some(invitation.expires_at)
    }
}

/// Identity providers and their users.
impl Ledger {
    pub fn identity_provider(&self, id: ProviderId) -> Option<&IdentityProvider> {
        self.identities.providers.get(id)
    }

    pub fn identity_provider_by_name(&self, name: &str) -> Option<&IdentityProvider> {
        self.identities.provider_by_name(name)
    }

    /// Identity providers in id order, after `after`.
    pub fn identity_providers(&self, after: Option<ProviderId>) -> impl Iterator<Item = &IdentityProvider> {
        rows_after(&self.identities.providers, after)
    }

    /// The providers that are not limited to one customer, in id order.
    pub fn providers_for_everybody(&self) -> impl Iterator<Item = &IdentityProvider> {
        self.identities.providers_of(None)
    }

    /// The providers that serve only this customer, in id order.
    pub fn providers_of(&self, customer: CustomerId) -> impl Iterator<Item = &IdentityProvider> {
        self.identities.providers_of(Some(customer))
    }

    /// The one customer that a provider serves, if it is limited to one.
    pub fn provider_customer(&self, provider: ProviderId) -> Option<CustomerId> {
        self.identities.customer_of(provider)
    }

    /// The claim of a provider's tokens that lists the user's groups.
    pub fn groups_claim(&self, provider: ProviderId) -> Option<&str> {
        self.identities.scopes.get(provider)?.groups_claim.as_deref()
    }

    /// The person that is linked to an account.
    pub fn identity(&self, subject: SubjectHash) -> Option<&Identity> {
        self.identities.links.get(subject)
    }

    /// The accounts that are linked to a person.
    pub fn identities_of(&self, person: PersonId) -> impl Iterator<Item = &Identity> {
        self.identities.links_of(person)
    }

    /// The user of a live session, if a token verified one.
    pub fn user_of(&self, session: SessionNo) -> Option<&User> {
        self.identities.users.get(session).map(|held| &*held.user)
    }
}

impl Ledger {
    /// Whether the actor is the cluster itself or belongs to the vendor's staff. False for a person who was removed
    /// during their request.
    pub fn is_staff(&self, actor: Actor) -> bool {
        let exists = match actor {
            Actor::Person(id) => self.person(id).is_some(),
            Actor::Token(id) => self.api_token(id).is_some(),
            Actor::System => true,
            Actor::Client => false,
        };
        exists && self.customer_of(actor).is_none()
    }

    /// The customer for whom a person or an API token acts.
    pub fn customer_of(&self, actor: Actor) -> Option<CustomerId> {
        match actor {
            Actor::Person(id) => self.person(id)?.role.customer(),
            Actor::Token(id) => match self.api_token(id)?.scope {
                Scope::As(role) => role.customer(),
                Scope::Admin | Scope::Heartbeats | Scope::Sales(_) | Scope::Meters => None,
            },
            Actor::System | Actor::Client => None,
        }
    }
}
