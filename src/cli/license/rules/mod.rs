//! `usher license rules`: edits the rules of a license one at a time, and tries requests against them.

pub(super) mod preview;

use std::path::PathBuf;

use anyhow::{Context, anyhow};
use clap::{Args, Subcommand, ValueEnum};
use ledger::sharing::REMOVED_USERS;
use serde_json::{Value, json};

use self::preview::{consequence, preview};
use super::Which;
use super::rules_import::Import;
use super::rules_view::{rules_text, test_text, warning};
use crate::cli::consequence::Consent;
use crate::cli::failure::Failure;
use crate::cli::output::{Output, remark};
use crate::cli::plan_flags::time_or;
use crate::cli::request_body::set;
use crate::cli::text_file::TextFile;
use crate::cli::unit_flags::{self, by_name};
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, LicenseRules, Object};

/// Decide who may use how much of a license, and who comes first in its queue
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher license rules group lic_… cfd --system-user ann --system-user bob
  usher license rules add lic_… reserve 16 --unit cores --group cfd
  usher license rules test lic_… --use cores=32 --system-user ann
  usher license rules list lic_…

Every matching maximum and reservation applies. Of other rules, the first match decides. Changes apply to new requests.")]
pub(super) struct Rules {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the rules and groups of a license
    #[command(after_help = "\
Example:
  usher license rules list lic_…")]
    List(Which),
    /// Add a rule; without a user, group, network, host or project it matches everyone
    #[command(after_help = "\
Examples:
  usher license rules add lic_… deny --host 'lab-*'
  usher license rules add lic_… reserve 16 --unit cores --group cfd
  usher license rules add lic_… maximum-each 32 --unit cores --per system-user
  usher license rules add lic_… priority 10 --project release --at 1")]
    Add(Add),
    /// Remove a rule
    #[command(after_help = "\
Example:
  usher license rules remove lic_… 3")]
    Remove {
        #[command(flatten)]
        which: Which,

        /// The rule's position
        rule: usize,

        #[command(flatten)]
        consent: Consent,
    },
    /// Move a rule to another position
    #[command(after_help = "\
Example:
  usher license rules move lic_… 3 --to 1")]
    Move {
        #[command(flatten)]
        which: Which,

        /// The rule's position
        rule: usize,

        /// Its new position
        #[arg(long, value_name = "N")]
        to: usize,

        #[command(flatten)]
        consent: Consent,
    },
    /// Define a group, replace its members, or remove it
    #[command(after_help = "\
Examples:
  usher license rules group lic_… cfd --user ann@example.com --system-user bob
  usher license rules group lic_… engineering --from-provider
  usher license rules group lic_… cfd --remove")]
    Group(Group),
    /// Set how long smaller requests may pass a ticket in the queue
    #[command(after_help = "\
Example:
  usher license rules patience lic_… 30m")]
    Patience {
        #[command(flatten)]
        which: Which,

        /// The time; with 0s, no request passes a ticket
        #[arg(value_parser = parse::seconds)]
        time: u64,
    },
    /// Lengthen the time after which an idle application gives its seat back, or switch that off
    #[command(after_help = "\
Examples:
  usher license rules idle lic_… 2h
  usher license rules idle lic_… never")]
    Idle {
        #[command(flatten)]
        which: Which,

        /// The time; with 0s, that of the plan applies
        #[arg(value_name = "TIME|never", value_parser = idle_time)]
        time: Value,
    },
    /// Set how many seats users may borrow themselves
    #[command(after_help = "\
Example:
  usher license rules self-borrow lic_… 5")]
    SelfBorrow {
        #[command(flatten)]
        which: Which,

        /// The number of seats; with 0, only administrators lend seats
        #[arg(value_name = "N")]
        seats: u32,
    },
    /// Apply every matching maximum and reservation, or only the first of each
    #[command(after_help = "\
Example:
  usher license rules combine lic_… true")]
    Combine(Switch),
    /// Let a holder of the key see who uses the license, with `usher license status`
    #[command(after_help = "\
Example:
  usher license rules show-names lic_… true")]
    ShowNames(Switch),
    /// Show the rules for an options file of FlexNet or RLM, and apply them with --yes
    #[command(after_help = "\
Examples:
  usher license rules import lic_… vendor.opt
  usher license rules import lic_… vendor.opt --yes
  usher license rules import lic_… vendor.opt --seats-feature studio --yes --partial")]
    Import(Import),
    /// Replace all rules and groups with those in a JSON file
    #[command(after_help = "\
Example:
  usher license rules set lic_… --file rules.json

`usher license rules list LICENSE -o json` writes such a file.")]
    Set {
        #[command(flatten)]
        which: Which,

        /// The file
        #[arg(long, value_name = "FILE", value_parser = parse::path())]
        file: PathBuf,

        #[command(flatten)]
        text: TextFile,

        #[command(flatten)]
        consent: Consent,
    },
    /// Show which rules a request would meet; what you leave out is a missing fact
    #[command(after_help = "\
Example:
  usher license rules test lic_… --use cores=32 --system-user ann --host node-7")]
    Test(Test),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Effect {
    /// Exempt from later rules that deny
    Allow,
    /// Refuse the request
    Deny,
    /// Reserve N for the matching requests
    Reserve,
    /// Limit all matching requests to N in total
    Maximum,
    /// Limit each user, host or project to N; needs --per
    MaximumEach,
    /// Give the priority N in the queue, from -100 to 100
    Priority,
    /// Limit loans to N days; 0 allows none
    Borrow,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Per {
    User,
    SystemUser,
    Host,
    Project,
}

fn idle_time(text: &str) -> Result<Value, String> {
    time_or(text, "never", parse::seconds)
}

fn word(value: &impl ValueEnum) -> Option<String> {
    value
        .to_possible_value()
        .map(|value| value.get_name().replace('-', "_"))
}

/// Whom a rule or a group names.
#[derive(Debug, Args)]
#[command(next_help_heading = "Any of these; each can be repeated, and a name can have one *")]
struct Members {
    /// The e-mail address in a user's token (proven)
    #[arg(long = "user", value_name = "ADDRESS")]
    users: Vec<String>,

    /// An address or a network, such as 10.1.0.0/16 (proven)
    #[arg(long = "network", value_name = "NETWORK")]
    networks: Vec<String>,

    /// A user's name in the operating system (claimed by the client)
    #[arg(long = "system-user", value_name = "NAME")]
    system_users: Vec<String>,

    /// A host name (claimed by the client)
    #[arg(long = "host", value_name = "NAME")]
    hosts: Vec<String>,

    /// A project (claimed by the client)
    #[arg(long = "project", value_name = "NAME")]
    projects: Vec<String>,
}

impl Members {
    /// The lists that are not empty; `null` if all are.
    fn body(self, groups: Vec<String>) -> Value {
        let lists = [
            ("users", self.users),
            ("groups", groups),
            ("networks", self.networks),
            ("system_users", self.system_users),
            ("hosts", self.hosts),
            ("projects", self.projects),
        ];
        let mut body = Value::Null;
        for (member, list) in lists {
            set(&mut body, member, Some(list).filter(|list| !list.is_empty()));
        }
        body
    }
}

#[derive(Debug, Args)]
struct Switch {
    #[command(flatten)]
    which: Which,

    /// Whether it is on
    #[arg(value_name = "BOOL", action = clap::ArgAction::Set)]
    is_on: bool,
}

#[derive(Debug, Args)]
struct Add {
    #[command(flatten)]
    which: Which,

    /// What the rule does
    effect: Effect,

    /// The count, the priority or the days
    #[arg(value_name = "N", allow_negative_numbers = true)]
    number: Option<i64>,

    /// Apply it to the requests that use this unit or counted feature [default: seats, which all requests use]
    #[arg(long)]
    unit: Option<String>,

    /// For maximum-each: what it counts by
    #[arg(long, value_enum, required_if_eq("effect", "maximum-each"))]
    per: Option<Per>,

    /// Its position [default: the last]
    #[arg(long, value_name = "N")]
    at: Option<usize>,

    /// A group of the license's rules; can be repeated
    #[arg(long = "group", value_name = "NAME")]
    groups: Vec<String>,

    #[command(flatten)]
    consent: Consent,

    #[command(flatten)]
    members: Members,
}

#[derive(Debug, Args)]
struct Group {
    #[command(flatten)]
    which: Which,

    /// The group's name
    name: String,

    /// The members are the users whose token lists this name in its groups claim
    #[arg(long, conflicts_with_all = ["Members", "remove"])]
    from_provider: bool,

    /// Remove the group
    #[arg(long, conflicts_with = "Members")]
    remove: bool,

    #[command(flatten)]
    consent: Consent,

    #[command(flatten)]
    members: Members,
}

#[derive(Debug, Args)]
struct Test {
    #[command(flatten)]
    which: Which,

    /// A unit or a counted feature; can be repeated [default: the plan's default use]
    #[arg(long = "use", value_name = "NAME=N", value_parser = unit_flags::count)]
    named: Vec<(String, Value)>,

    /// The e-mail address in the user's token
    #[arg(long, value_name = "ADDRESS")]
    user: Option<String>,

    /// A group in the claim of the user's token; can be repeated. Other groups follow from the facts below
    #[arg(long = "group", value_name = "NAME")]
    groups: Vec<String>,

    /// The client's IP address
    #[arg(long)]
    address: Option<String>,

    /// The user's name in the operating system
    #[arg(long, value_name = "NAME")]
    system_user: Option<String>,

    /// The host name
    #[arg(long, value_name = "NAME")]
    host: Option<String>,

    /// The project
    #[arg(long, value_name = "NAME")]
    project: Option<String>,
}

impl Rules {
    pub(super) const fn which(&mut self) -> &mut Which {
        match &mut self.verb {
            Verb::List(which)
            | Verb::Add(Add { which, .. })
            | Verb::Remove { which, .. }
            | Verb::Move { which, .. }
            | Verb::Group(Group { which, .. })
            | Verb::Patience { which, .. }
            | Verb::Idle { which, .. }
            | Verb::SelfBorrow { which, .. }
            | Verb::Set { which, .. }
            | Verb::Combine(Switch { which, .. })
            | Verb::ShowNames(Switch { which, .. })
            | Verb::Import(Import { which, .. })
            | Verb::Test(Test { which, .. }) => which,
        }
    }

    pub(super) async fn run(mut self, client: &Client, output: Output) -> Answered {
        let license = self.which().license.clone();
        let present = client.call(api::get_rules(&license)).await?;
        // The request repeats the server's JSON, so that the members of a newer server are kept.
        let mut rules = present.json().clone();
        let consent = match &self.verb {
            Verb::Add(Add { consent, .. })
            | Verb::Group(Group { consent, .. })
            | Verb::Remove { consent, .. }
            | Verb::Move { consent, .. }
            | Verb::Set { consent, .. } => Some(*consent),
            Verb::Combine(_) | Verb::SelfBorrow { .. } => Some(Consent { yes: true }),
            _ => None,
        };
        let is_removal = matches!(self.verb, Verb::Remove { .. } | Verb::Group(Group { remove: true, .. }));
        let is_replaced = matches!(self.verb, Verb::Set { .. });
        match self.verb {
            Verb::List(_) => return show(output, &present),
            Verb::Test(test) => return test.run(client, output, &present).await,
            Verb::Import(import) => return import.run(client, output, &present).await,
            Verb::Combine(switch) => rules["combine"] = switch.is_on.into(),
            Verb::ShowNames(switch) => rules["show_names"] = switch.is_on.into(),
            Verb::Add(add) => add.apply(list(&mut rules, "rules")?)?,
            Verb::Remove { rule, .. } => drop(take(list(&mut rules, "rules")?, rule)?),
            Verb::Move { rule, to, .. } => {
                let list = list(&mut rules, "rules")?;
                let (place, rule) = (place("--to", to, list.len())?, take(list, rule)?);
                list.insert(place, rule);
            }
            Verb::Group(group) => group.apply(list(&mut rules, "groups")?)?,
            Verb::Patience { time, .. } => rules["patience_seconds"] = time.into(),
            Verb::Idle { time, .. } => {
                rules["never_pause"] = time.is_null().into();
                rules["idle_seconds"] = time.as_u64().unwrap_or(0).into();
            }
            Verb::SelfBorrow { seats, .. } => rules["self_borrow"] = seats.into(),
            Verb::Set { file, text, .. } => {
                let text = text.read("--file", &file)?;
                rules = serde_json::from_str(&pasted::document(&text)).context(
                    "--file: it is not valid JSON. For an options file of FlexNet or RLM, use `usher license rules import`",
                )?;
            }
        }
        let members = rules
            .as_object_mut()
            .context("--file: expected an object with the member `rules`")?;
        members.remove("version");
        members.remove("warnings");
        members.insert("if_version".to_owned(), json!(present.version()));
        if let Some(consent) = consent {
            consequence(&preview(client, &license, &rules).await?, is_removal).confirm(consent)?;
        }
        let saved = client.call(api::set_rules(&license, &rules)).await?;
        if is_replaced && has_removed_users(&present) && !has_removed_users(&saved) {
            remark(&format!(
                "The file lacks the group {REMOVED_USERS}, so removed users can use the license again. \
                 To stop them, repeat `usher license remove-user`."
            ));
        }
        show(output, &saved)
    }
}

fn has_removed_users(rules: &LicenseRules) -> bool {
    rules.groups().iter().any(|group| group.name() == REMOVED_USERS)
}

fn show(output: Output, rules: &LicenseRules) -> Answered {
    output.answer(rules, |page| rules_text(*page, rules))?;
    if let Some(warning) = warning(rules) {
        remark(&warning);
    }
    Ok(())
}

fn list<'a>(rules: &'a mut Value, member: &str) -> anyhow::Result<&'a mut Vec<Value>> {
    rules[member]
        .as_array_mut()
        .ok_or_else(|| anyhow!("the server's answer has no {member}"))
}

