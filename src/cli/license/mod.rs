//! `usher license`: manages licenses, which grant a number of seats until a date.

mod assignments;
mod billing;
mod loans;
mod temporary;
mod usage;

use anyhow::anyhow;
use clap::{Args, Subcommand, ValueEnum};
use pasted::LicenseKey;
use serde_json::{Value, json};

use super::Answered;
use super::connection::Connection;
use super::export::{self, Exportable};
use super::key_mail;
use super::output::{Cell, Output, Style};
use super::parse::{self, End};
use super::resource::{Kind, Listing, Paging, cell, end, entitlements, minute, set, state, text};
use crate::client::{Call, CallError, Client, segment};

/// Manage licenses: each grants a number of seats of a plan until a date
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher license create --plan coditect:pro --customer EXAMPLE-1 --seats 25 --expires 365d
  usher license list --customer EXAMPLE-1
  usher license extend lic_… --until 2028-12-31
  usher license suspend lic_… --reason 'payment is overdue'
  usher license assign lic_… ann@example.com
  usher license usage lic_… --days 90

A license key is shown only once, when the license is created or its key is rotated.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Create a license and show its key
    #[command(after_help = "\
Examples:
  usher license create --plan coditect:pro --customer EXAMPLE-1 --expires 365d
  usher license create --plan coditect:pro --customer EXAMPLE-1 --mail-key
  usher license create --plan coditect:pro --customer EXAMPLE-1 --seats 25 --expires 2028-01-01 \\
      --entitlement gpu --entitlement projects=20")]
    Create(Create),
    /// List licenses
    #[command(after_help = "\
Examples:
  usher license list --customer EXAMPLE-1
  usher license list --ends-within 30d
  usher license list --status expired")]
    List(List),
    /// Show a license
    #[command(after_help = "\
Example:
  usher license show lic_…")]
    Show(Which),
    /// Change a license's plan, seats or entitlements
    #[command(after_help = "\
Example:
  usher license update lic_… --seats 30")]
    Update(Update),
    /// Suspend a license; live sessions continue until their next heartbeat
    #[command(after_help = "\
Example:
  usher license suspend lic_… --reason 'payment is overdue'")]
    Suspend(WithReason),
    /// Reinstate a suspended license
    #[command(after_help = "\
Example:
  usher license reinstate lic_…")]
    Reinstate(Which),
    /// Revoke a license permanently; live sessions continue until their next heartbeat
    #[command(after_help = "\
Example:
  usher license revoke lic_… --reason 'sold to another customer'")]
    Revoke(WithReason),
    /// Change when a license expires, to a later or an earlier time
    #[command(after_help = "\
Example:
  usher license extend lic_… --until 2028-12-31

If the license follows a subscription, Stripe sets its end again at the next payment.")]
    Extend {
        #[command(flatten)]
        which: Which,

        /// The new expiry: a date, a time, a duration from now, or never
        #[arg(long, value_name = "TIME|never", value_parser = parse::license_end)]
        until: End,
    },
    /// Give a license extra seats that end by themselves, instead of any that it has
    #[command(after_help = "\
Example:
  usher license extra-seats lic_… --seats 10 --until 30d")]
    ExtraSeats(temporary::ExtraSeats),
    /// End a license's extra seats now; live sessions continue
    #[command(after_help = "\
Example:
  usher license end-extra-seats lic_…")]
    EndExtraSeats(Which),
    /// Give a license a new key; by default the old key is invalid immediately and live sessions continue
    #[command(after_help = "\
Examples:
  usher license rotate-key lic_…
  usher license rotate-key lic_… --old-key-until 14d
  usher license rotate-key lic_… --end-sessions")]
    RotateKey(temporary::RotateKey),
    /// Stop accepting a license's previous key now; live sessions continue
    #[command(after_help = "\
Example:
  usher license end-previous-key lic_…")]
    EndPreviousKey(Which),
    /// List the seats that are assigned to people, and who is using theirs
    #[command(after_help = "\
Example:
  usher license assignments lic_…")]
    Assignments(assignments::List),
    /// Assign a seat to a person by e-mail address, even before they first sign in
    #[command(after_help = "\
Example:
  usher license assign lic_… ann@example.com

Assignments take effect if the license's plan counts named users; to change that, run
`usher plan update PLAN --holder named-user`. Nobody else can then use a seat. The person gets
their seat with a token that proves their e-mail address, such as one from `usher login`.")]
    Assign(assignments::WithAddress),
    /// Show the usage, refusals, the effect of more seats, and when the seats will run out
    #[command(after_help = "\
Examples:
  usher license usage lic_…
  usher license usage lic_… --days 90 --seats 10

