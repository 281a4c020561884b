//! Rules and groups in requests and responses.

use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;

use ipnet::IpNet;
use ledger::sharing::{self, Counter, Effect, Network, Subject};
use serde::{Deserialize, Serialize};
use usher_api::http::extract::{Object, maybe_object};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{RuleValue, UnitName, accent_forms};
use utoipa::ToSchema;

use super::facts;

/// The bits before an IPv4 address that is mapped to IPv6.
const MAPPED_BITS: u8 = 96;

/// A request matches if any of these values does. Case is ignored, and one `*` in a user, host or project stands for
/// any characters.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct RuleMatch {
    /// Users, by the verified e-mail address in their token, or else by its account. usher verifies this value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<RuleValue>)]
    users: Vec<String>,
    /// The names of groups.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<RuleValue>)]
    groups: Vec<String>,
    /// Addresses and networks, such as `10.1.0.0/16`. usher verifies this value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<RuleValue>)]
    networks: Vec<String>,
    /// User names in the operating system, as the client reports them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<RuleValue>)]
    system_users: Vec<String>,
    /// Host names, as the client reports them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<RuleValue>)]
    hosts: Vec<String>,
    /// Projects, as the client reports them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<RuleValue>)]
    projects: Vec<String>,
}

impl RuleMatch {
    fn of(subjects: &[Subject]) -> Self {
        let mut lists = Self::default();
        for subject in subjects.iter().filter(|subject| !is_second_form(subject, subjects)) {
            match subject {
                Subject::User(text) => lists.users.push(text.to_string()),
                Subject::Group(text) => lists.groups.push(text.to_string()),
                Subject::Network(network) => lists.networks.push(network_text(*network)),
                Subject::SystemUser(text) => lists.system_users.push(text.to_string()),
                Subject::Host(text) => lists.hosts.push(text.to_string()),
                Subject::Project(text) => lists.projects.push(text.to_string()),
            }
        }
        lists
    }

    /// Returns the subjects sorted, so that reordering the values does not change a rule.
    fn subjects(&self, field: &str) -> Result<Vec<Subject>, ApiError> {
        type List<'a> = (&'a str, &'a [String], fn(Arc<str>) -> Subject);
        let lists: [List<'_>; 5] = [
            ("users", &self.users, Subject::User),
            ("groups", &self.groups, Subject::Group),
            ("system_users", &self.system_users, Subject::SystemUser),
            ("hosts", &self.hosts, Subject::Host),
            ("projects", &self.projects, Subject::Project),
        ];
        let mut subjects = Vec::new();
        for (list, texts, subject) in lists {
            for (place, text) in texts.iter().enumerate() {
                let refuse = |why| ApiError::field(format!("{field}.{list}[{place}]"), why);
                // These names never contain a comma, so a value with one is a list.
                let is_list = matches!(list, "users" | "system_users" | "hosts") && text.contains(',');
                let names = text.split(|it| is_list && it == ',');
                for name in names.filter(|name| !is_list || !name.trim().is_empty()) {
                    subjects.extend(in_both_forms(subject(value(name).map_err(refuse)?)));
                }
            }
        }
        for (place, text) in self.networks.iter().enumerate() {
            let problem = "expected an address or a network, such as 10.1.2.3 or 10.1.0.0/16";
            let network =
                network(text).ok_or_else(|| ApiError::field(format!("{field}.networks[{place}]"), problem))?;
            subjects.push(Subject::Network(network));
        }
        subjects.sort_unstable();
        subjects.dedup();
        Ok(subjects)
    }
}

/// Returns the subject in both Unicode forms, because clients report an accented letter as one character or as two.
pub(super) fn in_both_forms(subject: Subject) -> Vec<Subject> {
    let with: fn(Arc<str>) -> Subject = match subject {
        Subject::User(_) => Subject::User,
        Subject::SystemUser(_) => Subject::SystemUser,
        Subject::Host(_) => Subject::Host,
        Subject::Project(_) => Subject::Project,
        Subject::Group(_) | Subject::Network(_) => return vec![subject],
    };
    let Some(text) = subject.text().filter(|text| !text.is_ascii()) else {
        return vec![subject];
    };
    let mut forms: Vec<_> = accent_forms(text)
        .iter()
        .filter_map(|form| value(form).ok())
        .map(with)
        .collect();
    forms.dedup();
    forms
}

