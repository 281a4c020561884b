//! The request headers of seat calls. Options are headers, because a server rejects unknown members in a body.

use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName};
use ledger::id::ActivationNo;
use ledger::time::At;
use percent_encoding::percent_decode;
use usher_api::http::extract::only;
use usher_api::http::machine::ActivationId;
use usher_api::http::problem::ApiError;
use usher_api::http::time::day_begins;
use usher_licenses::sharing::facts::fact;

use crate::activations::hardware::{Candidates, Reported};

const MACHINE: HeaderName = HeaderName::from_static("usher-machine");
const PROTOCOL: HeaderName = HeaderName::from_static("usher-protocol");
const HARDWARE: HeaderName = HeaderName::from_static("usher-hardware");
const CANDIDATES: HeaderName = HeaderName::from_static("usher-hardware-candidates");
const PRODUCT: HeaderName = HeaderName::from_static("usher-product");
const NONCE: HeaderName = HeaderName::from_static("usher-nonce");
const ALL_ACCOUNTS: HeaderName = HeaderName::from_static("usher-all-accounts");
const FROM_VARIABLES: HeaderName = HeaderName::from_static("usher-from-variables");
const RELEASED: HeaderName = HeaderName::from_static("usher-released");
const REPLACE: HeaderName = HeaderName::from_static("usher-replace");
const WAIT: HeaderName = HeaderName::from_static("usher-wait");
const RESUMES: HeaderName = HeaderName::from_static("usher-resumes");
const USER: HeaderName = HeaderName::from_static("usher-user");
const ACCOUNT: HeaderName = HeaderName::from_static("usher-account");
const PROJECT: HeaderName = HeaderName::from_static("usher-project");

/// The tokens that a client accepts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Protocol {
    /// Only the session token of at most 1 KiB. This is a plain client, which sends no `Usher-Protocol`.
    #[default]
    First,
    /// Also permits and the larger session token.
    Second,
}

impl Protocol {
    /// Converts the number in `Usher-Protocol`. Numbers above 2 include protocol 2, so they count as `Second`.
    pub(crate) fn numbered(number: Option<u32>) -> Self {
        if number >= Some(2) { Self::Second } else { Self::First }
    }

    pub(crate) fn read(headers: &HeaderMap) -> Result<Self, ApiError> {
        let number = |text: &str| {
            let is_number = text.len() <= 9 && text.bytes().all(|digit| digit.is_ascii_digit());
            text.parse().ok().filter(|_| is_number)
        };
        let expected = ("Usher-Protocol", "expected a number, such as 2");
        header(headers, &PROTOCOL, expected, number).map(Self::numbered)
    }
}

impl<S: Sync> FromRequestParts<S> for Protocol {
    type Rejection = ApiError;

    fn from_request_parts(parts: &mut Parts, _: &S) -> impl Future<Output = Result<Self, ApiError>> {
        std::future::ready(Self::read(&parts.headers))
    }
}

/// The headers of an acquire or a check.
#[allow(clippy::struct_excessive_bools, reason = "independent headers")]
pub(crate) struct ClientHeaders {
    /// The machine's hardware hash. A machine sends the same hash to every vendor, so it is never stored or logged.
    pub(crate) hardware_hash: Option<[u8; 64]>,
    pub(crate) protocol: Protocol,
    pub(crate) hardware: Option<Reported>,
    pub(crate) candidates: Candidates,
    /// The code of the application's product.
    pub(crate) product: Option<String>,
    /// A nonce that the permit repeats, so that the client can verify that the permit is fresh.
    pub(crate) nonce: Option<String>,
    /// Whether the permit is for all accounts of the machine.
    pub(crate) is_for_all_accounts: bool,
    /// Whether the request must fail if it cannot get a permit for all accounts. It is false for `keep`, which a client
    /// sends if its last permit was for all accounts; that client also accepts a session.
    pub(crate) needs_all_accounts: bool,
    /// Whether the fingerprint or the instance was set by an environment variable; `None` if the client does not say.
    pub(crate) is_from_variables: Option<bool>,
    /// When the application's build was released.
    pub(crate) released: Option<At>,
    /// The activation to end if no seat is free.
    pub(crate) replace: Option<ActivationNo>,
    /// Whether the request joins the queue if it cannot be granted now.
    pub(crate) may_wait: bool,
    /// Whether the application was paused until this request.
    pub(crate) resumes: bool,
    /// The user's name in the operating system.
    pub(crate) system_user: Option<Arc<str>>,
    /// The name of the process's account. Unlike `system_user`, it never comes from a variable, so seats are counted by
    /// it.
    pub(crate) account: Option<Arc<str>>,
    pub(crate) project: Option<Arc<str>>,
}

