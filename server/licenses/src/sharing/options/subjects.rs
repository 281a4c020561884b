//! The users, hosts and groups that the lines of an options file name.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::sharing::{Group, Network, Subject};

use crate::sharing::rules_body::{in_both_forms, network, value};
use crate::sharing::warnings::is_address;

const NO_ADDRESS: &str = "expected an address, or one that ends with *, as in 10.9.*.*";

/// The kind of thing that a name refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    User,
    Host,
    Address,
    Project,
}

impl Kind {
    /// The kind of the members of a group with this keyword.
    pub(super) fn of_group(keyword: &str) -> Option<Self> {
        match keyword {
            "GROUP" | "USER_GROUP" => Some(Self::User),
            "HOST_GROUP" => Some(Self::Host),
            "INTERNET_GROUP" => Some(Self::Address),
            _ => None,
        }
    }

    /// The kind for a type that names one user, host, address or project.
    pub(super) fn of_type(word: &str) -> Option<Self> {
        match &*word.to_ascii_uppercase() {
            "USER" => Some(Self::User),
            "HOST" => Some(Self::Host),
            "INTERNET" => Some(Self::Address),
            "PROJECT" => Some(Self::Project),
            _ => None,
        }
    }

    pub(super) fn subjects(self, text: &str) -> Result<Vec<Subject>, String> {
        let with = match (self, address_range(text)) {
            (Self::Host | Self::Address, Some(network)) => return Ok(vec![Subject::Network(network)]),
            (Self::Address, None) => return Err(NO_ADDRESS.to_owned()),
            (Self::Host, None) if is_address(text) => {
                return Err(NO_ADDRESS.to_owned());
            }
            _ if text.contains(['?', '[']) || text.matches('*').count() > 1 => {
                return Err("a name in a rule can have one * and no other wildcard".to_owned());
            }
            _ if text.contains(',') => return Err("a name has a comma; separate names by spaces".to_owned()),
            (Self::User, _) => Subject::SystemUser,
            (Self::Host, _) => Subject::Host,
            (Self::Project, _) => Subject::Project,
        };
        Ok(in_both_forms(with(
            value(text).map_err(|why| format!("a name is invalid: {why}"))?,
        )))
    }
}

/// An address, a network, or an IPv4 address that ends with stars.
fn address_range(text: &str) -> Option<Network> {
    let parts: Vec<_> = text.split('.').collect();
    let known = parts.iter().take_while(|part| **part != "*").count();
    if parts.len() == 4 && known < 4 && parts[known..].iter().all(|part| *part == "*") {
        return network(&format!("{}/{}", text.replace('*', "0"), 8 * known));
    }
    network(text)
}

/// The groups by kind and name, each with its name in the file. Groups of users and of hosts can have the same name.
#[derive(Default)]
pub(super) struct Groups {
    all: BTreeMap<(Kind, Arc<str>), (String, Group)>,
    with_networks: BTreeSet<Arc<str>>,
}

impl Groups {
    /// Adds members to a group. Returns whether the group's name was written in a different case before.
    pub(super) fn add(&mut self, kind: Kind, written: &str, members: &[String]) -> Result<bool, String> {
        let name = value(written).ok().filter(|name| name.chars().count() <= 100);
        let name = name.ok_or("the name of a group has 1 to 100 characters")?;
        let members = members.iter().map(|member| kind.subjects(member));
        let members = members.collect::<Result<Vec<_>, _>>()?.concat();
        if members.is_empty() {
            return Err("the group has no members".to_owned());
        }
        let is_taken = [Kind::User, Kind::Host, Kind::Address]
            .iter()
            .any(|other| self.all.contains_key(&(*other, name.clone())));
        let own = match kind {
            _ if !is_taken => name.clone(),
            Kind::Host => format!("{name} (hosts)").into(),
            Kind::Address => format!("{name} (addresses)").into(),
            Kind::User | Kind::Project => format!("{name} (users)").into(),
        };
        let new = || {
            (
                written.to_owned(),
                Group {
                    name: own,
                    members: None,
                },
            )
        };
        let (first, group) = self.all.entry((kind, name)).or_insert_with(new);
        if members.iter().any(|member| matches!(member, Subject::Network(_))) {
            self.with_networks.insert(Arc::clone(&group.name));
        }
        group.members.get_or_insert_default().extend(members);
        Ok(first != written)
    }

    /// Whether one of `subjects` is a network, or a group that contains a network.
    pub(super) fn name_network(&self, subjects: &[Subject]) -> bool {
        subjects.iter().any(|subject| match subject {
            Subject::Group(name) => self.with_networks.contains(name),
            other => matches!(other, Subject::Network(_)),
        })
    }

    pub(super) fn of_users(&self) -> impl Iterator<Item = Subject> {
        let groups = self.all.iter().filter(|((kind, _), _)| *kind == Kind::User);
        groups.map(|(_, (_, group))| Subject::Group(Arc::clone(&group.name)))
    }

    /// The subjects for a type, such as `USER`, and a name.
    pub(super) fn subjects(&self, kind: &str, name: &str) -> Result<Vec<Subject>, String> {
        let kind = kind.to_ascii_uppercase();
        if matches!(&*name.to_ascii_uppercase(), "ALL_USERS" | "ALL_HOSTS" | "ALL_GROUPS") {
            return Err(
                "ALL_USERS, ALL_HOSTS and ALL_GROUPS work only in a MAX line, after the matching \
                type"
                    .to_owned(),
            );
        }
        if let Some(members) = Kind::of_group(&kind) {
            let group = value(name).ok().and_then(|name| self.all.get(&(members, name)));
            let (_, group) = group.ok_or_else(|| format!("the file has no usable {kind} of this name"))?;
            return Ok(vec![Subject::Group(Arc::clone(&group.name))]);
        }
        match Kind::of_type(&kind) {
            Some(kind) => kind.subjects(name),
            None if kind == "DISPLAY" => Err("applications report no display; name the host instead".to_owned()),
            None => Err(
                "expected USER, HOST, INTERNET, PROJECT, GROUP, HOST_GROUP or INTERNET_GROUP before the name"
                    .to_owned(),
            ),
        }
    }

    pub(super) fn into_list(self) -> Vec<Group> {
        let sorted = |(_, mut group): (String, Group)| {
            group.members = group.members.map(sorted);
            group
        };
        self.all.into_values().map(sorted).collect()
    }
}

/// Sorts subjects and removes duplicates, as the API stores them.
pub(super) fn sorted(mut subjects: Vec<Subject>) -> Vec<Subject> {
    subjects.sort_unstable();
    subjects.dedup();
    subjects
}
