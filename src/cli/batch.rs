//! `usher batch`: keys for resellers and bundles.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use anyhow::Context;
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use super::cells::{cell, first_filled, minute, number, span, text, yes};
use super::connection::Connection;
use super::consequence::{Consent, Consequence};
use super::failure::Failure;
use super::listing::Listing;
use super::output::{Cell, Output, remark, write_new, write_out};
use super::request_body::set;
use super::resource::Kind;
use super::{Answered, parse, progress};
use crate::client::Client;
use crate::client::api::{self, Batch, BatchProgress, Object};

/// Create many keys at once, for a reseller or a bundle
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher batch create spring-bundle --plan studio:home --customer RESELLER-1 --count 200 --out keys.csv
  usher batch show spring-bundle
  usher batch suspend spring-bundle

The keys work at once. Their term and their updates count from the first use, and buyers can redeem them at /redeem.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Create a batch and write its keys as CSV; after an interruption, run the same command again
    #[command(after_help = "\
Examples:
  usher batch create spring-bundle --plan studio:home --customer RESELLER-1 --count 200 --out keys.csv
  usher batch create schools --plan studio:team --customer RESELLER-1 --count 50 --seats 25 --term 1y > keys.csv")]
    Create(Create),
    /// List batches, the newest first
    #[command(after_help = "\
Example:
  usher batch list")]
    List,
    /// Show a batch, and how many of its keys are unused, used and redeemed
    #[command(after_help = "\
Example:
  usher batch show spring-bundle")]
    Show {
        /// The batch's name
        name: String,
    },
    /// Write the keys of a batch as CSV again
    #[command(after_help = "\
Example:
  usher batch keys spring-bundle --out keys.csv")]
    Keys(Keys),
    /// Suspend the keys that are neither used nor redeemed
    #[command(after_help = "\
Example:
  usher batch suspend spring-bundle")]
    Suspend {
        /// The batch's name
        name: String,

        #[command(flatten)]
        consent: Consent,
    },
    /// Undo `usher batch suspend`; licenses that were suspended one by one stay suspended
    #[command(after_help = "\
Example:
  usher batch reinstate spring-bundle")]
    Reinstate {
        /// The batch's name
        name: String,
    },
}

#[derive(Debug, Args)]
struct Keys {
    /// The batch's name, such as spring-bundle
    name: String,

    /// Write the CSV to this new file [default: standard output]
    #[arg(long, value_name = "FILE", value_parser = parse::new_path())]
    out: Option<PathBuf>,
}

#[derive(Debug, Args)]
struct Create {
    #[command(flatten)]
    keys: Keys,

    /// The plan: its id, PRODUCT:PLAN with their codes, or a plan code that only one product has
    #[arg(long)]
    plan: String,

    /// The id or reference of the customer that holds the keys until they are redeemed, such as a reseller
    #[arg(long)]
    customer: String,

    /// The number of keys, at most 100,000
    #[arg(long, value_name = "N")]
    count: u32,

    /// The seats of each key, instead of the plan's
    #[arg(long, value_name = "N|unlimited", value_parser = parse::seats)]
    seats: Option<u32>,

    /// How long each license lasts, such as 1y [default: forever]
    #[arg(long, value_name = "TIME", value_parser = parse::long_seconds)]
    term: Option<u64>,

    /// The days of updates, instead of the plan's
    #[arg(long, value_name = "DAYS")]
    updates_days: Option<u32>,

    /// Count the term and the updates from now, instead of from each key's first use
    #[arg(long)]
    from_now: bool,

    /// Whether any holder of a key can move its license to their own account [default: true for 1 seat or up to 5 computers]
    #[arg(long, value_name = "BOOL")]
    redeemable: Option<bool>,

    /// What the keys are derived from; `name` gives the keys of a lost batch of release 0.5.0 again [default: name-and-customer]
    #[arg(long, value_name = "SOURCE", value_parser = ["name", "name-and-customer"])]
    keys_from: Option<String>,
}