impl ClientHeaders {
    pub(crate) fn read(headers: &HeaderMap) -> Result<Self, ApiError> {
        let hardware_hash = |text: &str| text.as_bytes().try_into().ok().filter(|_| is_hex(text));
        let no_hardware_hash =
            "expected 64 lower-case hexadecimal digits; leave the header out if the machine has no hardware hash";
        let all_accounts = header(
            headers,
            &ALL_ACCOUNTS,
            ("Usher-All-Accounts", "expected true or keep"),
            |text| matches!(text, "true" | "keep").then_some(text == "true"),
        )?;
        Ok(Self {
            hardware_hash: header(headers, &MACHINE, ("Usher-Machine", no_hardware_hash), hardware_hash)?,
            protocol: Protocol::read(headers)?,
            hardware: header(
                headers,
                &HARDWARE,
                ("Usher-Hardware", Reported::EXPECTED),
                Reported::parse,
            )?,
            candidates: header(
                headers,
                &CANDIDATES,
                ("Usher-Hardware-Candidates", Candidates::EXPECTED),
                Candidates::parse,
            )?
            .unwrap_or_default(),
            product: claimed(headers, &PRODUCT)?.map(|code| code.to_string()),
            nonce: header(
                headers,
                &NONCE,
                ("Usher-Nonce", "expected 32 lower-case hexadecimal digits"),
                |text| (text.len() == 32 && is_hex(text)).then(|| text.to_owned()),
            )?,
            is_for_all_accounts: all_accounts.is_some(),
            needs_all_accounts: all_accounts == Some(true),
            is_from_variables: flag(headers, &FROM_VARIABLES, "Usher-From-Variables")?,
            released: header(
                headers,
                &RELEASED,
                ("Usher-Released", "expected a date such as 2027-03-01"),
                day_begins,
            )?,
            replace: header(
                headers,
                &REPLACE,
                ("Usher-Replace", ActivationId::EXPECTED),
                ActivationNo::from_name,
            )?,
            may_wait: flag(headers, &WAIT, "Usher-Wait")? == Some(true),
            resumes: flag(headers, &RESUMES, "Usher-Resumes")? == Some(true),
            system_user: claimed(headers, &USER)?,
            account: claimed(headers, &ACCOUNT)?,
            project: claimed(headers, &PROJECT)?,
        })
    }
}

fn header<T>(
    headers: &HeaderMap,
    name: &HeaderName,
    (field, expected): (&str, &str),
    parse: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, ApiError> {
    let parsed = only(headers, name)?.map(|value| value.to_str().ok().and_then(&parse));
    parsed
        .map(|value| value.ok_or_else(|| ApiError::field(field, expected)))
        .transpose()
}

fn flag(headers: &HeaderMap, name: &HeaderName, field: &str) -> Result<Option<bool>, ApiError> {
    header(headers, name, (field, "expected true or false"), |text| {
        text.parse().ok()
    })
}

/// Decodes a header with a percent-encoded name. The name is not verified.
fn claimed(headers: &HeaderMap, name: &HeaderName) -> Result<Option<Arc<str>>, ApiError> {
    Ok(only(headers, name)?.and_then(|value| fact(&percent_decode(value.as_bytes()).decode_utf8_lossy())))
}

fn is_hex(text: &str) -> bool {
    text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'))
}
