//! People: adding, changing and removing them, and the links with which they choose passwords.
//!
//! The API checks passwords, because that takes time. A command applies only to the version of the person that the API
//! checked, so that a password that was changed in the meantime is not accepted.

use std::sync::Arc;

use crate::id::{LoginId, PersonId};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::people::{
    AcceptInvitation, CreatePerson, Invitation, NO_PASSWORD, NewInvitation, Person, Role, Totp, UpdatePerson,
};
use crate::reject::{already_exists, check_version, not_allowed, not_found};
use crate::validate;
use crate::version::Feature;

impl Ledger {
    pub(crate) fn create_person(&mut self, create: &CreatePerson) -> Result<Outcome, Rejection> {
        validate::text("name", &create.name)?;
        self.check_email(create.id, &create.email)?;
        self.check_role(create.role)?;
        self.check_invitation(create.invitation)?;
        if self.people.rows.contains(create.id) {
            return Err(already_exists(Kind::Person, "id"));
        }
        let CreatePerson {
            id,
            email,
            name,
            role,
            invitation,
        } = create.clone();
        self.people.put(Person {
            id,
            email,
            name,
            role,
            password: None,
            totp: None,
            disabled_at: None,
            created_at: self.meta.at,
            signed_in_at: None,
            version: 1,
        });
        self.invite(Some(id), invitation);
        Ok(Outcome::Changed { version: 1 })
    }

    pub(crate) fn update_person(&mut self, update: &UpdatePerson) -> Result<Outcome, Rejection> {
        validate::optional(update.name.as_deref(), |name| validate::text("name", name))?;
        if let Some(email) = &update.email {
            self.check_email(update.id, email)?;
        }
        if let Some(role) = update.role {
            self.check_role(role)?;
        }
        let before = self.person_at(update.id, update.if_version)?;
        let mut person = before.clone();
        person.email = update.email.clone().unwrap_or(person.email);
        person.name = update.name.clone().unwrap_or(person.name);
        person.role = update.role.unwrap_or(person.role);
        match update.disabled {
            Some(true) => person.disabled_at = person.disabled_at.or(Some(self.meta.at)),
            Some(false) => person.disabled_at = None,
            None => {}
        }
        if update.forget_totp {
            person.totp = None;
        }
        self.check_owner_stays(before, Some(&person))?;
        if person.disabled_at.is_some() {
            self.people.end_logins(person.id, None);
            self.people.end_invitation(person.id);
        }
        Ok(self.put_next(person))
    }

    pub(crate) fn remove_person(&mut self, id: PersonId, if_version: Option<u32>) -> Result<Outcome, Rejection> {
        let person = self.person_at(id, if_version)?;
        self.check_owner_stays(person, None)?;
        self.identities.unlink(id);
        self.people.remove(id);
        Ok(Outcome::Done)
    }

    /// Creates a link for choosing a password. This increases the person's version, so that the API can derive
    /// different links for the same request id.
    pub(crate) fn create_invitation(
        &mut self,
        person: Option<PersonId>,
        if_version: Option<u32>,
        invitation: NewInvitation,
    ) -> Result<Outcome, Rejection> {
        self.check_invitation(invitation)?;
        let Some(id) = person else {
            self.invite(None, invitation);
            return Ok(Outcome::Changed { version: 1 });
        };
        let person = self.person_at(id, if_version)?.clone();
        if person.disabled_at.is_some() {
            return Err(not_allowed(
                "the person is disabled; enable them before they are given a link",
            ));
        }
        self.invite(Some(id), invitation);
        Ok(self.put_next(person))
    }

    /// Uses a link to set a password. This ends all the person's logins, in case an attacker knows the old password.
    pub(crate) fn accept_invitation(&mut self, accept: &AcceptInvitation) -> Result<Outcome, Rejection> {
        validate::optional(accept.name.as_deref(), |name| validate::text("name", name))?;
        validate::password(&accept.password)?;
        let link = self.invitation(&accept.secret).ok_or(Rejection::InvitationInvalid)?;
        let mut person = match link.person {
            Some(id) => self.person_at(id, None)?.clone(),
            None => self.first_owner(accept)?,
        };
        if accept.email.as_ref().is_some_and(|email| *email != person.email) {
            return Err(validate::another_email());
        }
        person.name = accept.name.clone().unwrap_or(person.name);
        person.password = Some(Arc::clone(&accept.password));
        self.people.take_invitation(accept.secret);
        self.people.end_logins(person.id, None);
        Ok(self.put_next(person))
    }

