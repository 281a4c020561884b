//! The three files that travel between a vendor and a site: the request, the grant and the usage report.
//!
//! Each file is a few words separated by whitespace. The last word is a JWS, and the words before it are the key or
//! certificates that verify it. Unknown claims are rejected.

mod claims;
mod error;
mod grant;
mod granted_license;
mod granted_units;
mod meters;
mod request;
mod self_signed;
mod usage;

pub use claims::{AuditHash, SiteState};
pub use error::SiteFileError;
pub use grant::{
    GRANT_LICENSES_MAX, GrantClaims, LaterPart, VerifiedGrant, issue_grant, read_grant_unverified, root_of_grant,
    verify_grant,
};
pub use granted_license::{GrantedActivation, GrantedAddition, GrantedLicense, Holder};
pub use granted_units::{GrantedFeature, GrantedUnit, GrantedUnits};
pub use meters::{
    ClosedPeriod, CountedPeriod, GrantedCount, GrantedCounts, GrantedTopUp, MeterLimit, MeterPeriod, PeriodStart,
    ReportedCount,
};
pub use request::{Continuation, RequestClaims, sign_request, verify_request};
pub use usage::{ActivationDay, LicenseUsage, UnitDay, UsageClaims, UsedDays, UsedHour, sign_usage, verify_usage};

use crate::jws::Unverified;
use crate::verify_error::Artefact;

/// Which of the three files a text claims to be. Nothing is verified.
pub fn site_file_kind(file: &str) -> Option<Artefact> {
    let last = file.split_ascii_whitespace().next_back()?;
    [Artefact::Request, Artefact::Grant, Artefact::Usage]
        .into_iter()
        .find(|kind| Unverified::parse(last, *kind).is_ok())
}
