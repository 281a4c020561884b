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
    /// OpenID Connect at a provider whose administrators are responsible for the addresses of all accounts, so that they
    /// count as verified. Since cluster version 2.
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
    /// Its name for people; unique.
    pub name: Arc<str>,
    /// Its protocol.
    pub kind: ProviderKind,
    /// Its URL, which is the issuer of its tokens. It never changes, because account ids of another provider would
    /// belong to other people.
    pub issuer: Arc<str>,
    /// The terms, which can be changed later.
    pub terms: ProviderTerms,
    /// The encrypted client secret.
    pub client_secret: Option<Arc<[u8]>>,
    /// When it was added.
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
    /// The audience of such tokens.
    pub audience: Option<Arc<str>>,
    /// Its keys as a JSON web key set, if they cannot be fetched.
    pub keys: Option<Arc<str>>,
}

/// The row of a provider that serves one customer or states groups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderScope {
    pub provider: ProviderId,
    /// The customer on whose acquires alone it is accepted. Such a provider signs nobody in.
    pub customer: Option<CustomerId>,
    /// The claim of its tokens that lists the user's groups.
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
    /// The verified address that both had when they were linked.
    pub email: Arc<str>,
    /// When they were linked.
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
    /// Its memory as the user of a session.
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