/// Converts a position from 1 to `last` to an index. Any other position is a usage error.
fn place(name: &str, position: usize, last: usize) -> Result<usize, Failure> {
    match last {
        _ if (1..=last).contains(&position) => Ok(position - 1),
        0 => Err(Failure::Usage("the license has no rules".to_owned())),
        _ => Err(Failure::Usage(format!(
            "{name}: give a position from 1 to {last}, not {position}"
        ))),
    }
}

fn take(rules: &mut Vec<Value>, position: usize) -> Result<Value, Failure> {
    Ok(rules.remove(place("RULE", position, rules.len())?))
}

impl Add {
    fn apply(self, rules: &mut Vec<Value>) -> Answered {
        let member = match self.effect {
            Effect::Allow | Effect::Deny => None,
            Effect::Reserve | Effect::Maximum | Effect::MaximumEach => Some("count"),
            Effect::Priority => Some("priority"),
            Effect::Borrow => Some("days"),
        };
        let mut rule = json!({"effect": word(&self.effect), "match": self.members.body(self.groups)});
        match (member, self.number) {
            (Some(member), Some(number)) => rule[member] = number.into(),
            (Some(member), None) => {
                return Err(Failure::Usage(format!(
                    "give the {member} as a number after the effect"
                )));
            }
            (None, Some(_)) => return Err(Failure::Usage("allow and deny take no number".to_owned())),
            (None, None) => {}
        }
        set(&mut rule, "unit", self.unit);
        set(&mut rule, "per", self.per.as_ref().and_then(word));
        let last = rules.len() + 1;
        rules.insert(place("--at", self.at.unwrap_or(last), last)?, rule);
        Ok(())
    }
}

