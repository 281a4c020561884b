//! A person as the API shows them.

use ledger::Ledger;
use ledger::id::PersonId;
use ledger::outcome::Kind;
use ledger::people::Person as Row;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::role::RoleName;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

/// A person with an account.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Person {
    id: id::PersonId,
    /// The e-mail address, which is also the sign-in name.
    email: String,
    /// The display name.
    name: String,
    role: RoleName,
    /// The customer of a member.
    customer: Option<id::CustomerId>,
    /// The customer's name.
    customer_name: Option<String>,
    /// Whether the account is disabled, so that the person cannot sign in.
    disabled: bool,
    /// Whether the person has a password.
    has_password: bool,
    /// Whether the person has a second factor.
    totp: bool,
    /// The identity providers with a linked account.
    identity_providers: Vec<id::ProviderId>,
    /// When the current invitation link expires.
    invited_until: Option<Timestamp>,
    created_at: Timestamp,
    /// The last sign-in.
    signed_in_at: Option<Timestamp>,
    /// The last use of any current login, accurate to a few minutes.
    seen_at: Option<Timestamp>,
    /// The number of current logins.
    logins: usize,
    /// Starts at 1 and increases with every change. Also sent as `ETag`.
    pub(super) version: u32,
}

impl Person {
    pub(super) fn of(ledger: &Ledger, person: &Row) -> Self {
        Self {
            id: Id(person.id),
            email: person.email.to_string(),
            name: person.name.to_string(),
            role: person.role.into(),
            customer: person.role.customer().map(Id),
            customer_name: person
                .role
                .customer()
                .and_then(|id| ledger.customer(id))
                .map(|customer| customer.name.to_string()),
            disabled: person.disabled_at.is_some(),
            has_password: person.has_password(),
            totp: person.totp.is_some(),
            identity_providers: ledger.identities_of(person.id).map(|link| Id(link.provider)).collect(),
            invited_until: ledger.invited_until(person.id).map(Timestamp),
            created_at: Timestamp(person.created_at),
            signed_in_at: person.signed_in_at.map(Timestamp),
            seen_at: ledger
                .logins_of(person.id)
                .map(|login| login.used_at)
                .max()
                .map(Timestamp),
            logins: ledger.logins_of(person.id).count(),
            version: person.version,
        }
    }
}

pub(super) fn view(api: &Api, id: PersonId) -> Result<Person, ApiError> {
    let person = |ledger: &Ledger| ledger.person(id).map(|person| Person::of(ledger, person));
    api.cluster().ledger(person).ok_or_else(|| not_found(Kind::Person))
}
