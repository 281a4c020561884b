//! `usher plan offer`: how a plan is sold.

use clap::Args;
use serde_json::{Value, json};

use super::Answered;
use super::cells::{cell, joined, text};
use super::consequence::{Consent, Consequence};
use super::output::{Cell, Output};
use super::request_body::set;
use super::resource::Kind;
use crate::client::Client;
use crate::client::api::{self, Price, TopUpPrice, UpgradePrice};

/// Show or change how a plan is sold; options that are not given stay unchanged
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher plan offer coditect:free --kind free
  usher plan offer coditect:pro --kind subscription --price price_1Monthly --price price_1Yearly
  usher plan offer coditect:cluster --kind subscription --price price_1Cluster --whole-plan
  usher plan offer coditect:home --kind one-time --price price_1Once --updates-days 365 --renewal-price price_1Updates
  usher plan offer coditect:studio --upgrade-price coditect:home=price_1Upgrade
  usher plan offer coditect:pro --top-up pages=2000:price_1TopUp
  usher plan offer coditect:pro")]
pub(super) struct Offer {
    /// The plan
    plan: String,

    #[command(flatten)]
    consent: Consent,

    /// How it is sold
    #[arg(long, value_parser = ["not-for-sale", "free", "trial", "subscription", "invoice", "one-time"])]
    kind: Option<String>,

    /// A price from `usher billing prices`; can be repeated. Replaces all prices
    #[arg(long = "price", value_name = "ID")]
    prices: Option<Vec<String>>,

    /// Whether each recurring price buys the whole plan, with its seats and units, instead of one seat [default: false]
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    whole_plan: Option<bool>,

    /// The days of updates that a one-time purchase or a renewal buys, if the plan sets none; 0 for all updates
    /// [default: 0]
    #[arg(long, value_name = "N")]
    updates_days: Option<u32>,

    /// A one-time price for a renewal of updates; can be repeated. Replaces all renewal prices; without a value,
    /// removes them
    #[arg(long = "renewal-price", value_name = "ID", num_args = 0..=1)]
    renewal_prices: Option<Vec<String>>,

    /// A one-time price for the owners of another plan; can be repeated. Replaces all upgrade prices; without a value,
    /// removes them
    #[arg(long = "upgrade-price", value_name = "PLAN=ID", num_args = 0..=1, value_parser = upgrade)]
    upgrades: Option<Vec<Value>>,

    /// A top-up for the plan's licenses, with its one-time price; can be repeated. Replaces all top-ups; without a
    /// value, removes them
    #[arg(long = "top-up", value_name = "METER=AMOUNT:ID", num_args = 0..=1, value_parser = priced_top_up)]
    top_ups: Option<Vec<Value>>,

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
    #[arg(long = "highlight", value_name = "TEXT")]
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

/// Parses what a top-up contains.
pub(super) fn top_up(text: &str) -> Result<Value, &'static str> {
    let parts = text.split_once('=');
    let parts = parts.and_then(|(meter, amount)| Some((meter, amount.parse::<u64>().ok()?)));
    let (meter, amount) = parts.ok_or("write METER=AMOUNT, such as pages=2000")?;
    Ok(json!({"meter": meter, "amount": amount}))
}

fn priced_top_up(text: &str) -> Result<Value, &'static str> {
    let parts = text.split_once(':');
    let parts = parts.and_then(|(content, price)| Some((top_up(content).ok()?, price)));
    let (top_up, price) = parts.ok_or("write METER=AMOUNT:ID, such as pages=2000:price_1TopUp")?;
    Ok(json!({"top_up": top_up, "price": price}))
}

