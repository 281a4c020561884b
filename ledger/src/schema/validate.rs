//! The limits of all values in commands. The API validates its input too, but these checks are the authority, because a
//! value that passes them stays in the ledger. Rejections use the API's field names.

use std::ops::RangeInclusive;

use crate::catalogue::{Entitlement, Entitlements, PlanTerms, TokenLimits, json_bytes};
use crate::history::{History, RETENTION_DAYS_MAX};
use crate::outcome::Rejection;
use crate::people::{EMAIL_CHARS_MAX, ProviderTerms, User, is_email};
use crate::sale::Purchases;
use crate::seat::{ClientInfo, heartbeat_max};
use crate::time::{At, Span};

/// The maximum for seats, for overage and for the limit of offline apps.
pub(crate) const SEATS_MAX: u32 = Purchases::SEATS_MAX;
const SESSIONS_PER_HOLDER_MAX: u32 = 10_000;
const TTL_MIN: Span = Span::from_secs(2);
const TTL_MAX: Span = Span::from_secs(30 * 86_400);
const HEARTBEAT_MIN: Span = Span::from_ms(500);
const GRACE_MAX: Span = Span::from_secs(90 * 86_400);
const CODE_CHARS_MAX: usize = 63;
const TEXT_CHARS_MAX: usize = 200;
const CLIENT_CHARS_MAX: usize = 128;
const KEY_HINT_CHARS_MAX: usize = 16;
const HOST_CHARS_MAX: usize = 253;
const PASSWORD_HASH_CHARS_MAX: usize = 256;
const ENCRYPTED_TOTP_BYTES_MAX: usize = 128;
const ENCRYPTED_SECRET_BYTES_MAX: usize = 1_024;
const ACCOUNT_CHARS_MAX: usize = 255;
const SCOPES_MAX: usize = 16;
const SCOPE_CHARS_MAX: usize = 128;
const KEYS_BYTES_MAX: usize = 32 * 1_024;

/// The end of the year 9999: the last date in RFC 3339 format.
const AT_MAX: At = At::from_ms(253_402_300_799_999);

type Checked = Result<(), Rejection>;

pub(crate) fn invalid(field: &str, problem: String) -> Rejection {
    Rejection::InvalidField {
        field: field.into(),
        problem: problem.into(),
    }
}

fn check(holds: bool, field: &str, problem: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { Err(invalid(field, problem())) }
}

/// Validates an optional value.
pub(crate) fn optional<T: ?Sized>(value: Option<&T>, check: impl FnOnce(&T) -> Checked) -> Checked {
    value.map_or(Ok(()), check)
}

fn is_plain(text: &str, chars: RangeInclusive<usize>) -> bool {
    // Fast path for ASCII: every node checks six texts for each acquire.
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        return chars.contains(&text.len());
    }
    chars.contains(&text.chars().count()) && !text.chars().any(char::is_control)
}

/// A display text.
pub(crate) fn text(field: &str, text: &str) -> Checked {
    bounded_text(field, text, TEXT_CHARS_MAX)
}

pub(crate) fn bounded_text(field: &str, text: &str, max: usize) -> Checked {
    check(is_plain(text, 1..=max), field, || {
        format!(
            "give 1 to {max} characters without control characters; this has {}",
            text.chars().count()
        )
    })
}

/// An operator's reason for an action.
pub(crate) fn reason(reason: &str) -> Checked {
    text("reason", reason)
}

/// The code of a product or plan.
pub(crate) fn code(code: &str) -> Checked {
    let is_alphanumeric = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let mut bytes = code.bytes();
    let holds = bytes.next().is_some_and(is_alphanumeric)
        && bytes.all(|byte| is_alphanumeric(byte) || byte == b'-')
        && code.len() <= CODE_CHARS_MAX;
    check(holds, "code", || {
        format!("give 1 to {CODE_CHARS_MAX} of a-z 0-9 and -, not beginning with -, such as coditect-pro")
    })
}

