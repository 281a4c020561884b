//! OpenID Connect providers: their endpoints, their keys, and the accounts that sign in.
//!
//! Each node fetches this data itself and can lose it at any time. Keys are fetched again when they are old, or when a
//! token was signed by an unknown key, so that a provider can rotate its keys at any time.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use ledger::Ledger;
use ledger::id::ProviderId;
use ledger::people::{IdentityProvider, ProviderKind};
use serde::Deserialize;
use usher_api::Api;
use usher_node::email;
use usher_node::http_client::{Address, CallFailed, Credentials, Outgoing, read};

use super::cached::Cached;
use super::issuer::is_issuer;
use super::jwt::{Claims, Expected, Profile, Refused, Unverified};
use super::key_set::KeySet;
use super::verified_email::verified_email;

/// The path of a provider's discovery document, relative to its issuer.
pub(crate) const DISCOVERY: &str = "/.well-known/openid-configuration";

/// The cached data of all providers in use.
pub struct Providers {
    pub(super) outgoing: Outgoing,
    api: Api,
    /// The cached data of each provider, with the provider's version. After an operator changes a provider, its data is
    /// fetched again.
    known: Mutex<BTreeMap<ProviderId, Arc<Known>>>,
}

struct Known {
    version: u32,
    discovered: Cached<Discovered>,
    keys: Cached<KeySet>,
}

impl Known {
    fn new(provider: &IdentityProvider) -> Self {
        Self {
            version: provider.version,
            discovered: Cached::default(),
            keys: Cached::default(),
        }
    }
}

/// The fields of a provider's discovery document that usher uses.
#[derive(Debug)]
pub(crate) struct Discovered {
    authorization: Option<Address>,
    token: Option<Address>,
    userinfo: Option<Address>,
    keys: Address,
    /// Whether the provider's sign-in responses contain the issuer (RFC 9207).
    pub(crate) names_itself: bool,
    /// Whether the client secret is sent in the form instead of a header.
    secret_in_form: bool,
}

#[derive(Deserialize)]
struct Document {
    issuer: String,
    authorization_endpoint: Option<String>,
    token_endpoint: Option<String>,
    userinfo_endpoint: Option<String>,
    jwks_uri: String,
    #[serde(default)]
    authorization_response_iss_parameter_supported: bool,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
}

/// Why a token was not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotVerified {
    /// The token is invalid.
    #[error(transparent)]
    Refused(#[from] Refused),
    /// The token could not be checked, because the provider's keys are unavailable.
    #[error(transparent)]
    Unknown(#[from] CallFailed),
}

/// The token response of a provider.
#[derive(Deserialize)]
struct Tokens {
    id_token: Option<String>,
    access_token: Option<String>,
}

/// The parameters that a browser brought back from a provider, and those of the request.
pub(crate) struct Redeemed<'a> {
    pub(crate) code: &'a str,
    pub(crate) verifier: &'a str,
    pub(crate) redirect_uri: &'a str,
    pub(crate) nonce: &'a str,
    pub(crate) client_secret: Option<&'a str>,
}

/// An account at a provider.
#[derive(Debug)]
pub(crate) struct Account {
    /// The account's id at the provider.
    pub(crate) subject: String,
    pub(crate) name: Option<String>,
    /// The account's verified addresses in lower case, the primary one first.
    pub(crate) emails: Vec<String>,
    /// The account's primary address in lower case, verified or not. Only for the log and the audit log.
    pub(crate) claimed_email: Option<String>,
}

impl Providers {
    pub fn new(api: &Api) -> Self {
        Self {
            outgoing: Outgoing::default(),
            api: api.clone(),
            known: Mutex::default(),
        }
    }

    fn known(&self, provider: &IdentityProvider) -> Arc<Known> {
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = known
            .get(&provider.id)
            .filter(|known| known.version == provider.version)
        {
            return Arc::clone(known);
        }
        let fresh = Arc::new(Known::new(provider));
        known.insert(provider.id, Arc::clone(&fresh));
        fresh
    }

    fn now_ms(&self) -> u64 {
        self.api.boot_ms()
    }

