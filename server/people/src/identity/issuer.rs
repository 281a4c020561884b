//! The issuers of identity providers.

use ledger::people::{IdentityProvider, ProviderKind};

/// Google's issuer.
pub(crate) const GOOGLE: &str = "https://accounts.google.com";

/// Whether a provider is Google, whichever way it was configured.
pub(super) fn is_google(provider: &IdentityProvider) -> bool {
    provider.kind == ProviderKind::Google || &*provider.issuer == GOOGLE
}

/// Whether a token or a response names this provider as its issuer. Google's tokens can leave out `https://`. A slash at
/// the end makes no difference: Auth0 writes one, and people leave it out.
pub fn is_issuer(provider: &IdentityProvider, issuer: &str) -> bool {
    let (own, named) = (provider.issuer.trim_end_matches('/'), issuer.trim_end_matches('/'));
    own == named || (is_google(provider) && own.split_once("://").is_some_and(|(_, host)| host == named))
}