-o json includes all figures and the peak of each hour. The forecast uses the last
91 days, or --days if that is longer.")]
    Usage(usage::Usage),
    /// Unassign a seat; it is free immediately, and applications that are using it are notified
    #[command(after_help = "\
Example:
  usher license unassign lic_… ann@example.com")]
    Unassign(assignments::WithAddress),
    #[command(flatten)]
    Loan(loans::Verb),
}

#[derive(Debug, Args)]
struct Which {
    /// The license's id or its complete license key
    license: String,
}

impl Which {
    /// Replaces a complete license key by the license's id. URLs are logged on their way, so they must not contain a
    /// key.
    async fn find(&mut self, client: &Client) -> Answered {
        let key = LicenseKey::parse_any(&self.license).ok();
        let Some(key) = key.filter(|key| !key.reveal().starts_with("lic_")) else {
            return Ok(());
        };
        let found = with_key(client, &key).await?;
        match (found.first(), found.get(1)) {
            (Some(license), None) => self.license = text(license, "/id"),
            (None, _) => return Err(anyhow!("no license has this key; the key may have been rotated").into()),
            (Some(_), Some(_)) => {
                return Err(anyhow!("several licenses have keys that end like this one; use the license's id").into());
            }
        }
        Ok(())
    }

    /// The path of a list or an action of this license.
    fn path(&self, name: &str) -> String {
        format!("{}/{name}", KIND.one(&self.license))
    }
}

/// The licenses that can have this key: servers of version 0.1 only compare its last characters.
async fn with_key(client: &Client, key: &LicenseKey) -> Result<Vec<Value>, CallError> {
    let call = || {
        Call::get("/licenses")
            .with("search", Some(key.hint()))
            .with_license_key(Some(key))
    };
    let mut found = Listing::fetch(client, &Paging::all(), ("cursor", "next_cursor"), call)
        .await?
        .items;
    found.retain(|item| item["key_hint"] == key.hint() || item["previous_key"]["key_hint"] == key.hint());
    Ok(found)
}

/// The key, if a search text is one. Only the server can tell a key from another system from a name.
async fn searched_key(client: &Client, text: &str) -> Result<Option<LicenseKey>, CallError> {
    let Ok(key) = LicenseKey::parse_any(text) else {
        return Ok(None);
    };
    let is_key = LicenseKey::parse(text).is_ok() || !with_key(client, &key).await?.is_empty();
    Ok(is_key.then_some(key))
}

#[derive(Debug, Args)]
struct WithReason {
    #[command(flatten)]
    which: Which,

    /// The reason, which clients can read
    #[arg(long)]
    reason: String,
}

#[derive(Debug, Args)]
struct Create {
    /// The plan: its id, PRODUCT:PLAN with their codes, or a plan code that only one product has
    #[arg(long)]
    plan: String,

    /// The customer's id or reference
    #[arg(long, required_unless_present = "new_customer")]
    customer: Option<String>,

    /// Instead, create a customer with this text as name and reference, unless it exists
    #[arg(long, value_name = "NAME", conflicts_with = "customer")]
    new_customer: Option<String>,

    /// The number of seats, instead of the plan's
    #[arg(long, value_name = "N")]
    seats: Option<u32>,

    /// When the license starts [default: now]
    #[arg(long, value_name = "TIME", value_parser = parse::license_begin)]
    starts: Option<jiff::Timestamp>,

    /// When the license expires
    #[arg(long, value_name = "TIME|never", value_parser = parse::license_end, default_value = "never")]
    expires: End,

    /// An entitlement, in addition to or instead of the plan's: NAME, NAME=NUMBER or NAME=TEXT; can be repeated
    #[arg(long = "entitlement", value_name = "NAME[=VALUE]", value_parser = parse::entitlement)]
    entitlements: Vec<(String, Value)>,

    /// Also mail the key to the customer
    #[arg(long)]
    mail_key: bool,
}

#[derive(Debug, Args)]
struct List {
    /// Only licenses of this customer, by id or reference
    #[arg(long)]
    customer: Option<String>,

    /// Only licenses of this product, by id or code
    #[arg(long)]
    product: Option<String>,

    /// Only licenses of this plan
    #[arg(long)]
    plan: Option<String>,

    /// Only licenses with this status
    #[arg(long, value_enum)]
    status: Option<Status>,

    /// Only licenses that expire within this time, such as 30d or 3mo, and that no subscription renews
    #[arg(long, value_name = "TIME", value_parser = parse::until)]
    ends_within: Option<jiff::Timestamp>,

    /// Only licenses whose id, last key characters, customer name or reference contains this text; or the one with this
    /// complete key
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,

    #[command(flatten)]
    paging: Exportable,
}