const KIND: Kind<Batch> = Kind {
    columns: &[
        ("BATCH", |item| cell(item.name())),
        ("PLAN", |item| cell(item.plan_name())),
        ("CUSTOMER", |item| cell(item.customer_name())),
        ("KEYS", |item| number(item.count())),
        ("UNUSED", |item| number(item.counts().unused())),
        ("USED", |item| number(item.counts().used())),
        ("REDEEMED", |item| number(item.counts().redeemed())),
        ("SUSPENDED OR REVOKED", |item| number(item.counts().suspended())),
        ("CREATED", |item| minute(item.created_at())),
    ],
    lines: &[
        ("batch", |item| cell(item.name())),
        ("plan", |item| cell(item.plan_name())),
        ("customer", |item| cell(item.customer_name())),
        ("seats", |item| cell(item.seats())),
        ("term", |item| span(item.term_seconds())),
        ("days of updates", |item| {
            Cell::new(first_filled([text(item.updates_days()), "all".to_owned()]))
        }),
        ("counted from", |item| Cell::new(item.counted_from().replace('_', " "))),
        ("redeemable", |item| yes(item.redeemable())),
        ("keys", |item| cell(item.count())),
        ("unused", |item| cell(item.counts().unused())),
        ("used", |item| cell(item.counts().used())),
        ("redeemed", |item| cell(item.counts().redeemed())),
        ("suspended or revoked", |item| cell(item.counts().suspended())),
        ("not fetched yet", |item| {
            cell(item.preview().keys().get("missing").copied())
        }),
        ("created", |item| minute(item.created_at())),
    ],
    none: "There are no batches.",
    ..Kind::DEFAULT
};

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        let name = match self.verb {
            Verb::List => {
                let mut list = Listing::fetch_whole(&client, api::list_batches()).await?;
                for batch in &mut list.items {
                    *batch = client.call(api::get_batch(&batch.name())).await?;
                }
                return KIND.write(output, &list);
            }
            Verb::Create(create) => {
                create.keys.check_file()?;
                let batch = client.call(api::create_batch(&create.body())).await?;
                if batch.existed() == Some(true) {
                    remark(&format!(
                        "This batch exists already, since {}. These are its keys. For new keys, choose another name.",
                        minute(batch.created_at()).as_text()
                    ));
                }
                return create.keys.write(&client, output, &batch).await;
            }
            Verb::Keys(keys) => {
                return keys
                    .write(&client, output, &client.call(api::get_batch(&keys.name)).await?)
                    .await;
            }
            Verb::Show { name } => name,
            Verb::Suspend { name, consent } => {
                let batch = client.call(api::get_batch(&name)).await?;
                let loss = format!(
                    "Unused keys that stop working: {}. A key that was sold but not yet used is among them. \
                     `usher batch reinstate {name}` undoes this.",
                    text(batch.preview().suspend())
                );
                if batch.preview().suspend() != Some(0) {
                    Consequence::of_loss(loss).confirm(consent)?;
                }
                let suspend = async |from: &Value| Ok(client.call(api::suspend_batch(&name, from)).await?);
                report_changed("suspended", &pages(&batch, "Suspending", suspend).await?);
                name
            }
            Verb::Reinstate { name } => {
                let batch = client.call(api::get_batch(&name)).await?;
                let reinstate = async |from: &Value| Ok(client.call(api::reinstate_batch(&name, from)).await?);
                report_changed("reinstated", &pages(&batch, "Reinstating", reinstate).await?);
                name
            }
        };
        KIND.show(output, &client.call(api::get_batch(&name)).await?)
    }
}

impl Create {
    fn body(&self) -> Value {
        let mut body =
            json!({"name": self.keys.name, "plan": self.plan, "customer": self.customer, "count": self.count});
        set(&mut body, "seats", self.seats);
        set(&mut body, "term_seconds", self.term);
        set(&mut body, "updates_days", self.updates_days);
        set(&mut body, "counted_from", self.from_now.then_some("start"));
        set(&mut body, "redeemable", self.redeemable);
        set(
            &mut body,
            "keys_from",
            self.keys_from.as_ref().map(|it| it.replace('-', "_")),
        );
        body
    }
}

impl Keys {
    /// Finds a wrong `--out` before anything is created.
    fn check_file(&self) -> anyhow::Result<()> {
        let Some(file) = &self.out else { return Ok(()) };
        write_new(file, "")?;
        Ok(fs::remove_file(file)?)
    }

    /// Writes nothing until all keys have arrived, so that a reseller never gets a part of them.
    async fn write(&self, client: &Client, output: Output, batch: &Batch) -> Answered {
        let name = batch.name();
        let fetch = async |from: &Value| Ok(client.call(api::get_batch_keys(&name, from)).await?);
        let keys: Vec<_> = pages(batch, "Keys", fetch)
            .await?
            .iter()
            .flat_map(BatchProgress::keys)
            .collect();
        let rows = keys
            .iter()
            .map(|it| vec![text(it.license_key()), it.license_id(), it.status()]);
        let csv = spreadsheet::write(
            std::iter::once(["Key", "Id", "Status"].map(str::to_owned).to_vec())
                .chain(rows)
                .collect::<Vec<_>>(),
        );
        if let Some(file) = parse::file_or_stdout(self.out.as_ref()) {
            write_new(file, "")?;
            fs::set_permissions(file, fs::Permissions::from_mode(0o600))
                .and_then(|()| fs::write(file, &csv))
                .with_context(|| format!("--out: {} cannot be written", file.display()))?;
            KIND.show(output, &client.call(api::get_batch(&name)).await?)?;
            remark(&format!("The keys are in {}.", file.display()));
        } else if output.is_json() {
            output.answer(
                &json!({"keys": keys.iter().map(Object::json).collect::<Vec<_>>()}),
                |_| String::new(),
            )?;
        } else {
            write_out(&csv)?;
        }
        let mut statuses = BTreeMap::<String, u32>::new();
        for key in &keys {
            *statuses.entry(key.status()).or_default() += 1;
        }
        if statuses.keys().any(|status| status != "unused") {
            let counts = Vec::from_iter(statuses.iter().map(|(status, count)| format!("{count} {status}")));
            remark(&format!("Not all keys can be sold: {}.", counts.join(", ")));
        }
        if let Some(replaced) = statuses.get("replaced") {
            remark(&format!("Rows without a key, because it was replaced: {replaced}."));
        }
        if batch.redeemable() != Some(true) {
            remark(
                "Buyers cannot redeem these keys, so they have no portal. Keys for several people need --redeemable true.",
            );
        }
        Ok(())
    }
}

fn report_changed(done: &str, pages: &[BatchProgress]) {
    let changed: u64 = pages.iter().filter_map(BatchProgress::changed).sum();
    remark(&format!("Keys {done}: {changed}."));
}

/// Makes a call for each page of a batch, and shows the progress.
async fn pages(
    batch: &Batch,
    step: &str,
    call: impl AsyncFn(&Value) -> Result<BatchProgress, Failure>,
) -> Result<Vec<BatchProgress>, Failure> {
    let (mut answers, mut next, mut show) = (Vec::new(), Some(0), progress::lines(remark));
    while let Some(from) = next {
        show(step, from * 100 / batch.count().unwrap_or(1));
        let answer = call(&json!({"from": from})).await?;
        next = answer.next();
        answers.push(answer);
    }
    Ok(answers)
}