/// The prefix of license keys.
pub(crate) fn key_prefix(prefix: &str) -> Checked {
    let mut bytes = prefix.bytes();
    let holds = bytes.next().is_some_and(|byte| byte.is_ascii_uppercase())
        && bytes.all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
        && (2..=16).contains(&prefix.len());
    check(holds, "key_prefix", || {
        "give 2 to 16 of A-Z 0-9, beginning with a letter, such as CODITECT".to_owned()
    })
}

/// The last characters of a license key, for recognising it.
pub(crate) fn key_hint(hint: &str) -> Checked {
    bounded_text("key_hint", hint, KEY_HINT_CHARS_MAX)
}

/// The URL where customers renew.
pub(crate) fn renewal_url(url: &str) -> Checked {
    check(is_url(url, &["https://"]), "renewal_url", || {
        format!("give an https:// address of at most {TEXT_CHARS_MAX} characters without spaces")
    })
}

/// A colour in CSS notation.
pub(crate) fn colour(colour: &str) -> Checked {
    let digits = colour.strip_prefix('#').unwrap_or_default();
    let is_digit = |byte: u8| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte);
    check(digits.len() == 6 && digits.bytes().all(is_digit), "colour", || {
        "give # and six of 0-9 a-f, such as #0b7a5e".to_owned()
    })
}

/// The vendor's support contact.
pub(crate) fn support(contact: &str) -> Checked {
    let holds = is_url(contact, &["https://"]) || email(contact).is_ok();
    check(holds, "support", || {
        "give an e-mail address or an https:// address".to_owned()
    })
}

/// The URL of a node's API. Plain http is only for a single node on one machine, which the API checks.
pub(crate) fn api_url(url: &str) -> Checked {
    check(is_url(url, &["https://", "http://"]), "api_url", || {
        format!("give an https:// or http:// address of at most {TEXT_CHARS_MAX} characters without spaces")
    })
}

fn is_url(url: &str, schemes: &[&str]) -> bool {
    let rest = schemes.iter().find_map(|scheme| url.strip_prefix(scheme));
    rest.is_some_and(|rest| {
        rest.bytes()
            .next()
            .is_some_and(|byte| byte.is_ascii_alphanumeric() || byte == b'[')
    }) && url.len() <= TEXT_CHARS_MAX
        && url.bytes().all(|byte| byte.is_ascii_graphic())
}

/// A node's address for peers.
pub(crate) fn peer_address(address: &str) -> Checked {
    let holds = address.rsplit_once(':').is_some_and(|(host, port)| {
        (1..=HOST_CHARS_MAX).contains(&host.len())
            && host.bytes().all(|byte| byte.is_ascii_graphic())
            && port.parse::<u16>().is_ok_and(|port| port != 0)
    });
    check(holds, "peer_address", || {
        "give host:port, such as 10.0.0.1:7443 or node-1.example:7443".to_owned()
    })
}

/// A customer's address.
pub(crate) fn email(email: &str) -> Checked {
    check(is_email(email), "email", || {
        format!("give one address such as ann@example.com, of at most {EMAIL_CHARS_MAX} characters")
    })
}

/// The address with which a person signs in. The API converts it to lower case, so that spellings do not differ.
pub(crate) fn sign_in_email(address: &str) -> Checked {
    email(address)?;
    let is_lower = !address.bytes().any(|byte| byte.is_ascii_uppercase());
    check(is_lower, "email", || "give it in lower case".to_owned())
}

/// The rejection for an address that differs from the invited person's.
pub(crate) fn another_email() -> Rejection {
    invalid(
        "email",
        "the link is for another address; leave this one out".to_owned(),
    )
}

/// A password's hash. Only its size is checked here; the API creates it.
pub(crate) fn password(hash: &str) -> Checked {
    let holds = hash.starts_with("$argon2id$") && is_plain(hash, 1..=PASSWORD_HASH_CHARS_MAX);
    check(holds, "password", || "give an argon2id hash".to_owned())
}

