//! `usher refusal`: requests for seats that were refused, and why.

use clap::{Args, Subcommand, ValueEnum};
use jiff::Timestamp;
use serde_json::{Value, json};

use super::Answered;
use super::connection::Connection;
use super::failure::Failure;
use super::output::{Cell, Output, Style};
use super::parse;
use super::resource::{Kind, Paging, cell, minute, number, text};
use super::seat_kind::seats_text;
use crate::client::Call;

/// Show which requests for a seat were refused, and why
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher refusal list --license lic_…
  usher refusal list --customer EXAMPLE-1 --reason seat_limit_reached --from 7d
  usher refusal show ref_…
  usher refusal show 'https://license.example:4600/refused#why_…'

Repeated refusals of one holder for one reason, at most ten minutes apart, are combined into one.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List refusals, newest first
    #[command(after_help = "\
Example:
  usher refusal list --customer EXAMPLE-1 --reason seat_limit_reached --from 7d")]
    List(List),
    /// Explain one refusal
    #[command(after_help = "\
Examples:
  usher refusal show ref_…
  usher refusal show 'https://license.example:4600/refused#why_…'")]
    Show {
        /// The refusal's id (ref_…), the id in the application's error (req_…), or the link that the refused user received, which works without a token. The
        /// request always goes to the servers of --url, not to the one in the link
        #[arg(value_name = "REFUSAL|LINK")]
        refusal: String,
    },
}

#[derive(Debug, Args)]
struct List {
    /// Only refusals of this license
    #[arg(long)]
    license: Option<String>,

    /// Only refusals of this customer's licenses, by id or reference
    #[arg(long)]
    customer: Option<String>,

    /// Only refusals of computers whose name contains this text, in any case
    #[arg(long, value_name = "TEXT")]
    host: Option<String>,

    /// Only refusals for this reason
    #[arg(long, value_enum)]
    reason: Option<Reason>,

    /// Only refusals from this time on: a date, a time, or an age such as 7d
    #[arg(long, value_name = "TIME", value_parser = parse::past_begin)]
    from: Option<Timestamp>,

    /// Only refusals before this time
    #[arg(long, value_name = "TIME", value_parser = parse::past_end)]
    to: Option<Timestamp>,

    #[command(flatten)]
    paging: Paging,
}

/// Why a request for a seat was refused.
#[derive(Debug, Clone, Copy, ValueEnum)]
#[value(rename_all = "snake_case")]
enum Reason {
    /// All seats were in use
    #[value(alias = "seat-limit-reached")]
    SeatLimitReached,
    /// Too many clients may still have been running in offline grace
    #[value(alias = "ghost-limit-reached")]
    GhostLimitReached,
    /// The holder had the maximum number of sessions
    #[value(alias = "holder-limit-reached")]
    HolderLimitReached,
    /// The license had expired
    #[value(alias = "license-expired")]
    LicenseExpired,
    /// The license had not started yet
    #[value(alias = "license-not-started")]
    LicenseNotStarted,
    /// The license was suspended
    #[value(alias = "license-suspended")]
    LicenseSuspended,
    /// The license was revoked
    #[value(alias = "license-revoked")]
    LicenseRevoked,
    /// The license's seats are assigned to people, and this user had none
    #[value(alias = "seat-not-assigned")]
    SeatNotAssigned,
    /// Not enough of a unit was free
    #[value(alias = "unit-limit-reached")]
    UnitLimitReached,
    /// A maximum of the license's rules was reached
    #[value(alias = "rule-limit-reached")]
    RuleLimitReached,
    /// A rule of the license denied it
    #[value(alias = "denied-by-rule")]
    DeniedByRule,
    /// Anything else
    Other,
}

/// How refusals are shown in lists.
const KIND: Kind = Kind {
    path: "/refusals",
    columns: &[
        ("REFUSAL", |item| cell(item, "/id")),
        ("AT", |item| minute(item, "/at")),
        ("CUSTOMER", |item| cell(item, "/customer_name")),
        ("PLAN", |item| Cell::new(plan(item))),
        ("REASON", |item| Cell::new(reason(item))),
        ("WHO", |item| Cell::new(who(item))),
        ("TRIES", |item| number(item, "/tries")),
    ],
    lines: &[],
    // The API returns the newest first.
    order: |_| String::new(),
    none: "No refusals found.",
};

fn plan(item: &Value) -> String {
    format!("{} {}", text(item, "/product"), text(item, "/plan"))
}

/// The reason, with its unit and its rule.
fn reason(item: &Value) -> String {
    let rule = item["rule"].as_u64().map(|rule| format!("rule {rule}"));
    let about: Vec<_> = item["unit"]
        .as_str()
        .map(str::to_owned)
        .into_iter()
        .chain(rule)
        .collect();
    let reason = Some(text(item, "/reason")).filter(|reason| reason != "other");
    match reason.unwrap_or_else(|| text(item, "/code").to_lowercase()) {
        reason if about.is_empty() => reason,
        reason => format!("{reason} ({})", about.join(", ")),
    }
}

