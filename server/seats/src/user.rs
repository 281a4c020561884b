//! Verifies the user's token for an acquire: a user token of this cluster, or a token of an identity provider. The
//! ledger only gets the user, never the token.

use std::fmt::Display;

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::people::{EMAIL_CHARS_MAX, IdentityProvider, Person, User};
use ledger::time::Span;
use trust::{UserTokenError, is_artefact};
use usher_api::Api;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_node::signer::point;
use usher_people::accounts::user_tokens::person_who_may_sign_in;
use usher_people::identity::issuer::is_issuer;
use usher_people::identity::jwt::{Claims, Expected, Refused, Unverified};
use usher_people::identity::providers::NotVerified;
use usher_people::identity::resets::is_newer_than;
use usher_people::identity::verified_email::verified_email;
use usher_people::sign_up::registered::placeholder;

use crate::state::SeatsApi;

/// `Retry-After` when the identity provider does not respond.
const PROVIDER_COMES_IN: Span = Span::from_secs(10);

const PERSON_DISABLED: &str = "the person can no longer sign in here";

/// A user who was authenticated by a token.
#[derive(Debug, Clone)]
pub(crate) struct Authenticated {
    pub(crate) user: User,
    /// Whether the user's e-mail address is verified. A verified address is in lower case.
    pub(crate) has_address: bool,
    /// The groups in the token; `None` if the token has no groups claim.
    pub(crate) groups: Option<Vec<String>>,
}

/// A provider whose tokens are accepted for a license.
struct Accepted {
    provider: IdentityProvider,
    /// Whether the provider belongs to the license's customer, instead of serving everybody.
    is_customers: bool,
    groups_claim: Option<String>,
}

/// Verifies a token and returns its user. If no provider is accepted for the license, providers' tokens are ignored, so
/// that clients can already send them before an operator enables a provider.
pub(crate) async fn user_of(
    api: &SeatsApi,
    license: LicenseId,
    token: &str,
) -> Result<Option<Authenticated>, ApiError> {
    // A token of usher's own type is verified only with the cluster's key, never with a provider's keys.
    if is_artefact(token) {
        return person_of(api, license, token).await.map(Some);
    }
    // Catch up first, because this node may not know yet that a provider was removed or a person was disabled.
    api.cluster().barrier().await?;
    let accepted = api.cluster().ledger(|ledger| accepted_providers(ledger, license));
    if accepted.is_empty() {
        return Ok(None);
    }
    let token = Unverified::parse(token).map_err(|refused| refusal(&refused.into()))?;
    let mut failed = NotVerified::Refused(Refused::Issuer);
    for accepted in accepted.iter().filter(|it| is_issuer(&it.provider, token.issuer())) {
        let provider = &accepted.provider;
        let expected = Expected {
            provider,
            audience: provider.acquire_audience().map_or_default(|audience| &**audience),
            nonce: None,
            unix_ms: api.unix_ms(),
        };
        match api.providers.verify(provider, &token, &expected).await {
            Ok(claims) => {
                let groups = accepted.groups_claim.as_deref().and_then(|claim| token.groups(claim));
                return user(api, license, accepted, claims, groups).map(Some);
            }
            Err(error) => failed = error,
        }
    }
    Err(refusal(&failed))
}

/// The providers whose tokens are accepted for a license: first its customer's own, then those for everybody.
fn accepted_providers(ledger: &Ledger, license: LicenseId) -> Vec<Accepted> {
    let own = ledger
        .license(license)
        .into_iter()
        .flat_map(|license| ledger.providers_of(license.customer));
    let accepted = own
        .chain(ledger.providers_for_everybody())
        .filter(|provider| provider.acquire_audience().is_some());
    let with_scope = |provider: &IdentityProvider| Accepted {
        provider: provider.clone(),
        is_customers: ledger.provider_customer(provider.id).is_some(),
        groups_claim: ledger.groups_claim(provider.id).map(str::to_owned),
    };
    accepted.map(with_scope).collect()
}

