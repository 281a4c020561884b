//! The errors in the OpenAPI document: all codes with their meanings, and which of them each operation can return.

use std::fmt::Write as _;

use usher_api::http::code::Code;
use usher_api::http::problem::{PROBLEM_JSON, Problem};
use utoipa::ToSchema;
use utoipa::openapi::header::HeaderBuilder;
use utoipa::openapi::response::{Response, ResponseBuilder};
use utoipa::openapi::{ContentBuilder, ObjectBuilder, Ref, RefOr, Type};

/// The codes with their meanings, one paragraph each.
pub(super) fn codes_schema() -> RefOr<utoipa::openapi::Schema> {
    let mut description = "The error code. Codes are permanent: match on them, never on texts.\n".to_owned();
    for code in Code::ALL {
        write!(
            description,
            "\n- `{}` ({}):{}",
            code.name(),
            code.status().as_u16(),
            code.meaning()
        )
        .expect("writing to a String cannot fail");
    }
    ObjectBuilder::new()
        .schema_type(Type::String)
        .description(Some(description))
        .enum_values(Some(Code::ALL.iter().map(|code| code.name())))
        .into()
}

/// The error codes that an operation can return.
pub(super) fn codes(path: &str, method: &str, guarded: bool, has_body: bool) -> Vec<Code> {
    let mut codes = vec![
        Code::InvalidRequest,
        Code::Overloaded,
        Code::NoLeader,
        Code::NodeSealed,
        Code::Internal,
    ];
    if guarded {
        codes.extend([Code::Unauthenticated, Code::Forbidden, Code::RateLimited]);
    }
    if method != "get" || has_body {
        codes.push(Code::OutcomeUnknown);
    }
    codes.extend_from_slice(match path.rsplit('/').next().unwrap_or_default() {
        "webhook" => &[Code::Conflict],
        last if last == "offer" || path.contains("/billing/") => &[
            Code::NotFound,
            Code::LicenseNotFound,
            Code::Conflict,
            Code::AlreadyExists,
            Code::RequestIdReused,
            Code::RequestTooLate,
            Code::StripeRefused,
            Code::StripeUnavailable,
        ],
        "acquire" => &[
            Code::LicenseNotFound,
            Code::SeatLimitReached,
            Code::GhostLimitReached,
            Code::HolderLimitReached,
            Code::SeatNotAssigned,
            Code::LicenseExpired,
            Code::LicenseNotStarted,
            Code::LicenseSuspended,
            Code::LicenseRevoked,
            Code::SessionExpired,
            Code::SessionRevoked,
            Code::SessionReleased,
            Code::RequestIdReused,
            Code::RequestTooLate,
            Code::UserRequired,
            Code::TokenInvalid,
            Code::RateLimited,
            Code::ProviderUnavailable,
            Code::CertificateExpired,
            Code::RecentlyRestored,
            Code::NoLicensesYet,
        ],
        "check" => &[Code::LicenseNotFound, Code::RateLimited, Code::NoLicensesYet],
        "borrow" => BORROW,
        "return" => &[Code::SessionNotFound],
        "export" => &[Code::Conflict],
        "renewals" => &[Code::Forbidden, Code::Conflict, Code::RateLimited],
        "start" => &[Code::NotFound],
        "user-tokens" if !guarded => &[Code::TokenInvalid, Code::Forbidden, Code::RateLimited],
        "heartbeat" => &[
            Code::SessionNotFound,
            Code::SessionExpired,
            Code::SessionRevoked,
            Code::SessionReleased,
            Code::LicenseExpired,
            Code::LicenseNotStarted,
            Code::LicenseSuspended,
            Code::LicenseRevoked,
            Code::CertificateExpired,
            Code::RecentlyRestored,
        ],
        "heartbeats" => &[Code::CertificateExpired],
        "release" => &[Code::RequestTooLate],
        "explain" => &[Code::NotFound, Code::RateLimited],
        "logins" if method == "post" => &[
            Code::SignInRefused,
            Code::TotpRequired,
            Code::Forbidden,
            Code::RateLimited,
            Code::RequestTooLate,
        ],
        "preview" => &[Code::InvitationInvalid, Code::RateLimited],
        "password-reset" if method == "post" => &[Code::Forbidden, Code::RateLimited],
        "sign-up" if method == "post" => &[Code::Forbidden, Code::RateLimited, Code::Conflict, Code::RequestTooLate],
        "setup" | "finish" if !guarded => &[
            Code::InvitationInvalid,
            Code::Forbidden,
            Code::RateLimited,
            Code::AlreadyExists,
            Code::Conflict,
            Code::RequestIdReused,
            Code::RequestTooLate,
        ],
        _ if guarded => admin_codes(path, method),
        _ => &[],
    });
    codes
}

