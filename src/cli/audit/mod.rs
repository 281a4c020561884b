//! `usher audit`: the audit log.

mod export;
mod verify;

use std::collections::BTreeMap;

use clap::{Args, Subcommand, ValueEnum};
use jiff::Timestamp;
use serde_json::{Map, Value, json};

use super::Answered;
use super::connection::Connection;
use super::output::{Cell, Output};
use super::resource::{Kind, Listing, Paging, cell, minute, text};
use super::{parse, unit_flags};
use crate::client::{Call, Client, segment};
use export::{Content, Export};

/// Search the audit log: who changed what, and who held or was refused a seat
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher audit list --event changed
  usher audit list --about lic_… --all
  usher audit list --actor per_… --from 7d
  usher audit list --command revoke_license --from 2026-01-01 --to 2026-07-01
  usher audit export --out audit.jsonl")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List audit records, newest first
    #[command(after_help = "\
Examples:
  usher audit list --event changed --from 7d
  usher audit list --about lic_… --all")]
    List(List),
    /// Write a signed checkpoint, with which a third party can check later exports
    #[command(after_help = "\
Example:
  usher audit checkpoint --out january.checkpoint")]
    Checkpoint(Export),
    /// Write the whole audit log as signed JSON Lines
    #[command(after_help = "\
Example:
  usher audit export --out audit.jsonl")]
    Export(Export),
    /// Check an export offline; exits with 1 if it is not valid
    #[command(after_help = "\
Examples:
  usher audit verify audit.jsonl --root vendor-root.json --checkpoint january.checkpoint
  zcat audit.jsonl.gz | usher audit verify - --root vendor-root.json")]
    Verify(verify::Verify),
}

#[derive(Debug, Args)]
struct List {
    /// Only events of this type
    #[arg(long, value_enum)]
    event: Option<Event>,

    /// Only this command, as named in the list, such as create_license or issue_api_token
    #[arg(long)]
    command: Option<String>,

    /// Only requests of this actor: a person's e-mail address or id, a token's id, `client` or `system`
    #[arg(long, value_name = "ID")]
    actor: Option<String>,

    /// Only records about this id: a license, a session, a holder, or a changed resource
    #[arg(long, value_name = "ID")]
    about: Option<String>,

    /// Only records from this time on: a date, a time, or an age such as 7d
    #[arg(long, value_name = "TIME", value_parser = parse::past_begin)]
    from: Option<Timestamp>,

    /// Only records before this time
    #[arg(long, value_name = "TIME", value_parser = parse::past_end)]
    to: Option<Timestamp>,

    #[command(flatten)]
    paging: Paging,
}

/// The type of an event.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Event {
    /// A new session received a seat
    Granted,
    /// A session ended
    Ended,
    /// A resource or setting was changed
    Changed,
    /// A request was refused
    Refused,
    /// A token identified the user of a session
    Identified,
    /// History was deleted after its retention period
    Dropped,
    /// An account at an identity provider was linked to a person
    Linked,
    /// A computer was activated
    Activated,
    /// An activation ended
    Deactivated,
    /// A new session was charged its units, or met the rules or the queue of its license
    Charged,
    /// A request left the queue without a session
    #[value(name = "left_queue", alias = "left-queue")]
    LeftQueue,
}

/// How records are shown.
const KIND: Kind = Kind {
    path: "/audit",
    columns: &[
        ("AT", |item| minute(item, "/at")),
        ("WHO", |item| Cell::new(first(item, &["/actor_name", "/actor"]))),
        ("EVENT", |item| cell(item, "/event")),
        ("COMMAND", |item| cell(item, "/command")),
        ("ABOUT", |item| {
            Cell::new(first(item, &["/subject", "/license", "/holder"]))
        }),
        ("MORE", |item| {
            let more = first(
                item,
                &[
                    "/code",
                    "/email",
                    "/reason",
                    "/cause",
                    "/user/email",
                    "/history",
                    "/host",
                ],
            );
            let more = if more.is_empty() { changes(item) } else { more };
            let parts = [more]
                .into_iter()
                .filter(|more| !more.is_empty())
                .chain(share(&item["share"]));
            Cell::new(parts.collect::<Vec<_>>().join(", "))
        }),
    ],
    lines: &[],
    // The API returns the newest first.
    order: |_| String::new(),
    none: "No audit records found.",
};