impl Group {
    fn apply(self, groups: &mut Vec<Value>) -> Answered {
        let name = pasted::name(&self.name).to_lowercase();
        let (place, members) = (
            groups.iter().position(|group| group["name"] == name),
            self.members.body(Vec::new()),
        );
        if members.is_null() && !self.from_provider && !self.remove {
            return Err(Failure::Usage(
                "name the group's members, or give --from-provider or --remove".to_owned(),
            ));
        }
        let group = json!({"name": name, "members": members});
        match (place, self.remove) {
            (Some(place), true) => drop(groups.remove(place)),
            (None, true) => return Err(Failure::Usage(format!("the license has no group `{name}`"))),
            (Some(place), false) => groups[place] = group,
            (None, false) => groups.push(group),
        }
        Ok(())
    }
}

impl Test {
    async fn run(self, client: &Client, output: Output, rules: &LicenseRules) -> Answered {
        let body = json!({
            "use": by_name("--use", self.named)?,
            "user": self.user,
            "groups": Some(self.groups).filter(|groups| !groups.is_empty()),
            "address": self.address,
            "system_user": self.system_user,
            "host": self.host,
            "project": self.project,
        });
        let result = client
            .call(api::test_rules(&self.which.license, &body).reading())
            .await?;
        Ok(output.answer(&result, |page| test_text(*page, rules, &result))?)
    }
}