const KIND: Kind<api::Offer> = Kind {
    lines: &[
        ("plan", |item| cell(item.plan_code())),
        ("kind", |item| Cell::new(item.kind().replace('_', "-"))),
        ("prices", |item| joined(ids(&item.prices()))),
        ("updates days", |item| cell(item.updates_days())),
        ("renewal prices", |item| joined(ids(&item.renewal_prices()))),
        ("upgrade prices", |item| {
            let flag = |upgrade: &UpgradePrice| format!("{}={}", upgrade.from_plan(), upgrade.price().id());
            joined(item.upgrades().iter().map(flag))
        }),
        ("top-ups", |item| {
            let flag = |it: &TopUpPrice| {
                format!(
                    "{}={}:{}",
                    it.top_up().meter(),
                    text(it.top_up().amount()),
                    it.price().id()
                )
            };
            joined(item.top_ups().iter().map(flag))
        }),
        ("trial days", |item| cell(item.trial_days())),
        ("days until due", |item| cell(item.days_until_due())),
        ("seats", |item| match item.kind().as_str() {
            _ if item.whole_plan() == Some(true) => Cell::new("those of the plan"),
            "subscription" | "invoice" => {
                Cell::new(format!("{} to {}", text(item.seats_min()), text(item.seats_max())))
            }
            "one_time" => Cell::new(format!("{} for each price", text(item.seats()))),
            _ => cell(item.seats()),
        }),
        ("description", |item| cell(item.description())),
        ("highlights", |item| joined(item.features())),
        ("position", |item| cell(item.position())),
    ],
    ..Kind::DEFAULT
};

fn ids(prices: &[Price]) -> Vec<String> {
    prices.iter().map(Price::id).collect()
}

/// The request body that sets the offer's kind to `kind`, and keeps each current setting that applies to that kind.
fn kept(offer: &api::Offer, kind: &str) -> Value {
    let mut body = json!({
        "kind": kind, "seats_min": offer.seats_min(), "seats_max": offer.seats_max(),
        "description": offer.description(), "features": offer.features(), "position": offer.position(),
    });
    match (kind, offer.kind() == "one_time") {
        ("subscription" | "invoice", false) => {
            body["prices"] = ids(&offer.prices()).into();
            set(
                &mut body,
                "whole_plan",
                (offer.whole_plan() == Some(true)).then_some(true),
            );
        }
        ("one_time", true) => {
            body["prices"] = ids(&offer.prices()).into();
            body["renewal_prices"] = ids(&offer.renewal_prices()).into();
            body["updates_days"] = offer.updates_days().into();
            let sent =
                |upgrade: &UpgradePrice| json!({"from_plan": upgrade.from_plan(), "price": upgrade.price().id()});
            body["upgrades"] = offer.upgrades().iter().map(sent).collect();
        }
        _ => {}
    }
    if offer.kind() == kind {
        body["trial_days"] = offer.trial_days().into();
        body["days_until_due"] = offer.days_until_due().into();
    } else if kind == "invoice" {
        // An offer by invoice has a lower default for `seats_max`, because its seats are used before they are paid.
        body["seats_max"] = Value::Null;
    }
    body
}

impl Offer {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let mut offer = client.call(api::get_offer(&self.plan)).await?;
        let present = offer.kind();
        let mut body = kept(&offer, &self.kind.as_ref().unwrap_or(&present).replace('-', "_"));
        set(&mut body, "prices", self.prices);
        set(&mut body, "whole_plan", self.whole_plan);
        if self.updates_days == Some(0) {
            (body["updates_days"], body["renewal_prices"]) = (Value::Null, json!([]));
        }
        set(&mut body, "updates_days", self.updates_days.filter(|days| *days > 0));
        set(&mut body, "renewal_prices", self.renewal_prices);
        set(&mut body, "upgrades", self.upgrades);
        set(&mut body, "top_ups", self.top_ups);
        set(&mut body, "trial_days", self.trial_days);
        set(&mut body, "days_until_due", self.days_until_due);
        set(&mut body, "seats_min", self.seats_min);
        set(&mut body, "seats_max", self.seats_max);
        set(&mut body, "description", self.description);
        set(&mut body, "features", self.features);
        set(&mut body, "position", self.position);
        if body != kept(&offer, &present) {
            let mut consequence = Consequence::default();
            for (list, prices) in [("prices", offer.prices()), ("renewal_prices", offer.renewal_prices())] {
                let stays = |id: &str| body[list].as_array().is_some_and(|ids| ids.contains(&id.into()));
                consequence.dropped(
                    "Customers can no longer buy at",
                    prices.iter().map(api::Price::id),
                    stays,
                );
            }
            if let Some(wanted) = body["top_ups"].as_array() {
                let sold = offer.top_ups().into_iter().map(|it| it.price().id());
                let stays = |id: &str| wanted.iter().any(|it| it["price"] == id);
                consequence.dropped("Customers can no longer buy at", sold, stays);
            }
            consequence.confirm(self.consent)?;
            offer = client.call(api::set_offer(&self.plan, &body)).await?;
        }
        KIND.show(output, &offer)
    }
}