/// The status of a license.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Status {
    Active,
    Suspended,
    Revoked,
    Expired,
    NotStarted,
}

#[derive(Debug, Args)]
struct Update {
    #[command(flatten)]
    which: Which,

    /// Another plan of the same product
    #[arg(long)]
    plan: Option<String>,

    /// The number of seats, or `plan` to use the plan's
    #[arg(long, value_name = "N|plan", value_parser = count_or_plan)]
    seats: Option<Value>,

    /// An entitlement; can be repeated. Replaces all of the license's own entitlements
    #[arg(long = "entitlement", value_name = "NAME[=VALUE]", value_parser = parse::entitlement)]
    entitlements: Vec<(String, Value)>,

    /// Remove the license's own entitlements and use the plan's
    #[arg(long, conflicts_with = "entitlements")]
    no_entitlements: bool,
}

fn count_or_plan(text: &str) -> Result<Value, String> {
    match text {
        "plan" => Ok(Value::Null),
        number => number
            .parse::<u32>()
            .map(Value::from)
            .map_err(|_| "expected a number or `plan`".to_owned()),
    }
}

/// How licenses are shown.
const KIND: Kind = Kind {
    path: "/licenses",
    columns: &[
        ("LICENSE", |item| cell(item, "/id")),
        ("KEY", |item| Cell::new(format!("…{}", text(item, "/key_hint")))),
        ("CUSTOMER", |item| cell(item, "/customer/name")),
        ("PLAN", |item| Cell::new(plan(item))),
        ("SEATS", |item| Cell::number(seats(item))),
        ("EXPIRES", |item| end(item, "/expires_at")),
        ("STATUS", billing::status),
    ],
    lines: &[
        ("license", |item| cell(item, "/id")),
        ("license key", |item| match item["license_key"].as_str() {
            Some(key) => Cell::new(key).styled(Style::Strong),
            None => Cell::new(format!("…{}", text(item, "/key_hint"))),
        }),
        ("previous key", temporary::previous_key),
        ("previous key ends", |item| minute(item, "/previous_key/until")),
        ("status", |item| state(item, "/status")),
        ("billing", billing::line),
        ("reason", |item| cell(item, "/reason")),
        ("customer", |item| cell(item, "/customer/name")),
        ("customer id", |item| cell(item, "/customer/id")),
        ("plan", |item| Cell::new(plan(item))),
        ("seats in use", |item| Cell::new(seats(item))),
        ("extra seats", |item| cell(item, "/seats/extra/seats")),
        ("extra seats end", |item| minute(item, "/seats/extra/until")),
        ("seats assigned", assigned),
        ("sessions", |item| cell(item, "/seats/sessions")),
        ("offline apps", |item| cell(item, "/seats/ghosts")),
        ("starts", |item| minute(item, "/starts_at")),
        ("expires", |item| end(item, "/expires_at")),
        ("own entitlements", |item| entitlements(item, "/entitlements")),
        ("created", |item| minute(item, "/created_at")),
        ("version", |item| cell(item, "/version")),
    ],
    order: |item| text(item, "/created_at"),
    none: "No licenses found; `usher license create` creates one.",
};

/// Shown if the plan counts named users, or if seats are assigned.
fn assigned(item: &Value) -> Cell {
    let assigned = text(item, "/seats/assigned");
    if text(item, "/plan/holder") == "named_user" || assigned != "0" {
        Cell::new(assigned)
    } else {
        Cell::new("")
    }
}

fn plan(item: &Value) -> String {
    format!("{}:{}", text(item, "/product/code"), text(item, "/plan/code"))
}

fn seats(item: &Value) -> String {
    format!("{}/{}", text(item, "/seats/in_use"), text(item, "/seats/limit"))
}

impl Verb {
    /// The license that the command is about.
    fn which(&mut self) -> Option<&mut Which> {
        Some(match self {
            Self::Create(_) | Self::List(_) => return None,
            Self::Loan(verb) => return verb.which(),
            Self::Show(which)
            | Self::Reinstate(which)
            | Self::EndExtraSeats(which)
            | Self::EndPreviousKey(which)
            | Self::Extend { which, .. } => which,
            Self::ExtraSeats(extra) => &mut extra.which,
            Self::RotateKey(rotate) => &mut rotate.which,
            Self::Update(update) => &mut update.which,
            Self::Suspend(verb) | Self::Revoke(verb) => &mut verb.which,
            Self::Assignments(list) => &mut list.which,
            Self::Assign(verb) | Self::Unassign(verb) => &mut verb.which,
            Self::Usage(usage) => &mut usage.which,
        })
    }
}