/// What a session was charged or a ticket waited for, such as `16 cores` and `project wing`.
fn share(share: &Value) -> impl Iterator<Item = String> {
    let units = share["units"].as_object().into_iter().flatten();
    let names = ["user", "system_user", "project", "group"].into_iter();
    let names = names.filter_map(|member| Some(format!("{} {}", member.replace('_', " "), share[member].as_str()?)));
    let waited = share["waited_seconds"]
        .as_u64()
        .map(|seconds| format!("waited {}", parse::seconds_text(seconds)));
    units
        .map(|(unit, count)| format!("{count} {unit}"))
        .chain(names)
        .chain(waited)
}

/// What an edit changed, such as `seats: 5 → 8`. Of a plan's units, only those that differ are shown.
fn changes(item: &Value) -> String {
    let short = |value: &Value| match value {
        Value::Null => "none".to_owned(),
        Value::String(text) => text.clone(),
        extra if extra["seats"].is_u64() && extra["until"].is_string() => {
            format!("{} until {}", extra["seats"], text(extra, "/until"))
        }
        other => other.to_string(),
    };
    let one = |change: &Value| {
        let field = text(change, "/field");
        let (before, after) = (change.get("before"), &change["after"]);
        let (before, after) = match field.as_str() {
            "units" | "counted_features" => {
                let list = if field == "units" {
                    unit_flags::units
                } else {
                    unit_flags::features
                };
                let shown = |own: &Value, other: Option<&Value>| {
                    let differs = |(name, value): &(&String, &Value)| other.is_none_or(|it| it[name] != **value);
                    let members = own.as_object().into_iter().flatten().filter(differs);
                    let members: Map<_, _> = members.map(|(name, value)| (name.clone(), value.clone())).collect();
                    let listed = list(&json!({&field: members}));
                    Some(listed.as_text())
                        .filter(|it| !it.is_empty())
                        .unwrap_or("none")
                        .to_owned()
                };
                (before.map(|it| shown(it, Some(after))), shown(after, before))
            }
            _ => (before.map(short), short(after)),
        };
        let name = if field.contains('.') {
            field
        } else {
            field.replace('_', " ")
        };
        format!("{name}: {}{after}", before.map(|it| it + " → ").unwrap_or_default())
    };
    let changes = item["changes"].as_array();
    let texts: Vec<String> = changes.into_iter().flatten().map(one).collect();
    texts.join(", ")
}

/// The first of these members that has a value.
fn first(item: &Value, pointers: &[&str]) -> String {
    let texts = pointers.iter().map(|pointer| text(item, pointer));
    texts.into_iter().find(|text| !text.is_empty()).unwrap_or_default()
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = || self.connection.client();
        match self.verb {
            Verb::List(list) => list.run(&client()?, output).await,
            Verb::Checkpoint(export) => export.run(&client()?, Content::Checkpoint, output).await,
            Verb::Export(export) => export.run(&client()?, Content::Records, output).await,
            Verb::Verify(verify) => verify.run(output),
        }
    }
}

impl List {
    async fn run(self, client: &Client, output: Output) -> Answered {
        let event = self.event.and_then(|event| event.to_possible_value());
        let event = event.map(|event| event.get_name().to_owned());
        let actor = match &self.actor {
            Some(email) if email.contains('@') => {
                let person = client.call(Call::get(&format!("/people/{}", segment(email)))).await?;
                Some(text(&person, "/id"))
            }
            other => other.clone(),
        };
        let call = || {
            Call::get(KIND.path)
                .with("order", Some("desc"))
                .with("event", event.as_ref())
                .with("command", self.command.as_ref().map(|name| name.replace('-', "_")))
                .with("actor", actor.as_ref())
                .with("about", self.about.as_ref())
                .with("from", self.from)
                .with("to", self.to)
        };
        let mut found = Listing::fetch(client, &self.paging, ("before", "next_before"), call).await?;
        name_actors(client, &mut found.items).await;
        KIND.write(output, &found)
    }
}

/// Adds the names of the actors if they still exist, for servers that do not.
async fn name_actors(client: &Client, items: &mut [Value]) {
    let mut names: BTreeMap<String, Option<String>> = BTreeMap::new();
    for item in items {
        if item.get("actor_name").is_some() {
            continue;
        }
        let actor = text(item, "/actor");
        let name = match names.get(&actor) {
            Some(name) => name.clone(),
            None => name_of(client, &actor).await,
        };
        if let Some(name) = &name {
            item["actor_name"] = json!(name);
        }
        names.insert(actor, name);
    }
}

async fn name_of(client: &Client, actor: &str) -> Option<String> {
    let resource = match actor.get(..4) {
        Some("per_") => "people",
        Some("tok_") => "tokens",
        _ => return None,
    };
    let path = format!("/{resource}/{}", segment(actor));
    let found = client.call(Call::get(&path).once()).await.ok()?;
    Some(text(&found, "/name")).filter(|name| !name.is_empty())
}
