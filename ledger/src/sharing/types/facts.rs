//! What is known about a request, and the subjects that rules compare it with.
//!
//! The API node resolves the facts, and writes them and the subjects in lower case.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// What is known about a request. `None` is a missing fact.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Facts {
    /// The verified address in the user's token, or else the token's account. This fact is proven.
    pub user: Option<Arc<str>>,
    /// The groups in the token's claim that the license's rules define. This fact is proven.
    pub groups: Option<Vec<Arc<str>>>,
    /// The client's IPv6 address, or its IPv4 address mapped to IPv6. This fact is proven.
    pub address: Option<u128>,
    /// The account name on the operating system, as claimed by the client.
    pub system_user: Option<Arc<str>>,
    /// The host name, as claimed by the client.
    pub host: Option<Arc<str>>,
    /// The project, as claimed by the client.
    pub project: Option<Arc<str>>,
}

/// A range of addresses, written like [`Facts::address`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Network {
    pub address: u128,
    /// The number of leading bits that its addresses share.
    pub prefix: u8,
}

impl Network {
    pub fn contains(self, address: u128) -> bool {
        (self.address ^ address).leading_zeros() >= u32::from(self.prefix)
    }
}

/// A user, group, host, project or network that a rule or a group names. Any text except a group's name may contain one
/// `*`, which matches any characters.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Subject {
    User(Arc<str>),
    Group(Arc<str>),
    Network(Network),
    SystemUser(Arc<str>),
    Host(Arc<str>),
    Project(Arc<str>),
}

/// Whether a request matches a subject. The result for several subjects is the greatest of their results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Match {
    No,
    /// The request lacks the fact that would decide.
    Unknown,
    Yes,
}

impl Match {
    /// The answer for a fact that may be missing.
    pub(crate) fn of<T>(fact: Option<T>, matches: impl FnOnce(T) -> bool) -> Self {
        fact.map_or(Self::Unknown, |fact| if matches(fact) { Self::Yes } else { Self::No })
    }
}

impl Subject {
    /// The name of the subject's list in the API.
    pub const fn field(&self) -> &'static str {
        match self {
            Self::User(_) => "users",
            Self::Group(_) => "groups",
            Self::Network(_) => "networks",
            Self::SystemUser(_) => "system_users",
            Self::Host(_) => "hosts",
            Self::Project(_) => "projects",
        }
    }

    /// Whether the subject matches more than one value, because it has a `*` or is a network.
    pub fn is_range(&self) -> bool {
        match self {
            Self::Network(network) => network.prefix < 128,
            Self::Group(_) => false,
            _ => self.text().is_some_and(|text| text.contains('*')),
        }
    }

    /// Whether this subject matches every request that `other` matches.
    pub fn covers(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Network(wide), Self::Network(narrow)) => {
                wide.prefix <= narrow.prefix && wide.contains(narrow.address)
            }
            // The narrow pattern can be matched as plain text: its `*` can only be matched by the wide pattern's `*`.
            (Self::User(wide), Self::User(narrow))
            | (Self::SystemUser(wide), Self::SystemUser(narrow))
            | (Self::Host(wide), Self::Host(narrow))
            | (Self::Project(wide), Self::Project(narrow)) => is_like(narrow, wide),
            _ => self == other,
        }
    }

    /// The subject's text, unless it is a network.
    pub fn text(&self) -> Option<&str> {
        match self {
            Self::User(text) | Self::Group(text) | Self::SystemUser(text) | Self::Host(text) | Self::Project(text) => {
                Some(text)
            }
            Self::Network(_) => None,
        }
    }
}

/// How names are compared.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Matching {
    /// Whether the rules combine. The host names `n1` and `n1.corp.example` then match each other.
    pub(crate) combine: bool,
    /// Whether the system users `ann`, `ann@corp.example` and `corp\ann` match each other.
    pub(crate) ignores_domains: bool,
}

