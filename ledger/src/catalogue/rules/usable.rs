//! Whether a license is usable, and the reason if not.

use crate::catalogue::{LicenseStatus, ResolvedLicense};
use crate::outcome::Rejection;
use crate::time::At;

/// Rejects a license that is revoked, suspended, expired or not started. An operator's decision takes precedence over
/// the dates.
pub(crate) fn check_usable(terms: ResolvedLicense<'_>, at: At) -> Result<(), Rejection> {
    let license = terms.license;
    let renewal_url = || terms.product.renewal_url.clone();
    match &license.status {
        LicenseStatus::Revoked { reason } => {
            return Err(Rejection::LicenseRevoked {
                reason: reason.clone(),
                renewal_url: renewal_url(),
            });
        }
        LicenseStatus::Suspended { reason } => {
            return Err(Rejection::LicenseSuspended {
                reason: reason.clone(),
                renewal_url: renewal_url(),
            });
        }
        LicenseStatus::Active => {}
    }
    if let Some(expired_at) = license.expires_at.filter(|end| end.after(terms.dates.late) <= at) {
        return Err(Rejection::LicenseExpired {
            expired_at,
            renewal_url: renewal_url(),
        });
    }
    if license.starts_at > at {
        return Err(Rejection::LicenseNotStarted {
            starts_at: license.starts_at,
            renewal_url: renewal_url(),
        });
    }
    Ok(())
}