impl Noun {
    pub(super) async fn run(mut self, output: Output) -> Answered {
        let client = self.connection.client()?;
        if let Some(which) = self.verb.which() {
            which.find(&client).await?;
        }
        let act = async |which: &Which, verb: &str, body: Value| KIND.act(&client, &which.license, verb, &body).await;
        let item = match self.verb {
            Verb::List(list) => {
                let status = list.status.and_then(|status| status.to_possible_value());
                let status = status.map(|status| status.get_name().replace('-', "_"));
                let key = searched_key(&client, list.search.as_deref().unwrap_or_default()).await?;
                let search = key.as_ref().map(LicenseKey::hint).or(list.search.as_deref());
                let call = || {
                    Call::get(KIND.path)
                        .with("customer", list.customer.as_ref())
                        .with("product", list.product.as_ref())
                        .with("plan", list.plan.as_ref())
                        .with("status", status.as_ref())
                        .with("ends_by", list.ends_within)
                        .with("search", search)
                        .with_license_key(key.as_ref())
                };
                let found = list.paging.fetch(&client, call).await?;
                if list.paging.csv {
                    return export::write(export::LICENSE, &found.items);
                }
                return KIND.write(output, &found);
            }
            Verb::Assignments(list) => return list.run(&client, output).await,
            Verb::Loan(verb) => return verb.run(&client, output).await,
            Verb::Usage(usage) => return usage.run(&client, output).await,
            Verb::Assign(address) => return address.assign(&client, output).await,
            Verb::Unassign(address) => return address.unassign(&client, output).await,
            Verb::Create(create) => return show_key(&client, output, create.mail_key, create.send(&client)).await,
            Verb::RotateKey(rotate) => {
                let rotated = async { Ok(act(&rotate.which, "rotate-key", rotate.body()).await?) };
                return show_key(&client, output, rotate.mail_key, rotated).await;
            }
            Verb::Show(which) => KIND.get(&client, &which.license).await?,
            Verb::Update(update) => {
                let mut body = json!({});
                set(&mut body, "plan", update.plan);
                set(&mut body, "seats", update.seats);
                let given = update.no_entitlements || !update.entitlements.is_empty();
                let entitlements = parse::entitlements(&update.entitlements)?;
                set(&mut body, "entitlements", given.then_some(entitlements));
                KIND.update(&client, &update.which.license, &body).await?
            }
            Verb::Suspend(WithReason { which, reason }) => act(&which, "suspend", json!({"reason": reason})).await?,
            Verb::Revoke(WithReason { which, reason }) => act(&which, "revoke", json!({"reason": reason})).await?,
            Verb::ExtraSeats(extra) => act(&extra.which, "extra-seats", extra.body()).await?,
            Verb::EndExtraSeats(which) => act(&which, "end-extra-seats", json!({})).await?,
            Verb::EndPreviousKey(which) => act(&which, "end-previous-key", json!({})).await?,
            Verb::Reinstate(which) => act(&which, "reinstate", json!({})).await?,
            Verb::Extend { which, until } => {
                let item = act(&which, "extend", json!({"expires_at": until.to_json()})).await?;
                billing::warn_of_new_end(&item);
                item
            }
        };
        KIND.show(output, &item)
    }
}

impl Create {
    async fn send(self, client: &Client) -> Result<Value, super::Failure> {
        let mut body = json!({
            "plan": self.plan,
            "customer": self.customer.as_ref().or(self.new_customer.as_ref()),
            "expires_at": self.expires.to_json(),
            "entitlements": parse::entitlements(&self.entitlements)?,
        });
        set(&mut body, "seats", self.seats);
        set(&mut body, "starts_at", self.starts.map(|at| at.to_string()));
        if let Some(name) = &self.new_customer {
            // A mistyped plan must not leave a customer behind.
            client
                .call(Call::get(&format!("/plans/{}", segment(&self.plan))))
                .await?;
            if client
                .call(Call::get(&format!("/customers/{}", segment(name))))
                .await
                .is_err()
            {
                client
                    .call(Call::post("/customers", &json!({"name": name, "reference": name})))
                    .await?;
            }
        }
        Ok(KIND.create(client, &body).await?)
    }
}

/// Makes a key and shows it. It is mailed afterwards, so that a failure there does not lose it.
async fn show_key(
    client: &Client,
    output: Output,
    is_mailed: bool,
    make: impl Future<Output = Result<Value, super::Failure>>,
) -> Answered {
    if is_mailed {
        key_mail::require_server(client, "--mail-key").await?;
    }
    let license = make.await?;
    KIND.show_with(output, &license, KEY_ONCE)?;
    if is_mailed {
        key_mail::one(client, &license).await?;
    }
    Ok(())
}

/// Printed below a license with its key.
const KEY_ONCE: &str = "\nSave the license key now: it is not stored and cannot be shown again.\n";
