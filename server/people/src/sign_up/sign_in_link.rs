//! Links that sign in without a password. They have their own collection, so no other kind of link can be used as one.

use std::sync::Arc;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, LicenseId, PersonId, SecretHash};
use ledger::outcome::Rejection;
use ledger::people::Person;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::problem::ApiError;
use usher_licenses::catalogue::customers::{has_address, with_address};
use usher_node::documents::{self, Document, Stored, Transaction};
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;

use super::confirmed::{Confirmed, confirmed_email};
use super::link::{Request, derive, id_of, is_unfinished};
use super::registered::is_guest;
use super::reset;
use super::unopened::is_unopened;
use crate::accounts::secret_text::InvitationText;
use crate::identity::resets::is_newer_than;

/// The maximum number of unopened customers in one link. The next link offers the rest.
const CUSTOMERS_MAX: usize = 20;

/// The lifetime of a link.
const LIFE: Span = Span::from_secs(900);

/// A link. The document's id is a keyed hash of its secret. Using the link deletes it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SignInLink {
    /// The address to which the link was sent.
    pub(crate) email: Arc<str>,
    /// The page to open afterwards.
    pub(crate) return_to: String,
    /// The person to whom the link was sent, or whom it creates.
    pub(super) person: PersonId,
    /// The person's version when the link was sent; 0 if the link creates the person.
    version: u32,
    /// The unopened customers with this address. They are stored since cluster version 4.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    customers: Vec<CustomerId>,
    /// When the link was requested.
    sent_at: At,
    /// What the link redeems first. Stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) redeems: Option<Redeems>,
}

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Redeems {
    pub(super) license: LicenseId,
    /// The key that was entered. Replacing it ends the link.
    pub(super) key: SecretHash,
    /// The new customer that gets the license.
    pub(super) customer: CustomerId,
    /// Whether the link has moved the license. It cannot do so again after staff have undone that.
    #[serde(default)]
    pub(super) is_done: bool,
}

impl Document for SignInLink {
    const COLLECTION: Collection = Collection::named("sign_in_links");
}

impl SignInLink {
    /// Returns the transaction that stores the link and queues its mail. It is empty if the address gets no link.
    /// `customers` are the unopened customers with this address.
    pub(crate) fn send(ledger: &Ledger, request: &Request<'_>, customers: Vec<CustomerId>) -> Transaction {
        let mut link = Self::new(ledger, request, customers);
        let customer = match ledger.person_by_email(request.email) {
            Some(own) if signs_in(ledger, own) || (is_owner(ledger, own) && !link.customers.is_empty()) => {
                (link.person, link.version) = (own.id, own.version);
                own.role.customer()
            }
            // An invitation confirms no address. A new password lets the person in without confirming it either.
            Some(invited) if link.customers.is_empty() && can_lose_address(ledger, invited) => {
                return reset::send(ledger, request);
            }
            other if link.customers.is_empty() || other.is_some_and(|other| !can_lose_address(ledger, other)) => {
                return Transaction::default();
            }
            _ => link.customers.first().copied(),
        };
        let message = Message {
            customer,
            ..link.message(Kind::SignIn, "/sign-in-link")
        };
        request.send(ledger, message, &link)
    }

    /// Like [`Self::send`], for a link that redeems a license first. Every address gets one.
    pub(super) fn send_to_redeem(
        ledger: &Ledger,
        request: &Request<'_>,
        customers: Vec<CustomerId>,
        (license, key): (LicenseId, SecretHash),
    ) -> Transaction {
        let mut link = Self::new(ledger, request, customers);
        let customer = CustomerId::from_bytes(derive(request.lookup, "customer", request.secret));
        link.customers.insert(0, customer);
        link.customers.truncate(CUSTOMERS_MAX);
        link.redeems = Some(Redeems {
            license,
            key,
            customer,
            is_done: false,
        });
        if let Some(own) = ledger
            .person_by_email(request.email)
            .filter(|own| is_owner(ledger, own))
        {
            (link.person, link.version) = (own.id, own.version);
        }
        let message = Message {
            license: Some(license),
            ..link.message(Kind::Redeem, "/redeem")
        };
        request.send(ledger, message, &link)
    }

    /// A link that creates its person.
    fn new(ledger: &Ledger, request: &Request<'_>, mut customers: Vec<CustomerId>) -> Self {
        customers.retain(|id| is_offered(ledger, *id));
        // Anyone can pay with any address, so customers that the vendor created come before guests.
        customers.sort_by_cached_key(|id| (is_guest(ledger, *id), ledger.customer(*id).map(|row| row.created_at)));
        customers.truncate(CUSTOMERS_MAX);
        Self {
            email: request.email.into(),
            return_to: request.return_to.to_owned(),
            person: PersonId::from_bytes(derive(request.lookup, "person", request.secret)),
            version: 0,
            customers,
            sent_at: ledger.at(),
            redeems: None,
        }
    }

    fn message(&self, kind: Kind, path: &str) -> Message {
        Message {
            date: Some(self.sent_at.after(LIFE)),
            ..Message::new(kind, Some(&self.email), path, self.sent_at)
        }
    }

    /// The link with this secret, unless it has expired.
    pub(super) fn find(ledger: &Ledger, lookup: &LookupKey, secret: &str) -> Option<Stored<Self>> {
        documents::get::<Self>(ledger, id_of(lookup, secret)).filter(|link| !link.value.has_expired(ledger.at()))
    }

