//! `usher audit`: the audit log.

mod export;
mod verify;

use clap::{Args, Subcommand, ValueEnum};
use jiff::Timestamp;
use serde_json::{Map, Value, json};

use super::Answered;
use super::cells::{cell, first_filled, joined, minute, text};
use super::connection::Connection;
use super::listing::{Paging, Parts};
use super::output::{Cell, Output};
use super::resource::Kind;
use super::{parse, unit_flags};
use crate::client::Client;
use crate::client::api::{self, AuditShare, Change, ExtraSeats, Object, Plan, Record};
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

    /// Only records about this id: a license, a session, a holder, or a changed resource; or about the pool of this name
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
    #[value(name = "left_queue")]
    LeftQueue,
    /// A session sent no heartbeat after an outage, so reports leave the outage out
    Unconfirmed,
    /// A paused application took a seat again
    Resumed,
    /// A meter's period with use has ended
    #[value(name = "period_closed")]
    PeriodClosed,
    /// A license has used 80 or 100 % of a meter
    #[value(name = "meter_low")]
    MeterLow,
    /// A hold was charged, because its application never settled it
    #[value(name = "hold_charged")]
    HoldCharged,
}

/// How records are shown.
const KIND: Kind<Record> = Kind {
    columns: &[
        ("AT", |item| minute(item.at())),
        ("WHO", |item| {
            cell(first_filled([text(item.actor_name()), item.actor()]))
        }),
        ("EVENT", |item| cell(item.event())),
        ("COMMAND", |item| cell(item.command())),
        ("ABOUT", |item| {
            cell(first_filled([item.subject(), item.license(), item.holder()].map(text)))
        }),
        ("MORE", more),
    ],
    none: "No audit records found.",
    ..Kind::DEFAULT
};

/// The first detail that a record has, followed by the units that were charged.
fn more(item: &Record) -> Cell {
    let details = [
        item.code(),
        item.email(),
        item.reason(),
        item.cause(),
        item.user().email(),
        item.history(),
        item.host(),
        Some(changes(item)),
    ];
    let detail = Some(first_filled(details.map(text))).filter(|detail| !detail.is_empty());
    joined(detail.into_iter().chain(share(&item.share())))
}

/// What a session was charged or a ticket waited for, such as `16 cores` and `project wing`.
fn share(share: &AuditShare) -> Vec<String> {
    let units = share.units().into_iter().map(|(unit, count)| format!("{count} {unit}"));
    let facts = [
        ("user", share.user()),
        ("system user", share.system_user()),
        ("project", share.project()),
        ("group", share.group()),
        ("waited", share.waited_seconds().map(parse::seconds_text)),
    ];
    let facts = facts
        .into_iter()
        .filter_map(|(name, value)| Some(format!("{name} {}", value?)));
    units.chain(facts).collect()
}

/// What an edit changed, such as `seats: 5 → 8`. Of a plan's units, only the changed ones are shown.
fn changes(item: &Record) -> String {
    item.changes().iter().map(change).collect::<Vec<_>>().join(", ")
}

fn change(change: &Change) -> String {
    let (field, after) = (change.field(), change.after());
    let before = (!change.lacks_before()).then(|| change.before());
    let shown = |own: &Value, other: Option<&Value>| match field.as_str() {
        "units" | "counted_features" => changed_units(&field, own, other),
        _ => changed_value(own),
    };
    let old = before.as_ref().map(|before| shown(before, Some(&after)) + " → ");
    let name = if field.contains('.') {
        field.clone()
    } else {
        field.replace('_', " ")
    };
    format!("{name}: {}{}", text(old), shown(&after, before.as_ref()))
}

fn changed_value(value: &Value) -> String {
    let extra: ExtraSeats = value.read_as();
    match (value, extra.seats()) {
        (Value::Null, _) => "none".to_owned(),
        (Value::String(text), _) => text.clone(),
        (_, Some(seats)) if extra.until().exists() => format!("{seats} until {}", extra.until()),
        _ => value.to_string(),
    }
}

/// The units or counted features in `own` that `other` lacks or has with another value.
fn changed_units(field: &str, own: &Value, other: Option<&Value>) -> String {
    let mut members: Map<_, _> = own.as_object().cloned().unwrap_or_default();
    members.retain(|name, value| other.is_none_or(|other| other[name] != *value));
    let plan = Plan::from(json!({field: members}));
    let listed = if field == "units" {
        unit_flags::units(&plan)
    } else {
        unit_flags::features(&plan)
    };
    first_filled([listed.as_text(), "none"].map(str::to_owned))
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
                let person = client.call(api::get_person(email)).await?;
                Some(person.id())
            }
            other => other.clone(),
        };
        // Every id has a prefix such as `ses_`, so another text is a pool's name.
        let has_prefix = |text: &String| pasted::name(text).get(3..4) == Some("_") || text.parse::<u64>().is_ok();
        let about = match self.about {
            Some(name) if !has_prefix(&name) => Some(super::license::which::id_of(client, &name).await?),
            id => id,
        };
        let call = api::list_audit()
            .with("order", Some("desc"))
            .with("event", event)
            .with("command", self.command.map(|name| name.replace('-', "_")))
            .with("actor", actor)
            .with("about", about)
            .with("from", self.from)
            .with("to", self.to);
        let parts = Parts::new(client, &self.paging, call).with_cursor("before", "next_before");
        KIND.write_parts(output, parts).await
    }
}
