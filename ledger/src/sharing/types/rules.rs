//! The rules of a license's administrator. For each counter and kind of effect, the first matching rule decides,
//! unless the rules combine: then every matching maximum applies, and every matching reservation can be used.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::encoding::encode;
use crate::id::LicenseId;
use crate::sharing::types::facts::Matching;
use crate::sharing::{Counter, Facts, Match, Subject};
use crate::time::Span;

/// The maximum number of rules of a license.
pub const RULES_MAX: usize = 1_000;
/// The maximum number of groups of a license.
pub const GROUPS_MAX: usize = 200;
/// The maximum number of subjects in all rules and groups of a license.
pub const SUBJECTS_MAX: usize = 5_000;
/// The maximum total size of the texts of all subjects.
pub const TEXT_BYTES_MAX: usize = 128 << 10;
/// A special group. From cluster version 4, a request with a missing fact is never assumed to be in it. A rule can
/// therefore deny this group's members without also denying requests that lack a user.
pub const REMOVED_USERS: &str = "usher.removed-users";
/// The highest priority. The lowest is its negative.
pub const PRIORITY_MAX: i8 = 100;

/// The rules of a license, with its groups and the patience of its queue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    /// How long smaller requests may pass a ticket.
    pub patience: Span,
    pub groups: Vec<Group>,
    pub rules: Vec<Rule>,
}

impl Rules {
    /// The subjects of all rules and the members of all groups.
    pub fn subjects(&self) -> impl Iterator<Item = &Subject> + Clone {
        let members = self.groups.iter().map(|group| &group.members);
        let lists = self.rules.iter().map(|rule| &rule.subjects).chain(members);
        lists.flatten().flatten()
    }

    /// The memory of the rules with their index.
    pub(crate) fn bytes(&self) -> u64 {
        let texts = self.subjects().filter_map(Subject::text).map(|text| text.len() as u64);
        let (lists, subjects) = (self.rules.len() + self.groups.len(), self.subjects().count());
        256 + 160 * lists as u64 + 64 * subjects as u64 + texts.sum::<u64>()
    }
}

impl Default for Rules {
    fn default() -> Self {
        Self {
            patience: Span::from_secs(600),
            groups: Vec::new(),
            rules: Vec::new(),
        }
    }
}

/// A name for some subjects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Group {
    pub name: Arc<str>,
    /// `None` if an identity provider's claim says who belongs to it.
    pub members: Option<Vec<Subject>>,
}

/// A rule for the requests that use a counter. Every request uses seats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    pub effect: Effect,
    pub counter: Counter,
    /// The rule matches a request that matches any of these subjects. With `None`, it matches everyone.
    pub subjects: Option<Vec<Subject>>,
}

/// What a rule does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Effect {
    /// Exempts from later rules that deny.
    Allow,
    Deny,
    /// Reserves this amount for the matching requests.
    Reserve(u32),
    /// Limits the total use of all matching requests.
    Maximum(u32),
    /// Limits each user, host or project.
    MaximumEach(u32, Per),
    Priority(i8),
    /// Limits loans to so many days; 0 allows none.
    Borrow(u32),
}

/// What an [`Effect::MaximumEach`] counts separately.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Per {
    User,
    SystemUser,
    Host,
    Project,
}

impl Per {
    pub(crate) const fn of(self, facts: &Facts) -> Option<&Arc<str>> {
        match self {
            Self::User => facts.user.as_ref(),
            Self::SystemUser => facts.system_user.as_ref(),
            Self::Host => facts.host.as_ref(),
            Self::Project => facts.project.as_ref(),
        }
    }
}

impl Effect {
    /// The effect's kind. Among the matching rules of one kind, only the first decides. The number is part of a
    /// [`RuleKey`].
    pub(crate) const fn kind(self) -> u8 {
        match self {
            Self::Allow | Self::Deny => 0,
            Self::Reserve(_) => 1,
            Self::Maximum(_) => 2,
            Self::MaximumEach(..) => 3,
            Self::Priority(_) => 4,
            Self::Borrow(_) => 5,
        }
    }

    /// The count of a reservation or a maximum.
    pub const fn count(self) -> Option<u32> {
        match self {
            Self::Reserve(count) | Self::Maximum(count) | Self::MaximumEach(count, _) => Some(count),
            Self::Allow | Self::Deny | Self::Priority(_) | Self::Borrow(_) => None,
        }
    }

