//! Creates and changes licenses.

use clap::{Args, ValueEnum};
use jiff::tz::TimeZone;
use serde_json::{Value, json};

use super::extend::report_end;
use super::preview::{Change, Previewed};
use super::{Which, losses, time_zone};
use crate::cli::Answered;
use crate::cli::entitlement_flags::EntitlementEdits;
use crate::cli::failure::Failure;
use crate::cli::output::{Output, remark};
use crate::cli::parse::{self, End, LicenseDate};
use crate::cli::request_body::{require_change, set};
use crate::client::Client;
use crate::client::api::{self, License, LicenseWithKey};

/// When a term starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum TermFrom {
    /// At the license's start
    Start,
    /// With its first seat
    FirstUse,
}

/// The dates that a new and an existing license can get.
#[derive(Debug, Args)]
struct Dates {
    /// How long the license can still be used after its end, marked as overdue [default: 0s]
    #[arg(long, value_name = "TIME", value_parser = parse::long_seconds)]
    late: Option<u64>,

    /// Refuse builds that were released later: a date, or a duration from now [default: forever]
    #[arg(long, value_name = "TIME|forever", value_parser = updates_end)]
    updates_until: Option<End>,
}

fn updates_end(text: &str) -> Result<End, String> {
    match text {
        "forever" | "never" => Ok(End::Never),
        _ => parse::license_until_utc(text)
            .map(End::At)
            .map_err(|expected| format!("{expected}; for all builds, use `forever`")),
    }
}

impl Dates {
    fn write(&self, body: &mut Value) {
        set(body, "late_seconds", self.late);
        set(body, "updates_until", self.updates_until.map(End::to_json));
    }
}

#[derive(Debug, Args)]
pub(super) struct Create {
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
    #[arg(long, value_name = "N|unlimited", value_parser = parse::seats)]
    seats: Option<u32>,

    /// When the license starts [default: now]
    #[arg(long, value_name = "TIME", value_parser = parse::license_begin)]
    starts: Option<LicenseDate>,

    /// When the license expires: a date, a time, a duration from now, or never
    #[arg(long, value_name = "TIME|never", value_parser = parse::license_end, default_value = "never")]
    expires: End<LicenseDate>,

    /// How long the license lasts from its start, such as 1y, instead of --expires
    #[arg(long, value_name = "TIME", conflicts_with = "expires", value_parser = parse::term)]
    term: Option<String>,

    /// When that term starts [default: start]
    #[arg(long, value_enum, requires = "term")]
    term_from: Option<TermFrom>,

    #[command(flatten)]
    dates: Dates,

    /// An entitlement, in addition to or instead of the plan's: NAME, NAME=NUMBER or NAME=TEXT; can be repeated
    #[arg(long = "entitlement", value_name = "NAME[=VALUE]", value_parser = parse::entitlement)]
    entitlements: Vec<(String, Value)>,

    /// Also mail the key to the customer
    #[arg(long)]
    pub(super) mail_key: bool,
}

impl Create {
    pub(super) async fn send(self, client: &Client) -> Result<LicenseWithKey, Failure> {
        let mut body = json!({
            "plan": self.plan,
            "customer": self.customer.as_ref().or(self.new_customer.as_ref()),
            "expires_at": time_zone::resolve(client, self.expires.at()).await?,
            "entitlements": parse::entitlements(&self.entitlements)?,
        });
        set(&mut body, "seats", self.seats);
        set(&mut body, "starts_at", time_zone::resolve(client, self.starts).await?);
        self.dates.write(&mut body);
        if self.starts.is_some() && matches!(self.expires, End::At(end) if end.is_from_now) {
            remark("note: a duration in --expires counts from now. To count it from --starts, use --term.");
        }
        if let Some(term) = &self.term {
            let is_from_use = self.term_from == Some(TermFrom::FirstUse);
            let zone = time_zone::get(client).await?;
            let by_calendar = parse::term_from(term, self.starts, &zone).filter(|_| !is_from_use);
            set(
                &mut body,
                "term_seconds",
                by_calendar.or_else(|| parse::long_seconds(term).ok()),
            );
            set(&mut body, "term_from", is_from_use.then_some("first_use"));
        }
        if let Some(name) = &self.new_customer {
            // The plan is fetched first, so that a mistyped plan fails before the customer is created.
            client.call(api::get_plan(&self.plan)).await?;
            if client.call(api::get_customer(name)).await.is_err() {
                client
                    .call(api::create_customer(&json!({"name": name, "reference": name})))
                    .await?;
            }
        }
        Ok(client.call(api::create_license(&body)).await?)
    }
}

#[derive(Debug, Args)]
pub(super) struct Update {
    #[command(flatten)]
    pub(super) which: Which,

    /// Another plan of the same product. A move to floating seats ends all activations; their computers then need the key
    #[arg(long)]
    plan: Option<String>,

    /// The number of seats, or `plan` to use the plan's
    #[arg(long, value_name = "N|unlimited|plan", value_parser = count_or_plan)]
    seats: Option<Value>,

    /// An entitlement; can be repeated. Replaces all of the license's own entitlements
    #[arg(long = "entitlement", value_name = "NAME[=VALUE]", value_parser = parse::entitlement)]
    entitlements: Vec<(String, Value)>,

    /// Remove the license's own entitlements and use the plan's
    #[arg(long, conflicts_with = "entitlements")]
    no_entitlements: bool,

    /// Whether any holder of the key can move the license to their own account, at /redeem
    #[arg(long, value_name = "BOOL")]
    redeemable: Option<bool>,

    #[command(flatten)]
    previewed: Previewed,

    #[command(flatten)]
    dates: Dates,

    #[command(flatten)]
    edits: EntitlementEdits,
}

fn count_or_plan(text: &str) -> Result<Value, String> {
    parse::seats(text)
        .map(Value::from)
        .or_else(|_| parse::count_or(text, "plan"))
}

impl Update {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let mut body = json!({});
        set(&mut body, "plan", self.plan.as_deref());
        set(&mut body, "seats", self.seats);
        set(&mut body, "redeemable", self.redeemable);
        let given = self.no_entitlements || !self.entitlements.is_empty();
        let entitlements = parse::entitlements(&self.entitlements)?;
        set(&mut body, "entitlements", given.then_some(entitlements));
        self.dates.write(&mut body);
        self.edits.write(&mut body)?;
        let license = &self.which.license;
        let before = losses::current(client, license).await;
        let report = |after: &License| {
            if self.dates.updates_until.is_some() {
                let ends = [&before.updates_until(), &after.updates_until()];
                report_end("the updates", ends, &TimeZone::UTC);
            }
        };
        let call = api::change_license(license, require_change(&body)?);
        let change = Change::new(license, json!({"update": body}), call);
        self.previewed.run(client, output, change, report).await
    }
}
