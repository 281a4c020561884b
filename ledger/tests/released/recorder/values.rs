//! Values for the fields of commands.

use std::sync::Arc;

use ledger::catalogue::{Entitlement, Entitlements, HolderPolicy, OfflineMode, PlanTerms};
use ledger::time::{At, Span};

/// The first date that RFC 3339 cannot write.
pub(crate) const YEAR_10000: At = At::from_ms(253_402_300_800_000);

pub(crate) const DAY: Span = Span::from_secs(86_400);

/// The bytes of the id with this number.
pub(crate) fn id<const N: usize>(number: u16) -> [u8; N] {
    let mut bytes = [0; N];
    bytes[..2].copy_from_slice(&number.to_be_bytes());
    bytes
}

/// A text of `chars` characters and `chars` + 1 bytes.
pub(crate) fn text(chars: usize) -> Arc<str> {
    format!("é{}", "a".repeat(chars - 1)).into()
}

/// A text of `chars` ASCII letters.
pub(crate) fn ascii(chars: usize) -> Arc<str> {
    "a".repeat(chars).into()
}

/// A URL of `chars` characters.
pub(crate) fn url(scheme: &str, chars: usize) -> Arc<str> {
    format!("{scheme}{}", "a".repeat(chars - scheme.len())).into()
}

/// An e-mail address of `chars` characters.
pub(crate) fn email(chars: usize) -> Arc<str> {
    format!("{}@example.com", "a".repeat(chars - 12)).into()
}

/// Entitlements that take exactly `bytes` bytes in a token.
pub(crate) fn entitlements(bytes: usize) -> Entitlements {
    let text = |chars| Entitlement::Text(ascii(chars));
    let (rest, each) = (bytes - r#"{"t":""}"#.len(), r#","u00":"""#.len() + 100);
    let full = (0..rest / each).map(|number| (format!("u{number:02}").into(), text(100)));
    full.chain([("t".into(), text(rest % each))]).collect()
}

pub(crate) fn terms() -> PlanTerms {
    PlanTerms {
        seats: 2,
        overage_max: 0,
        ttl: Span::from_secs(6),
        heartbeat: Span::from_secs(2),
        offline: OfflineMode::Strict,
        grace: Span::from_secs(20),
        ghosts_max: None,
        sessions_per_holder_max: 2,
        holder: HolderPolicy::Fingerprint,
        entitlements: Entitlements::new(),
    }
}