impl Facts {
    /// Whether the request matches any of these subjects. `in_group` decides for groups.
    pub(crate) fn is_any(&self, subjects: &[Subject], matching: Matching, in_group: impl Fn(&str) -> Match) -> Match {
        let like = |fact: &Option<Arc<str>>, pattern| Match::of(fact.as_deref(), |text| is_like(text, pattern));
        let answers = subjects.iter().map(|subject| match subject {
            Subject::User(pattern) => like(&self.user, pattern),
            Subject::Group(name) => in_group(name),
            Subject::Network(network) => Match::of(self.address, |address| network.contains(address)),
            Subject::SystemUser(pattern) => Match::of(self.system_user.as_deref(), |name| {
                is_like(name, pattern) || (matching.ignores_domains && is_same_account(name, pattern))
            }),
            Subject::Host(pattern) => Match::of(self.host.as_deref(), |host| {
                is_like(host, pattern) || (matching.combine && is_like_without_domain(host, pattern))
            }),
            Subject::Project(pattern) => like(&self.project, pattern),
        });
        answers.max().unwrap_or(Match::No)
    }
}

/// Matches a host name against a pattern when only one of them has a domain. A host without a domain never matches a
/// wildcard such as `lab*.partner.example`, because it is not known to be in that domain.
fn is_like_without_domain(host: &str, pattern: &str) -> bool {
    match (host.split_once('.'), pattern.split_once('.')) {
        (Some((short, _)), _) => is_like(short, pattern),
        (None, Some((short, _))) => host == short && !pattern.contains('*'),
        (None, None) => false,
    }
}

/// Splits `ann@corp.example` or `corp\ann` into the name and the domain.
fn split_account(account: &str) -> (&str, Option<&str>) {
    let parts = (account.split_once('\\').map(|(domain, name)| (name, domain))).or_else(|| account.split_once('@'));
    let parts = parts.filter(|(name, domain)| !name.is_empty() && !domain.is_empty());
    parts.map_or((account, None), |(name, domain)| (name, Some(domain)))
}

/// The name of a system user without its domain.
pub fn without_domain(account: &str) -> &str {
    split_account(account).0
}

/// Matches an account against a pattern when only one of them has a domain, or only its short form. As with hosts, an
/// account without a domain never matches a wildcard such as `*@partner.example`.
pub fn is_same_account(account: &str, pattern: &str) -> bool {
    let is_short_form = |short: &str, long: &str| long.split('.').next() == Some(short);
    match (split_account(account), split_account(pattern)) {
        ((name, _), (wanted, None)) => is_like(name, wanted),
        ((name, None), (wanted, Some(_))) => name == wanted && !pattern.contains('*'),
        ((name, Some(domain)), (wanted, Some(other))) => {
            is_like(name, wanted) && (domain == other || is_short_form(domain, other) || is_short_form(other, domain))
        }
    }
}

fn is_like(text: &str, pattern: &str) -> bool {
    match pattern.split_once('*') {
        Some((start, end)) => text.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => text == pattern,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_matches_any_characters_and_prefix_and_suffix_must_not_overlap() {
        assert!(is_like("lab-7", "lab-*") && is_like("lab-", "lab-*") && is_like("ann@acme.com", "*@acme.com"));
        assert!(!is_like("aba", "ab*ba") && !is_like("my-lab-7", "lab-*") && !is_like("lab-7", "lab"));
    }

    #[test]
    fn either_the_host_or_the_rule_can_lack_the_domain() {
        for (host, pattern, matches) in [
            ("n1.corp.example", "n1", true),
            ("n1", "n1.corp.example", true),
            ("n1", "n*.corp.example", false),
            ("n1", "n1.*.example", false),
            ("n1.other.example", "n1.corp.example", false),
        ] {
            assert_eq!(is_like_without_domain(host, pattern), matches, "{host} {pattern}");
        }
    }

    #[test]
    fn either_the_account_or_the_rule_can_lack_the_domain() {
        for (account, pattern, matches) in [
            ("ann@corp.example", "ann", true),
            ("corp\\ann", "a*", true),
            ("ann", "corp\\ann", true),
            ("corp\\ann", "*@corp.example", true),
            ("ann", "*@partner.example", false),
            ("ann@corp.example", "ann@corp.test", false),
            ("partner\\ann", "ann@corp.example", false),
            ("corp\\anna", "ann", false),
            ("@corp", "", false),
        ] {
            assert_eq!(is_same_account(account, pattern), matches, "{account} {pattern}");
        }
    }

    #[test]
    fn a_network_contains_the_addresses_with_its_prefix() {
        let network = |prefix| Network {
            address: 0xff00,
            prefix,
        };
        assert!(network(120).contains(0xffff) && !network(121).contains(0xff80));
        assert!(network(128).contains(0xff00) && !network(128).contains(0xff01) && network(0).contains(u128::MAX));
    }
}