/// Verifies a user token of this cluster, and returns the person's current data.
async fn person_of(api: &Api, license: LicenseId, token: &str) -> Result<Authenticated, ApiError> {
    let verify = || api.signer().verify_user(token, api.cluster().ledger(Ledger::at));
    let named = match verify() {
        // Another node may have just signed the token, and this node's cluster clock may lag. Catch up and verify
        // again.
        Err(UserTokenError::NotYet) => {
            api.cluster().barrier().await?;
            verify()
        }
        named => named,
    };
    let named = named.map_err(|error| invalid(&error))?;
    let person = match named.person.as_str().parse() {
        Ok(id) => person_who_may_sign_in(api, id, named.resets.map_or(0, Into::into)).await?,
        Err(_) => None,
    };
    // The token's time is rounded down to seconds, so compare with the end of that second.
    let made = point(named.issued_at).after(Span::from_ms(999));
    let person = person.filter(|person| !api.cluster().ledger(|ledger| is_newer_than(ledger, person, made)));
    let person = person.ok_or_else(|| invalid(&"the person can no longer sign in here, or their access was reset"))?;
    if !api.cluster().ledger(|ledger| may_use(ledger, &person, license)) {
        return Err(invalid(&"it belongs to a member of another customer"));
    }
    Ok(Authenticated {
        user: User {
            issuer: api.signer().cluster().as_str().into(),
            account: named.person.as_str().into(),
            email: Some(person.email),
            person: Some(person.id),
        },
        has_address: true,
        groups: None,
    })
}

fn invalid(why: &dyn Display) -> ApiError {
    ApiError::new(Code::TokenInvalid, format!("Invalid user token: {why}."))
}

/// Whether a person may use a license. Members may use their own customer's licenses. The vendor's staff may use all
/// licenses, for testing.
fn may_use(ledger: &Ledger, person: &Person, license: LicenseId) -> bool {
    let customer = ledger.license(license).map(|license| license.customer);
    person.role.customer().is_none_or(|own| Some(own) == customer)
}

/// Returns the user for a provider's verified token.
///
/// If the provider's account is linked to a person, that person's address is used. Otherwise the token's address counts
/// only if the provider has verified it.
///
/// The token is rejected if it belongs to a disabled person. That is the case if the account is linked to the person,
/// or if the verified address is the person's, or was the person's until they signed up with it. People of other
/// customers are ignored, because those customers' administrators can give them any address.
///
/// A customer controls the keys of its provider, and so can put any issuer into a token. Accounts of such a
/// provider are therefore never linked to people. The provider's id replaces the issuer, so that these accounts never
/// share a holder with another provider's accounts.
fn user(
    api: &Api,
    license: LicenseId,
    accepted: &Accepted,
    claims: Claims,
    groups: Option<Vec<String>>,
) -> Result<Authenticated, ApiError> {
    let Accepted {
        provider, is_customers, ..
    } = accepted;
    let subject = api.lookup().subject(provider.id, &claims.sub);
    let verified = verified_email(provider, &claims.profile);
    let (person, is_disabled) = api.cluster().ledger(|ledger| {
        let known = |person: Option<&Person>| person.filter(|person| may_use(ledger, person, license)).cloned();
        let by_account = known(
            ledger
                .identity(subject)
                .filter(|_| !is_customers)
                .and_then(|identity| ledger.person(identity.person)),
        );
        let by_address = known(verified.as_deref().and_then(|email| ledger.person_by_email(email)));
        let former = ledger.license(license).zip(verified.as_deref());
        let former = former.map(|(license, email)| placeholder(api.lookup(), license.customer, email));
        let by_former_address = known(former.and_then(|email| ledger.person_by_email(&email)));
        let people = [&by_account, &by_address, &by_former_address];
        let is_disabled = people.into_iter().flatten().any(|person| person.disabled_at.is_some());
        (by_account, is_disabled)
    });
    if is_disabled {
        return Err(invalid(&PERSON_DISABLED));
    }
    let address = person.as_ref().map(|person| person.email.clone());
    let address = address.or_else(|| verified.map(Into::into));
    let is_printable =
        |email: &String| (1..=EMAIL_CHARS_MAX).contains(&email.chars().count()) && !email.chars().any(char::is_control);
    let named = claims.profile.email.filter(is_printable).map(Into::into);
    Ok(Authenticated {
        has_address: address.is_some(),
        groups,
        user: User {
            issuer: if *is_customers {
                provider.id.to_string().into()
            } else {
                provider.issuer.clone()
            },
            account: claims.sub.into(),
            email: address.or(named),
            person: person.map(|person| person.id),
        },
    })
}

fn refusal(failed: &NotVerified) -> ApiError {
    match failed {
        NotVerified::Refused(why) => invalid(why),
        NotVerified::Unknown(_) => ApiError::new(
            Code::ProviderUnavailable,
            "The identity provider of the user's token does not respond, and its keys are not cached. Try again later.",
        )
        .retry_after(PROVIDER_COMES_IN),
    }
}
