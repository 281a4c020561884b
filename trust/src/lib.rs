//! Certificates and tokens: signed by usher, verified by anyone who has the vendor's root keys.
//!
//! The format is defined in `docs/reference/tokens.md`. This crate handles keys, certificates and tokens in memory. It
//! must never open a file or socket, read a clock, use randomness or depend on the ledger. Server and clients use the
//! same code, so they cannot interpret the format differently.
//!
//! Reading order:
//!
//! 1. [`IssuerClaims`] and [`SessionClaims`] are the signed contents, and `jws` is their encoding.
//! 2. [`verify_session`] verifies a token and its chain, starting from the root.
//! 3. [`issue_certificate`] and [`SessionSigner`] create certificates and tokens.
//! 4. [`PermitClaims`], [`EndlessClaims`] and [`verify_permit`] are the counterparts for activations.
//! 5. [`UserClaims`] are separate: only the cluster that signed them reads them.
//! 6. `site` has the files between a vendor and a site, such as [`GrantClaims`]. Clients never see them.
//!
//! `trust/tests/vectors` contains artefacts with the expected result, for SDKs in other languages.

#![warn(missing_docs)]

mod audit;
mod base64url;
mod chain;
mod endless;
mod fingerprint;
mod hardware;
mod issue;
mod issuer;
mod json;
mod jws;
mod key;
mod key_pair;
mod name;
mod permit;
mod root_key_file;
mod roots;
mod session;
mod session_use;
mod site;
mod time;
mod user;
mod verify_error;
mod verify_permit;

pub use audit::{AuditPage, TreeHead};
pub use chain::{
    Expectations, VerifiedChain, VerifiedSession, read_session_signed_by, read_session_unverified, verify_chain,
    verify_chain_undated, verify_session,
};
pub use endless::EndlessClaims;
pub use fingerprint::{FingerprintHash, ParseFingerprintError};
pub use hardware::{bound_hardware, chosen_part, is_same_machine};
pub use issue::{SessionSigner, SignError, issue_certificate, issue_endless_certificate, sign_session};
pub use issuer::{IssuerClaims, IssuerLimits, LimitExceeded};
pub use json::JsonError;
pub use jws::{ARTEFACT_BYTES_MAX, GRANT_BYTES_MAX, SESSION_TOKEN_BYTES_MAX, TooLong, is_artefact};
pub use key::{KeyId, ParseKeyIdError, PublicKey, PublicKeyError, SigningKey};
pub use name::{
    ActivationName, ClusterId, CustomerId, LicenseId, NameError, PersonId, PlanCode, ProductCode, SessionName,
};
pub use permit::{PermitClaims, PermitFault};
pub use root_key_file::{RootKeyFile, RootKeyFileError};
pub use roots::{RootSet, RootSetError};
pub use session::{EntitlementValue, LicenseDates, OfflineMode, SessionClaims, SessionFault};
pub use session_use::SessionUse;
pub use site::{
    ActivationDay, AuditHash, ClosedPeriod, Continuation, CountedPeriod, GRANT_LICENSES_MAX, GrantClaims,
    GrantedActivation, GrantedAddition, GrantedCount, GrantedCounts, GrantedFeature, GrantedLicense, GrantedTopUp,
    GrantedUnit, GrantedUnits, Holder, LaterPart, LicenseUsage, MeterLimit, MeterPeriod, PeriodStart, ReportedCount,
    RequestClaims, SiteFileError, SiteState, UnitDay, UsageClaims, UsedDays, UsedHour, VerifiedGrant, issue_grant,
    read_grant_unverified, root_of_grant, sign_request, sign_usage, site_file_kind, verify_grant, verify_request,
    verify_usage,
};
pub use time::{CLOCK_TOLERANCE, PathLength, Seconds, Seq, UnixSeconds};
pub use user::{UserClaims, UserTokenError, sign_user, verify_user};
pub use verify_error::{Artefact, Part, VerifyError};
pub use verify_permit::{
    PermitExpectations, is_permit_signed_by, read_permit_unverified, verify_endless_certificate, verify_permit,
};