    /// Whether later rules of the same kind also apply, if the license's rules combine.
    pub(crate) const fn combines(self) -> bool {
        matches!(self, Self::Reserve(_) | Self::Maximum(_))
    }

    const fn per(self) -> Option<Per> {
        match self {
            Self::MaximumEach(_, per) => Some(per),
            _ => None,
        }
    }

    /// Whether a rule with this effect matches a request that lacks the relevant fact. Restrictive rules do, so that a
    /// client gains nothing by withholding a fact.
    const fn applies_in_doubt(self) -> bool {
        matches!(self, Self::Deny | Self::Maximum(_) | Self::MaximumEach(..))
    }
}

/// Identifies a rule by everything except its count and its position, so that sessions stay counted under a rule when
/// these two change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RuleKey([u8; 12]);

impl Rule {
    /// What the rule decides: its kind of effect and its counter. Among matching rules with the same result here, the
    /// first hides the others.
    pub(crate) fn question(&self, combine: bool) -> (u8, Option<Per>, &Counter) {
        (self.effect.kind(), self.effect.per().filter(|_| combine), &self.counter)
    }

    pub fn key(&self) -> RuleKey {
        let hash = Sha256::digest(encode(&(
            self.effect.kind(),
            self.effect.per(),
            &self.counter,
            &self.subjects,
        )));
        RuleKey(std::array::from_fn(|place| hash[place]))
    }
}

/// A rule that applies to a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Met<'a> {
    /// The rule's position in the list, from 1.
    pub position: u32,
    pub rule: &'a Rule,
    /// Whether the rule matches only because the request lacks a fact.
    pub is_by_missing_fact: bool,
}

/// The result of matching a request against a license's rules.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ruling<'a> {
    /// The rules that apply, in their order.
    pub met: Vec<Met<'a>>,
    /// The first group that the request belongs to.
    pub group: Option<&'a Arc<str>>,
    /// Whether a system user is one person with and without a domain.
    pub ignores_domains: bool,
}

impl Rules {
    /// Finds the rules that apply to a request. `uses` returns whether the request uses a counter. `certain` names a
    /// group that a request with a missing fact is never assumed to be in.
    pub(crate) fn ruling(
        &self,
        facts: &Facts,
        matching: Matching,
        certain: Option<&str>,
        uses: impl Fn(&Counter) -> bool,
    ) -> Ruling<'_> {
        let combine = matching.combine;
        let in_group = |group: &Group| match &group.members {
            Some(members) => match facts.is_any(members, matching, |_| Match::No) {
                Match::Unknown if certain == Some(&*group.name) => Match::No,
                answer => answer,
            },
            None => Match::of(facts.groups.as_ref(), |claimed| claimed.contains(&group.name)),
        };
        let groups: BTreeMap<&str, Match> = self.groups.iter().map(|it| (&*it.name, in_group(it))).collect();
        let in_group = |name: &str| groups.get(name).copied().unwrap_or(Match::No);
        let (mut met, mut decided, mut doubted) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        for (position, rule) in (1..).zip(&self.rules).filter(|(_, rule)| uses(&rule.counter)) {
            let question = rule.question(combine);
            let answer = match &rule.subjects {
                _ if decided.contains(&question) => continue,
                Some(subjects) => facts.is_any(subjects, matching, in_group),
                None => Match::Yes,
            };
            // Only the first rule of a kind matches because of a missing fact. Otherwise a request without a project
            // would count under the maximum of every project.
            let is_by_missing_fact =
                answer == Match::Unknown && rule.effect.applies_in_doubt() && doubted.insert(question);
            if answer == Match::Yes || is_by_missing_fact {
                let leaves_open = rule.effect.combines() || (is_by_missing_fact && rule.effect != Effect::Deny);
                decided.extend((!combine || !leaves_open).then_some(question));
                met.push(Met {
                    position,
                    rule,
                    is_by_missing_fact,
                });
            }
        }
        let mut names = self.groups.iter().map(|group| &group.name);
        Ruling {
            met,
            group: names.find(|name| in_group(name) == Match::Yes),
            ignores_domains: matching.ignores_domains,
        }
    }
}

/// The row of a license whose rules were set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenseRules {
    pub license: LicenseId,
    pub rules: Arc<Rules>,
    /// Starts at 1 and increases with each change.
    pub version: u32,
}
