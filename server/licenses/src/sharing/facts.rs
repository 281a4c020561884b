//! Normalises the facts of a request (user, host, address and so on) and the subjects of rules into the form that the
//! ledger compares.

use std::net::IpAddr;
use std::sync::Arc;

use ledger::sharing::Rules;

/// The longest fact that the ledger accepts.
const CHARS_MAX: usize = 255;

/// Converts a text to lower case; `None` if it is empty. An unusual name must not make an acquire fail, so a long name
/// is shortened and unreadable characters are replaced.
pub fn fact(text: &str) -> Option<Arc<str>> {
    let shown = |character| {
        if pasted::is_readable(character) {
            character
        } else {
            '\u{fffd}'
        }
    };
    let text: String = text.trim().to_lowercase().chars().take(CHARS_MAX).map(shown).collect();
    (!text.is_empty()).then(|| text.into())
}

/// An address as a number. IPv4 addresses are mapped to IPv6.
pub fn address(address: IpAddr) -> u128 {
    match address {
        IpAddr::V4(address) => address.to_ipv6_mapped().to_bits(),
        IpAddr::V6(address) => address.to_bits(),
    }
}

/// Returns those of a user's `claimed` groups that the rules expect from an identity provider. Other groups never enter
/// the log.
pub fn groups<'a>(rules: Option<&Rules>, claimed: impl Iterator<Item = &'a str>) -> Vec<Arc<str>> {
    let claimed: Vec<_> = claimed.filter_map(fact).collect();
    let expected = rules.into_iter().flat_map(|rules| &rules.groups);
    let expected = expected.filter(|group| group.members.is_none() && claimed.contains(&group.name));
    expected.map(|group| Arc::clone(&group.name)).collect()
}
