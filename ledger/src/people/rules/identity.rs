//! Identity providers, and sign-ins with their accounts.
//!
//! The API has verified the provider's response. This code finds the person: the one linked to the account, otherwise
//! the one with its verified address, otherwise a new one if the provider allows self-registration.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::Customer;
use crate::id::{CustomerId, PersonId, ProviderId};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::people::{
    CreateIdentityProvider, Identity, IdentityProvider, Login, PROVIDERS_MAX, PROVIDERS_PER_CUSTOMER_MAX, Person,
    ProviderKind, ProviderScope, ProviderTerms, Role, SetProvider, SignInByProvider, UpdateIdentityProvider,
};
use crate::reject::{already_exists, check_version, not_allowed, not_found};
use crate::validate;
use crate::write::Write;

impl Ledger {
    pub(crate) fn create_identity_provider(&mut self, create: &CreateIdentityProvider) -> Result<Outcome, Rejection> {
        self.create_provider_for(None, create)
    }

    pub(crate) fn set_provider(&mut self, set: &SetProvider) -> Result<Outcome, Rejection> {
        validate::optional(set.groups_claim.as_deref(), |claim| {
            validate::text("groups_claim", claim)
        })?;
        let provider = set.id();
        let (outcome, customer) = match (&set.provider, set.trust_email) {
            (Write::Create(create), _) => (self.create_provider_for(set.customer, create)?, set.customer),
            (Write::Update(update), Some(trust)) => (
                self.update_provider_trust(update, trust)?,
                self.provider_customer(provider),
            ),
            (Write::Update(update), None) => (self.update_identity_provider(update)?, self.provider_customer(provider)),
        };
        let groups_claim = set.groups_claim.clone();
        self.identities.put_scope(ProviderScope {
            provider,
            customer,
            groups_claim,
        });
        Ok(outcome)
    }

    fn create_provider_for(
        &mut self,
        customer: Option<CustomerId>,
        create: &CreateIdentityProvider,
    ) -> Result<Outcome, Rejection> {
        self.check_provider_name(create.id, &create.name)?;
        validate::issuer(&create.issuer)?;
        check_terms(create.kind, &create.terms, create.client_secret.as_deref())?;
        if self.identities.providers.contains(create.id) {
            return Err(already_exists(Kind::IdentityProvider, "id"));
        }
        if let Some(customer) = customer {
            self.customer(customer).ok_or(not_found(Kind::Customer))?;
            check_signs_nobody_in(&create.terms)?;
            if self.providers_of(customer).count() >= PROVIDERS_PER_CUSTOMER_MAX {
                return Err(not_allowed(&format!(
                    "the customer has {PROVIDERS_PER_CUSTOMER_MAX} identity providers, which is the maximum; remove one first"
                )));
            }
        } else if self.providers_for_everybody().count() >= PROVIDERS_MAX {
            return Err(not_allowed(
                "there are 32 identity providers, which is the most; remove one that is not needed",
            ));
        }
        let CreateIdentityProvider {
            id,
            name,
            kind,
            issuer,
            terms,
            client_secret,
        } = create.clone();
        let provider = IdentityProvider {
            id,
            name,
            kind,
            issuer,
            terms,
            client_secret,
            created_at: self.meta.at,
            version: 1,
        };
        self.identities.add_provider(provider, customer);
        Ok(Outcome::Changed { version: 1 })
    }

    pub(crate) fn update_identity_provider(&mut self, update: &UpdateIdentityProvider) -> Result<Outcome, Rejection> {
        let provider = self.provider_at(update.id, update.if_version)?.clone();
        self.put_updated_provider(provider, update)
    }

    /// Changes whether a provider's addresses count as verified. Accounts that are already linked stay linked.
    pub(crate) fn update_provider_trust(
        &mut self,
        update: &UpdateIdentityProvider,
        trust_email: bool,
    ) -> Result<Outcome, Rejection> {
        let mut provider = self.provider_at(update.id, update.if_version)?.clone();
        provider.kind = match (provider.kind, trust_email) {
            (ProviderKind::Google | ProviderKind::GitHub, _) => {
                return Err(validate::invalid("trust_email", "only for the kind `oidc`".to_owned()));
            }
            (ProviderKind::Oidc | ProviderKind::OidcWithTrustedEmail, true) => ProviderKind::OidcWithTrustedEmail,
            (ProviderKind::Oidc | ProviderKind::OidcWithTrustedEmail, false) => ProviderKind::Oidc,
        };
        self.put_updated_provider(provider, update)
    }

