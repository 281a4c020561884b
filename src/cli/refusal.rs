//! `usher refusal`: requests for seats that were refused, and why.

use clap::{Args, Subcommand, ValueEnum};
use jiff::Timestamp;
use serde_json::json;

use super::Answered;
use super::cells::{cell, first_filled, minute, number, text};
use super::connection::Connection;
use super::failure::Failure;
use super::listing::Paging;
use super::output::{Cell, Output, Style};
use super::parse;
use super::resource::Kind;
use super::seat_kind::seats_text;
use crate::client::api::{self, Explanation, Object, Refusal, RefusalView, SeatHolder};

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
    /// Only refusals of this license or pool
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
    SeatLimitReached,
    /// Too many clients may still have been running in offline grace
    GhostLimitReached,
    /// The holder had the maximum number of sessions
    HolderLimitReached,
    /// The license had expired
    LicenseExpired,
    /// The license had not started yet
    LicenseNotStarted,
    /// The license was suspended
    LicenseSuspended,
    /// The license was revoked
    LicenseRevoked,
    /// The license's seats are assigned to people, and this user had none
    SeatNotAssigned,
    /// Not enough of a unit was free
    UnitLimitReached,
    /// A maximum of the license's rules was reached
    RuleLimitReached,
    /// A rule of the license denied it
    DeniedByRule,
    /// Anything else
    Other,
}

/// How refusals are shown in lists.
const KIND: Kind<Refusal> = Kind {
    columns: &[
        ("REFUSAL", |item| cell(item.id())),
        ("AT", |item| minute(item.at())),
        ("CUSTOMER", |item| cell(item.customer_name())),
        ("PLAN", |item| Cell::new(plan(item))),
        ("REASON", |item| Cell::new(reason(item))),
        ("WHO", |item| Cell::new(who(item))),
        ("TRIES", |item| number(item.tries())),
    ],
    none: "No refusals found.",
    ..Kind::DEFAULT
};

fn plan(item: &Refusal) -> String {
    format!("{} {}", item.product(), item.plan())
}

/// The reason, with its unit and its rule.
fn reason(item: &Refusal) -> String {
    let rule = item.rule().map(|rule| format!("rule {rule}"));
    let about: Vec<_> = item.unit().into_iter().chain(rule).collect();
    let reason = Some(item.reason()).filter(|reason| reason != "other");
    match reason.unwrap_or_else(|| item.code().to_lowercase()) {
        reason if about.is_empty() => reason,
        reason => format!("{reason} ({})", about.join(", ")),
    }
}

/// Who requested the seat: the e-mail address if known, or else the machine or the holder.
fn who(item: &Refusal) -> String {
    first_filled([text(item.email()), text(item.host()), item.holder()])
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        match self.verb {
            Verb::List(list) => {
                let reason = list.reason.and_then(|reason| reason.to_possible_value());
                let reason = reason.map(|reason| reason.get_name().to_owned());
                let call = api::list_refusals()
                    .with("license", super::license::which::filter(&client, list.license).await?)
                    .with("customer", list.customer)
                    .with("host", list.host)
                    .with("reason", reason)
                    .with("from", list.from)
                    .with("to", list.to);
                KIND.list(&client, output, &list.paging, call).await
            }
            Verb::Show { refusal } => {
                let refusal = refusal.trim();
                let item = if refusal.starts_with("ref_") || refusal.starts_with("req_") {
                    client.call(api::get_refusal(refusal)).await?
                } else if refusal.contains("why_") {
                    let body = json!({"link": refusal});
                    client.call(api::explain_refusal(&body)).await?.read_as()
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

/// The details of a refusal. A refusal that was found by its link has no names.
fn explained(item: &RefusalView) -> Vec<(&'static str, Cell)> {
    // The answer to a link has a few members that the answer to an id lacks.
    let (by_link, listed): (Explanation, Refusal) = (item.read_as(), item.read_as());
    let share = |in_use: Option<u64>, limit: Option<u64>| match limit {
        None => Cell::new(""),
        // The amount of a unit is never shown as `unlimited`, however large it is.
        Some(limit) if item.unit().is_some() => Cell::new(format!("{} of {limit}", text(in_use))),
        limit => Cell::new(format!("{} of {}", text(in_use), seats_text(limit))),
    };
    let is_denied = item.reason() == "denied_by_rule";
    let is_of_names = item.reason() == "seat_not_assigned";
    let first = minute(item.first_at());
    let is_only = first.as_text() == minute(item.at()).as_text();
    let mut lines = vec![
        ("refusal", cell(first_filled([item.id(), text(by_link.refusal())]))),
        ("reason", Cell::new(reason(&listed)).styled(Style::Warning)),
        ("why", cell(item.title())),
        ("message", cell(item.detail())),
        ("refused", minute(item.at())),
        ("for the first time", if is_only { Cell::new("") } else { first }),
        ("tries", cell(item.tries())),
        ("license", cell(item.license())),
        ("customer", cell(item.customer_name())),
        ("plan", Cell::new(plan(&listed))),
        ("holder", cell(item.holder())),
        ("email", cell(item.email())),
        ("host", cell(item.host())),
        ("needed", cell(item.wanted())),
        (
            if is_of_names { "assigned then" } else { "in use then" },
            if is_denied {
                Cell::new("")
            } else {
                share(item.in_use(), item.limit())
            },
        ),
        ("kept for others", cell(item.kept())),
        ("held since", minute(by_link.oldest_since())),
        ("next seat free by", minute(item.free_by())),
    ];
    let holders = item.holders();
    let held = holders.iter().take(HOLDERS_SHOWN).map(|holder| Cell::new(held(holder)));
    lines.extend(named_once("held by", held));
    if holders.len() > HOLDERS_SHOWN {
        lines.push(("", Cell::new(format!("and {} more", holders.len() - HOLDERS_SHOWN))));
    }
    if item.unit_now().exists() {
        lines.push(("in use now", share(item.unit_now().in_use(), item.unit_now().limit())));
    } else if item.unit().is_none() && item.limit().is_some() && !is_of_names {
        lines.push(("in use now", share(item.now().in_use(), item.now().limit())));
    }
    lines.push(("renew at", cell(by_link.renewal_url())));
    lines.extend(named_once("what to do", item.next().into_iter().map(cell)));
    lines
}

/// Lines with a common name, which is shown only on the first one.
fn named_once(name: &'static str, cells: impl Iterator<Item = Cell>) -> impl Iterator<Item = (&'static str, Cell)> {
    cells
        .enumerate()
        .map(move |(at, cell)| (if at == 0 { name } else { "" }, cell))
}

fn held(holder: &SeatHolder) -> String {
    let time = |time| minute(time).as_text().to_owned();
    let mut said = first_filled([text(holder.host()), holder.holder()]);
    for (before, value) in [
        (" with ", text(holder.count())),
        (" since ", time(holder.since())),
        (" until ", time(holder.ended_at())),
    ] {
        if !value.is_empty() {
            said = said + before + &value;
        }
    }
    said
}