/// Whether `subject` is the decomposed Unicode form of another subject in `all`.
pub(super) fn is_second_form(subject: &Subject, all: &[Subject]) -> bool {
    let forms = in_both_forms(subject.clone());
    forms.get(1) == Some(subject) && all.binary_search(&forms[0]).is_ok()
}

/// Validates a value of a rule. Unlike a request's fact, an invalid value is rejected instead of being shortened or
/// repaired.
pub(super) fn value(text: &str) -> Result<Arc<str>, &'static str> {
    let text = pasted::name(text);
    let value = facts::fact(text).filter(|value| **value == text.to_lowercase());
    value.ok_or("expected 1 to 255 characters without control characters")
}

pub(super) fn network(text: &str) -> Option<Network> {
    let text = pasted::name(text);
    let network = text
        .parse::<IpNet>()
        .or_else(|_| text.parse::<IpAddr>().map(IpNet::from))
        .ok()?;
    Some(Network {
        address: facts::address(network.network()),
        prefix: network.prefix_len() + if network.addr().is_ipv4() { MAPPED_BITS } else { 0 },
    })
}

pub(super) fn network_text(Network { address, prefix }: Network) -> String {
    let address = Ipv6Addr::from_bits(address);
    match (address.to_ipv4_mapped(), prefix.checked_sub(MAPPED_BITS)) {
        _ if prefix == 128 => address.to_canonical().to_string(),
        (Some(address), Some(prefix)) => format!("{address}/{prefix}"),
        _ => format!("{address}/{prefix}"),
    }
}

/// A name for some users, hosts, networks or projects.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RuleGroup {
    #[schema(value_type = RuleValue)]
    name: String,
    /// The group's members; `null` if membership comes from the claim of an identity provider.
    #[serde(default, deserialize_with = "maybe_object")]
    members: Option<RuleMatch>,
}

impl RuleGroup {
    pub(super) fn of(group: &sharing::Group) -> Self {
        Self {
            name: group.name.to_string(),
            members: group.members.as_deref().map(RuleMatch::of),
        }
    }

    pub(super) fn read_all(groups: &[Object<Self>]) -> Result<Vec<sharing::Group>, ApiError> {
        let read = |(place, Object(group)): (usize, &Object<Self>)| {
            let members = group
                .members
                .as_ref()
                .map(|it| it.subjects(&format!("groups[{place}].members")));
            Ok(sharing::Group {
                name: value(&group.name).map_err(|why| ApiError::field(format!("groups[{place}].name"), why))?,
                members: members.transpose()?,
            })
        };
        groups.iter().enumerate().map(read).collect()
    }
}

/// What a rule does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum RuleEffect {
    /// Exempts matching requests from later `deny` rules.
    Allow,
    /// Refuses the request.
    Deny,
    /// Reserves `count` for matching requests. Nobody else can use that amount.
    Reserve,
    /// Limits all matching requests together to `count`.
    Maximum,
    /// Limits each user, host or whatever else `per` names to `count`.
    MaximumEach,
    /// Sets the `priority` in the queue.
    Priority,
    /// Limits loans to `days`.
    Borrow,
}

/// What the effect `maximum_each` counts separately.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum RulePer {
    User,
    SystemUser,
    Host,
    Project,
}

/// A rule. For each unit and kind of effect, the first matching rule decides, unless the rules `combine`.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Rule {
    effect: RuleEffect,
    /// The rule applies to requests that use this unit or counted feature. Default: `seats`, which all requests use.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<UnitName>)]
    unit: Option<String>,
    /// The amount for `reserve`, `maximum` and `maximum_each`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1_000_000_000)]
    count: Option<u32>,
    /// For `maximum_each`: what is counted separately.
    #[serde(skip_serializing_if = "Option::is_none")]
    per: Option<RulePer>,
    /// For `priority`: higher ones are served first, and requests without a rule have 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(minimum = -100, maximum = 100)]
    priority: Option<i8>,
    /// For `borrow`: the longest loan; 0 allows none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(maximum = 365)]
    days: Option<u32>,
    /// The requests that the rule matches; `null` matches all.
    #[serde(rename = "match", default, deserialize_with = "maybe_object")]
    subjects: Option<RuleMatch>,
}

