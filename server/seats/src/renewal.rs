//! Where an expired license is renewed if its product has no renewal page. The ledger's results are hashed, so the
//! address is added here.

use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::outcome::Rejection;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_notices::mail::public_url;

/// The license's page in the portal. A site has none that could renew it: its licenses come from its vendor.
pub(crate) fn portal_url(ledger: &Ledger, license: LicenseId) -> Option<String> {
    let base = public_url(ledger);
    (ledger.site().is_none() && !base.is_empty()).then(|| format!("{base}/portal/licenses/{license}"))
}

/// The answer to a rejection. `license` is only called for an expired license.
pub(crate) fn refused(api: &Api, mut rejection: Rejection, license: impl Fn(&Ledger) -> Option<LicenseId>) -> ApiError {
    if let Rejection::LicenseExpired {
        renewal_url: url @ None,
        ..
    } = &mut rejection
    {
        let portal = api.cluster().ledger(|ledger| portal_url(ledger, license(ledger)?));
        *url = portal.map(Into::into);
    }
    rejection.into()
}
