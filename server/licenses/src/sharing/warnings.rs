//! The values of rules that are valid and probably match nobody.

use std::net::IpAddr;

use licensing::sharing::{Rules, Subject};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// More would hide the rules.
const WARNINGS_MAX: usize = 20;

/// A value of a rule or a group that probably matches nobody.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RuleWarning {
    #[schema(pattern = r"^[\s\S]*$")]
    field: String,
    #[schema(pattern = r"^[\s\S]*$")]
    problem: String,
}

/// `is_unseen` says whether no token has shown a provider's group.
pub(super) fn warnings(rules: &Rules, combine: bool, is_unseen: impl Fn(&str) -> bool) -> Vec<RuleWarning> {
    let unseen =
        (rules.groups.iter().enumerate()).filter(|(_, group)| group.members.is_none() && is_unseen(&group.name));
    let unseen = unseen.map(|(place, group)| RuleWarning {
        field: format!("groups[{place}].name"),
        problem: format!(
            "`{}` has not been in any user's token yet; if a member has started the application, compare the name with the \
             provider's, which may be an id",
            group.name
        ),
    });
    let of_rules = rules.rules.iter().enumerate();
    let of_rules = of_rules.map(|(place, rule)| (("rules", place, "match"), &rule.subjects));
    let of_groups = rules.groups.iter().enumerate();
    let of_groups = of_groups.map(|(place, group)| (("groups", place, "members"), &group.members));
    let warning = |((list, place, member), subjects): (_, &Option<Vec<Subject>>)| {
        let (subject, problem) = subjects
            .iter()
            .flatten()
            .find_map(|it| Some((it, problem(it, combine)?)))?;
        Some(RuleWarning {
            field: format!("{list}[{place}].{member}.{}", subject.field()),
            problem: format!("`{}` {problem}", subject.text()?),
        })
    };
    of_rules
        .chain(of_groups)
        .filter_map(warning)
        .chain(unseen)
        .take(WARNINGS_MAX)
        .collect()
}

fn problem(subject: &Subject, combine: bool) -> Option<&'static str> {
    let is_address = |text: &str| text.replace('*', "0").parse::<IpAddr>().is_ok();
    match subject {
        Subject::Host(text) if is_address(text) => {
            Some("is an address, which no host has as its name; name it as a network")
        }
        Subject::Group(_) => None,
        _ if subject.text()?.contains(',') => Some("is one name with a comma; give each name separately"),
        Subject::Host(text) if !combine && !text.contains('.') && !text.ends_with('*') => {
            Some("does not match a host that reports its name with a domain, unless the rules combine")
        }
        _ => None,
    }
}
