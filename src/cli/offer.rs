//! `usher plan offer`: how a plan is sold.

use clap::Args;
use serde_json::{Value, json};

use super::Answered;
use super::output::{Cell, Output};
use super::resource::{Kind, cell, set, text};
use crate::client::{Call, Client};

/// Show or change how a plan is sold; options that are not given stay unchanged
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher plan offer coditect:free --kind free
  usher plan offer coditect:pro --kind subscription --price price_1Monthly --price price_1Yearly
  usher plan offer coditect:cluster --kind subscription --price price_1Cluster --whole-plan
  usher plan offer coditect:home --kind one-time --price price_1Once --updates-days 365 --renewal-price price_1Updates
  usher plan offer coditect:studio --upgrade-price coditect:home=price_1Upgrade
  usher plan offer coditect:pro")]
pub(super) struct Offer {
    /// The plan
    plan: String,

    /// How it is sold
    #[arg(long, value_parser = ["not-for-sale", "free", "trial", "subscription", "invoice", "one-time"])]
    kind: Option<String>,

    /// A price from `usher billing prices`; can be repeated. Replaces all prices
    #[arg(long = "price", value_name = "ID")]
    prices: Option<Vec<String>>,

    /// Whether each recurring price buys the whole plan, with its seats and units, instead of one seat [default: false]
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    whole_plan: Option<bool>,

    /// The days of updates that a one-time purchase or a renewal buys, if the plan has none; 0 for all updates [default: 0]
    #[arg(long, value_name = "N")]
    updates_days: Option<u32>,

    /// A one-time price for a renewal of updates; can be repeated. Replaces all such prices; alone, it removes them
    #[arg(long = "renewal-price", value_name = "ID", num_args = 0..=1)]
    renewal_prices: Option<Vec<String>>,

    /// A one-time price for the owners of another plan; can be repeated. Replaces all such prices; alone, it removes them
    #[arg(long = "upgrade-price", value_name = "PLAN=ID", num_args = 0..=1, value_parser = upgrade)]
    upgrades: Option<Vec<Value>>,

    /// The length of a trial [default: 14]
    #[arg(long, value_name = "N")]
    trial_days: Option<u32>,

    /// The time to pay an invoice [default: 30]
    #[arg(long, value_name = "N")]
    days_until_due: Option<u32>,

    /// The fewest seats that can be bought [default: 1]
    #[arg(long, value_name = "N")]
    seats_min: Option<u32>,

    /// The most seats that can be bought [default: 1000; by invoice 10]
    #[arg(long, value_name = "N")]
    seats_max: Option<u32>,

    /// A sentence for buyers
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,

    /// A line that says what the plan includes; can be repeated. Replaces all lines
    #[arg(long = "highlight", alias = "feature", value_name = "TEXT")]
    features: Option<Vec<String>>,

    /// Its place among the offers, lowest first [default: 0]
    #[arg(long, value_name = "N")]
    position: Option<u16>,
}

fn upgrade(text: &str) -> Result<Value, &'static str> {
    let (plan, price) = text
        .split_once('=')
        .ok_or("write PLAN=ID, such as coditect:home=price_1Upgrade")?;
    Ok(json!({"from_plan": plan, "price": price}))
}