    fn put_updated_provider(
        &mut self,
        mut provider: IdentityProvider,
        update: &UpdateIdentityProvider,
    ) -> Result<Outcome, Rejection> {
        if let Some(name) = &update.name {
            self.check_provider_name(update.id, name)?;
            provider.name = Arc::clone(name);
        }
        provider.terms = update.terms.clone().unwrap_or(provider.terms);
        provider.client_secret = update.client_secret.clone().unwrap_or(provider.client_secret);
        if self.provider_customer(provider.id).is_some() {
            check_signs_nobody_in(&provider.terms)?;
        }
        check_terms(provider.kind, &provider.terms, provider.client_secret.as_deref())?;
        provider.version += 1;
        let version = provider.version;
        self.identities.providers.put(provider);
        Ok(Outcome::Changed { version })
    }

    /// Removes a provider. Everyone who could sign in with it is signed out.
    pub(crate) fn remove_identity_provider(
        &mut self,
        id: ProviderId,
        if_version: Option<u32>,
    ) -> Result<Outcome, Rejection> {
        self.provider_at(id, if_version)?;
        for person in self.identities.remove_provider(id) {
            self.people.end_logins(person, None);
        }
        Ok(Outcome::Done)
    }

    /// Removes a person's links to accounts, for example after they changed to another account at a provider, and signs
    /// them out.
    pub(crate) fn unlink_identities(
        &mut self,
        person: PersonId,
        if_version: Option<u32>,
    ) -> Result<Outcome, Rejection> {
        self.person_at(person, if_version)?;
        self.identities.unlink(person);
        self.people.end_logins(person, None);
        Ok(Outcome::Done)
    }

    fn provider_at(&self, id: ProviderId, if_version: Option<u32>) -> Result<&IdentityProvider, Rejection> {
        let provider = self.identities.providers.get(id);
        let provider = provider.ok_or(not_found(Kind::IdentityProvider))?;
        check_version(Kind::IdentityProvider, if_version, provider.version)?;
        Ok(provider)
    }

    fn check_provider_name(&self, id: ProviderId, name: &str) -> Result<(), Rejection> {
        validate::text("name", name)?;
        match self.identities.provider_by_name(name) {
            Some(other) if other.id != id => Err(already_exists(Kind::IdentityProvider, "name")),
            _ => Ok(()),
        }
    }

    /// Creates a login for the person of an account.
    pub(crate) fn sign_in_by_provider(
        &mut self,
        actor: Actor,
        sign_in: &SignInByProvider,
    ) -> Result<Outcome, Rejection> {
        validate::account(&sign_in.account)?;
        validate::text("name", &sign_in.name)?;
        validate::optional(sign_in.email.as_deref(), validate::sign_in_email)?;
        let provider = self.provider_at(sign_in.provider, None)?;
        if !provider.signs_in() {
            return Err(not_found(Kind::IdentityProvider));
        }
        let login = Login {
            id: sign_in.login,
            secret: sign_in.secret,
            // A stand-in: the real person is set below.
            person: sign_in.newcomer.0,
            created_at: self.meta.at,
            expires_at: sign_in.expires_at,
            used_at: self.meta.at,
            agent: sign_in.agent.clone(),
            address: sign_in.address.clone(),
        };
        self.check_login(&login)?;
        let person = match self.identities.links.get(sign_in.subject) {
            Some(link) => self.person_at(link.person, None)?.clone(),
            None => self.found_by_email(actor, sign_in)?,
        };
        if person.disabled_at.is_some() {
            return Err(Rejection::SignInRefused);
        }
        self.begin_login(person, login);
        Ok(Outcome::Done)
    }