    /// The first owner with the data from the link. The version is 0 until the row is stored.
    fn first_owner(&self, accept: &AcceptInvitation) -> Result<Person, Rejection> {
        let email = accept.email.clone().unwrap_or_default();
        self.check_email(accept.person, &email)?;
        let name = accept.name.clone().unwrap_or_default();
        validate::text("name", &name)?;
        if self.people.rows.contains(accept.person) {
            return Err(already_exists(Kind::Person, "id"));
        }
        Ok(Person {
            id: accept.person,
            email,
            name,
            role: Role::Owner,
            password: None,
            totp: None,
            disabled_at: None,
            created_at: self.meta.at,
            signed_in_at: None,
            version: 0,
        })
    }

    pub(crate) fn set_password(
        &mut self,
        id: PersonId,
        if_version: u32,
        password: &Arc<str>,
        keep: Option<LoginId>,
    ) -> Result<Outcome, Rejection> {
        validate::password(password)?;
        let before = self.person_at(id, Some(if_version))?;
        let is_removed = **password == *NO_PASSWORD && self.supports(Feature::SignInLinks);
        let person = Person {
            password: (!is_removed).then(|| Arc::clone(password)),
            ..before.clone()
        };
        self.check_owner_stays(before, Some(&person))?;
        self.people.end_logins(id, keep.filter(|_| !is_removed));
        self.people.end_invitation(id);
        Ok(self.put_next(person))
    }

    pub(crate) fn set_totp(
        &mut self,
        id: PersonId,
        if_version: u32,
        totp: Option<&(Arc<[u8]>, u64)>,
    ) -> Result<Outcome, Rejection> {
        if let Some((encrypted, _)) = totp {
            validate::encrypted_totp(encrypted)?;
        }
        let mut person = self.person_at(id, Some(if_version))?.clone();
        person.totp = totp.map(|(encrypted, step)| Totp {
            encrypted: Arc::clone(encrypted),
            last_step: *step,
        });
        Ok(self.put_next(person))
    }

    /// Returns a person if their version is the one that the caller read.
    pub(crate) fn person_at(&self, id: PersonId, if_version: Option<u32>) -> Result<&Person, Rejection> {
        let person = self.people.rows.get(id).ok_or(not_found(Kind::Person))?;
        check_version(Kind::Person, if_version, person.version)?;
        Ok(person)
    }

    fn put_next(&mut self, mut person: Person) -> Outcome {
        person.version += 1;
        let version = person.version;
        self.people.put(person);
        Outcome::Changed { version }
    }

    fn invite(&mut self, person: Option<PersonId>, invitation: NewInvitation) {
        self.people.add_invitation(Invitation {
            secret: invitation.secret,
            person,
            created_at: self.meta.at,
            expires_at: invitation.expires_at,
        });
    }

    /// Rejects an invalid address or one that another person uses.
    fn check_email(&self, id: PersonId, email: &str) -> Result<(), Rejection> {
        validate::sign_in_email(email)?;
        match self.people.by_email(email) {
            Some(other) if other.id != id => Err(already_exists(Kind::Person, "email")),
            _ => Ok(()),
        }
    }

    /// Rejects a role for a customer that does not exist.
    pub(crate) fn check_role(&self, role: Role) -> Result<(), Rejection> {
        match role.customer() {
            Some(customer) if !self.catalogue.customers.contains(customer) => Err(not_found(Kind::Customer)),
            _ => Ok(()),
        }
    }

    fn check_invitation(&self, invitation: NewInvitation) -> Result<(), Rejection> {
        validate::future("expires_at", invitation.expires_at, self.meta.at)?;
        if self.people.invitations.contains(invitation.secret) {
            return Err(already_exists(Kind::Person, "secret"));
        }
        Ok(())
    }

    /// Rejects a change that would leave no owner who can sign in.
    fn check_owner_stays(&self, before: &Person, after: Option<&Person>) -> Result<(), Rejection> {
        let another = |other: &Person| other.id != before.id && other.owns();
        if before.owns() && !after.is_some_and(Person::owns) && !self.people.rows.iter().any(another) {
            return Err(not_allowed(
                "the last owner who can sign in cannot be removed, disabled or given another role; make another one first",
            ));
        }
        Ok(())
    }
}