    /// Fetches a document that a provider publishes.
    ///
    /// If a provider belongs to a customer, that customer controls its URLs and its DNS name, so these must not lead
    /// into the vendor's network. The exception is an IP address that an owner entered as the issuer. A site is not
    /// restricted, because its customers are its teams.
    async fn get(&self, provider: &IdentityProvider, address: &Address) -> Result<Vec<u8>, CallFailed> {
        let is_of_customer =
            |ledger: &Ledger| ledger.site().is_none() && ledger.provider_customer(provider.id).is_some();
        if self.api.cluster().ledger(is_of_customer) && !address.has_fixed_host_of(&Address::parse(&provider.issuer)?) {
            return self
                .outgoing
                .get_outside(address, &self.api.config().allowed_networks)
                .await;
        }
        self.outgoing.get(address, Credentials::Nothing).await
    }

    /// The provider's discovery document.
    pub(crate) async fn discovered(&self, provider: &IdentityProvider) -> Result<Arc<Discovered>, CallFailed> {
        self.discovered_by(&self.known(provider), provider).await
    }

    async fn discovered_by(&self, known: &Known, provider: &IdentityProvider) -> Result<Arc<Discovered>, CallFailed> {
        let fetch = || async {
            let issuer = Address::parse(&provider.issuer)?;
            let place = Address::parse(&format!("{}{DISCOVERY}", provider.issuer.trim_end_matches('/')))?;
            let document: Document = read(&place, &self.get(provider, &place).await?)?;
            Discovered::read(document, provider, &issuer, place.as_str())
        };
        known.discovered.get(|| self.now_ms(), fetch).await
    }

    async fn fetch_keys(&self, known: &Known, provider: &IdentityProvider) -> Result<KeySet, CallFailed> {
        let discovered = self.discovered_by(known, provider).await?;
        let text = self.get(provider, &discovered.keys).await?;
        KeySet::parse(&text).map_err(|error| CallFailed::Unreadable {
            url: discovered.keys.as_str().to_owned(),
            why: error.to_string(),
        })
    }

    /// Fetches the documents that the provider's enabled uses need, bypassing the cache. GitHub publishes no such
    /// documents.
    pub async fn check(&self, provider: &IdentityProvider) -> Result<(), CallFailed> {
        if provider.kind == ProviderKind::GitHub {
            return Ok(());
        }
        let fresh = Known::new(provider);
        if provider.signs_in() {
            let discovered = self.discovered_by(&fresh, provider).await?;
            discovered.authorization()?;
            discovered.token()?;
        }
        if provider.terms.keys.is_none() {
            self.fetch_keys(&fresh, provider).await?;
        }
        Ok(())
    }

    /// Verifies a token with the provider's pinned or published keys.
    pub async fn verify(
        &self,
        provider: &IdentityProvider,
        token: &Unverified<'_>,
        expected: &Expected<'_>,
    ) -> Result<Claims, NotVerified> {
        if let Some(pinned) = &provider.terms.keys {
            let keys = KeySet::parse(pinned.as_bytes()).map_err(|_| Refused::KeyUnknown)?;
            return Ok(token.verify(&keys, expected)?.clone());
        }
        let known = self.known(provider);
        let fetch = || self.fetch_keys(&known, provider);
        let keys = known.keys.get(|| self.now_ms(), fetch).await?;
        match token.verify(&keys, expected) {
            Err(Refused::KeyUnknown) => {
                let keys = known.keys.renewed(&keys, || self.now_ms(), fetch).await;
                Ok(token.verify(&keys, expected)?.clone())
            }
            verified => Ok(verified?.clone()),
        }
    }

    /// Exchanges the code that a browser brought back for the account.
    pub(crate) async fn redeem(
        &self,
        provider: &IdentityProvider,
        client_id: &str,
        redeemed: &Redeemed<'_>,
        unix_ms: u64,
    ) -> Result<Account, NotVerified> {
        let discovered = self.discovered(provider).await?;
        let tokens = self.tokens(&discovered, client_id, redeemed).await?;
        let id_token = tokens.id_token.as_deref().ok_or(Refused::Malformed)?;
        let token = Unverified::parse(id_token)?;
        let expected = Expected {
            provider,
            audience: client_id,
            nonce: Some(redeemed.nonce),
            unix_ms,
        };
        let claims = self.verify(provider, &token, &expected).await?;
        let profile = match (&discovered.userinfo, &tokens.access_token) {
            (Some(place), Some(access)) if claims.profile.email_verified.is_none() => {
                self.completed(claims.profile, place, access, &claims.sub).await?
            }
            _ => claims.profile,
        };
        Ok(Account {
            subject: claims.sub,
            emails: verified_email(provider, &profile).into_iter().collect(),
            claimed_email: profile.email.as_deref().and_then(email::parse),
            name: profile.name,
        })
    }