    /// `None` if the link's person has changed, or the address cannot sign in as a customer.
    pub(super) fn access(&self, ledger: &Ledger) -> Option<Access> {
        match ledger.person_by_email(&self.email) {
            Some(own) if is_owner(ledger, own) => {
                let is_same = match self.version {
                    // A new person's first steps raise the version to 2. With several keys, another link took them.
                    0 => own.version <= 2 && (own.id == self.person || self.redeems.is_some()),
                    sent => (own.id, own.version) == (self.person, sent) && !is_newer_than(ledger, own, self.sent_at),
                };
                let access = if signs_in(ledger, own) {
                    Access::SignsIn
                } else {
                    Access::ClaimsOnly
                };
                is_same.then(|| access(own.clone()))
            }
            other => (self.version == 0 && other.is_none_or(|it| it.id != self.person && can_lose_address(ledger, it)))
                .then(|| Access::Opens(other.cloned())),
        }
    }

    /// Whether the link has expired. A link from the future counts as expired; it can be left over after the cluster's
    /// clock was set back.
    pub(super) fn has_expired(&self, now: At) -> bool {
        !(self.sent_at..self.sent_at.after(LIFE)).contains(&now)
    }
}

/// What a link does for its holder.
pub(super) enum Access {
    SignsIn(Person),
    /// The link can only claim purchases. The person must sign in another way.
    ClaimsOnly(Person),
    /// The link opens an unopened customer. If a person has the address without having confirmed it, that person loses
    /// it.
    Opens(Option<Person>),
}

impl Access {
    /// The name of the team that loses the address.
    pub(super) fn left_team(&self, ledger: &Ledger) -> Option<String> {
        let Self::Opens(Some(other)) = self else { return None };
        Some(ledger.customer(other.role.customer()?)?.name.to_string())
    }
}

/// A valid link, which proves that its holder can read the address's mail.
pub struct Proof {
    pub(super) link: Stored<SignInLink>,
    pub(super) access: Access,
    /// The person's customer, or the customer that the link opens.
    pub account: CustomerId,
    /// The other unopened customers with this address.
    pub purchases: Vec<CustomerId>,
}

impl Proof {
    pub async fn find(api: &Api, source: Source, secret: &InvitationText) -> Result<Self, ApiError> {
        let found = source.find_standing(api, |ledger| SignInLink::find(ledger, api.lookup(), &secret.0));
        let link = found.await?.ok_or(Rejection::InvitationInvalid)?;
        // A buyer of several keys may have redeemed others since this link was sent.
        let present = match link.value.redeems {
            Some(_) => with_address(api, &link.value.email, is_unopened).await?,
            None => Vec::new(),
        };
        let proof = api.cluster().ledger(|ledger| Self::of(ledger, link, present));
        Ok(proof.ok_or(Rejection::InvitationInvalid)?)
    }

    /// If the link opens a customer, makes it open the purchase `chosen` instead.
    #[must_use]
    pub fn opening(mut self, chosen: CustomerId) -> Self {
        let is_choice = matches!(self.access, Access::Opens(_));
        if let Some(purchase) = self.purchases.iter_mut().find(|id| is_choice && **id == chosen) {
            std::mem::swap(purchase, &mut self.account);
        }
        self
    }

    fn of(ledger: &Ledger, stored: Stored<SignInLink>, mut present: Vec<CustomerId>) -> Option<Self> {
        let link = &stored.value;
        present.retain(|id| is_offered(ledger, *id) && !link.customers.contains(id));
        let is_theirs = |id: &CustomerId| ledger.customer(*id).is_some_and(|row| has_address(row, &link.email));
        let mut purchases = (link.customers.iter().copied().chain(present))
            .filter(|id| is_theirs(id) && is_unopened(ledger, *id))
            .take(CUSTOMERS_MAX);
        let access = link.access(ledger)?;
        let account = match &access {
            Access::SignsIn(own) | Access::ClaimsOnly(own) => own.role.customer()?,
            Access::Opens(_) => purchases.next()?,
        };
        let purchases = purchases.collect();
        Some(Self {
            link: stored,
            access,
            account,
            purchases,
        })
    }
}

/// A guest's purchase is offered only once it is paid and has a license.
fn is_offered(ledger: &Ledger, customer: CustomerId) -> bool {
    !is_guest(ledger, customer) || ledger.license_ids_of(customer).next().is_some()
}

/// Whether a member of a team has proven the address, and may use their account.
fn is_owner(ledger: &Ledger, person: &Person) -> bool {
    person.role.customer().is_some() && person.disabled_at.is_none() && confirmed_email(ledger, person.id).is_some()
}

/// Whether a member's address is unconfirmed, and can be taken from them. A team's admins can add any address to the
/// team.
fn can_lose_address(ledger: &Ledger, person: &Person) -> bool {
    person.role.customer().is_some() && confirmed_email(ledger, person.id).is_none()
}

/// Whether a mailed link may sign this person in. Access to a mailbox must not open the vendor's console, bypass an
/// identity provider, or lead into a stranger's team.
fn signs_in(ledger: &Ledger, person: &Person) -> bool {
    is_owner(ledger, person)
        && (person.has_password() || is_unfinished(ledger, person))
        && Confirmed::is(ledger, person.id, &person.email)
        && ledger.identities_of(person.id).next().is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_works_for_fifteen_minutes() {
        let link = SignInLink {
            email: "ann@example.com".into(),
            return_to: "/".into(),
            person: PersonId::from_bytes([1; 16]),
            version: 1,
            customers: Vec::new(),
            sent_at: At::from_ms(1_000),
            redeems: None,
        };
        let expired = [999, 1_000, 900_999, 901_000].map(|ms| link.has_expired(At::from_ms(ms)));
        assert_eq!(expired, [true, false, false, true]);
    }
}
