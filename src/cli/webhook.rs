//! `usher webhook`: endpoints that receive events, and their deliveries.

use anyhow::anyhow;
use clap::{Args, Subcommand};
use jiff::Timestamp;
use serde_json::{Value, json};

use super::Answered;
use super::connection::Connection;
use super::output::{Cell, Output, Style};
use super::parse;
use super::resource::{Kind, Paging, cell, joined, minute, set, text};
use crate::client::{Call, Client};

/// Send events about licenses, customers and subscriptions to your own systems
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher webhook create https://crm.example.com/usher
  usher webhook test doc_…
  usher webhook deliveries --state failed")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Create an endpoint and show its secret
    #[command(after_help = "\
Example:
  usher webhook create https://crm.example.com/usher --events license.created,license.expired")]
    Create {
        /// The URL that receives the events
        #[arg(value_name = "URL")]
        endpoint: String,

        /// The event types, separated by commas
        #[arg(long, value_name = "TYPES|all", default_value = "all", value_delimiter = ',')]
        events: Vec<String>,
    },
    /// List the endpoints
    #[command(after_help = "Example:\n  usher webhook list")]
    List,
    /// Show an endpoint, without its secret
    #[command(after_help = "Example:\n  usher webhook show doc_…")]
    Show(One),
    /// Change the URL or the event types of an endpoint
    #[command(after_help = "Example:\n  usher webhook update doc_… --events all")]
    Update {
        #[command(flatten)]
        one: One,

        /// The new URL
        #[arg(long, value_name = "URL")]
        endpoint: Option<String>,

        /// The event types, separated by commas
        #[arg(long, value_name = "TYPES|all", value_delimiter = ',')]
        events: Option<Vec<String>>,
    },
    /// Stop calling an endpoint; its events can be replayed later
    #[command(after_help = "Example:\n  usher webhook disable doc_…")]
    Disable(One),
    /// Call an endpoint again
    #[command(after_help = "Example:\n  usher webhook enable doc_…")]
    Enable(One),
    /// Delete an endpoint
    #[command(after_help = "Example:\n  usher webhook remove doc_…")]
    Remove(One),
    /// Replace the secret and show the new one
    #[command(after_help = "Example:\n  usher webhook rotate-secret doc_… --overlap 1h")]
    RotateSecret {
        #[command(flatten)]
        one: One,

        /// How long the previous secret also signs, at most 7d
        #[arg(long, value_name = "DURATION", default_value = "24h", value_parser = parse::seconds)]
        overlap: u64,
    },
    /// Send the event ping, and wait for the result
    #[command(after_help = "Example:\n  usher webhook test doc_…")]
    Test(One),
    /// List the deliveries of the last 14 days, the newest first
    #[command(after_help = "Example:\n  usher webhook deliveries --state failed")]
    Deliveries {
        /// Only deliveries to the endpoint with this id
        #[arg(long, value_name = "ID")]
        webhook: Option<String>,

        /// Only deliveries in this state
        #[arg(long, value_parser = ["pending", "delivered", "failed"])]
        state: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// Send one delivery again
    #[command(after_help = "Example:\n  usher webhook resend doc_…")]
    Resend {
        /// The delivery's id, from `usher webhook deliveries`
        delivery: String,
    },
    /// Send the events again that an endpoint has not accepted
    #[command(after_help = "Example:\n  usher webhook replay doc_… --since 3d")]
    Replay {
        #[command(flatten)]
        one: One,

        /// The time of the first event, or how long ago it was
        #[arg(long, value_name = "TIME", value_parser = parse::past_begin)]
        since: Timestamp,

        /// Also send the events that it has accepted
        #[arg(long)]
        include_delivered: bool,
    },
}

#[derive(Debug, Args)]
struct One {
    /// The endpoint's id (doc_…)
    id: String,
}

const ENDPOINTS: Kind = Kind {
    path: "/webhooks",
    columns: &[
        ("WEBHOOK", |item| cell(item, "/id")),
        ("URL", |item| cell(item, "/url")),
        ("STATE", health),
        ("EVENTS", |item| joined(item, "/events", "all")),
    ],
    lines: &[
        ("webhook", |item| cell(item, "/id")),
        ("secret", |item| cell(item, "/secret").styled(Style::Strong)),
        ("url", |item| cell(item, "/url")),
        ("events", |item| joined(item, "/events", "all")),
        ("state", health),
        ("failing since", |item| minute(item, "/failing_since")),
        ("previous secret until", |item| minute(item, "/previous_secret_until")),
    ],
    order: |_| String::new(),
    none: "There are no webhook endpoints.",
};