    async fn tokens(
        &self,
        discovered: &Discovered,
        client_id: &str,
        redeemed: &Redeemed<'_>,
    ) -> Result<Tokens, CallFailed> {
        let place = discovered.token()?;
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", redeemed.code),
            ("redirect_uri", redeemed.redirect_uri),
            ("code_verifier", redeemed.verifier),
        ];
        let shown = match redeemed.client_secret {
            Some(secret) if !discovered.secret_in_form => Credentials::Basic { id: client_id, secret },
            secret => {
                form.push(("client_id", client_id));
                form.extend(secret.map(|secret| ("client_secret", secret)));
                Credentials::Nothing
            }
        };
        self.outgoing.post_form(place, shown, &form).await
    }

    /// Completes a token's profile from the user-info endpoint. If that endpoint fails, the token's profile is used as
    /// long as it has an address.
    async fn completed(
        &self,
        claimed: Profile,
        place: &Address,
        access_token: &str,
        subject: &str,
    ) -> Result<Profile, NotVerified> {
        match self.profile(place, access_token, subject).await {
            Ok(info) if info.email.is_some() => Ok(Profile {
                domain_verified: claimed.domain_verified && info.email == claimed.email,
                hosted_domain: info.hosted_domain.or(claimed.hosted_domain),
                name: info.name.or(claimed.name),
                ..info
            }),
            Err(error) if claimed.email.is_none() => Err(error),
            Err(error) => {
                tracing::warn!(%error, "the identity provider's user-info endpoint is not usable");
                Ok(claimed)
            }
            Ok(_) => Ok(claimed),
        }
    }

    /// The profile from the user-info endpoint, if it belongs to the same account.
    async fn profile(&self, place: &Address, access_token: &str, subject: &str) -> Result<Profile, NotVerified> {
        #[derive(Deserialize)]
        struct UserInfo {
            sub: String,
            #[serde(flatten)]
            profile: Profile,
        }
        let info: UserInfo = self.outgoing.get_json(place, Credentials::Bearer(access_token)).await?;
        if info.sub == subject {
            Ok(info.profile)
        } else {
            Err(Refused::Subject.into())
        }
    }
}

impl Discovered {
    fn read(
        document: Document,
        provider: &IdentityProvider,
        issuer: &Address,
        place: &str,
    ) -> Result<Self, CallFailed> {
        if !is_issuer(provider, &document.issuer) {
            let why = format!("the document's issuer is {}, not {}", document.issuer, provider.issuer);
            return Err(CallFailed::Unreadable {
                url: place.to_owned(),
                why,
            });
        }
        let named = |text: &String| Address::parse(text)?.named_by(issuer);
        let optional = |text: &Option<String>| text.as_ref().map(named).transpose();
        let methods = document.token_endpoint_auth_methods_supported.unwrap_or_default();
        let offers = |method: &str| methods.iter().any(|offered| offered == method);
        Ok(Self {
            authorization: optional(&document.authorization_endpoint)?,
            token: optional(&document.token_endpoint)?,
            userinfo: optional(&document.userinfo_endpoint)?,
            keys: named(&document.jwks_uri)?,
            names_itself: document.authorization_response_iss_parameter_supported,
            secret_in_form: offers("client_secret_post") && !offers("client_secret_basic"),
        })
    }

    /// The address where the browser signs in.
    pub(crate) fn authorization(&self) -> Result<&Address, CallFailed> {
        self.authorization
            .as_ref()
            .ok_or_else(|| self.lacks("authorization_endpoint"))
    }

    fn token(&self) -> Result<&Address, CallFailed> {
        self.token.as_ref().ok_or_else(|| self.lacks("token_endpoint"))
    }

    fn lacks(&self, what: &str) -> CallFailed {
        CallFailed::Unreadable {
            url: self.keys.as_str().to_owned(),
            why: format!("the provider's discovery document has no {what}"),
        }
    }
}
