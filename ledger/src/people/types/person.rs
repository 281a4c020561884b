//! People: their roles, their logins and links.
//!
//! Reading these rows is not enough to sign in. Passwords are argon2id hashes with a key that the ledger does not have.
//! The secrets of second factors are encrypted with such a key. Logins and invitations are stored as keyed hashes.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::actor::Actor;
use crate::id::{ApiTokenId, CustomerId, LoginId, PersonId, SecretHash};
use crate::time::{At, Span};

/// The maximum number of logins per person. A further login ends the least recently used one.
pub const LOGINS_PER_PERSON_MAX: usize = 20;

/// The minimum time between two recorded uses of a login or a token.
pub const USE_RECORDED_EVERY: Span = Span::from_secs(60);

/// A hash that matches no password. Setting it removes a person's password. Below cluster version 3, this hash is
/// stored as the password instead.
pub const NO_PASSWORD: &str =
    "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// The maximum length of an e-mail address in characters.
pub const EMAIL_CHARS_MAX: usize = 254;

/// Whether a text can be an e-mail address: text on both sides of a single `@`, and no space.
pub fn is_email(text: &str) -> bool {
    let has_parts = text
        .split_once('@')
        .is_some_and(|(local, domain)| !local.is_empty() && !domain.is_empty() && !domain.contains('@'));
    let is_plain = !text.chars().any(|char| char.is_whitespace() || char.is_control());
    has_parts && is_plain && text.chars().count() <= EMAIL_CHARS_MAX
}

/// The role of a person. The first four are for the vendor's staff; the other two belong to one customer and have no
/// access to others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    /// Full access.
    Owner,
    /// Full access, except to people, API tokens and the cluster.
    Operator,
    /// Reads everything, ends sessions, creates new license keys.
    Support,
    /// Reads everything.
    Auditor,
    /// Reads the customer's data, releases its seats, creates new keys for its licenses, manages its members.
    MemberAdmin(CustomerId),
    /// Reads the customer's data.
    Member(CustomerId),
}

impl Role {
    /// The customer of the role; `None` for the vendor's staff.
    pub const fn customer(self) -> Option<CustomerId> {
        match self {
            Self::Owner | Self::Operator | Self::Support | Self::Auditor => None,
            Self::MemberAdmin(customer) | Self::Member(customer) => Some(customer),
        }
    }
}

/// A person who may sign in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub id: PersonId,
    /// The address with which they sign in, in lower case; unique in the cluster.
    pub email: Arc<str>,
    /// The person's display name.
    pub name: Arc<str>,
    pub role: Role,
    /// The argon2id hash of the person's password, as a PHC string; `None` until they have chosen one.
    pub password: Option<Arc<str>>,
    /// The person's second factor, if they have set one up.
    pub totp: Option<Totp>,
    /// When the person was disabled.
    pub disabled_at: Option<At>,
    /// When the person was added.
    pub created_at: At,
    /// When the person last signed in.
    pub signed_in_at: Option<At>,
    /// Starts at 1 and increases with each change, but not with sign-ins.
    pub version: u32,
}

impl Person {
    /// Whether the person has chosen a password that was not removed.
    pub fn has_password(&self) -> bool {
        self.password.as_deref().is_some_and(|hash| hash != NO_PASSWORD)
    }

    /// Whether the person is an owner who can sign in.
    pub fn owns(&self) -> bool {
        self.role == Role::Owner && self.disabled_at.is_none() && self.password.is_some()
    }
}

/// A second factor: codes that change with time (RFC 6238).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totp {
    /// The secret, encrypted with a key that the ledger does not have.
    pub encrypted: Arc<[u8]>,
    /// The time step of the last accepted code; neither it nor an earlier one is accepted again.
    pub last_step: u64,
}

/// A web login of a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Login {
    pub id: LoginId,
    /// The keyed hash of the login's secret; unique.
    pub secret: SecretHash,
    pub person: PersonId,
    /// When the person signed in.
    pub created_at: At,
    /// When the login expires.
    pub expires_at: At,
    /// The last recorded use.
    pub used_at: At,
    /// The browser's user agent, shown to the person.
    pub agent: Option<Arc<str>>,
    /// The client's IP address, shown to the person.
    pub address: Option<Arc<str>>,
}

/// A one-time link, for the first owner to set up the server or for a person to choose a password.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invitation {
    /// The keyed hash of the link's secret.
    pub secret: SecretHash,
    /// The person who chooses a password with this link; `None` creates the first owner.
    pub person: Option<PersonId>,
    /// When the link was created.
    pub created_at: At,
    /// When the link expires.
    pub expires_at: At,
}

/// Additional data of an API token. It is a separate row, because the layout of the token's row was already fixed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenUse {
    pub token: ApiTokenId,
    /// Who created the token, if known.
    pub created_by: Option<Actor>,
    /// The last recorded use.
    pub used_at: Option<At>,
}