/// Who requested the seat: the e-mail address if known, or else the machine or the holder.
fn who(item: &Value) -> String {
    let known = ["/email", "/host", "/holder"].map(|pointer| text(item, pointer));
    known.into_iter().find(|text| !text.is_empty()).unwrap_or_default()
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        match self.verb {
            Verb::List(list) => {
                let reason = list.reason.and_then(|reason| reason.to_possible_value());
                let reason = reason.map(|reason| reason.get_name().to_owned());
                let time = |at: Option<Timestamp>| at.map(|at| at.to_string());
                let filters = [
                    ("license", list.license),
                    ("customer", list.customer),
                    ("host", list.host),
                    ("reason", reason),
                    ("from", time(list.from)),
                    ("to", time(list.to)),
                ];
                KIND.list(&client, output, &list.paging, &filters).await
            }
            Verb::Show { refusal } => {
                let refusal = refusal.trim();
                let item = if refusal.starts_with("ref_") || refusal.starts_with("req_") {
                    KIND.get(&client, refusal).await?
                } else if refusal.contains("why_") {
                    let body = json!({"link": refusal});
                    client.call(Call::post("/refusals/explain", &body)).await?
                } else {
                    return Err(Failure::Usage(
                        "expected a refusal's id (ref_…), the id in the error (req_…) or its link (https://…/refused#why_…); in a shell, put the link in \
                         quotes"
                            .to_owned(),
                    ));
                };
                let lines = explained(&item);
                Ok(output.answer(&item, |page| page.details(&lines))?)
            }
        }
    }
}

/// Maximum number of holders that are shown.
const HOLDERS_SHOWN: usize = 10;

/// The details of a refusal. If it was found by its link, they contain no names.
fn explained(item: &Value) -> Vec<(&'static str, Cell)> {
    let of = |pointers: [&str; 2]| {
        let texts = pointers.map(|pointer| text(item, pointer));
        Cell::new(texts.into_iter().find(|text| !text.is_empty()).unwrap_or_default())
    };
    let share = |in_use: &str, limit: &str| match seats_text(item, limit).as_str() {
        "" => Cell::new(""),
        // An amount of a unit can be as large.
        _ if item["unit"].is_string() => Cell::new(format!("{} of {}", text(item, in_use), text(item, limit))),
        limit => Cell::new(format!("{} of {limit}", text(item, in_use))),
    };
    let is_denied = item["reason"] == "denied_by_rule";
    let is_of_names = item["reason"] == "seat_not_assigned";
    let first = minute(item, "/first_at");
    let is_only = first.as_text() == minute(item, "/at").as_text();
    let mut lines = vec![
        ("refusal", of(["/id", "/refusal"])),
        ("reason", Cell::new(reason(item)).styled(Style::Warning)),
        ("why", cell(item, "/title")),
        ("message", cell(item, "/detail")),
        ("refused", minute(item, "/at")),
        ("for the first time", if is_only { Cell::new("") } else { first }),
        ("tries", cell(item, "/tries")),
        ("license", cell(item, "/license")),
        ("customer", cell(item, "/customer_name")),
        ("plan", Cell::new(plan(item))),
        ("holder", cell(item, "/holder")),
        ("email", cell(item, "/email")),
        ("host", cell(item, "/host")),
        ("needed", cell(item, "/wanted")),
        (
            if is_of_names { "assigned then" } else { "in use then" },
            if is_denied {
                Cell::new("")
            } else {
                share("/in_use", "/limit")
            },
        ),
        ("kept for others", cell(item, "/kept")),
        ("held since", minute(item, "/oldest_since")),
        ("next seat free by", minute(item, "/free_by")),
    ];
    let holders = item["holders"].as_array().map_or(&[][..], Vec::as_slice);
    let held = holders.iter().take(HOLDERS_SHOWN).map(|holder| Cell::new(held(holder)));
    lines.extend(named_once("held by", held));
    if holders.len() > HOLDERS_SHOWN {
        lines.push(("", Cell::new(format!("and {} more", holders.len() - HOLDERS_SHOWN))));
    }
    if item["unit_now"].is_object() {
        lines.push(("in use now", share("/unit_now/in_use", "/unit_now/limit")));
    } else if item["unit"].is_null() && !item["limit"].is_null() && !is_of_names {
        lines.push(("in use now", share("/now/in_use", "/now/limit")));
    }
    lines.push(("renew at", cell(item, "/renewal_url")));
    let next = item["next"].as_array().map_or(&[][..], Vec::as_slice);
    lines.extend(named_once("what to do", next.iter().map(|step| cell(step, ""))));
    lines
}

/// Lines with a common name, which is shown only on the first one.
fn named_once(name: &'static str, cells: impl Iterator<Item = Cell>) -> impl Iterator<Item = (&'static str, Cell)> {
    cells
        .enumerate()
        .map(move |(at, cell)| (if at == 0 { name } else { "" }, cell))
}

fn held(holder: &Value) -> String {
    let time = |pointer: &str| minute(holder, pointer).as_text().to_owned();
    let mut said = who(holder);
    for (before, value) in [
        (" with ", text(holder, "/count")),
        (" since ", time("/since")),
        (" until ", time("/ended_at")),
    ] {
        if !value.is_empty() {
            said = said + before + &value;
        }
    }
    said
}