const KIND: Kind = Kind {
    path: "/plans",
    columns: &[],
    lines: &[
        ("plan", |item| cell(item, "/plan_code")),
        ("kind", |item| Cell::new(text(item, "/kind").replace('_', "-"))),
        ("prices", |item| joined(&item["prices"], |price| text(price, "/id"))),
        ("updates days", |item| cell(item, "/updates_days")),
        ("renewal prices", |item| {
            joined(&item["renewal_prices"], |price| text(price, "/id"))
        }),
        ("upgrade prices", |item| {
            joined(&item["upgrades"], |upgrade| {
                format!("{}={}", text(upgrade, "/from_plan"), text(upgrade, "/price/id"))
            })
        }),
        ("trial days", |item| cell(item, "/trial_days")),
        ("days until due", |item| cell(item, "/days_until_due")),
        ("seats", |item| match item["kind"].as_str() {
            _ if item["whole_plan"] == true => Cell::new("those of the plan"),
            Some("subscription" | "invoice") => Cell::new(format!("{} to {}", item["seats_min"], item["seats_max"])),
            Some("one_time") => Cell::new(format!("{} for each price", item["seats"])),
            _ => cell(item, "/seats"),
        }),
        ("description", |item| cell(item, "/description")),
        ("highlights", |item| joined(&item["features"], |line| text(line, ""))),
        ("position", |item| cell(item, "/position")),
    ],
    order: |_| String::new(),
    none: "",
};

/// The items of an array in one cell.
pub(super) fn joined(list: &Value, show: fn(&Value) -> String) -> Cell {
    Cell::new(
        list.as_array()
            .into_iter()
            .flatten()
            .map(show)
            .collect::<Vec<_>>()
            .join(", "),
    )
}

/// The request that keeps everything of an offer that applies to `kind`.
fn kept(offer: &Value, kind: &str) -> Value {
    let mut body = json!({"kind": kind});
    for member in ["seats_min", "seats_max", "description", "features", "position"] {
        body[member] = offer[member].clone();
    }
    let ids = |member: &str| -> Value {
        let prices = offer[member].as_array().into_iter().flatten();
        prices.map(|price| price["id"].clone()).collect()
    };
    match (kind, offer["kind"] == "one_time") {
        ("subscription" | "invoice", false) => {
            body["prices"] = ids("prices");
            set(&mut body, "whole_plan", (offer["whole_plan"] == true).then_some(true));
        }
        ("one_time", true) => {
            body["prices"] = ids("prices");
            body["renewal_prices"] = ids("renewal_prices");
            body["updates_days"] = offer["updates_days"].clone();
            // Earlier servers refuse this member.
            let upgrades = offer["upgrades"].as_array().filter(|upgrades| !upgrades.is_empty());
            let sent = |upgrade: &Value| json!({"from_plan": upgrade["from_plan"], "price": upgrade["price"]["id"]});
            set(
                &mut body,
                "upgrades",
                upgrades.map(|all| all.iter().map(sent).collect::<Value>()),
            );
        }
        _ => {}
    }
    if offer["kind"] == kind {
        body["trial_days"] = offer["trial_days"].clone();
        body["days_until_due"] = offer["days_until_due"].clone();
    } else if kind == "invoice" {
        // Seats on credit have a lower default.
        body["seats_max"] = Value::Null;
    }
    body
}

impl Offer {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let path = format!("{}/offer", KIND.one(&self.plan));
        let mut offer = client.call(Call::get(&path)).await?;
        let present = text(&offer, "/kind");
        let mut body = kept(&offer, &self.kind.as_ref().unwrap_or(&present).replace('-', "_"));
        set(&mut body, "prices", self.prices);
        set(&mut body, "whole_plan", self.whole_plan);
        if self.updates_days == Some(0) {
            (body["updates_days"], body["renewal_prices"]) = (Value::Null, json!([]));
        }
        set(&mut body, "updates_days", self.updates_days.filter(|days| *days > 0));
        set(&mut body, "renewal_prices", self.renewal_prices);
        set(&mut body, "upgrades", self.upgrades);
        set(&mut body, "trial_days", self.trial_days);
        set(&mut body, "days_until_due", self.days_until_due);
        set(&mut body, "seats_min", self.seats_min);
        set(&mut body, "seats_max", self.seats_max);
        set(&mut body, "description", self.description);
        set(&mut body, "features", self.features);
        set(&mut body, "position", self.position);
        if body != kept(&offer, &present) {
            offer = client.call(Call::put(&path, &body)).await?;
        }
        KIND.show(output, &offer)
    }
}