const DELIVERIES: Kind = Kind {
    path: "/webhook-deliveries",
    columns: &[
        ("DELIVERY", |item| cell(item, "/id")),
        ("CREATED", |item| minute(item, "/created_at")),
        ("EVENT", |item| cell(item, "/event")),
        ("STATE", |item| cell(item, "/state")),
        ("RESPONSE", response),
    ],
    lines: &[
        ("delivery", |item| cell(item, "/id")),
        ("event", |item| cell(item, "/event")),
        ("state", |item| cell(item, "/state")),
        ("response", response),
    ],
    none: "There are no deliveries.",
    ..ENDPOINTS
};

fn health(item: &Value) -> Cell {
    match item["disabled"].as_str() {
        Some(reason) => Cell::new(format!("disabled ({reason})")).styled(Style::Bad),
        None if item["failing_since"].is_string() => Cell::new("failing").styled(Style::Warning),
        None => Cell::new("enabled").styled(Style::Good),
    }
}

fn response(item: &Value) -> Cell {
    match item["attempts"][0]["status"].as_u64() {
        Some(status) => Cell::new(format!("status {status}")),
        None => cell(item, "/attempts/0/detail"),
    }
}

/// The API's list of types, which is empty for all.
fn types(events: Vec<String>) -> Vec<String> {
    if events == ["all"] { Vec::new() } else { events }
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = &self.connection.client()?;
        let item = match self.verb {
            Verb::Create { endpoint, events } => {
                ENDPOINTS
                    .create(client, &json!({"url": endpoint, "events": types(events)}))
                    .await?
            }
            Verb::List => return ENDPOINTS.list_whole(client, output).await,
            Verb::Show(one) => ENDPOINTS.get(client, &one.id).await?,
            Verb::Update { one, endpoint, events } => {
                let mut body = json!({});
                set(&mut body, "url", endpoint);
                set(&mut body, "events", events.map(types));
                ENDPOINTS.update(client, &one.id, &body).await?
            }
            Verb::Disable(one) => ENDPOINTS.update(client, &one.id, &json!({"enabled": false})).await?,
            Verb::Enable(one) => ENDPOINTS.update(client, &one.id, &json!({"enabled": true})).await?,
            Verb::Remove(One { id }) => {
                client.call(Call::delete(&ENDPOINTS.one(&id))).await?;
                return Ok(output.answer(&json!({"removed": id}), |_| format!("Removed {id}.\n"))?);
            }
            Verb::RotateSecret { one, overlap } => {
                let body = json!({"overlap_seconds": overlap});
                ENDPOINTS.act(client, &one.id, "rotate-secret", &body).await?
            }
            Verb::Test(one) => return test(client, output, &one.id).await,
            Verb::Deliveries { webhook, state, paging } => {
                let filters = [("webhook", webhook), ("state", state)];
                return DELIVERIES.list(client, output, &paging, &filters).await;
            }
            Verb::Resend { delivery } => {
                return DELIVERIES.show(output, &DELIVERIES.act(client, &delivery, "resend", &json!({})).await?);
            }
            Verb::Replay {
                one,
                since,
                include_delivered,
            } => {
                let body = json!({"since": since, "include_delivered": include_delivered});
                let result = ENDPOINTS.act(client, &one.id, "replay", &body).await?;
                return Ok(output.answer(&result, |_| {
                    format!("Deliveries queued: {}\n", text(&result, "/queued"))
                })?);
            }
        };
        let remark = item
            .get("secret")
            .map_or("", |_| "\nSave the secret now: it cannot be shown again.\n");
        ENDPOINTS.show_with(output, &item, remark)
    }
}

async fn test(client: &Client, output: Output, id: &str) -> Answered {
    let pending = ENDPOINTS.act(client, id, "test", &json!({})).await?;
    let delivery = DELIVERIES.wait_while(client, pending, &["pending"]).await?;
    if delivery["state"] != "delivered" {
        return Err(anyhow!("the test failed: {}", response(&delivery).as_text()).into());
    }
    DELIVERIES.show(output, &delivery)
}