    /// Finds the person for an account without a link, by its verified address, or creates one. Links the two. A
    /// rejected sign-in changes nothing.
    fn found_by_email(&mut self, actor: Actor, sign_in: &SignInByProvider) -> Result<Person, Rejection> {
        let email = sign_in.email.clone().ok_or(Rejection::EmailNotVerified)?;
        let (person, customer) = match self.people.by_email(&email) {
            Some(person) if person.disabled_at.is_some() => return Err(Rejection::SignInRefused),
            Some(person) => (person.clone(), None),
            None => (self.newcomer(sign_in, &email)?, Some(sign_in.newcomer.1)),
        };
        let of_it = |link: &Identity| link.provider == sign_in.provider;
        if self.identities.links_of(person.id).any(of_it) {
            return Err(Rejection::AccountMoved);
        }
        self.identities.link(Identity {
            subject: sign_in.subject,
            provider: sign_in.provider,
            person: person.id,
            account: Arc::clone(&sign_in.account),
            email,
            linked_at: self.meta.at,
        });
        let linked = AuditEvent::Linked {
            provider: sign_in.provider,
            person: person.id,
            customer,
        };
        self.record(actor, linked);
        Ok(person)
    }

    /// Creates a customer for an unknown user, if the provider allows it.
    fn newcomer(&mut self, sign_in: &SignInByProvider, email: &Arc<str>) -> Result<Person, Rejection> {
        let provider = self.provider_at(sign_in.provider, None)?;
        if !provider.terms.self_registration {
            return Err(Rejection::AccountUnknown);
        }
        let (id, customer) = sign_in.newcomer;
        if self.people.rows.contains(id) {
            return Err(already_exists(Kind::Person, "id"));
        }
        if self.catalogue.customers.contains(customer) {
            return Err(already_exists(Kind::Customer, "id"));
        }
        self.catalogue.put_customer(Customer {
            id: customer,
            name: Arc::clone(&sign_in.name),
            email: Some(Arc::clone(email)),
            reference: None,
            created_at: self.meta.at,
            version: 1,
        });
        Ok(Person {
            id,
            email: Arc::clone(email),
            name: Arc::clone(&sign_in.name),
            role: Role::MemberAdmin(customer),
            password: None,
            totp: None,
            disabled_at: None,
            created_at: self.meta.at,
            signed_in_at: None,
            version: 1,
        })
    }
}

/// Rejects a client id for a customer's provider. The customer's administrators control that provider's accounts, so
/// these accounts must never be able to sign in.
fn check_signs_nobody_in(terms: &ProviderTerms) -> Result<(), Rejection> {
    if terms.client_id.is_some() {
        let problem = "a customer's provider signs nobody in; give only an audience, and accept it on acquire";
        return Err(validate::invalid("client_id", problem.to_owned()));
    }
    Ok(())
}

/// Checks the terms of a provider that depend on each other.
fn check_terms(kind: ProviderKind, terms: &ProviderTerms, client_secret: Option<&[u8]>) -> Result<(), Rejection> {
    validate::provider_terms(terms)?;
    validate::optional(client_secret, validate::encrypted_client_secret)?;
    let (has_client, has_audience) = (terms.client_id.is_some(), terms.audience.is_some());
    let is_github = kind == ProviderKind::GitHub;
    for (is_wrong, field, problem) in [
        (
            is_github && terms.accept_on_acquire,
            "accept_on_acquire",
            "GitHub signs no tokens; its users ask for seats with a user token of this server",
        ),
        (
            is_github && terms.keys.is_some(),
            "keys",
            "GitHub signs no tokens, so it has no keys",
        ),
        (
            is_github && !(has_client && client_secret.is_some()),
            "client_secret",
            "GitHub needs a client_id and a client_secret",
        ),
        (
            terms.accept_on_acquire && !has_audience,
            "audience",
            "missing; say what the tokens must be for, such as the client id of the application that asks for them",
        ),
        (
            terms.self_registration && !has_client,
            "self_registration",
            "nobody can sign in by this provider without a client_id",
        ),
        (
            !has_client && !terms.accept_on_acquire,
            "client_id",
            "missing; without it and without accept_on_acquire the provider is good for nothing",
        ),
    ] {
        if is_wrong {
            return Err(validate::invalid(field, problem.to_owned()));
        }
    }
    Ok(())
}