/// The encrypted secret of a second factor.
pub(crate) fn encrypted_totp(encrypted: &[u8]) -> Checked {
    check(
        (1..=ENCRYPTED_TOTP_BYTES_MAX).contains(&encrypted.len()),
        "totp",
        || format!("give 1 to {ENCRYPTED_TOTP_BYTES_MAX} bytes"),
    )
}

/// The URL of an identity provider. Plain http is only for providers on the same machine, which the API checks.
pub(crate) fn issuer(url: &str) -> Checked {
    check(is_url(url, &["https://", "http://"]), "issuer", || {
        format!("give an https:// address of at most {TEXT_CHARS_MAX} characters without spaces")
    })
}

/// The terms of an identity provider, each checked separately.
pub(crate) fn provider_terms(terms: &ProviderTerms) -> Checked {
    optional(terms.client_id.as_deref(), |id| text("client_id", id))?;
    optional(terms.audience.as_deref(), |audience| text("audience", audience))?;
    // RFC 6749, section 3.3.
    let is_scope_byte = |byte: u8| byte.is_ascii_graphic() && !matches!(byte, b'"' | b'\\');
    let is_scope = |scope: &str| (1..=SCOPE_CHARS_MAX).contains(&scope.len()) && scope.bytes().all(is_scope_byte);
    let holds = terms.scopes.len() <= SCOPES_MAX && terms.scopes.iter().all(|scope| is_scope(scope));
    check(holds, "scopes", || {
        format!("give at most {SCOPES_MAX}, each of 1 to {SCOPE_CHARS_MAX} visible characters, such as openid")
    })?;
    optional(terms.keys.as_deref(), |keys| {
        check((1..=KEYS_BYTES_MAX).contains(&keys.len()), "keys", || {
            format!("give a JSON web key set of at most {KEYS_BYTES_MAX} bytes")
        })
    })
}

/// The encrypted client secret for an identity provider.
pub(crate) fn encrypted_client_secret(encrypted: &[u8]) -> Checked {
    check(
        (1..=ENCRYPTED_SECRET_BYTES_MAX).contains(&encrypted.len()),
        "client_secret",
        || format!("give 1 to {ENCRYPTED_SECRET_BYTES_MAX} bytes"),
    )
}

/// A user from a verified token.
pub(crate) fn user(user: &User) -> Checked {
    bounded_text("issuer", &user.issuer, TEXT_CHARS_MAX)?;
    bounded_text("account", &user.account, ACCOUNT_CHARS_MAX)?;
    optional(user.email.as_deref(), |email| {
        bounded_text("email", email, EMAIL_CHARS_MAX)
    })
}

/// The id of an account at its identity provider.
pub(crate) fn account(account: &str) -> Checked {
    bounded_text("account", account, ACCOUNT_CHARS_MAX)
}

/// The number of days that history is kept.
pub(crate) fn days_kept(history: History, days: Option<u32>) -> Checked {
    days.map_or(Ok(()), |days| {
        count(history.field(), days, history.days_min()..=RETENTION_DAYS_MAX)
    })
}

/// A number of seats.
pub(crate) fn seats(field: &str, seats: u32) -> Checked {
    count(field, seats, 0..=SEATS_MAX)
}

/// A number of extra seats.
pub(crate) fn extra_seats(seats: u32) -> Checked {
    count("seats", seats, 1..=SEATS_MAX)
}

pub(crate) fn count(field: &str, count: u32, allowed: RangeInclusive<u32>) -> Checked {
    check(allowed.contains(&count), field, || {
        format!("give {} to {}, not {count}", allowed.start(), allowed.end())
    })
}

/// A date that RFC 3339 can represent.
pub(crate) fn date(field: &str, at: At) -> Checked {
    check(at <= AT_MAX, field, || "give a date before the year 10000".to_owned())
}

/// A date in the future.
pub(crate) fn future(field: &str, date_given: At, at: At) -> Checked {
    date(field, date_given)?;
    check(date_given > at, field, || "give a date in the future".to_owned())
}

/// The start and end of a license.
pub(crate) fn license_dates(starts_at: At, expires_at: Option<At>) -> Checked {
    date("starts_at", starts_at)?;
    let Some(expires_at) = expires_at else {
        return Ok(());
    };
    date("expires_at", expires_at)?;
    check(expires_at > starts_at, "expires_at", || {
        "give a date after starts_at, or none".to_owned()
    })
}