impl Rule {
    pub(super) fn of(rule: &sharing::Rule) -> Self {
        let bare = |effect| Self {
            effect,
            unit: Some(rule.counter.to_string()),
            count: rule.effect.count(),
            per: None,
            priority: None,
            days: None,
            subjects: rule.subjects.as_deref().map(RuleMatch::of),
        };
        match rule.effect {
            Effect::Allow => bare(RuleEffect::Allow),
            Effect::Deny => bare(RuleEffect::Deny),
            Effect::Reserve(_) => bare(RuleEffect::Reserve),
            Effect::Maximum(_) => bare(RuleEffect::Maximum),
            Effect::MaximumEach(_, per) => Self {
                per: Some(match per {
                    sharing::Per::User => RulePer::User,
                    sharing::Per::SystemUser => RulePer::SystemUser,
                    sharing::Per::Host => RulePer::Host,
                    sharing::Per::Project => RulePer::Project,
                }),
                ..bare(RuleEffect::MaximumEach)
            },
            Effect::Priority(priority) => Self {
                priority: Some(priority),
                ..bare(RuleEffect::Priority)
            },
            Effect::Borrow(days) => Self {
                days: Some(days),
                ..bare(RuleEffect::Borrow)
            },
        }
    }

    pub(super) fn read_all(rules: &[Object<Self>]) -> Result<Vec<sharing::Rule>, ApiError> {
        let read = |(place, Object(rule)): (usize, &Object<Self>)| {
            let field = format!("rules[{place}]");
            Ok(sharing::Rule {
                effect: rule.effect(&field)?,
                counter: rule.unit.as_deref().map_or(Counter::Seats, |unit| {
                    Counter::named(&pasted::name(unit).to_ascii_lowercase())
                }),
                subjects: rule
                    .subjects
                    .as_ref()
                    .map(|it| it.subjects(&format!("{field}.match")))
                    .transpose()?,
            })
        };
        rules.iter().enumerate().map(read).collect()
    }

    fn effect(&self, field: &str) -> Result<Effect, ApiError> {
        let refuse = |member: &str, problem: &str| ApiError::field(format!("{field}.{member}"), problem);
        let missing = |member| refuse(member, "missing; the rule's effect needs this field");
        let count = || self.count.ok_or_else(|| missing("count"));
        let effect = match self.effect {
            RuleEffect::Allow => Effect::Allow,
            RuleEffect::Deny => Effect::Deny,
            RuleEffect::Reserve => Effect::Reserve(count()?),
            RuleEffect::Maximum => Effect::Maximum(count()?),
            RuleEffect::MaximumEach => Effect::MaximumEach(
                count()?,
                match self.per.ok_or_else(|| missing("per"))? {
                    RulePer::User => sharing::Per::User,
                    RulePer::SystemUser => sharing::Per::SystemUser,
                    RulePer::Host => sharing::Per::Host,
                    RulePer::Project => sharing::Per::Project,
                },
            ),
            RuleEffect::Priority => Effect::Priority(self.priority.ok_or_else(|| missing("priority"))?),
            RuleEffect::Borrow => Effect::Borrow(self.days.ok_or_else(|| missing("days"))?),
        };
        let needless = [
            ("count", self.count.is_some() && effect.count().is_none()),
            ("per", self.per.is_some() && self.effect != RuleEffect::MaximumEach),
            (
                "priority",
                self.priority.is_some() && self.effect != RuleEffect::Priority,
            ),
            ("days", self.days.is_some() && self.effect != RuleEffect::Borrow),
        ];
        match needless.into_iter().find(|(_, is_needless)| *is_needless) {
            Some((member, _)) => Err(refuse(
                member,
                "the rule's effect does not use this field; leave it out",
            )),
            None => Ok(effect),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn network_is_displayed_in_normalised_form() {
        let shown = |text| network(text).map(network_text);
        for text in ["10.1.0.0/16", "10.1.2.3", "0.0.0.0/0", "2001:db8::/32", "::1", "::/0"] {
            assert_eq!(shown(text).as_deref(), Some(text));
        }
        assert_eq!(shown(" 10.1.2.3/16 ").as_deref(), Some("10.1.0.0/16"));
        assert_eq!(shown("10.1.*.*"), None);
    }
}