const BORROW: &[Code] = &[
    Code::LicenseNotFound,
    Code::SeatLimitReached,
    Code::GhostLimitReached,
    Code::HolderLimitReached,
    Code::LicenseExpired,
    Code::LicenseNotStarted,
    Code::LicenseSuspended,
    Code::LicenseRevoked,
    Code::Conflict,
    Code::RequestIdReused,
    Code::RequestTooLate,
    Code::CertificateExpired,
];

fn admin_codes(path: &str, method: &str) -> &'static [Code] {
    const CHANGE: &[Code] = &[
        Code::Conflict,
        Code::AlreadyExists,
        Code::RequestIdReused,
        Code::RequestTooLate,
    ];
    let named = path.contains('{');
    match (method, named) {
        ("get", false) => &[],
        ("get", true) if path.contains("/licenses/") => &[Code::LicenseNotFound],
        ("get", true) if path.contains("/sessions/") => &[Code::SessionNotFound],
        ("get", true) => &[Code::NotFound],
        (_, true) if path.ends_with("/assign") => &[
            Code::LicenseNotFound,
            Code::SeatsAllAssigned,
            Code::AlreadyExists,
            Code::Conflict,
            Code::RequestIdReused,
            Code::RequestTooLate,
        ],
        (_, true) if path.ends_with("/unassign") => &[
            Code::LicenseNotFound,
            Code::NotFound,
            Code::Conflict,
            Code::RequestIdReused,
            Code::RequestTooLate,
        ],
        (_, true) if path.contains("/licenses/") => &[
            Code::LicenseNotFound,
            Code::Conflict,
            Code::RequestIdReused,
            Code::RequestTooLate,
        ],
        (_, true) if path.contains("/sessions/") => &[
            Code::Conflict,
            Code::SessionNotFound,
            Code::SessionExpired,
            Code::SessionRevoked,
            Code::SessionReleased,
            Code::RequestIdReused,
            Code::RequestTooLate,
        ],
        (_, true) => &[
            Code::NotFound,
            Code::Conflict,
            Code::AlreadyExists,
            Code::RequestIdReused,
            Code::RequestTooLate,
        ],
        (_, false) => CHANGE,
    }
}

pub(super) fn problem(codes: &[Code]) -> Response {
    let mut description = String::new();
    for code in codes {
        let comma = if description.is_empty() { "" } else { ", " };
        write!(description, "{comma}`{}`", code.name()).expect("writing to a String cannot fail");
    }
    let body = ContentBuilder::new()
        .schema(Some(Ref::from_schema_name(Problem::name())))
        .build();
    let response = ResponseBuilder::new()
        .description(description)
        .content(PROBLEM_JSON, body);
    let seconds = HeaderBuilder::new()
        .schema(Some(ObjectBuilder::new().schema_type(Type::Integer)))
        .description(Some("Seconds to wait before a retry."));
    if codes.iter().any(|code| retries(*code)) {
        response.header("Retry-After", seconds.build()).build()
    } else {
        response.build()
    }
}

/// Whether errors with this code have a `Retry-After` header.
fn retries(code: Code) -> bool {
    matches!(
        code,
        Code::SeatLimitReached
            | Code::GhostLimitReached
            | Code::HolderLimitReached
            | Code::RateLimited
            | Code::NoLeader
            | Code::Overloaded
            | Code::OutcomeUnknown
            | Code::ProviderUnavailable
            | Code::StripeUnavailable
            | Code::CertificateExpired
            | Code::RecentlyRestored
            | Code::NoLicensesYet
            | Code::NodeSealed
    )
}