/// Information that a client reports.
pub(crate) fn client(client: Option<&ClientInfo>) -> Checked {
    let Some(ClientInfo {
        instance,
        hostname,
        app,
        version,
        os,
        sdk,
    }) = client
    else {
        return Ok(());
    };
    for (field, value) in [
        ("client.instance", instance),
        ("client.hostname", hostname),
        ("client.app", app),
        ("client.version", version),
        ("client.os", os),
        ("client.sdk", sdk),
    ] {
        if let Some(value) = value {
            bounded_text(field, value, CLIENT_CHARS_MAX)?;
        }
    }
    Ok(())
}

/// A plan's terms, without relations to other rows.
pub(crate) fn terms(terms: &PlanTerms, limits: TokenLimits) -> Checked {
    seats("seats", terms.seats)?;
    seats("overage_max", terms.overage_max)?;
    seats("ghosts_max", terms.ghosts_max.unwrap_or(0))?;
    count(
        "sessions_per_holder_max",
        terms.sessions_per_holder_max,
        1..=SESSIONS_PER_HOLDER_MAX,
    )?;
    span("ttl_seconds", terms.ttl, TTL_MIN, TTL_MAX)?;
    span("grace_seconds", terms.grace, Span::default(), GRACE_MAX)?;
    span(
        "heartbeat_seconds",
        terms.heartbeat,
        HEARTBEAT_MIN,
        heartbeat_max(terms.ttl),
    )?;
    entitlements(&terms.entitlements, limits)
}

/// A duration.
pub(crate) fn span(field: &str, span: Span, min: Span, max: Span) -> Checked {
    // The API accepts whole seconds.
    check((min..=max).contains(&span), field, || {
        format!(
            "give {} to {}, not {}",
            min.secs_ceil(),
            max.ms() / 1_000,
            seconds(span)
        )
    })
}

/// A duration in seconds, as in the API.
fn seconds(span: Span) -> String {
    match (span.ms() / 1_000, span.ms() % 1_000) {
        (whole, 0) => whole.to_string(),
        (whole, ms) => format!("{whole}.{ms:03}").trim_end_matches('0').to_owned(),
    }
}

/// Entitlements, each checked separately.
pub(crate) fn entitlements(entitlements: &Entitlements, limits: TokenLimits) -> Checked {
    check(entitlements.len() <= limits.entitlements, "entitlements", || {
        format!("give at most {}, not {}", limits.entitlements, entitlements.len())
    })?;
    for (name, value) in entitlements {
        check(Entitlement::is_name(name), "entitlements", || {
            format!("name each by 1 to {} of A-Z a-z 0-9 _ . -", Entitlement::NAME_CHARS_MAX)
        })?;
        if let Entitlement::Text(text) = value {
            check(Entitlement::is_text(text), "entitlements", || {
                format!(
                    "{name} takes at most {} characters without control characters",
                    Entitlement::TEXT_CHARS_MAX
                )
            })?;
        }
    }
    Ok(())
}

/// Checks that the variable parts of a token fit: the codes of product and plan, the plan's entitlements, and the
/// license's own entitlements.
pub(crate) fn token_text(limits: TokenLimits, codes: usize, plan: usize, own: usize) -> Checked {
    let (most, bytes) = (limits.bytes, codes + plan + own);
    check(bytes <= most, "entitlements", || {
        format!(
            "a session token has room for {most} bytes of codes and entitlements; the codes take \
             {codes}, the plan's entitlements {plan} and the most that a license adds {own}"
        )
    })
}

/// The size of a plan's entitlements in a token.
pub(crate) fn plan_bytes(plan: &Entitlements) -> usize {
    json_bytes(plan)
}

/// The maximum size that a license's own entitlements add to those of its plan.
pub(crate) fn own_bytes(own: &Entitlements) -> usize {
    if own.is_empty() { 0 } else { json_bytes(own) }
}
