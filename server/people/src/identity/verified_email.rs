//! Which e-mail addresses an identity provider vouches for.

use ledger::people::{IdentityProvider, ProviderKind};
use usher_node::email;

use super::issuer::is_google;
use super::jwt::Profile;

/// The domains whose mailboxes are Google's own.
const GOOGLE_MAIL: [&str; 2] = ["@gmail.com", "@googlemail.com"];

/// Returns the account's address in lower case, if the provider has verified it. Google accounts can also have
/// addresses at other domains, which may have changed hands since. So Google is trusted only for its own mailboxes and
/// those of Google Workspace.
pub fn verified_email(provider: &IdentityProvider, profile: &Profile) -> Option<String> {
    let email = email::parse(profile.email.as_deref()?)?;
    let is_trusted = provider.kind == ProviderKind::OidcWithTrustedEmail;
    let is_verified = is_trusted || profile.email_verified.unwrap_or(profile.domain_verified);
    let is_hosted = || profile.hosted_domain.is_some() || GOOGLE_MAIL.iter().any(|domain| email.ends_with(domain));
    (is_verified && (!is_google(provider) || is_hosted())).then_some(email)
}
