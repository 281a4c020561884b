//! `usher billing adopt`.

use std::collections::BTreeSet;

use clap::Args;
use serde_json::{Value, json};

use super::{MANY_CALLS, table};
use crate::cli::Answered;
use crate::cli::output::{Cell, Output, remark};
use crate::cli::resource::{Column, cell, minute, number, text};
use crate::client::{Call, Client};

/// Give licenses to the existing subscribers of a price; without --apply, show what would happen
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher billing adopt coditect:pro --price price_1Old
  usher billing adopt coditect:pro --price price_1Old --apply

The price may be archived, and is not put on sale. Each subscriber gets the key mail, and an invitation to the portal if
their customer has no people. No subscription is cancelled, and the command can be repeated.")]
pub(super) struct Adopt {
    /// The plan that the price buys
    plan: String,

    /// The id of the price at Stripe
    #[arg(long, value_name = "ID")]
    price: String,

    /// Create the customers and licenses
    #[arg(long)]
    apply: bool,
}

const COLUMNS: &[Column] = &[
    ("SUBSCRIPTION", |item| cell(item, "/subscription")),
    ("NAME", |item| cell(item, "/name")),
    ("CUSTOMER", |item| match item["customer_id"].as_str() {
        None if item["action"] != "skip" => Cell::new("new"),
        _ => cell(item, "/customer_id"),
    }),
    ("SEATS", |item| number(item, "/seats")),
    ("LICENSE ENDS", |item| minute(item, "/license_ends_at")),
    ("RESULT", |item| Cell::new(result(item))),
];

fn result(item: &Value) -> String {
    match &*text(item, "/action") {
        "new_license" => "new license".to_owned(),
        "keep_key" => {
            let (license, end) = (text(item, "/license_id"), minute(item, "/ended_before_at"));
            format!("continues {license} (its end was {})", end.as_text())
        }
        "already_licensed" => "has a license".to_owned(),
        _ => format!("skipped: {}", text(item, "/reason")),
    }
}

/// Without an admin, a customer could not open the portal, and would sign up as a second customer.
async fn invite_admins(client: &Client, page: &Value) -> Answered {
    let mut invited = BTreeSet::new();
    for item in page["items"].as_array().into_iter().flatten() {
        if item["needs_admin"] == true
            && item["can_mail"] == true
            && invited.insert(text(item, "/email").to_lowercase())
        {
            let admin = json!({
                "email": item["email"], "name": item["name"], "role": "member-admin", "customer": item["customer_id"],
            });
            client.call(Call::post("/people", &admin)).await?;
        }
    }
    Ok(())
}

impl Adopt {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let mut body = json!({"plan": self.plan, "price": self.price, "apply": self.apply});
        let mut items = Vec::new();
        loop {
            let page = client
                .call(Call::post("/billing/adoptions", &body).within(MANY_CALLS))
                .await?;
            if self.apply {
                invite_admins(client, &page).await?;
            }
            items.extend(page["items"].as_array().into_iter().flatten().cloned());
            if page["next_cursor"].is_null() {
                break;
            }
            remark(&format!("{} subscriptions so far", items.len()));
            body["cursor"] = page["next_cursor"].clone();
        }
        let count = |actions: &[&str]| {
            items
                .iter()
                .filter(|item| actions.contains(&&*text(item, "/action")))
                .count()
        };
        let (adopted, skipped) = (count(&["new_license", "keep_key"]), count(&["skip"]));
        table(output, &json!({"items": items}), "items", COLUMNS)?;
        if items
            .iter()
            .any(|item| item["can_mail"] == false && item["action"] != "skip")
        {
            remark(
                "warning: mail is not set up, or a subscriber has no address. They get no key and no invitation; see \
                 `usher mail connect`.",
            );
        }
        remark(&if self.apply {
            format!("Adopted: {adopted}. Skipped: {skipped}.")
        } else {
            format!("To adopt: {adopted}. To skip: {skipped}. Nothing was changed; repeat the command with --apply.")
        });
        Ok(())
    }
}
