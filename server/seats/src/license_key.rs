//! Finds the license of a key, and explains a key that no license has.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::{LicenseId, SecretHash};
use ledger::outcome::Kind;
use pasted::{Fault, LicenseKey};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;

use crate::after_recovery::if_empty;

pub(crate) async fn license_of(api: &Api, source: Source, key: &LicenseKey) -> Result<LicenseId, ApiError> {
    let hash = api.lookup().license_key(key.reveal());
    read_license(api, source, (key, &hash), |_, license| license.id).await
}

/// Finds the license of a key, and reads what the caller needs under the same lock.
pub(crate) async fn read_license<T>(
    api: &Api,
    source: Source,
    (key, hash): (&LicenseKey, &SecretHash),
    read: impl Fn(&Ledger, &License) -> T,
) -> Result<T, ApiError> {
    let look = |ledger: &Ledger| {
        let license = ledger.license_by_key(hash)?;
        Some((!ledger.is_at_site(license.id)).then(|| read(ledger, license)))
    };
    let found = source.find(api, look).await?.ok_or_else(|| {
        api.metrics().unknown_license_key();
        if_empty(api).unwrap_or_else(|| unknown(api, key.reveal()))
    })?;
    found.ok_or_else(|| {
        let detail =
            "This license is used on your organization's own server. Ask your administrator for its URL and a key.";
        ApiError::new(Code::LicenseNotFound, detail)
    })
}

/// The error for a key that no license has.
///
/// The error is `INVALID_REQUEST` only if the key looks like a mistyped usher key. Applications keep their offline
/// token after that error, which would be wrong for an imported key that was replaced.
fn unknown(api: &Api, key: &str) -> ApiError {
    let Err(fault) = LicenseKey::parse(key) else {
        return not_found(Kind::License);
    };
    if LicenseKey::is_doubled(key) {
        return ApiError::field("license_key", "this is the same key twice; paste it once");
    }
    let (prefix, body) = key.split_once('-').unwrap_or((key, ""));
    let is_cut_off =
        body.split('-').all(|group| group.len() <= 5) && body.rsplit('-').skip(1).all(|group| group.len() == 5);
    let is_similar = is_cut_off || matches!(fault, Fault::Mistyped | Fault::Incomplete { found: 29 | 31 });
    // If only the prefix is mistyped, the check digits match once a known prefix is substituted.
    let is_damaged = |known: &str| {
        (is_similar && known.eq_ignore_ascii_case(prefix))
            || (fault == Fault::Mistyped && LicenseKey::parse(&format!("{known}-{body}")).is_ok())
    };
    let is_invalid = |ledger: &Ledger| ledger.products(None).any(|product| is_damaged(&product.key_prefix));
    if api.cluster().ledger(is_invalid) {
        return ApiError::field("license_key", fault.to_string());
    }
    let detail = "No license has this key. Copy it again, with its upper and lower case, spaces and dashes.";
    ApiError::new(Code::LicenseNotFound, detail)
}
