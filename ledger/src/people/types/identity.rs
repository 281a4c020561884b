//! Identity providers and their users.
//!
//! A provider's client secret is encrypted with a key that the ledger does not have. The API verifies the provider's
//! tokens; the ledger stores only the results.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::footprint::text_bytes;
use crate::id::{CustomerId, PersonId, ProviderId, SessionNo, SubjectHash};
use crate::time::At;
use crate::version::Feature;

/// The maximum number of identity providers for everybody. Each has a button on the sign-in page.
pub const PROVIDERS_MAX: usize = 32;

/// The maximum number of identity providers for one customer.
pub const PROVIDERS_PER_CUSTOMER_MAX: usize = 4;

/// A provider's protocol.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ProviderKind {
    /// OpenID Connect with the issuer's discovery document.
    Oidc,
    /// OpenID Connect at Google.
    Google,
    /// GitHub's OAuth 2, which has no signed tokens: the account is read with the access token.
    GitHub,
    /// OpenID Connect at a provider whose administrators control the e-mail addresses of all accounts. These addresses
    /// therefore count as verified. Since cluster version 2.
    OidcWithTrustedEmail,
}

impl ProviderKind {
    pub(crate) const fn needs(self) -> Feature {
        match self {
            Self::Oidc | Self::Google | Self::GitHub => Feature::First,
            Self::OidcWithTrustedEmail => Feature::TrustedEmail,
        }
    }
}

/// An identity provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentityProvider {
    pub id: ProviderId,
    /// The provider's display name; unique.
    pub name: Arc<str>,
    /// The provider's protocol.
    pub kind: ProviderKind,
    /// The provider's URL, which is the issuer of its tokens. It never changes, because at another provider the same
    /// account ids would belong to other people.
    pub issuer: Arc<str>,
    /// The terms, which can be changed later.
    pub terms: ProviderTerms,
    /// The encrypted client secret.
    pub client_secret: Option<Arc<[u8]>>,
    /// When the provider was added.
    pub created_at: At,
    /// Starts at 1 and increases with each change.
    pub version: u32,
}

impl IdentityProvider {
    /// Whether people can sign in with it, which needs a client id.
    pub const fn signs_in(&self) -> bool {
        self.terms.client_id.is_some()
    }

    /// The audience of tokens that identify the user of an acquire, if the provider allows them.
    pub fn acquire_audience(&self) -> Option<&Arc<str>> {
        self.terms.audience.as_ref().filter(|_| self.terms.accept_on_acquire)
    }
}

/// The terms of an identity provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderTerms {
    /// The client id; without it people cannot sign in with this provider.
    pub client_id: Option<Arc<str>>,
    /// The scopes that a sign-in requests.
    pub scopes: Vec<Arc<str>>,
    /// Whether signing in creates a customer account for unknown users.
    pub self_registration: bool,
    /// Whether its tokens can identify the user of an acquire.
    pub accept_on_acquire: bool,
    /// The audience that a token must have to identify the user of an acquire.
    pub audience: Option<Arc<str>>,
    /// The provider's keys as a JSON web key set, if they cannot be fetched.
    pub keys: Option<Arc<str>>,
}

/// Further settings of a provider. The row exists only if the provider serves one customer or its tokens list groups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderScope {
    pub provider: ProviderId,
    /// The only customer whose acquires may use this provider's tokens. Nobody can sign in with such a provider.
    pub customer: Option<CustomerId>,
    /// The claim of the provider's tokens that lists the user's groups.
    pub groups_claim: Option<Arc<str>>,
}

/// A link between an account at a provider and a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// The keyed hash of provider and account.
    pub subject: SubjectHash,
    pub provider: ProviderId,
    pub person: PersonId,
    /// The account's id at the provider, which is never reused.
    pub account: Arc<str>,
    /// The verified address that the account and the person shared when they were linked.
    pub email: Arc<str>,
    /// When the account was linked to the person.
    pub linked_at: At,
}

/// A user of an identity provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    /// The issuer of the token.
    pub issuer: Arc<str>,
    /// The account's id at the issuer.
    pub account: Arc<str>,
    /// The e-mail address in the token, for display.
    pub email: Option<Arc<str>>,
    /// The linked person, if there is one.
    pub person: Option<PersonId>,
}

impl User {
    /// The memory that this user adds to a session.
    pub(crate) fn bytes(&self) -> u64 {
        160 + text_bytes([&self.issuer, &self.account].into_iter().chain(&self.email))
    }
}

/// The user of a live session, if a token verified one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionUser {
    pub session: SessionNo,
    pub user: Arc<User>,
}
